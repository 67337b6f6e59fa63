// `check`: linearizability of recorded histories.
#pragma once

#include <atomic>
#include <filesystem>
#include <optional>

#include "checker/history/kv_history.hpp"
#include "cli/command.hpp"

namespace parley::cli {

int run_check(const Command& command, const std::atomic<bool>& stop);

// nullopt if `stop` is set first. Throws InputError.
std::optional<history::HistoryFile> read_history_until(const std::filesystem::path& path,
                                                       const std::atomic<bool>& stop);

}  // namespace parley::cli
