// A constant table or a mask tells integers apart with no comparison, so a proof cannot learn from a few of them how
// the code treats the others.
#pragma once

#include <string_view>

namespace parley::targets {

// Whether the code indexes such a table, shifts, or takes a remainder or some bits. It takes what users_tokens() takes.
bool has_lookups(std::string_view preprocessed);

}  // namespace parley::targets
