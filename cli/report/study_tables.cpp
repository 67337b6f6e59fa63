#include "cli/report/study_tables.hpp"

#include <fmt/format.h>

#include "cli/report/plot.hpp"
#include "explain/views/html.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::cli {
namespace {

std::string table_cell(const nlohmann::json& cell) {
  if (cell.is_string()) return "<td>" + explain::escape_html(cell.get<std::string>()) + "</td>";
  return "<td class=\"number\">" + (cell.is_number() ? verbs::table_number(cell.get<double>()) : "") + "</td>";
}

std::string table_html(const nlohmann::json& table) {
  constexpr std::size_t kMostRows = 500;  // files have all
  std::string html = "<div class=scroll><table><thead><tr>";
  for (const nlohmann::json& column : table.at("columns"))
    html += "<th>" + explain::escape_html(column.get<std::string>()) + "</th>";
  html += "</tr></thead><tbody>\n";
  std::size_t shown = 0;
  for (const nlohmann::json& row : table.at("rows")) {
    if (shown++ == kMostRows) break;
    html += "<tr>";
    for (const nlohmann::json& cell : row) html += table_cell(cell);
    html += "</tr>\n";
  }
  html += "</tbody></table></div>\n";
  const std::size_t rows = table.at("rows").size();
  if (rows > kMostRows) html += fmt::format("<p class=dim>and {} more rows</p>\n", rows - kMostRows);
  return html;
}

}  // namespace

std::string table_sections(const nlohmann::json& result) try {
  const auto tables = result.find("tables");
  if (tables == result.end()) return "";
  std::string html;
  for (const nlohmann::json& table : *tables) {
    html += fmt::format("<h2>{}</h2>\n", explain::escape_html(table.at("caption").get<std::string>()));
    if (table.contains("drawn_over")) html += table_charts(table);
    html += table_html(table);
  }
  return html;
} catch (const nlohmann::json::exception&) {  // a file of somebody else's
  return "<p class=dim>Its tables are none of a study.</p>\n";
}

}  // namespace parley::cli
