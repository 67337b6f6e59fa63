// What a Machine that runs a server shares with the other programs of its host.
#pragma once

#include <functional>
#include <set>

#include "tracer/disk/disk_errors.hpp"
#include "tracer/network/tcp.hpp"

namespace parley::tracer {

inline constexpr std::uint64_t kHostMemoryBytes = std::uint64_t{4} << 30;  // as programs are told

class Processes;

struct Host {
  std::uint32_t index = 0;
  Tcp* tcp = nullptr;
  std::function<void()> enter = {};        // called in a new process
  std::function<Nanos()> begin_sync = {};  // returns how long it takes
  std::function<void(pid_t)> on_process = {};
  std::vector<Processes*> programs = {};
  Nanos disk_stalled_until = 0;
  int inet_socket = -1;  // a real one in its network namespace
  bool has_ipv6 = false;
  bool uses_udp = false;
  bool has_journal = true;
  bool has_servers = true;
  Watch* writes = nullptr;
  std::set<std::string> refusals = {};  // of the sandbox, in the present step (cluster/refusals.hpp)
  DiskErrors disk_errors = {};
};

}  // namespace parley::tracer
