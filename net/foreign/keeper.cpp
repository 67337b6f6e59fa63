#include "net/foreign/keeper.hpp"

#include <array>
#include <cerrno>
#include <charconv>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace parley::foreign {
namespace {

struct Spawned {
  int error = ECHILD;
  pid_t node = -1;
};

bool peek_at_child(pid_t child, siginfo_t& status) {
  return waitid(P_PID, static_cast<id_t>(child), &status, WEXITED | WNOHANG | WNOWAIT) == 0;
}

// Visits at most a few hundred, and none if the kernel does not list them.
void for_each_child(FunctionRef<void(pid_t)> visit) {
  std::array<char, 4096> list{};
  const int file = open("/proc/thread-self/children", O_RDONLY);
  if (file < 0) return;
  const ssize_t size = read(file, list.data(), list.size());
  close(file);
  for (const char* at = list.data(); at < list.data() + size; ++at) {
    pid_t child = 0;
    at = std::from_chars(at, list.data() + size, child).ptr;
    // /proc may belong to another PID namespace.
    if (siginfo_t status{}; child > 0 && peek_at_child(child, status)) visit(child);
  }
}

// The children of each one killed become ours.
void kill_descendants(pid_t node) {
  bool has_killed = false;
  const auto kill_child = [&](pid_t child) {
    kill(-child, SIGKILL);
    if (kill(child, SIGKILL) == 0 && waitpid(child, nullptr, 0) == child) has_killed = true;
  };
  kill_child(node);
  while (std::exchange(has_killed, false)) for_each_child(kill_child);
}

// Answers each byte on `channel` with the node's status, until the channel closes.
[[noreturn]] void keep(int channel, FunctionRef<int(pid_t&)> spawn) {
  constexpr int kOrphanMilliseconds = 1000;
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, nullptr);
  setpgid(0, 0);
  prctl(PR_SET_NAME, "node-keeper");
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  Spawned spawned;
  spawned.error = spawn(spawned.node);
  dup2(channel, STDIN_FILENO);
  closefrom(STDOUT_FILENO);
  send(STDIN_FILENO, &spawned, sizeof spawned, MSG_NOSIGNAL);
  if (spawned.error != 0) _exit(0);
  for (;;) {
    for_each_child([&](pid_t child) {
      if (child != spawned.node) waitpid(child, nullptr, WNOHANG);
    });
    if (pollfd asked{STDIN_FILENO, POLLIN, 0}; poll(&asked, 1, kOrphanMilliseconds) <= 0) continue;
    if (char byte = 0; read(STDIN_FILENO, &byte, 1) <= 0) break;
    siginfo_t status{};
    peek_at_child(spawned.node, status);
    send(STDIN_FILENO, &status, sizeof status, MSG_NOSIGNAL);
  }
  kill_descendants(spawned.node);
  _exit(0);
}

}  // namespace

int Keeper::start(FunctionRef<int(pid_t&)> spawn) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return errno;
  socket_ = ends[0];
  pid_ = fork();
  if (pid_ == 0) keep(ends[1], spawn);
  Spawned spawned;
  if (pid_ < 0) spawned.error = errno;
  close(ends[1]);
  if (pid_ > 0) TEMP_FAILURE_RETRY(read(socket_, &spawned, sizeof spawned));
  node_ = spawned.node;
  return spawned.error;
}

void Keeper::end() {
  if (socket_ < 0) return;
  shutdown(socket_, SHUT_RDWR);  // a keeper that another thread has just forked may hold a copy
  close(std::exchange(socket_, -1));
  if (pid_ > 0) TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
}

siginfo_t Keeper::node_status() const {
  siginfo_t status{};
  if (send(socket_, "?", 1, MSG_NOSIGNAL) == 1) TEMP_FAILURE_RETRY(read(socket_, &status, sizeof status));
  return status;
}

}  // namespace parley::foreign
