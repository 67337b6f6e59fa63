// A finite TLA+ or Quint specification, as a graph of a few operators. The readers expand all definitions but the
// recursive ones, and give every binder a symbol of its own. They start from the syntax trees of SANY and Quint
// (readers.hpp), and make nodes through builder.hpp, which reduces both languages to these operators. values.hpp has
// the values, and problem.hpp says what is to be checked.
#pragma once

#include <algorithm>
#include <array>
#include <set>

#include "models/finite/surroundings.hpp"

namespace parley::finite {

// The operands are a, b and c, and x and y are the symbols that the operator binds in its last operand. Code relies
// on the groups: formulas from kNot, arithmetic from kAdd, sets from kSet and functions from kRecord.
enum class Op : std::uint8_t {
  kConstant,   // `value`
  kSymbol,     // `symbol`
  kNamed,      // a, which is the definition `text`
  kPrime,      // a in the next state
  kCall,       // the body of the routine `callee`, with its parameters bound to the values of the operands
  kRoutine,    // the body a, with parameters x, y, ...
  kUndefined,  // `text` says why
  kFailure,    // of an assertion, whose message is a if it has one
  kRefused,    // `text` says what cannot be encoded
  kToString,
  kNative,    // `native` of the operands
  kAlways,    // []a
  kTemporal,  // any other temporal formula; `text` is kWeak or kStrong for the fairness of the action b, with a =
              // ENABLED b
  kIf,
  kNot,
  kAnd,
  kOr,       // `text` is kStuttering for [a]_v, and kImplication for ~a \/ b
  kExists,   // \E x \in a : b
  kEnabled,  // `text` is kOwnVariables if it binds the variables of an instance
  kHidden,   // a for some next values of the variables x, y, ..., which a assigns and which are no part of a state
  kEqual,    // `text` is kAssignment for Quint's x' = e
  kIn,
  kLess,
  kAdd,
  kSubtract,
  kMultiply,
  kDivide,  // rounds down
  kModulo,
  kQuotient,  // rounds towards zero
  kRemainder,
  kPower,
  kChoose,  // the least x \in a with b
  kFold,    // starts with y = b, and sets y to c for each x \in a, the least first; `text` may be kAnyOrder
  kCardinality,
  kSet,
  kUnion,
  kFilter,   // {x \in a : b}
  kFlatMap,  // UNION {b : x \in a}
  kRange,
  kSubsets,
  kFunctions,  // [a -> b]
  kProduct,    // the functions that map each element of `value` into its operand
  kSequences,
  kAllOfKind,  // all integers or all strings: the values of the same kind as `value`
  kRecord,     // the function that maps each element of `value` to its operand
  kFunction,   // [x \in a |-> b]; `text` is kWritten if the user wrote it, or kOverlay for f @@ g, where a unites
               // their domains
  kApply,
  kDomain,
  kUpdate,  // [a EXCEPT ![b] = c], with x for @
  kLength,
  kConcatenate,
};

inline constexpr std::string_view kWeak = "$WF";
inline constexpr std::string_view kStrong = "$SF";
inline constexpr std::string_view kOwnVariables = "own variables";
inline constexpr std::string_view kOverlay = "@@";
inline constexpr std::string_view kWritten = "written";  // an entry of it has a value even if another has none
inline constexpr std::string_view kNaturals = "Nat";     // of the filter that stands for it
inline constexpr std::string_view kAnyOrder = "any order";
inline constexpr std::string_view kStuttering = "stuttering";
inline constexpr std::string_view kImplication = "=>";
inline constexpr std::string_view kAssignment = "assign";

inline constexpr std::string_view kModelModule = "ParleyToolboxModel";  // is made from a .launch file

struct Place {
  std::string_view file;
  std::uint32_t line = 0;

  std::string text() const;
  // Throws InputError.
  [[noreturn]] void refuse(std::string_view expectation) const;
};

using Symbol = std::uint32_t;

struct Native;
struct ExprNode;
using Expr = ExprNode*;

struct ExprNode {
  Op op = Op::kConstant;
  Place place;
  std::uint32_t id = 0;
  std::vector<Expr> args = {};
  std::vector<Symbol> binds = {};
  Symbol symbol = 0;
  Shape shape = Shape::kUntyped;
  Value value = nullptr;
  Expr callee = nullptr;
  std::string text = {};
  const Native* native = nullptr;
  Expr alternative = nullptr;  // to a native operator: the same value by other operators, for the circuit

