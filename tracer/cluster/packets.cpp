#include "tracer/cluster/packets.hpp"

#include <fcntl.h>
#include <linux/ethtool.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <linux/veth.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sched.h>
#include <sys/ioctl.h>

#include "tracer/cluster/sandbox.hpp"

namespace parley::tracer {
namespace {

constexpr int kFirstPort = 100;  // the interface index of the switch's end of host 0's link
constexpr int kHostInterface = 2;
constexpr std::uint32_t kMtu = 9000;

std::string hardware_address(std::uint32_t host) {
  return {2, 0, 0, 0, 0, static_cast<char>(host + 1)};
}

std::string attribute(unsigned short type, const std::string& payload) {
  std::string bytes = bytes_of(rtattr{static_cast<unsigned short>(RTA_LENGTH(payload.size())), type}) + payload;
  bytes.resize(RTA_ALIGN(bytes.size()));
  return bytes;
}

std::string interface(int index, unsigned flags) {
  return bytes_of(ifinfomsg{AF_UNSPEC, 0, 0, index, flags, flags});
}

// A request of rtnetlink(7), in the present namespace.
void configure(std::uint16_t type, const std::string& body) {
  const Descriptor link(permitted(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE), "a netlink socket"));
  const auto size = static_cast<std::uint32_t>(sizeof(nlmsghdr) + body.size());
  const std::string request = bytes_of(nlmsghdr{size, type, NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE, 0, 0}) + body;
  std::pair<nlmsghdr, int> reply{{}, -EIO};
  if (send(link.get(), request.data(), size, 0) > 0) recv(link.get(), &reply, sizeof reply, 0);
  errno = -reply.second;
  permitted(reply.second, "a virtual network link");
}

Descriptor own_namespace() {
  return Descriptor(permitted(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "its network namespace"));
}

void configure_host(std::uint32_t host, int switch_namespace) {
  constexpr unsigned char kPrefixBits = 24;
  std::ofstream("/proc/sys/net/ipv6/conf/default/disable_ipv6") << 1;
  std::ofstream("/proc/sys/net/ipv4/ip_unprivileged_port_start") << 0;
  const std::string mtu = attribute(IFLA_MTU, bytes_of(kMtu));
  const std::string port =
      interface(kFirstPort + static_cast<int>(host), 0) + mtu + attribute(IFLA_NET_NS_FD, bytes_of(switch_namespace));
  configure(RTM_NEWLINK, interface(kHostInterface, IFF_UP | IFF_NOARP) + mtu + attribute(IFLA_IFNAME, "eth0") +
                             attribute(IFLA_ADDRESS, hardware_address(host)) +
                             attribute(IFLA_LINKINFO, attribute(IFLA_INFO_KIND, "veth") +
                                                          attribute(IFLA_INFO_DATA, attribute(VETH_INFO_PEER, port))));
  configure(RTM_SETLINK, interface(1, IFF_UP));
  configure(RTM_NEWADDR, bytes_of(ifaddrmsg{AF_INET, kPrefixBits, 0, RT_SCOPE_UNIVERSE, kHostInterface}) +
                             attribute(IFA_LOCAL, bytes_of(htonl(foreign::kFirstHostAddress + host))));
  // Otherwise packets would leave without checksums, for a device to add them.
  ethtool_value offload{ETHTOOL_STXCSUM, 0};
  ifreq request{{"eth0"}, {.ifru_data = reinterpret_cast<char*>(&offload)}};
  permitted(ioctl(Descriptor(socket(AF_INET, SOCK_DGRAM, 0)).get(), SIOCETHTOOL, &request), "ETHTOOL_STXCSUM");
}

// The one's complement sum of IP and TCP. REQUIRES: an even number of bytes.
std::uint16_t internet_checksum(const std::string& bytes) {
  std::uint32_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    std::uint16_t word = 0;
    std::memcpy(&word, &bytes[at], sizeof word);
    sum += word;
    sum = (sum & 0xffff) + (sum >> 16);
  }
  return static_cast<std::uint16_t>(~sum);
}

std::string reset_packet(std::uint32_t from, std::uint32_t to, tcphdr tcp) {
  iphdr ip{};
  ip.version = IPVERSION;
  ip.ihl = sizeof ip / 4;
  ip.tot_len = htons(sizeof ip + sizeof tcp);
  ip.ttl = IPDEFTTL;
  ip.protocol = IPPROTO_TCP;
  ip.saddr = htonl(foreign::kFirstHostAddress + from);
  ip.daddr = htonl(foreign::kFirstHostAddress + to);
  ip.check = internet_checksum(bytes_of(ip));
  tcp.doff = sizeof tcp / 4;
  tcp.rst = 1;
  tcp.check = internet_checksum(bytes_of(std::array{ip.saddr, ip.daddr, htonl(IPPROTO_TCP << 16 | sizeof tcp)}) +
                                bytes_of(tcp));
  return bytes_of(ip) + bytes_of(tcp);
}

template <class Header>
Header header_in(std::string_view bytes) {
  Header header{};
  std::memcpy(&header, bytes.data(), std::min(bytes.size(), sizeof header));
  return header;
}

}  // namespace

