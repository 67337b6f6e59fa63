// The matrix for a terminal and for a page.
#include <algorithm>
#include <fmt/format.h>

#include "cli/report/matrix/verdict_matrix.hpp"
#include "explain/views/html.hpp"

namespace parley::cli {
namespace {

VerdictMatrix::Cell matrix_cell(const VerdictMatrix::Column& column, const std::string& property) {
  const auto found = column.cells.find(property);
  return found == column.cells.end() ? VerdictMatrix::Cell{"dim", "-", "not checked by this engine"} : found->second;
}

std::string in_verdict_colour(const VerdictMatrix::Cell& cell) {
  const std::map<std::string, int> codes{{"holds", 32}, {"violated", 31}, {"unknown", 33}};
  const auto code = codes.find(cell.verdict);
  return code == codes.end() ? cell.text : fmt::format("\033[{}m{}\033[0m", code->second, cell.text);
}

}  // namespace

std::string matrix_text(const VerdictMatrix& matrix, bool has_colour) {
  constexpr std::size_t kColumnWidth = 9;
  std::size_t width = kColumnWidth;
  for (const std::string& property : matrix.properties) width = std::max(width, property.size() + 2);
  std::string text = fmt::format("{:<{}}", "property", width);
  const auto end_line = [&] { text.erase(text.find_last_not_of(' ') + 1) += '\n'; };
  for (const VerdictMatrix::Column& column : matrix.columns) text += fmt::format("{:<{}}", column.verb, kColumnWidth);
  end_line();
  for (const std::string& property : matrix.properties) {
    text += fmt::format("{:<{}}", property, width);
    for (const VerdictMatrix::Column& column : matrix.columns) {
      const VerdictMatrix::Cell cell = matrix_cell(column, property);
      text += has_colour ? in_verdict_colour(cell) : cell.text;
      text.append(kColumnWidth - std::min(cell.text.size(), kColumnWidth - 1), ' ');
    }
    end_line();
  }
  text += "\nWhat each column covers:\n";
  for (const VerdictMatrix::Column& column : matrix.columns)
    text += fmt::format("  {:<{}} {}\n", column.verb, kColumnWidth, column.covers);
  if (!matrix.remarks.empty()) text += '\n';
  for (const std::string& remark : matrix.remarks) text += remark + '\n';
  return text;
}

std::string matrix_html(const VerdictMatrix& matrix) {
  std::string html = "<h2>Properties by engine</h2><div class=scroll><table><thead><tr><th>property</th>";
  for (const VerdictMatrix::Column& column : matrix.columns)
    html += fmt::format("<th scope=col>{}</th>", explain::escape_html(column.verb));
  html += "</tr></thead><tbody>\n";
  for (const std::string& property : matrix.properties) {
    html += fmt::format("<tr><th scope=row>{}</th>", explain::escape_html(property));
    for (const VerdictMatrix::Column& column : matrix.columns) {
      const VerdictMatrix::Cell cell = matrix_cell(column, property);
      html += fmt::format(R"(<td class="{}" title="{}">{}</td>)", explain::escape_html(cell.verdict),
                          explain::escape_html(cell.note), explain::escape_html(cell.text));
    }
    html += "</tr>\n";
  }
  html += "</tbody></table></div>\n<h2>What each column covers</h2><ul>\n";
  for (const VerdictMatrix::Column& column : matrix.columns)
    html +=
        fmt::format("<li><b>{}</b>: {}</li>\n", explain::escape_html(column.verb), explain::escape_html(column.covers));
  html += "</ul>\n";
  for (const std::string& remark : matrix.remarks)
    html += fmt::format("<p class=dim>{}</p>\n", explain::escape_html(remark));
  return html;
}

}  // namespace parley::cli
