#include "targets/foreign/real_time/nemesis.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::foreign {
namespace {

// In the order of FaultKind.
constexpr std::array<std::string_view, 5> kTimedFaults{"partition", "pause", "kill", "delay", "twins"};

// One node or half of them; never all of two or more.
ProcessSet draw_side(const Instance& instance, FaultKind kind, Rng& rng) {
  const bool is_of_twin = kind == FaultKind::kTwins;
  const std::uint32_t candidates = is_of_twin ? instance.correct_nodes() : instance.roster.nodes;
  const std::uint32_t size = rng.below(2) == 0 ? 1 : std::max(candidates / 2, 1U);
  ProcessSet side;
  while (side.size() < size) {
    const auto drawn = static_cast<std::uint32_t>(rng.below(candidates));
    side.insert({is_of_twin ? instance.correct_node(drawn) : drawn});
  }
  return side;
}

// Empty for a partition into two sides.
std::vector<std::uint32_t> draw_ring(const Instance& instance, Rng& rng) {
  const bool is_only_kind = std::ranges::count(instance.settings.nemesis, "partition") == 0;
  if (instance.roster.nodes < 3 || (!is_only_kind && rng.below(3) != 0)) return {};
  std::vector<std::uint32_t> ring;
  for (std::uint32_t node = 0; node < instance.roster.nodes; ++node)
    ring.insert(ring.begin() + static_cast<std::ptrdiff_t>(rng.below(node + 1)), node);
  return ring;
}

}  // namespace

// In a ring each node reaches a majority, and no two reach the same. Three nodes need one link cut for that.
bool FaultEvent::separates(ProcessId a, ProcessId b) const {
  if (!begins) return false;
  if (ring.empty()) return side.contains(a) != side.contains(b);
  const std::ptrdiff_t size = std::ssize(ring);
  const std::ptrdiff_t apart = std::abs(std::ranges::find(ring, a.value) - std::ranges::find(ring, b.value));
  return (size == 3 ? apart : std::min(apart, size - apart)) > (size / 2 + 1) / 2;
}

std::vector<FaultEvent> plan_faults(const Instance& instance, Rng rng) {
  constexpr std::size_t kMaxEvents = 100'000;  // of one kind
  const Microseconds end = microseconds_of(instance.settings.time_limit);
  const Microseconds interval = std::min(microseconds_of(instance.settings.nemesis_interval), end / 2);
  const auto period = [&] { return interval / 2 + rng.below(interval); };
  std::vector<FaultEvent> events;
  for (std::size_t index = 0; index < kTimedFaults.size(); ++index) {
    if (!instance.has_fault(kTimedFaults[index])) continue;
    const auto kind = static_cast<FaultKind>(index);
    for (Microseconds at = period() / 2; at < end && events.size() < (index + 1) * kMaxEvents; at += period()) {
      const ProcessId node{static_cast<std::uint32_t>(rng.below(instance.roster.nodes))};
      FaultEvent event{at, kind, true, node, draw_side(instance, kind, rng)};
      if (kind == FaultKind::kPartition) event.ring = draw_ring(instance, rng);
      events.push_back(event);
      event.at = at = std::min(at + period(), end);
      event.begins = false;
      events.push_back(event);
    }
  }
  std::ranges::stable_sort(events, {}, &FaultEvent::at);
  return events;
}

std::string describe(const FaultEvent& event, const Roster& roster) {
  std::vector<std::string> names;
  const auto add = [&](ProcessId id) { names.push_back(roster.node_name(id.value)); };
  for (const std::uint32_t node : event.ring) add({node});
  if (event.ring.empty())
    event.kind == FaultKind::kPartition || event.kind == FaultKind::kTwins ? event.side.for_each(add) : add(event.node);
  return fmt::format("{} {}: {}{}", kTimedFaults[static_cast<std::size_t>(event.kind)],
                     event.begins ? "begins" : "ends", event.ring.empty() ? "" : "majorities ring ",
                     fmt::join(names, ", "));
}

}  // namespace parley::foreign
