// What a protocol's tokens tell without a parser: its functions, how a name was declared, and what may write to
// anything but a local number. Functions are told apart by name alone, so a doubt counts as a write.
#pragma once

#include <set>
#include <span>

#include "targets/protocol/proofs/users_tokens.hpp"

namespace parley::targets {

class CodeOutline {
 public:
  struct Function {
    std::size_t name = 0;
    std::size_t parameters = 0;  // the positions of opening brackets; a lambda may have only the second
    std::size_t body = 0;
    bool sees_only_parameters = false;
  };

  explicit CodeOutline(std::span<const PlacedToken> tokens);

  // With each operator as one token, but for `>>`, which may close two templates.
  const std::vector<PlacedToken>& tokens() const { return tokens_; }
  const std::vector<Function>& functions() const { return functions_; }
  std::string_view word(std::size_t at) const { return at < tokens_.size() ? tokens_[at].text : ""; }
  // The other one of a pair of brackets. For any other token, `at`.
  std::size_t partner(std::size_t at) const { return at < partners_.size() ? partners_[at] : at; }

  // Whether this token assigns, counts up or down, or names a called function that may write.
  bool writes(std::size_t at) const;
  // Whether it names something that a write elsewhere in its expression could change.
  bool reads(std::size_t at) const;
  // Whether the value that it names or returns may be a count or an id.
  bool may_be_symbolic(std::size_t at) const;
  // Whether it names a constant, the Config, a variable of its own function's body, or a const range by itself.
  bool is_constant_or_local(std::size_t at) const;
  bool is_type(std::size_t at) const;
  // Where the arguments of a call begin if this token names the function: after those of a template, if it has any.
  std::size_t arguments_of(std::size_t at) const;

 private:
  struct Declaration {
    bool is_found = false;
    bool is_const = false;
    bool is_fixed = false;  // a constant, or the Config
    bool is_local_value = false;
    bool is_parameter = false;
  };

  void match_brackets();
  void note_function(std::size_t name, std::size_t parameters, bool is_free);
  void note_symbolic_names(std::size_t type);
  bool opens_namespace(std::size_t brace) const;
  bool has_open_parameter(const Function& function) const;
  bool may_refer(std::size_t at) const;
  void note_handle(std::size_t name);
  bool may_write(const Function& function) const;
  bool is_declared_at(std::size_t at) const;
  Declaration declaration_of(std::size_t use) const;
  bool is_bare(std::size_t at) const;
  bool calls_object(std::size_t at) const;

  std::vector<PlacedToken> tokens_;
  std::vector<std::size_t> partners_;
  std::vector<Function> functions_;
  std::set<std::string_view> writers_;
  // Types that may hold a reference.
  std::set<std::string_view> handles_{"auto",     "decltype",     "span",       "subrange",  "reference_wrapper",
                                      "function", "function_ref", "unique_ptr", "shared_ptr"};
  std::set<std::string_view> symbolic_{"size", "count", "self"};
  std::set<std::string_view> symbolic_types_{"SymbolicCount", "SymbolicId", "auto"};
  std::set<std::string_view> constants_;  // with the types, and the functions that see only their parameters
};

}  // namespace parley::targets
