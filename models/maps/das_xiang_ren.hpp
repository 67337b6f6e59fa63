// The four-step broadcast as instances of models/das_xiang_ren.ta: one projection for each hash that a correct process
// echoed or was ready for. The field table is in coded_broadcast.hpp; echoes that count are those of
// das_xiang_ren::Candidate::echoes that agree on the fragment of the process.
#pragma once

#include <string_view>
#include <vector>

#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "protocols/broadcast/das_xiang_ren/das_xiang_ren.hpp"

namespace parley {

template <>
struct ModelMap<das_xiang_ren::Protocol> {
  static constexpr std::string_view kModels[] = {"DasXiangRen"};

  static std::vector<Projection> projections(const das_xiang_ren::Config& config, const ProcessSet& correct,
                                             const std::vector<StateView<das_xiang_ren::Protocol>>& steps);
};

}  // namespace parley
