#include "support/resources.hpp"

#include <algorithm>
#include <fstream>
#include <string>
#include <unistd.h>

namespace parley::support {
namespace {

void tighten(std::optional<std::uint64_t>& limit, std::int64_t found) {
  if (found > 0) limit = std::min(limit.value_or(UINT64_MAX), static_cast<std::uint64_t>(found));
}

// "max", -1 and a missing file all read as no limit.
void add_limits_of(const std::filesystem::path& group, CgroupLimits& limits) {
  for (const char* name : {"memory.max", "memory.limit_in_bytes"})
    if (std::int64_t bytes = 0; std::ifstream(group / name) >> bytes) tighten(limits.memory_bytes, bytes);
  std::int64_t quota = 0;
  std::int64_t period = 0;
  if (!(std::ifstream(group / "cpu.max") >> quota >> period)) {
    std::ifstream(group / "cpu.cfs_quota_us") >> quota;
    std::ifstream(group / "cpu.cfs_period_us") >> period;
  }
  if (quota > 0 && period > 0) tighten(limits.cores, (quota + period - 1) / period);
}

}  // namespace

// A container may show a path of its host, with its own group mounted as the root. So the root always counts.
CgroupLimits cgroup_limits(const std::filesystem::path& membership, const std::filesystem::path& mount) {
  CgroupLimits limits;
  std::ifstream in(membership);
  for (std::string id, controllers, path;
       std::getline(in, id, ':') && std::getline(in, controllers, ':') && std::getline(in, path);) {
    std::filesystem::path group = mount / controllers;
    add_limits_of(group, limits);
    for (const std::filesystem::path& name : std::filesystem::path(path).relative_path())
      add_limits_of(group /= name, limits);
  }
  return limits;
}

cpu_set_t allowed_cores() {
  cpu_set_t cores{};
  // It fails on a machine with more cores than the set holds.
  if (sched_getaffinity(getpid(), sizeof cores, &cores) != 0)
    for (std::size_t core = 0; core < CPU_SETSIZE; ++core) CPU_SET(core, &cores);
  return cores;
}

unsigned usable_cores(const cpu_set_t& cores) {
  const auto allowed = static_cast<std::uint64_t>(std::max(1, CPU_COUNT(&cores)));
  return static_cast<unsigned>(std::min(allowed, cgroup_limits().cores.value_or(allowed)));
}

}  // namespace parley::support
