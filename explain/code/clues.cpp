#include "explain/code/clues.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

namespace parley::explain {
namespace {

void append_clues(const Clues& more, Clues& clues) {
  clues.insert(clues.end(), more.begin(), more.end());
}

Clues as_direct(Clues clues) {
  for (Clue& clue : clues) clue.is_direct = true;
  return clues;
}

// None if the run has failed before that step.
FieldIds fields_of(const RunCode& code, const BlockingField& breaking) {
  if (breaking.step >= code.record().steps.size()) return {};
  std::vector<std::string> names(1);
  int depth = 0;
  for (const char c : breaking.path) {
    depth += c == '[' ? 1 : 0;
    if (depth == 0) c == '.' ? void(names.emplace_back()) : names.back().push_back(c);
    depth -= c == ']' ? 1 : 0;
  }
  return code.record().fields.named_by(names);
}

Clues effects_of(const RunCode& code, std::size_t at, const std::string& ending) {
  Clues clues = code.writers(at, 0, ending);
  for (const std::string& type : code.step(at).sends) append_clues(code.makers(at, type, "sends", ending), clues);
  return clues;
}

// An output need not be written with its type, as in `emit({value})`.
Clues emitters(const RunCode& code, std::size_t at, const std::string& ending) {
  Clues clues;
  for (const std::string& type : code.step(at).outputs) append_clues(code.makers(at, type, "emits", ending), clues);
  if (!clues.empty() || code.step(at).outputs.empty()) return clues;
  for (const auto& [function, lines] : code.path(at))
    for (const Access& access : code.words(function).accesses)
      if (access.names.back() == "emit") clues.push_back({function, at, access.line, "emits an output" + ending});
  return clues;
}

std::vector<std::size_t> handlers_at(const RunCode& code, std::size_t decisive) {
  if (code.step(decisive).is_handler) return {decisive};
  std::vector<std::size_t> steps;
  for (std::size_t at = decisive; at < code.record().steps.size(); ++at)
    if (code.step(at).is_handler && code.step(at).sent_at == decisive) steps.push_back(at);
  return steps;
}

// A helper may leave the saving to its caller.
void add_with_callers(const RunCode& code, const Clues& writers, Clues& clues) {
  constexpr double kCallerStrength = 0.5;
  append_clues(as_direct(writers), clues);
  for (const Clue& writer : writers) {
    const std::string text = "calls " + code.source(writer.function).name + ", which " + writer.text;
    for (const auto& [caller, lines] : code.path(writer.step))
      if (code.calls(caller, writer.function)) clues.push_back({caller, writer.step, 0, text, kCallerStrength, true});
  }
}

// The names of the structs in a message of one kind. Wrappers such as a digest occur everywhere, and are left out.
std::set<std::string> structs_in(const reflect::Type& message, std::string_view kind) {
  std::set<std::string> names;
  std::set<std::pair<const reflect::Type*, bool>> seen;
  for (std::vector pending{std::pair(&message, false)}; !pending.empty();) {
    const auto [type, was_inside] = pending.back();
    pending.pop_back();
    const bool is_inside = was_inside || type->name == kind;
    const bool is_struct = type->kind == reflect::Kind::kStruct;
    if ((is_struct && !is_inside) || !seen.emplace(type, is_inside).second) continue;
    if (is_struct && type->parts.size() > 1) names.emplace(type->name);
    for (const reflect::Type* part : type->parts) pending.emplace_back(part, is_inside);
  }
  return names;
}

}  // namespace

Clues violation_origins(const RunCode& code, const std::vector<BlockingField>& breaking) {
  Clues clues;
  for (const BlockingField& one : breaking)
    for (const FieldId field : fields_of(code, one))
      append_clues(code.writers(one.step, field, ", which breaks an invariant"), clues);
  if (!clues.empty()) return as_direct(clues);
  const std::size_t last = code.record().steps.size() - 1;
  const std::string ending = " in the step that shows the violation";
  clues = emitters(code, last, ending);
  return clues.empty() ? effects_of(code, last, ending) : clues;
}

Clues decisive_origins(const RunCode& code, std::size_t decisive) {
  const std::string ending = fmt::format("; after step {} the run fails even without further faults", decisive);
  Clues clues;
  for (const std::size_t at : handlers_at(code, decisive)) append_clues(effects_of(code, at, ending), clues);
  return clues;
}

Clues unsaved_writers(const RunCode& code, const std::vector<BlockingField>& breaking) {
  Clues clues;
  for (const BlockingField& one : breaking)
    for (const FieldId field : fields_of(code, one))
      if (code.step(one.step).unsaved.contains(field))
        add_with_callers(code, code.writers(one.step, field, " without persisting it"), clues);
  return clues;
}

Clues lost_writers(const RunCode& code, std::size_t crash) {
  const RunRecord& record = code.record();
  if (code.step(crash).kind != world::EventKind::kCrash) return {};
  std::size_t restart = crash + 1;
  while (restart < record.steps.size() && code.step(restart).process != code.step(crash).process) ++restart;
  if (restart == record.steps.size()) return {};
  const std::string ending = fmt::format(" without persisting it, and the crash in step {} loses that", crash);
  const auto is_durable = [&](const std::string& name) { return record.durable_names.contains(name); };
  Clues clues;
  for (const FieldId field : code.step(restart).changed) {
    if (!record.fields.is_leaf(field) || std::ranges::none_of(record.fields.names_of(field), is_durable)) continue;
    const std::optional<std::size_t> at = record.last_change(restart, field);
    if (at && code.step(*at).unsaved.contains(field)) add_with_callers(code, code.writers(*at, field, ending), clues);
  }
  return clues;
}

Clues checks_of_lie(const RunCode& code, std::size_t decisive, const reflect::Type& message) {
  Clues clues;
  for (const std::size_t at : handlers_at(code, decisive)) {
    const RecordedStep& step = code.step(at);
    if (!step.is_lie) continue;
    const std::set<std::string> types = structs_in(message, step.event);
    const std::string text =
        fmt::format("lets an altered or made-up {} through, and no further fault is needed", step.event);
    for (const auto& [function, lines] : code.path(at)) {
      const std::set<std::string>& head = code.words(function).head;
      if (head.contains(step.event) || (code.is_rule(function) && has_any(head, types)))
        clues.push_back({function, at, 0, text, 1, true});
    }
  }
  return clues;
}

Clues readers_of_lies(const RunCode& code) {
  const std::size_t steps = code.record().steps.size();
  std::set<std::string> kinds;
  Clues clues;
  for (std::size_t at = steps; at-- > 0;) {
    const RecordedStep& step = code.step(at);
    if (!step.is_lie || (step.changed.empty() && step.sends.empty() && at + 1 < steps)) continue;
    kinds.insert(step.event);
    for (const auto& [function, lines] : code.path(at))
      clues.push_back({function, at, 0, "runs on an altered or made-up " + step.event});
  }
  for (Clue& clue : clues) clue.strength = 1 / std::sqrt(kinds.size());
  return clues;
}

Clues idling_checks(const RunCode& code) {
  const std::size_t steps = code.record().steps.size();
  std::set<std::size_t> found;
  Clues clues;
  for (std::size_t at = steps; at-- > steps / 2;) {
    const std::string& event = code.step(at).event;
    for (const auto& [function, lines] : code.path(at)) {
      const std::set<std::string>& head = code.words(function).head;
      if ((head.contains(event) || head.contains("bool")) && found.insert(function).second)
        clues.push_back({function, at, 0, "still handles or tests " + event + " late in the stalled run"});
    }
  }
  return clues;
}

Clues unreached_lines(const RunCode& code, const std::vector<Site>& sites) {
  CodePath reached;
  std::map<std::size_t, std::size_t> last_steps;
  for (std::size_t at = 0; at < code.record().steps.size(); ++at) {
    for (const auto& [function, lines] : code.path(at)) {
      reached[function].insert(lines.begin(), lines.end());
      last_steps[function] = at;
    }
  }
  CodePath statements;
  for (const Site& site : sites)
    if (reached.contains(site.function) && has_statement(code.source(site.function), site.line))
      statements[site.function].insert(site.line);
  Clues clues;
  for (const auto& [function, lines] : statements) {
    std::vector<std::uint32_t> missed;
    std::ranges::set_difference(lines, reached[function], std::back_inserter(missed));
    if (missed.empty()) continue;
    clues.push_back({function, last_steps[function], 0,
                     fmt::format("has lines that the stalled run never reaches, starting with line {}", missed.front()),
                     static_cast<double>(missed.size()) / static_cast<double>(lines.size())});
  }
  return clues;
}

}  // namespace parley::explain
