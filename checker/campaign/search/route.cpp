#include "checker/campaign/search/route.hpp"

#include <bit>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/monitors/settling.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/drill.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/moves/twins_scenarios.hpp"
#include "checker/campaign/search/brief_runs.hpp"

namespace parley::faults::campaign {
namespace {

// Even reliable links owe nothing to a Byzantine sender, which may have addressed only those whom it has reached.
void withdraw_messages_of_liars(Execution& run) {
  for (std::vector<Packet>* packets : {&run.world.held, &run.world.in_flight})
    run.lose_if(*packets, [&](const Packet& packet) { return run.config().liars.contains({packet.from}); });
}

// The bound on all links, one delay on all, or a mix of extremes and others.
std::vector<Time> draw_delays(Execution& run) {
  const Time most = run.model.healthy_delay;
  const auto any = [&] { return kTick * (1 + run.rng.below(most / kTick)); };
  if (coin(run.rng)) return {most};
  if (coin(run.rng)) return {any()};
  std::vector<Time> delays(std::size_t{run.space().processes} * run.space().processes);
  for (Time& delay : delays) delay = std::array{kTick, most, any()}[run.rng.below(3)];
  return delays;
}

}  // namespace

void begin_leg(Execution& run, std::uint64_t seed, bool is_first, bool watches_probe) {
  run.rng = Rng(seed);
  run.watches_probe = watches_probe;
  if (!is_first) return;
  if (const auto& opening = run.space().options.opening) return opening(run);
  if (try_drill(run)) return;
  Setup setup = draw_setup(run.rng, run.space());
  if (run.model.loses && is_live_with_quorum<Faulty>(run.config()) && run.rng.chance(run.odds.run.only_quorum_heals)) {
    // Servers outside the quorum may stay cut off. As of those that churn, no progress is expected of them.
    ProcessSet core = ProcessSet::first(run.space().n);
    discounted(setup.plan, true).for_each([&](ProcessId id) { core.erase(id); });
    while (core.size() > declared_quorum<Faulty>(run.config())) {
      const ProcessId id{static_cast<std::uint32_t>(run.rng.below(run.space().n))};
      if (core.contains(id)) setup.plan.churned.insert(id);
      core.erase(id);
    }
  }
  run.reset(std::move(setup));
}

void play_scenario(Execution& run, std::uint64_t number) {
  run.rng = Rng::stream(run.space().options.seed, number);
  follow_scenario(run, TwinsScenarios(run.space()).choose(number));
}

// A violation may come after any number of quiet timeouts, so ever fewer runs go on ever longer.
Healing prepare_healing(Execution& run, std::uint64_t number) {
  constexpr std::uint64_t kLingerPerRun = 16;
  const bool is_scenario = run.space().options.twins_scenes > 0;
  run.watches_probe = false;  // the shrinker repeats the healthy phase without it
  Healing healing;
  if (!is_scenario && run.model.loses) {
    const bool loses_all = coin(run.rng);
    const bool loses_some = coin(run.rng);
    run.lose_if(run.world.held, [&](const Packet&) { return loses_all || (loses_some && coin(run.rng)); });
  }
  if (!is_scenario && coin(run.rng)) healing.cut_links = draw_cut_links(run);
  if (run.rng.chance(run.odds.run.linger)) healing.linger = run.model.usual_steps;
  if (std::has_single_bit(number + 1))
    healing.linger = run.model.usual_steps + std::min<std::uint64_t>(kLingerPerRun * number, 1U << 18);
  const bool is_brief = !is_scenario && brief_steps(run.space(), number);
  healing.watches_briefly = !is_scenario && short_steps(run.config().table(), run.space(), number);
  if (is_brief || healing.watches_briefly) healing.linger = 0;
  healing.ends_when_served = run.space().options.ends_when_served || healing.linger == 0;
  const bool has_left = run.world.is_deserted || !run.world.corrupted.empty();
  healing.silences_liars =
      may_draw<Mute>(run.space()) && !run.space().options.plan && (is_brief || has_left || coin(run.rng));
  if (healing.silences_liars && !is_scenario) withdraw_messages_of_liars(run);
  healing.is_short = healing.linger == 0 && !is_scenario && run.space().options.copies_worlds;
  healing.calm_steps = calm_steps_of_run(healthy_unit(run.space(), run.model), number);
  healing.needs_one_answer = is_brief;
  healing.lies = is_scenario || !run.world.taken_over.empty() || (run.world.setup->rewinds && coin(run.rng))
                     ? Lies::kNone
                     : Lies::kFresh;
  if (run.model.healthy_delay > kTick && coin(run.rng)) healing.delays = draw_delays(run);
  return healing;
}

RecordedRun record_route(const CampaignInstance& instance, const ErasedConfig& config, const Route& route,
                         Cutoff* cutoff, Coverage* coverage) {
  RecordedRun recorded;
  auto run = std::make_unique<Execution>(config, instance.space, instance.judged);
  Observers observers{.coverage = coverage, .log = &recorded.log, .cutoff = cutoff};
  run->observe(observers);
  const auto play = [&] {
    if (route.legs.empty()) play_scenario(*run, route.run);
    for (const Leg& leg : route.legs) {
      begin_leg(*run, leg.seed, &leg == &route.legs.front(), leg.watches_probe);
      Moves moves(*run);
      for (std::uint32_t made = 0; made < leg.moves; ++made) moves.next();
    }
    recorded.healing = prepare_healing(*run, route.run);
    recorded.healing.doubted_stalls = route.doubted_stalls;
    recorded.healing.patience = route.patience;
    recorded.ending = heal(*run, recorded.healing);
    if (coverage != nullptr && !run->is_cut_off()) count_ending(*run, recorded.ending);
  };
  recorded.failure = contain(play, run->world.steps);
  if (run->world.setup != nullptr) recorded.setup = *run->world.setup;
  recorded.setup.pauses = recorded.log.pauses;
  // The shrinker has only the messages of a process that was taken over, and must not start it again.
  recorded.healing.silences_liars |= !run->world.taken_over.empty();
  const auto has_read_clock = [](const Activity& activity) { return activity.clock_readings > 0; };
  if (!recorded.failure && std::ranges::none_of(run->world.activity, has_read_clock)) recorded.setup.origins.clear();
  if (!recorded.failure) return recorded;
  check(!recorded.log.items.empty(), "before any step, the protocol " + recorded.failure->text);
  run->record_choices();
  recorded.is_abandoned = run->is_in_a_liars_step();
  discard(run, *recorded.failure);
  return recorded;
}

}  // namespace parley::faults::campaign
