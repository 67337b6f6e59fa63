#include "experiment/exploration/search_scope.hpp"

#include <fmt/format.h>

namespace parley::cli {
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

}  // namespace

world::Scope search_scope(const ErasedConfig& config, const explore::ExploreOptions& options,
                          const explore::schedules::Assumptions& assumptions, const explore::ExploreResult& found) {
  world::Scope scope;
  add_search_faults(config, options, assumptions, scope);
  scope.limit("outcome", found.outcome != explore::Outcome::kExhausted, std::string(to_string(found.outcome)));
  scope.limit("timer_firings", found.timers_blocked,
              fmt::format("explore/timer_firings={} {}", options.timer_firings,
                          assumptions.timing ? "stopped the clock in some runs" : "kept timers from firing"));
  scope.limit("alphabet", !options.byzantine.empty(),
              config.table().alphabet != nullptr
                  ? "Byzantine messages come from the protocol's own alphabet"
                  : fmt::format("Byzantine messages have the integers {{{}}} and lists of up to {}",
                                fmt::join(options.values, ", "), options.max_sequence));
  scope.limit("within_bounds", found.out_of_bounds > 0, "within_bounds stopped processes");
  scope.limit("coins", found.coins.values > 0,
              found.coins.complete ? fmt::format("each common coin had {} values", found.coins.values)
                                   : fmt::format("only {} of the combinations of common coins", found.coins.searches));
  scope.limit("liveness", !found.liveness.incomplete.empty(),
              "infinite runs not checked: " + found.liveness.incomplete);
  scope.limit("checkpoint", options.has_old_crashes && options.crashes > 0,
              "the adopted search has no crashes within sends");
  return scope;
}

}  // namespace parley::cli
