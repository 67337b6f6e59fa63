#include "checker/explore/invariants/invariant_set.hpp"

#include <bit>
#include <new>

namespace parley::explore {

std::optional<Failure> contain_protocol(FunctionRef<void()> work, double hang_seconds) {
  constexpr std::uint32_t kNoProgress = 0;
  bool out_of_memory = false;
  std::optional<Failure> failure = contain(
      [&] {
        try {
          work();
        } catch (const std::bad_alloc&) {
          out_of_memory = true;
        }
      },
      kNoProgress, hang_seconds);
  if (out_of_memory) throw std::bad_alloc();
  return failure;
}

InvariantSet::InvariantSet(const void* config, std::span<const Invariant> invariants, std::size_t first,
                           PropertySet wanted)
    : config_(config), invariants_(invariants), first_(first), signature_rules_(invariants, first, wanted) {
  for (std::size_t index = 0; index < invariants.size(); ++index)
    if (wanted.contains(first + index))
      by_scope_[static_cast<std::size_t>(invariants[index].scope)].insert(first + index);
}

PropertySet InvariantSet::violated(InvariantScope scope, InvariantInput input) const {
  input.config = config_;
  PropertySet left = of(scope);
  PropertySet violated = left;
  const auto evaluate = [&] {
    while (!left.empty()) {
      const auto property = static_cast<std::size_t>(std::countr_zero(left.bits));
      left.bits &= left.bits - 1;
      if (invariants_[property - first_].holds(input)) violated.bits &= ~PropertySet::of(property).bits;
    }
  };
  while (!left.empty()) contain_protocol(evaluate);
  return violated;
}

}  // namespace parley::explore
