#include "cli/report/trace/viewer.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <unordered_set>

#include "cli/report/trace/viewer_assets.hpp"
#include "experiment/traces/causality.hpp"
#include "explain/foreign_names.hpp"
#include "explain/tampering.hpp"
#include "explain/views/code_view.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "support/json_text.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

// Of a longer trace the page has the first and the last steps, and the key steps.
constexpr std::size_t kFirstViewedSteps = 5'000;
constexpr std::size_t kLastViewedSteps = 15'000;

json differences_to_json(const std::vector<traces::Difference>& differences) {
  json list = json::array();
  for (const traces::Difference& difference : differences)
    list.push_back({{"path", difference.path}, {"before", difference.before}, {"after", difference.after}});
  return list;
}

// Values are given by their index in one table, which the steps share.
class ViewerData {
 public:
  ViewerData(const world::Trace& trace, const explain::Explanation& explanation)
      : trace_(trace), explanation_(explanation), causality_(trace), past_(causality_.past_of(explanation.key_steps)) {}

  json build() {
    json data = explanation_to_json(explanation_);
    const std::size_t count = traces::step_count(trace_);
    json& steps = data["steps"] = json::array();
    for (std::size_t at = 0; at < count; ++at)
      if (at < kFirstViewedSteps || at + kLastViewedSteps >= count ||
          std::ranges::binary_search(explanation_.key_steps, at))
        steps.push_back(step(at));
    for (json& section : data["sections"])
      for (json& fact : section["facts"])
        if (fact.contains("value")) fact["value"] = labelled(fact["value"].get_ref<const std::string&>());
    data["values"] = table();
    data["labels"] = std::move(labels_);
    explain::add_sources(explanation_.code, data);
    data["count"] = count;
    return data;
  }

 private:
  // A value that has a one-line label.
  traces::ValueId labelled(const std::string& text) {
    const traces::ValueId id = values_.add(*texts_.insert(traces::with_body_type(text)).first);
    if (json& label = labels_[std::to_string(id)]; label.is_null()) label = values_.brief(id, explain::kValueWidth);
    return id;
  }

  json step(std::size_t at) {
    const world::TraceStep& step = traces::step_at(trace_, at);
    json item{{"number", at}, {"process", step.process}, {"event", world::name_of(step.kind)}};
    item["tick"] = std::to_string(step.tick);  // JavaScript's numbers have 53 bits
    if (!step.text.empty()) item["value"] = labelled(step.text);
    if (step.kind != world::EventKind::kStart && !step.text.empty()) item["kind"] = traces::kind_of(step.text);
    if (step.kind == world::EventKind::kDeliver || step.kind == world::EventKind::kInject) item["from"] = step.from;
    if (past_[at]) item["past"] = true;
    if (at == trace_.steps.size() && trace_.failure) item["failure"] = trace_.failure->what;
    for (const world::TraceSend& send : step.sends)
      item["sends"].push_back({{"to", send.to ? explain::with_names(trace_, explain::process_names(*send.to)) : "all"},
                               {"kind", traces::kind_of(send.text)},
                               {"value", labelled(send.text)}});
    for (const std::string& output : step.outputs) item["outputs"].push_back(labelled(output));
    if (const std::optional<std::size_t> sent_at = causality_.sent_at(at)) {
      item["sent_at"] = *sent_at;
      if (const explain::Tampering* lie = explain::tampering_behind(explanation_.tamperings, step, *sent_at))
        item["forged"] = tampering(*lie);
    }
    for (const auto& lie : explain::tamperings_at(explanation_.tamperings, at))
      item["tamperings"].push_back(tampering(lie));
    add_state(at, item);
    explain::add_step_code(explanation_.code, at, item);
    return item;
  }

  void add_state(std::size_t at, json& item) {
    const world::TraceStep& step = traces::step_at(trace_, at);
    const std::optional<std::size_t> before = causality_.state_before(at);
    if (before && !trace_.steps[*before].state_text.empty())
      item["before"] = values_.add_state(trace_.steps[*before].state_text);
    if (step.state_text.empty() || step.kind == world::EventKind::kCrash) return;
    item["state"] = values_.add_state(step.state_text);
    item["changes"] = differences_to_json(causality_.state_changes(at, values_, explain::kValueWidth));
  }

