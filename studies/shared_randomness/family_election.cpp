#include "studies/shared_randomness/family_election.hpp"

#include <bit>
#include <utility>

#include "studies/shared_randomness/covering.hpp"
#include "studies/shared_randomness/view_election.hpp"

namespace parley::shared_randomness {
namespace {

std::vector<std::uint32_t> first_ids(const Sources& bits) {
  std::vector<std::vector<std::uint64_t>> keys;
  for (const std::uint32_t of_node : bits) keys.push_back({of_node});
  return ranks(keys);
}

Role role_of(std::uint32_t id, std::uint64_t known) {
  return static_cast<std::uint32_t>(std::countr_zero(known)) == id ? Role::kElected : Role::kDefeated;
}

}  // namespace

FamilyElection::FamilyElection(const Family& family, Mutant mutant) : family_(family), mutant_(mutant) {
  for (const LabelledNetwork& member : family) longest_ = std::max(longest_, member.network.size());
}

FamilyElection::Judgement FamilyElection::judge(const LabelledNetwork& seen) const {
  Judgement judgement;
  for (const LabelledNetwork& member : family_) {
    const bool same_size = member.network.size() == seen.network.size();
    if (same_size ? judgement.is_member : judgement.is_other) continue;
    if (imitation(member, seen)) (same_size ? judgement.is_member : judgement.is_other) = true;
  }
  return judgement;
}

Election FamilyElection::elect(const Network& network, const Sources& bits, Caution caution) {
  const std::vector<std::uint32_t> ids = refined(network, first_ids(bits), longest_);
  const std::vector<std::uint64_t> known = gossip(network, ids, longest_);
  // All hear of all, so that one judges for all.
  LabelledNetwork seen = quotient({network, bits}, ids);
  auto judged = judgements_.find(seen);
  if (judged == judgements_.end()) {
    const Judgement judgement = judge(seen);
    judged = judgements_.emplace(std::move(seen), judgement).first;
  }
  const bool stops = mutant_ == Mutant::unchecked ||
                     (judged->second.is_member && (caution == Caution::kMonteCarlo || !judged->second.is_other));
  Election election{.phases = 1, .rounds = 2 * std::uint64_t{longest_}};
  for (std::uint32_t v = 0; v < network.size(); ++v)
    election.roles.push_back(stops ? role_of(ids[v], known[v]) : Role::kUndecided);
  return election;
}

Election elect_without_size(const Network& network, const Sources& bits, std::uint32_t patience) {
  constexpr std::uint32_t kFewest = 3;
  Election election{.roles = std::vector<Role>(network.size(), Role::kUndecided), .phases = 1};
  for (std::uint32_t k = kFewest; k <= network.size(); ++k) {
    const std::vector<std::uint32_t> ids = refined(network, first_ids(bits), patience * k);
    const std::vector<std::uint32_t> finer = refine(network, ids);
    const std::vector<std::uint64_t> known = gossip(network, ids, patience * k);
    const std::vector<std::uint64_t> known_finer = gossip(network, finer, patience * k);
    election.rounds += rounds_without_size(k, patience);
    for (std::uint32_t v = 0; v < network.size(); ++v) {
      const auto different = static_cast<std::uint32_t>(std::popcount(known[v]));
      const bool is_stable = std::popcount(known_finer[v]) == std::popcount(known[v]);
      if (election.roles[v] == Role::kUndecided && different == k && is_stable)
        election.roles[v] = role_of(ids[v], known[v]);
    }
    if (std::count(election.roles.begin(), election.roles.end(), Role::kUndecided) == 0) break;
  }
  return election;
}

}  // namespace parley::shared_randomness
