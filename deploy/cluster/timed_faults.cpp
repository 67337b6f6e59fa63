#include "deploy/cluster/timed_faults.hpp"

#include <fmt/format.h>

namespace parley::deploy {

std::vector<TimedEvent> faults_of_nodes(const Experiment& experiment, double seconds) {
  std::vector<TimedEvent> all;
  const auto add = [&](const std::string& kind, std::uint32_t process, std::uint64_t tick) {
    const double planned = seconds_at(experiment, tick);
    if (planned <= seconds) all.push_back({kind, process, planned});
  };
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine)
    for (const auto& strategy : fault.strategies)
      add(fmt::format("Byzantine ({})", faults::name_of(strategy)), fault.process.value, fault.from_tick.count);
  for (const faults::PauseFault& pause : experiment.faults.pauses) {
    if (pause.by != faults::PauseCause::kFullDisk) continue;
    add("disk full", pause.process.value, pause.from_tick.count);
    add("disk freed", pause.process.value, pause.until_tick.count);
  }
  if (!experiment.deploy.shape) return all;
  for (const sim::Partition& partition : experiment.network.partitions) {
    add("partition", kNoProcess, partition.from_tick);
    add("partition healed", kNoProcess, partition.until_tick);
  }
  for (const sim::LinkChange& change : experiment.network.changes) add("link change", kNoProcess, change.at_tick);
  return all;
}

std::vector<TimedEvent> all_faults(const Experiment& experiment, const FinishedRun& run) {
  std::vector<TimedEvent> all = faults_of_nodes(experiment, run.seconds);
  all.insert(all.end(), run.faults.begin(), run.faults.end());
  std::ranges::stable_sort(all, {}, &TimedEvent::seconds);
  return all;
}

void add_timed_faults(const std::vector<TimedEvent>& faults, VerbResult& result) {
  for (const TimedEvent& fault : faults) {
    nlohmann::json& row = result.details["faults"].emplace_back();
    row = {{"kind", fault.kind}, {"seconds", fault.seconds}};
    if (fault.process != kNoProcess) row["process"] = fault.process;
  }
}

}  // namespace parley::deploy
