// What a campaign may spend, and why it ends.
#pragma once

#include <cstdint>
#include <optional>

namespace parley::driver {

enum class Ending : std::uint8_t {
  kRuns,  // these four use up the budget
  kEffort,
  kTime,
  kCpuCap,  // counted effort took far more CPU time than it stands for
  kFinding,
  kUndecided,  // further runs would be as undecided as the first
  kInterrupt,  // these three cut the campaign short
  kMemory,
  kError
};

constexpr bool uses_up_budget(Ending ending) {
  return ending <= Ending::kCpuCap;
}
constexpr bool cuts_short(Ending ending) {
  return ending >= Ending::kInterrupt;
}

struct Spent {
  std::uint64_t runs = 0;
  double effort = 0;
  double seconds = 0;

  Spent operator+(const Spent& other) const {
    return {runs + other.runs, effort + other.effort, seconds + other.seconds};
  }
};

// It is used up when one of its limits is. At least one is given.
struct Budget {
  std::optional<std::uint64_t> runs = {};
  std::optional<double> effort = {};
  std::optional<double> seconds = {};

  // The limit of which the largest share is spent, and that share.
  Ending nearest_limit(const Spent& spent) const;
  double share_of(const Spent& spent) const;
  // What is left, but at most this share of the whole.
  Budget left_after(const Spent& spent, double most_share = 1) const;
};

}  // namespace parley::driver
