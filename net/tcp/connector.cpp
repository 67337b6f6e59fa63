#include "net/tcp/connector.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include <boost/asio/post.hpp>

namespace parley::tcp {
namespace {

using OnResolved = std::function<void(const Endpoints&, boost::system::error_code)>;

// One lookup serves all who ask meanwhile, since a gateway may have thousands of sessions. A lookup cannot be
// cancelled, so its thread is never joined.
void resolve_on_thread(const Address& address, OnResolved done) {
  struct Lookups {
    std::mutex mutex;
    std::map<std::pair<std::string, std::uint16_t>, std::vector<OnResolved>> waiting;
  };
  static const auto lookups = std::make_shared<Lookups>();
  const std::lock_guard lock(lookups->mutex);
  const std::pair key(address.host, address.port);
  if (!lookups->waiting.contains(key))
    std::thread([all = lookups, address, key] {
      boost::system::error_code error;
      const Endpoints found = resolve(address, error);
      const std::lock_guard own(all->mutex);
      const auto answered = all->waiting.extract(key);
      for (const OnResolved& tell : answered.mapped()) tell(found, error);
    }).detach();
  lookups->waiting[key].push_back(std::move(done));
}

}  // namespace

Connector::Connector(const EventLoop& io, Address address, std::chrono::milliseconds time_per_address)
    : address_(std::move(address)),
      time_per_address_(time_per_address),
      gate_(io),
      socket_(io.executor()),
      deadline_(io.executor()) {
  boost::system::error_code error;
  const boost::asio::ip::address number = boost::asio::ip::make_address(address_.host, error);
  is_name_ = error.failed();
  if (!is_name_) endpoints_.emplace_back(number, address_.port);
}

void Connector::connect(Done done) {
  done_ = std::move(done);
  if (is_name_ && !std::exchange(is_resolving_, true))
    resolve_on_thread(address_, [this, gate = gate_](const Endpoints& found, boost::system::error_code error) {
      gate.post([this, found, error] { on_resolved(found, error); });
    });
  if (!endpoints_.empty()) return try_address(endpoints_.size());
  deadline_.expires_at(boost::asio::steady_timer::time_point::max());  // keeps the loop from running out of work
  deadline_.async_wait([](boost::system::error_code) {});
}

void Connector::on_resolved(Endpoints found, boost::system::error_code error) {
  is_resolving_ = false;
  const bool is_awaited = done_ && endpoints_.empty();
  if (!found.empty()) endpoints_ = std::move(found);
  if (is_awaited) endpoints_.empty() ? finish(error) : try_address(endpoints_.size());
}

// The system sends a lost SYN again after 1, 2, 4 ... seconds: who waited for that would come back late after a
// partition.
void Connector::try_address(std::size_t tries_left) {
  const auto on_end = [this, tries_left](boost::system::error_code error) {
    if (error) pass_over();
    error&& tries_left > 1 ? try_address(tries_left - 1) : finish(error);
  };
  try_ = {};
  boost::system::error_code error;
  socket_.close(error);
  const boost::asio::ip::tcp::endpoint& endpoint = endpoints_[next_ % endpoints_.size()];
  error = open_socket(socket_, endpoint.protocol());
  if (error) return boost::asio::post(socket_.get_executor(), try_([on_end, error] { on_end(error); }));
  socket_.async_connect(endpoint, try_(on_end));
  deadline_.expires_after(time_per_address_);
  deadline_.async_wait(try_([on_end](boost::system::error_code) { on_end(boost::asio::error::timed_out); }));
}

void Connector::finish(boost::system::error_code error) {
  const Done done = std::move(done_);
  boost::asio::ip::tcp::socket socket = std::move(socket_);
  cancel();
  done(error, std::move(socket));
}

void Connector::cancel() {
  done_ = nullptr;
  try_ = {};
  deadline_.cancel();
  boost::system::error_code ignored;
  socket_.close(ignored);
}

}  // namespace parley::tcp
