// Edge lists. The format has no specification, so every doubtful reading is a warning or an error.
#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <unordered_map>

#include "net/sim/graph_file.hpp"
#include "support/error.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::sim {
namespace {

using support::TableRow;

// Data frames and numpy write ids as 3.0 or 3e+00.
std::optional<std::int64_t> numeric_id(std::string_view text) {
  std::int64_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error == std::errc() && end == text.data() + text.size()) return id;
  const std::optional<double> number = support::parse_number(text);
  if (!number || std::abs(*number) > 1e15 || *number != std::floor(*number)) return std::nullopt;
  return static_cast<std::int64_t>(*number);
}

// "FromNodeId" and "from_id" are "from"; "node_1" is "1".
std::string column_role(std::string_view title) {
  std::string role;
  if (title.size() > 40 || numeric_id(title)) return role;
  for (const char c : title)
    if (std::isalnum(static_cast<unsigned char>(c)) != 0) role += static_cast<char>(std::tolower(c));
  for (const std::string_view filler : {"node", "vertex", "name", "pub", "id"})
    if (const std::size_t at = role.find(filler); at != std::string::npos) role.erase(at, filler.size());
  return role;
}

// The columns of source and target, if the row names them.
std::optional<std::array<std::size_t, 2>> named_columns(const TableRow& row) {
  constexpr std::pair<std::string_view, std::string_view> kRoles[] = {{"source", "target"},
                                                                      {"source", "destination"},
                                                                      {"source", "dest"},
                                                                      {"from", "to"},
                                                                      {"src", "dst"},
                                                                      {"src", "dest"},
                                                                      {"origin", "destination"},
                                                                      {"sender", "receiver"},
                                                                      {"start", "end"},
                                                                      {"u", "v"},
                                                                      {"1", "2"}};
  std::vector<std::string> roles(row.fields.size());
  std::transform(row.fields.begin(), row.fields.end(), roles.begin(), column_role);
  const auto column = [&](std::string_view role) {
    return static_cast<std::size_t>(std::find(roles.begin(), roles.end(), role) - roles.begin());
  };
  for (const auto& [source, target] : kRoles)
    if (std::max(column(source), column(target)) < roles.size()) return {{column(source), column(target)}};
  return std::nullopt;
}

// Between numbers, blanks and commas may be mixed and blanks repeated, as in "0\t\t1 0.5".
void split_mixed_separators(TableRow& row) {
  if (row.fields.size() >= 2 && numeric_id(row.fields[0]) && numeric_id(row.fields[1])) return;
  std::vector<std::string_view> fields;
  for (std::string_view rest = support::trim(row.text); !rest.empty();) {
    fields.push_back(rest.substr(0, rest.find_first_of(" \t,")));
    if (fields.size() <= 2 && !numeric_id(fields.back())) return;
    rest = support::trim(rest.substr(fields.back().size()));
    if (rest.starts_with(',')) rest = support::trim(rest.substr(1));
  }
  if (fields.size() >= 2) row.fields = std::move(fields);
}

class EdgeListReader {
 public:
  EdgeListReader(std::string_view text, std::string_view file, std::uint32_t n)
      : rows_(text, file), file_(file), n_(n) {}

  GraphFile read(std::optional<bool> has_header) {
    if (has_header.value_or(true)) skip_header(has_header.has_value());
    support::TableReader rows = rows_;
    for (TableRow row; next_edge(rows, row);) {
      if (row.delimiter == ' ' && header_.empty() && row.fields.size() > 2 && !is_numeric(row) &&
          !support::parse_number(row.fields[2]))
        fail(row.line, "expected two process numbers or names, then at most numbers; put names with spaces in quotes");
      const Edge edge{node_in(row, columns_[0]), node_in(row, columns_[1])};
      graph_.edges.push_back(edge);
      width_ = std::max(width_, row.fields.size());
    }
    if (header_.empty() && width_ > 3) refuse_adjacency_lists();
    if (header_.empty() && width_ == 3) check_third_column();
    if (header_.empty() && !has_header) warn_of_counts();
    graph_.nodes = static_cast<std::uint32_t>(ids_.size());
    if (!renumber_numeric_ids()) {
      warn_of_similar_names();
      if (header_.empty() && !has_header) resolve_doubtful_header();
    }
    if (n_ != 0 && graph_.nodes > n_)
      fail(first_lines_[n_], "expected at most n = " + std::to_string(n_) + " nodes, found " +
                                 std::to_string(graph_.nodes) + "; omit n to take it from the file");
    return std::move(graph_);
  }

 private:
  [[noreturn]] void fail(std::size_t line, const std::string& expectation) const {
    throw InputError(file_, "line " + std::to_string(line), expectation);
  }

  void warn(std::size_t line, const std::string& text) {
    graph_.warnings.push_back("line " + std::to_string(line) + ": " + text);
  }

