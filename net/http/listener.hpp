// Accepts connections for a server, a bounded number of them at a time. When all places are taken, the connection that
// has waited longest for its client, whether it is idle or has sent half a request, gives way to the new one.
//
// Thread safety: none; everything happens on the io_context's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "net/tcp/listen.hpp"

namespace parley::http {

// What a connection keeps as long as it lives: it counts as open until then.
class Place {
 public:
  struct Table {
    std::size_t taken = 0;
    std::vector<Place*> waiting;  // for their clients, the longest first
  };

  explicit Place(std::shared_ptr<Table> table);
  ~Place();
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

  // From now on the connection waits for its client: `close` may be called, once, to end it.
  void wait(std::function<void()> close);
  // It waits for the store, and is left alone.
  void work();
  void give_way();

 private:
  std::shared_ptr<Table> table_;
  std::function<void()> close_;
};

class Listener {
 public:
  using Serve = std::function<void(boost::asio::ip::tcp::socket, std::unique_ptr<Place>)>;

  // Throws EnvironmentError when the address cannot be listened on. Port 0: any. Beyond `most` connections, all of
  // which wait for the store, new ones are closed at once.
  Listener(boost::asio::io_context& io, const tcp::Address& listen, std::size_t most, Serve serve);

  std::uint16_t port() const;
  void stop();

 private:
  void accept(boost::asio::ip::tcp::socket socket);

  tcp::Acceptor acceptor_;
  std::size_t most_;
  Serve serve_;
  std::shared_ptr<Place::Table> places_ = std::make_shared<Place::Table>();  // connections may outlive this
};

}  // namespace parley::http
