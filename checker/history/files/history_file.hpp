// Reads a history in any supported format, which is detected from the content, and writes Parley's own JSON lines
// (docs/histories.md). Jepsen's EDN (edn.hpp), JSON (jepsen_json.cpp) and text logs all become lists of invocations and
// completions (jepsen_event.hpp), which jepsen.hpp pairs into operations.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "checker/history/kv_history.hpp"

namespace parley::history {

// Detects the format from the content. Both throw InputError, also for a history without operations.
HistoryFile parse_history(std::string_view text, std::string_view file);
HistoryFile read_history_file(const std::filesystem::path& path);

// One line each; failed operations, which mean nothing, are left out.
std::string to_json_lines(const KvHistory& history);
// With its line break. REQUIRES: the outcome is not kFailed.
std::string to_json_line(const KvOperation& operation);

}  // namespace parley::history
