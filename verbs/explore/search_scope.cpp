#include "verbs/explore/search_scope.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/tcp/signed_types.hpp"

namespace parley::verbs {
namespace {

void add_search_faults(const ErasedConfig& config, const explore::ExploreOptions& options,
                       const explore::schedules::Assumptions& assumptions, world::Scope& scope) {
  const ProtocolFacts& facts = config.table().facts;
  const auto budget = [&](const std::string& name, const std::string& text, std::uint32_t most) {
    scope.fault(name, most > 0, fmt::format("{}, up to {} per run", text, most), text);
  };
  scope.fault("byzantine", !options.byzantine.empty(),
              fmt::format("{} of {} processes Byzantine", options.byzantine.size(), process_count(config)),
              "Byzantine servers");
  bool has_byzantine_client = false;
  options.byzantine.for_each([&](ProcessId id) { has_byzantine_client |= id.value >= config.n; });
  if (process_count(config) > config.n)
    scope.fault("byzantine_clients", has_byzantine_client, "Byzantine clients", "Byzantine clients");
  budget("stops", "crashes", options.crashes);
  if (options.crashes > 0 && config.t > 0 && !facts.is_uniform)
    scope.on.back().text += ", and a server that stays down is ignored";
  budget("restarts", "restarts", std::min(options.crashes, options.restarts));
  const explore::schedules::Timing timing = assumptions.timing.value_or(explore::schedules::Timing{});
  const std::string from = timing.gst == 0 ? "" : fmt::format(" from tick {} on", timing.gst);
  scope.on.push_back(
      {"delays", timing.delta ? fmt::format("delays of up to {} ticks{}", *timing.delta, from) : "unbounded delays"});
  scope.fault("reordering", !assumptions.fifo, "reordering", "reordering");
  budget("loss", "loss", options.losses);
  budget("duplication", "duplication", options.duplications);
  if (facts.has_timers && options.timer_firings > 0)
    scope.fault("early_timers", !assumptions.timing, "timers at any time", "early and late timers");
  if (assumptions.timing)
    scope.fault("drift", timing.drift > 0, fmt::format("clock drift of {}", timing.drift), "clock drift");
  scope.fault("late_starts", options.explore_starts, "late starts", "late starts");
}

// Each kind of value that protocols/core/enumerate.hpp covers only in part.
std::string describe_alphabet(const ErasedConfig& config, const explore::ExploreOptions& options) {
  using reflect::Kind;
  constexpr std::uint32_t kMostForAllSubsets = 6;
  if (config.table().alphabet != nullptr) return "Byzantine messages come from the protocol's own alphabet";
  std::set<Kind> kinds;
  for (const reflect::Type* type : tcp::types_within({config.table().values[value_slot::kMessage].type, nullptr}))
    kinds.insert(type->kind);
  std::string text = fmt::format("Byzantine messages have the integers {{{}}} and lists of up to {}",
                                 fmt::join(options.values, ", "), options.max_sequence);
  if (kinds.contains(Kind::kString) || kinds.contains(Kind::kBytes)) text += ", strings of at most one such integer";
  if (kinds.contains(Kind::kProcess) || kinds.contains(Kind::kProcessSet)) text += ", only ids that exist";
  if (kinds.contains(Kind::kProcessSet) && process_count(config) > kMostForAllSubsets)
    text += ", sets of none, one or all processes";
  if (kinds.contains(Kind::kPerProcess)) text += ", tables of the right length";
  return text;
}

std::string describe_coins(const ErasedConfig& config, const explore::ExploreResult& found) {
  const bool has_vrf = tcp::may_hold_vrf_proofs(reflect::const_ref(Erased::Message::default_of(config.table())));
  if (!found.coins.complete)
    return fmt::format("only {} of the combinations of common coins{}", found.coins.searches,
                       has_vrf ? " and VRF outputs" : "");
  return fmt::format("each common coin{} had {} values{}", has_vrf ? " and VRF output" : "", found.coins.values,
                     found.coins.values < config.n ? ", too few to elect every server" : "");
}

}  // namespace

world::Scope search_scope(const ErasedConfig& config, const explore::ExploreOptions& options,
                          const explore::schedules::Assumptions& assumptions, const explore::ExploreResult& found) {
  world::Scope scope;
  add_search_faults(config, options, assumptions, scope);
  scope.limit("outcome", found.outcome != explore::Outcome::kExhausted, std::string(to_string(found.outcome)));
  scope.limit("timer_firings", found.timers_blocked,
              fmt::format("explore/timer_firings={} {}", options.timer_firings,
                          assumptions.timing ? "stopped the clock in some runs" : "kept timers from firing"));
  scope.limit("alphabet", !options.byzantine.empty(), describe_alphabet(config, options));
  scope.limit("clocks", assumptions.has_clocks, "all clocks are equal, and are read as early or as late as possible");
  scope.limit("within_bounds", found.out_of_bounds > 0, "within_bounds stopped processes");
  scope.limit("coins", found.coins.values > 0, describe_coins(config, found));
  scope.limit("liveness", !found.liveness.incomplete.empty(),
              "infinite runs not checked: " + found.liveness.incomplete);
  scope.limit("checkpoint", options.has_old_crashes && options.crashes > 0,
              "the adopted search has no crashes within sends");
  return scope;
}

}  // namespace parley::verbs
