// Jepsen and Knossos histories. The order of events in the file is their order in time.
#pragma once

#include <string_view>

#include "checker/history/kv_history.hpp"

namespace parley::history {

// Event maps, one after another or in a vector or list. Throws InputError.
HistoryFile parse_jepsen_edn(std::string_view text, std::string_view file);

// Lines that contain "PROCESS :TYPE :FUNCTION VALUE", as in history.txt and jepsen.log. Throws InputError.
HistoryFile parse_jepsen_log(std::string_view text, std::string_view file);

}  // namespace parley::history
