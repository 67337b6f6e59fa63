#include "explain/steps/faults.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "explain/tampering.hpp"
#include "faults/strategies/crash.hpp"
#include "support/json_text.hpp"

namespace parley::explain {
namespace {

using nlohmann::json;

// The header of a trace may hold any JSON.
const json& member(const json& object, const char* name) {
  static const json absent;
  return object.is_object() && object.contains(name) ? object[name] : absent;
}

std::string plain_text(const json& value) {
  return value.is_string() ? value.get<std::string>() : traces::brief(support::write_json(value), kValueWidth / 4);
}

// By process, the names of its strategies. The explorer's adversary has none: it may send anything.
std::map<std::uint32_t, std::string> strategies_in(const world::Trace& trace) {
  std::map<std::uint32_t, std::string> strategies;
  if (world::is_of_protocol_alone(trace)) {
    for (const std::uint32_t id : trace.faulty) strategies[id] = "Byzantine";
    return strategies;
  }
  for (const json& fault : member(member(trace.experiment, "faults"), "byzantine")) {
    std::vector<std::string> names;
    for (const json& strategy : member(fault, "strategies")) {
      std::string name = plain_text(member(strategy, member(strategy, "attack").is_null() ? "type" : "attack"));
      if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
    }
    if (const json& id = member(fault, "process"); id.is_number_integer())
      strategies[id.get<std::uint32_t>()] = names.empty() ? "no strategy" : fmt::format("{}", fmt::join(names, ", "));
  }
  for (const std::uint32_t id : trace.faulty) strategies.try_emplace(id, "not checked");
  return strategies;
}

void add_withheld(const world::Trace& trace, const std::vector<Tampering>& tamperings, std::vector<Fact>& facts) {
  struct Withheld {
    std::size_t first = 0;
    std::size_t copies = 0;
    std::set<std::string_view> kinds = {};
    std::set<std::uint32_t> from = {};
  };
  std::map<std::uint32_t, Withheld> by_process;
  for (const Tampering& tampering : tamperings) {
    if (!tampering.sent.empty()) continue;
    Withheld& all = by_process.try_emplace(trace.steps[tampering.step].process, Withheld{tampering.step}).first->second;
    all.copies += tampering.to.size();
    all.kinds.insert(traces::kind_of(tampering.honest));
    all.from.insert(tampering.to.begin(), tampering.to.end());
  }
  const std::set<std::uint32_t> crashing = crash_only_in(trace);
  for (const auto& [process, all] : by_process) {
    const std::string kinds = fmt::format("{}", fmt::join(all.kinds, ", "));
    facts.push_back({all.first, crashing.contains(process)
                                    ? fmt::format("p{} has crashed for good and no longer sends {}", process, kinds)
                                    : fmt::format("p{} withholds {} from {} ({} in all)", process, kinds,
                                                  process_names({all.from.begin(), all.from.end()}), all.copies)});
  }
}

bool restarts(const world::Trace& trace, std::size_t crash) {
  for (std::size_t at = crash + 1; at < traces::step_count(trace); ++at)
    if (const world::TraceStep& step = traces::step_at(trace, at); step.kind == world::EventKind::kRestart)
      if (step.process == traces::step_at(trace, crash).process) return true;
  return false;
}

bool changes_state(const world::Trace& trace, const traces::Causality& causality, std::size_t at) {
  const std::optional<std::size_t> before = causality.state_before(at);
  return !before || trace.steps[*before].state_text != traces::step_at(trace, at).state_text;
}

// Of too many facts, keeps the latest, which are nearest to the violation. Lies that changed no state go first.
void abridge(std::vector<Fact>& facts, std::vector<Fact> ignored) {
  constexpr std::size_t kMaxFaults = 6;
  const std::size_t all = facts.size() + ignored.size();
  std::ranges::stable_sort(facts, {}, &Fact::step);
  facts.insert(facts.begin(), std::make_move_iterator(ignored.begin()), std::make_move_iterator(ignored.end()));
  if (all > kMaxFaults) facts.erase(facts.begin(), facts.end() - kMaxFaults);
  std::ranges::stable_sort(facts, {}, &Fact::step);
  if (all > kMaxFaults) facts.push_back({std::nullopt, fmt::format("and {} more", all - kMaxFaults)});
}

}  // namespace

std::string configuration_of(const world::Trace& trace) {
  std::vector<std::string> settings{trace.protocol};
  const json& n = member(trace.experiment, "n");
  const json& t = member(trace.experiment, "t");
  if (!n.is_null()) settings.push_back("n=" + plain_text(n));
  if (!t.is_null()) settings.push_back("t=" + plain_text(t));
  if (const json& parameters = member(trace.experiment, "parameters"); parameters.is_object())
    for (const auto& [name, value] : parameters.items()) settings.push_back(name + "=" + plain_text(value));
  std::string text = fmt::format("{}", fmt::join(settings, ", "));
  std::map<std::string, std::vector<std::uint32_t>> by_strategies;
  const json& stake = member(member(trace.experiment, "parameters"), "stake");
  std::int64_t servers = 0;
  for (const auto& [id, names] : strategies_in(trace)) {
    by_strategies[names].push_back(id);
    const bool is_weighted = stake.is_array() && id < stake.size() && stake[id].is_number_integer();
    if (n.is_number_integer() && id < n.get<std::int64_t>()) servers += is_weighted ? stake[id].get<std::int32_t>() : 1;
  }
  for (const char* before = "; faulty: "; const auto& [names, ids] : by_strategies)
    text += fmt::format("{}{} ({})", std::exchange(before, ", "), process_names(ids), names);
  if (t.is_number_integer() && servers > t.get<std::int64_t>()) text += ", which is more than t";
  return text;
}

std::vector<std::uint32_t> faulty_in(const world::Trace& trace) {
  std::vector<std::uint32_t> faulty;
  for (const auto& [id, names] : strategies_in(trace)) faulty.push_back(id);
  return faulty;
}

std::set<std::uint32_t> crash_only_in(const world::Trace& trace) {
  std::set<std::uint32_t> crashing;
  for (const auto& [id, names] : strategies_in(trace))
    if (names == faults::Crash::kName) crashing.insert(id);
  return crashing;
}

Section describe_faults(const world::Trace& trace, const traces::Causality& causality,
                        const std::vector<Tampering>& tamperings, const std::vector<bool>& steps,
                        const traces::TypedValues* typed) {
  Section section{"Faults on the way"};
  std::vector<Fact>& facts = section.facts;
  std::map<const Tampering*, bool> arrived;  // whether it changed a state; all point into `tamperings`, in its order
  for (std::size_t at = 0; at < steps.size(); ++at) {
    const world::TraceStep& step = traces::step_at(trace, at);
    if (!steps[at]) continue;
    if (step.kind == world::EventKind::kCrash)
      facts.push_back({at, fmt::format("p{} crashes{}", step.process, restarts(trace, at) ? " and restarts" : "")});
    if (step.kind == world::EventKind::kInject &&
        (trace.engine == "attack" || std::ranges::count(trace.faulty, step.from) > 0))
      facts.push_back({at, fmt::format("p{} sends p{} a made-up", step.from, step.process), step.text});
    const std::optional<std::size_t> sent_at = causality.sent_at(at);
    const Tampering* lie = sent_at ? tampering_behind(tamperings, step, *sent_at) : nullptr;
    if (lie != nullptr) arrived[lie] |= changes_state(trace, causality, at);
  }
  std::vector<Fact> ignored;
  for (const auto& [lie, has_effect] : arrived) {
    const bool is_altered = !lie->honest.empty();
    const std::uint32_t liar = trace.steps[lie->step].process;
    (has_effect ? facts : ignored)
        .push_back({lie->step, fmt::format("p{} {}{}", liar, describe(*lie), is_altered ? " (honest -> sent)" : ":"),
                    is_altered ? "" : lie->sent, differences_of(*lie, typed)});
  }
  add_withheld(trace, tamperings, facts);
  abridge(facts, std::move(ignored));
  return section;
}

}  // namespace parley::explain
