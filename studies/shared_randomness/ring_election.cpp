#include "studies/shared_randomness/ring_election.hpp"

#include <algorithm>
#include <bit>
#include <variant>

#include "protocols/election/ring_election/ring_election.hpp"
#include "studies/common/driver.hpp"

namespace parley::shared_randomness {
namespace {

using RingDriver = studies::Driver<ring_election::Protocol>;

struct RingRun {
  Election election;
  std::uint64_t launches = 0;  // probes on their first hop
};

// Runs the handlers in synchronous rounds. The leader's announcement counts as neither messages nor rounds.
RingRun run_ring(RingDriver& driver) {
  RingRun run;
  Election& election = run.election;
  for (auto round = driver.take_sent(); !round.empty(); round = driver.take_sent()) {
    if (driver.outputs().empty()) ++election.rounds;
    for (const studies::Packet& packet : round) {
      if (!std::holds_alternative<ring_election::Announcement>(driver.message(packet))) ++election.messages;
      if (const auto* probe = std::get_if<ring_election::Probe>(&driver.message(packet))) {
        election.phases = std::max(election.phases, probe->token.phase);
        run.launches += probe->token.hops == 1 ? 1U : 0U;
      }
      driver.deliver(packet);
    }
  }
  election.roles.assign(driver.world().size(), Role::kUndecided);
  for (const auto& [process, learned] : driver.outputs())
    election.roles[process.value] = learned.leads ? Role::kElected : Role::kDefeated;
  election.unfinished = driver.outputs().empty();
  return run;
}

Election elect_by_names(ring_election::Algorithm algorithm, const std::vector<std::uint32_t>& names) {
  const ring_election::Config config{
      .n = static_cast<std::uint32_t>(names.size()), .algorithm = algorithm, .names = ring_election::Names::kDrawn};
  Rng unused(0);
  RingDriver driver(config, unused);
  for (std::uint32_t v = 0; v < config.n; ++v) driver.start(ProcessId{v}, {names[v]});
  Election election = run_ring(driver).election;
  ++election.phases;  // these algorithms count phases from 0
  return election;
}

}  // namespace

Election elect_itai_rodeh(std::uint32_t n, Rng& rng, std::uint32_t most_phases) {
  const ring_election::Config config{
      .n = n, .algorithm = ring_election::Algorithm::kItaiRodeh, .most_phases = std::max(most_phases, 1U)};
  RingDriver driver(config, rng);
  driver.start_all();
  RingRun run = run_ring(driver);
  run.election.random_bits = run.launches * static_cast<std::uint64_t>(std::bit_width(n - 1));
  return run.election;
}

Election elect_chang_roberts(const std::vector<std::uint32_t>& names) {
  return elect_by_names(ring_election::Algorithm::kChangRoberts, names);
}

Election elect_hirschberg_sinclair(const std::vector<std::uint32_t>& names) {
  return elect_by_names(ring_election::Algorithm::kHirschbergSinclair, names);
}

}  // namespace parley::shared_randomness
