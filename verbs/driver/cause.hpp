// What tells findings apart, and the list of those that a team knows.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace parley::driver {

// With this among its needs, a cause covers only itself.
inline constexpr const char* kNothingElse = "nothing else";
// Begins the need that says where the code failed.
inline constexpr std::string_view kPlaceNeed = "at ";

struct Cause {
  std::string property;
  std::set<std::string> needs = {};  // kinds of message, timer and fault, or how a handler failed

  // Whether `other` violates the same property, and needs all that this needs.
  bool covers(const Cause& other) const {
    return property == other.property &&
           (needs.contains(kNothingElse) ? needs == other.needs : std::ranges::includes(other.needs, needs));
  }
  // Whether it has the needs that tell one failure or stall from another. Lists of release 0.6 lack them.
  bool is_specific() const;
  // Changes the text so that a line of known findings can hold it.
  void add_need(std::string_view text);
  // The same without its numbers. Of a long text it keeps both ends.
  void add_message(std::string_view text);
  // What a stalled program last told a client: a text that has the error's JSON, or none.
  void add_last_error(std::string_view text);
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
