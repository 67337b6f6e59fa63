// The first step of a trace that the model does not allow.
#include "verbs/conform/conform_trace.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <vector>

#include "checker/conform/conform.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "verbs/command/command.hpp"
#include "verbs/conform/conform_command.hpp"
#include "verbs/conform/first_order/plugin.hpp"
#include "verbs/conform/own_automaton.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::verbs {

namespace {

// The processes that are faulty in a run of the experiment. Those of a run that a counterexample of a model was turned
// into are chosen with the run.
std::optional<ProcessSet> faulty_in(const world::Trace& trace, const Experiment& experiment,
                                    const ProtocolEntry& entry) {
  if (trace.engine == "verify") return std::nullopt;
  ProcessSet faulty;
  if (trace.engine == "explore") {  // whose crashed processes forget nothing that a property speaks of
    for (const faults::ByzantineFault& fault : experiment.faults.byzantine) faulty.insert(fault.process);
    return faulty;
  }
  const ProtocolFacts& facts = modules::loaded_module(entry.name).table->facts;
  ProcessSet forgetful;
  if (!entry.has_durable && (trace.engine != "attack" || experiment.attack.crashes == 0))
    for (const world::TraceStep& step : trace.steps)
      if (step.kind == world::EventKind::kRestart) forgetful.insert(ProcessId{step.process});
  faulty = faults::unheard(experiment.faults, facts);
  if (!facts.sees_restarted) forgetful.for_each([&](ProcessId id) { faulty.insert(id); });
  // In the trace of an earlier release, the monitor may have seen no faulty process.
  const ProcessSet discounted = faults::discounted(experiment.faults, !entry.has_durable);
  for (const world::TraceStep& step : trace.steps)  // the part of a real run before a crash may end before a restart
    if (!entry.has_durable && trace.engine == "node" && step.kind == world::EventKind::kCrash)
      forgetful.insert(ProcessId{step.process});
  for (const std::uint32_t id : trace.faulty)
    if (discounted.contains(ProcessId{id}) || forgetful.contains(ProcessId{id})) faulty.insert(ProcessId{id});
  return faulty;
}

void check_faulty(const world::Trace& trace, const Experiment& experiment, const ProtocolEntry& entry) {
  const std::optional<ProcessSet> expected = faulty_in(trace, experiment, entry);
  ProcessSet found;
  for (const std::uint32_t id : trace.faulty) found.insert(ProcessId{id});
  if (!expected || *expected == found) return;
  std::vector<std::uint32_t> ids;
  expected->for_each([&](ProcessId id) { ids.push_back(id.value); });
  throw InputError(experiment.file.string(), "line 1, /faulty",
                   fmt::format("expected [{}], as its experiment has it, found [{}]", fmt::join(ids, ", "),
                               fmt::join(trace.faulty, ", ")));
}

bool has_too_many_faults(const world::Trace& trace, const Experiment& experiment) {
  const auto servers = std::ranges::count_if(trace.faulty, [&](std::uint32_t id) { return id < experiment.n; });
  return static_cast<std::uint64_t>(servers) > experiment.t;
}

std::string missing_evidence_note(const conform::ConformResult& found) {
  std::vector<std::string> variables;
  for (const auto& [variable, rule] : found.without_evidence)
    variables.push_back(fmt::format("{} (rule {})", variable, rule));
  return fmt::format(
      "warning: the mapping gives no evidence of {}, so a process that acts on too few messages can pass",
      fmt::join(variables, ", "));
}

}  // namespace

