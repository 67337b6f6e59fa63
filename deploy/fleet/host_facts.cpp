#include "deploy/fleet/host_facts.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fstream>
#include <numeric>
#include <sched.h>
#include <sstream>
#include <sys/utsname.h>

#include "deploy/fleet/bundle.hpp"
#include "experiment/machine.hpp"
#include "modules/build_cache.hpp"
#include "modules/installation.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/resources.hpp"
#include "support/text_file.hpp"

namespace parley::deploy::hosts {

nlohmann::json describe_host(const std::vector<std::string>& files) {
  nlohmann::json facts{{"digests", nlohmann::json::array()}};
  // The library that was really loaded, and the files that it finds beside itself.
  const std::filesystem::path& library = modules::installation().library;
  for (const std::string& name : files)
    facts["digests"].push_back(
        modules::digest_of({read_bytes(name == kLibraryName ? library : library.parent_path() / name)}));
  facts["ssh_address"] = ssh_address();
  std::string word;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> word;
  facts["machine"] = word;
  facts["cores"] = support::usable_cores();
  return facts;
}

nlohmann::json describe_hardware(std::filesystem::path folder) {
  utsname system{};
  uname(&system);
  nlohmann::json facts{{"hostname", std::data(system.nodename)},
                       {"kernel", std::data(system.release)},
                       {"cpu", std::data(system.machine)},
                       {"memory_gib", static_cast<double>(experiment::memory_bytes() >> 20) / 1024}};
  std::ifstream cpus("/proc/cpuinfo");
  for (std::string line; std::getline(cpus, line) && !line.empty();)
    if (line.starts_with("model name")) facts["cpu"] = support::trim(line.substr(line.find(':') + 1));
  folder = std::filesystem::weakly_canonical(folder);
  std::ifstream mounts("/proc/self/mounts");
  std::size_t longest = 0;
  for (std::string device, point, type, rest; std::getline(mounts >> device >> point >> type, rest);) {
    if (point.size() < longest || (point != "/" && !(folder.string() + "/").starts_with(point + "/"))) continue;
    longest = point.size();
    facts["disk"] = fmt::format("{} on {}", type, device);
  }
  return facts;
}

std::string ssh_address() {
  std::string word;
  return std::istringstream(variable_or("SSH_CONNECTION")) >> word >> word >> word ? word : "";
}

// Only the cores that this process may use: an allocation is often a part of a machine.
nlohmann::json host_cpu_time() {
  cpu_set_t cores{};
  const bool knows_cores = sched_getaffinity(0, sizeof cores, &cores) == 0;
  double all = 0;
  double idle = 0;
  std::ifstream in("/proc/stat");
  for (std::string line; std::getline(in, line) && line.starts_with("cpu");) {
    std::istringstream fields(line.substr(3));
    std::size_t core = 0;
    if (line.starts_with("cpu ") || !(fields >> core) || (knows_cores && !CPU_ISSET(core, &cores))) continue;
    std::array<double, 8> times{};  // user, nice, system, idle, waiting for a disk, interrupts, soft ones, stolen
    for (double& time : times) fields >> time;
    all += std::reduce(times.begin(), times.end());
    idle += times[3] + times[4];
  }
  return {{"busy", all - idle}, {"clock", all}};
}

void require_disk_space(const std::filesystem::path& folder) {
  constexpr std::uintmax_t kLeastBytes = std::uintmax_t{1} << 20;
  if (std::filesystem::space(folder).available < kLeastBytes)
    throw EnvironmentError("the disk of " + folder.string() + " is full; make room, or choose another --hosts-folder");
}

}  // namespace parley::deploy::hosts
