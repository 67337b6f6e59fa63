// The problem of approximate consensus (D. Dolev, N. Lynch, S. Pinter, E. Stark, W. Weihl, "Reaching approximate
// agreement in the presence of faults", JACM 33, 1986): decisions of correct processes are close to each other, and
// within the range of what correct processes proposed. With a distance of 0 and two values it is consensus.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/core/ids.hpp"
#include "protocols/core/problems/consensus.hpp"
#include "protocols/core/problems/judged.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct ApproximateConsensus {
  static constexpr std::size_t kAgreement = 0;
  static constexpr std::size_t kValidity = 1;
  static constexpr std::size_t kDecision = 2;
  static constexpr std::size_t kTermination = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways,
                   "no two correct processes decide values further apart than allowed, and none decides twice"},
      PropertyInfo{"validity", PropertyKind::kAlways,
                   "every decision lies in the range of the correct processes' inputs"},
      PropertyInfo{"decision", PropertyKind::kSometimes, "some correct process decides"},
      PropertyInfo{"termination", PropertyKind::kEventually, "every correct process decides"},
  };

  ProcessSet correct;
  std::uint64_t least_input = 0;  // of correct processes
  std::uint64_t greatest_input = 0;
  std::uint64_t distance = 0;  // allowed between decisions
  ProcessSet decided;
  std::optional<std::pair<std::uint64_t, std::uint64_t>> range;  // of decisions
  PropertySet violations;

  void observe(ProcessId who, const ValueDecided& output) {
    if (!is_judged(correct, who)) return;
    const std::uint64_t value = output.value;
    if (!decided.insert(who)) violations.insert(kAgreement);
    if (value < least_input || value > greatest_input) violations.insert(kValidity);
    range = range ? std::pair(std::min(range->first, value), std::max(range->second, value)) : std::pair(value, value);
    if (range->second - range->first > distance) violations.insert(kAgreement);
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return range ? PropertySet::of(kDecision) : PropertySet{}; }
  PropertySet unfulfilled() const {
    PropertySet open;
    correct.for_each([&](ProcessId id) {
      if (!decided.contains(id)) open.insert(kTermination);
    });
    return open;
  }

  // `spread`: between the least and the greatest decision.
  std::array<std::pair<std::string_view, double>, 1> measures() const {
    return {{{"spread", range ? static_cast<double>(range->second - range->first) : 0.0}}};
  }
};

}  // namespace parley::problems
