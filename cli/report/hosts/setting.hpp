// The part of a report that says what was measured on what.
#pragma once

#include <string>
#include <vector>

#include "verbs/sweep/sweep.hpp"

namespace parley::cli::hosts {

// Hardware and round trips of the `hosts` of a result, and for a load, the payload and links of each curve.
std::string setting_html(const nlohmann::json& hosts, const std::vector<SweepPoint>& points, bool is_load);

}  // namespace parley::cli::hosts
