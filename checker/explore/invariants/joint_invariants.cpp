#include "checker/explore/invariants/joint_invariants.hpp"

#include <algorithm>
#include <utility>

#include "checker/explore/fingerprint.hpp"

namespace parley::explore {

namespace {

constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;

}  // namespace

JointInvariants::JointInvariants(const Machine& machine, std::size_t renamings, Rename rename)
    : machine_(machine),
      invariants_(machine.invariants()),
      slots_(machine.slots()),
      renamings_(renamings),
      rename_(std::move(rename)) {}

// The place of a tuple is independent of its fingerprint, so a lookup errs with probability 2^-64.
PropertySet JointInvariants::violated(const std::uint32_t* locals) const {
  if (invariants_.of(InvariantScope::kAll).empty()) return check_pairs(locals);
  std::uint64_t hash = 0;
  for (std::uint32_t slot = 0; slot < slots_; ++slot) hash = (hash + locals[slot]) * kGoldenRatio;
  const std::uint64_t print = fingerprint(locals, slots_);
  if (tuples_.contains(hash >> 48, print)) return {};
  PropertySet violated = check_pairs(locals);
  for (std::uint32_t renaming = 0; renaming < renamings_; ++renaming) violated = violated | check_all(locals, renaming);
  if (violated.empty()) tuples_.insert(hash >> 48, print);
  return violated;
}

// Runs for every new state. Tags are exact, and local values that were numbered together share cache lines.
PropertySet JointInvariants::check_pairs(const std::uint32_t* locals) const {
  PropertySet violated;
  if (invariants_.of(InvariantScope::kPair).empty()) return violated;
  const std::uint64_t slots = slots_;
  for (std::uint32_t one = 1; one < slots; ++one) {
    const std::uint64_t high = locals[one] * slots + one;
    for (std::uint32_t other = 0; other < one; ++other) {
      const std::uint64_t low = locals[other] * slots + other;
      const std::uint64_t tag = (high << 32) | low;
      const std::uint64_t hash = (((high * slots + other) * kGoldenRatio) >> 48) + locals[other];
      const bool fits = ((high | low) >> 32) == 0;
      if (fits && pairs_.contains(hash, tag)) [[likely]]
        continue;
      const PropertySet by_pair = check_pair({one, locals[one]}, {other, locals[other]});
      if (fits && by_pair.empty()) pairs_.insert(hash, tag);
      violated = violated | by_pair;
    }
  }
  return violated;
}

PropertySet JointInvariants::check_pair(Placed one, Placed other) const {
  PropertySet violated;
  for (std::uint32_t renaming = 0; renaming < renamings_; ++renaming) {
    const void* first = state_of(renamed(renaming, one));
    const void* second = state_of(renamed(renaming, other));
    if (first == nullptr || second == nullptr) break;
    violated = violated | invariants_.violated(InvariantScope::kPair, {.state = first, .other = second}) |
               invariants_.violated(InvariantScope::kPair, {.state = second, .other = first});
  }
  return violated;
}

PropertySet JointInvariants::check_all(const std::uint32_t* locals, std::uint32_t renaming) const {
  if (invariants_.of(InvariantScope::kAll).empty()) return {};
  std::vector<const void*> states(machine_.processes());
  for (std::uint32_t slot = 0; slot < slots_; ++slot) {
    const Placed placed = renamed(renaming, {slot, locals[slot]});
    states[machine_.identity(placed.slot).value] = state_of(placed);
  }
  if (std::ranges::all_of(states, [](const void* state) { return state == nullptr; })) return {};
  return invariants_.violated(InvariantScope::kAll, {.states = states});
}

}  // namespace parley::explore
