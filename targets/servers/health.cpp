#include "targets/servers/health.hpp"

#include <algorithm>
#include <bit>

namespace parley::servers {

std::vector<NodeMask> Health::quorums(std::optional<std::uint32_t> size) const {
  const int wanted = size ? static_cast<int>(*size) : std::popcount(members) / 2 + 1;
  std::vector<NodeMask> all;
  for (NodeMask group = members; group != 0; group = (group - 1) & members)
    if (std::popcount(group) == wanted &&
        std::ranges::none_of(impaired, [group](NodeMask part) { return (group & part) == part; }))
      all.push_back(group);
  return all;
}

void Backoff::note_losses(NodeMask link, Time from, Time until) {
  constexpr Time kFirstTimeout = time_of(1);
  constexpr Time kLongestTimeout = time_of(120);
  Spell& spell = spells_[link];
  if (spell.until < from) spell.from = from;
  spell.until = std::max(spell.until, until + std::min(kFirstTimeout + until - spell.from, kLongestTimeout));
}

std::set<NodeMask> Backoff::links_at(Time now) const {
  std::set<NodeMask> links;
  for (const auto& [link, spell] : spells_)
    if (now < spell.until) links.insert(link);
  return links;
}

Time Backoff::left_at(Time now) const {
  Time left = 0;
  for (const auto& [link, spell] : spells_) left = std::max(left, spell.until - now);
  return left;
}

}  // namespace parley::servers
