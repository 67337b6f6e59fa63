// The tables of a study: for people, for programs and for spreadsheets.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "protocols/core/study.hpp"

namespace parley::verbs {

// The caption, then columns that are as wide as they must be; the last line of a long table says how much is left out.
std::vector<std::string> to_table_lines(const StudyTable& table);

// {"name", "caption", "columns", "rows"} and, where it is drawn, "drawn_over", "plotted", "line_of".
nlohmann::json to_json(const StudyTable& table);

std::string to_csv(const StudyTable& table);

// Text as a CSV field, quoted where needed. Text that a spreadsheet would evaluate gets a leading apostrophe.
std::string csv_field(const std::string& text);

// As a cell shows it to people.
std::string table_number(double value);

}  // namespace parley::verbs
