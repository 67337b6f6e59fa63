#include "explain/views/trace_text.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <fmt/format.h>

#include "experiment/traces/causality.hpp"
#include "explain/foreign_names.hpp"
#include "explain/tampering.hpp"
#include "explain/views/code_view.hpp"
#include "explain/views/diagram.hpp"

namespace parley::explain {
namespace {

constexpr std::size_t kTextColumns = 100;

std::vector<std::string> difference_lines(const std::vector<traces::Difference>& differences, std::size_t max_lines,
                                          bool is_contrast = false) {
  std::vector<std::string> lines;
  const std::size_t shown = differences.size() > max_lines ? max_lines - 1 : differences.size();
  lines.reserve(shown + 1);
  for (std::size_t at = 0; at < shown; ++at) lines.push_back(traces::to_line(differences[at], is_contrast));
  if (shown < differences.size()) lines.push_back(fmt::format("and {} more", differences.size() - shown));
  return lines;
}

// Python keeps the field `__x` of the class Base as `_Base__x`, and so does a trace.
std::string with_written_names(std::string text) {
  const auto is_in_name = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; };
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    const bool is_start = text[at] == '_' && (at == 0 || !is_in_name(text[at - 1]));
    if (!is_start || std::isupper(static_cast<unsigned char>(text[at + 1])) == 0) continue;
    std::size_t end = at;
    while (end < text.size() && is_in_name(text[end])) ++end;
    const std::string_view name = std::string_view(text).substr(at, end - at);
    if (name.find("__") != std::string_view::npos && !name.ends_with("__")) text.erase(at, name.find("__"));
  }
  return text;
}

std::string step_note(std::string_view mark, const std::string& text) {
  return fmt::format("{:>21}{:<2} {}\n", "", mark, printable(text));
}

world::TraceStep abbreviated(world::TraceStep step, const traces::TypedValues* typed) {
  step.text = traces::brief(traces::with_body_type(step.text), kTextColumns, typed);
  for (world::TraceSend& send : step.sends)
    send.text = traces::brief(traces::with_body_type(send.text), kTextColumns, typed);
  for (std::string& output : step.outputs) output = traces::brief(output, kTextColumns, typed);
  return step;
}

// Short gaps between them are filled, so that the listing does not fall apart.
std::set<std::size_t> mentioned_steps(const explain::Explanation& explanation) {
  constexpr std::size_t kShortGap = 4;
  std::set<std::size_t> steps(explanation.key_steps.begin(), explanation.key_steps.end());
  for (const explain::ShownStep& shown : explanation.code.shown) steps.insert(shown.step);
  if (explanation.cycle) steps.insert(explanation.cycle->from);
  for (const explain::Section& section : explanation.sections)
    for (const explain::Fact& fact : section.facts)
      if (fact.step) steps.insert(*fact.step);
  for (auto at = steps.begin(); at != steps.end(); ++at)
    if (const auto next = std::next(at); next != steps.end() && *next - *at <= kShortGap) steps.insert(*at + 1);
  return steps;
}

// The items after a head, in lines that fit a terminal.
std::string filled(const std::string& head, const std::vector<std::string>& items) {
  constexpr std::size_t kIndent = 10;
  std::string text;
  std::string line = fmt::format("{:<{}}", head, kIndent);
  for (const std::string& item : items) {
    if (line.size() > kIndent && line.size() + item.size() + 2 > kTextColumns)
      text += std::exchange(line, std::string(kIndent, ' ')) + ",\n";
    line += (line.size() > kIndent ? ", " : "") + printable(item);
  }
  return items.empty() ? "" : text + line + "\n";
}

// A note that can stand alone begins with NAME (PLACE). Beside that name, the place is enough.
std::string note_beside(const std::string& property, std::string note) {
  const std::size_t end = note.find(") ", property.size());
  if (!note.starts_with(property + " (") || end == std::string::npos) return note;
  return note.erase(end, 1).substr(property.size() + 2);
}

