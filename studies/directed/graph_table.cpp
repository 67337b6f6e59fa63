#include "studies/directed/graph_table.hpp"

#include <algorithm>
#include <array>

#include "studies/directed/fault_search.hpp"
#include "studies/directed/missing_edges.hpp"
#include "studies/directed/model/augment.hpp"

namespace parley::directed {
namespace {

constexpr std::uint64_t kMostLooked = 20'000;  // graphs, in a search for missing edges

MissingEdges missing_edges(Condition condition, const Digraph& graph, std::uint32_t f,
                           const StudyConditions& conditions) {
  if (graph.size() > kMostCodedNodes || !is_enumerable(graph.size(), f))
    return find_missing_edges(condition, graph, f, {}, conditions);
  Checker checker(graph.size(), f);
  const std::optional<Augmentation> found = fewest_edges(checker, condition, graph, kMostLooked);
  return found ? MissingEdges{found->added, found->graph} : MissingEdges{};
}

std::string told(const MissingEdges& missing, const Digraph& graph) {
  const std::string least = std::to_string(missing.at_least);
  if (!missing.found) return missing.at_least == 0 ? "not found" : "at least " + least;
  const std::uint32_t most = missing.found->edge_count() - graph.edge_count();
  return most == missing.at_least ? least : least + " to " + std::to_string(most);
}

std::string added_to(const Digraph& graph, const Digraph& more) {
  std::string added;
  for (const std::string& edge : edge_list(more))
    if (const auto ends = parse_edge(edge, graph.size()); ends && !graph.has(ends->first, ends->second))
      added += (added.empty() ? "" : " ") + edge;
  return added;
}

std::vector<StudyCell> row_of(Condition condition, const std::optional<Violation>& broken, const Digraph& graph,
                              const MissingEdges& missing) {
  std::vector<StudyCell> row{std::string(to_string(condition)), std::string(broken ? "no" : "yes")};
  if (!broken) {
    row.insert(row.end(), 8, std::string("-"));
    return row;
  }
  for (const Nodes set : {broken->shared_faults, broken->u_faults, broken->v_faults})
    row.emplace_back(to_string_of(set));
  for (const Node node : {broken->u, broken->v}) row.emplace_back(std::to_string(node));
  row.emplace_back(to_string_of(broken->common));
  row.emplace_back(told(missing, graph));
  row.emplace_back(missing.found ? added_to(graph, *missing.found) : std::string());
  return row;
}

}  // namespace

std::optional<GraphFindings> look_closely(const Digraph& graph, std::uint32_t f, const StudyConditions& conditions) {
  if (conditions.is_stopped()) return std::nullopt;
  std::array<Weakness, kConditions.size()> weaknesses = {};
  conditions.for_each(kConditions.size(),
                      [&](std::uint64_t i) { weaknesses[i] = find_weakness(kConditions[i], graph, f, conditions); });
  if (!std::ranges::all_of(weaknesses, &Weakness::is_known)) return std::nullopt;
  // Far dearer; where it is stopped, as many as are known.
  std::array<MissingEdges, kConditions.size()> missing = {};
  conditions.for_each(kConditions.size(), [&](std::uint64_t i) {
    if (weaknesses[i].violation) missing[i] = missing_edges(kConditions[i], graph, f, conditions);
  });
  GraphFindings findings = {};
  findings.table = {"graph",
                    "The graph: conditions, the smallest fault sets that break them, and edges that are missing"};
  findings.table.rows_are_whole = true;  // fault sets are certain, and missing edges say how much is known
  findings.table.columns = {"condition", "holds", "F", "Fu", "Fv", "u", "v", "common", "missing", "added"};
  for (std::size_t i = 0; i < kConditions.size(); ++i) {
    if (!weaknesses[i].violation) findings.satisfied.insert(kConditions[i]);
    findings.table.rows.push_back(row_of(kConditions[i], weaknesses[i].violation, graph, missing[i]));
  }
  return findings;
}

}  // namespace parley::directed
