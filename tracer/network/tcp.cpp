#include "tracer/network/tcp.hpp"

#include <algorithm>
#include <array>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <span>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/un.h>

namespace parley::tracer {
namespace {

using State = Socket::State;

constexpr std::size_t kHubNumber = SIZE_MAX;
constexpr int kHalfBufferBytes = 100'000;  // the kernel doubles it
// A Unix socket does not poll as writable while a quarter of its buffer is in use. That imitates a handshake.
constexpr std::size_t kPlugBytes = kHalfBufferBytes / 2 + 1;

template <class Result>
Result relayed(Result result) {
  if (result >= 0) return result;
  throw EnvironmentError("has a connection that cannot be relayed: " + std::generic_category().message(errno));
}

Descriptor unix_socket(int type) {
  return Descriptor(relayed(socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)));
}

void fix_buffer(int file) {
  setsockopt(file, SOL_SOCKET, SO_SNDBUF, &kHalfBufferBytes, sizeof kHalfBufferBytes);
}

ino_t inode_of(int file) {
  struct stat status {};
  fstat(file, &status);
  return status.st_ino;
}

bool is_loopback(std::uint32_t address) {
  return address >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

// Only what is there now: a blocked writer goes on as soon as there is room. Making room also wakes the program's
// edge-triggered polls, which real TCP would not. So a few short writes are only peeked at.
std::string take_written(Socket& socket, bool empties) {
  constexpr std::size_t kMostPeekedBytes = 4096;
  constexpr unsigned kMostPeekedWrites = 16;
  int waiting = 0;
  ioctl(socket.relay.get(), FIONREAD, &waiting);
  if (waiting == 0) return {};
  std::string bytes(static_cast<std::size_t>(waiting), '\0');
  empties |= bytes.size() > kMostPeekedBytes || socket.unread_writes > kMostPeekedWrites;
  bytes.resize(
      static_cast<std::size_t>(relayed(recv(socket.relay.get(), bytes.data(), bytes.size(), empties ? 0 : MSG_PEEK))));
  if (empties) socket.unread_writes = 0;
  return bytes.erase(0, std::exchange(socket.peeked_bytes, empties ? 0 : bytes.size()));
}

bool resets_on_close(const Socket& socket) {
  const auto found = socket.options.find({SOL_SOCKET, SO_LINGER});
  linger asked{};
  if (found != socket.options.end()) std::memcpy(&asked, found->second.data(), sizeof asked);
  return asked.l_onoff != 0 && asked.l_linger == 0;
}

void close_if_finished(Socket& socket) {
  if (!socket.has_sent_fin || !socket.has_received_fin) return;
  socket.state = State::kClosed;
  socket.relay = Descriptor();
}

}  // namespace

int Socket::option(int level, int name, int otherwise) const {
  const auto found = options.find({level, name});
  if (found != options.end() && found->second.size() >= sizeof otherwise)
    std::memcpy(&otherwise, found->second.data(), sizeof otherwise);
  return otherwise;
}

bool Socket::covers(std::uint32_t bound, std::uint32_t address) const {
  if (bound != 0) return bound == address;
  return address == kIpv6Loopback ? family == AF_INET6 : option(IPPROTO_IPV6, IPV6_V6ONLY) == 0;
}

Tcp::Tcp(Links& links, std::string folder)
    : links_(links),
      folder_(std::move(folder)),
      relays_(relayed(epoll_create1(EPOLL_CLOEXEC))),
      hub_(unix_socket(SOCK_STREAM)),
      prober_(unix_socket(SOCK_DGRAM)),
      ports_taken_(links.ends.size()) {
  relayed(call_by_name(&::bind, hub_.get(), kHubNumber));
  relayed(::listen(hub_.get(), 1));
}

int Tcp::call_by_name(int (*call)(int, const sockaddr*, unsigned), int file, std::size_t number) const {
  sockaddr_un name{AF_UNIX, {}};
  (folder_ + '/' + std::to_string(number)).copy(name.sun_path, sizeof name.sun_path - 1);
  return call(file, reinterpret_cast<const sockaddr*>(&name), sizeof name);
}

Socket& Tcp::add_socket(std::uint32_t host) {
  return sockets_.emplace_back(Socket{sockets_.size(), host});
}

void Tcp::adopt(std::uint32_t host, int file, int family) {
  fix_buffer(file);
  by_inode_[inode_of(file)] = &add_socket(host);
  sockets_.back().family = family;
}

Socket* Tcp::find(ino_t inode) {
  const auto found = by_inode_.find(inode);
  return found == by_inode_.end() ? nullptr : found->second;
}

// Nobody tells us of a close, but the name of an open stream socket refuses datagrams in another way.
std::vector<Socket*>& Tcp::bound_to(std::uint32_t host, std::uint16_t port) {
  std::vector<Socket*>& sockets = bound_[{host, port}];
  std::erase_if(sockets, [this](const Socket* socket) {
    return call_by_name(&::connect, prober_.get(), socket->number) != 0 && errno != EPROTOTYPE;
  });
  return sockets;
}

// The rules of socket(7) for SO_REUSEADDR and SO_REUSEPORT.
bool Tcp::is_in_use(const Socket& socket, Endpoint local) {
  return std::ranges::any_of(bound_to(socket.host, local.port), [&](const Socket* other) {
    const auto both = [&](int name) {
      return socket.option(SOL_SOCKET, name) != 0 && other->option(SOL_SOCKET, name) != 0;
    };
    const bool overlaps =
        std::ranges::any_of(std::array{local.address, other->local.address, kIpv6Loopback}, [&](std::uint32_t address) {
          return socket.covers(local.address, address) && other->covers(other->local.address, address);
        });
    return other != &socket && overlaps && !both(SO_REUSEPORT) &&
           (!both(SO_REUSEADDR) || other->state == State::kListening);
  });
}

std::uint16_t Tcp::next_port(std::uint32_t host) {
  constexpr std::uint32_t kFirst = 32768;
  constexpr std::uint32_t kCount = 28232;
  for (;;)
    if (const auto port = static_cast<std::uint16_t>(kFirst + ports_taken_[host]++ % kCount);
        bound_to(host, port).empty())
      return port;
}

int Tcp::bind(Socket& socket, int file, Endpoint local) {
  if (local.address != 0 && !is_loopback(local.address) && local.address != foreign::kFirstHostAddress + socket.host)
    return -EADDRNOTAVAIL;
  if (socket.local.port != 0) return -EINVAL;
  if (local.port == 0) local.port = next_port(socket.host);
  if (is_in_use(socket, local)) return -EADDRINUSE;
  relayed(call_by_name(&::bind, file, socket.number));
  socket.local = local;
  bound_[{socket.host, local.port}].push_back(&socket);
  return 0;
}

int Tcp::listen(Socket& socket, int file) {
  if (socket.state != State::kFresh) return socket.state == State::kListening ? 0 : -EINVAL;
  if (socket.local.port == 0) bind(socket, file, {});
  if (is_in_use(socket, socket.local)) return -EADDRINUSE;
  socket.state = State::kListening;
  return relayed(::listen(file, SOMAXCONN));
}

int Tcp::connect(Socket& socket, int file, Endpoint remote, Nanos now) {
  if (remote.address == 0) remote.address = socket.family == AF_INET6 ? kIpv6Loopback : INADDR_LOOPBACK;
  if (!socket.covers(0, remote.address)) return -ENETUNREACH;
  if (remote.address == kIpv6Loopback) socket.local.address = kIpv6Loopback;
  const bool is_local = is_loopback(remote.address);
  socket.remote_host = is_local ? socket.host : remote.address - foreign::kFirstHostAddress;
  if (socket.remote_host >= links_.ends.size()) return -ENETUNREACH;
  if (socket.local.address == 0)
    socket.local.address = is_local ? INADDR_LOOPBACK : foreign::kFirstHostAddress + socket.host;
  if (socket.local.port == 0) socket.local.port = next_port(socket.host);
  socket.remote = remote;
  relayed(call_by_name(&::connect, file, kHubNumber));
  socket.relay = Descriptor(relayed(accept4(hub_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)));
  relayed(send(file, std::string(kPlugBytes, '\0').data(), kPlugBytes, MSG_DONTWAIT));
  socket.state = State::kConnecting;
  socket.owes_result = true;
  post(socket, Kind::kSyn, now);
  return -EINPROGRESS;
}

Socket& Tcp::accept(Socket& listener, int file) {
  fix_buffer(file);
  Socket* const socket = by_inode_[inode_of(file)] = listener.unaccepted.at(0);
  listener.unaccepted.pop_front();
  if (const auto timeout = socket->options.find({SOL_SOCKET, SO_RCVTIMEO}); timeout != socket->options.end())
    setsockopt(file, SOL_SOCKET, SO_RCVTIMEO, timeout->second.data(), static_cast<socklen_t>(timeout->second.size()));
  return *socket;
}

void Tcp::establish(Socket& socket) {
  socket.state = State::kConnected;
  fix_buffer(socket.relay.get());
  epoll_event interest{EPOLLIN | EPOLLRDHUP | EPOLLET, {.u64 = socket.number}};
  relayed(epoll_ctl(relays_.get(), EPOLL_CTL_ADD, socket.relay.get(), &interest));
}

// Sorted, because processes that are killed together close their files in any order.
bool Tcp::collect(Nanos now, std::uint64_t unseen_writes) {
  constexpr int kBatch = 32;
  std::map<std::size_t, unsigned> hangups;  // by socket
  std::array<epoll_event, kBatch> events{};
  for (int count = kBatch; count == kBatch;) {
    count = relayed(epoll_wait(relays_.get(), events.data(), kBatch, 0));
    for (const epoll_event& event : std::span(events.data(), static_cast<std::size_t>(count)))
      hangups[std::size_t{event.data.u64}] |= event.events & ~unsigned{EPOLLIN};
  }
  bool has_made_room = false;
  for (const auto& [number, flags] : hangups) {
    sockets_[number].unread_writes += unseen_writes;
    has_made_room |= drain(sockets_[number], now, flags);
  }
  return has_made_room;
}

// Closing with unread data resets a connection, which a Unix socket reports as an error too. `hangups` are the
// relay's flags of poll(2), if they are known.
bool Tcp::drain(Socket& socket, Nanos now, std::optional<unsigned> hangups) {
  if (socket.state != State::kConnected || socket.is_congested()) return false;
  pollfd relay{socket.relay.get(), POLLRDHUP, static_cast<short>(hangups.value_or(0))};
  if (!hangups) TEMP_FAILURE_RETRY(poll(&relay, 1, 0));
  std::string bytes = take_written(socket, relay.revents != 0);
  const bool has_made_room = !bytes.empty() && socket.peeked_bytes == 0;
  if (!bytes.empty()) post(socket, Kind::kData, now, std::move(bytes));
  if ((relay.revents & POLLERR) != 0 || ((relay.revents & POLLHUP) != 0 && resets_on_close(socket))) {
    socket.state = State::kClosed;
    socket.relay = Descriptor();
    post(socket, Kind::kReset, now);
  } else if ((relay.revents & POLLRDHUP) != 0 && !std::exchange(socket.has_sent_fin, true)) {
    post(socket, Kind::kFin, now);
    close_if_finished(socket);
  }
  return has_made_room || socket.state == State::kClosed;
}

void Tcp::post(Socket& socket, Kind kind, Nanos now, std::string bytes) {
  socket.outgoing_bytes += bytes.size();
  if (kind == Kind::kData) links_.note_send(socket.host, socket.remote_host, bytes.size());
  links_.log_send(now, socket.host, socket.remote_host, socket.remote.port, bytes);
  socket.outgoing.push_back({kind, now + links_.draw_delay(socket.host, socket.remote_host), std::move(bytes)});
  schedule(socket, now);
}

void Tcp::schedule(Socket& socket, Nanos earliest) {
  if (socket.outgoing.empty() || std::exchange(socket.is_scheduled, true)) return;
  arrivals_.emplace(std::max(earliest, socket.outgoing.front().due), &socket);
}

void Tcp::deliver(Nanos now) {
  while (next_due() <= now) arrive(*arrivals_.extract(arrivals_.begin()).mapped(), now);
}

void Tcp::arrive(Socket& from, Nanos now) {
  constexpr Nanos kWindowProbe = 10 * kMillisecond;
  if (!from.outgoing.empty() && is_held(from)) return held_.push_back(&from);
  from.is_scheduled = false;
  if (from.outgoing.empty()) return;
  Socket::Segment& segment = from.outgoing.front();
  if (segment.due > now) return schedule(from, now);
  if (is_lost(from, now)) return retransmit(from, now);
  from.retries = 0;
  const bool was_congested = from.is_congested();
  links_.ends[from.remote_host].is_stirred = true;
  links_.traffic.add(now + from.number);
  if (segment.kind == Kind::kSyn) answer_syn(from, now);
  const bool has_arrived = segment.kind == Kind::kSyn || receive(*from.peer, segment, now);
  if (has_arrived) from.outgoing.pop_front();
  schedule(from, has_arrived ? now : now + kWindowProbe);
  // A part of a segment may have made the room.
  if (was_congested && drain(from, now)) links_.ends[from.host].is_stirred = true;
}

void Tcp::answer_syn(Socket& from, Nanos now) {
  Socket& to = add_socket(from.remote_host);
  to.local = from.remote;
  to.remote = from.local;
  to.remote_host = from.host;
  to.peer = &from;
  from.peer = &to;
  for (Socket* listener : bound_to(to.host, to.local.port)) {
    if (!listener->covers(listener->local.address, to.local.address)) continue;
    to.relay = unix_socket(SOCK_STREAM);
    if (call_by_name(&::connect, to.relay.get(), listener->number) != 0) continue;
    to.options = listener->options;
    to.family = listener->family;
    listener->unaccepted.push_back(&to);
    establish(to);
    return post(to, Kind::kSynAck, now);
  }
  abort(to, 0);
  post(to, Kind::kReset, now);
}

// False if some bytes did not fit.
bool Tcp::receive(Socket& to, Socket::Segment& segment, Nanos now) {
  if (segment.kind == Kind::kReset) {
    if (to.state != State::kClosed)
      abort(to, to.state == State::kConnecting ? ECONNREFUSED : to.has_received_fin ? EPIPE : ECONNRESET);
    return true;
  }
  if (segment.kind == Kind::kData) {
    const ssize_t sent = send(to.relay.get(), segment.bytes.data(), segment.bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN) return false;
    const std::size_t done = sent < 0 ? segment.bytes.size() : static_cast<std::size_t>(sent);
    links_.traffic.add(std::string_view(segment.bytes).substr(0, done));
    to.peer->outgoing_bytes -= done;
    segment.bytes.erase(0, done);
    if (sent >= 0 || (to.state == State::kConnected && !to.has_sent_fin)) return segment.bytes.empty();
    if (to.state == State::kConnected) to.error = ECONNRESET;
    to.state = State::kClosed;
    to.relay = Descriptor();
  }
  if (to.state == State::kClosed) {
    if (!to.outgoing.empty() && to.outgoing.back().kind == Kind::kReset) {
      to.outgoing.back().due = std::min(to.outgoing.back().due, now + links_.draw_delay(to.host, to.remote_host));
      arrivals_.emplace(to.outgoing.back().due, &to);
    } else {
      post(to, Kind::kReset, now);
    }
  } else if (segment.kind == Kind::kSynAck) {
    take_written(to, true);
    establish(to);
    drain(to, now);  // it may have been closed meanwhile
  } else {
    shutdown(to.relay.get(), SHUT_WR);
    to.has_received_fin = true;
    close_if_finished(to);
  }
  return true;
}

void Tcp::abort(Socket& socket, int error) {
  socket.state = State::kClosed;
  socket.error = error;
  if (socket.peeked_bytes > 0) take_written(socket, true);
  socket.relay = Descriptor();
  socket.outgoing.clear();
  socket.outgoing_bytes = 0;
  if (std::exchange(socket.retries, 0) > 0) socket.is_scheduled = false;  // a reset does not wait for the timer
  links_.ends[socket.host].is_stirred = true;
}

void Tcp::reset_connections(std::uint32_t host, Nanos now) {
  for (Socket& socket : sockets_) {
    if (socket.host != host || socket.remote_host == host || socket.state != State::kConnected) continue;
    abort(socket, ECONNRESET);
    post(socket, Kind::kReset, now);
  }
}

// A silent peer learns of it from its first keep-alive probe, if it sends any.
void Tcp::cut_power(std::uint32_t host, Nanos now) {
  constexpr int kDefaultIdleSeconds = 7200;
  for (Socket& socket : sockets_) {
    if (socket.host != host) continue;
    abort(socket, 0);
    if (socket.peer == nullptr || socket.peer->state == State::kClosed) continue;
    const bool repeats_syn = socket.peer->state == State::kConnecting;
    if (!repeats_syn && socket.peer->option(SOL_SOCKET, SO_KEEPALIVE) == 0) continue;
    const int seconds = repeats_syn ? 1 : socket.peer->option(IPPROTO_TCP, TCP_KEEPIDLE, kDefaultIdleSeconds);
    post(socket, Kind::kReset, now + static_cast<Nanos>(seconds) * kSecond);
  }
}

}  // namespace parley::tracer
