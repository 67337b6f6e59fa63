// Jepsen and Knossos histories.
#pragma once

#include <string_view>

#include "checker/history/kv_history.hpp"

namespace parley::history {

// Event maps, one after another or in a vector or list. Throws InputError.
HistoryFile parse_jepsen_edn(std::string_view text, std::string_view file);

// Event objects, one after another or in an array. Throws InputError.
HistoryFile parse_jepsen_json(std::string_view text, std::string_view file);
// Tells that from Parley's own JSON lines. REQUIRES: `text` begins with a bracket or a brace.
bool is_jepsen_json(std::string_view text);

// Lines that contain "PROCESS :TYPE :FUNCTION VALUE", as in history.txt and jepsen.log. Throws InputError.
HistoryFile parse_jepsen_log(std::string_view text, std::string_view file);

}  // namespace parley::history
