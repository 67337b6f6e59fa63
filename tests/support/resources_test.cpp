#include "support/resources.hpp"

#include <gtest/gtest.h>

#include "tests/cli/temp_folder.hpp"

namespace parley::support {
namespace {

CgroupLimits limits_in(const std::vector<std::pair<std::string, std::string>>& files) {
  const cli::TempFolder folder;
  for (const auto& [name, text] : files) {
    create_directories((folder.path() / name).parent_path());
    folder.write(name, text);
  }
  return cgroup_limits(folder.path() / "self", folder.path() / "mount");
}

TEST(Cgroups, TheTightestAncestorCounts) {
  const CgroupLimits limits = limits_in({{"self", "0::/slurm/job_7/step_0\n"},
                                         {"mount/slurm/memory.max", "9000\n"},
                                         {"mount/slurm/job_7/memory.max", "4000\n"},
                                         {"mount/slurm/job_7/cpu.max", "250000 100000\n"},
                                         {"mount/slurm/job_7/step_0/memory.max", "max\n"},
                                         {"mount/slurm/job_7/step_0/cpu.max", "max 100000\n"},
                                         {"mount/slurm/job_8/memory.max", "1\n"}});
  EXPECT_EQ(limits.memory_bytes, 4000U);
  EXPECT_EQ(limits.cores, 3U);
}

TEST(Cgroups, VersionOneInAContainerThatShowsItsHostsPaths) {
  const CgroupLimits limits = limits_in({{"self", "4:memory:/docker/abc\n2:cpu,cpuacct:/docker/abc\n"},
                                         {"mount/memory/memory.limit_in_bytes", "5000\n"},
                                         {"mount/cpu,cpuacct/cpu.cfs_quota_us", "50000\n"},
                                         {"mount/cpu,cpuacct/cpu.cfs_period_us", "100000\n"}});
  EXPECT_EQ(limits.memory_bytes, 5000U);
  EXPECT_EQ(limits.cores, 1U);
}

TEST(Cgroups, NoQuotaIsNoLimit) {
  const CgroupLimits limits = limits_in(
      {{"self", "2:cpu:/\n"}, {"mount/cpu/cpu.cfs_quota_us", "-1\n"}, {"mount/cpu/cpu.cfs_period_us", "100000\n"}});
  EXPECT_FALSE(limits.cores || limits.memory_bytes);
}

TEST(Cores, FollowTheAffinity) {
  cpu_set_t one{};
  CPU_SET(5, &one);
  EXPECT_EQ(usable_cores(one), 1U);
}

}  // namespace
}  // namespace parley::support
