#include "explain/cause/trace_cause.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/campaign/hosted_usage.hpp"
#include "explain/explanation.hpp"
#include "explain/foreign_names.hpp"
#include "explain/steps/blocked_threads.hpp"
#include "explain/tampering.hpp"
#include "modules/loaded.hpp"
#include "modules/sanitizer.hpp"
#include "verbs/driver/source_places.hpp"

namespace parley::explain {
namespace {

constexpr const char* kRepeats = "repeats ";  // begins the need of a kind of message in a stall's loop

std::string kind_of_step(const world::TraceStep& step) {
  return std::string(step.text.empty() ? world::name_of(step.kind) : traces::kind_of(step.text));
}

// How many characters two paths share at their ends.
std::size_t shared_ending(std::string_view one, std::string_view other) {
  return static_cast<std::size_t>(std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first -
                                  one.rbegin());
}

// A hosted protocol names its files without their folder, or with a part of it, as in "log/mod.rs".
std::string name_in_protocol(const driver::SourcePlace& place, const explain::CodeReport& code) {
  const auto fit = [&](const explain::SourceFunction& function) -> std::size_t {
    const std::filesystem::path file(function.file);
    if (file.filename() != place.file.filename() || place.line - function.first >= function.lines.size()) return 0;
    const std::string folders = place.file.has_parent_path() ? "/" : "";
    return shared_ending("/" + file.string(), folders + place.file.string());
  };
  if (const auto best = std::ranges::max_element(code.functions, {}, fit);
      best != code.functions.end() && fit(*best) > 0)
    return driver::quote_place(best->name, best->lines, place.line - best->first);
  const std::vector<std::string> source = modules::user_module_arguments();
  const std::filesystem::path folder = std::filesystem::path(source.empty() ? "" : source[1]).parent_path();
  return driver::name_place({folder / place.file, place.line});
}

// A panic in a goroutine ends the process, and Go prints the stack with each place on an indented line of its own.
bool is_frame_of_go(std::string_view line) {
  const auto has = [&](const char* part) { return line.find(part) != std::string_view::npos; };
  return line.starts_with(' ') && has(".go:") && !has("/parley/kit/") && !has("/src/runtime/");
}

// The place that the failure names, and the calls that were under way. A sanitizer names one itself.
std::vector<std::string> places_of_failure(const world::Trace& trace) {
  explain::CodeReport code;
  if (!modules::is_sanitizing()) code = explain::explain_trace(trace, trace.violation).code;
  std::vector<driver::SourcePlace> places = driver::source_places_in(trace.failure->what);
  for (const explain::Suspect& call : code.suspects)
    if (call.failing == 0 && !call.is_earlier_check) places.push_back({code.functions[call.function].file, call.line});
  for (const std::string& line : code.logs[trace.steps.size()])
    if (line.starts_with("traceback: ") || line.starts_with("in ") || is_frame_of_go(line))
      std::ranges::move(driver::source_places_in(line), std::back_inserter(places));
  std::vector<std::string> names;
  for (const driver::SourcePlace& place : places)
    if (std::string name = name_in_protocol(place, code); std::ranges::count(names, name) == 0)
      names.push_back(std::move(name));
  return names;
}

// Where threads of kept nodes are blocked for good. Which messages led there says less.
std::set<std::string> needs_of_blocked_threads(const world::Trace& trace) {
  if (!faults::hosted_keeps_nodes) return {};
  explain::Explanation explanation;
  explanation.cycle = traces::find_cycle(trace);
  explain::add_code(trace, explanation);
  std::set<std::string> needs;
  for (const explain::LastingWait& wait : explain::lasting_waits(trace, explanation)) {
    std::vector<std::string> names;
    for (const driver::SourcePlace& place : driver::source_places_in(wait.place))
      names.push_back(name_in_protocol(place, explanation.code));
    if (!wait.is_usual && !names.empty()) needs.insert("blocked " + driver::need_of_places(names));
  }
  return needs;
}

// The kinds of message that correct processes keep sending. A shrunk trace may be too short for find_cycle, and then
// has those that one process sends in several steps of its second half.
std::set<std::string> repeated_kinds(const world::Trace& trace) {
  constexpr std::size_t kSeveral = 3;
  const std::optional<traces::Cycle> cycle = traces::find_cycle(trace);
  std::map<std::pair<std::uint32_t, std::string_view>, std::set<std::size_t>> steps;  // by sender and kind
  for (std::size_t at = cycle ? cycle->from : trace.steps.size() / 2; at < trace.steps.size(); ++at)
    if (const world::TraceStep& step = trace.steps[at]; std::ranges::count(trace.faulty, step.process) == 0)
      for (const world::TraceSend& send : step.sends) steps[{step.process, traces::kind_of(send.text)}].insert(at);
  std::set<std::string> kinds;
  for (const auto& [sent, all] : steps)
    if (cycle || all.size() >= kSeveral) kinds.emplace(sent.second);
  return kinds;
}

// The correct servers that never crash.
std::set<std::uint32_t> steady_servers(const world::Trace& trace) {
  std::set<std::uint32_t> steady;
  for (std::uint32_t id = 0; id < trace.experiment.value("n", 0U); ++id)
    if (std::ranges::count(trace.faulty, id) == 0) steady.insert(id);
  for (const world::TraceStep& step : trace.steps)
    if (step.kind == world::EventKind::kCrash) steady.erase(step.process);
  return steady;
}

// How far a stalled protocol has come, and which kinds of message it has lost before its steps began to repeat.
void add_shape_of_stall(const world::Trace& trace, driver::Cause& cause) {
  const std::set<std::uint32_t> steady = steady_servers(trace);
  std::set<std::uint32_t> with_output;
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::string_view>> arrived;
  for (const world::TraceStep& step : trace.steps) {
    if (!step.outputs.empty() && steady.contains(step.process)) with_output.insert(step.process);
    if (step.kind == world::EventKind::kDeliver) arrived.emplace(step.from, step.process, step.text);
  }
  if (with_output != steady) cause.add_need(with_output.empty() ? "no output" : "a server without output");
  const std::size_t settled = trace.loop_from.value_or(trace.repeats_from.value_or(SIZE_MAX));
  const std::uint32_t servers = trace.experiment.value("n", 0U);
  for (const world::TraceStep& step : std::span(trace.steps).first(std::min(settled, trace.steps.size())))
    for (const world::TraceSend& send : step.sends)
      for (const std::uint32_t to : explain::receivers_of(send, step.process, servers))
        if (steady.contains(step.process) && steady.contains(to) && !arrived.contains({step.process, to, send.text}))
          cause.add_need(fmt::format("an undelivered {}", traces::kind_of(send.text)));
}

}  // namespace

// Which requests a program's clients happen to make says little, and its shrinker leaves many in.
driver::Cause cause_of_steps(const std::string& property, const world::Trace& trace) {
  const bool is_of_programs = trace.protocol == foreign::kProtocolName;
  driver::Cause cause{property};
  if (trace.failure) {
    cause.add_message(trace.failure->what);
    cause.add_need(kind_of_step(trace.failure->step));
  }
  if (!trace.faulty.empty()) cause.add_need("a faulty process");
  const std::uint32_t counted = is_of_programs ? trace.experiment.value("n", 0U) : UINT32_MAX;
  for (const world::TraceStep& step : trace.steps) {
    if (step.kind == world::EventKind::kStart || std::ranges::count(trace.faulty, step.process) > 0) continue;
    if (is_of_programs && step.kind == world::EventKind::kTimer) continue;
    if (trace.failure && step.kind != world::EventKind::kRestart) continue;
    if (step.process < counted && step.from < counted) cause.add_need(kind_of_step(step));
  }
  return cause;
}

LookOfStall look_of_stall(const world::Trace& trace) {
  LookOfStall look{{trace.violation}};
  for (const std::string& need : needs_of_blocked_threads(trace)) look.cause.add_need(need);
  look.names_places = !look.cause.needs.empty();
  look.text = fmt::format("it is {}", fmt::join(look.cause.needs, ", "));
  if (!look.names_places) {
    std::set<std::string> kinds = repeated_kinds(trace);
    if (kinds.empty()) kinds.emplace("only timers");
    for (const std::string& kind : kinds) look.cause.add_need(kRepeats + kind);
    look.text = fmt::format("it repeats {}", fmt::join(kinds, ", "));
  }
  look.cause.add_need(driver::kNothingElse);
  return look;
}

driver::Cause cause_of_finding(const VerbResult& result, std::span<const PropertyInfo> properties) {
  const world::Trace& trace = result.traces.front().trace;
  driver::Cause cause = cause_of_steps(trace.violation.empty() ? "conformance" : trace.violation, trace);
  const auto property = std::ranges::find(properties, trace.violation, &PropertyInfo::name);
  if (trace.failure && result.details.contains("crash_report")) {  // a node has exited
    const std::string account = result.details["reason"][0];
    cause.needs = result.details["crash_report"].get<std::set<std::string>>();
    cause.add_exit(account.substr(account.find(' ') + 1));
  } else if (trace.failure) {
    // An endless loop is stopped at any of its lines.
    if (!trace.failure->what.starts_with("did not return"))
      cause.add_need(driver::need_of_places(places_of_failure(trace)));
  } else if (property != properties.end() && is_liveness(property->kind)) {
    // A stall that comes later has all the steps of an earlier one, so more steps make another finding.
    const std::set<std::string> blocked = needs_of_blocked_threads(trace);
    if (!blocked.empty()) cause.needs.clear();
    for (const std::string& need : blocked) cause.add_need(need);
    cause.add_need(driver::kNothingElse);
    if (trace.protocol != foreign::kProtocolName && blocked.empty()) add_shape_of_stall(trace, cause);
    // A library's stalls all come after nearly every kind of message, but differ in those that go on.
    if (faults::hosted_keeps_nodes && blocked.empty())
      for (const std::string& kind : repeated_kinds(trace)) cause.add_need(kRepeats + kind);
    if (result.details.contains("last_error")) cause.add_last_error(result.details["last_error"].get<std::string>());
  }
  return cause;
}

}  // namespace parley::explain
