// The placeholders of a description (docs/server-descriptions.md). No shell is involved, and a variable's value is
// never split or expanded again.
#pragma once

#include <map>
#include <set>

#include "support/place.hpp"

namespace parley::servers {

using Roles = std::map<std::string, std::set<std::uint32_t>>;

struct Scope {
  std::uint32_t node = 0;
  std::uint32_t nodes = 1;
  std::map<std::string, std::string> variables;
  std::vector<std::uint32_t> members = {};  // in the order of joining; empty: all nodes
  Roles roles = {};
};

using Words = std::vector<std::string>;

bool is_built_in_placeholder(std::string_view name);

// Both take a string, or a list of strings: the lines of a text, or the parts of a command. They throw InputError.
std::string expand_text(const support::Place& text, const Scope& scope);
// Empty if the node has no such command.
Words expand_command(const support::Place& command, const Scope& scope);

}  // namespace parley::servers
