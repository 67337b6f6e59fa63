#include "net/sim/latency_file.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>

#include "support/error.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::sim {
namespace {

bool is_missing_cell(std::string_view cell) {
  constexpr std::string_view kMarks[] = {"", "-", "–", "—", "NA", "N/A", "n/a", "NaN", "nan", "null"};
  return std::find(std::begin(kMarks), std::end(kMarks), cell) != std::end(kMarks);
}

std::string_view without_unit(std::string_view cell) {
  return cell.ends_with("ms") ? support::trim(cell.substr(0, cell.size() - 2)) : cell;
}

std::optional<double> cell_number(std::string_view cell) {
  std::string digits(without_unit(cell));
  std::replace(digits.begin(), digits.end(), ',', '.');
  return support::parse_number(digits);
}

bool is_label_cell(std::string_view cell) {
  return !is_missing_cell(cell) && !cell_number(cell);
}

class LatencyReader {
 public:
  explicit LatencyReader(std::string_view file) : file_(file) {}

  LatencyFile read(std::string_view text) {
    support::TableReader reader(text, file_);
    for (support::TableRow row; reader.next(row); rows_.push_back(row))
      if (rows_.size() > kMaxLatencyRegions + kMaxTitleRows || row.fields.size() > kMaxLatencyRegions + 1)
        fail_size(row);
    if (rows_.empty()) throw InputError(file_, "", "expected a latency matrix, found no rows");
    take_header();
    if (rows_.size() > kMaxLatencyRegions) fail_size(rows_.back());
    match_labels();
    const bool lacks_upper = lacks_triangle(true);
    const bool lacks_lower = lacks_triangle(false);
    if (lacks_upper != lacks_lower) result_.warnings.emplace_back("the matrix is triangular; it is read as symmetric");
    for (std::size_t from = 0; from < rows_.size(); ++from) {
      std::vector<double>& latencies = result_.latency.emplace_back();
      for (std::size_t to = 0; to < rows_.size(); ++to)
        latencies.push_back((from < to ? lacks_upper : lacks_lower) ? latency(to, from) : latency(from, to));
    }
    return std::move(result_);
  }

 private:
  static constexpr std::size_t kMaxTitleRows = 5;

  [[noreturn]] void fail(const support::TableRow& row, const std::string& expectation) const {
    throw InputError(file_, "line " + std::to_string(row.line), expectation);
  }

  [[noreturn]] void fail_size(const support::TableRow& row) const {
    fail(row, "expected at most " + std::to_string(kMaxLatencyRegions) + " regions");
  }

  static bool counts_up(const support::TableRow& row, std::size_t first) {
    const double base = cell_number(row.fields[first]) == 0 ? 0 : 1;
    for (std::size_t at = first; at < row.fields.size(); ++at)
      if (cell_number(row.fields[at]) != base + static_cast<double>(at - first)) return false;
    return true;
  }

  // The first row repeats the first column around a corner that is no number. So does that of a symmetric matrix with
  // an empty diagonal, but it does not count up.
  bool has_numeric_labels() const {
    const std::vector<std::string_view>& top = rows_[0].fields;
    if (top.size() < 2 || top.size() != rows_.size() || cell_number(top[0])) return false;
    std::multiset<std::string_view> left;
    for (std::size_t at = 1; at < top.size(); ++at) left.insert(rows_[at].fields[0]);
    if (left != std::multiset<std::string_view>(top.begin() + 1, top.end())) return false;
    const bool has_diagonal = rows_[1].fields.size() > 1 && !is_missing_cell(rows_[1].fields[1]);
    return is_label_cell(top[0]) || has_diagonal || (top.size() > 2 && counts_up(rows_[0], 1));
  }

  // pandas and R number the rows of a table whose columns have names.
  bool has_row_numbers() const {
    if (cell_number(header_.fields[0])) return false;
    const double base = cell_number(rows_[0].fields[0]) == 0 ? 0 : 1;
    for (std::size_t at = 0; at < rows_.size(); ++at)
      if (rows_[at].fields.size() != rows_.size() + 1 ||
          cell_number(rows_[at].fields[0]) != base + static_cast<double>(at))
        return false;
    return true;
  }

