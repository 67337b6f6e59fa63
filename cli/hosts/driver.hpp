// The load generator of a run: all sessions in one process, so that its history has one clock.
#pragma once

#include <atomic>
#include <filesystem>

#include "cli/command.hpp"
#include "experiment/readers/load_reader.hpp"

namespace parley::cli::hosts {

inline constexpr const char* kLoadResult = "load.json";
inline constexpr const char* kLoadErrors = "load.err";
inline constexpr const char* kLoadCounterexample = "load-counterexample.history.jsonl";
inline constexpr double kBucketSeconds = 0.1;  // of a timeline

// The options that the section stands for.
Command load_command(const LoadSection& load);

// `file` has `load`, `seed`, `traces` and `tick_zero`, and lies beside the cluster file. The load begins when all
// sessions are open. Leaves kLoadResult there.
int drive_load(const std::filesystem::path& file, const std::atomic<bool>& stop);

}  // namespace parley::cli::hosts
