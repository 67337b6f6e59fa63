#include "explain/foreign_names.hpp"

#include <cctype>
#include <charconv>
#include <set>

#include "support/lenient_json.hpp"

namespace parley::explain {
namespace {

std::string_view text_between(std::string_view text, std::string_view open, std::string_view close) {
  if (!text.starts_with(open) || text.rfind(close) == std::string_view::npos) return {};
  return text.substr(open.size(), text.rfind(close) - open.size());
}

// What a user sees of a state, a timer or an output; empty if it is only Parley's bookkeeping.
std::string public_part(std::string_view text) {
  if (text.starts_with("Node{")) return std::string(text_between(text, "Node{state: \"", "\", now: "));
  if (text.starts_with("Timer{")) return std::string(text_between(text, "Timer{name: \"", "\"}"));
  if (text.starts_with("PowerCut")) return "after a power cut";
  if (text.starts_with("Entered{phase: recovery")) return "the faults have ended";
  for (const char* own : {"Client{", "Services{", "Request{", "Response{", "Restarted", "Entered{", "Timed{"})
    if (text.starts_with(own)) return {};
  return std::string(text);
}

// Returns whether anything of the fact is left to show.
bool make_public(const world::Trace& trace, Fact& fact) {
  const auto reword = [&](std::string_view old, std::string_view fresh) {
    if (const std::size_t at = fact.text.find(old); at != std::string::npos) fact.text.replace(at, old.size(), fresh);
  };
  reword(" (timers: Timer)", "");
  reword("timer Timer", "timer");
  reword("since its output", "since");
  if (const std::size_t at = fact.text.find(", outputs "); at != std::string::npos)
    fact.text.erase(at, fact.text.find(" (", at) - at);
  if (!std::exchange(fact.differences, {}).empty() && fact.value.empty()) return false;
  if (fact.value.starts_with("Response{")) return reword("outputs", "receives"), true;
  if (fact.value.starts_with("Request{"))
    for (const world::TraceStep& step : trace.steps)
      if (!step.sends.empty() && std::ranges::count(step.outputs, fact.value) > 0) {
        reword("outputs", "asks");
        fact.value = step.sends.front().text;
      }
  if (fact.value.empty()) return !fact.text.starts_with("also changed");
  fact.value = public_part(fact.value);
  return !fact.value.empty();
}

}  // namespace

bool is_foreign(const world::Trace& trace) {
  return trace.protocol == "foreign";
}

bool is_network(const world::Trace& trace, std::uint32_t process) {
  const nlohmann::json& nodes = support::member_or_null(trace.experiment, "n");
  const nlohmann::json& parameters = support::member_or_null(trace.experiment, "parameters");
  return is_foreign(trace) && nodes.is_number_integer() && process >= nodes.get<std::uint32_t>() &&
         support::member_or_null(parameters, "concurrency") == process - nodes.get<std::uint32_t>();
}

std::string process_name(const world::Trace& trace, std::uint32_t process) {
  const nlohmann::json& parameters = support::member_or_null(trace.experiment, "parameters");
  const nlohmann::json& nodes = support::member_or_null(trace.experiment, "n");
  if (!is_foreign(trace) || !nodes.is_number_integer()) return 'p' + std::to_string(process);
  if (is_network(trace, process)) return "net";
  if (process >= nodes.get<std::uint32_t>()) return 'c' + std::to_string(process - nodes.get<std::uint32_t>() + 1);
  const nlohmann::json& names = support::member_or_null(parameters, "node_names");
  const bool is_named = names.is_array() && process < names.size() && names[process].is_string();
  return is_named ? names[process].get<std::string>() : 'n' + std::to_string(process);
}

std::string with_names(const world::Trace& trace, std::string_view text) {
  std::string named;
  while (!text.empty()) {
    const auto* end = std::ranges::find_if(text, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; });
    const std::string_view word(text.begin(), std::max(end, text.begin() + 1));
    std::uint32_t process = 0;
    std::from_chars(word.begin() + 1, word.end(), process);
    named += word == 'p' + std::to_string(process) ? process_name(trace, process) : std::string(word);
    text.remove_prefix(word.size());
  }
  return named;
}

std::optional<world::Trace> without_internals(const world::Trace& trace) {
  if (!is_foreign(trace)) return std::nullopt;
  world::Trace shown = trace;
  std::set<std::pair<std::uint32_t, std::uint32_t>> arrived;
  const auto clean = [&](world::TraceStep& step) {
    if (step.kind == world::EventKind::kDeliver) arrived.emplace(step.from, step.sequence);
    step.text = public_part(step.text);
    step.state_text = public_part(step.state_text);
    for (std::string& output : step.outputs) output = public_part(output);
    std::erase(step.outputs, "");
  };
  std::ranges::for_each(shown.steps, clean);
  if (shown.failure) clean(shown.failure->step);
  for (world::TraceStep& step : shown.steps)
    for (const world::TraceSend& send : step.sends)
      if (send.to && !arrived.contains({step.process, send.sequence}))
        step.outputs.push_back(std::string(traces::body_type(send.text)) + " does not reach " +
                               with_names(trace, process_names(*send.to)));
  return shown;
}

void use_own_names(const world::Trace& trace, Explanation& explanation) {
  if (is_foreign(trace)) {
    for (Section& section : explanation.sections)
      for (Fact& fact : std::exchange(section.facts, {}))
        if (make_public(trace, fact)) section.facts.push_back(std::move(fact));
    std::erase_if(explanation.sections, [](const Section& section) { return section.facts.empty(); });
    std::string& settings = explanation.configuration;
    for (const char* own : {", client_version=", ", deterministic=", ", ids_per_client=", ", traced="})
      if (const std::size_t at = settings.find(own); at != std::string::npos)
        settings.erase(at, settings.find(',', at + 1) - at);
  }
  for (Section& section : explanation.sections) {
    section.title = with_names(trace, section.title);
    for (Fact& fact : section.facts) {
      fact.text = with_names(trace, fact.text);
      fact.value = traces::with_body_type(fact.value);
    }
  }
}

}  // namespace parley::explain
