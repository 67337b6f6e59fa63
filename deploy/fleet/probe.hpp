// Whether hosts reach each other over TCP, and how long a round trip takes.
#pragma once

#include <cstdint>
#include <string>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <nlohmann/json.hpp>

#include "net/tcp/listen.hpp"

namespace parley::deploy::hosts {

// `advertised` if this host has that address. Behind address translation it has not, and Debian maps a host's own name
// to loopback: then the address at which ssh arrived, or that of the first interface.
std::string listening_address(const std::string& advertised);

// Answers each byte with its token, on a thread of its own. The token tells it from whatever else has that address.
class ProbeListener {
 public:
  // Throws EnvironmentError.
  ProbeListener(const tcp::Address& address, std::uint64_t token);
  ~ProbeListener() { io_.stop(); }

  std::uint16_t port() const { return port_; }

 private:
  std::uint16_t port_ = 0;
  boost::asio::io_context io_;
  tcp::Acceptor acceptor_{io_};
  std::jthread thread_;  // last: it uses the rest
};

// For each of `targets`, which have `address`, `port` and `token`: the least round trip in milliseconds, or why there
// was none. Takes a few seconds at most.
nlohmann::json probe_hosts(const nlohmann::json& targets);

}  // namespace parley::deploy::hosts
