// The search for the highest rate that a store serves: double it until the store is overloaded, then bisect.
#pragma once

#include <algorithm>
#include <cmath>
#include <optional>

#include "experiment/readers/load_reader.hpp"
#include "experiment/result.hpp"

namespace parley::deploy::hosts {

struct SaturationSearch {
  double served = 0;      // the highest rate that was; 0: none
  double overloaded = 0;  // the lowest; 0: none

  // The rate to try after this one; none when the two are close enough.
  std::optional<double> next(double rate, bool is_overloaded) {
    constexpr double kLeastRate = 8;
    constexpr double kMostRate = 1e7;
    constexpr double kCloseEnough = 1.25;
    (is_overloaded ? overloaded : served) = rate;
    if (overloaded <= 0) return 2 * rate <= kMostRate ? std::optional(2 * rate) : std::nullopt;
    if (overloaded <= std::max(kLeastRate, kCloseEnough * served)) return std::nullopt;
    return std::round((served + overloaded) / 2);
  }
};

// Such a run says nothing about capacity.
bool was_ended_by_violation(const VerbResult& run);
bool is_beyond_capacity(const VerbResult& run);
// REQUIRES: the run is within capacity.
bool has_served(const VerbResult& run, const experiment::LoadSection& load);

// For an element of the member `saturation`.
std::string saturation_line(const nlohmann::json& found);

}  // namespace parley::deploy::hosts
