// Cuts off one leader after another, each just as it is about to tell what it alone has learned. The others time out
// and build without that knowledge, and the previous victim returns with its own. Independent partitions seldom do this
// several times in a row, which matters where a campaign has only a few thousand runs.
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/moves/packets.hpp"
#include "checker/campaign/search/brief_runs.hpp"

namespace parley::faults::campaign {
namespace {

// A server that is sending all others a kind of message that nobody else is sending.
std::optional<std::uint32_t> lone_broadcaster(const Execution& run) {
  const std::vector<Packet>& packets = run.world.in_flight;
  std::uint64_t seen = 0;
  for (const Packet& first : packets) {
    if (run.world.partitions[0].stops(first) || (seen & Barrier::bit(first.kind)) != 0) continue;
    seen |= Barrier::bit(first.kind);
    const auto is_of_another = [&](const Packet& any) { return any.kind == first.kind && any.from != first.from; };
    if (first.from < run.space().n && std::ranges::none_of(packets, is_of_another) &&
        std::ranges::count(packets, first.kind, &Packet::kind) + 1 >= run.space().n)
      return first.from;
  }
  return std::nullopt;
}

}  // namespace

void Moves::draw_chase() {
  constexpr std::uint32_t kLongestPeriod = 3;
  const bool is_possible = model_.holds && !model_.timed && run_.space().has_timers;
  if (!is_possible || !short_steps(run_.config().table(), run_.space(), 0) || !rng_.chance(odds_.profile.chase)) return;
  const FaultProfile drawn = std::exchange(profile_, {});
  if (coin(rng_)) profile_.replace = drawn.replace;
  profile_.chase_period = 1 + below32(rng_, kLongestPeriod);
  profile_.chase_in = 1 + below32(rng_, kLongestPeriod);
  is_first_ = true;
}

void Moves::chase_leader() {
  const std::optional<std::uint32_t> leader = lone_broadcaster(run_);
  if (!leader || --profile_.chase_in > 0) return;
  profile_.chase_in = profile_.chase_period;
  world_.partitions = {Barrier{Barrier::bit(*leader), ~Barrier::bit(*leader), true}};
  has_partitioned_ = true;
  batch_.clear();
  move_packets(world_.held, batch_, [&](const Packet& packet) { return !world_.partitions[0].stops(packet); });
  std::ranges::sort(batch_, {}, &Packet::serial);
  for (Packet& packet : batch_) deliver(std::move(packet));
}

}  // namespace parley::faults::campaign
