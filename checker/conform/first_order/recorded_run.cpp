#include "checker/conform/first_order/recorded_run.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/error.hpp"

namespace parley::conform {

RecordedRun::RecordedRun(const ExecutableModel& model, RecordedRun* parent)
    : model_(model), root_(parent == nullptr ? *this : *parent) {}

void RecordedRun::refuse(std::string_view name, const std::string& expectation) const {
  throw InputError(model_.file, name, "the protocol's mapping " + expectation);
}

Action RecordedRun::symbol_action(Action::Kind kind, std::string_view name, Elements arguments, Element value) const {
  const std::vector<first_order::Symbol>& symbols = model_.model.symbols;
  const auto symbol = std::ranges::find(symbols, name, &first_order::Symbol::name);
  if (symbol == symbols.end() || symbol->domain.size() != arguments.size())
    refuse(name, fmt::format("expects a symbol of this name with {} arguments", arguments.size()));
  Action action{kind, static_cast<std::size_t>(symbol - symbols.begin()), root_.step_, {}, value.value};
  std::ranges::transform(arguments, action.arguments.begin(), &Element::value);
  if (value.is_open || std::ranges::any_of(arguments, &Element::is_open))
    refuse(name, "may leave only the arguments of transitions open");
  return action;
}

Action RecordedRun::transition_action(std::string_view name, Elements arguments) const {
  const auto declared = std::span(model_.model.transitions).first(model_.transitions.size());
  const auto transition = std::ranges::find(declared, name, &first_order::Transition::name);
  if (transition == declared.end() || transition->parameters.size() != arguments.size())
    refuse(name, fmt::format("expects a transition of this name with {} parameters", arguments.size()));
  Action action{Action::Kind::kTake, static_cast<std::size_t>(transition - declared.begin()), root_.step_};
  std::ranges::transform(arguments, action.arguments.begin(), &Element::value);
  std::ranges::transform(arguments, action.is_open.begin(), &Element::is_open);
  return action;
}

void RecordedRun::set(std::string_view symbol, Elements arguments, Element value) {
  actions_.push_back(symbol_action(Action::Kind::kSet, symbol, arguments, value));
  if (model_.schema.is_order[actions_.back().id]) refuse(symbol, "must not set entries of an order");
}

void RecordedRun::sort_key(std::string_view order, Element element, Element key) {
  actions_.push_back(symbol_action(Action::Kind::kSortKey, order, {element, element}, key));
  if (!model_.schema.is_order[actions_.back().id]) refuse(order, "must list this relation among its orders");
}

void RecordedRun::define_quorums(std::string_view member, std::uint32_t n, std::uint32_t size) {
  member_ = member;
  processes_ = n;
  quorum_size_ = size;
  quorum_sort_ = model_.model.symbols[symbol_action(Action::Kind::kSet, member, {0, 0}, true).id].domain[1];
  quorum(ProcessSet::first(n));
}

Element RecordedRun::quorum(const ProcessSet& members) {
  if (!quorum_sort_) refuse("", "must call define_quorums before quorum");
  std::vector<std::uint32_t> ids;
  members.for_each([&](ProcessId id) {
    if (id.value < processes_) ids.push_back(id.value);
  });
  if (ids.size() < quorum_size_) {
    reject(fmt::format("it relies on {{{}}}, but a quorum has {} of {} processes", fmt::join(ids, ", "), quorum_size_,
                       processes_));
    return 0;
  }
  const auto [place, is_new] = quorums_.try_emplace(ids, static_cast<Value>(quorums_.size()));
  if (is_new)
    for (const std::uint32_t id : ids) set(member_, {id, place->second}, true);
  return place->second;
}

void RecordedRun::take(std::string_view transition, Elements arguments) {
  if (!root_.objection_) actions_.push_back(transition_action(transition, arguments));
}

void RecordedRun::take_once(std::string_view transition, Elements arguments) {
  const Action action = transition_action(transition, arguments);
  if (!root_.objection_ && taken_.emplace(action.id, action.arguments, action.is_open).second)
    actions_.push_back(action);
}

void RecordedRun::expect(std::string_view symbol, Elements arguments, Element value) {
  if (!root_.objection_) actions_.push_back(symbol_action(Action::Kind::kExpect, symbol, arguments, value));
}

void RecordedRun::object(bool is_out_of_scope, std::string_view reason) {
  if (!root_.objection_) root_.objection_ = {is_out_of_scope, root_.step_, std::string(reason)};
}

std::string RecordedRun::text_of(SortId sort, Value element) const {
  if (sort == first_order::kBoolSort) return element != 0 ? "true" : "false";
  for (const auto& [ids, number] : quorums_)
    if (sort == quorum_sort_ && number == element) return fmt::format("{{{}}}", fmt::join(ids, ", "));
  return std::to_string(element);
}

}  // namespace parley::conform
