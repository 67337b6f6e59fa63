// One run of `load` on this machine. It is a job like any run of a sweep, and only its result has another shape.
#include <fstream>

#include "deploy/cluster/local_cluster.hpp"
#include "deploy/cluster/timed_faults.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/hosts/points.hpp"
#include "deploy/hosts/run_checks.hpp"
#include "deploy/store/load.hpp"
#include "deploy/store/store_command.hpp"
#include "support/error.hpp"
#include "support/privacy.hpp"

namespace parley::deploy {
namespace hosts {
namespace {

std::filesystem::path folder_of_single_run(const Command& command) {
  return command.out / command.verb;
}

// Only an experiment from a pipe or a trace gets here with more than one run of a store.
Points read_single_point(Command command, const HostsCommand& given) {
  command.own<StoreCommand>().history.clear();
  command.own<StoreCommand>().first.reset();
  Points points = read_points(command, given);
  const SweepPoint& point = points.all.front();
  const experiment::LoadSection load = experiment::read_load(point.experiment.place());
  if (points.all.size() > 1 || !is_store(point.experiment) || load.runs > 1 || load.generators > 1 || load.saturate ||
      load.simulated)
    throw InputError(command.files.front().string(), "", "expected one real run of a store, or the option --runs");
  return points;
}

// What a sweep has under `runs` is at the top of this result.
void lift_run(const std::filesystem::path& folder, VerbResult& result) {
  const nlohmann::json run = std::move(result.details["run"]);
  result.details.erase("run");
  for (const char* name : {"operations", "unreachable_servers", "bottleneck"})
    if (run.contains(name)) result.details[name] = run[name];
  result.seconds = run.value("measured_seconds", 0.0);
  std::vector<TimedEvent> faults;
  for (const nlohmann::json& fault : run.at("faults")) {
    const nlohmann::json& process = fault.at("process");
    faults.push_back(
        {fault.at("kind"), process.is_null() ? kNoProcess : process.get<std::uint32_t>(), fault_seconds(fault)});
  }
  add_timed_faults(faults, result);
  if (const std::string line = bottleneck_line(run); !line.empty()) result.lines.push_back(line);
  if (!exists(folder / kLoadCounterexample)) return;
  keep_load_counterexample(folder.parent_path(), read_bytes(folder / kLoadCounterexample));
  result.files.push_back({kLoadCounterexamplePage, read_bytes(folder / kLoadCounterexamplePage)});
}

}  // namespace
}  // namespace hosts

VerbResult measure_once(const VerbCall& call, const HostsCommand& given) {
  const Command& command = call.command;
  const hosts::Points points = hosts::read_single_point(command, given);
  hosts::Job job = hosts::make_job(command, points, points.all.front(), 0);
  job.folder = hosts::folder_of_single_run(command);
  job.alone = command.own<StoreCommand>();
  const hosts::Bundle bundle = hosts::make_bundle(points.all, false);
  const support::PathLock lock = lock_folder(command.out);
  hosts::Fleet fleet(call.stop);
  VerbResult result;
  if (fleet.connect({hosts::Host()}, given, bundle, command.out)) {
    fleet.survey(job.experiment().n);
    result = hosts::run_job(fleet, job, command, call.stop, call.listener.watch_cluster());
    hosts::lift_run(job.folder, result);
  } else {
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0, "interrupted before the load began"});
  }
  result.verb = command.verb;
  result.file = job.experiment().file.string();
  return result;
}

// A copy, since the file may be a pipe or a device.
void deliver_history(const Command& command) {
  const std::filesystem::path fetched = hosts::folder_of_single_run(command) / hosts::kLoadHistory;
  std::ifstream in(fetched, std::ios::binary);
  std::ofstream out = support::open_output(command.own<StoreCommand>().history);
  if (in.peek() != std::ifstream::traits_type::eof()) out << in.rdbuf();
  const std::string why = in.is_open() ? "check that its disk has room" : "the load generator left no history";
  if (!in.is_open() || !out.flush())
    throw EnvironmentError("cannot write " + command.own<StoreCommand>().history.string() + ": " + why);
  std::filesystem::remove(fetched);
}

}  // namespace parley::deploy
