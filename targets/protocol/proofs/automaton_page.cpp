#include "targets/protocol/proofs/automaton_page.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>

#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"

namespace parley::targets {
namespace {

// In pixels.
constexpr std::size_t kColumn = 150;
constexpr std::size_t kRow = 44;
constexpr std::size_t kBoxWidth = 56;
constexpr std::size_t kBoxHeight = 26;

constexpr const char* kAutomatonStyle =
    "<style>.automaton{overflow:auto;max-height:80vh}.automaton svg{max-width:none}"
    ".automaton path{fill:none;stroke:#888;stroke-width:1.5}.automaton a:hover path{stroke:#d60;stroke-width:3}"
    ".automaton rect{fill:#e8eefa;stroke:#456}.automaton .emitted{fill:#d8f0d8}.automaton .stuck{fill:#f6d4d4}"
    ".automaton text{font:12px sans-serif;fill:#111;text-anchor:middle}"
    ".derived td,.derived th{text-align:left}:target{background:#fd83}</style>\n";

class AutomatonPage {
 public:
  explicit AutomatonPage(const derive::Derivation& made) : made_(made) {
    for (const derive::DerivedRule& rule : rules_) files_.insert(path_of(rule).place.file);
    place_locations();
  }

  std::string drawing() const {
    std::string shapes;
    for (std::size_t index = 0; index < rules_.size(); ++index) {
      const auto [x1, y1] = corners_.at(rules_[index].from);
      const auto [x2, y2] = corners_.at(rules_[index].to);
      shapes += fmt::format(
          "<a href=\"#{0}\"><path d=\"M{1} {2}C{3} {2} {4} {6} {5} {6}\" marker-end=\"url(#tip)\"/>"
          "<title>r{7}: {8}; line {9}</title></a>\n",
          anchor_of(path_of(rules_[index]).place), x1 + kBoxWidth, y1 + kBoxHeight / 2, x1 + kBoxWidth + kRow,
          x2 - kRow, x2, y2 + kBoxHeight / 2, index, guard_html(rules_[index]), path_of(rules_[index]).place.line);
    }
    std::size_t width = 0;
    std::size_t height = 0;
    for (const auto& [index, corner] : corners_) {
      const derive::Location& location = made_.process.locations[index];
      const char* look = location.outputs.empty() ? "" : "emitted";
      shapes += fmt::format(
          "<a href=\"#{0}\"><rect x=\"{1}\" y=\"{2}\" width=\"{3}\" height=\"{4}\" rx=\"6\" class=\"{5}\"/>"
          "<text x=\"{6}\" y=\"{7}\">{0}</text><title>{8}</title></a>\n",
          derive::location_name(index), corner.first, corner.second, kBoxWidth, kBoxHeight,
          location.stage == derive::Location::Stage::kStuck ? "stuck" : look, corner.first + kBoxWidth / 2,
          corner.second + kBoxHeight * 2 / 3, explain::escape_html(describe_location(made_, index)));
      width = std::max(width, corner.first + kColumn);
      height = std::max(height, corner.second + kRow);
    }
    return fmt::format(
        "<div class=automaton><svg width=\"{}\" height=\"{}\" role=\"img\" aria-label=\"the derived automaton\">"
        "<marker id=\"tip\" markerUnits=\"userSpaceOnUse\" markerWidth=\"8\" markerHeight=\"8\" refX=\"8\" refY=\"4\" "
        "orient=\"auto\"><polygon points=\"0,0 8,4 0,8\" fill=\"#888\"/></marker>\n{}</svg></div>\n",
        width, height, shapes);
  }

  std::string tables() const {
    std::string html = "<h2>Rules</h2><table class=derived><tr><th>Rule<th>From<th>To<th>On<th>Guard<th>Source\n";
    for (std::size_t index = 0; index < rules_.size(); ++index) {
      const derive::DerivedRule& rule = rules_[index];
      const derive::Path& path = path_of(rule);
      html += fmt::format("<tr><td>r{}<td>{}<td>{}<td>{}<td><code>{}</code><td><a href=\"#{}\">line {}</a>\n", index,
                          link_to(rule.from), link_to(rule.to), explain::escape_html(input_text(path.input)),
                          guard_html(rule), anchor_of(path.place), path.place.line);
    }
    html += "</table>\n<h2>Shared variables</h2><table class=derived><tr><th>Name<th>Counts the processes in\n";
    for (derive::Variable index = 0; index < made_.rules.shared.size(); ++index) {
      const std::string name = name_in_automaton(made_.vocabulary, derive::kFirstShared + index);
      if (made_.text.find("shared " + name + ";") == std::string::npos) continue;
      html += fmt::format("<tr><td>{}<td>", name);
      for (const std::size_t location : made_.rules.shared[index])
        if (corners_.contains(location)) html += link_to(location) + ' ';
    }
    html += "</table>\n<h2>Locations</h2><table class=derived>\n";
    for (const auto& [index, corner] : corners_)
      html += fmt::format("<tr id=\"{0}\"><td>{0}<td>{1}\n", derive::location_name(index),
                          explain::escape_html(describe_location(made_, index)));
    return html + "</table>\n";
  }