  // Concatenated files repeat their header.
  bool next_edge(support::TableReader& rows, TableRow& row) const {
    while (rows.next(row)) {
      if (row.fields == header_) continue;
      if (header_.empty() || row.fields.size() != header_.size()) split_mixed_separators(row);
      return true;
    }
    return false;
  }

  template <class Predicate>
  bool all_rows(support::TableReader rows, Predicate predicate) const {
    bool has_row = false;
    for (TableRow row; next_edge(rows, row); has_row = true)
      if (!predicate(row)) return false;
    return has_row;
  }

  static bool is_numeric(const TableRow& row) {
    return row.fields.size() >= 2 && numeric_id(row.fields[0]) && numeric_id(row.fields[1]);
  }

  // A header has known titles that are not also nodes, or it is the text above ids that are all numbers.
  bool is_header(const TableRow& row, const support::TableReader& below) const {
    if (const auto columns = named_columns(row)) {
      const std::array titles{row.fields[(*columns)[0]], row.fields[(*columns)[1]]};
      return all_rows(rows_, [&](const TableRow& other) {
        const auto& fields = other.fields;
        return fields == row.fields || (other.line < row.line && fields.size() != row.fields.size()) ||
               std::find_first_of(fields.begin(), fields.end(), titles.begin(), titles.end()) == fields.end();
      });
    }
    if (row.fields.size() >= 3 && row.fields[0].empty()) return true;  // over a data frame's index
    return row.fields.size() >= 2 && !numeric_id(row.fields[0]) && !numeric_id(row.fields[1]) &&
           all_rows(below, is_numeric);
  }

  void skip_header(bool is_first_row) {
    constexpr int kMaxTitleRows = 5;
    support::TableReader rows = rows_;
    TableRow row;
    for (int above = 0; above <= kMaxTitleRows && next_edge(rows, row); ++above) {
      if (is_first_row || is_header(row, rows)) {
        const bool has_index = row.fields.front().empty();  // a data frame's unnamed first column
        const auto named = named_columns(row);
        columns_ = named.value_or(std::array<std::size_t, 2>{has_index ? 1U : 0U, has_index ? 2U : 1U});
        if (above > 0) warn(row.line, "read as the header; the rows above it are ignored");
        if (!named && row.fields.size() > 2) warn(row.line, "unknown titles; the first two are read as source, target");
        header_ = row.fields;
        rows_ = rows;
        return;
      }
      if (is_numeric(row)) return;
    }
  }

  std::uint32_t node_in(const TableRow& row, std::size_t column) {
    if (column >= row.fields.size() || row.fields[column].empty())
      fail(row.line, "expected two process numbers or names");
    const auto [found, is_new] = indices_.try_emplace(row.fields[column], static_cast<std::uint32_t>(ids_.size()));
    if (is_new) {
      if (ids_.size() == kMaxGraphNodes) fail(row.line, "expected at most " + std::to_string(ids_.size()) + " nodes");
      ids_.push_back(row.fields[column]);
      first_lines_.push_back(row.line);
    }
    return found->second;
  }

  // Reading "0 1 2 3" as one edge would lose two. Attribute columns have one width, and some value that is no node.
  void refuse_adjacency_lists() const {
    std::size_t line = 0;
    bool has_one_width = true;
    bool has_attribute = false;
    support::TableReader rows = rows_;
    for (TableRow row; next_edge(rows, row);) {
      if (line == 0 && row.fields.size() > 3) line = row.line;
      has_one_width = has_one_width && row.fields.size() == width_;
      for (const std::string_view field : row.fields)
        if (!field.empty() && !indices_.contains(field) && numeric_id(field).value_or(n_) >= n_) has_attribute = true;
    }
    if (!has_one_width || !has_attribute)
      fail(line, "expected two nodes and at most a weight; if the rest are attributes, add a header source,target,...");
  }

  // In "e 1 2", "0 -> 1" and "a pp b", one column is the same word throughout, and the third holds the other end.
  void check_third_column() {
    std::size_t line = 0;  // of the first row whose third field is a node
    bool has_one_width = true;
    bool has_attribute = false;
    support::TableReader rows = rows_;
    for (TableRow row; next_edge(rows, row);) {
      has_one_width = has_one_width && row.fields.size() == 3;
      if (row.fields.size() < 3 || row.fields[2].empty()) continue;
      const bool is_node = indices_.contains(row.fields[2]);
      has_attribute = has_attribute || !is_node;
      if (is_node && line == 0) line = row.line;
    }
    if (line == 0) return;
    const std::vector<Edge>& edges = graph_.edges;
    for (const auto end : {&Edge::first, &Edge::second}) {
      const std::uint32_t word = edges.front().*end;
      if (!numeric_id(ids_[word]) && std::ranges::all_of(edges, [&](const Edge& edge) { return edge.*end == word; }))
        fail(line, "expected two nodes first, found " + std::string(ids_[word]) +
                       " in every row; add a header that names the columns source and target");
    }
    if (!has_one_width && !has_attribute) warn(line, "the third field is read as a weight, not as a second neighbour");
  }