std::string verdict_summary(const VerbResult& result) {
  const auto point_has_finding = [](const nlohmann::json& point) {
    return point.contains("/metrics/first_violation_run"_json_pointer);
  };
  const bool has_finding = result.metrics.contains("first_violation_run") ||
                           std::any_of(result.points.begin(), result.points.end(), point_has_finding);
  std::string text;
  for (const Verdict verdict : {Verdict::kViolated, Verdict::kUnknown, Verdict::kHolds}) {
    std::map<std::pair<std::string, experiment::VerdictReason>, std::vector<std::string>> by_note;
    for (const PropertyVerdict& one : result.verdicts)
      if (one.verdict == verdict) by_note[{one.note, one.reason}].push_back(one.property);
    for (auto& [grounds, properties] : by_note) {
      const auto& [note, reason] = grounds;
      if (!note.empty()) properties.back() += " (" + note_beside(properties.back(), note) + ")";
      // A campaign that a finding cut short keeps the verdict `holds` for programs only (docs/decisions/0022).
      const bool is_cut_short =
          verdict == Verdict::kHolds && reason == experiment::VerdictReason::kSampled && has_finding;
      text += filled(is_cut_short ? "so far" : std::string(to_string(verdict)), properties);
    }
  }
  return text;
}

std::string summary_number(double value) {
  return std::abs(value) >= 1000 ? fmt::format("{:.0f}", value) : fmt::format("{:.4g}", value);
}

// A search has many counters, of which a few say how far it came. Other results are made of their metrics.
bool is_one_real_run(const VerbResult& result) {
  return result.verb == "up" && result.points.is_null();
}

std::vector<std::string> key_metrics(const VerbResult& result) {
  // By the verb, and by a metric that only one of its engines has.
  static const std::map<std::pair<std::string, std::string>, std::vector<std::string>> of_searches{
      {{"attack", "deliveries"},
       {"runs", "steps", "configurations", "first_violation_run", "recorded_events", "shrunk_events"}},
      {{"attack", "cluster_seconds"},
       {"runs", "requests", "successes", "faults", "cluster_seconds", "cpu_seconds", "first_violation_run"}},
      {{"explore", "transitions"}, {"states", "transitions", "depth", "states_per_second", "bytes_per_state"}}};
  for (const auto& [name, value] : result.metrics)
    if (const auto found = of_searches.find({result.verb, name}); found != of_searches.end()) return found->second;
  if (is_one_real_run(result) && !result.details.contains("operations")) return {"steps", "outputs", "sent"};
  if (is_one_real_run(result))
    return {"operations",     "operations_per_second", "completed_percent",
            "latency_ms_p50", "latency_ms_p99",        "simulated_latency_ms_p50"};
  std::vector<std::string> all;
  all.reserve(result.metrics.size());
  for (const auto& [name, value] : result.metrics)
    if (!name.starts_with("faults_of_")) all.push_back(name);  // the scope has those
  return all;
}

}  // namespace

std::vector<std::string> explanation_lines(const explain::Explanation& explanation, const std::string& replay) {
  constexpr std::size_t kMaxDifferences = 5;
  std::vector<std::string> lines{fmt::format("Property {} is violated.", explanation.property)};
  if (!explanation.sentence.empty()) lines.back() += fmt::format(" It requires that {}.", explanation.sentence);
  for (const explain::Section& section : explanation.sections) {
    lines.push_back("  " + section.title + ":");
    for (const explain::Fact& fact : section.facts) {
      std::string line = fmt::format("    {:<10}{}", fact.step ? fmt::format("step {} ", *fact.step) : "", fact.text);
      if (!fact.value.empty()) line += " " + traces::brief(fact.value, explain::kValueWidth, explanation.typed.get());
      lines.push_back(std::move(line));
      for (const std::string& difference : difference_lines(fact.differences, kMaxDifferences, fact.is_contrast))
        lines.push_back(fmt::format("{:16}{}", "", difference));
    }
  }
  add_code_lines(explanation.code, lines);
  for (std::string& line : lines) line = with_written_names(std::move(line));
  lines.push_back("  Configuration: " + explanation.configuration);
  if (!replay.empty()) lines.push_back("  Replay: " + replay);
  for (std::string& line : lines) line = printable(line);
  return lines;
}

