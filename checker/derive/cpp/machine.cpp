#include "checker/derive/cpp/machine.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "protocols/core/enumerate.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contain.hpp"

namespace parley::derive::cpp {
namespace {

// A location has a path for each message.
constexpr std::size_t kMostMessages = 200;
// For one input.
constexpr std::size_t kMostPaths = 2000;
// The control of a process that has left within_bounds. As in `explore`, its last step counts.
constexpr Item kOutside = 1;

// The field of the first part of which `is_one` is true, where `field` is that of the whole; else empty.
std::string_view field_with(const reflect::Type& type, std::string_view field,
                            FunctionRef<bool(const reflect::Type&)> is_one, std::set<const reflect::Type*> seen = {}) {
  if (is_one(type)) return field;
  for (std::size_t index = 0; index < type.parts.size() && (index > 0 || seen.insert(&type).second); ++index) {
    const std::string_view name = type.kind == reflect::Kind::kStruct ? type.names[index] : field;
    if (const std::string_view found = field_with(*type.parts[index], name, is_one, seen); !found.empty()) return found;
  }
  return {};
}

bool has_integers(const reflect::Type& type) {
  return !field_with(type, "any", [](const reflect::Type& part) { return part.is_number(); }).empty();
}

// Replaces each integer, which is a position in `integers`. False if one does not fit its field.
bool fill_integers(reflect::Ref value, const std::vector<std::int64_t>& integers) {
  if (value.type->is_number()) {
    const std::int64_t integer = integers.at(reflect::load(reflect::to_const(value)));
    reflect::store(value, static_cast<std::uint64_t>(integer));
    return static_cast<std::uint64_t>(integer < 0 && value.type->is_signed ? ~integer : integer) <=
           reflect::max_of(*value.type);
  }
  bool fits = true;
  reflect::for_each_part(value, [&](reflect::Ref part) { fits = fill_integers(part, integers) && fits; });
  return fits;
}

std::string obstacle_of(const PropertyInfo& property) {
  if (property.kind == PropertyKind::kSometimes) return "it is about some run";
  return property.bounds.within || property.bounds.again_within ? "a bound on time is not proved; leave out `within`"
                                                                : "";
}

}  // namespace

bool have_same_outcome(const Path& one, const Path& other) {
  const auto parts = [](const Path& path) { return std::tie(path.ending, path.control, path.own); };
  const auto deed = [](const Effect& effect) { return std::tuple(effect.kind, effect.item, effect.to); };
  return parts(one) == parts(other) && std::ranges::equal(one.effects, other.effects, {}, deed, deed);
}

NotDerivable Places::obstacle_at(const SourceLine& place, std::string_view advice) {
  const SourceLine known = shown(place);
  return NotDerivable{fmt::format("{}:{}: {}", known.file, known.line, advice)};
}

void require_plain_values(const reflect::Type& message, const reflect::Type& timer, const reflect::Type& output,
                          Places& places) {
  using reflect::Kind;
  const auto refuse = [&](const reflect::Type& type, const char* name, std::initializer_list<Kind> kinds,
                          const char* advice) {
    const auto is_one = [&](const reflect::Type& part) { return std::ranges::count(kinds, part.kind) > 0; };
    if (const std::string_view field = field_with(type, name, is_one); !field.empty())
      throw places.obstacle_at(places.of_word(field), fmt::format("the {} holds {}", name, advice));
  };
  for (const auto& [type, name] : {std::pair{&message, "Message"}, {&timer, "Timer"}, {&output, "Output"}}) {
    refuse(*type, name, {Kind::kSigned}, "a signature, which is not followed in C++; count the senders of messages");
    refuse(*type, name, {Kind::kProcess, Kind::kProcessSet, Kind::kPerProcess}, "an id; use the sender, in a tally");
    refuse(*type, name, {Kind::kErased}, "a Count; use std::uint32_t for a round, and send no count");
  }
  refuse(message, "Message", {Kind::kString, Kind::kBytes, Kind::kSequence, Kind::kOrdered},
         "a text or a list; use bool, integers, enumerations, and optionals, arrays, variants or structs of those");
  const auto lacks_values = [](const reflect::Type& part) { return part.may_lack_values; };
  if (const std::string_view field = field_with(message, "Message", lacks_values); !field.empty())
    throw places.obstacle_at(places.of_word(field), "not all enumerators are known; base the type on std::uint8_t");
}

Machine::Machine(const Code& code, Coverage coverage, Observer* observer)
    : code_(code), observer_(observer), order_(std::move(coverage.integers)) {
  Vocabulary& words = words_.vocabulary;
  words_.integers = {order_.begin(), order_.end()};
  words_.twins = std::move(coverage.twins);
  words_.lasts = std::move(coverage.lasts);
  words.may_need_more_values = coverage.may_need_more;
  words.has_untried_entries = coverage.has_untried_entries;
  words_.names = code.names;
  words.resilience = code.resilience;
  words.is_byzantine = code.facts->tolerates_byzantine;
  words.is_uniform = code.facts->is_uniform;
  words.correct = {{kCorrectCell, kIn}};
  for (const PropertyInfo& property : code.facts->properties.first(code.facts->first_invariant)) {
    words.properties.push_back({std::string(property.name), !is_liveness(property.kind), obstacle_of(property)});
    if (property.kind == PropertyKind::kSometimes) words.left_out.emplace_back(property.name);
  }
  configure();
}

// The default of a parameter may be computed from those of n and t, which are constants in the plain build too.
void Machine::configure() {
  const Control none;
  const Record own;
  const auto always = [](const Constraints&) { return true; };
  const Feasibility is_feasible = always;
  const Step step(exported_, words_, {kAnonymous, &none, &own, {}, &is_feasible}, nullptr);
  try {
    config_ = reflect::Value(*exported_.config);
    code_.read_parameters(config_.data());
  } catch (const NotDerivable& refusal) {
    throw code_.places->obstacle_at(code_.places->of_word("Config"), refusal.what());
  }
  exported_.set_size(config_.data(), words_.operand_of({{{kN, 1}}}), words_.operand_of({{{kT, 1}}}));
}

void Machine::list_messages() {
  const auto too_many = [&] {
    return code_.places->obstacle_at(
        code_.places->of_word("Message"),
        fmt::format("there are more than {} messages; use bool or enumerations for their fields", kMostMessages));
  };
  for (const std::int64_t integer : words_.integers)
    if (std::ranges::count(order_, integer) == 0) order_.push_back(integer);
  Domain domain;
  domain.values.clear();
  for (std::size_t position = 0; position < order_.size(); ++position) domain.values.push_back(position);
  std::vector<Bytes> encodings;
  try {
    encodings = reflect::enumerate_encodings(*exported_.message->type, domain);
  } catch (const NotApplicable&) {
    throw too_many();
  }
  const Record own;
  Step step(exported_, words_, {kAnonymous, &controls_.front(), &own, {}}, nullptr);
  words_.messages = {};
  words_.vocabulary.messages.clear();
  for (const Bytes& bytes : encodings) {
    reflect::Value message(*exported_.message);
    reflect::assign_bytes(message.ref(), bytes);
    const reflect::ConstRef made = reflect::to_const(message.ref());
    if (!fill_integers(message.ref(), order_)) continue;
    if (words_.messages.number_of(step.key_of(made), message) == words_.vocabulary.messages.size())
      words_.vocabulary.messages.push_back({reflect::text_of(made), reflect::text_of(made), std::nullopt});
  }
  if (words_.messages.size() > kMostMessages) throw too_many();
}

void Machine::begin() {
  Vocabulary& words = words_.vocabulary;
  controls_.assign(kOutside + 1, {});
  numbers_.clear();
  matching_cells_.clear();
  words.is_stale = false;
  words.comparisons.clear();
  words.names.assign(words_.names.begin(), words_.names.end());
  if (has_integers(*exported_.message->type)) words.values.assign(words_.integers.begin(), words_.integers.end());
  list_messages();
}

reflect::ConstRef Machine::value_of(const Input& input) const {
  if (input.kind == Input::Kind::kMessage) return words_.messages[input.item].ref();
  return (input.kind == Input::Kind::kTimer ? words_.timers : words_.outputs)[input.item].ref();
}

std::optional<reflect::ConstRef> Machine::state_of(Item control) const {
  if (control <= kOutside) return std::nullopt;
  return controls_.at(control).state.ref();
}

Item Machine::number_of(const std::string& key, Control after) {
  const auto [entry, is_new] =
      numbers_.emplace(std::tuple{key, after.condition, after.before}, static_cast<Item>(controls_.size()));
  if (is_new) controls_.push_back(std::move(after));
  return entry->second;
}

SourceLine Machine::place_of_handler(Input::Kind kind) const {
  constexpr std::array kNames{"on_start", "on_timer", "on_message", "problem", "observe", "kProperties"};
  return code_.places->of_word(kNames.at(static_cast<std::size_t>(kind)));
}

void Machine::note_order(Item output, Control& after) const {
  const std::string& text = words_.vocabulary.outputs[output];
  for (const Twins& pair : words_.twins)
    if (const auto led = pair.is_led_by_last.find(text); led != pair.is_led_by_last.end())
      after.is_renamed.emplace(pair.last, led->second);
}

// False for a property that is true.
bool Machine::run(Step& step, Control& after) {
  const auto [kind, item, origin] = step.path.input;
  const void* config = config_.data();
  const Operand self = step.id_of(kSelf);
  if (kind == Input::Kind::kStart) after.state = reflect::Value(*exported_.state);
  if (kind == Input::Kind::kMonitorStart) after.state = reflect::Value(*exported_.monitor);
  void* state = after.state.data();
  if (kind == Input::Kind::kProperty) {
    if (std::ranges::any_of(after.is_renamed, [](const auto& pair) { return pair.second; })) return false;
    if (exported_.unpromised(state).contains(item)) step.refuse("this instance does not promise the property");
    const bool fails = exported_.failing(state, !words_.vocabulary.properties[item].is_safety).contains(item);
    step.require_member();
    return fails && !step.is_void;
  }
  if (kind == Input::Kind::kStart) exported_.start(config, state, self);
  if (kind == Input::Kind::kTimer) exported_.on_timer(config, state, self, words_.timers[item].data());
  if (kind == Input::Kind::kMessage)
    exported_.on_message(config, state, self, step.id_of(origin), words_.messages[item].data());
  if (kind == Input::Kind::kOutput) {
    exported_.observe(state, self, words_.outputs[item].data());
    note_order(item, after);
  }
  if (kind == Input::Kind::kMonitorStart) {
    exported_.start_monitor(config, state);
    after.condition = step.path.condition;
    after.before = step.path.before;
  }
  const bool is_inside = kind >= Input::Kind::kMonitorStart || exported_.within_bounds(config, state);
  const std::string key = step.settle(after);
  if (step.refusal) return true;
  step.path.control = is_inside ? number_of(key, std::move(after)) : kOutside;
  if (is_inside) return true;
  std::erase_if(step.path.effects, [](const Effect& effect) {
    return effect.kind == Effect::Kind::kSetTimer || effect.kind == Effect::Kind::kCancelTimer;
  });
  if (step.path.effects.empty() && step.new_integers.empty()) step.path.ending = Path::Ending::kLeavesBounds;
  return true;
}

bool Machine::follow(Step& step, Item control) {
  Path& path = step.path;
  Places& places = *code_.places;
  path.place = place_of_handler(path.input.kind);
  bool is_given = true;
  if (control == kOutside) {
    path.ending = Path::Ending::kLeavesBounds;
  } else {
    auto after = std::make_unique<Control>(controls_.at(control));
    if (const auto failure = contain([&] { is_given = run(step, *after); }, step.progress)) {
      discard(after, *failure);
      if (failure->kind == Failure::Kind::kHang) throw places.obstacle_at(path.place, "the handler does not return");
      path.ending = Path::Ending::kThrows;
      const bool is_trap = failure->text.ends_with("SIGILL");  // the build's test of a divisor
      path.problem = fmt::format("on some path the handler {}; rule that out with `if`",
                                 is_trap ? "divides by zero, or traps" : failure->text);
    }
  }
  if (step.refusal) {
    path.ending = Path::Ending::kNotFollowed;
    path.problem = step.refusal->advice;
    if (!step.refusal->field.empty()) path.place = places.of_word(step.refusal->field);
    if (observer_ == nullptr) path.place = places.of_stack(step.refusal->stack).value_or(path.place);
  }
  path.place = places.shown(path.place);
  if (path.ending == Path::Ending::kReturns) {
    for (const std::int64_t integer : step.new_integers) words_.learn_integer(integer);
    return is_given;
  }
  path.effects.clear();
  const auto read = path.before.find(path.input.origin);
  path.after = read == path.before.end() ? Record() : read->second;
  return true;
}

// A tally may be for an integer in another field, as that of the votes which match a proposal is. That shows in which
// messages it takes. Returns whether there are new ones.
bool Machine::learn_matching_cells(const Control& control, const std::vector<Path>& paths, Items& cells) {
  const std::size_t size_before = cells.size();
  for (const Twins& pair : words_.twins) {
    const std::vector<std::int64_t> held = integers_in(control.state.ref());
    if (std::ranges::count(held, pair.last) == 0) continue;
    std::map<Item, std::set<bool>> takes;  // whether a message with only one of the two was for the last
    for (const Path& path : paths) {
      if (path.input.kind != Input::Kind::kMessage || path.after.empty()) continue;
      const std::vector<std::int64_t> integers = integers_in(words_.messages[path.input.item].ref());
      const bool is_for_last = std::ranges::count(integers, pair.last) > 0;
      if (is_for_last == (std::ranges::count(integers, pair.first) > 0)) continue;
      for (const auto& [cell, entry] : path.after)
        if (entry != entry_of(path.before.at(path.input.origin), cell)) takes[cell].insert(is_for_last);
    }
    for (const auto& [cell, taken] : takes) {
      const auto key = words_.keys.find(cell);
      const auto is_twin = [&](std::int64_t one) { return one == pair.first || one == pair.last; };
      if (taken.size() > 1 || (key != words_.keys.end() && std::ranges::any_of(key->second, is_twin))) continue;
      if (*taken.begin()) cells.insert(cell);
      // It takes the votes that differ, of which further integers would make more.
      const bool is_of_dissent = !*taken.begin() && std::ranges::count(held, pair.first) == 0;
      words_.vocabulary.may_need_more_values |= is_of_dissent && control.cells.contains(cell);
    }
  }
  return cells.size() > size_before;
}

std::vector<Path> Machine::paths(Who name, Item control, const Record& own, const std::vector<Input>& inputs,
                                 Feasibility is_feasible) {
  if (code_.stop != nullptr && *code_.stop) throw NotDerivable("stopped while the automaton was derived");
  Step::Start start{name, &controls_.at(control), &own, {}, &is_feasible};
  if (words_.twins.empty() || control <= kOutside) return paths_with(start, control, inputs);
  Items& cells = matching_cells_[{name, control, own}];
  start.matching_cells = &cells;
  std::vector<Path> found = paths_with(start, control, inputs);
  if (learn_matching_cells(*start.control, found, cells)) found = paths_with(start, control, inputs);
  return found;
}

std::vector<Path> Machine::paths_with(Step::Start start, Item control, const std::vector<Input>& inputs) {
  std::vector<Path> found;
  for (const Input& input : inputs) {
    std::size_t runs = 0;
    const std::size_t first = found.size();
    std::vector<Path> split;
    for (std::vector<Script> scripts(1); !scripts.empty();) {
      if (++runs > kMostPaths)
        throw code_.places->obstacle_at(
            place_of_handler(input.kind),
            fmt::format("a handler has more than {} paths; test only the tallies that the message changes",
                        kMostPaths));
      start.input = input;
      start.script = std::move(scripts.back());
      Step step(exported_, words_, start, observer_);
      scripts.pop_back();
      const bool is_given = follow(step, control);
      if (step.path.ending != Path::Ending::kReturns) step.path.own = *start.own;
      if (is_given) (step.is_split ? split : found).push_back(std::move(step.path));
      std::ranges::move(step.other_scripts, std::back_inserter(scripts));
    }
    // A test for `count == quorum` must not succeed twice.
    std::erase_if(split, [&](const Path& path) {
      return !path.effects.empty() && std::ranges::any_of(std::span(found).subspan(first), [&](const Path& other) {
        return have_same_outcome(path, other);
      });
    });
    std::ranges::move(split, std::back_inserter(found));
  }
  return found;
}

}  // namespace parley::derive::cpp
