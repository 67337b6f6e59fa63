// Charts: the results of a sweep, one for each metric of single runs against what was swept, and tables of
// studies.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

namespace parley::cli {

// A section of a page for a result that has `points`; empty for others. Each metric that varies is plotted
// as sweep_layout.hpp decides; the others share a table.
std::string sweep_section(const nlohmann::json& result);

// One chart a plotted column of a study's table (verbs/sweep/tables.hpp). Throws json::exception where it is no
// such table.
std::string table_charts(const nlohmann::json& table);

}  // namespace parley::cli