  // Some files begin with their numbers of nodes and edges, which look like an edge.
  void warn_of_counts() {
    const std::vector<Edge>& edges = graph_.edges;
    if (edges.size() < 3 || edges[0].first == edges[0].second) return;  // a loop is not used anyway
    if (numeric_id(ids_[edges[0].second]) != static_cast<std::int64_t>(edges.size() - 1)) return;
    std::vector<bool> below(ids_.size());
    for (std::size_t at = 1; at < edges.size(); ++at) below[edges[at].first] = below[edges[at].second] = true;
    if (numeric_id(ids_[edges[0].first]) == std::count(below.begin(), below.end(), true))
      warn(first_lines_[0], "read as an edge; if it counts the nodes and edges, set \"header\": true");
  }

  // False if the ids are names.
  bool renumber_numeric_ids() {
    std::vector<std::int64_t> numbers;
    for (const std::string_view id : ids_)
      if (const auto number = numeric_id(id)) numbers.push_back(*number);
    if (numbers.empty()) return false;
    if (numbers.size() < ids_.size()) {
      const std::string_view name = *std::find_if(ids_.begin(), ids_.end(), [](auto id) { return !numeric_id(id); });
      warn(first_lines_[indices_.at(name)], '"' + std::string(name) + "\" is not a number, so all ids are names");
      return false;
    }
    std::vector<std::int64_t> sorted = numbers;
    std::sort(sorted.begin(), sorted.end());
    sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
    if (sorted.size() < numbers.size()) warn_of_equal_numbers(numbers);
    const std::int64_t base = sorted.back() < n_ ? 0 : 1;
    const bool fits = sorted.front() >= base && sorted.back() < n_ + base;
    for (std::int64_t& number : numbers)
      number = fits ? number - base : std::lower_bound(sorted.begin(), sorted.end(), number) - sorted.begin();
    for (Edge& edge : graph_.edges)
      edge = {static_cast<std::uint32_t>(numbers[edge.first]), static_cast<std::uint32_t>(numbers[edge.second])};
    graph_.nodes = static_cast<std::uint32_t>(*std::max_element(numbers.begin(), numbers.end()) + 1);
    return true;
  }

  // 7 and 7.0 are surely one node, but 7 and 007 may be two codes.
  void warn_of_equal_numbers(const std::vector<std::int64_t>& numbers) {
    std::unordered_map<std::int64_t, std::string_view> seen;
    for (std::size_t at = 0; at < ids_.size(); ++at) {
      if (ids_[at].find_first_not_of("0123456789") != std::string_view::npos) continue;
      if (const auto [first, is_new] = seen.emplace(numbers[at], ids_[at]); !is_new)
        return warn(first_lines_[at], std::string(ids_[at]) + " and " + std::string(first->second) + " are one node");
    }
  }

  void warn_of_similar_names() {
    std::unordered_map<std::string, std::string_view> seen;
    for (std::size_t at = 0; at < ids_.size(); ++at)
      if (const auto [first, is_new] = seen.emplace(support::folded_label(ids_[at]), ids_[at]); !is_new)
        return warn(first_lines_[at], std::string(ids_[at]) + " and " + std::string(first->second) + " are two nodes");
  }

  // A first row whose names occur nowhere else may be a header or an edge. Only n can tell.
  void resolve_doubtful_header() {
    const auto touches_first_row = [](const Edge& edge) { return edge.first < 2 || edge.second < 2; };
    std::vector<Edge>& edges = graph_.edges;
    if (edges.size() < 2 || graph_.nodes == n_ || std::any_of(edges.begin() + 1, edges.end(), touches_first_row))
      return;
    if (graph_.nodes != n_ + 2)
      fail(first_lines_[0], "expected \"header\": true or false in the topology: these two names occur nowhere else");
    warn(first_lines_[0], "read as the header, because the other rows have n nodes");
    edges.erase(edges.begin());
    for (Edge& edge : edges) edge = {edge.first - 2, edge.second - 2};
    graph_.nodes = n_;
  }

  support::TableReader rows_;  // at the first edge, once the header is skipped
  std::string_view file_;
  std::uint32_t n_;
  std::vector<std::string_view> header_;
  std::array<std::size_t, 2> columns_{0, 1};
  std::size_t width_ = 0;
  std::unordered_map<std::string_view, std::uint32_t> indices_;
  std::vector<std::string_view> ids_;  // in order of appearance
  std::vector<std::size_t> first_lines_;
  GraphFile graph_;
};

}  // namespace

GraphFile parse_edge_list(std::string_view text, std::string_view file, std::uint32_t n,
                          std::optional<bool> has_header) {
  return EdgeListReader(text, file, n).read(has_header);
}

}  // namespace parley::sim
