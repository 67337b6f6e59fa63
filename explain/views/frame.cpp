#include "explain/views/frame.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "explain/views/diagram.hpp"
#include "explain/views/html.hpp"
#include "support/lenient_json.hpp"

namespace parley::explain {
namespace {

void set_headline(const nlohmann::json& result, ResultFrame& frame) {
  constexpr std::size_t kMostNames = 4;
  std::map<std::string, std::vector<std::string>> properties;
  for (const nlohmann::json& one : support::member_or_null(result, "verdicts")) {
    const bool is_known = support::text_or_empty(one, "reason") == "known";
    properties[is_known ? "nothing new" : support::text_or_empty(one, "verdict")].push_back(
        support::text_or_empty(one, "property"));
  }
  for (const char* rising : {"holds", "nothing new", "unknown", "violated"})
    if (properties.contains(rising)) frame.verdict = rising;
  std::string detail = support::text_or_empty(result, "strength");
  if (const auto& names = properties[frame.verdict]; frame.verdict == "violated" || frame.verdict == "unknown")
    detail =
        names.size() > kMostNames ? fmt::format("{} properties", names.size()) : fmt::to_string(fmt::join(names, ", "));
  frame.headline = detail.empty() ? frame.verdict : fmt::format("{} ({})", frame.verdict, detail);
  if (const std::string shallow = experiment::shallow_pass_in(result); frame.verdict == "holds" && !shallow.empty())
    frame.caveat = "; " + shallow;
  // Such a pass says little about Byzantine faults. A protocol that signs with its own library gets one.
  for (const nlohmann::json& limit : support::member_or_null(support::member_or_null(result, "scope"), "limits"))
    if (frame.verdict == "holds" && support::text_or_empty(limit, "name") == "disarmed")
      frame.caveat += "; " + support::text_or_empty(limit, "text");
}

}  // namespace

ResultFrame frame_of(const nlohmann::json& result) {
  ResultFrame frame;
  set_headline(result, frame);
  frame.scope = experiment::scope_lines_in(result);
  if (frame.scope.empty()) frame.scope.emplace_back("limits: this result does not record what was tested");
  frame.gaps = experiment::gap_lines_in(result);
  frame.command = support::text_or_empty(result, "command");
  if (const nlohmann::json& seed = support::member_or_null(result, "seed"); seed.is_number())
    frame.origin = fmt::format("seed {}, Parley {}", seed.dump(), support::text_or_empty(result, "version"));
  return frame;
}

std::string frame_text(const ResultFrame& frame) {
  std::string text = "verdict: " + frame.headline + frame.caveat + '\n';
  for (const auto* lines : {&frame.scope, &frame.gaps})
    for (const std::string& line : *lines) text += line + '\n';
  if (!frame.command.empty()) text += "command: " + frame.command + '\n';
  return frame.origin.empty() ? text : text + frame.origin + '\n';
}

std::string frame_html(const nlohmann::json& result) {
  const ResultFrame frame = frame_of(result);
  if (frame.verdict.empty()) return {};
  std::string html = fmt::format("<section class=result><p><strong>{}</strong> {}: <span class=\"{}\">{}</span></p>\n",
                                 escape_html(support::text_or_empty(result, "verb")),
                                 escape_html(support::text_or_empty(result, "file")), frame.verdict,
                                 escape_html(frame.headline + frame.caveat));
  for (const std::string& line : frame.scope) html += "<p>" + escape_html(line) + "</p>\n";
  for (const std::string& line : frame.gaps) html += "<p class=gap>" + escape_html(line) + "</p>\n";
  for (const nlohmann::json& warning : support::member_or_null(result, "warnings"))
    if (warning.is_string()) html += "<p class=gap>warning: " + escape_html(warning.get<std::string>()) + "</p>\n";
  return html + fmt::format("<p class=dim><code>{}</code></p><p class=dim>{}</p></section>\n",
                            escape_html(frame.command), escape_html(frame.origin));
}

std::string wrapped_line(std::string_view line) {
  constexpr std::size_t kColumns = 110;
  std::string text;
  for (std::size_t column = 0; !line.empty();) {
    const std::string_view part = line.substr(0, std::min(line.find("; "), line.size()) + 1);
    line.remove_prefix(part.size());
    if (column > 0 && column + part.size() > kColumns) {
      text += "\n ";
      column = 1;
    }
    text += printable(std::string(part));
    column += part.size();
  }
  return text + '\n';
}

std::string own_lines(const VerbResult& result) {
  const std::vector<std::string> at_the_end =
      result.verdicts.empty() ? std::vector<std::string>() : experiment::gap_lines(result);
  std::string text;
  for (const std::string& line : result.lines)
    if (std::ranges::count(at_the_end, line) == 0) text += line + '\n';
  return text;
}

}  // namespace parley::explain
