#include "targets/mappings/script.hpp"

#include <algorithm>
#include <cctype>
#include <deque>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/scenario/typed.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "targets/mappings/splicing.hpp"

namespace parley::mappings {
namespace {

// What `quint run --mbt` adds to each state.
constexpr std::string_view kActionTaken = "mbt::actionTaken";
constexpr std::string_view kPicks = "mbt::nondetPicks";

constexpr std::size_t kMostRepetitions = 1'000'000;  // of the loops in one trace

[[noreturn]] void expected(const std::string& what) {
  throw std::invalid_argument("expected " + what);
}

bool is_name_character(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_';
}

std::string take_name(std::string_view& rest) {
  std::size_t size = 0;
  while (size < rest.size() && (is_name_character(rest[size]) || rest.substr(size).starts_with("::")))
    size += rest[size] == ':' ? 2U : 1U;
  return std::string(std::exchange(rest, rest.substr(size)).substr(0, size));
}

std::string names_in(const Value& record) {
  std::vector<std::string> names;
  for (const Value& key : record.keys)
    if (!key.text.starts_with("mbt::")) names.push_back(key.text);
  return fmt::format("{}", fmt::join(names, ", "));
}

class ScriptWriter {
 public:
  ScriptWriter(const ModelMapping& mapping, const ItfTrace& trace, MappingUse& use)
      : mapping_(mapping), trace_(trace), use_(use) {}

  std::vector<ScriptLine> write() {
    for (const Value& key : trace_.states.front().keys)
      if (!key.text.starts_with("mbt::")) use_.variables.insert(key.text);
    try {
      for (; state_ < trace_.states.size(); ++state_) write_state();
    } catch (const std::invalid_argument& error) {
      throw InputError(mapping_.declarations.file, fmt::format("line {}", line_->number),
                       fmt::format("{:.400} (in state {} of {})", error.what(), state_, trace_.file));
    }
    return std::move(script_);
  }

 private:
  void write_state() {
    action_ = state_ == 0 ? initial_action() : read_action();
    const auto section = mapping_.on.find(action_);
    if (section != mapping_.on.end()) {
      ++use_.actions[action_];
      for (const MappingLine& line : section->second) write_line(line);
    } else if (state_ > 0) {
      refuse_state(fmt::format("expected a line `on {:.100}` in {}", action_, mapping_.declarations.file));
    }
    for (const MappingLine& line : mapping_.compare) write_line(line);
  }

  [[noreturn]] void refuse_state(const std::string& why) const {
    throw InputError(trace_.file, fmt::format("/states/{}", state_), why);
  }

  // The first state follows no step, but Quint's Rust backend may label it with a step's name.
  std::string initial_action() {
    if (mapping_.on.contains("init")) return "init";
    const std::string label = read_action();
    const bool says_so = label.find("init") != std::string::npos || label.find("Init") != std::string::npos;
    return says_so || mapping_.action.number != 0 ? label : "init";
  }

  std::string read_action() {
    line_ = &mapping_.action;
    referred_.clear();
    const Value* name = line_->number == 0 ? trace_.states[state_].field(kActionTaken) : &whole(line_->text, state_);
    if (name == nullptr)
      refuse_state("expected mbt::actionTaken; use quint run --mbt, or add to the mapping: action $VARIABLE");
    if (name->kind != Value::Kind::kString && name->tag() == nullptr)
      refuse_state("expected a string or a variant as the action");
    use_.compared.insert(referred_.begin(), referred_.end());  // what names the action needs no other comparison
    return name->tag() != nullptr ? *name->tag() : name->text;
  }

  void write_line(const MappingLine& line) {
    line_ = &line;
    referred_.clear();
    expand(line.qualifiers);
    derived_.clear();
  }