  std::string sources() const {
    std::string html;
    for (const std::string& file : files_) {
      html += fmt::format("<h2>{}</h2><pre>", explain::escape_html(file));
      std::ifstream in(file);
      std::size_t number = 1;
      for (std::string line; std::getline(in, line); ++number)
        html += fmt::format("<span id=\"{}\">{:4}  {}</span>\n", anchor_of({file, number}), number,
                            explain::escape_html(line));
      html += "</pre>\n";
    }
    return html;
  }

 private:
  const derive::Path& path_of(const derive::DerivedRule& rule) const {
    return *made_.process.transitions[rule.transition].path;
  }

  // A column for each distance from the start. The longest path counts, so that most arrows point to the right.
  void place_locations() {
    std::map<std::size_t, std::size_t> depths;
    for (const std::size_t location : made_.rules.reachable) depths[location] = 0;
    std::vector<derive::DerivedRule> forward = rules_;
    std::erase_if(forward, [](const derive::DerivedRule& rule) { return rule.to < rule.from; });
    std::ranges::sort(forward, {}, &derive::DerivedRule::from);
    for (const derive::DerivedRule& rule : forward) depths[rule.to] = std::max(depths[rule.to], depths[rule.from] + 1);
    std::map<std::size_t, std::size_t> rows;
    for (const auto& [location, depth] : depths)
      corners_[location] = {depth * kColumn + kRow, rows[depth]++ * kRow + 1};
  }

  std::string anchor_of(const derive::SourceLine& place) const {
    return fmt::format("file{}-line{}", std::distance(files_.begin(), files_.find(place.file)), place.line);
  }

  static std::string link_to(std::size_t location) {
    return fmt::format("<a href=\"#{0}\">{0}</a>", derive::location_name(location));
  }

  std::string input_text(const derive::Input& input) const {
    if (input.kind == derive::Input::Kind::kMessage) return made_.vocabulary.messages[input.item].pattern;
    return input.kind == derive::Input::Kind::kTimer ? "a timer" : "the start";
  }

  std::string guard_html(const derive::DerivedRule& rule) const {
    std::vector<std::string> parts;
    for (const derive::Constraint& constraint : rule.guard)
      parts.push_back(
          to_text(constraint, [&](derive::Variable one) { return name_in_automaton(made_.vocabulary, one); }));
    return parts.empty() ? "true" : explain::escape_html(fmt::to_string(fmt::join(parts, " and ")));
  }

  const derive::Derivation& made_;
  const std::vector<derive::DerivedRule>& rules_ = made_.rules.rules;
  std::set<std::string> files_;
  std::map<std::size_t, std::pair<std::size_t, std::size_t>> corners_;  // by location
};

}  // namespace

std::string automaton_page(const derive::Derivation& derivation, const VerbResult& result,
                           const std::string& model_file) {
  std::string body = kAutomatonStyle + explain::frame_html(experiment::to_json(result)) + "<table class=derived>\n";
  for (const PropertyVerdict& verdict : result.verdicts)
    body += fmt::format("<tr><td>{0}<td class=\"{1}\">{1}<td>{2}\n", explain::escape_html(verdict.property),
                        to_string(verdict.verdict), explain::escape_html(verdict.note));
  body += fmt::format(
      "</table>\n<h2>The derived automaton</h2><p>Each arrow is a rule, and links to its source line. "
      "A process in a green location has made an output. <a href=\"./{}\" download>Save it as a .ta "
      "file</a>.</p>\n",
      explain::escape_html(model_file));
  const AutomatonPage page(derivation);
  return explain::page_html("The handlers of " + result.file, body + page.drawing() + page.tables() + page.sources());
}

}  // namespace parley::targets
