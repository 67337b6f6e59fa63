// Histories of a store's users: written as JSON lines, judged by the linearizability checker.
//
//   {"client": 3, "call": "cas", "key": "k1", "value": "new", "expected": "old", "asked": 1200, "answered": 5300,
//    "done": false, "holds": "other"}
//
// `call` is get, put or cas; times are nanoseconds of one clock; a request without an answer lacks the last three.
#pragma once

#include <filesystem>
#include <vector>

#include "checker/history/kv_check.hpp"
#include "experiment/result.hpp"
#include "net/store/load/load.hpp"

namespace parley::deploy {

using StoreHistory = std::vector<store::Exchange>;

// Throws EnvironmentError.
void require_writable(const std::filesystem::path& path);
void write_history(const StoreHistory& history, const std::filesystem::path& path);

history::KvHistory to_kv_history(StoreHistory exchanges);

// The verdict with a note for the user.
PropertyVerdict linearizability_verdict(const history::KvVerdict& found, const history::CheckOptions& options);

// The same history of a store that was new: each key is emptied before anything else happens.
StoreHistory with_empty_start(const StoreHistory& history);

}  // namespace parley::deploy
