#include "net/http/listener.hpp"

#include <utility>

namespace parley::http {

using Socket = boost::asio::ip::tcp::socket;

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
    : acceptor_(io), most_(most), serve_(std::move(serve)) {
  acceptor_.open(listen);
  acceptor_.start([this](Socket socket) { return accept(std::move(socket)), tcp::Duration::zero(); });
}

std::uint16_t Listener::port() const {
  return acceptor_.endpoint().port();
}

void Listener::stop() {
  acceptor_.close();
}

void Listener::accept(Socket socket) {
  const bool full = places_->taken >= most_;
  if (full && places_->waiting.empty()) return;
  if (full) places_->waiting.front()->give_way();
  serve_(std::move(socket), std::make_unique<Place>(places_));
}

}  // namespace parley::http