void check_processes(const world::Trace& trace, const Experiment& experiment, const ProtocolEntry& entry) {
  const std::string file = experiment.file.string();
  if (trace.protocol != entry.name)
    throw InputError(file, "line 1, /protocol",
                     fmt::format("expected {}, as its experiment has it, found \"{}\"", entry.name, trace.protocol));
  const std::uint32_t processes = entry.processes(experiment);
  const auto refuse = [&](const std::string& place) {
    throw InputError(file, place, fmt::format("expected a process below {}", processes));
  };
  for (std::size_t index = 0; index < trace.faulty.size(); ++index)
    if (trace.faulty[index] >= processes) refuse(fmt::format("line 1, /faulty/{}", index));
  for (std::size_t index = 0; index < trace.steps.size(); ++index) {
    const world::TraceStep& step = trace.steps[index];
    const bool received = step.kind == world::EventKind::kDeliver || step.kind == world::EventKind::kInject;
    if (step.process >= processes) refuse(fmt::format("line {}, /process", index + 2));
    if (received && step.from >= processes) refuse(fmt::format("line {}, /from", index + 2));
  }
  if (trace.loop_from && *trace.loop_from >= trace.steps.size())
    throw InputError(file, "line 1, /loop_from", fmt::format("expected a step below {}", trace.steps.size()));
  check_faulty(trace, experiment, entry);
}

VerbResult conform_trace(const world::Trace& trace, const std::string& file, const ThresholdAutomaton& model,
                         const std::atomic<bool>& stop) {
  const auto begin = std::chrono::steady_clock::now();
  const Experiment experiment = experiment_of(trace, file);
  const ProtocolEntry& entry = find_protocol(experiment);
  if (entry.project == nullptr)
    throw InputError(
        file, "line 1, /protocol",
        fmt::format("expected a protocol with a ModelMap; {} has none; {}", entry.name, advice_on_mapping(entry.name)));
  if (std::find(entry.models.begin(), entry.models.end(), model.name) == entry.models.end())
    throw InputError(
        "--model", model.name,
        fmt::format("expected a model that {} is mapped to: {}", entry.name, fmt::join(entry.models, ", ")));
  check_processes(trace, experiment, entry);
  const std::vector<Projection> projections = entry.project(experiment, trace, stop);
  const bool stopped = stop.load();  // then there are none
  const conform::ConformResult found = conform::check_conformance(model, projections);

  VerbResult result = empty_result("conform", file, trace.seed);
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  PropertyVerdict verdict{"conformance", found.conforms ? Verdict::kHolds : Verdict::kViolated, result.seconds, ""};
  if (!found.conforms) {
    const world::TraceStep* step = found.step < trace.steps.size() ? &trace.steps[found.step] : nullptr;
    verdict.note = found.at_beginning
                       ? fmt::format("{}: {}", found.projection, found.reason)
                       : fmt::format("step {} (line {}): process {}, {}: {}: {}", found.step, found.step + 2,
                                     found.process, step != nullptr ? step->text : "", found.projection, found.reason);
    result.metrics["first_rejected_step"] = static_cast<double>(found.step);
    if (found.at_beginning && has_too_many_faults(trace, experiment))
      result.facts["out_of_scope"] = fmt::format("more than t = {} processes are faulty", experiment.t);
  } else if (found.moves == 0) {
    verdict.verdict = Verdict::kUnknown;
    verdict.note = stopped ? "stopped before the check finished" : "the trace contains no transition of the model";
  } else if (!found.without_evidence.empty()) {
    verdict.note = missing_evidence_note(found);
  }
  result.verdicts.push_back(std::move(verdict));
  result.metrics["steps"] = static_cast<double>(trace.steps.size());
  result.metrics["moves"] = static_cast<double>(found.moves);
  result.metrics["variables_without_evidence"] = static_cast<double>(found.without_evidence.size());
  return result;
}

VerbResult conform_first_order(const Command& command, const world::Trace& trace, const std::string& file,
                               const std::atomic<bool>& stop) {
  const Experiment experiment = experiment_of(trace, file);
  const ProtocolEntry& entry = find_protocol(experiment);
  check_processes(trace, experiment, entry);
  return modules::plugin<FirstOrderEngines>().check_trace(
      experiment, trace, read_mapped_model(entry.name, command.own<ConformCommand>().model, command.source), &stop);
}

}  // namespace parley::verbs
