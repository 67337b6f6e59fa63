// A network namespace for each host, and the switch between them. Every IPv4 packet passes through this process, so
// partitions and delays need neither a firewall nor netem.
#pragma once

#include <array>
#include <map>

#include "tracer/network/links.hpp"

namespace parley::tracer {

class PacketSwitch {
 public:
  // REQUIRES: enter_sandbox() has returned. Throws SandboxRefused.
  explicit PacketSwitch(Links& links);

  int namespace_of(std::uint32_t host) const { return namespaces_[host].get(); }
  // An IPv4 socket in that namespace.
  int socket_in(std::uint32_t host) const { return host_sockets_[host].get(); }
  int descriptor() const { return socket_.get(); }

  // Takes what hosts have sent: TCP and UDP.
  void collect(Nanos now);
  Nanos next_due() const { return in_flight_.empty() ? kForever : in_flight_.begin()->first; }
  void deliver(Nanos now);
  void reset_connections(std::uint32_t host, Nanos now);

 private:
  struct Packet {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::string bytes;
  };
  using Flow = std::tuple<std::uint32_t, std::uint32_t, std::uint16_t, std::uint16_t>;  // hosts, then ports

  void route(std::uint32_t from, std::string_view bytes, Nanos now);
  Nanos draw_lateness(Nanos Links::End::*fault, const Packet& packet);
  void launch(Packet packet, bool may_be_overtaken, Nanos now);

  Links& links_;
  Descriptor socket_;
  std::vector<Descriptor> namespaces_;
  std::vector<Descriptor> host_sockets_;
  std::multimap<Nanos, Packet> in_flight_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Nanos> last_due_;  // sound links keep their order
  std::map<Flow, std::uint32_t> acknowledged_;
};

}  // namespace parley::tracer
