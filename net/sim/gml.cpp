// GML, the Graph Modelling Language: lists of keys and values, where a value is a word, a string or a [list].
#include "net/sim/gml.hpp"

#include <algorithm>
#include <array>

#include "net/sim/declared_graph.hpp"
#include "support/error.hpp"

namespace parley::sim {
namespace {

class GmlReader {
 public:
  GmlReader(std::string_view text, std::string_view file, GmlRecords* records = nullptr)
      : text_(text), file_(file), records_(records) {}

  GraphFile read() {
    bool has_graph = false;
    while (!at_end()) {
      const std::string_view name = key();
      if (name.empty() || name == "node" || name == "edge") fail("expected nodes, edges and ] only inside graph [");
      if (name != "graph") {
        value();
        continue;
      }
      if (std::exchange(has_graph, true)) fail("expected one graph");
      read_graph();
    }
    if (!has_graph) fail("expected graph [ ... ]");
    for (DeclaredGraph::Link& link : graph_.links) link.directed = graph_.directed;
    return number_nodes(graph_, file_, [&](std::size_t offset) { return line_of_offset(text_, offset); });
  }

 private:
  [[noreturn]] void fail(const std::string& expectation) const {
    throw InputError(file_, line_of_offset(text_, at_), expectation);
  }

  bool at_end() {
    for (;; at_ = text_.find('\n', at_)) {
      at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size());
      if (at_ == text_.size() || text_[at_] != '#') return at_ == text_.size();
    }
  }

  // A string keeps its quotes, so that "]" is not a bracket.
  std::string_view token() {
    if (at_end()) fail("expected a value or ], found the end of the file");
    const std::size_t begin = at_++;
    if (text_[begin] == '"') {
      const std::size_t close = text_.find('"', at_);
      if (close == std::string_view::npos) fail("expected a closing quote");
      at_ = close + 1;
    } else if (text_[begin] != '[' && text_[begin] != ']') {
      at_ = std::min(text_.find_first_of(" \t\r\n[]\"", at_), text_.size());
    }
    return text_.substr(begin, at_ - begin);
  }

  // Empty at the end of a list.
  std::string_view key() {
    const std::string_view word = token();
    if (word == "[" || word.starts_with('"')) fail("expected a key, found " + std::string(word));
    // Unknown keys are skipped, so a whole edge would be lost with it.
    if (word.find("\u00a0") != std::string_view::npos) fail("expected a key, found a no-break space");
    return word == "]" ? std::string_view() : word;
  }

  // Empty for a list, which is skipped.
  std::string_view value() {
    const std::string_view first = token();
    if (first == "]") fail("expected a value, found ]");
    if (first != "[") return first.starts_with('"') ? first.substr(1, first.size() - 2) : first;
    for (std::size_t depth = 1; depth > 0;) {
      const std::string_view word = token();
      if (word == "[") ++depth;
      if (word == "]") --depth;
    }
    return {};
  }

  template <std::size_t N>
  std::array<std::string_view, N> read_members(const std::array<std::string_view, N>& names,
                                               std::vector<GmlRecord> GmlRecords::*kind) {
    GmlRecord* const record = records_ == nullptr ? nullptr : &(records_->*kind).emplace_back(GmlRecord{at_});
    if (token() != "[") fail("expected [");
    std::array<std::string_view, N> values;
    for (std::string_view name = key(); !name.empty(); name = key()) {
      const std::string_view found = value();
      if (record != nullptr) record->members.emplace_back(name, found);
      for (std::size_t index = 0; index < N; ++index)
        if (name == names[index] && !std::exchange(values[index], found).empty())
          fail("expected " + std::string(name) + " once");
    }
    for (std::size_t index = 0; index < N; ++index)
      if (values[index].empty()) fail("expected the key " + std::string(names[index]) + " before ]");
    return values;
  }

  void read_graph() {
    if (token() != "[") fail("expected [ after graph");
    for (std::string_view name = key(); !name.empty(); name = key()) {
      const std::size_t offset = at_;
      if (name == "node") {
        graph_.nodes.push_back({read_members<1>({"id"}, &GmlRecords::nodes)[0], offset});
      } else if (name == "edge") {
        const auto [source, target] = read_members<2>({"source", "target"}, &GmlRecords::edges);
        graph_.links.push_back({source, target, offset});
      } else if (const std::string_view found = value(); name == "directed") {
        if (found != "0" && found != "1") fail("expected directed 0 or 1, found " + std::string(found));
        graph_.directed = found == "1";
      }
    }
  }

  std::string_view text_;
  std::string_view file_;
  GmlRecords* records_;
  std::size_t at_ = 0;
  DeclaredGraph graph_;
};

}  // namespace

GraphFile parse_gml(std::string_view text, std::string_view file) {
  return GmlReader(text, file).read();
}

GmlRecords parse_gml_records(std::string_view text, std::string_view file) {
  GmlRecords records;
  GmlReader(text, file, &records).read();
  return records;
}

}  // namespace parley::sim
