#include "models/first_order/run_drawing.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "models/first_order/run_text.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kRowHeight = 22;
constexpr std::size_t kCharacterWidth = 8;

// Names are identifiers, so nothing needs escaping.
class Drawing {
 public:
  Drawing(const Model& model, const Run& run) : model_(model), run_(run), columns_(model.sorts.size()) {
    for (SortId sort = kFirstDeclaredSort; sort < columns_.size(); ++sort) {
      const std::size_t width = (model.sorts[sort].size() + 3) * kCharacterWidth;
      for (std::size_t i = 0; i < run.universe[sort]; ++i, labels_ += width)
        columns_[sort].push_back(labels_ + width / 2);
    }
  }

  std::string document() {
    for (std::size_t state = 0; state < run_.states.size(); ++state) panel(state);
    return fmt::format(R"(<svg xmlns="http://www.w3.org/2000/svg" width="{}" height="{}" font-family="monospace" )"
                       R"(font-size="13"><rect width="100%" height="100%" fill="white"/>{}{}</svg>)"
                       "\n",
                       width_, y_, grid_, body_);
  }

 private:
  void label(std::size_t x, const std::string& text, const char* colour) {
    body_ += fmt::format("<text x=\"{}\" y=\"{}\" fill=\"{}\">{}</text>\n", x, y_ + 4, colour, text);
    width_ = std::max(width_, x + (text.size() + 2) * kCharacterWidth);
  }

  void panel(std::size_t state) {
    const std::string title =
        state == 0 ? "First state" : fmt::format("Step {}: {}", state, step_text(model_, run_.steps[state - 1]));
    label(kCharacterWidth, run_.loop && state > *run_.loop ? title + ", in the loop" : title, "black");
    y_ += kRowHeight;
    for (SortId sort = kFirstDeclaredSort; sort < columns_.size(); ++sort) {
      for (std::size_t i = 0; i < columns_[sort].size(); ++i) {
        const std::string name = value_text(model_, sort, static_cast<Value>(i));
        label(columns_[sort][i] - name.size() * kCharacterWidth / 2, name, "#555");
      }
    }
    const std::size_t top = y_ + kRowHeight / 2;
    for (SymbolId id = 0; id < model_.symbols.size(); ++id)
      for (std::size_t i = 0; i < run_.states[state][id].size(); ++i) entry(state, id, i);
    for (const std::vector<std::size_t>& columns : columns_)
      for (const std::size_t x : columns)
        grid_ += fmt::format(R"(<path d="M{} {}V{}" stroke="#ddd"/>)", x, top, y_ + kRowHeight / 2);
    y_ += 2 * kRowHeight;
  }

  void entry(std::size_t state, SymbolId id, std::size_t index) {
    const Symbol& symbol = model_.symbols[id];
    const Value value = run_.states[state][id][index];
    const bool absent = symbol.range == kBoolSort && value == 0;
    if (state == 0 ? absent : value == run_.states[state - 1][id][index]) return;
    const char* colour = absent ? "#b3261e" : "#146c2e";
    if (state == 0) colour = symbol.mutability == Mutability::kImmutable ? "#666" : "#1a4f9c";
    y_ += kRowHeight;
    const std::vector<Value> tuple = tuple_at(run_.universe, symbol.domain, index);
    label(labels_, entry_text(model_, symbol, tuple) + " = " + value_text(model_, symbol.range, value), colour);
    std::string points;
    for (std::size_t i = 0; i <= tuple.size(); ++i) {
      const bool result = i == tuple.size();
      const SortId sort = result ? symbol.range : symbol.domain[i];
      if (sort < kFirstDeclaredSort) continue;
      const std::size_t x = columns_[sort][static_cast<std::size_t>(result ? value : tuple[i])];
      points += fmt::format("{},{} ", x, y_);
      body_ += fmt::format(R"(<circle cx="{}" cy="{}" r="{}" fill="{}" stroke="{}"/>)", x, y_, result ? 7 : 4,
                           result ? "none" : colour, colour);
    }
    body_ += fmt::format(R"(<polyline points="{}" stroke="{}"/>)", points, colour);
  }

  const Model& model_;
  const Run& run_;
  std::vector<std::vector<std::size_t>> columns_;  // x by sort and element
  std::size_t labels_ = kCharacterWidth;           // x of the entries' text
  std::size_t width_ = 0;
  std::size_t y_ = kRowHeight;
  std::string grid_;
  std::string body_;
};

}  // namespace

std::string to_svg(const Model& model, const Run& run) {
  return Drawing(model, run).document();
}

}  // namespace parley::first_order