PacketSwitch::PacketSwitch(Links& links)
    : links_(links),
      socket_(
          permitted(socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP)), "a packet socket")) {
  constexpr int kBufferBytes = 8 << 20;
  setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUF, &kBufferBytes, sizeof kBufferBytes);
  const Descriptor own = own_namespace();
  for (std::uint32_t host = 0; host < links.ends.size(); ++host) {
    permitted(unshare(CLONE_NEWNET), "a network namespace");
    namespaces_.push_back(own_namespace());
    configure_host(host, own.get());
    host_sockets_.emplace_back(permitted(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), "a socket"));
    permitted(setns(own.get(), CLONE_NEWNET), "setns");
    configure(RTM_SETLINK, interface(kFirstPort + static_cast<int>(host), IFF_UP | IFF_NOARP));
  }
}

void PacketSwitch::collect(Nanos now) {
  constexpr int kMostAtOnce = 4096;
  std::array<char, kMtu> buffer;  // NOLINT(*-member-init): written before it is read
  for (int count = 0; count < kMostAtOnce; ++count) {
    sockaddr_ll source{};
    socklen_t size = sizeof source;
    const ssize_t got = recvfrom(socket_.get(), buffer.data(), kMtu, 0, reinterpret_cast<sockaddr*>(&source), &size);
    if (got <= 0) return;
    route(static_cast<std::uint32_t>(source.sll_ifindex - kFirstPort), {buffer.data(), static_cast<std::size_t>(got)},
          now);
  }
}

void PacketSwitch::route(std::uint32_t from, std::string_view bytes, Nanos now) {
  const auto ip = header_in<iphdr>(bytes);
  const std::uint32_t to = ntohl(ip.daddr) - foreign::kFirstHostAddress;
  if (std::max(from, to) >= links_.ends.size() || !links_.ends[from].has_power) return;
  const std::string_view payload = bytes.substr(std::min(bytes.size(), std::size_t{4} * ip.ihl));
  if (ip.protocol == IPPROTO_TCP) {
    const auto tcp = header_in<tcphdr>(payload);
    const Flow flow{from, to, tcp.source, tcp.dest};
    tcp.ack != 0 && tcp.rst == 0 ? void(acknowledged_[flow] = tcp.ack_seq) : void(acknowledged_.erase(flow));
    if (payload.size() > std::size_t{4} * tcp.doff) links_.note_send(from, to, payload.size());
  } else {
    if (ip.protocol != IPPROTO_UDP) return;  // the kernel limits the rate of ICMP by the real clock
    links_.note_send(from, to, payload.size());
    links_.traffic.add(payload);
    links_.log_send(now, from, to, ntohs(header_in<udphdr>(payload).dest), payload);
  }
  if (links_.draw_loss(from, to)) return;
  launch({from, to, std::string(bytes)}, ip.protocol == IPPROTO_UDP && links_.edition != foreign::Edition::kFirst, now);
}

// 0 for the datagrams that the fault spares, which are half of them.
Nanos PacketSwitch::draw_lateness(Nanos Links::End::*fault, const Packet& packet) {
  const Nanos most = links_.amount_of(fault, packet.from, packet.to);
  if (most == 0 || links_.rng.below(2) == 0) return 0;
  links_.ends[packet.from].is_disturbed = links_.ends[packet.to].is_disturbed = true;
  return 1 + links_.rng.below(most);
}

// A delay is a detour, so the datagrams that are sent after it overtake those that are still on it.
void PacketSwitch::launch(Packet packet, bool may_be_overtaken, Nanos now) {
  Nanos detour = may_be_overtaken ? links_.amount_of(&Links::End::added_delay, packet.from, packet.to) : 0;
  Nanos& due = last_due_[{packet.from, packet.to}];
  due = std::max(due, now + links_.draw_delay(packet.from, packet.to) - detour);
  if (may_be_overtaken) {
    detour += draw_lateness(&Links::End::reordering, packet);
    if (const Nanos later = draw_lateness(&Links::End::duplication, packet))
      in_flight_.emplace(due + detour + later, packet);
  }
  in_flight_.emplace(due + detour, std::move(packet));
}

void PacketSwitch::deliver(Nanos now) {
  while (next_due() <= now) {
    const Packet packet = std::move(in_flight_.extract(in_flight_.begin()).mapped());
    if (!links_.is_open(packet.from, packet.to)) continue;
    sockaddr_ll port{AF_PACKET, htons(ETH_P_IP), kFirstPort + static_cast<int>(packet.to), 0, 0, ETH_ALEN, {}};
    std::memcpy(port.sll_addr, hardware_address(packet.to).data(), ETH_ALEN);
    sendto(socket_.get(), packet.bytes.data(), packet.bytes.size(), 0, reinterpret_cast<sockaddr*>(&port), sizeof port);
    links_.ends[packet.to].is_stirred = true;
  }
}

// Each end accepts a reset at the sequence number that it has last asked for.
void PacketSwitch::reset_connections(std::uint32_t host, Nanos now) {
  for (const auto& [flow, expected] : acknowledged_) {
    const auto [end, other, port, other_port] = flow;
    if (end != host && other != host) continue;
    tcphdr tcp{};
    tcp.source = other_port;
    tcp.dest = port;
    tcp.seq = expected;
    in_flight_.emplace(now, Packet{other, end, reset_packet(other, end, tcp)});
  }
}

}  // namespace parley::tracer
