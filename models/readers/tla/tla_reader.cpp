#include "models/readers/tla/tla_reader.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "models/readers/ta_writer.hpp"
#include "models/readers/tla/tla_properties.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

constexpr TaScope kAssumption{.locations = false, .shared = false, .temporal = false, .where = "an assumption"};
constexpr std::size_t kMaxLocations = 50'000;

class TlaReader {
 public:
  TlaReader(std::string_view text, std::string_view file_name, std::string_view config, std::string_view config_name)
      : module_(parse_tla(text, file_name)),
        config_(parse_tla_config(config, config_name, module_)),
        file_name_(file_name) {}

  ThresholdAutomaton run() {
    automaton_.name = module_.name.text;
    automaton_.source.file = file_name_;
    automaton_.source.has_integers = true;
    read_declarations();
    meaning_.emplace(module_, automaton_, file_name_);
    read_locations();
    meaning_.emplace(module_, automaton_, file_name_);  // now with the locations
    read_assumptions();
    meaning_->expand(type_invariant());  // counts as used: it is no property unless something names it
    read_tla_properties(*meaning_, module_, config_, read_behavior(), automaton_);
    meaning_->arithmetic().declare_quotients(automaton_);
    separate_names();
    return std::move(automaton_);
  }

 private:
  [[noreturn]] void fail(const Token& where, const std::string& expectation) const {
    throw InputError(file_name_, place_of(where), expectation);
  }

  const TlaDefinition& required(std::string_view name, std::string_view purpose) const {
    const TlaDefinition* found = meaning_->find_definition(name);
    if (found == nullptr)
      fail(module_.name, "expected a module with a definition of " + std::string(name) + ", " + std::string(purpose) +
                             ", found none");
    return *found;
  }

  void read_declarations() {
    std::set<std::string_view> names;
    const auto declare = [&](const Token& name) {
      if (!names.insert(name.text).second)
        fail(name, "expected a new name, found " + describe(name) + ", which is already declared");
    };
    for (const Token& constant : module_.constants) {
      declare(constant);
      if (constant.text != kTlaProcesses) automaton_.parameters.emplace_back(constant.text);
    }
    for (const Token& variable : module_.variables) {
      declare(variable);
      if (variable.text != kTlaLocations) automaton_.shared.emplace_back(variable.text);
    }
    for (const TlaDefinition& definition : module_.definitions) declare(definition.name);
    for (const std::string_view needed : {kTlaProcesses, kTlaProcessCount})
      if (std::ranges::find(module_.constants, needed, &Token::text) == module_.constants.end())
        fail(module_.name, "expected a module with the constant " + std::string(needed) + ", found none");
    if (std::ranges::find(module_.variables, kTlaLocations, &Token::text) == module_.variables.end())
      fail(module_.name, "expected a module with the variable " + std::string(kTlaLocations) + ", found none");
  }

  const Token& type_invariant() const {
    const TlaDefinition* type = meaning_->find_definition("TypeOK");
    return type != nullptr ? type->name : required("TypeOk", "which names the locations").name;
  }

  void read_locations() {
    const TlaNode type = meaning_->expand(type_invariant());
    for (const TlaNode* part : operands_of(type, "/\\")) {
      if (const auto names = meaning_->codomain(*part)) {
        for (const TlaNode* name : *names) {
          Token location = name->token;
          location.text = location.text.substr(1, location.text.size() - 2);
          declare_location(location);
        }
      } else if (!is_operator(*part, "\\in") || !meaning_->find_shared(part->children[0]) ||
                 !meaning_->is_name(part->children[1], "Nat")) {
        meaning_->fail_expected(*part, "a shared variable in Nat, or ProcessesLocations in a set of functions");
      }
    }
    if (automaton_.locations.empty()) fail(type_invariant(), "expected ProcessesLocations \\in [Processes -> {...}]");
  }

