// The source lines and suspects of an explanation, for the terminal, the JSON result and the viewer.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "explain/code_report.hpp"

namespace parley::explain {

void add_code_lines(const explain::CodeReport& code, std::vector<std::string>& lines);

// These add members to an object. viewer_source.js reads them.
void add_suspects(const explain::CodeReport& code, nlohmann::json& explanation);
void add_sources(const explain::CodeReport& code, nlohmann::json& page);
void add_step_code(const explain::CodeReport& code, std::size_t step, nlohmann::json& item);

}  // namespace parley::explain
