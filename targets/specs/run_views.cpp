#include "targets/specs/run_views.hpp"

#include <fmt/format.h>

#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "models/finite/notation.hpp"
#include "support/json_text.hpp"

namespace parley::targets {
namespace {

using finite::Kind;
using finite::Spec;
using finite::Step;
using finite::Value;

// Of a variable or a part of it. In a set, an element has only one of the two texts.
struct Change {
  std::string path;
  std::string before;
  std::string after;
};

const std::string& variable_name(const Spec& spec, std::size_t at) {
  return spec.symbols[spec.variables[at].now].name;
}

void find_changes(const Spec& spec, const std::string& path, Value before, Value after, std::vector<Change>& changes) {
  if (before == after) return;
  if (before->kind == Kind::kSet && after->kind == Kind::kSet) {
    for (Value element : before->keys)
      if (!after->has(element)) changes.push_back({path, to_text(spec, element), ""});
    for (Value element : after->keys)
      if (!before->has(element)) changes.push_back({path, "", to_text(spec, element)});
  } else if (before->kind == Kind::kFunction && after->kind == Kind::kFunction && before->keys == after->keys &&
             after->shape != finite::Shape::kVariant) {
    for (Value key : after->keys)
      find_changes(spec, path + selector_text(spec, after, key), before->at(key), after->at(key), changes);
  } else {
    changes.push_back({path, to_text(spec, before), to_text(spec, after)});
  }
}

// The fields of its alias, or else the variables.
std::vector<std::pair<std::string, Value>> shown_in(const Spec& spec, const Step& step) {
  std::vector<std::pair<std::string, Value>> all;
  for (std::size_t at = 0; at < (step.alias == nullptr ? step.state : step.alias->keys).size(); ++at) {
    if (step.alias == nullptr)
      all.emplace_back(variable_name(spec, at), step.state[at]);
    else
      all.emplace_back(step.alias->keys[at]->text, step.alias->items[at]);
  }
  return all;
}

std::vector<Change> changes_of(const Spec& spec, const std::vector<Step>& run, std::size_t step) {
  std::vector<Change> changes;
  if (step == 0) return changes;
  const auto before = shown_in(spec, run[step - 1]);
  const auto after = shown_in(spec, run[step]);
  for (std::size_t at = 0; at < after.size(); ++at) {
    const auto& [name, value] = after[at];
    if (at < before.size() && before[at].first == name)
      find_changes(spec, name, before[at].second, value, changes);
    else
      changes.push_back({name, "(not shown)", to_text(spec, value)});
  }
  return changes;
}

// The page and the trace have all of it.
std::string terminal_line(const std::string& text) {
  const std::string start = fmt::format("{:.200}", text);
  return start + (start == text ? "\n" : " ...\n");
}

std::string loop_text(const finite::Finding& finding) {
  const std::size_t last = finding.run.size() - 1;
  return finding.loop == last ? "the run then stays in this state for ever"
                              : fmt::format("steps {} to {} then repeat for ever", *finding.loop + 1, last);
}

// One part on each line, where the whole does not fit on one.
std::string indented(const Spec& spec, Value value, const std::string& margin = "\n") {
  constexpr std::size_t kLongest = 72;
  std::string text = to_text(spec, value);
  if (text.size() <= kLongest || value->keys.empty()) return text;
  const bool is_set = value->kind == Kind::kSet;
  text = is_set ? "{" : "[";
  for (Value key : value->keys)
    text += fmt::format("{}  {}{}", margin, is_set ? "" : selector_text(spec, value, key) + " = ",
                        indented(spec, is_set ? key : value->at(key), margin + "  "));
  return text + margin + (is_set ? "}" : "]");
}

std::string value_row(const Spec& spec, const std::string& name, Value value) {
  return fmt::format("<tr><th>{}</th><td class=value>{}</td></tr>\n", explain::escape_html(name),
                     explain::escape_html(indented(spec, value)));
}

}  // namespace

std::string step_title(const Spec& spec, const std::vector<Step>& run, std::size_t step) {
  if (step == 0) return "first state";
  std::string title = fmt::format("step {}: {}", step, run[step].action);
  for (const auto& [name, value] : run[step].picks) title += fmt::format(", {} = {}", name, to_text(spec, value));
  return title;
}

std::string state_text(const Spec& spec, const finite::State& state) {
  std::string text;
  for (std::size_t at = 0; at < state.size(); ++at)
    text += fmt::format("{} = {}\n", variable_name(spec, at), indented(spec, state[at]));
  return text;
}

std::string run_text(const Spec& spec, const finite::Finding& finding, const finite::Culprits& culprits) {
  std::string text;
  for (std::size_t step = 0; step < finding.run.size(); ++step) {
    text += terminal_line("  " + step_title(spec, finding.run, step));
    if (step == 0)
      for (const auto& [name, value] : shown_in(spec, finding.run[0]))
        text += terminal_line(fmt::format("    {} = {}", name, to_text(spec, value)));
    for (const auto& [path, before, after] : changes_of(spec, finding.run, step)) {
      const char* verb = before.empty() ? "gains" : after.empty() ? "loses" : "becomes";
      text += terminal_line(fmt::format("    {} {} {}", path, verb, after.empty() ? before : after));
    }
  }
  if (finding.loop) text += terminal_line("  " + loop_text(finding));
  if (!culprits.empty()) text += "  it is false with\n";
  for (const auto& [name, value] : culprits)
    text += terminal_line(fmt::format("    {} = {}", name, to_text(spec, value)));
  return text;
}

std::string run_page(const Spec& spec, const finite::Finding& finding, const finite::Culprits& culprits,
                     const std::string& frame) {
  std::string html = fmt::format(
      "<style>td,h2,li{{white-space:normal;overflow-wrap:anywhere}}th{{width:1%}}del{{color:var(--bad)}}"
      "ins{{color:var(--good);text-decoration:none}}td.value{{white-space:pre-wrap;font-family:monospace}}"
      ".both{{display:flex;flex-wrap:wrap;gap:0 2em}}.both>div{{flex:1 1 20em}}.both ul{{list-style:none;padding:0}}"
      ".both a{{color:inherit;text-decoration:none}}.both li{{margin:.3em 0}}"
      ".loop{{border-left:3px solid var(--bad);padding-left:.5em}}</style>\n"
      "<p><span class=\"{0}\">{0}</span>: {1}</p>\n<div class=both><div><h2>Steps</h2><ul>\n",
      to_string(finding.verdict), explain::escape_html(finding.note));
  for (std::size_t step = 0; step < finding.run.size(); ++step)
    html +=
        fmt::format("<li{}><a href=\"#step{}\">{}</a></li>\n", step > finding.loop.value_or(step) ? " class=loop" : "",
                    step, explain::escape_html(terminal_line(step_title(spec, finding.run, step))));
  if (finding.loop) html += "<li class=loop>" + loop_text(finding) + "</li>";
  html += fmt::format("</ul></div><div><h2>{}</h2><table>\n", culprits.empty() ? "Last state" : "Values that break it");
  for (const auto& [name, value] : culprits) html += value_row(spec, name, value);
  if (culprits.empty() && !finding.run.empty())
    for (const auto& [name, value] : shown_in(spec, finding.run.back())) html += value_row(spec, name, value);
  html += "</table></div></div>\n" + frame;
  for (std::size_t step = 0; step < finding.run.size(); ++step) {
    html +=
        fmt::format("<h2 id=step{}>{}</h2><table>\n", step, explain::escape_html(step_title(spec, finding.run, step)));
    for (const auto& [path, before, after] : changes_of(spec, finding.run, step))
      html += fmt::format("<tr><th>{}</th><td><del>{}</del> <ins>{}{}</ins></td></tr>\n", explain::escape_html(path),
                          explain::escape_html(before), before.empty() ? "+ " : "", explain::escape_html(after));
    html += fmt::format("</table><details{}><summary>All variables</summary><table>\n", step == 0 ? " open" : "");
    if (finding.run[step].alias != nullptr) html += value_row(spec, "ALIAS", finding.run[step].alias);
    for (std::size_t at = 0; at < spec.variables.size(); ++at)
      html += value_row(spec, variable_name(spec, at), finding.run[step].state[at]);
    html += "</table></details>\n";
  }
  return explain::page_html(finding.property, html);
}

std::string run_itf(const Spec& spec, const finite::Finding& finding, const std::string& source,
                    const nlohmann::json& origin) {
  using nlohmann::json;
  json trace{{"#meta", {{"format", "ITF"}, {"source", source}, {"description", finding.note}, {"parley", origin}}}};
  if (finding.loop) trace["loop"] = *finding.loop;
  json no_picks = json::object();
  for (const Step& step : finding.run)
    for (const auto& pick : step.picks) no_picks[pick.first] = {{"tag", "None"}, {"value", {{"#tup", json::array()}}}};
  for (const Step& step : finding.run) {
    const std::size_t index = trace["states"].size();
    json state{{"mbt::actionTaken", index == 0 ? "init" : step.action}, {"mbt::nondetPicks", no_picks}};
    for (const auto& [name, value] : step.picks)
      state["mbt::nondetPicks"][name] = {{"tag", "Some"}, {"value", to_itf(spec, value)}};
    for (std::size_t at = 0; at < step.state.size(); ++at)
      state[variable_name(spec, at)] = to_itf(spec, step.state[at]);
    for (const auto& member : state.items())
      if (index == 0) trace["vars"].push_back(member.key());
    state["#meta"] = {{"index", index}};
    trace["states"].push_back(std::move(state));
  }
  return support::write_json(trace) + "\n";
}

}  // namespace parley::targets
