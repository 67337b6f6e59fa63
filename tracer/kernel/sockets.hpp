// Calls on sockets. A server's TCP goes to the model in tcp.hpp. UDP has no timers, so the kernel's own is used.
#pragma once

#include "tracer/kernel/host.hpp"
#include "tracer/kernel/scheduler.hpp"

namespace parley::tracer {

class Sockets {
 public:
  Sockets(Clock& clock, Scheduler& scheduler, Host* host) : clock_(clock), scheduler_(scheduler), host_(host) {}

  Socket* socket_of(const struct stat& status) const;
  Socket* socket_of(const Descriptor& file) const;
  bool collect_sends();
  void on_network(Thread& thread);
  void on_new_socket(Thread& thread);
  void on_socket_option(Thread& thread);
  void watch_send_timeout(Thread& thread, int number) const;
  void bind_datagrams(Thread& thread, int file);
  void on_socket(Thread& thread);
  // Returns whether the call may have to wait.
  bool read_socket(Thread& thread, Socket& socket, int file);
  void write_socket(Thread& thread, Socket& socket, Descriptor file);
  void await_room(Thread& thread) const;
  void on_control(Thread& thread);

 private:
  void connect_socket(Thread& thread, Socket& socket, Descriptor file);

  Clock& clock_;
  Scheduler& scheduler_;
  Host* host_;
  bool has_send_timeouts_ = false;
};

}  // namespace parley::tracer
