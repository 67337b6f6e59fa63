// Rows of CSV and similar text, whatever the delimiter. Fields are views of the text and do not span lines.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace parley::support {

struct TableRow {
  std::size_t line = 0;
  std::string_view text;                 // without a trailing comment or {attributes}
  char delimiter = ' ';                  // semicolon, tab, comma, | or blank
  std::vector<std::string_view> fields;  // without quotes, surrounding blanks and trailing empty fields
};

class TableReader {
 public:
  TableReader(std::string_view text, std::string_view file) : rest_(text), file_(file) {}

  // Skips empty rows, comments (# or %) and a spreadsheet's "sep=" line. False at the end.
  // Throws InputError for a misplaced quote.
  bool next(TableRow& row);

 private:
  void split(TableRow& row) const;

  std::string_view rest_;
  std::string_view file_;
  std::size_t line_ = 0;
  char delimiter_ = ' ';
};

// In ASCII lower case, without trailing periods.
std::string folded_label(std::string_view label);

// The finite number that is all of `text`.
std::optional<double> parse_number(std::string_view text);

}  // namespace parley::support
