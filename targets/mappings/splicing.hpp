// Writes a model's value in the notation that its place in a mapping's line needs.
#pragma once

#include "targets/mappings/patterns.hpp"

namespace parley::mappings {

// A typed pattern, unless the text around it asks for a process, a number, a kind of message or a part of a pattern.
// Throws std::invalid_argument.
std::string spliced(const Value& value, const Renamings& renamed, std::string_view before, std::string_view after);

}  // namespace parley::mappings
