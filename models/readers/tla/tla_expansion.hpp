// Substitutes the definitions of a TLA+ module, so that naming an expression never changes what it means.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "models/readers/tla/tla_syntax.hpp"

namespace parley {

// The module must outlive the expander and its results.
class TlaExpander {
 public:
  TlaExpander(const TlaModule& module, std::string_view file_name);

  // The expression without defined names, LET, and quantifiers over enumerated sets. Throws InputError for undeclared
  // names, recursion, wrong numbers of arguments and results that grow too large.
  TlaNode expand(const TlaNode& node);
  const TlaDefinition* find(std::string_view name) const;
  // Some expansion so far has substituted the definition.
  bool was_used(std::string_view name) const { return used_.contains(name); }

 private:
  // A name in scope: an argument or bound variable (`value`), or a LET definition (`let`).
  struct Binding {
    std::string_view name;
    const TlaNode* value = nullptr;
    const TlaNode* let = nullptr;
    const Binding* outer = nullptr;
  };
  struct Scope {
    const Binding* bindings = nullptr;
    std::size_t visible = 0;  // number of module-level definitions in scope
    int depth = 0;
  };

  TlaNode expand(const TlaNode& node, Scope scope);
  TlaNode expand_children(const TlaNode& node, const Scope& scope);
  TlaNode expand_name(const TlaNode& node, const Scope& scope);
  TlaNode expand_binder(const TlaNode& node, const Scope& scope);
  TlaNode call(const TlaNode& node, const Scope& scope, const std::vector<Token>& parameters, const TlaNode& body,
               Scope inner);
  void charge(const TlaNode& node, int depth);
  void charge_copy(const TlaNode& node, int depth);
  [[noreturn]] void fail(const TlaNode& where, const std::string& expectation) const;

  const TlaModule& module_;
  std::string_view file_name_;
  std::unordered_map<std::string_view, std::size_t> definitions_;
  std::unordered_set<std::string_view> primitives_;
  std::unordered_set<std::string_view> used_;
  std::size_t nodes_ = 0;
  int binders_ = 0;
};

}  // namespace parley
