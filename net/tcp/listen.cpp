#include "net/tcp/listen.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include <boost/asio/error.hpp>

#include "net/tcp/cluster.hpp"
#include "net/tcp/socket.hpp"
#include "support/error.hpp"

namespace parley::tcp {

namespace {

std::string_view advice_on(const boost::system::error_code& error, bool resolved) {
  if (!resolved) return "expected the name or an address of this host";
  if (error == boost::asio::error::address_in_use) return "choose a free port of this host";
  if (error == boost::system::errc::address_not_available) return "this host has no such address";
  if (error == boost::asio::error::access_denied)
    return "ports below 1024 need root or CAP_NET_BIND_SERVICE; choose a higher port";
  return "expected a free port of this host";
}

boost::system::error_code listen_at(boost::asio::ip::tcp::acceptor& acceptor,
                                    boost::asio::ip::tcp::endpoint& endpoint) {
  boost::system::error_code error = open_socket(acceptor, endpoint.protocol());
  if (!error) acceptor.set_option(boost::asio::socket_base::reuse_address(true), error);
  if (!error) acceptor.non_blocking(true, error);
  if (!error) acceptor.bind(endpoint, error);
  if (!error) acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (!error) endpoint = acceptor.local_endpoint(error);
  return error;
}

}  // namespace

void Acceptor::open(const Address& address) {
  boost::system::error_code error;
  const Endpoints found = resolve(address, error);
  for (boost::asio::ip::tcp::endpoint at : found) {
    if (is_open()) at.port(endpoint().port());
    boost::asio::ip::tcp::acceptor socket(io_.executor());
    error = listen_at(socket, at);
    if (!error) entrances_.push_back({std::move(socket), at, boost::asio::steady_timer(io_.executor())});
    if (error == boost::asio::error::address_in_use && address.port != 0) {
      entrances_.clear();  // some peers would reach the other program
      break;
    }
  }
  if (!is_open())
    throw EnvironmentError("cannot listen on " + to_text(address) + ": " + error.message() + "; " +
                           std::string(advice_on(error, !found.empty())));
}

void Acceptor::start(OnSocket on_socket) {
  on_socket_ = std::move(on_socket);
  for (Entrance& entrance : entrances_) await(entrance);
}

void Acceptor::close() {
  for (Entrance& entrance : entrances_) {
    boost::system::error_code ignored;
    entrance.socket.close(ignored);
    entrance.pause.cancel();
  }
}

boost::asio::ip::tcp::endpoint Acceptor::endpoint() const {
  return is_open() ? entrances_.front().endpoint : boost::asio::ip::tcp::endpoint();
}

void Acceptor::await(Entrance& entrance) {
  if (!entrance.socket.is_open()) return;
  entrance.socket.async_wait(boost::asio::socket_base::wait_read,
                             guard_([this, &entrance](boost::system::error_code) { accept(entrance); }));
}

// Not Asio's accept, whose sockets a child would inherit.
void Acceptor::accept(Entrance& entrance) {
  if (!entrance.socket.is_open()) return;
  Duration pause = std::chrono::milliseconds(50);  // after an error, such as running out of descriptors
  if (const int descriptor = ::accept4(entrance.socket.native_handle(), nullptr, nullptr, SOCK_CLOEXEC);
      descriptor >= 0) {
    boost::asio::ip::tcp::socket socket(io_.executor());
    boost::system::error_code error;
    socket.assign(entrance.endpoint.protocol(), descriptor, error);
    error ? void(::close(descriptor)) : void(pause = on_socket_(std::move(socket)));
  } else if (errno == EAGAIN || errno == ECONNABORTED) {
    pause = {};
  }
  if (pause <= Duration::zero() || !entrance.socket.is_open()) return await(entrance);
  entrance.pause.expires_after(pause);
  entrance.pause.async_wait(guard_([this, &entrance](boost::system::error_code) { await(entrance); }));
}

bool is_loopback(const Address& address) {
  boost::system::error_code error;
  const Endpoints found = resolve(address, error);
  return !found.empty() && std::ranges::all_of(found, [](const auto& at) { return at.address().is_loopback(); });
}

}  // namespace parley::tcp
