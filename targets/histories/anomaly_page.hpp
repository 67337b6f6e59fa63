// Draws anomalies of transactions. A cycle is a column of transactions with an arrow and its reason below each, and the
// last arrow leads back to the top. It is made of boxes, so that long transactions wrap on a phone.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace parley::targets {

// Sections for page_html(). `anomalies` is from txn::anomalies_to_json().
std::string anomalies_html(const nlohmann::json& anomalies);

}  // namespace parley::targets
