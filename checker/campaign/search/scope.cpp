#include "checker/campaign/search/scope.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/campaign/monitors/busy_loop.hpp"
#include "checker/campaign/monitors/declared_bounds.hpp"
#include "checker/campaign/monitors/healing.hpp"
#include "checker/campaign/monitors/settling.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/search/brief_runs.hpp"
#include "protocols/core/print.hpp"

namespace parley::faults::campaign {
namespace {

void add_process_faults(const CampaignInstance& instance, world::Scope& scope) {
  const SwarmSpace& space = instance.space;
  const CampaignOptions& options = space.options;
  std::vector<std::string_view> strategies;
  strategies.reserve(space.strategies.size());
  for (const std::size_t index : space.strategies) strategies.push_back(strategy_names()[index]);
  if (std::ranges::count(options.strategies, LostFolder::kName) > 0) strategies.push_back(LostFolder::kName);
  const bool stops = std::erase(strategies, Crash::kName) > 0;
  const bool is_any = options.strategies.empty() && space.stands_liars;
  const std::uint64_t faulty = options.plan || options.opening ? 0 : options.faulty;
  const std::string servers =
      fmt::format("up to {} of {}", faulty, space.stake.empty() ? fmt::format("{} servers", space.n) : "the stake");
  if (options.opening) {
    scope.on.push_back({"plan", "the scenario's faulty processes, if any"});
    scope.off.push_back({"byzantine", "other Byzantine processes"});
  } else if (options.plan && !discounted(*options.plan, true).empty()) {
    scope.on.push_back({"plan", "the given faulty processes"});
  } else if (faulty > 0 && !is_any && !strategies.empty()) {
    scope.on.push_back({"strategies", fmt::format("{} at {}", fmt::join(strategies, ", "), servers)});
    scope.off.push_back({"byzantine", "other Byzantine behaviour"});
  } else {
    scope.fault("byzantine", faulty > 0 && is_any, servers + " Byzantine", "Byzantine servers");
  }
  const bool ignores = !is_any && !instance.config.table().facts.is_uniform;
  scope.fault("stops", faulty > 0 && stops,
              is_any ? "crashes for good"
                     : fmt::format("crashes for good of {}{}", servers, ignores ? ", whose outputs are ignored" : ""),
              "crashes for good");
  scope.fault("restarts", options.restarts > 0, fmt::format("restarts, up to {} per run", options.restarts),
              "restarts");
  if (space.processes > space.n && !options.opening)
    scope.fault("byzantine_clients", options.faulty_clients > 0, "Byzantine clients", "Byzantine clients");
  ProcessSet trusted = ProcessSet::first(options.faulty_processes.empty() ? 0 : space.n);
  for (const ProcessId id : options.faulty_processes) trusted.erase(id);
  scope.limit("fallible", faulty > 0 && !trusted.empty(), fmt::format("{} cannot be faulty", to_text(trusted)));
}

// The enumeration draws none of the faults that the experiment allows.
void add_twins(const CampaignOptions& options, world::Scope& scope) {
  scope.on = {{"strategies", "twins at one server"},
              {"delays", fmt::format("partitions in {} phases", options.twins_scenes)}};
  scope.off = {{"byzantine", "other Byzantine behaviour"},
               {"stops", "crashes for good"},
               {"restarts", "restarts"},
               {"duplication", "duplication"}};
  scope.limit("twins", true, "only the schedules of attack/twins_scenes");
}

// What no number of runs would cover.
void add_fixed_limits(const SwarmSpace& space, const Coverage& coverage, world::Scope& scope) {
  scope.limit("opening", space.options.opening != nullptr, "every run begins with the scenario");
  scope.limit(
      "alphabet", coverage.strategy_runs[StrategySpec(Craft{}).index()] > 0,
      "Byzantine values are small, extreme or close to true ones, lists grow little, and strings to 4,096 bytes");
  const std::uint64_t offset = fault_model_of(space).clock_offset;
  std::string clocks =
      offset == 0 ? "all clocks start equal" : fmt::format("clocks start up to {} ticks apart", offset);
  if (space.options.reboots && coverage.restarts > 0) clocks += ", and a process's odd restarts set its clock to 0";
  scope.limit("clocks", coverage.clock_readings > 0, clocks);
}

void add_brief_runs(const SwarmSpace& space, const Coverage& coverage, world::Scope& scope) {
  const std::optional<std::uint32_t> steps = brief_steps(space, std::max<std::uint64_t>(coverage.runs, 1) - 1);
  scope.limit("brief_runs", steps && space.options.twins_scenes == 0,
              fmt::format("all runs were brief: no drawn parameters, and faults for about {} steps; raise --effort",
                          steps.value_or(0)));
}

void add_progress_limits(const CampaignInstance& instance, const Coverage& coverage, world::Scope& scope) {
  const ProtocolTable& table = instance.config.table();
  bool recurs = false;
  for (std::size_t index = 0; index < table.facts.properties.size(); ++index)
    recurs |= instance.judged.contains(index) &&
              bounds_of(table.facts.properties[index], instance.space.options).again_within.has_value();
  scope.limit("any_output", recurs && table.tested_by == nullptr,
              "any output counts as progress for again_within, because the monitor has no tested_by");
  const std::uint64_t unit = healthy_unit(instance.space, fault_model_of(instance.space));
  scope.limit("settling", !eventually_always_among(table.facts.properties, instance.judged).empty(),
              fmt::format("an eventually always property counts as settled after {} to {} steps without a relapse",
                          calm_steps_of_run(unit, 1), most_calm_steps(unit, coverage.runs)));
}

void add_network_faults(const SwarmSpace& space, const FaultModel& model, world::Scope& scope) {
  const std::string from = model.gst == 0 ? "" : fmt::format(" from tick {} on", model.gst / kTick);
  scope.fault("delays", !model.lockstep,
              model.delta ? fmt::format("delays of up to {} ticks{}", *model.delta / kTick, from) : "unbounded delays",
              "delays (max_steps selects lockstep rounds)");
  scope.fault("reordering", !model.fifo && !model.lockstep, "reordering", "reordering");
  scope.fault("loss", model.loses, "loss", "loss");
  scope.fault("duplication", model.duplicates, "duplication", "duplication");
  if (space.has_timers) scope.fault("early_timers", !model.timed, "timers at any time", "early and late timers");
  if (model.timed || model.drift > 0)
    scope.fault("drift", model.drift > 0, fmt::format("steady clock drift of {}", model.drift), "clock drift");
  scope.off.push_back({"late_starts", "late starts"});
}

void add_extensions(const CampaignInstance& instance, const FaultModel& model, const Coverage& coverage,
                    world::Scope& scope) {
  if (model.timed)
    scope.fault("pauses", model.pause > 0, fmt::format("pauses of up to {} ticks per process", model.pause / kTick),
                "pauses");
  if (instance.space.stands_liars && instance.space.options.faulty > 0)
    scope.fault("adaptive_corruption", model.corrupts, "adaptive corruption", "adaptive corruption");
  // The rehearsal that tells secret digests from others ends at such a check (moves/foresight.hpp).
  scope.limit("sealed_digests", instance.config.table().seal_altered != nullptr && instance.space.options.faulty > 0,
              "no digest is fitted that a receiver compares only after a check with its secret");
  scope.limit("gossip", model.gossips, "gossip takes broadcasts and Byzantine messages to all servers or to none");
  const std::span<const PropertyInfo> properties = instance.config.table().facts.properties;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (properties[index].name == instance.space.options.extensions.corrupt_after)
      scope.limit("corrupt_after", true,
                  fmt::format("nobody is faulty before {}, which held in {} runs, and livelocks are not sought",
                              properties[index].name, coverage.witnessed[index]));
}

void add_reached(const CampaignInstance& instance, const FaultModel& model, const Coverage& coverage,
                 world::Scope& scope) {
  const SwarmSpace& space = instance.space;
  const bool has_timers = coverage.timers > 0;
  scope.limit("steps", has_timers || coverage.longest_run >= model.most_steps,
              fmt::format("faults in the first {} steps, and runs of up to {}", coverage.longest_faulty_phase,
                          coverage.longest_run));
  scope.limit(
      "delay",
      model.timed && has_timers && coverage.deliveries > 0 && coverage.longest_delay < model.delta.value_or(kNever),
      fmt::format("delays reached {} ticks", coverage.longest_delay / kTick));
  scope.limit("outage", model.timed && has_timers && coverage.restarts > 0,
              fmt::format("outages reached {} ticks", coverage.longest_outage / kTick));
  scope.limit("ticks", model.timed && coverage.longest_timer > coverage.latest_tick,
              fmt::format("no run lasted as long as a timer of {} ticks", coverage.longest_timer));
  scope.limit("timer", model.timed && coverage.longest_timer > kLongestWait, "longer timers fire after 2^46 ticks");
  const bool has_liveness = always_among(instance.config.table().facts.properties, instance.judged) != instance.judged;
  scope.limit("healthy_delay", has_liveness && has_timers && !space.options.delta && !model.lockstep,
              fmt::format("healthy messages take one tick without network/synchrony{}",
                          slows_busy_loops(space, model) ? ", or more in a busy loop" : ""));
  scope.limit("skipped_time", coverage.skipping_runs > 0,
              fmt::format("{} runs skipped an idle loop, and checked no safety after it", coverage.skipping_runs));
  scope.limit("workload", coverage.serving_runs > 0,
              fmt::format("{} runs ended with operations unanswered", coverage.serving_runs));
  scope.limit("undecided", coverage.undecided_runs > 0, fmt::format("{} runs undecided", coverage.undecided_runs));
  scope.limit("flood", coverage.omitted > 0, "floods of Byzantine messages were cut short");
  scope.limit("longest_flood", coverage.endless_floods > 0,
              "memory was still growing at the end of a flood (attack/odds/lies/longest_flood)");
}

}  // namespace

world::Scope scope_of(const CampaignInstance& instance, const Coverage& coverage) {
  constexpr std::uint32_t kDistinctIds = 64;  // Barrier
  const SwarmSpace& space = instance.space;
  const FaultModel model = fault_model_of(space);
  world::Scope scope;
  if (space.options.twins_scenes > 0) {
    add_twins(space.options, scope);
  } else {
    add_process_faults(instance, scope);
    add_network_faults(space, model, scope);
  }
  add_extensions(instance, model, coverage, scope);
  add_fixed_limits(space, coverage, scope);
  add_progress_limits(instance, coverage, scope);
  add_brief_runs(space, coverage, scope);
  if (const auto steps = short_steps(instance.config.table(), instance.space, 0))
    scope.limit(
        "short_runs", coverage.longest_run >= *steps,
        fmt::format("most runs were short, at first {} steps of faults; set attack/max_steps to change that", *steps));
  add_reached(instance, model, coverage, scope);
  scope.limit("odds", space.options.odds != nullptr, "attack/odds or attack/without has changed the search");
  scope.limit("partitions", space.processes > kDistinctIds, "partitions treat ids alike modulo 64");
  return scope;
}

void update_reached(const CampaignInstance& instance, const Coverage& coverage, world::Scope& scope) {
  world::Scope reached;
  add_reached(instance, fault_model_of(instance.space), coverage, reached);
  for (world::Scope::Item& item : reached.limits) {
    const auto old = std::ranges::find(scope.limits, item.name, &world::Scope::Item::name);
    old == scope.limits.end() ? scope.limits.push_back(std::move(item)) : void(*old = std::move(item));
  }
}

}  // namespace parley::faults::campaign
