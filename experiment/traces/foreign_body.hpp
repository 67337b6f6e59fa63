// Reads the JSON bodies in a trace of `attack --bin`.
#pragma once

#include <string>
#include <string_view>

namespace parley::foreign {

inline constexpr std::string_view kProtocolName = "foreign";

}  // namespace parley::foreign

namespace parley::traces {

// The "type" of the JSON body that a message or reply wraps; empty if it has none.
std::string_view body_type(std::string_view text);

// As in read_ok{value: 3}.
std::string with_body_type(std::string_view text);

}  // namespace parley::traces
