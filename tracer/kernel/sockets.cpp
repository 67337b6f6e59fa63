#include "tracer/kernel/sockets.hpp"

#include <algorithm>
#include <fcntl.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

namespace parley::tracer {
namespace {

int kernel_option(int file, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  getsockopt(file, SOL_SOCKET, name, &value, &size);
  return value;
}

// The Unix socket may have an error of its own for the same event.
int take_error(Socket& socket, int file) {
  kernel_option(file, SO_ERROR);
  return std::exchange(socket.error, 0);
}

bool may_block(const Thread& thread, int file) {
  return (fcntl(file, F_GETFL) & O_NONBLOCK) == 0 && (thread.message_flags() & MSG_DONTWAIT) == 0;
}

void fail_write(Thread& thread, int error) {
  if (error == EPIPE && (thread.message_flags() & MSG_NOSIGNAL) == 0)
    tgkill(thread.process.real, thread.self.real, SIGPIPE);  // send(2)
  thread.answer(-error);
}

Endpoint get_ipv6_endpoint(const Thread& thread) {
  constexpr std::size_t kLeastBytes = offsetof(sockaddr_in6, sin6_scope_id);
  if (thread.argument(2) < kLeastBytes) throw BadAddress{EINVAL};
  sockaddr_in6 given{};
  thread.read(thread.argument(1), &given, kLeastBytes);
  const in6_addr& address = given.sin6_addr;
  if (IN6_IS_ADDR_V4MAPPED(&address) || IN6_IS_ADDR_UNSPECIFIED(&address))
    return {ntohl(address.s6_addr32[3]), ntohs(given.sin6_port)};
  return {IN6_IS_ADDR_LOOPBACK(&address) ? kIpv6Loopback : kIpv6Elsewhere, ntohs(given.sin6_port)};
}

std::string name_of_endpoint(Endpoint endpoint, int family) {
  if (family == AF_INET) return bytes_of(sockaddr_in{AF_INET, htons(endpoint.port), {htonl(endpoint.address)}, {}});
  sockaddr_in6 name{AF_INET6, htons(endpoint.port), 0, in6addr_any, 0};
  if (endpoint.address == kIpv6Loopback) {
    name.sin6_addr = in6addr_loopback;
  } else if (endpoint.address != 0) {
    name.sin6_addr.s6_addr32[2] = htonl(0xffff);
    name.sin6_addr.s6_addr32[3] = htonl(endpoint.address);
  }
  return bytes_of(name);
}

Endpoint get_endpoint(const Thread& thread, int family, Host& host) {
  if (thread.argument(2) < sizeof(sockaddr_in)) throw BadAddress{EINVAL};
  const auto given = thread.get<sockaddr_in>(thread.argument(1));
  if (given.sin_family == AF_UNSPEC) throw Unmodelled("connect or bind with AF_UNSPEC");
  if (given.sin_family != family) throw BadAddress{EAFNOSUPPORT};
  if (family == AF_INET) return {ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
  const Endpoint endpoint = get_ipv6_endpoint(thread);
  if (endpoint.address == kIpv6Elsewhere) host.refusals.emplace("an IPv6 address other than :: and ::1");
  return endpoint;
}

socklen_t room_for_endpoint(const Thread& thread) {
  return thread.argument(1) == 0 ? 0 : thread.get<socklen_t>(thread.argument(2));
}

void put_endpoint(const Thread& thread, Endpoint endpoint, int family, socklen_t room) {
  if (thread.argument(1) == 0) return;
  const std::string name = name_of_endpoint(endpoint, family);
  thread.write(thread.argument(1), name.substr(0, room));
  thread.put(thread.argument(2), static_cast<socklen_t>(name.size()));
}

// A real TCP socket, never connected, knows which options exist and how they read back.
Descriptor specimen_of(const Socket& modelled) {
  Descriptor specimen(granted(socket(modelled.family, SOCK_STREAM | SOCK_CLOEXEC, 0), "a socket"));
  for (const auto& [key, value] : modelled.options)
    setsockopt(specimen.get(), key.first, key.second, value.data(), static_cast<socklen_t>(value.size()));
  return specimen;
}

constexpr socklen_t kMostOptionBytes = 512;

int set_option(const Thread& thread, Socket& socket, int file) {
  const std::pair key(thread.int_argument(1), thread.int_argument(2));
  const socklen_t size = std::min(static_cast<socklen_t>(thread.argument(4)), kMostOptionBytes);
  std::string value(size, '\0');
  thread.read(thread.argument(3), value.data(), size);
  // These change what other calls do. Programs do without them, as on older kernels.
  if (key == std::pair(SOL_SOCKET, SO_ZEROCOPY) ||
      (key.first == IPPROTO_TCP && (key.second == TCP_INQ || key.second == TCP_ULP)))
    return -ENOPROTOOPT;
  if (setsockopt(specimen_of({.family = socket.family}).get(), key.first, key.second, value.data(), size) != 0)
    return -errno;
  if (key == std::pair(SOL_SOCKET, SO_RCVTIMEO)) setsockopt(file, SOL_SOCKET, SO_RCVTIMEO, value.data(), size);
  socket.options[key] = std::move(value);
  return 0;
}

int get_option(const Thread& thread, Socket& socket, int file) {
  const std::pair key(thread.int_argument(1), thread.int_argument(2));
  socklen_t size = std::min(thread.get<socklen_t>(thread.argument(4)), kMostOptionBytes);
  std::string value(kMostOptionBytes, '\0');
  if (getsockopt(specimen_of(socket).get(), key.first, key.second, value.data(), &size) != 0) return -errno;
  if (key == std::pair(SOL_SOCKET, SO_ERROR)) value = bytes_of(take_error(socket, file));
  if (key == std::pair(SOL_SOCKET, SO_ACCEPTCONN)) value = bytes_of(kernel_option(file, SO_ACCEPTCONN));
  if (key == std::pair<int, int>(IPPROTO_TCP, TCP_INFO) && socket.state == Socket::State::kConnected)
    value[0] = socket.has_received_fin ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
  thread.write(thread.argument(3), value.substr(0, size));
  thread.put(thread.argument(4), size);
  return 0;
}

int handshake_result(Socket& socket, int file) {
  socket.owes_result = false;
  if (socket.state == Socket::State::kConnected) return 0;
  return socket.error == 0 ? -ECONNABORTED : -take_error(socket, file);
}

Nanos send_deadline(const Socket& socket, Nanos now) {
  timeval limit{};
  if (const auto found = socket.options.find({SOL_SOCKET, SO_SNDTIMEO}); found != socket.options.end())
    std::memcpy(&limit, found->second.data(), sizeof limit);
  const Nanos timeout = static_cast<Nanos>(limit.tv_sec) * kSecond + static_cast<Nanos>(limit.tv_usec) * kMicrosecond;
  return timeout == 0 ? kForever : now + timeout;
}

}  // namespace

Socket* Sockets::socket_of(const struct stat& status) const {
  return host_ != nullptr && S_ISSOCK(status.st_mode) ? host_->tcp->find(status.st_ino) : nullptr;
}

Socket* Sockets::socket_of(const Descriptor& file) const {
  struct stat status {};
  fstat(file.get(), &status);
  return socket_of(status);
}

bool Sockets::collect_sends() {
  return host_->tcp->collect(clock_.now(), std::exchange(clock_.shortcuts().socket_writes, 0));
}

void Sockets::on_network(Thread& thread) {
  watch_send_timeout(thread, thread.int_argument(0));
  int domain = AF_UNIX;
  socklen_t size = sizeof domain;
  getsockopt(thread.borrow(thread.int_argument(0)).get(), SOL_SOCKET, SO_DOMAIN, &domain, &size);
  if (domain == AF_INET || domain == AF_INET6)
    throw EnvironmentError("uses a network socket, whose other end would not be in virtual time");
}

void Sockets::on_new_socket(Thread& thread) {
  const int type = thread.int_argument(1) & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  const Word protocol = thread.argument(2);
  const int family = thread.int_argument(0);
  if (family == AF_UNIX || family == AF_NETLINK) return;
  const auto refuse = [&](int error, const char* what) {
    host_->refusals.emplace(what);
    thread.answer(-error);
  };
  if (family != AF_INET && (family != AF_INET6 || !host_->has_ipv6))
    return refuse(EAFNOSUPPORT, "a socket other than IPv4");
  if (type == SOCK_DGRAM) return void(host_->uses_udp = true);
  if (type != SOCK_STREAM || (protocol != 0 && protocol != IPPROTO_TCP))
    return refuse(EPROTONOSUPPORT, "a socket other than TCP or UDP");
  thread.set_argument(0, AF_UNIX);
  thread.set_argument(2, 0);
  thread.on_return.emplace_back([this, &thread, family, protocol](long number) {
    thread.set_argument(0, static_cast<Word>(family));
    thread.set_argument(2, protocol);
    if (number >= 0) host_->tcp->adopt(host_->index, thread.borrow(static_cast<int>(number)).get(), family);
  });
}

void Sockets::on_socket_option(Thread& thread) {
  has_send_timeouts_ |= thread.int_argument(1) == SOL_SOCKET && thread.int_argument(2) == SO_SNDTIMEO;
}

// The kernel measures the timeout of a Unix socket in real time. That is harmless until its buffer is full.
void Sockets::watch_send_timeout(Thread& thread, int number) const {
  if (!has_send_timeouts_) return;
  const Descriptor file = thread.borrow(number);
  timeval limit{};
  socklen_t size = sizeof limit;
  getsockopt(file.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, &size);
  if ((limit.tv_sec == 0 && limit.tv_usec == 0) || !may_block(thread, file.get())) return;
  thread.on_return.emplace_back([&thread, number](long result) {
    const Descriptor own = thread.borrow(number);
    int queued = 0;
    ioctl(own.get(), TIOCOUTQ, &queued);
    if (result == -EAGAIN || result == -EINTR || queued >= kernel_option(own.get(), SO_SNDBUF))
      throw Unmodelled("SO_SNDTIMEO on a full Unix socket");
  });
}

// The kernel would draw the port at random.
void Sockets::bind_datagrams(Thread& thread, int file) {
  sockaddr_in6 local{};  // IPv4 has its family and port in the same place
  socklen_t size = sizeof local;
  if (!host_->uses_udp || getsockname(file, reinterpret_cast<sockaddr*>(&local), &size) != 0) return;
  const sa_family_t family = local.sin6_family;
  if (family != AF_INET && family != AF_INET6) return;
  if (thread.call() == SYS_bind) thread.read(thread.argument(1), &local, size);
  if (local.sin6_family != family || local.sin6_port != 0) return;
  local.sin6_port = htons(host_->tcp->next_port(host_->index));
  if (bind(file, reinterpret_cast<sockaddr*>(&local), size) == 0 && thread.call() == SYS_bind) thread.answer(0);
}

void Sockets::on_socket(Thread& thread) {
  Descriptor file = thread.borrow(thread.int_argument(0));
  Socket* const socket = socket_of(file);
  const long call = thread.call();
  if (socket == nullptr && call == SYS_setsockopt) on_socket_option(thread);
  if (socket == nullptr) return call == SYS_bind || call == SYS_connect ? bind_datagrams(thread, file.get()) : void();
  if (call == SYS_connect) return connect_socket(thread, *socket, std::move(file));
  if (call == SYS_bind)
    return thread.answer(host_->tcp->bind(*socket, file.get(), get_endpoint(thread, socket->family, *host_)));
  if (call == SYS_listen) return thread.answer(host_->tcp->listen(*socket, file.get()));
  if (call == SYS_setsockopt) return thread.answer(set_option(thread, *socket, file.get()));
  if (call == SYS_getsockopt) return thread.answer(get_option(thread, *socket, file.get()));
  if (call == SYS_shutdown) {
    if (socket->state == Socket::State::kFresh || socket->state == Socket::State::kClosed) thread.answer(-ENOTCONN);
    return;
  }
  if (call == SYS_getpeername && socket->state != Socket::State::kConnected) return thread.answer(-ENOTCONN);
  put_endpoint(thread, call == SYS_getpeername ? socket->remote : socket->local, socket->family,
               room_for_endpoint(thread));
  thread.answer(0);
}

void Sockets::connect_socket(Thread& thread, Socket& socket, Descriptor file) {
  int result = -EALREADY;
  if (socket.state == Socket::State::kFresh) {
    result = host_->tcp->connect(socket, file.get(), get_endpoint(thread, socket.family, *host_), clock_.now());
  } else if (socket.state != Socket::State::kConnecting) {
    if (socket.state == Socket::State::kClosed && !socket.owes_result)
      throw Unmodelled("connect on a socket that has failed");
    result = socket.owes_result ? handshake_result(socket, file.get()) : -EISCONN;
  }
  if (socket.state != Socket::State::kConnecting || !may_block(thread, file.get())) return thread.answer(result);
  // Once released, the call itself fails, because the address is not one of a Unix socket.
  thread.on_return.emplace_back([&thread, &socket](long own) {
    if (own == -EINPROGRESS) return;
    const bool has_ended = socket.state != Socket::State::kConnecting;
    thread.set_result(has_ended ? handshake_result(socket, thread.borrow(thread.int_argument(0)).get()) : -EINTR);
  });
  thread.watch(std::move(file), POLLOUT);
  scheduler_.block(thread, Awaited::kFiles, send_deadline(socket, clock_.now()), -EINPROGRESS);
}

bool Sockets::read_socket(Thread& thread, Socket& socket, int file) {
  const long call = thread.call();
  const bool blocks = may_block(thread, file);
  if (call == SYS_accept || call == SYS_accept4) {
    thread.on_return.emplace_back([this, &thread, &socket, room = room_for_endpoint(thread)](long number) {
      if (number >= 0)
        put_endpoint(thread, host_->tcp->accept(socket, thread.borrow(static_cast<int>(number)).get()).remote,
                     socket.family, room);
    });
    return blocks && socket.state == Socket::State::kListening;
  }
  const int flags = thread.message_flags();
  if ((flags & MSG_TRUNC) != 0 || ((flags & MSG_PEEK) != 0 && (flags & MSG_WAITALL) != 0))
    throw Unmodelled("recv on TCP with MSG_TRUNC, or with both MSG_PEEK and MSG_WAITALL");
  if ((flags & MSG_ERRQUEUE) != 0) return thread.answer(-EAGAIN), false;
  if (socket.state == Socket::State::kFresh || socket.state == Socket::State::kListening)
    return thread.answer(-ENOTCONN), false;
  const Word name_size = call == SYS_recvmsg ? thread.argument(1) + offsetof(msghdr, msg_namelen)
                         : call == SYS_recvfrom && thread.argument(4) != 0 ? thread.argument(5)
                                                                           : 0;
  if (!blocks && socket.state != Socket::State::kClosed && name_size == 0) return false;
  // As in Linux, an error follows the data that came before it, and an end of file hides it.
  thread.on_return.emplace_back([&thread, &socket, name_size](long result) {
    if (result >= 0) thread.put(name_size, socklen_t{0});
    if (result == 0 || result == -ECONNRESET)
      thread.set_result(socket.has_received_fin ? 0 : -std::exchange(socket.error, 0));
  });
  return blocks;
}

void Sockets::write_socket(Thread& thread, Socket& socket, Descriptor file) {
  constexpr unsigned kWritesPerBuffer = 32;  // each takes most of a KiB in a Unix socket, however short it is
  if ((thread.message_flags() & (MSG_OOB | MSG_FASTOPEN)) != 0) throw Unmodelled("send with MSG_OOB or MSG_FASTOPEN");
  if (thread.call() == SYS_sendto && thread.argument(4) != 0) throw Unmodelled("sendto with an address on TCP");
  // A write that has sent something returns that, and leaves the error to the next call.
  if (socket.error != 0 && thread.continues_transfer) return thread.answer(0);
  if (socket.error != 0) return fail_write(thread, take_error(socket, file.get()));
  if (socket.state == Socket::State::kFresh || socket.state == Socket::State::kListening)
    return fail_write(thread, EPIPE);
  if (++socket.unread_writes + clock_.shortcuts().socket_writes > kWritesPerBuffer) collect_sends();
  if (socket.state != Socket::State::kConnecting && !socket.is_congested()) return;
  if (!may_block(thread, file.get())) return socket.is_congested() ? void() : thread.answer(-EAGAIN);
  thread.watch(std::move(file), POLLOUT);
  if (thread.has_ready_file()) return thread.end_wait();
  scheduler_.block(thread, Awaited::kFiles, send_deadline(socket, clock_.now()), -EAGAIN);
  thread.owes_call = true;  // the connection may fail meanwhile
}

// Each attempt that blocks again costs a period of the watchdog. Linux wakes a writer when its file polls as writable.
void Sockets::await_room(Thread& thread) const {
  constexpr std::array kWrites{SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg};
  if (host_ == nullptr || std::ranges::count(kWrites, thread.call()) == 0) return;
  Descriptor file = thread.borrow(thread.int_argument(0));
  if (const Socket* socket = socket_of(file)) thread.due = send_deadline(*socket, clock_.now());
  thread.watch(std::move(file), POLLOUT);
}

// An interface's addresses, or the send queue. Bytes count as acknowledged when they arrive.
void Sockets::on_control(Thread& thread) {
  const Socket* const socket = socket_of(thread.borrow(thread.int_argument(0)));
  if (socket == nullptr) return;
  if (const int request = thread.int_argument(1); request != SIOCOUTQ && request != SIOCOUTQNSD) {
    auto query = thread.get<ifreq>(thread.argument(2));
    if (ioctl(host_->inet_socket, static_cast<unsigned>(request), &query) != 0) return thread.answer(-errno);
    thread.put(thread.argument(2), query);
    return thread.answer(0);
  }
  if (socket->state == Socket::State::kListening) return thread.answer(-EINVAL);
  collect_sends();
  thread.put(thread.argument(2), static_cast<int>(socket->outgoing_bytes));
  thread.answer(0);
}

}  // namespace parley::tracer