  json tampering(const explain::Tampering& lie) {
    json item{{"text", explain::with_names(trace_, explain::describe(lie))},
              {"differences", differences_to_json(explain::differences_of(lie, explanation_.typed.get()))}};
    if (!lie.honest.empty()) item["honest"] = labelled(lie.honest);
    if (!lie.sent.empty()) item["sent"] = labelled(lie.sent);
    return item;
  }

  // A leaf is its text. Any other value is [open, close, part...], where a part is an index, after its key if any.
  json table() const {
    json all = json::array();
    for (const traces::ValueNode& node : values_.nodes()) {
      json& entry = all.emplace_back(node.is_leaf ? json(node.text) : json::array({node.open, node.close}));
      for (const traces::ValuePart& part : node.parts) {
        if (!part.key.empty()) entry.push_back(part.key);
        entry.push_back(part.value);
      }
    }
    return all;
  }

  const world::Trace& trace_;
  const explain::Explanation& explanation_;
  traces::Causality causality_;
  std::vector<bool> past_;
  std::unordered_set<std::string> texts_;  // which `values_` points into
  traces::ValueTable values_{explanation_.typed.get()};
  json labels_ = json::object();
};

// No text can end the script element or open a comment in it.
std::string as_script_data(const json& data) {
  std::string text;
  for (const char c : support::write_json(data)) c == '<' ? text += "\\u003c" : text += c;
  return text;
}

}  // namespace

json explanation_to_json(const explain::Explanation& explanation) {
  json object{{"property", explanation.property},
              {"sentence", explanation.sentence},
              {"configuration", explanation.configuration},
              {"key_steps", explanation.key_steps},
              {"sections", json::array()}};
  if (const std::optional<traces::Cycle>& cycle = explanation.cycle)
    object["cycle"] = {{"from", cycle->from}, {"until", cycle->until}, {"exact", cycle->is_exact}};
  for (const explain::Section& section : explanation.sections) {
    json facts = json::array();
    for (const explain::Fact& fact : section.facts) {
      json& item = facts.emplace_back(json{{"text", fact.text}});
      if (fact.step) item["step"] = *fact.step;
      if (fact.is_contrast) item["contrast"] = true;
      if (!fact.value.empty()) item["value"] = fact.value;
      if (!fact.differences.empty()) item["differences"] = differences_to_json(fact.differences);
    }
    object["sections"].push_back({{"title", section.title}, {"facts", std::move(facts)}});
  }
  explain::add_suspects(explanation.code, object);
  return object;
}

std::string viewer_html(const world::Trace& trace, const explain::Explanation& explanation, const std::string& replay,
                        const json& findings) {
  const std::optional<world::Trace> cleaned = explain::without_internals(trace);
  json data = ViewerData(cleaned ? *cleaned : trace, explanation).build();
  data["origin"] = fmt::format("{} of {}, seed {}", trace.engine, trace.protocol, trace.seed);
  data["faulty"] = explanation.faulty;
  json& names = data["names"] = json::object();
  for (const json& step : data.at("steps"))
    for (const char* role : {"process", "from"})
      if (step.contains(role)) names[step.at(role).dump()] = explain::process_name(trace, step.at(role));
  data["replay"] = replay;
  data["findings"] = findings;
  data["experiment"] = support::write_json(trace.experiment, 2);
  const std::string title = explanation.property.empty() ? "a run of " + trace.protocol
                                                         : trace.protocol + " violates " + explanation.property;
  return explain::bare_page_html(
      "Parley: " + title, kViewerCss,
      fmt::format("{}<script id=\"data\" type=\"application/json\">{}</script>\n<script>\n{}</script>", kViewerHtml,
                  as_script_data(data), kViewerJs));
}

}  // namespace parley::cli
