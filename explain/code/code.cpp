#include "explain/code/code.hpp"

#include <charconv>
#include <mutex>

#include "checker/campaign/hosted_usage.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/traces/causality.hpp"
#include "explain/code/blocking_fields.hpp"
#include "explain/code/breaking_fields.hpp"
#include "explain/code/suspects.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "modules/probes.hpp"
#include "net/world/replay.hpp"
#include "protocols/core/step_log.hpp"
#include "support/error.hpp"

namespace parley::explain {
namespace {

constexpr std::size_t kWholeValue = 2000;  // bytes

// Process-wide, as the loaded copies are.
std::mutex counters_mutex;
std::map<std::filesystem::path, LineCounter> line_counters;

LineCounter* counter_for(const std::string& protocol, const ProtocolTable& table, std::string& why_none) {
  try {
    if (modules::has_user_source_changed())
      throw EnvironmentError("the source was edited during the run; replay the trace");
    const modules::FoundProbe found = modules::probe_of(protocol);
    if (found.probe == nullptr) throw EnvironmentError(found.why_none);
    if (const faults::ReportedCode* reported = found.probe->reported())
      return &line_counters.try_emplace(found.probe->file(), *reported).first->second;
    return &line_counters.try_emplace(found.probe->file(), found.probe->file(), table).first->second;
  } catch (const EnvironmentError& error) {
    why_none = error.what();
    return nullptr;
  }
}

// Executes the script for the lines and the log of each step.
class CodeFollower {
 public:
  CodeFollower(LineCounter* counter, CodeReport& report) : counter_(counter), report_(report) {}

  // Returns whether every handler ran and returned.
  bool follow(const Script& script, double hang_seconds) {
    auto run = std::make_unique<ScriptWorld>(script.config, script.correct);
    if (counter_ != nullptr) counter_->drain();
    const auto work = [&] {
      for (const ScriptEvent& event : script.events) {
        if (run->refusal(event) != world::Refusal::kNone) return;
        ++progress_;
        Choices choices = Choices::lenient(event.choices);
        run->apply(event, choices);
        end_step();
      }
    };
    const std::optional<Failure> failure = contain(work, progress_, hang_seconds);
    if (!failure) return report_.path_of.size() == script.events.size();
    discard(run, *failure);
    if (counter_ != nullptr) report_.suspects = unfinished_calls(*counter_, report_.path_of.size());
    end_step();
    add_earlier_check(report_);
    if (failure->leaves_damage()) {  // the counters of a block that was left halfway do not add up
      report_.path_of.back() = report_.paths.size();
      report_.paths.emplace_back();
    }
    return false;
  }

 private:
  // From a line such as "blocked: 3 a goroutine at log.go:27" (docs/hosted.md).
  bool note_blocked(std::string_view line) {
    constexpr std::string_view kTopic = "blocked: ";
    if (faults::table_of_hosted_protocol == nullptr || !line.starts_with(kTopic)) return false;
    std::size_t age = 0;
    const auto [end, error] = std::from_chars(line.data() + kTopic.size(), line.data() + line.size(), age);
    const std::string_view rest = line.substr(static_cast<std::size_t>(end - line.data()));
    if (error != std::errc() || !rest.starts_with(" a ")) return false;
    report_.blocked[report_.path_of.size()].push_back({age, std::string(rest.substr(1))});
    return true;
  }

  void end_step() {
    std::erase_if(log_.lines, [this](const std::string& line) { return note_blocked(line); });
    if (!log_.lines.empty()) report_.logs[report_.path_of.size()] = std::exchange(log_.lines, {});
    const auto [known, is_new] = paths_.try_emplace(counter_ == nullptr ? SiteIds() : counter_->drain(), paths_.size());
    report_.path_of.push_back(known->second);
    if (!is_new) return;
    CodePath& path = report_.paths.emplace_back();
    if (counter_ == nullptr) return;
    for (const std::uint32_t id : known->first) path[counter_->sites()[id].function].insert(counter_->sites()[id].line);
  }

