// A leader that answers reads from its own state: what its clients see is judged by their history alone, which tells a
// read that is stale from one that is merely not in the log. The monitor, with the log for its witness, blames both.
#include <gtest/gtest.h>

#include "checker/campaign/search/search.hpp"
#include "checker/history/clients.hpp"
#include "checker/history/linearizability.hpp"
#include "net/world/world.hpp"
#include "protocols/core/erase.hpp"
#include "tests/checker/mutants/mutation.hpp"
#include "tests/checker/mutants/raft_mutations.hpp"

namespace parley::mutants::of_stale_read {
namespace {

using raft::Protocol;
using M = faults::Mixed<Erased>;

struct Counts {
  std::uint64_t operations = 0;
  std::uint64_t not_linearizable = 0;
  std::uint64_t blamed = 0;  // by the monitor, and linearizable
};

// No safety property is judged, so that a run goes on after the monitor has blamed it.
faults::CampaignOptions partitions_and_losses(std::uint64_t runs) {
  faults::CampaignOptions options;
  options.runs = runs;
  options.network.loss = true;
  options.max_steps = 600;
  for (const PropertyInfo& property : Protocol::Problem::kProperties)
    if (property.kind != PropertyKind::kAlways) options.properties.emplace_back(property.name);
  return options;
}

history::RegisterHistory seen_by_clients(const ErasedConfig& honest, const faults::campaign::RecordedRun& recorded,
                                         PropertySet& broken) {
  const faults::MixedConfig<Erased> config(honest, recorded.setup.plan);
  world::World<M> world(config, M::correct(config));
  history::ClientRecorder recorder;
  std::uint64_t time = 0;
  for (const world::Event<M>& event : recorded.log.recording.events) {
    ++time;
    for (const Effect<M>& effect : world.apply(event))
      if (const auto* emit = std::get_if<Emit<M>>(&effect))
        recorder.observe(event.process, typed<Protocol::Output>(emit->output), time);
  }
  broken = world.monitor().broken();
  return recorder.take();
}

// The search ends once it has seen both kinds of wrong read.
Counts count(const Mutation<Protocol>* mutation, std::uint64_t runs) {
  raft::Config base;
  base.clients = 2;
  base.operations = 3;
  base.calls = 2;
  const faults::CampaignOptions options = partitions_and_losses(runs);
  const ErasedConfig config = erase_config<Mutant<Protocol>>(mutant<Protocol>(base, mutation));
  const std::vector<faults::CampaignInstance> instances = faults::instances_of(options, config);
  Counts counts;
  const auto has_seen_both = [&](const faults::campaign::Route& route, faults::Coverage&) {
    PropertySet broken;
    const history::RegisterHistory seen =
        seen_by_clients(config, faults::campaign::record_route(instances.front(), config, route), broken);
    counts.operations += seen.size();
    if (history::check_linearizability(history::Registers{}, seen).verdict != Verdict::kHolds) {
      ++counts.not_linearizable;
    } else {
      counts.blamed += broken.empty() ? 0U : 1U;
    }
    return counts.not_linearizable > 0 && counts.blamed > 0;
  };
  const auto leave_unexplained = [](const faults::campaign::Route&, faults::Cutoff&) { return faults::Finding{}; };
  faults::campaign::search(options, {instances, leave_unexplained, has_seen_both});
  return counts;
}

TEST(StaleReads, HistoriesOfRaftAreLinearizable) {
  const Counts counts = count(nullptr, 200);
  EXPECT_GT(counts.operations, 600U);
  EXPECT_EQ(counts.not_linearizable, 0U);
  EXPECT_EQ(counts.blamed, 0U);
}

TEST(StaleReads, HistoriesTellWhichLocalReadsAreStale) {
  const auto* const local =
      &*std::find_if(raft_mutations::kMutations.begin(), raft_mutations::kMutations.end(),
                     [](const Mutation<Protocol>& mutation) { return mutation.name == "reads locally"; });
  const Counts counts = count(local, 6'000);
  EXPECT_GT(counts.not_linearizable, 0U);
  EXPECT_GT(counts.blamed, 0U);
}

}  // namespace
}  // namespace parley::mutants::of_stale_read
