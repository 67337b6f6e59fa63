// A load generator. Each has keys of its own, so the history of a key has one clock, and linearizability can be
// decided key by key.
#pragma once

#include <atomic>
#include <filesystem>

#include "experiment/readers/load_reader.hpp"
#include "net/store/load/load.hpp"
#include "verbs/command/command.hpp"

namespace parley::deploy::hosts {

inline constexpr const char* kLoadResult = "load.json";
inline constexpr const char* kLoadErrors = "load.err";
inline constexpr const char* kLoadHistory = "load.history.jsonl";
inline constexpr const char* kLoadReady = "load.ready";    // its sessions are open
inline constexpr const char* kLoadBegins = "load.begins";  // so are those of all generators
inline constexpr double kBucketSeconds = 0.1;              // of a timeline

// Answers per second and their median latency, by bucket. `begin`: seconds from tick 0 to the first request.
nlohmann::json load_timeline(const store::LoadReport& report, double begin, double length);

// "load", "load-1", ...
std::string generator_name(std::uint32_t index);
// Within the run's folder.
std::string generator_file(std::uint32_t index, const std::string& name);

// The options that the section stands for.
Command load_command(const experiment::LoadSection& load);

// `file` has `load`, `generator`, its `first` client, `sessions`, `seed`, `traces`, `history` and `tick_zero`, and is
// a generator_file(). The load begins when all sessions are open or, if the file has a `patience`, when none has opened
// for so many seconds. Leaves kLoadResult beside it.
int drive_load(const std::filesystem::path& file, const std::atomic<bool>& stop);

}  // namespace parley::deploy::hosts