std::string steps_text(const world::Trace& trace, const explain::Explanation& explanation, bool is_short) {
  const std::optional<world::Trace> cleaned = explain::without_internals(trace);
  const world::Trace& shown = cleaned ? *cleaned : trace;
  const traces::Causality causality(shown);
  const std::optional<traces::Cycle>& cycle = explanation.cycle;
  const std::size_t count = traces::step_count(trace);
  const std::size_t listed = is_short && cycle ? cycle->until : count;
  const std::size_t max_lines = is_short ? 4 : 12;
  const traces::TypedValues* typed = explanation.typed.get();
  traces::ValueTable values(typed);
  const auto lines_of = [&](std::size_t at) {
    const world::TraceStep& step = traces::step_at(shown, at);
    std::string lines = cycle && !cycle->is_exact && cycle->from == at ? "      then again and again:\n" : "";
    lines += step_text(trace, is_short ? abbreviated(step, typed) : step, at);
    for (const auto& lie : explain::tamperings_at(explanation.tamperings, at)) {
      lines += step_note("!", explain::describe(lie));
      for (const std::string& line : difference_lines(explain::differences_of(lie, typed), max_lines))
        lines += step_note("!", "  " + line);
    }
    for (const std::string& line : difference_lines(causality.state_changes(at, values, kTextColumns), max_lines))
      lines += step_note("~", line);
    if (const auto logged = explanation.code.logs.find(at); logged != explanation.code.logs.end())
      for (const std::string& line : logged->second) lines += step_note("#", line);
    if (trace.failure && at == trace.steps.size()) lines += step_note("!", "the handler " + trace.failure->what);
    return lines;
  };
  std::string text =
      list_steps(listed, is_short ? DiagramLimits{60} : DiagramLimits{}, lines_of, mentioned_steps(explanation));
  if (listed < count) text += fmt::format("      ... {} further steps of these kinds ...\n", count - listed);
  return with_written_names(std::move(text));
}

std::string verdict_text(const PropertyVerdict& verdict) {
  VerbResult alone;
  alone.verdicts = {verdict};
  return verdict_summary(alone);
}

std::string piped_text(VerbResult result) {
  if (!is_one_real_run(result)) return experiment::to_lines(result);
  const std::vector<std::string> shown = key_metrics(result);
  std::erase_if(result.metrics, [&](const auto& metric) { return std::ranges::count(shown, metric.first) == 0; });
  return experiment::to_lines(result);
}

std::string summary_text(const VerbResult& result) {
  std::vector<std::string> metrics;
  for (const std::string& name : key_metrics(result))
    if (const auto metric = result.metrics.find(name); metric != result.metrics.end())
      metrics.push_back(name + " " + summary_number(metric->second));
  if (metrics.size() < result.metrics.size())
    metrics.push_back(fmt::format("{} more with --json", result.metrics.size() - metrics.size()));
  std::vector<std::string> means;
  for (const auto& [name, interval] : result.intervals)
    if (interval.runs > 1)
      means.push_back(
          fmt::format("{} {} +- {}", name, summary_number(interval.mean), summary_number(interval.half_width)));
  if (!means.empty()) means.back() += " (95 % intervals)";
  std::string text = verdict_summary(result) + filled(fmt::format("{:.2f} s", result.seconds), metrics);
  text += filled("per run", means);
  for (const auto& [name, value] : result.facts) text += printable(fmt::format("{}: {}", name, value)) + "\n";
  return text;
}

}  // namespace parley::explain
