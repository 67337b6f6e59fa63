// TCP over IPv4 in virtual time. A program's socket is a Unix stream socket whose other end, the relay, is ours. So the
// kernel still does reads, writes, epoll, dup, fork and close, and this class addresses, errors and when bytes arrive.
// links.hpp has the faults and delays between hosts, and retransmission.cpp resends what a link does not carry.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <sys/socket.h>
#include <unordered_map>

#include "tracer/network/links.hpp"

namespace parley::tracer {

// Hosts have no IPv6 address but ::1. These stand for it, and for all others.
inline constexpr std::uint32_t kIpv6Loopback = 0x7f'ff'ff'ff;
inline constexpr std::uint32_t kIpv6Elsewhere = 0xff'ff'ff'ff;

struct Endpoint {
  std::uint32_t address = 0;
  std::uint16_t port = 0;
};

struct Socket {
  enum class State : std::uint8_t { kFresh, kListening, kConnecting, kConnected, kClosed };
  struct Segment {
    enum class Kind : std::uint8_t { kSyn, kSynAck, kData, kFin, kReset };
    Kind kind = Kind::kData;
    Nanos due = 0;
    std::string bytes = {};
  };

  std::size_t number = 0;
  std::uint32_t host = 0;
  Endpoint local = {};
  Endpoint remote = {};
  std::uint32_t remote_host = 0;
  std::map<std::pair<int, int>, std::string> options = {};  // by level and name
  State state = State::kFresh;
  int error = 0;             // until a call reports it
  bool owes_result = false;  // no call of connect has told how the handshake ended
  bool has_sent_fin = false;
  bool has_received_fin = false;
  bool is_scheduled = false;
  Socket* peer = nullptr;
  Descriptor relay = Descriptor();
  std::size_t peeked_bytes = 0;  // sent on, but still in the relay
  std::uint64_t unread_writes = 0;
  std::deque<Segment> outgoing = {};
  std::size_t outgoing_bytes = 0;
  std::deque<Socket*> unaccepted = {};
  int family = AF_INET;
  unsigned retries = 0;  // of the first outgoing segment
  Nanos first_lost = 0;
  Nanos window_closes = kForever;  // since acknowledgements do not come back

  int option(int level, int name, int otherwise = 0) const;
  // Whether, bound to `bound`, it takes connections to the address.
  bool covers(std::uint32_t bound, std::uint32_t address) const;
  bool is_congested() const { return outgoing_bytes >= std::size_t{4} << 20; }
};

class Tcp {
 public:
  // Its sockets get names in `folder`.
  Tcp(Links& links, std::string folder);

  // `file` is our descriptor of the program's socket. Results are those of system calls: 0 or a negative errno.
  void adopt(std::uint32_t host, int file, int family);
  Socket* find(ino_t inode);
  int bind(Socket& socket, int file, Endpoint local);
  int listen(Socket& socket, int file);
  int connect(Socket& socket, int file, Endpoint remote, Nanos now);
  Socket& accept(Socket& listener, int file);
  std::uint16_t next_port(std::uint32_t host);

  // Sends what programs have written or closed. Returns whether a writer may have waited for that.
  // `unseen_writes` were made to any of the sockets without being counted there.
  bool collect(Nanos now, std::uint64_t unseen_writes = 0);
  Nanos next_due() const { return arrivals_.empty() ? kForever : arrivals_.begin()->first; }
  void deliver(Nanos now);

  // Call it when a link may have opened.
  void release_held(Nanos now);
  void reset_connections(std::uint32_t host, Nanos now);
  // Tells no peer. REQUIRES: the host's programs have ended, and collect() has not been called since.
  void cut_power(std::uint32_t host, Nanos now);

 private:
  using Kind = Socket::Segment::Kind;

  Socket& add_socket(std::uint32_t host);
  int call_by_name(int (*call)(int, const sockaddr*, unsigned), int file, std::size_t number) const;
  std::vector<Socket*>& bound_to(std::uint32_t host, std::uint16_t port);
  bool is_in_use(const Socket& socket, Endpoint local);
  void establish(Socket& socket);
  bool drain(Socket& socket, Nanos now, std::optional<unsigned> hangups = {});
  void post(Socket& socket, Kind kind, Nanos now, std::string bytes = {});
  void schedule(Socket& socket, Nanos earliest);
  void arrive(Socket& from, Nanos now);
  bool is_held(const Socket& from) const;
  bool is_lost(Socket& from, Nanos now);
  Nanos timeout_of(const Socket& from) const;
  void retransmit(Socket& from, Nanos now);
  void answer_syn(Socket& from, Nanos now);
  bool receive(Socket& to, Socket::Segment& segment, Nanos now);
  void abort(Socket& socket, int error);

  Links& links_;
  std::string folder_;
  Descriptor relays_;  // an epoll set
  Descriptor hub_;     // accepts the relays of connecting sockets
  Descriptor prober_;
  std::deque<Socket> sockets_;
  std::unordered_map<ino_t, Socket*> by_inode_;
  std::map<std::pair<std::uint32_t, std::uint16_t>, std::vector<Socket*>> bound_;
  std::vector<std::uint32_t> ports_taken_;
  std::multimap<Nanos, Socket*> arrivals_;  // of each sender's first segment
  std::vector<Socket*> held_;               // in a queue before their receiver
};

}  // namespace parley::tracer
