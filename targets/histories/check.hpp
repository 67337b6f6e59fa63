// `check`: linearizability or isolation of recorded histories.
#pragma once

#include <atomic>
#include <filesystem>
#include <optional>

#include "checker/history/kv_history.hpp"
#include "targets/histories/options.hpp"

namespace parley::targets {

std::optional<history::HistoryFile> read_history_until(const std::filesystem::path& path,
                                                       const std::atomic<bool>& stop);

}  // namespace parley::targets
