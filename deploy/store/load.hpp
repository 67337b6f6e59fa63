// The load on a replicated store: its figures, its verdicts, and `load` on a store that runs already.
#pragma once

#include <atomic>

#include "checker/history/files/history_file.hpp"
#include "deploy/store/store_cluster.hpp"
#include "deploy/store/store_command.hpp"
#include "net/store/load/load.hpp"

namespace parley::deploy {

inline constexpr const char* kLoadCounterexample = "load-counterexample.history.jsonl";
inline constexpr const char* kLoadCounterexamplePage = "load-counterexample.html";

struct MeasuredLoad {
  VerbResult result;
  store::LoadReport report;
};

// For --cluster. Throws InputError and EnvironmentError.
MeasuredLoad load_running_store(const Command& command, const std::atomic<bool>& stop);

// For --judge. There is no file if the reading was stopped.
VerbResult judge_recorded_load(const Command& command, const std::optional<history::HistoryFile>& file,
                               const std::atomic<bool>& stop);

// Both throw InputError.
store::Mix read_mix(const StoreCommand& command);
store::LoadOptions load_options(const Command& command, const StoreCluster& cluster, std::size_t sessions);

// For StoreCluster::await_sessions(), where the load begins even if they do not open.
std::chrono::seconds opening_patience(std::size_t sessions, bool awaits_election);

// Writes kLoadCounterexample. An earlier one moves aside, with its page.
void keep_load_counterexample(const std::filesystem::path& out, const std::string& history);

// Adds the verdict `answers` and the metrics, of any protocol's load.
void add_answers(const Command& command, const store::LoadReport& report, VerbResult& result);

// For a store, also `linearizability` and, after a failure, `cluster`. Unless the command names a cluster file, the
// store was empty and had no other clients.
void judge_load(const Command& command, const store::LoadReport& report, const std::string& failure,
                const std::atomic<bool>& stop, VerbResult& result);

// As describe_operations(), for a load that began so many seconds after tick 0.
nlohmann::json describe_load(const store::LoadReport& report, double begin, double warm_up);

// Sets latency_ms_p50 and the like.
void add_latencies(const store::Histogram& latency, std::map<std::string, double>& metrics);

}  // namespace parley::deploy
