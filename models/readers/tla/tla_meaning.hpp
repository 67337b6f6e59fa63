// What expressions of a TLA+ module mean for a threshold automaton: numbers and conditions over its names.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "models/automata/threshold_automaton.hpp"
#include "models/readers/ta_expression.hpp"
#include "models/readers/tla/tla_arithmetic.hpp"
#include "models/readers/tla/tla_expansion.hpp"
#include "models/readers/tla/tla_syntax.hpp"

namespace parley {

// Names with a fixed meaning in models of this kind.
inline constexpr std::string_view kTlaProcesses = "Processes";           // the set of correct processes
inline constexpr std::string_view kTlaProcessCount = "NbOfCorrProc";     // its size
inline constexpr std::string_view kTlaLocations = "ProcessesLocations";  // from a process to its location

// All functions throw InputError with the place of the offending node. Not thread-safe. The module and the automaton,
// whose parameters, shared variables and locations must be filled in, must outlive it.
class TlaMeaning {
 public:
  using Value = std::variant<LinearExpr, Formula>;

  TlaMeaning(const TlaModule& module, const ThresholdAutomaton& automaton, std::string_view file_name);

  Value value(const TlaNode& node, const TaScope& scope);
  LinearExpr expression(const TlaNode& node, const TaScope& scope);
  Formula formula(const TlaNode& node, const TaScope& scope);

  // Where the node is the name of a definition without parameters, the definition's body; again and again.
  const TlaNode& resolve(const TlaNode& node) const;
  const TlaDefinition* find_definition(std::string_view name) const;
  bool is_name(const TlaNode& node, std::string_view name) const;

  TlaNode expand(const TlaNode& node) { return expander_.expand(node); }
  TlaNode expand(const Token& name) { return expand(TlaNode{.kind = TlaKind::kName, .token = name, .children = {}}); }
  bool was_used(std::string_view name) const { return expander_.was_used(name); }

  // The following take expanded nodes.
  // Until further notice, the process that the quantifier binds is in this location.
  void place(const TlaNode& quantifier, std::uint32_t where) { places_[quantifier.binder] = where; }
  // Of a string, or of ProcessesLocations[p].
  std::uint32_t location(const TlaNode& node) const;
  std::optional<std::uint32_t> find_shared(const TlaNode& node) const;
  // The strings S of ProcessesLocations \in [Processes -> S], or s of ProcessesLocations = [p \in Processes |-> s].
  std::optional<std::vector<const TlaNode*>> codomain(const TlaNode& node) const;
  void demand_processes(const TlaNode& domain) const;

  const LinearExpr& symbol(std::string_view name) const { return symbols_.at(name); }
  const ThresholdAutomaton& automaton() const { return automaton_; }
  const TlaArithmetic& arithmetic() const { return arithmetic_; }
  // Counts work and memory against the limit for one module.
  void charge(const Token& where, std::size_t steps);

  [[noreturn]] void fail(const Token& where, const std::string& expectation) const;
  [[noreturn]] void fail_expected(const TlaNode& where, const std::string& what) const;

 private:
  template <class Compute>
  auto computed(const TlaNode& where, Compute compute) const;
  TlaNumber as_number(const TlaNode& node);
  TlaNumber literal(const Token& token) const;
  Formula as_formula(const TlaNode& node);
  Formula connective(const TlaNode& node);
  Formula choice(const TlaNode& condition, Formula then, Formula otherwise);
  Formula relate(const TlaNode& left, Relation relation, const TlaNode& right);
  Formula membership(const TlaNode& element, const TlaNode& set);
  Formula confined_to(const TlaNode& node, const std::vector<const TlaNode*>& names);
  Formula quantified(const TlaNode& node);
  LinearExpr cardinality(const TlaNode& node);
  std::vector<std::pair<Formula, LinearExpr>> by_location(const TlaNode& bound);

  const TlaModule& module_;
  const ThresholdAutomaton& automaton_;
  std::string_view file_name_;
  std::unordered_map<std::string_view, LinearExpr> symbols_;
  std::unordered_map<std::string_view, std::uint32_t> locations_;
  std::unordered_map<int, std::uint32_t> places_;  // by binder
  TlaExpander expander_;
  TlaArithmetic arithmetic_;
  TaScope scope_;
  std::size_t steps_ = 0;
};

}  // namespace parley
