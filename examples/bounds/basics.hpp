// What the protocols of this folder share: one monitor, and the members that a protocol does not need.
#pragma once

#include <set>

#include "protocols/core/process.hpp"

namespace parley::bounds {

struct Decided {
  std::uint64_t value = 0;
};

// If `kCountsCrashed`, the properties are uniform: a decision counts although its process crashes later.
template <bool kCountsCrashed>
struct Decisions {
  static constexpr bool kUniform = kCountsCrashed;
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "at most k values are decided, and usually k is 1"},
      PropertyInfo{"order", PropertyKind::kAlways, "no value is less than an earlier one"},
      PropertyInfo{"termination", PropertyKind::kEventually, "every correct process decides"},
      PropertyInfo{"totality", PropertyKind::kEventually, "if one process decides, every correct one does"}};

  ProcessSet undecided;
  std::uint32_t k = 1;
  std::set<std::uint64_t> values = {};
  bool has_fallen = false;

  void observe(ProcessId who, const Decided& decided) {
    undecided.erase(who);
    values.insert(decided.value);
    has_fallen |= decided.value < *values.rbegin();
  }
  PropertySet broken() const { return PropertySet::of_if(values.size() > k, 0) | PropertySet::of_if(has_fallen, 1); }
  static PropertySet witnessed() { return {}; }
  PropertySet unfulfilled() const {
    return undecided.empty() ? PropertySet{} : PropertySet::of(2) | PropertySet::of_if(!values.empty(), 3);
  }
};

template <bool kCountsCrashed = false>
struct Basics {
  using Timer = NoTimer;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = Decided;
  using Problem = Decisions<kCountsCrashed>;

  static void on_timer(const auto& /*config*/, auto& /*state*/, const auto& /*timer*/, auto& /*context*/) {}
  static std::optional<ConfigProblem> validate(const auto& /*config*/) { return std::nullopt; }
  static Problem problem(const auto& /*config*/, const ProcessSet& correct) { return {correct}; }
};

}  // namespace parley::bounds
