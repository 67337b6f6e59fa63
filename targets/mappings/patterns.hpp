// A model's values as the patterns of a scenario.
#pragma once

#include <map>

#include "checker/scenario/term.hpp"
#include "targets/mappings/value.hpp"

namespace parley::mappings {

using Renamings = std::map<std::string, scenario::Term>;

// What stands inside itf.value(...). Throws std::invalid_argument for a value that the model's tool could not write.
scenario::Term typed_content_of(const Value& value, const Renamings& renamed);

// The same as an ordinary pattern, which also matches some values of other types.
scenario::Term pattern_of(const Value& value, const Renamings& renamed);

// The same value for a `set` line.
std::string json_setting(const Value& value, const Renamings& renamed);

// Turns an integer, the elements of a collection or the keys of a map into processes. Throws std::invalid_argument.
Value as_processes(Value value);

}  // namespace parley::mappings
