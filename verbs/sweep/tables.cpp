#include "verbs/sweep/tables.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

namespace parley::verbs {

namespace {

using nlohmann::json;

constexpr std::size_t kMostTableLines = 60;  // on the terminal; files have all

std::string cell_text(const StudyCell& cell) {
  if (const std::string* text = std::get_if<std::string>(&cell)) return *text;
  if (const std::uint64_t* whole = std::get_if<std::uint64_t>(&cell)) return std::to_string(*whole);
  return table_number(std::get<double>(cell));
}

}  // namespace

std::vector<std::string> to_table_lines(const StudyTable& table) {
  std::vector<std::size_t> widths;
  for (const std::string& column : table.columns) widths.push_back(column.size());
  for (const std::vector<StudyCell>& row : table.rows)
    for (std::size_t index = 0; index < std::min(row.size(), widths.size()); ++index)
      widths[index] = std::max(widths[index], cell_text(row[index]).size());
  std::vector<std::string> lines{table.caption};
  std::string& head = lines.emplace_back();
  for (std::size_t index = 0; index < widths.size(); ++index)
    head += fmt::format("  {:<{}}", table.columns[index], widths[index]);
  for (const std::vector<StudyCell>& row : table.rows) {
    if (lines.size() == kMostTableLines + 2) {
      lines.push_back(fmt::format("  and {} more, see {}.csv", table.rows.size() - kMostTableLines, table.name));
      break;
    }
    std::string& line = lines.emplace_back();
    for (std::size_t index = 0; index < std::min(row.size(), widths.size()); ++index)
      line += std::holds_alternative<std::string>(row[index])
                  ? fmt::format("  {:<{}}", cell_text(row[index]), widths[index])
                  : fmt::format("  {:>{}}", cell_text(row[index]), widths[index]);
  }
  return lines;
}

json to_json(const StudyTable& table) {
  json rows = json::array();
  for (const std::vector<StudyCell>& row : table.rows) {
    json cells = json::array();
    for (const StudyCell& cell : row) std::visit([&](const auto& value) { cells.push_back(value); }, cell);
    rows.push_back(std::move(cells));
  }
  json object{{"name", table.name}, {"caption", table.caption}, {"columns", table.columns}, {"rows", std::move(rows)}};
  if (!table.drawn_over.empty())
    object.update({{"drawn_over", table.drawn_over}, {"plotted", table.plotted}, {"line_of", table.line_of}});
  return object;
}

std::string csv_field(const std::string& text) {
  const std::size_t first = text.find_first_not_of(" \n");
  const bool is_formula = first != std::string::npos && first == text.find_first_of("=+-@\t\r");
  const std::string guard = is_formula ? "'" : "";
  if (text.find_first_of(",\"\n\r") == std::string::npos) return guard + text;
  std::string quoted = "\"" + guard;
  for (const char c : text) quoted += c == '"' ? std::string("\"\"") : std::string(1, c);
  return quoted + "\"";
}

std::string to_csv(const StudyTable& table) {
  std::string text;
  for (std::size_t index = 0; index < table.columns.size(); ++index)
    text += (index == 0 ? "" : ",") + csv_field(table.columns[index]);
  text += '\n';
  for (const std::vector<StudyCell>& row : table.rows) {
    for (std::size_t index = 0; index < row.size(); ++index) {
      const double* number = std::get_if<double>(&row[index]);
      text +=
          (index == 0 ? "" : ",") + (number != nullptr ? fmt::format("{}", *number) : csv_field(cell_text(row[index])));
    }
    text += '\n';
  }
  return text;
}

std::string table_number(double value) {
  if (std::abs(value) < 1e15 && value == std::trunc(value)) return fmt::format("{:.0f}", value);
  return fmt::format("{:.6g}", value);
}

}  // namespace parley::verbs
