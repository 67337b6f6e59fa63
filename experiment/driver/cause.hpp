// What tells findings apart, and the list of those that a team knows.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace parley::driver {

struct Cause {
  std::string property;
  std::set<std::string> needs = {};  // kinds of message, timer and fault, or how a handler failed

  // Whether `other` violates the same property, and needs all that this needs.
  bool covers(const Cause& other) const {
    return property == other.property && std::ranges::includes(other.needs, needs);
  }
  // Changes the text so that a line of known findings can hold it.
  void add_need(std::string_view text);
  // From "n1 exited with status 1; its standard error ends: LINE | LINE": how the node ended, and its last line.
  void add_exit(std::string_view account);
  // That line: "PROPERTY: NEED, NEED".
  std::string line() const;
};

// With N in place of each number, so that it reads the same for another node, value or line of source.
std::string without_numbers(std::string_view text);

// One cause on each line; # begins a comment. Throws InputError.
std::vector<Cause> parse_known_findings(std::string_view text, std::string_view file);

}  // namespace parley::driver
