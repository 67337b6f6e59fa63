// Reads JSON in place. The router looks at three members of each message, and building a tree would cost more than all
// its other work. A "value" here is the text of one JSON value, without space around it; an empty one is absent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "support/function_ref.hpp"

namespace parley::foreign {

inline constexpr int kMaxJsonDepth = 128;

// Both return whether all of `text` is one well-formed object, or array. The encoding of strings is not checked.
bool for_each_member(std::string_view text, FunctionRef<void(std::string_view name, std::string_view value)> visit);
bool for_each_element(std::string_view text, FunctionRef<void(std::string_view value)> visit);

std::string_view member_of(std::string_view object, std::string_view name);

std::optional<std::string> string_of(std::string_view value);
// Also of 5.0, which languages without integers print.
std::optional<std::int64_t> integer_of(std::string_view value);

// One text for all spellings of a value.
std::string canonical(std::string_view value);

std::string json_string(std::string_view text);

// Safe to print, and at most about `max_bytes` long.
std::string excerpt(std::string_view text, std::size_t max_bytes = 200);

}  // namespace parley::foreign