  void expand(std::span<const Qualifier> qualifiers) {
    if (qualifiers.empty()) {
      std::string text = substitute(line_->text, mapping_.renamed);
      script_.push_back({std::move(text), state_, action_, line_->number, !referred_.empty()});
      use_.lines.insert(line_->number);
      if (line_->text.starts_with("expect ") || line_->text.starts_with("allow "))
        use_.compared.insert(referred_.begin(), referred_.end());
    } else if (qualifiers.front().kind <= Qualifier::Kind::kForNew) {
      repeat(qualifiers.front(), qualifiers.subspan(1));
    } else if (holds(qualifiers.front()) != qualifiers.front().is_negated) {
      expand(qualifiers.subspan(1));
    }
  }

  const std::vector<Value>& members(const std::string& reference, std::size_t state) {
    const Value& value = whole(reference, state);
    if (value.kind < Value::Kind::kList || value.kind == Value::Kind::kRecord)
      expected(fmt::format("a set, list or map as {}, found {}", reference, to_json_text(value)));
    return value.kind == Value::Kind::kMap ? value.keys : value.items;
  }

  void repeat(const Qualifier& loop, std::span<const Qualifier> inner) {
    const bool skips_old = loop.kind == Qualifier::Kind::kForNew && state_ > 0;
    std::vector<Value> old = skips_old ? members(loop.right, state_ - 1) : std::vector<Value>();
    for (const Value& member : members(loop.right, state_)) {
      if (++repetitions_ > kMostRepetitions) expected(fmt::format("at most {} repetitions", kMostRepetitions));
      if (const auto known = std::find(old.begin(), old.end(), member); known != old.end()) {
        old.erase(known);
        continue;
      }
      scope_.emplace_back(loop.left, &member);
      expand(inner);
      scope_.pop_back();
    }
  }

  // A condition speaks of the model, so nothing is renamed.
  scenario::Term model_term(std::string_view text) {
    const std::string plain = substitute(text, {});
    std::optional<scenario::Term> term = scenario::parse_term(plain);
    if (!term) expected("a value, found " + plain);
    if (term->is_word("none")) return typed_form(scenario::kTypedValue, *term);  // it differs from Some(None)
    return *std::move(term);
  }

  bool holds(const Qualifier& condition) {
    const scenario::Term left = model_term(condition.left);
    const scenario::Term right = model_term(condition.right);
    if (condition.kind == Qualifier::Kind::kIfIs) return matches(right, lowered(left));
    const scenario::Term all = lowered(right);
    if (all.shape < scenario::Term::Shape::kList) expected("a set, list or map after in, found " + all.text);
    // A mapping's own {} may be a set.
    const bool is_empty_set = left.text == scenario::kTypedSet && left.items.empty();
    return std::ranges::any_of(all.keys.empty() ? all.items : all.keys, [&](const scenario::Term& member) {
      return matches(left, member) ||
             (is_empty_set && member.sort == scenario::Term::Sort::kUnknown && format_term(member) == "{}");
    });
  }

  std::string substitute(std::string_view rest, const Renamings& renamed) {
    const bool is_setting = rest.starts_with("set ");
    std::string out;
    for (bool is_quoted = false; !rest.empty();) {
      const bool is_process = rest.starts_with("p$") && (out.empty() || !is_name_character(out.back()));
      if (!is_quoted && (is_process || rest.front() == '$')) {
        rest.remove_prefix(is_process ? 1 : 0);
        const Value& value = take_reference(rest, state_);
        out += is_setting ? json_setting(value, renamed)
                          : spliced(is_process ? as_processes(value) : value, renamed, out, rest);
        continue;
      }
      if (rest.front() == '"') is_quoted = !is_quoted;
      const std::size_t size = is_quoted && rest.front() == '\\' && rest.size() > 1 ? 2 : 1;
      out += std::exchange(rest, rest.substr(size)).substr(0, size);
    }
    return out;
  }

  const Value& whole(std::string_view reference, std::size_t state) {
    const Value& value = take_reference(reference, state);
    if (!support::trim(reference).empty()) expected(fmt::format("the end of the reference, found {}", reference));
    return value;
  }

