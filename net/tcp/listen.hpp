// Opening a port.
#pragma once

#include <deque>
#include <functional>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "net/tcp/event_loop.hpp"
#include "net/tcp/guard.hpp"
#include "net/tcp/transport_types.hpp"

namespace parley::tcp {

// Listens at every address of a name that is this host's, since a peer may try any of them.
//
// Thread safety: none; everything happens on the loop.
class Acceptor {
 public:
  // Returns how long to wait before the next connection.
  using OnSocket = std::function<Duration(boost::asio::ip::tcp::socket)>;

  explicit Acceptor(const EventLoop& io) : io_(io) {}

  // Only takes the addresses. Port 0: any. Throws EnvironmentError, which says what to do.
  void open(const Address& address);
  void start(OnSocket on_socket);
  void close();

  bool is_open() const { return !entrances_.empty() && entrances_.front().socket.is_open(); }
  // The first of its addresses; port 0 unless it is open.
  boost::asio::ip::tcp::endpoint endpoint() const;

 private:
  struct Entrance {
    boost::asio::ip::tcp::acceptor socket;
    boost::asio::ip::tcp::endpoint endpoint;
    boost::asio::steady_timer pause;
  };

  void await(Entrance& entrance);
  void accept(Entrance& entrance);

  EventLoop io_;
  std::deque<Entrance> entrances_;
  OnSocket on_socket_;
  LifeGuard guard_;
};

// Whether only this machine can reach a listener at that address. Not so for a name that does not resolve.
bool is_loopback(const Address& address);

}  // namespace parley::tcp
