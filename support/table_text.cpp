#include "support/table_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>

#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::support {
namespace {

// Where a field such as networkx's node (0, 1) closes; 0 if `text` begins with no tuple.
std::size_t tuple_end(std::string_view text) {
  const std::size_t end = text.starts_with('(') ? text.find_first_of("()", 1) : std::string_view::npos;
  return end != std::string_view::npos && text[end] == ')' ? end : 0;
}

// The previous row's delimiter goes first: a comma-separated field may contain a semicolon.
void find_delimiter(TableRow& row, char previous) {
  constexpr std::string_view kDelimiters = ";\t,| ";
  std::size_t best = kDelimiters.size() - 1;
  bool is_quoted = false;
  bool has_previous = false;
  const std::string_view text = trim(row.text);
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') is_quoted = !is_quoted;
    if (is_quoted || (text[at] >= '0' && text[at] <= '9')) continue;
    at += tuple_end(text.substr(at));
    const std::string_view rest = text.substr(at);
    const bool is_comment = rest.starts_with(" # ") || rest.starts_with("\t# ");
    if (is_comment || rest.starts_with("{'") || rest.starts_with("{\"") || rest == "{}") {
      row.text = {row.text.begin(), rest.begin()};
      break;
    }
    has_previous = has_previous || text[at] == previous;
    best = std::min(best, kDelimiters.find(text[at]));
  }
  row.delimiter = has_previous && previous != ' ' ? previous : kDelimiters[best];
}

// Cells pasted from web pages are padded with no-break spaces.
std::string_view trim_field(std::string_view field) {
  constexpr std::string_view kNoBreakSpace = "\xc2\xa0";
  field = trim(field);
  while (field.starts_with(kNoBreakSpace)) field = trim(field.substr(2));
  while (field.ends_with(kNoBreakSpace)) field = trim(field.substr(0, field.size() - 2));
  return field;
}

}  // namespace

void TableReader::split(TableRow& row) const {
  row.fields.clear();
  for (std::string_view rest = row.text; !rest.empty();) {
    rest.remove_prefix(std::min(rest.find_first_not_of(row.delimiter == '\t' ? " " : " \t"), rest.size()));
    std::size_t close = 0;
    if (rest.starts_with('"')) {
      close = rest.find('"', 1);
      while (close != std::string_view::npos && rest.substr(close + 1).starts_with('"'))
        close = rest.find('"', close + 2);
    }
    const std::size_t end = std::min(rest.find(row.delimiter, std::max(close, tuple_end(rest))), rest.size());
    const std::string_view field = trim_field(rest.substr(0, end));
    if (close != 0 && close != field.size() - 1)
      throw InputError(file_, "line " + std::to_string(line_), "expected a closing quote at the end of the field");
    row.fields.push_back(close == 0 ? field : trim_field(field.substr(1, close - 1)));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  while (!row.fields.empty() && row.fields.back().empty()) row.fields.pop_back();
}

bool TableReader::next(TableRow& row) {
  while (!rest_.empty()) {
    row.text = take_line(rest_);
    row.line = ++line_;
    const std::string_view start = trim(row.text);
    if (start.starts_with('#') || start.starts_with('%') || (line_ == 1 && start.starts_with("sep="))) continue;
    find_delimiter(row, delimiter_);
    delimiter_ = row.delimiter;
    split(row);
    if (row.fields.empty() && start.starts_with('{')) row.fields.push_back(start);  // JSON is not an empty row
    if (!row.fields.empty()) return true;
  }
  return false;
}

std::string folded_label(std::string_view label) {
  std::string folded(label.substr(0, label.find_last_not_of('.') + 1));
  for (char& c : folded)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return folded;
}

std::optional<double> parse_number(std::string_view text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || !std::isfinite(number)) return std::nullopt;
  return number;
}

}  // namespace parley::support
