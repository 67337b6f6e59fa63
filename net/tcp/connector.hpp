// Opens TCP connections to one peer, so that no slow name and no dead address keeps it, or other peers, apart.
//
// A number is never looked up. A name is looked up on a thread of its own, because Asio has one thread for all names
// and cannot cancel a lookup. Each attempt asks again, but meanwhile uses the last answer. It tries every address, each
// for its own time.
//
// Thread safety: none; everything happens on the loop.
#pragma once

#include <chrono>
#include <functional>

#include <boost/asio/steady_timer.hpp>

#include "net/tcp/event_loop.hpp"
#include "net/tcp/guard.hpp"
#include "net/tcp/socket.hpp"

namespace parley::tcp {

class Connector {
 public:
  using Done = std::function<void(boost::system::error_code, boost::asio::ip::tcp::socket)>;

  Connector(const EventLoop& io, Address address, std::chrono::milliseconds time_per_address);
  ~Connector() { gate_.close(); }
  Connector(const Connector&) = delete;
  Connector& operator=(const Connector&) = delete;

  // Calls `done` once, later, unless it is cancelled. REQUIRES: no other attempt is under way.
  void connect(Done done);
  void cancel();
  // The next attempt begins at another address, as something else may answer at this one.
  void pass_over() { ++next_; }

 private:
  void on_resolved(Endpoints found, boost::system::error_code error);
  void try_address(std::size_t tries_left);
  void finish(boost::system::error_code error);

  Address address_;
  std::chrono::milliseconds time_per_address_;
  LoopGate gate_;
  boost::asio::ip::tcp::socket socket_;
  boost::asio::steady_timer deadline_;
  Endpoints endpoints_;
  std::size_t next_ = 0;  // modulo their number
  bool is_name_ = false;
  bool is_resolving_ = false;
  Done done_;
  LifeGuard try_;  // renewed to silence the handlers of the last address
};

}  // namespace parley::tcp
