// How much of the machine this process may use. A scheduler such as Slurm, systemd or a container's runtime grants a
// part of it through the affinity and the control group (cgroup), whose ancestors' limits count too.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <sched.h>

namespace parley::support {

struct CgroupLimits {
  std::optional<std::uint64_t> memory_bytes;
  std::optional<std::uint64_t> cores;  // the quota of CPU time, rounded up
};

// Of either version of cgroups. `membership` lists the process's groups, which are mounted below `mount`.
CgroupLimits cgroup_limits(const std::filesystem::path& membership = "/proc/self/cgroup",
                           const std::filesystem::path& mount = "/sys/fs/cgroup");

// Where the main thread may run.
cpu_set_t allowed_cores();

// How many threads can run at once on those cores. At least 1.
unsigned usable_cores(const cpu_set_t& cores = allowed_cores());

}  // namespace parley::support
