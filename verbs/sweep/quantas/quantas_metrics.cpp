// The results of a sweep under the names that QUANTAS gives its metrics.
#include "verbs/sweep/quantas/quantas.hpp"

#include <algorithm>

#include "verbs/sweep/quantas/quantas_ledger.hpp"
#include "verbs/sweep/quantas/quantas_peers.hpp"
#include "verbs/sweep/run_sweep.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::verbs {

namespace {

using nlohmann::json;

json quantas_metrics(std::string_view protocol, const json& metrics) {
  if (metrics.value("runs", 0.0) == 0) return json::object();  // stopped before
  if (json ledger = quantas_ledger_metrics(metrics); !ledger.is_null()) return ledger;
  const double operations = metrics.value("operations", 0.0);
  json theirs{{"latency", metrics.value("latency", 0.0)},
              {"throughput", operations / std::max(1.0, metrics.value("runs", 1.0))}};
  if (const auto leaders = metrics.find("leaders"); leaders != metrics.end())
    theirs["leaderChanges"] = std::max(0.0, leaders->get<double>() - 1);
  // What no client has asked for: there of the requests, here the part of the tests in which any such was applied.
  if (protocol == "pbft") theirs["faultyConfirmed"] = metrics.value("broken_integrity", 0.0);
  add_link_or_overlay_metrics(metrics, theirs);
  return theirs;
}

// Experiments with different types of peers have different metrics.
StudyTable quantas_table(const json& points) {
  const std::vector<std::string> names = names_in(points, "quantas");
  StudyTable table{"sweep", "Metrics of QUANTAS", {points.front().at("at").front().at("path").get<std::string>()}};
  table.columns.insert(table.columns.end(), names.begin(), names.end());
  for (const json& point : points) {
    const json& log = point.at("at").front().at("value");
    std::vector<StudyCell>& row = table.rows.emplace_back();
    row.emplace_back(log.get<std::string>());
    for (const std::string& name : names) {
      const auto found = point.at("quantas").find(name);
      row.push_back(found == point.at("quantas").end() ? StudyCell() : StudyCell(found->get<double>()));
    }
  }
  return table;
}

}  // namespace

void add_quantas_metrics(const std::vector<SweepPoint>& points, VerbResult& result) {
  for (std::size_t index = 0; index < points.size(); ++index) {
    json& point = result.points.at(index);
    const bool concrete = result.verb == "up";
    point["quantas"] = quantas_metrics(points[index].experiment.protocol, point.at("metrics"));
    if (concrete) point["quantas"].erase("latency");  // it is in rounds; see latency_ms_p50
  }
  const StudyTable table = quantas_table(result.points);
  for (std::string& line : to_table_lines(table)) result.lines.push_back(std::move(line));
  result.lines.emplace_back();
  result.tables.push_back(to_json(table));
}

}  // namespace parley::verbs
