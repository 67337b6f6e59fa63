#include "verbs/replay/read_traces.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "modules/module.hpp"
#include "net/tcp/trace_file.hpp"
#include "support/error.hpp"
#include "verbs/replay/recorded_crash.hpp"

namespace parley::verbs {

namespace {

void check_same_cluster(const world::Trace& first, const world::Trace& other, const std::filesystem::path& file) {
  if (other.engine != "node" || first.engine != "node")
    throw InputError(file.string(), "line 1, /engine", "expected traces of nodes where there are several");
  if (other.experiment != first.experiment || other.faulty != first.faulty)
    throw InputError(file.string(), "line 1", "expected a trace of the same cluster as the first file");
}

bool is_of_node(const std::string& first_line) {
  const nlohmann::json header = nlohmann::json::parse(first_line, nullptr, false);
  return header.is_object() && header.contains("engine") && header["engine"] == "node";
}

// A node that is killed, or whose disk is full, may leave half a line, and the run up to it is sound.
world::Trace read_part(const std::filesystem::path& file) {
  if (!std::filesystem::is_regular_file(file)) return world::read_trace(file);  // says what it is instead
  std::ifstream in(file, std::ios::binary);
  std::string first;
  if (!std::getline(in, first) || !is_of_node(first)) return world::read_trace(file);
  std::ostringstream rest;
  rest << in.rdbuf();
  std::string text = first + "\n" + rest.str();
  const std::size_t last = text.rfind('\n') + 1;
  if (!nlohmann::json::accept(text.substr(last))) text.resize(last);
  std::istringstream lines(std::move(text));
  world::Trace trace = world::parse_trace(lines, file.string());
  trace.ends_early = tcp::has_ended(file);
  return trace;
}

// A node has one trace. Two would be two runs, or one that is judged as if all had happened twice.
void check_own_nodes(const std::vector<world::Trace>& traces, const std::vector<std::filesystem::path>& files) {
  std::map<std::uint32_t, std::size_t> found;  // by process, in which file
  for (std::size_t at = 0; at < traces.size(); ++at) {
    for (const world::TraceStep& step : traces[at].steps) {
      const std::size_t first = found.emplace(step.process, at).first->second;
      if (first == at) continue;
      throw InputError(files[at].string(), "",
                       fmt::format("expected the trace of another node than {}: both are of process {}",
                                   files[first].string(), step.process));
    }
  }
}

// Whose messages arrive, but whose trace is not among these.
bool lacks_a_sender(const std::vector<world::Trace>& traces) {
  std::set<std::uint32_t> there;
  for (const world::Trace& trace : traces)
    for (const world::TraceStep& step : trace.steps) there.insert(step.process);
  return std::any_of(traces.begin(), traces.end(), [&](const world::Trace& trace) {
    return std::any_of(trace.steps.begin(), trace.steps.end(), [&](const world::TraceStep& step) {
      return step.kind == world::EventKind::kDeliver && !there.contains(step.from);
    });
  });
}

bool is_of_one_process(const world::Trace& trace) {
  return std::ranges::all_of(trace.steps, [&](const auto& step) { return step.process == trace.steps[0].process; });
}

// Takes out the crashes with which nodes have recorded their stops: at the end of a run, those are no faults.
std::vector<NodeEnd> take_ends(world::Trace& trace) {
  std::map<std::uint32_t, std::size_t> last;
  for (std::size_t at = 0; at < trace.steps.size(); ++at) last[trace.steps[at].process] = at;
  for (const std::uint32_t process : trace.faulty) last[process] = trace.steps.size();  // its crash is planned
  std::vector<NodeEnd> ends;
  std::vector<world::TraceStep> steps;
  for (std::size_t at = 0; at < trace.steps.size(); ++at) {
    const std::uint32_t process = trace.steps[at].process;
    const bool is_stop = last[process] == at && trace.steps[at].is_stop;
    if (!is_stop) steps.push_back(std::move(trace.steps[at]));
    if (last[process] == at) ends.push_back({process, steps.size(), is_stop});
  }
  std::erase_if(ends, [&](const NodeEnd& end) { return end.steps == steps.size(); });
  trace.steps = std::move(steps);
  return ends;
}

}  // namespace

FoundTrace read_traces(const std::vector<std::filesystem::path>& files) {
  std::vector<world::Trace> traces;
  for (const std::filesystem::path& file : files) {
    traces.push_back(read_part(file));
    if (traces.size() > 1) check_same_cluster(traces.front(), traces.back(), file);
  }
  world::Trace& first = traces.front();
  if (first.engine != "node") return {std::move(first)};
  check_own_nodes(traces, files);
  if (lacks_a_sender(traces))
    throw InputError(files.front().string(), "",
                     fmt::format("expected the traces of all nodes, one file after the other; {} messages arrive in "
                                 "these that none of them sends",
                                 tcp::merge_traces(traces).unsent));
  tcp::MergedTrace merged = tcp::merge_traces(traces, tcp::Unsent::kEnd);
  merged.trace.violation = std::move(first.violation);
  const bool is_unwatched = !merged.trace.dates_crashes && std::ranges::all_of(traces, is_of_one_process);
  std::vector<NodeEnd> ends = is_unwatched ? take_ends(merged.trace) : std::vector<NodeEnd>();
  const Experiment recorded = experiment_of(merged.trace, files.front());
  const ProtocolEntry& entry = find_protocol(recorded);
  for (world::Trace& trace : traces)
    if (!merged.trace.failure) merged.trace.failure = std::move(trace.failure);
  if (merged.trace.failure) {
    merged.unsent = 0;  // the run ends there
    if (!merged.trace.steps.empty()) merged.trace.failure->step.tick = merged.trace.steps.back().tick;
    if (merged.trace.violation.empty()) world::set_violation(merged.trace, kHandlersReturn.name, entry.properties);
  }
  count_forgetful(entry, merged.trace, files.front());
  return {std::move(merged.trace), merged.unsent, std::move(ends), is_unwatched};
}

Experiment experiment_of(const world::Trace& trace, const std::filesystem::path& file) try {
  Experiment experiment = experiment::parse_experiment(trace.experiment, file);
  if (!experiment.is_plain) find_protocol(experiment).validate(experiment);
  return experiment;
} catch (const InputError& error) {
  if (!error.place().starts_with('/')) throw;
  throw InputError(error.file(), std::string(kExperimentInTrace) + error.place(), error.expectation());
}

void tell_what_is_left_out(const FoundTrace& found, VerbResult& result) {
  if (found.left_out == 0) return;
  result.verdicts.push_back({"trace", Verdict::kUnknown, 0,
                             fmt::format("the trace of a node ends early (its disk was full, or see --trace-mib): {} "
                                         "steps were checked, {} could not be",
                                         found.trace.steps.size(), found.left_out)});
}

void count_forgetful(const ProtocolEntry& entry, world::Trace& trace, const std::filesystem::path& file) {
  if (entry.has_durable) return;
  const ProtocolFacts& facts = modules::loaded_module(entry.name).table->facts;
  std::optional<Experiment> planned;
  if (facts.sees_restarted) planned = experiment::parse_experiment(trace.experiment, file);
  ProcessSet counted = planned ? faults::seen_forgetful(planned->faults, facts) : ProcessSet();
  for (const std::uint32_t process : trace.faulty) counted.insert(ProcessId{process});
  std::map<std::uint32_t, std::uint64_t> crashed_at;
  for (const world::TraceStep& step : trace.steps) {
    if (step.kind == world::EventKind::kCrash) crashed_at[step.process] = step.tick;
    if (step.kind != world::EventKind::kRestart || !counted.insert(ProcessId{step.process})) continue;
    if (planned) {  // which only says who is faulty; the steps have the times, in microseconds
      const std::uint64_t tick = crashed_at[step.process] / 1000 / planned->deploy.tick_ms;
      record_crash({ProcessId{step.process}, Ticks{tick}, Ticks{tick + 1}}, file, trace);
    } else {
      trace.faulty.push_back(step.process);
    }
  }
}

}  // namespace parley::verbs
