// The problem of colouring a cycle (N. Linial, "Locality in distributed graph algorithms", SIAM Journal on Computing
// 21, 1992): neighbours get different colours; or, with two colours in a round, as few edges as possible have both ends
// in one colour.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/core/ids.hpp"
#include "protocols/core/problems/judged.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct ColourTaken {
  std::uint8_t colour = 0;
};

struct CycleColouring {
  static constexpr std::size_t kProper = 0;
  static constexpr std::size_t kColour = 1;
  static constexpr std::size_t kTermination = 2;
  static constexpr std::array kProperties{
      PropertyInfo{"proper", PropertyKind::kAlways,
                   "every colour is below `colours`, and correct neighbours differ if the ring allows it"},
      PropertyInfo{"colour", PropertyKind::kSometimes, "some correct process takes a colour"},
      PropertyInfo{"termination", PropertyKind::kEventually, "every correct process takes a colour"},
  };

  ProcessSet correct;
  std::uint8_t colours = 3;  // from 0
  bool asks_proper = true;
  PerProcess<std::optional<std::uint8_t>> taken;  // in the order of the cycle
  std::uint32_t done = 0;
  std::uint32_t monochromatic = 0;  // edges
  PropertySet violations;

  void observe(ProcessId who, const ColourTaken& output) {
    if (!is_judged(correct, who)) return;
    if (taken[who]) return;
    taken[who] = output.colour;
    ++done;
    const std::uint32_t n = taken.size();
    for (const std::uint32_t step : {1U, n - 1})
      if (taken[ProcessId{(who.value + step) % n}] == output.colour) ++monochromatic;
    if (output.colour >= colours || (asks_proper && monochromatic > 0)) violations.insert(kProper);
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return done > 0 ? PropertySet::of(kColour) : PropertySet{}; }
  PropertySet unfulfilled() const {
    return done < correct.size() ? PropertySet::of(kTermination) : PropertySet{};
  }

  // `monochromatic`: the share of edges with both ends in one colour.
  std::array<std::pair<std::string_view, double>, 1> measures() const {
    return {{{"monochromatic", static_cast<double>(monochromatic) / taken.size()}}};
  }
};

}  // namespace parley::problems