  void declare_location(const Token& location) {
    const auto in_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; };
    if (location.text.empty() || std::isdigit(static_cast<unsigned char>(location.text.front())) != 0 ||
        !std::ranges::all_of(location.text, in_word))
      fail(location, "expected a location's name of letters, digits and '_', found " + describe(location));
    if (locations_.size() == kMaxLocations) fail(location, "expected at most 50000 locations, found more");
    if (!locations_.insert(location.text).second)
      fail(location, "expected a new location, found " + describe(location) + " again");
    automaton_.locations.emplace_back(location.text);
  }

  void read_assumptions() {
    for (const TlaNode& written : module_.assumptions) {
      const TlaNode assumption = meaning_->expand(written);
      for (const TlaNode* part : operands_of(assumption, "/\\")) {
        automaton_.source.assumptions.push_back(place_of(part->token));
        automaton_.assumptions.push_back(meaning_->formula(*part, kAssumption));
        const bool has_negatives = names_negatives(*part);
        for (std::size_t i = 0; i < automaton_.parameters.size(); ++i) {
          const std::string& name = automaton_.parameters[i];
          if (name != kTlaProcessCount && (has_negatives ? contains_name(*part, name) : computes(*part, name)))
            automaton_.source.signed_parameters.push_back(i);
        }
      }
    }
    std::string fixed;
    for (const auto& [name, value] : config_.constants) {
      automaton_.assumptions.push_back(compare(meaning_->symbol(name), Relation::kEqual, constant_expr(value)));
      fixed += (fixed.empty() ? "" : ", ") + std::string(name) + " = " + std::to_string(value);
    }
    if (!fixed.empty()) automaton_.source.warnings.push_back("the .cfg file restricts all verdicts to " + fixed);
  }

  // Constants are natural numbers by convention, unless an assumption computes them or has Int or a negative number.
  bool names_negatives(const TlaNode& node) const {
    return meaning_->is_name(node, "Int") || (node.kind == TlaKind::kPrefix && node.token.text == "-") ||
           std::ranges::any_of(node.children, [&](const TlaNode& child) { return names_negatives(child); });
  }

  static bool subtracts(const TlaNode& node) {
    return is_operator(node, "-") || std::ranges::any_of(node.children, subtracts);
  }

  // The node is name = e, or has name = e, e = name or name \in e anywhere, where e subtracts.
  bool computes(const TlaNode& node, std::string_view name, bool is_top = true) const {
    const auto is_side = [&](std::size_t side) { return meaning_->is_name(node.children[side], name); };
    if (is_operator(node, "=") && (subtracts(node) ? is_side(0) || is_side(1) : is_top && is_side(0))) return true;
    if (is_operator(node, "\\in") && is_side(0) && subtracts(node)) return true;
    return std::ranges::any_of(node.children, [&](const TlaNode& child) { return computes(child, name, false); });
  }

  bool contains_name(const TlaNode& node, std::string_view name) const {
    return meaning_->is_name(node, name) ||
           std::ranges::any_of(node.children, [&](const TlaNode& child) { return contains_name(child, name); });
  }

  TlaBehavior read_behavior() {
    std::optional<Token> spec = config_.specification;
    if (const TlaDefinition* usual = meaning_->find_definition("Spec");
        usual != nullptr && !spec && !config_.init && !config_.next)
      spec = usual->name;
    const Token start = spec ? *spec : (config_.init ? *config_.init : required("Init", "the initial condition").name);
    TlaBehavior behavior;
    read_tla_behavior(*meaning_, meaning_->expand(start), behavior);
    if (spec.has_value() != behavior.next.has_value())
      fail(start, std::string(spec ? "expected" : "expected no") + " [][Next]_vars in " + describe(start));
    if (!spec)
      behavior.next = read_tla_action(
          *meaning_, meaning_->expand(config_.next ? *config_.next : required("Next", "the rules").name));
    automaton_.inits = behavior.inits;
    for (const TlaRule& read : *behavior.next) automaton_.rules.push_back(read.rule);
    check_init(behavior, meaning_->was_used("Init") ? meaning_->find_definition("Init")->name : start);
    check_guards(*behavior.next);
    return behavior;
  }

  void check_init(const TlaBehavior& behavior, const Token& place) const {
    if (!behavior.places_processes)
      fail(place, "expected Init to place the processes: ProcessesLocations \\in [Processes -> {...}]");
    std::set<Symbol> mentioned;
    for (const Formula& init : behavior.inits)
      for_each_comparison(init, [&](const Comparison& comparison) {
        for (const Term& term : comparison.expr.terms) mentioned.insert(term.symbol);
      });
    for (std::uint32_t i = 0; i < automaton_.shared.size(); ++i)
      if (!mentioned.contains({SymbolKind::kShared, i}))
        fail(place, "expected Init to give '" + automaton_.shared[i] + "' a value");
  }

  void check_guards(const std::vector<TlaRule>& rules) const {
    if (has_resets_or_decrements(automaton_)) return;  // there every guard may turn back
    for (const auto& [rule, place] : rules)
      if (const auto turning = turning_comparison(automaton_, rule.guard)) {
        ThresholdAutomaton named = automaton_;
        meaning_->arithmetic().declare_quotients(named);
        fail(place, "expected a guard that is monotone, found '" + to_string(named, *turning) +
                        "', which rules can make true and false again");
      }
  }

  // In TLA+ the location "sent" and the variable sent differ; counterexample files have one namespace.
  void separate_names() {
    std::set<std::string> taken{"true", "false"};
    for (std::vector<std::string>* names : {&automaton_.shared, &automaton_.parameters, &automaton_.locations})
      for (std::string& name : *names)
        while (!taken.insert(name).second) name += '_';
  }

  TlaModule module_;
  TlaConfig config_;
  std::string_view file_name_;
  ThresholdAutomaton automaton_;
  std::set<std::string_view> locations_;
  std::optional<TlaMeaning> meaning_;
};

}  // namespace

ThresholdAutomaton read_configured_tla(std::string_view text, std::string_view file_name, std::string_view config,
                                       std::string_view config_name) {
  try {
    return TlaReader(text, file_name, config, config_name).run();
  } catch (const InputError& error) {
    throw InputError(error.file(), error.place(), error.expectation() + " (supported TLA+ subset: docs/models.md)");
  } catch (const ArithmeticOverflow&) {
    throw InputError(file_name, "", "expected coefficients below 2^63, found larger ones");
  }
}

ThresholdAutomaton read_tla(std::string_view text, std::string_view file_name) {
  return read_configured_tla(text, file_name, "", "");
}

}  // namespace parley
