// Jepsen and Knossos histories.
#pragma once

#include <string_view>

#include "checker/history/kv_history.hpp"

namespace parley::history {

// Tells Jepsen's event objects from Parley's own JSON lines. REQUIRES: `text` begins with a bracket or a brace.
bool is_jepsen_json(std::string_view text);

}  // namespace parley::history
