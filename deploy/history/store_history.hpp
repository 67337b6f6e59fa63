// Histories of a store's users: written and read as JSON lines, judged by the linearizability checker.
//
//   {"client": 3, "call": "cas", "key": "k1", "value": "new", "expected": "old", "asked": 1200, "answered": 5300,
//    "done": false, "holds": "other"}
//
// `call` is get, put or cas; times are nanoseconds of one clock; a request without an answer lacks the last three.
#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "checker/history/kv_check.hpp"
#include "experiment/result.hpp"
#include "net/store/load/load.hpp"

namespace parley::cli {

using StoreHistory = std::vector<store::Exchange>;

// Throws EnvironmentError.
void require_writable(const std::filesystem::path& path);
void write_history(const StoreHistory& history, const std::filesystem::path& path);

// Throws InputError with the line.
StoreHistory read_history(const std::filesystem::path& path);

history::KvHistory to_kv_history(StoreHistory exchanges);

// The verdict with a note for the user.
PropertyVerdict linearizability_verdict(const history::KvVerdict& found, const history::CheckOptions& options);

// The same history of a store that was new: each key is emptied before anything else happens.
StoreHistory with_empty_start(const StoreHistory& history);

// Whether some order of the requests that respects real time explains all answers, whatever the keys held before. Where
// none does, `part` is set to the shortest beginning of the requests of one key for which that shows; requests that
// were answered later have no answer in it. kUnknown as soon as `must_end` says so.
PropertyVerdict judge_history(const StoreHistory& history, StoreHistory& part, const std::function<bool()>& must_end);

}  // namespace parley::cli
