// The namespaces of a cluster. They need no privilege. In them the machine's files are read-only, and its network and
// processes are out of reach.
#pragma once

#include <filesystem>
#include <map>
#include <vector>

#include "tracer/cluster/orders.hpp"
#include "tracer/system.hpp"

namespace parley::tracer {

inline constexpr const char* kSocketFolder = "/run/parley/sockets";

// The kernel does not allow the sandbox.
class SandboxRefused : public EnvironmentError {
 public:
  using EnvironmentError::EnvironmentError;
};

// Returns the result of a call that builds the sandbox, or throws SandboxRefused.
int permitted(int result, const std::string& what);

struct SandboxOptions {
  bool is_virtual = false;
  std::uint32_t servers = 1;
  std::uint64_t seed = 0;
  std::filesystem::path description_folder;
  std::filesystem::path python_folder;
  foreign::Edition edition = foreign::Edition::kSecond;
  std::int64_t date = 0;  // the Unix time at which virtual time begins
};

// Returns in a new process, the first of its PID namespace, with whose end the kernel kills all others. The caller
// stays behind, and ends that process as soon as standard input is closed.
void enter_sandbox(const SandboxOptions& options);

// Each host has a temporary folder of its own. This shows all of them an entry of the machine's.
void show_temporary(const std::string& name, std::uint32_t hosts);

// Whether the host has written to a file in its temporary folder.
bool has_temporary_data(std::uint32_t host);

// What a power cut does to the host's /dev/shm and /run.
void clear_memory_folders(std::uint32_t host);

using Variables = std::map<std::string, std::string>;

// What Parley needs in lists such as PYTHONPATH. Only before any of them is set.
Variables own_list_entries();
// For the programs that start from now on. Such a list keeps Parley's entry at its end.
void set_variable(const std::string& name, std::string value, const Variables& own_entries = {});

// Servers read their own CPU time and memory from /proc, and tell each other. This makes those files constant.
// By the time of its start, a supervisor tells whether a PID file is stale.
void fix_process_facts(pid_t process, Nanos started);

// For a new process, which it ends on failure. `network` is the host's namespace.
void enter_host(std::uint32_t host, std::uint32_t servers, int network);

}  // namespace parley::tracer
