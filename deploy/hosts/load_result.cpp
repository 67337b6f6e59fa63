#include "deploy/hosts/load_result.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fstream>

#include "deploy/fleet/stored_result.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/store/load.hpp"
#include "support/error.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::deploy::hosts {
namespace {

VerbResult result_of_generator(const Fleet& fleet, const RemoteCluster& cluster, const FinishedRun& run,
                               std::uint32_t index) {
  const std::filesystem::path folder = run.files.path / generator_file(index, "");
  if (!std::filesystem::exists(folder / kLoadResult)) {
    if (!run.failure.empty()) throw EnvironmentError(run.failure);
    std::ifstream errors(folder / kLoadErrors);
    std::string last;
    for (std::string line; std::getline(errors, line);) last = line;
    constexpr std::string_view kName = "parley: ";
    if (last.starts_with(kName)) last.erase(0, kName.size());
    fleet.fail(cluster.generator_host(index), "the load generator failed: " + last);
  }
  VerbResult result = unpack_result(support::read_json_file(folder / kLoadResult));
  if (!run.failure.empty() && result.metrics["operations"] == 0) throw EnvironmentError(run.failure);
  for (const std::uint32_t server : result.details.value("unreachable_servers", std::vector<std::uint32_t>{}))
    if (const Host& host = fleet[cluster.host_of(server)].host; !host.name.empty())
      result.lines.push_back(fmt::format("note: server {} is on host {}", server, host.label()));
  std::erase_if(result.lines, [](const std::string& line) { return line.starts_with("counterexample: "); });
  if (const std::filesystem::path file = folder / kLoadCounterexample; std::filesystem::exists(file))
    result.lines.push_back(fmt::format("counterexample: {0}, again with parley load --judge {0}", file.string()));
  return result;
}

void add_generator(const VerbResult& one, std::uint32_t index, VerbResult& all) {
  experiment::merge_verdicts(one, fmt::format("generator = {}", index), all);
  for (const char* name :
       {"operations", "operations_per_second", "unanswered", "turned_away", "sessions", "setup_cpu_seconds"})
    all.metrics[name] += one.metrics.at(name);
  all.metrics["overloaded"] = std::max(all.metrics["overloaded"], one.metrics.at("overloaded"));
  // A request that one generator lost must not vanish among the others'.
  if (const auto share = one.metrics.find("completed_percent"); share != one.metrics.end()) {
    double& least = all.metrics.emplace(*share).first->second;
    least = std::min(least, share->second);
  }
  for (const std::string& line : one.lines)
    if (std::ranges::count(all.lines, line) == 0) all.lines.push_back(line);
  all.details["traffic"].update(one.details.at("traffic"));
  all.details["generator_share"] =
      std::max(all.details.value("generator_share", 0.0), one.details.value("generator_share", 0.0));
  if (one.details.at("has_spare_capacity") == false) all.details["has_spare_capacity"] = false;
  const nlohmann::json& rows = one.details.at("timeline");
  for (std::size_t at = 0; at < std::min(rows.size(), all.details["timeline"].size()); ++at) {
    nlohmann::json& row = all.details["timeline"][at];
    row["per_second"] = row.value("per_second", 0.0) + rows[at].value("per_second", 0.0);
    if (rows[at].value("latency_ms_p50", 0.0) > row.value("latency_ms_p50", 0.0))
      row["latency_ms_p50"] = rows[at]["latency_ms_p50"];
  }
}

}  // namespace

bool has_load_results(const RemoteCluster& cluster, const FinishedRun& run) {
  for (std::uint32_t index = 0; index < cluster.generators(); ++index)
    if (!std::filesystem::exists(run.files.path / generator_file(index, "") / kLoadResult)) return false;
  return true;
}

VerbResult result_of_load(const Fleet& fleet, const RemoteCluster& cluster, const FinishedRun& run) {
  VerbResult all;
  store::Histogram latencies;
  for (std::uint32_t index = 0; index < cluster.generators(); ++index) {
    const VerbResult one = result_of_generator(fleet, cluster, run, index);
    for (const auto& [latency, count] : one.details.value("latencies", std::map<std::uint64_t, std::uint64_t>()))
      for (std::uint64_t left = count; left > 0; --left) latencies.record(latency);
    if (index == 0) all = one;
    if (index > 0) add_generator(one, index, all);
  }
  all.details.erase("latencies");
  if (latencies.count() > 0) add_latencies(latencies, all.metrics);
  return all;
}

void add_signature_metrics(const nlohmann::json& nodes, VerbResult& result) {
  const auto total = [&](const char* name) {
    double sum = 0;
    for (const nlohmann::json& node : nodes) sum += node.value(name, 0.0);
    return sum;
  };
  const double signatures = total("signatures");
  if (signatures <= 0) return;
  result.metrics["signature_batch_mean"] = signatures / total("signature_batches");
  result.metrics["signatures_off_loop_percent"] = 100 * total("signatures_off_loop") / signatures;
  result.metrics["signatures_on_cuda_percent"] = 100 * total("signatures_on_cuda") / signatures;
}

}  // namespace parley::deploy::hosts
