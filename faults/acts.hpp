// What strategies did in a run. A strategy that changed nothing has tested nothing, and a result must say so.
//
// The messages that enter a strategy are compared with those that leave it, one copy for each receiver. Copies that
// are on both sides cancel. Of the rest, a receiver that lost one and gained one was sent an altered message.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "faults/strategy.hpp"
#include "protocols/core/equal.hpp"

namespace parley::faults {

struct Acts {
  std::uint64_t altered = 0;
  std::uint64_t withheld = 0;  // dropped, or by `delay` sent later
  std::uint64_t added = 0;
  std::uint64_t other = 0;  // steps that it suppressed, cut short or made up, and timers that it changed

  bool is_empty() const { return altered + withheld + added + other == 0; }
  void add(const Acts& more) {
    altered += more.altered;
    withheld += more.withheld;
    added += more.added;
    other += more.other;
  }
};

// By process, and by the strategy's place in its list.
using ActsByStrategy = std::map<std::pair<std::uint32_t, std::uint32_t>, Acts>;

inline void add_acts(const ActsByStrategy& more, ActsByStrategy& all) {
  for (const auto& [strategy, acts] : more) all[strategy].add(acts);
}

template <class P>
void count_changes(const Scene& scene, const std::vector<Outgoing<P>>& before, const std::vector<Outgoing<P>>& after,
                   Acts& acts) {
  const auto is_same = [](const Outgoing<P>& one, const Outgoing<P>& other) {
    return one.to == other.to && equal(one.message, other.message);
  };
  if (std::ranges::equal(before, after, is_same)) return;
  boost::container::small_vector<ProcessSet, 4> lost;
  for (const Outgoing<P>& payload : before) lost.push_back(receivers(scene, payload));
  boost::container::small_vector<ProcessId, 16> gainers;
  for (const Outgoing<P>& payload : after) {
    ProcessSet gained = receivers(scene, payload);
    for (std::size_t at = 0; at < before.size() && !gained.empty(); ++at) {
      if (!equal(before[at].message, payload.message)) continue;
      ProcessSet(lost[at]).for_each([&](ProcessId id) {
        if (!gained.contains(id)) return;
        gained.erase(id);
        lost[at].erase(id);
      });
    }
    gained.for_each([&](ProcessId id) { gainers.push_back(id); });
  }
  for (const ProcessId id : gainers) {
    const auto loser = std::ranges::find_if(lost, [id](const ProcessSet& set) { return set.contains(id); });
    ++(loser == lost.end() ? acts.added : acts.altered);
    if (loser != lost.end()) loser->erase(id);
  }
  for (const ProcessSet& set : lost) acts.withheld += set.size();
}

// The sends among a handler's effects.
template <class P>
std::vector<Outgoing<P>> sends_of(const Effects<P>& effects) {
  std::vector<Outgoing<P>> sends;
  for (const Effect<P>& effect : effects) {
    if (const auto* one = std::get_if<Send<P>>(&effect)) sends.push_back({0, ProcessSet{one->to}, one->message});
    if (const auto* all = std::get_if<Broadcast<P>>(&effect)) sends.push_back({0, std::nullopt, all->message});
    if (const auto* some = std::get_if<Multicast<P>>(&effect)) sends.push_back({0, some->to, some->message});
  }
  return sends;
}

}  // namespace parley::faults