  void take_header() {
    std::size_t count = 0;  // of the header and the titles above it
    for (std::size_t at = 0; at + 1 < rows_.size() && at <= kMaxTitleRows; ++at) {
      const std::vector<std::string_view>& fields = rows_[at].fields;
      if (fields.size() > 1 && std::all_of(fields.begin() + 1, fields.end(), is_label_cell)) count = at + 1;
    }
    const bool is_numbered = count == 0 && has_numeric_labels();
    if (is_numbered ||
        (count == 0 && rows_[0].fields.size() + 1 == rows_.size() && rows_.size() > 2 && counts_up(rows_[0], 0)))
      count = 1;
    first_column_ = is_numbered || is_label_cell(rows_.back().fields[0]) ? 1 : 0;
    if (count == 0) return;
    header_ = rows_[count - 1];
    for (const char* title : {"target", "to", "dst", "dest", "destination"})
      if (support::folded_label(header_.fields[1]) == title)
        fail(header_, "expected a matrix with one column per region, found a list of pairs");
    rows_.erase(rows_.begin(), rows_.begin() + static_cast<std::ptrdiff_t>(count));
    if (count > 1) result_.warnings.push_back("the rows above line " + std::to_string(header_.line) + " are ignored");
    const bool has_index = first_column_ == 0 && has_row_numbers();
    if (has_index)
      for (support::TableRow& row : rows_) row.fields.erase(row.fields.begin());
    if ((first_column_ == 1 || has_index) && header_.fields.size() == rows_.size() + 1)
      header_.fields.erase(header_.fields.begin());
    if (header_.fields.size() != rows_.size())
      fail(header_, "expected one column for each of the " + std::to_string(rows_.size()) + " rows below");
  }

  // Published tables do not always list rows and columns in the same order.
  void match_labels() {
    std::unordered_map<std::string, std::size_t> unmatched;
    for (const std::string_view label : header_.fields)
      if (!unmatched.emplace(support::folded_label(label), unmatched.size()).second)
        fail(header_, "expected each region once, found " + std::string(label) + " twice");
    for (const support::TableRow& row : rows_) {
      if (row.fields.size() > first_column_ + rows_.size())
        fail(row, "expected a latency for each of the " + std::to_string(rows_.size()) + " regions, found " +
                      std::to_string(row.fields.size() - first_column_));
      std::size_t column = columns_.size();
      if (first_column_ == 1 && !header_.fields.empty()) {
        const auto match = unmatched.extract(support::folded_label(row.fields[0]));
        if (!match) fail(row, "expected each region of the header once, found " + std::string(row.fields[0]));
        column = match.mapped();
      }
      columns_.push_back(first_column_ + column);
      if (first_column_ == 1) result_.regions.emplace_back(row.fields[0]);
    }
    if (first_column_ == 0) result_.regions = {header_.fields.begin(), header_.fields.end()};
  }

  std::string_view cell(std::size_t from, std::size_t to) const {
    return columns_[to] < rows_[from].fields.size() ? rows_[from].fields[columns_[to]] : "";
  }

  bool lacks_triangle(bool upper) const {
    for (std::size_t high = 0; high < rows_.size(); ++high)
      for (std::size_t low = 0; low < high; ++low)
        if (!is_missing_cell(upper ? cell(low, high) : cell(high, low))) return false;
    return true;
  }

  double latency(std::size_t from, std::size_t to) const {
    const std::string_view text = cell(from, to);
    if (from == to && is_missing_cell(text)) return 0;
    const auto found = [&] {
      return " in column " + std::to_string(columns_[to] + 1) + ", found \"" + std::string(text) + '"';
    };
    const double number = cell_number(text).value_or(-1);
    if (number < 0) fail(rows_[from], "expected a latency of at least 0" + found());
    const std::string_view digits = without_unit(text);
    if (rows_[from].delimiter != ';' && number >= 1 && digits.size() > 4 && digits[digits.size() - 4] == ',')
      fail(rows_[from], "expected a decimal point and no thousands separator" + found());
    return number;
  }

  std::string_view file_;
  support::TableRow header_;
  std::vector<support::TableRow> rows_;
  std::size_t first_column_ = 0;      // 1 if rows begin with a label
  std::vector<std::size_t> columns_;  // by region
  LatencyFile result_;
};

}  // namespace

LatencyFile parse_latency_matrix(std::string_view text, std::string_view file) {
  return LatencyReader(file).read(text);
}

}  // namespace parley::sim
