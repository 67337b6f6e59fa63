#include "targets/specs/tlc/notation.hpp"

#include <fmt/ranges.h>
#include <fstream>

#include "models/finite/notation.hpp"
#include "support/json_text.hpp"

namespace parley::targets::tlc {
namespace {

// As TLC's module Json has it: sets and sequences are arrays, and other functions are objects.
nlohmann::json value_json(const finite::Spec& spec, finite::Value value) {
  using enum finite::Kind;
  if (value->kind == kBoolean) return value->number != 0;
  if (value->kind == kInteger) return value->number;
  if (value->kind != kSet && value->kind != kFunction) return value->text;
  const bool is_array = value->kind == kSet || value->is_sequence();
  nlohmann::json all = is_array ? nlohmann::json::array() : nlohmann::json::object();
  for (finite::Value key : value->keys) {
    nlohmann::json item = value_json(spec, value->kind == kSet ? key : value->at(key));
    if (is_array)
      all.push_back(std::move(item));
    else
      all[key->kind == kString ? key->text : to_text(spec, key)] = std::move(item);
  }
  return all;
}

std::string module_name(const finite::Place& place) {
  return std::filesystem::path(place.file).stem();
}

// The state that closes a loop is written as a step back.
std::size_t states_in(const Trace& trace) {
  return trace.steps.size() - (trace.loop && *trace.loop + 1 < trace.steps.size() ? 1 : 0);
}

std::size_t target_of_step(const Trace& trace, std::size_t step) {
  return step < states_in(trace) ? step : *trace.loop;
}

}  // namespace

std::vector<std::pair<std::string, finite::Value>> Notation::variables(const finite::State& values) const {
  std::vector<std::pair<std::string, finite::Value>> all;
  for (std::size_t at = 0; at < values.size(); ++at)
    if (!spec_.symbols[spec_.variables[at].now].name.starts_with("TLC::"))
      all.emplace_back(spec_.symbols[spec_.variables[at].now].name, values[at]);
  return all;
}

std::string Notation::state(const finite::State& values) const {
  return lines(variables(values), {});
}

Notation::Named Notation::shown_in(const finite::Step& step) const {
  if (step.alias == nullptr) return variables(step.state);
  Named all;
  for (finite::Value key : step.alias->keys) all.emplace_back(key->text, step.alias->at(key));
  return all;
}

std::string Notation::lines(const Named& all, const Named& former) const {
  std::string text;
  for (std::size_t at = 0; at < all.size(); ++at)
    if (at >= former.size() || former[at] != all[at])
      text += fmt::format("{}{} = {}\n", all.size() > 1 ? "/\\ " : "", all[at].first, to_text(spec_, all[at].second));
  return text;
}

std::size_t Notation::width_of(const finite::Place& place) const {
  const auto [known, is_new] = widths_.try_emplace(place.file);
  std::vector<std::size_t>& widths = known->second;
  if (is_new) {
    std::ifstream file{std::string(place.file)};
    for (std::string line; std::getline(file, line);) widths.push_back(line.find_last_not_of(" \t\r") + 1);
  }
  return place.line > 0 && place.line <= widths.size() ? std::max<std::size_t>(widths[place.line - 1], 1) : 1;
}

std::string Notation::range(const finite::Place& place) const {
  return fmt::format("line {0}, col 1 to line {0}, col {1} of module {2}", std::max(place.line, 1U), width_of(place),
                     module_name(place));
}

finite::Place Notation::place_of(const finite::Step& step) const {
  const auto action = std::ranges::find(actions_, step.action, &finite::ActionCount::name);
  if (action != actions_.end()) return action->place;
  for (const finite::ExprNode& node : spec_.nodes)
    if (node.is_action && node.text == step.action) return node.place;
  return actions_.empty() ? finite::Place() : actions_[0].place;
}

std::string Notation::title(const finite::Step& step) const {
  std::vector<std::string> picks;
  picks.reserve(step.picks.size());
  for (const auto& [name, value] : step.picks) picks.push_back(name + " = " + to_text(spec_, value));
  return fmt::format("<{}{} {}>", step.action.empty() ? "Action" : step.action,
                     picks.empty() ? "" : fmt::format("({})", fmt::join(picks, ", ")), range(place_of(step)));
}

void Notation::print(const Trace& trace, bool shows_only_changes, const Messages& messages) const {
  const std::size_t count = states_in(trace);
  for (std::size_t at = 0; at < count; ++at) {
    const finite::Step& step = trace.steps[at];
    const std::string text =
        fmt::format("{}: {}\n{}", at + 1, at == 0 ? "<Initial predicate>" : title(step),
                    lines(shown_in(step), shows_only_changes && at > 0 ? shown_in(trace.steps[at - 1]) : Named()));
    messages.state(Message::kState, text, "State " + text);
  }
  if (count < trace.steps.size()) {
    const std::string back = title(trace.steps.back());
    messages.state(Message::kBackToState, fmt::format("{}: Back to state: {}\n", *trace.loop + 1, back),
                   fmt::format("Back to state {}: {}\n", *trace.loop + 1, back));
  } else if (trace.loop) {
    const std::string text = fmt::format("{}: Stuttering", count + 1);
    messages.state(Message::kStuttering, text, "State " + text);
  }
}

std::string Notation::as_json(const Trace& trace) const {
  using nlohmann::json;
  json states = json::array();
  json actions = json::array();
  json names = json::array();
  for (const auto& variable : variables(trace.steps[0].state)) names.push_back(variable.first);
  for (std::size_t at = 0; at < states_in(trace); ++at) {
    json state = json::object();
    for (const auto& [name, value] : variables(trace.steps[at].state)) state[name] = value_json(spec_, value);
    states.push_back(json::array({at + 1, state}));
  }
  for (std::size_t at = 1; at < trace.steps.size(); ++at) {
    const finite::Step& step = trace.steps[at];
    const finite::Place place = place_of(step);
    json action{{"name", step.action}};
    action["location"] = {{"beginLine", place.line},
                          {"beginColumn", 1},
                          {"endLine", place.line},
                          {"endColumn", width_of(place)},
                          {"module", module_name(place)}};
    for (const auto& [name, value] : step.picks) action["context"][name] = value_json(spec_, value);
    actions.push_back(json::array({states[at - 1], action, states[target_of_step(trace, at)]}));
  }
  return support::write_json({{"counterexample", {{"action", actions}, {"state", states}}}, {"vars", names}}) + "\n";
}

std::string Notation::as_module(const Trace& trace, const std::string& name) const {
  std::vector<std::string> states;
  std::vector<std::string> actions;
  for (std::size_t at = 0; at < states_in(trace); ++at) {
    std::vector<std::string> fields;
    for (const auto& [variable, value] : variables(trace.steps[at].state))
      fields.push_back(variable + " |-> " + to_text(spec_, value));
    states.push_back(fmt::format("<<{}, [{}]>>", at + 1, fmt::join(fields, ", ")));
  }
  for (std::size_t at = 1; at < trace.steps.size(); ++at) {
    const finite::Place place = place_of(trace.steps[at]);
    actions.push_back(
        fmt::format("<<{0}, [name |-> \"{1}\", location |-> [beginLine |-> {2}, beginColumn |-> 1, endLine |-> {2}, "
                    "endColumn |-> {3}, module |-> \"{4}\"]], {5}>>",
                    states[at - 1], trace.steps[at].action, place.line, width_of(place), module_name(place),
                    states[target_of_step(trace, at)]));
  }
  return fmt::format(
      "---- MODULE {} ----\nLOCAL INSTANCE TLC\nLOCAL INSTANCE Integers\n\nCounterExample ==\n"
      "  [state |-> {{\n    {}}},\n   action |-> {{\n    {}}}]\n====\n",
      name, fmt::join(states, ",\n    "), fmt::join(actions, ",\n    "));
}

}  // namespace parley::targets::tlc
