// What the campaign tests share.
#pragma once

#include <cstdint>
#include <gtest/gtest.h>
#include <string>

#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "checker/campaign/search/route.hpp"
#include "checker/campaign/shrink/record_trace.hpp"
#include "net/world/replay.hpp"

namespace parley::faults {

inline std::uint64_t counter(const CampaignResult& result, const std::vector<std::uint64_t>& counters,
                             std::string_view property) {
  for (std::size_t index = 0; index < result.properties.size(); ++index)
    if (result.properties[index] == property) return counters[index];
  return 0;
}

// The check below runs P as `As`. Erased is what users run, and compiles once for all protocols.
template <Process P, Process As>
typename As::Config config_as(const typename P::Config& config) {
  if constexpr (std::same_as<As, P>) {
    return config;
  } else {
    return erase_config<P>(config);
  }
}

// The finding's trace happens again in the world, to the same violation.
template <Process P, Process As = Erased>
void expect_replays(const Finding& finding, const typename P::Config& config) {
  const MixedConfig<As> mixed(config_as<P, As>(config), finding.plan);
  const world::ReplayResult replayed = world::replay<Mixed<As>>(finding.trace, mixed);
  EXPECT_TRUE(replayed.agrees()) << "step " << replayed.step << ": " << replayed.explanation;
  EXPECT_EQ(replayed.step, finding.trace.steps.size());
  EXPECT_EQ(finding.trace.violation, finding.property);
}

// Run number `number` from a new world: its moves, and then the healthy phase.
inline campaign::Ending play_run(campaign::Execution& run, std::uint64_t number) {
  campaign::begin_leg(run, Rng::stream(run.space().options.seed, number).next(), true);
  campaign::Moves moves(run);
  for (std::uint64_t made = 0; made < run.model.usual_steps && run.world.active_steps() < run.model.usual_steps; ++made)
    if (!moves.next()) break;
  return campaign::heal(run, campaign::prepare_healing(run, number));
}

inline void expect_same_end(const campaign::Execution& run, const campaign::RunLog& log) {
  const MixedConfig<Erased> mixed(run.config().honest, run.config().plan);
  world::World<Mixed<Erased>> reference(mixed, run.correct());
  for (const Item& item : log.items) {
    std::optional<world::Event<Mixed<Erased>>> event = event_of(reference, item);
    ASSERT_TRUE(event);
    event->choices = item.choices;
    ASSERT_EQ(reference.refusal(*event), world::Refusal::kNone);
    reference.apply(*event);
  }
  for (ProcessId id; id.value < reference.size(); ++id.value) {
    if (run.world.taken_over.contains(id)) continue;  // it went on off the record
    ASSERT_EQ(hash128(reference.local(id).state), hash128(run.world.locals[id.value].state));
    ASSERT_EQ(hash128(reference.local(id).durable), hash128(run.world.locals[id.value].durable));
  }
  ASSERT_EQ(hash128(reference.monitor()), hash128(run.world.monitor));
}

// Every process ends a recorded run in the same state in the campaign's queues and in the world.
template <Process P>
void expect_equals_world(const CampaignOptions& options, const typename P::Config& config, std::uint64_t runs) {
  const std::vector<CampaignInstance> instances = instances_of(options, erase_config<P>(config));
  const CampaignInstance& instance = instances.front();
  for (std::uint64_t number = 0; number < runs && !::testing::Test::HasFatalFailure(); ++number) {
    SCOPED_TRACE(number);
    campaign::RunLog log;
    auto run = std::make_unique<campaign::Execution>(instance.config, instance.space, instance.judged);
    run->observe({.log = &log});
    if (const std::optional<Failure> failure = contain([&] { play_run(*run, number); }, run->world.steps)) {
      EXPECT_TRUE(run->is_in_a_liars_step()) << failure->text;
      discard(run, *failure);
    } else {
      expect_same_end(*run, log);
    }
  }
}

}  // namespace parley::faults