  bool has_effect = false;    // so it must be evaluated each time; Spec::world is then among its free symbols
  bool is_top_level = false;  // a module's definition without parameters
  bool is_told_once = false;  // such a definition, which is constant but prints; then the world is not free in it
  bool is_implicit = false;   // a set whose membership is decided without listing it
  bool is_vast = false;       // and whose size may be exponential or infinite
  bool is_temporal = false;
  // An =, \in or EXCEPT of TLA+, or a filter that stands for \cap or \: see are_unlike() for where it is undefined.
  bool needs_like_kinds = false;
  // Whether making it false, or true, takes an element of a vast set as a witness.
  std::array<bool, 2> needs_witness = {};

  // Set by Spec::analyze().
  std::vector<Symbol> free = {};  // sorted; with the variables
  bool has_primes = false;
  bool is_cached = false;  // it may well be evaluated again with the same values of `free`
  bool is_action = false;  // a definition that names steps of a run
};

// Without the definitions around it.
inline Expr bare(Expr expr) {
  while (expr->op == Op::kNamed) expr = expr->args[0];
  return expr;
}

inline bool is_formula(Op op) {
  return op >= Op::kNot && op <= Op::kLess;
}

// Whether its form shows that it is a set like Nat or Seq(S), or is made from one.
bool is_infinite(Expr set);

// Of an implicit set that is not made from other sets by union or comprehension.
Kind kind_of_elements(Expr set);

// Empty if the expression can be evaluated.
std::string_view what_is_refused(Expr expr);

struct SymbolInfo {
  std::string name;
  Symbol next = 0;  // for a variable, its symbol in the next state; otherwise itself
  bool is_variable = false;
};

struct Variable {
  Symbol now = 0;
  Symbol next = 0;
  bool is_constant = false;  // it has no given value; a run chooses one at its start
  Place place;
};

struct Spec {
  Values values;
  std::deque<ExprNode> nodes;
  std::vector<SymbolInfo> symbols;
  std::vector<Variable> variables;
  std::set<std::vector<Value>> record_fields;  // of the records that the text writes
  bool is_quint = false;
  bool has_assertions = false;  // then formulas go from left to right, and end at the first undefined term
  Expr no_payload = nullptr;    // see Builder
  Expr level = nullptr;         // the variable behind TLCGet("level"), if that is used
  Expr trace = nullptr;         // the same for Trace of TLCExt
  Expr world = nullptr;         // a symbol that stands for the surroundings, if some operator has an effect
  std::vector<Expr> salts;      // of the random operators
  Surroundings surroundings;
  std::set<std::string> cut_sets;  // infinite ones that the configuration has replaced
  std::vector<std::string> warnings;
  std::vector<Place> model_lines;  // where each line of kModelModule comes from

  Place place(std::string_view file, std::uint32_t line) { return {values.string(file)->text, line}; }
  // Of a line of kModelModule. REQUIRES: there is that module.
  Place origin_of(std::size_t line) const {
    return model_lines[std::clamp<std::size_t>(line, 1, model_lines.size()) - 1];
  }
  // Whether it has no free symbol but the world.
  bool is_closed(Expr expr) const { return expr->free.empty() || (world != nullptr && expr->free == world->free); }
  // Call after adding nodes, before evaluating them.
  void analyze();
};

// What a reader offers. It reads a definition only when that is asked for. All throw InputError.
class Definitions {
 public:
  virtual ~Definitions() = default;
  // A definition of the main module without parameters, or null.
  virtual Expr find(const std::string& name) = 0;
  // Those of the modules that the definitions found so far use.
  virtual std::vector<Expr> assumptions() = 0;
  // The constants that the instance sets, with their values.
  virtual std::vector<std::pair<std::string, Expr>> constants() = 0;
};

}  // namespace parley::finite
