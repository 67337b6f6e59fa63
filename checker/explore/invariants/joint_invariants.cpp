#include "checker/explore/invariants/joint_invariants.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "checker/explore/fingerprint.hpp"

namespace parley::explore {

// Independent of the fingerprint, so that all of its bits tell keys apart.
std::size_t PassedCache::place_of(Key key) {
  std::uint64_t hash = 0;
  for (const std::uint32_t word : key) hash = (hash + word) * 0x9e3779b97f4a7c15;
  return static_cast<std::size_t>(hash >> (64 - kBits));
}

bool PassedCache::contains(Key key) const {
  return prints_[place_of(key)].load(std::memory_order_relaxed) == fingerprint(key.data(), key.size());
}

void PassedCache::insert(Key key) {
  prints_[place_of(key)].store(fingerprint(key.data(), key.size()), std::memory_order_relaxed);
}

JointInvariants::JointInvariants(const Machine& machine, std::size_t renamings, Rename rename)
    : machine_(machine),
      invariants_(machine.invariants()),
      slots_(machine.slots()),
      renamings_(renamings),
      rename_(std::move(rename)) {}

PropertySet JointInvariants::violated(const std::uint32_t* locals) const {
  const PassedCache::Key key(locals, slots_);
  if (tuples_.contains(key)) return {};
  PropertySet violated;
  if (!invariants_.of(InvariantScope::kPair).empty())
    for (std::uint32_t one = 0; one < slots_; ++one)
      for (std::uint32_t other = 0; other < one; ++other)
        violated = violated | check_pair({one, locals[one]}, {other, locals[other]});
  for (std::uint32_t renaming = 0; renaming < renamings_; ++renaming) violated = violated | check_all(locals, renaming);
  if (violated.empty()) tuples_.insert(key);
  return violated;
}

PropertySet JointInvariants::check_pair(Placed one, Placed other) const {
  const std::array key{one.slot, one.local, other.slot, other.local};
  if (pairs_.contains(key)) return {};
  PropertySet violated;
  for (std::uint32_t renaming = 0; renaming < renamings_; ++renaming) {
    const void* first = state_of(renamed(renaming, one));
    const void* second = state_of(renamed(renaming, other));
    if (first == nullptr || second == nullptr) break;
    violated = violated | invariants_.violated(InvariantScope::kPair, {.state = first, .other = second}) |
               invariants_.violated(InvariantScope::kPair, {.state = second, .other = first});
  }
  if (violated.empty()) pairs_.insert(key);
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
