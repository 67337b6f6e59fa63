#include "checker/scenario/declarations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/campaign/moves/moves.hpp"
#include "checker/scenario/effects.hpp"
#include "checker/scenario/typed.hpp"
#include "checker/scenario/values.hpp"

namespace parley::scenario {
namespace {

void add_signers(const Term& term, Processes& named) {
  named.insert(named.end(), term.signers.begin(), term.signers.end());
  for (const Term& item : term.items) add_signers(item, named);
}

std::string unknown_process(const Step& step, std::uint32_t processes) {
  Processes named;
  for (const Processes& group : step.groups)
    for (const std::uint32_t id : group) {
      if (std::ranges::count(named, id) > 0) return fmt::format("p{} is named twice", id);
      named.push_back(id);
    }
  for (const Processes* list : {&step.from, &step.to}) named.insert(named.end(), list->begin(), list->end());
  step.cut.reached.for_each([&](ProcessId id) { named.push_back(id.value); });
  add_signers(step.term, named);
  for (const std::uint32_t id : named)
    if (id >= processes) return fmt::format("expected a process up to p{}, found p{}", processes - 1, id);
  return "";
}

std::string unfulfilled_misfit(const Term& names, const ProtocolTable& table) {
  Term known{Term::Shape::kBraces};
  for (const PropertyInfo& property : table.facts.properties)
    if (is_liveness(property.kind)) known.items.push_back(Term::word(property.name));
  const auto is_known = [&](const Term& name) { return std::ranges::count(known.items, name.text, &Term::text) > 0; };
  if (names.shape == Term::Shape::kBraces && names.keys.empty() && std::ranges::all_of(names.items, is_known))
    return "";
  return fmt::format("expected a subset of {}, found {:.60}", format_term(known), format_term(names));
}

std::string unknown_name(const Step& step, const ProtocolTable& table) {
  const Term term = lowered(step.term);
  const auto in_slot = [&](std::size_t slot) {
    return misfit(term, *table.values[slot].type, step.action == Action::kSend);
  };
  std::vector<std::string_view> known{kHandlersReturn.name};
  switch (step.action) {
    case Action::kExpectProperty:
      for (const PropertyInfo& property : table.facts.properties) known.push_back(property.name);
      if (std::ranges::count(known, step.text) > 0) return "";
      return fmt::format("expected one of the properties {}, found {}", fmt::join(known, ", "), step.text);
    case Action::kExpectState:
      return reports_json_state(table) ? "" : in_slot(value_slot::kState);
    case Action::kExpectOutput:
      return in_slot(value_slot::kOutput);
    case Action::kExpectEffects:
      return effects_misfit(term, table);
    case Action::kExpectUnfulfilled:
      return unfulfilled_misfit(term, table);
    case Action::kFire:  // strategies have timers of their own
      return term.text == "FaceTimer" || term.text == "ReleaseTimer" ? "" : in_slot(value_slot::kTimer);
    case Action::kSend:
      if (is_json_body(term, table)) return "";
      return term.is_wildcard() ? "expected the message to send" : in_slot(value_slot::kMessage);
    default:
      return may_have_json_body(*table.values[value_slot::kMessage].type) ? "" : in_slot(value_slot::kMessage);
  }
}

std::string beyond_the_model(const Step& step, const faults::SwarmSpace& space, const faults::FaultPlan& plan,
                             const ProcessSet& scripted, const ProcessSet& stopping) {
  constexpr std::uint64_t kSlowestClock = 100 * faults::campaign::kTick;
  const auto lies = [&](std::uint32_t id) {
    return scripted.contains({id}) || faults::discounted(plan, false).contains({id});
  };
  const faults::campaign::FaultModel model = faults::campaign::fault_model_of(space);
  for (const std::uint32_t id : step.from) {
    if (step.action == Action::kSend && !lies(id) && !(model.corrupts && stopping.contains({id})))
      return fmt::format("only a Byzantine process makes messages up; add the line: byzantine p{}", id);
    if ((step.action == Action::kDeliver || step.action == Action::kReceive) && scripted.contains({id}))
      return fmt::format("p{} is Byzantine and does not run; use send", id);
  }
  for (const std::uint32_t id : step.to) {
    if (step.action == Action::kByzantine && faults::discounted(plan, true).contains({id}))
      return fmt::format("p{} is in the fault plan already", id);
    if ((step.action == Action::kFire || step.action == Action::kExpectState ||
         step.action == Action::kExpectEffects) &&
        scripted.contains({id}))
      return fmt::format("p{} is Byzantine and does not run", id);
  }
  if (step.action == Action::kReceive && (step.from.empty() || step.to.empty()))
    return "expected a sender and a receiver, found *";
  if ((step.action == Action::kDuplicate || step.action == Action::kReceive) && !space.options.network.duplication &&
      (step.to.empty() || !std::ranges::all_of(step.to, lies)))
    return "links do not duplicate; add the line: set attack/duplication=true";
  if (step.action == Action::kClock && (step.time == 0U || step.time > kSlowestClock))
    return "expected a tick of 0.01 to 100";
  if (step.action == Action::kByzantine && !space.options.extensions.corrupt_after.empty())
    return "with attack/corrupt_after nobody is Byzantine from the start; use stop, and then send";
  if (model.gossips && !step.cut.reached.empty()) return "with attack/gossip a broadcast reaches all or none";
  if (step.action == Action::kPause && model.pause == 0)
    return "nobody pauses; set attack/timing=timed and attack/pause";
  if ((step.action == Action::kOrigin || step.action == Action::kPause) &&
      step.numbers.at(0) > faults::campaign::kLongestWait)
    return "expected at most 2^46 ticks";
  if (step.action == Action::kOrigin && step.numbers.at(0) > model.clock_offset)
    return fmt::format("clocks start at most {} ticks apart; raise attack/clock_offset", model.clock_offset);
  if (step.action == Action::kLatency && step.time < faults::campaign::kTick) return "expected at least one tick";
  if (step.action == Action::kLatency && !space.options.delta)
    return "delays have no bound; add a line such as: set network/synchrony/delta=10";
  if (step.action == Action::kSever && step.groups.size() != 2) return "expected two groups, as in: sever p0 | p1,p2";
  return "";
}

// In the order of time, wherever their lines stand.
faults::campaign::Pauses declared_pauses(const Scenario& scenario, faults::campaign::Time most) {
  std::multimap<faults::campaign::Time, const Step*> by_time;
  for (const Step& step : scenario.steps)
    if (step.action == Action::kPause) by_time.emplace(step.time.value_or(0), &step);
  faults::campaign::Pauses pauses;
  for (const auto& [from, step] : by_time)
    for (const std::uint32_t id : step->to) pauses.add({id}, from, step->numbers.at(0) * faults::campaign::kTick, most);
  return pauses;
}

}  // namespace

void check_scenario(const Scenario& scenario, const faults::CampaignInstance& instance, const faults::FaultPlan& plan) {
  const auto require = [&](const Step& step, const std::string& why) {
    if (!why.empty()) scenario.refuse(step, why);
  };
  for (const Step& step : scenario.steps) require(step, unknown_process(step, instance.space.processes));
  const ProcessSet scripted = named_by(scenario, Action::kByzantine);
  const ProcessSet stopping = named_by(scenario, Action::kStop);
  for (const Step& step : scenario.steps) {
    require(step, unknown_name(step, instance.config.table()));
    require(step, beyond_the_model(step, instance.space, plan, scripted, stopping));
    if (step.action != Action::kExpectProperty || !scenario.has(Action::kScripted)) continue;
    for (const PropertyInfo& property : instance.config.table().facts.properties)
      if (property.name == step.text && property.kind != PropertyKind::kAlways)
        scenario.refuse(step, "expected a safety property, because a scripted run has no healthy phase");
  }
}

ProcessSet named_by(const Scenario& scenario, Action action) {
  ProcessSet named;
  for (const Step& step : scenario.steps)
    if (step.action == action || (action == Action::kCrash && step.cut != 0))
      for (const std::uint32_t id : step.to) named.insert({id});
  return named;
}

bool allows_any_message(const faults::SwarmSpace& space) {
  return !space.options.plan && faults::campaign::may_draw<faults::Craft>(space);
}

faults::campaign::Setup setup_of(const Scenario& scenario, const faults::FaultPlan& plan,
                                 const faults::SwarmSpace& space) {
  faults::campaign::Setup setup{plan};
  // The strategy takes over if a search goes on from the scenario.
  const faults::Craft craft =
      allows_any_message(space) ? faults::Craft{.variants = 4} : faults::Craft{.probability = {0}, .extra = {0}};
  named_by(scenario, Action::kByzantine).for_each([&](ProcessId id) { setup.plan.byzantine.push_back({id, {craft}}); });
  setup.rewinds =
      !setup.plan.byzantine.empty() && allows_any_message(space) && faults::campaign::may_draw<faults::Twins>(space);
  const auto count_as_faulty = [&](Action action, std::optional<Ticks> restart) {
    named_by(scenario, action).for_each([&](ProcessId id) {
      if (!faults::discounted(setup.plan, true).contains(id)) setup.plan.crashes.push_back({id, Ticks{0}, restart});
    });
  };
  count_as_faulty(Action::kStop, std::nullopt);
  if (!space.durable && space.options.restarts == 0)
    count_as_faulty(Action::kCrash, Ticks{1});  // it forgets its promises
  named_by(scenario, Action::kExcuse).for_each([&](ProcessId id) { setup.plan.churned.insert(id); });
  for (const Step& step : scenario.steps) {
    if (step.action == Action::kCoins) setup.coins.seed = step.numbers.at(0);
    if (step.action == Action::kCoin)
      setup.coins.listed.push_back(
          {step.numbers.at(0), step.numbers.at(1), static_cast<std::uint32_t>(step.numbers.at(2))});
    if (step.action == Action::kOrigin) {
      setup.origins.resize(space.processes);
      for (const std::uint32_t id : step.to) setup.origins[id] = step.numbers.at(0);
    }
    if (step.action != Action::kClock) continue;
    setup.clocks.resize(space.processes, faults::campaign::kTick);
    for (const std::uint32_t id : step.to)
      setup.clocks[id] = static_cast<double>(step.time.value_or(0) * kClockDecimals + step.decimals) / kClockDecimals;
  }
  setup.pauses = declared_pauses(scenario, faults::campaign::fault_model_of(space).pause);
  setup.has_flexible_timers = scenario.has(Action::kFlexible);
  return setup;
}

// A fix may lower the bound on delays, which then counts.
std::vector<faults::campaign::Time> delays_of(const Scenario& scenario, const faults::SwarmSpace& space) {
  std::vector<faults::campaign::Time> delays;
  const Processes all = list_of(ProcessSet::first(space.processes));
  const faults::campaign::Time bound = faults::campaign::fault_model_of(space).healthy_delay;
  for (const Step& step : scenario.steps) {
    if (step.action != Action::kLatency) continue;
    delays.resize(all.size() * all.size(), faults::campaign::kTick);
    for (const std::uint32_t from : step.from.empty() ? all : step.from)
      for (const std::uint32_t to : step.to.empty() ? all : step.to)
        delays[from * all.size() + to] = std::min(step.time.value_or(0), bound);
  }
  return delays;
}

faults::campaign::Healing healing_of(const Scenario& scenario) {
  faults::campaign::Healing healing;
  healing.ends_when_served = true;
  healing.silences_liars = scenario.has(Action::kByzantine) || scenario.has(Action::kSilence);
  healing.lies = faults::campaign::Lies::kNone;
  for (const Step& step : scenario.steps)
    if (step.action == Action::kSever)
      for (const std::uint32_t one : step.groups[0])
        for (const std::uint32_t other : step.groups[1]) healing.cut_links.emplace_back(std::minmax(one, other));
  std::ranges::sort(healing.cut_links);
  return healing;
}

}  // namespace parley::scenario
