#include "deploy/node/process_groups.hpp"

#include <sys/resource.h>

#include "experiment/experiment.hpp"

namespace parley::deploy {

std::vector<std::uint32_t> process_groups(const Experiment& experiment) {
  const auto deploy = experiment.document.find("deploy");
  const std::uint32_t size = deploy == experiment.document.end() ? 1U : deploy->value("peers_per_process", 1U);
  ProcessSet alone = experiment.faults.churned;
  for (const faults::CrashFault& crash : experiment.faults.crashes) alone.insert(crash.process);
  for (const faults::PauseFault& pause : experiment.faults.pauses) alone.insert(pause.process);
  for (const sim::Join& join : experiment.joins) alone.insert(join.process);
  std::vector<std::uint32_t> groups;
  for (std::uint32_t id = 0; id < experiment.n; ++id) {
    if (id == 0 || groups.back() == size || alone.contains(ProcessId{id}) || alone.contains(ProcessId{id - 1}))
      groups.push_back(0);
    ++groups.back();
  }
  if (groups.size() == experiment.n) groups.clear();
  return groups;
}

void raise_open_file_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);  // on failure, the file that cannot be opened is reported
}

}  // namespace parley::deploy
