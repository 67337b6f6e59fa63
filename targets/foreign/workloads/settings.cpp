#include "targets/foreign/workloads/settings.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/history/transactions/models.hpp"
#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

using Names = std::span<const std::string_view>;

// In the order of Workload.
constexpr std::array<std::string_view, 10> kWorkloads{
    "echo",       "unique-ids", "broadcast", "g-set",           "g-counter",
    "pn-counter", "lin-kv",     "kafka",     "txn-list-append", "txn-rw-register"};
constexpr std::array<std::string_view, 7> kTopologies{"grid", "line", "total", "tree", "tree2", "tree3", "tree4"};
constexpr std::array<std::string_view, 3> kLatencyDists{"constant", "uniform", "exponential"};
constexpr std::array<std::string_view, 12> kFaults{"delay",           "reorder", "loss",     "duplicate", "partition",
                                                   "pause",           "kill",    "kill-one", "twins",     "mutate",
                                                   "majorities-ring", "power"};

std::optional<ConfigProblem> check_name(const char* setting, const std::string& name, Names known) {
  if (std::ranges::count(known, name) > 0) return std::nullopt;
  return ConfigProblem{setting, fmt::format("expected one of {}, found \"{}\"", fmt::join(known, ", "), excerpt(name))};
}

std::optional<ConfigProblem> check_range(const char* setting, double value, double least, double most) {
  if (value >= least && value <= most) return std::nullopt;
  return ConfigProblem{setting, fmt::format("expected a number from {} to {}, found {}", least, most, value)};
}

// A name is used unescaped in JSON and as the name of a file.
std::optional<ConfigProblem> check_node_names(const std::vector<std::string>& names, std::uint32_t nodes) {
  constexpr std::size_t kMaxBytes = 64;
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  if (!names.empty() && names.size() != nodes) return ConfigProblem{"node_names", "expected one name for each node"};
  for (const std::string& name : names) {
    if (name.empty() || name.size() > kMaxBytes || name.front() == '.' || !std::ranges::all_of(name, is_plain))
      return ConfigProblem{
          "node_names", fmt::format("expected names of up to {} letters, digits, '-', '_' and inner '.', found \"{}\"",
                                    kMaxBytes, excerpt(name))};
    const bool is_client =
        name.size() > 1 && name[0] == 'c' && name.find_first_not_of("0123456789", 1) == std::string::npos;
    if (is_client || name == kRuntime ||
        std::ranges::any_of(names, [&](const auto& node) { return name == node + "-twin"; }) ||
        std::ranges::count(kServiceNames, name) > 0 || std::ranges::count(names, name) > 1)
      return ConfigProblem{"node_names", name + " is already the name of a node, a client or a service"};
  }
  return std::nullopt;
}

// REQUIRES: a < b.
bool are_neighbours(const Instance& instance, std::uint32_t a, std::uint32_t b) {
  const std::string& topology = instance.settings.topology;
  if (topology == "total") return true;
  if (topology == "line") return b == a + 1;
  if (topology.starts_with("tree"))
    return a == (b - 1) / (topology == "tree" ? 2 : static_cast<std::uint32_t>(topology.back() - '0'));
  const auto side = static_cast<std::uint32_t>(std::ceil(std::sqrt(instance.roster.nodes)));
  return b == a + side || (b == a + 1 && b % side != 0);
}

}  // namespace

std::optional<ConfigProblem> check_settings(const Settings& settings, std::uint32_t nodes) {
  if (settings.consistency_models.empty()) return ConfigProblem{"consistency_models", "expected at least one model"};
  for (const std::string& model : settings.consistency_models)
    if (settings.workload.starts_with("txn-") && txn::find_model(model) == nullptr)
      return ConfigProblem{"consistency_models", txn::check_model_name(model)};
  for (const std::string& fault : settings.nemesis)
    if (auto problem = check_name("nemesis", fault, kFaults)) return problem;
  for (const auto& problem :
       {check_name("workload", settings.workload, kWorkloads), check_name("topology", settings.topology, kTopologies),
        check_name("latency_dist", settings.latency_dist, kLatencyDists),
        check_range("availability", settings.availability, 0, 1), check_range("n", nodes, 1, 100),
        check_range("concurrency", settings.concurrency, 1, 1000), check_range("latency", settings.latency, 0, 60'000),
        check_range("rate", settings.rate, settings.rate == 0 && !settings.deterministic ? 0 : 0.01, 1e6),
        check_range("key_count", settings.key_count, 1, 1000),
        check_range("max_txn_length", settings.max_txn_length, 1, 1000),
        check_range("max_writes_per_key", settings.max_writes_per_key, 1, 1e9),
        check_range("client_version", settings.client_version, 1, kClientVersion),
        check_range("byzantine_node", settings.byzantine_node, 0, nodes - 1.0),
        check_node_names(settings.node_names, nodes), check_range("time_limit", settings.time_limit, 0.01, 86'400),
        check_range("nemesis_interval", settings.nemesis_interval, 0.001, 86'400),
        check_range("recovery_time", settings.recovery_time, 0.1, 86'400)})
    if (problem) return problem;
  if (settings.deterministic && !settings.traced && settings.availability > 0)
    return ConfigProblem{"availability", "needs true clocks, which nodes with the deterministic extension do not have"};
  if (!settings.traced && std::ranges::count(settings.nemesis, "power") > 0)
    return ConfigProblem{"nemesis", "expected --virtual-time with power, because only the tracer sees what is synced"};
  if (instance_of(settings, nodes).correct_nodes() > 0) return std::nullopt;
  return ConfigProblem{"n", "expected at least 2 nodes, because twins and mutate make one Byzantine"};
}

bool Instance::has_fault(std::string_view name) const {
  return std::ranges::count(settings.nemesis, name) > 0 ||
         (name == "kill" && (has_fault("kill-one") || has_fault("power"))) ||
         (name == "partition" && has_fault("majorities-ring"));
}

Instance instance_of(Settings settings, std::uint32_t nodes) {
  Instance instance;
  instance.workload = static_cast<Workload>(std::ranges::find(kWorkloads, settings.workload) - kWorkloads.begin());
  instance.roster = {nodes, settings.concurrency, settings.node_names};
  instance.settings = std::move(settings);
  if (instance.has_fault("twins") || instance.has_fault("mutate"))
    instance.byzantine = instance.settings.byzantine_node;
  return instance;
}

Message topology_message(const Instance& instance, ProcessId node) {
  const Roster& roster = instance.roster;
  std::vector<std::string> rows;
  for (std::uint32_t a = 0; a < roster.nodes; ++a) {
    std::vector<std::string> neighbours;
    for (std::uint32_t b = 0; b < roster.nodes; ++b)
      if (a != b && are_neighbours(instance, std::min(a, b), std::max(a, b)))
        neighbours.push_back(json_string(roster.name_of({b})));
    rows.push_back(fmt::format("\"{}\":[{}]", roster.name_of({a}), fmt::join(neighbours, ",")));
  }
  return {fmt::format(R"({{"type":"topology","msg_id":2,"topology":{{{}}}}})", fmt::join(rows, ",")),
          std::string(kSetupClient), roster.name_of(node)};
}

}  // namespace parley::foreign
