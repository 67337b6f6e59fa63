// Broadcast by information dispersal as instances of models/avid.ta: one projection for each root that a correct
// process echoed or was ready for. The field table is in coded_broadcast.hpp; echoes of a root are
// avid::Candidate::fragments.
#pragma once

#include <string_view>
#include <vector>

#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "protocols/broadcast/avid/avid.hpp"

namespace parley {

template <>
struct ModelMap<avid::Protocol> {
  static constexpr std::string_view kModels[] = {"Avid"};

  static std::vector<Projection> projections(const avid::Config& config, const ProcessSet& correct,
                                             const std::vector<StateView<avid::Protocol>>& steps);
};

}  // namespace parley
