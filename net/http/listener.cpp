#include "net/http/listener.hpp"

#include <chrono>
#include <utility>

#include "net/tcp/listen.hpp"

namespace parley::http {

using Socket = boost::asio::ip::tcp::socket;
using boost::system::error_code;

Place::Place(std::shared_ptr<Table> table) : table_(std::move(table)) {
  ++table_->taken;
}

Place::~Place() {
  work();
  --table_->taken;
}

void Place::wait(std::function<void()> close) {
  work();
  close_ = std::move(close);
  table_->waiting.push_back(this);
}

void Place::work() {
  std::erase(table_->waiting, this);
}

void Place::give_way() {
  work();
  close_();
}

Listener::Listener(boost::asio::io_context& io, const tcp::Address& listen, std::size_t most, Serve serve)
    : acceptor_(io), pause_(io), most_(most), serve_(std::move(serve)) {
  tcp::open_listener(acceptor_, listen);
  accept();
}

std::uint16_t Listener::port() const {
  error_code error;
  const auto endpoint = acceptor_.local_endpoint(error);
  return error ? std::uint16_t{0} : endpoint.port();
}

void Listener::stop() {
  error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
}

void Listener::accept() {
  acceptor_.async_accept(guard_([this](error_code error, Socket socket) {
    if (!acceptor_.is_open()) return;
    if (error) return accept_later();  // out of descriptors, say
    const bool full = places_->taken >= most_;
    if (!full || !places_->waiting.empty()) {
      if (full) places_->waiting.front()->give_way();
      serve_(std::move(socket), std::make_unique<Place>(places_));
    }
    accept();
  }));
}

void Listener::accept_later() {
  pause_.expires_after(std::chrono::milliseconds(50));
  pause_.async_wait(guard_([this](error_code error) {
    if (!error && acceptor_.is_open()) accept();
  }));
}

}  // namespace parley::http