  LineCounter* counter_;
  CodeReport& report_;
  StepLog log_;
  std::map<SiteIds, std::size_t> paths_;
  std::uint32_t progress_ = 0;
};

std::string event_text(const world::TraceStep& step, const Explanation& explanation) {
  const std::string who = "p" + std::to_string(step.process);
  const std::string value = traces::brief(step.text, kWholeValue, explanation.typed.get());
  if (step.kind == world::EventKind::kTimer) return who + " handles the timer " + value;
  if (step.kind == world::EventKind::kCrash) return who + " crashes";
  if (step.kind == world::EventKind::kStart) return who + " starts";
  if (step.kind == world::EventKind::kRestart) return who + " restarts";
  return who + " receives from p" + std::to_string(step.from) + " " + value;
}

void show_steps(const world::Trace& trace, const Explanation& explanation, CodeReport& report) {
  std::set<std::size_t> steps(explanation.key_steps.begin(), explanation.key_steps.end());
  if (!report.suspects.empty()) steps.insert(report.suspects.front().step);
  for (std::size_t at = 0; at < trace.steps.size(); ++at)
    if (trace.steps[at].cut != 0 || trace.steps[at].cut.loses_outputs) steps.insert(at);
  const traces::Causality causality(trace);
  traces::ValueTable values(explanation.typed.get());
  for (const std::size_t at : steps) {
    const world::TraceStep& step = traces::step_at(trace, at);
    report.shown.push_back(
        {at, event_text(step, explanation), causality.state_changes(at, values, kWholeValue), step.outputs});
    if (step.cut != 0) report.shown.back().event += ", and crashes " + world::describe_cut(step.cut);
    if (step.cut.loses_outputs) report.shown.back().event += ", and crashes before any output of it leaves";
    for (std::string& output : report.shown.back().outputs)
      output = traces::brief(output, kWholeValue, explanation.typed.get());
  }
}

// In steps, which cost more where states are large.
std::size_t comparison_budget(const world::Trace& trace) {
  constexpr std::size_t kSteps = 10'000;
  constexpr std::size_t kSmallStep = 4000;  // bytes
  std::size_t bytes = 0;
  for (const world::TraceStep& step : trace.steps) bytes += std::max(kSmallStep, world::bytes_of(step));
  return bytes == 0 ? 0 : kSteps * kSmallStep * trace.steps.size() / bytes;
}

void compare_runs(const Experiment& experiment, const world::Trace& trace, const Explanation& explanation,
                  Script& script, LineCounter& counter, CodeReport& report) {
  constexpr std::uint32_t kMostProcesses = 64;
  const ProtocolFacts& facts = script.config.table().facts;
  const std::optional<std::size_t> property = world::find_property(facts.properties, explanation.property);
  if (!property || process_count(script.config) > kMostProcesses) return;
  // An invariant that breaks on the way is nearer to the cause.
  Symptom symptom{{modules::wanted_of(experiment, facts.properties).bits & facts.invariants().bits}, {}};
  if (is_liveness(facts.properties[*property].kind)) {
    symptom.eventually = PropertySet::of(*property);
  } else {
    symptom.always = symptom.always | PropertySet::of(*property);
  }
  const std::size_t budget = comparison_budget(trace);
  const std::size_t settled = std::min(script.events.size(), explanation.cycle ? explanation.cycle->until : SIZE_MAX);
  if (!symptom.eventually.empty())
    report.blocking =
        find_blocking_fields(script, symptom.eventually, settled,
                             (faults::is_hosted(script.config.table()) ? 1 : kUnobservedSpeedup) * budget);
  script.events.resize(settled);
  if (script.events.size() > budget) return;
  report.breaking = find_breaking_fields(script, symptom.always);
  rank_suspects(script, record_run(script, trace, explanation), symptom, budget, counter, report);
}

}  // namespace

CodeReport report_code(const Experiment& experiment, const world::Trace& trace, const Explanation& explanation) {
  const std::lock_guard lock(counters_mutex);
  CodeReport report;
  Script script = script_of(experiment, trace);
  LineCounter* counter = counter_for(experiment.protocol, script.config.table(), report.note);
  if (counter != nullptr) {
    script.use_handlers_of(counter->table());
    report.functions = counter->functions();
  }
  const bool is_known_to_hang = trace.failure && trace.failure->what == "did not return";
  const bool is_whole =
      CodeFollower(counter, report).follow(script, is_known_to_hang ? kHangSeconds / 8 : kHangSeconds);
  // Comparing takes seconds for a library, and `replay` makes up for it.
  if (is_whole && counter != nullptr && !experiment::was_signalled())
    compare_runs(experiment, trace, explanation, script, *counter, report);
  show_steps(trace, explanation, report);
  return report;
}

}  // namespace parley::explain