  // REQUIRES: `rest` starts with $.
  const Value& take_reference(std::string_view& rest, std::size_t state) {
    rest.remove_prefix(1);
    const bool is_old = rest.starts_with("old.");
    if (is_old) rest.remove_prefix(4);
    const Value* value =
        is_old ? &variable(take_name(rest), state == 0 ? 0 : state - 1) : &named(take_name(rest), state);
    while (rest.starts_with('.') || rest.starts_with('[')) {
      if (std::exchange(rest, rest.substr(1)).front() == '.') {
        value = &field_of(*value, take_name(rest));
        continue;
      }
      const std::size_t close = find_outside(rest, "]");
      constexpr int kDeepest = 16;
      if (close == std::string_view::npos || ++depth_ > kDeepest) expected("a key and a closing ]");
      value = &entry_of(*value, format_term(lowered(model_term(rest.substr(0, close)))));
      --depth_;
      rest.remove_prefix(close + 1);
    }
    return *value;
  }

  const Value& named(const std::string& name, std::size_t state) {
    const auto bound = std::find_if(scope_.rbegin(), scope_.rend(), [&](const auto& one) { return one.first == name; });
    if (bound != scope_.rend()) return *bound->second;
    const Value* picks = trace_.states[state_].field(kPicks);
    const Value* pick = picks == nullptr ? nullptr : picks->field(name);
    if (pick == nullptr) return variable(name, state);
    if (pick->tag() == nullptr || *pick->tag() != "Some") expected(fmt::format("that {} picks {}", action_, name));
    referred_.emplace(kPicks);
    return *pick->field("value");
  }

  // The name may leave out the modules before it.
  const Value& variable(const std::string& name, std::size_t state) {
    const Value& variables = trace_.states[state];
    const bool is_whole = variables.field(name) != nullptr;
    std::vector<std::string> found;
    for (const Value& key : variables.keys)
      if (is_whole ? key.text == name : key.text.ends_with("::" + name)) found.push_back(key.text);
    if (found.empty()) expected(fmt::format("a pick or one of the variables {}, found ${}", names_in(variables), name));
    if (found.size() > 1) expected(fmt::format("one of {} in place of ${}", fmt::join(found, ", "), name));
    referred_.insert(found.front());
    return *variables.field(found.front());
  }

  const Value& field_of(const Value& value, const std::string& name) {
    if (value.kind == Value::Kind::kMap && name == "values")
      return derived_.emplace_back(Value{Value::Kind::kList, "", value.items});
    if (const Value* field = value.field(name)) return *field;
    expected(fmt::format("a record with the field {}, found {}", name, to_json_text(value)));
  }

  static const Value& entry_of(const Value& value, const std::string& key) {
    const bool is_list = value.kind == Value::Kind::kList || value.kind == Value::Kind::kTuple;
    for (std::size_t at = 0; at < (is_list ? value.items.size() : value.keys.size()); ++at) {
      const scenario::Term own = pattern_of(is_list ? Value::number(at) : value.keys[at], {});
      if (format_term(own) == key || (own.shape == scenario::Term::Shape::kWord && '"' + own.text + '"' == key))
        return value.items[at];
    }
    expected(fmt::format("a map or list with the key {}, found {}", key, to_json_text(value)));
  }

  const ModelMapping& mapping_;
  const ItfTrace& trace_;
  MappingUse& use_;
  std::vector<ScriptLine> script_;
  std::size_t state_ = 0;
  std::string action_;
  const MappingLine* line_ = nullptr;
  std::set<std::string> referred_;                           // the variables that this line has read
  std::vector<std::pair<std::string, const Value*>> scope_;  // the variables of loops
  std::deque<Value> derived_;                                // values that the trace does not hold
  std::size_t repetitions_ = 0;
  int depth_ = 0;
};

}  // namespace

std::vector<ScriptLine> script_of(const ModelMapping& mapping, const ItfTrace& trace, MappingUse& use) {
  return ScriptWriter(mapping, trace, use).write();
}

}  // namespace parley::mappings
