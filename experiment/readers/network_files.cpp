#include "experiment/readers/network_files.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <mutex>
#include <set>

#include "experiment/interrupt.hpp"
#include "experiment/readers/network_reader.hpp"
#include "net/sim/graph_file.hpp"
#include "net/sim/latency_file.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"

namespace parley::experiment {
namespace {

constexpr std::size_t kMaxNetworkFileMib = 256;
constexpr double kMaxRegionTicks = 1e9;

// Per process, like stderr itself: a sweep reads the same file at every point.
std::mutex file_warnings_mutex;
std::set<std::string> file_warnings;

sim::GraphFile load_graph(const Place& place, std::uint32_t n, const std::filesystem::path& file) {
  enum Format : std::size_t { kEdgeList, kGraphml, kGml, kLnd };
  const std::size_t format = place.require("type").one_of({"edge_list", "graphml", "gml", "lnd"});
  if (format == kEdgeList) place.only({"type", "file", "directed", "header"});
  if (format == kGraphml || format == kGml) place.only({"type", "file"});
  if (format == kLnd) place.only({"type", "file", "capacities"});
  if (const auto capacities = place.find("capacities"); capacities && capacities->flag())
    capacities->fail("expected false: only the study hypergraph uses capacities");
  const EndsAtOnce reading;
  const std::string text = support::read_text_file(file, kMaxNetworkFileMib);
  if (format == kGraphml) return sim::parse_graphml(text, file.string(), n);
  if (format == kGml) return sim::parse_gml(text, file.string());
  if (format == kLnd) return sim::parse_lnd_graph(text, file.string());
  std::optional<bool> has_header;
  if (const auto header = place.find("header")) has_header = header->flag();
  sim::GraphFile graph = sim::parse_edge_list(text, file.string(), n, has_header);
  if (const auto directed = place.find("directed")) graph.directed = directed->flag();
  graph.nodes = std::max(graph.nodes, n);  // an edge list cannot mention isolated nodes
  return graph;
}

sim::LatencyFile load_latencies(const std::filesystem::path& file) {
  const EndsAtOnce reading;
  return sim::parse_latency_matrix(support::read_text_file(file, kMaxNetworkFileMib), file.string());
}

std::vector<std::uint32_t> isolated_processes(const sim::GraphFile& graph) {
  std::vector<bool> has_link(graph.nodes);
  for (const auto& [from, to] : graph.edges)
    if (from != to) has_link[from] = has_link[to] = true;
  std::vector<std::uint32_t> isolated;
  for (std::uint32_t process = 0; graph.nodes > 1 && process < graph.nodes; ++process)
    if (!has_link[process]) isolated.push_back(process);
  return isolated;
}

// Builds the matrix row by row. A message takes a whole number of ticks, and at least one.
class RegionMatrix {
 public:
  explicit RegionMatrix(const Place& place) : place_(place) {
    if (const auto scale = place.find("scale")) scale_ = scale->number(1e-9, 1e9);
  }

  void add_row() { rows_.emplace_back(); }

  void add(double latency) {
    const double ticks = std::round(latency * scale_);
    if (ticks > kMaxRegionTicks)
      place_.fail(fmt::format("expected at most {} ticks, found {} in row {}", kMaxRegionTicks, ticks, rows_.size()));
    if (ticks < 1 && rows_.back().size() + 1 != rows_.size()) ++raised_;
    rows_.back().push_back({sim::LatencyKind::kConstant, std::max(ticks, 1.0), 0});
  }

  void add(const Place& cell) {
    if (cell.json().is_number()) return add(cell.number(0, kMaxRegionTicks));
    if (place_.has("scale")) cell.fail("expected a number: scale does not apply to distributions");
    rows_.back().push_back(read_latency(cell));
  }

  std::vector<std::vector<sim::Latency>> finish() {
    if (raised_ > 0)
      warn_about_file(
          place_.file(),
          fmt::format("{} latencies between regions round to 0 and take 1 tick; see {}/scale", raised_, place_.path()));
    return std::move(rows_);
  }

 private:
  const Place& place_;
  double scale_ = 1;
  std::size_t raised_ = 0;
  std::vector<std::vector<sim::Latency>> rows_;
};

void read_inline_matrix(const Place& place, RegionMatrix& matrix) {
  const std::vector<Place> rows = place.elements();
  if (rows.empty()) place.fail("expected at least one row");
  for (const Place& row : rows) {
    const std::vector<Place> cells = row.elements();
    if (cells.size() != rows.size())
      row.fail(fmt::format("expected a latency for each of the {} regions, found {}", rows.size(), cells.size()));
    matrix.add_row();
    for (const Place& cell : cells) matrix.add(cell);
  }
}

std::uint32_t read_region(const Place& place, std::size_t regions, const std::vector<std::string>& names) {
  if (!place.json().is_string() || names.empty()) return static_cast<std::uint32_t>(place.whole(0, regions - 1));
  const auto found = std::find(names.begin(), names.end(), place.text());
  if (found == names.end()) place.fail(fmt::format("expected a region of the file, found \"{}\"", place.text()));
  return static_cast<std::uint32_t>(found - names.begin());
}

}  // namespace

void warn_about_file(const std::filesystem::path& file, const std::string& warning) {
  const std::string line = fmt::format("warning: {}: {}", file.lexically_normal().string(), warning);
  const std::lock_guard lock(file_warnings_mutex);
  if (file_warnings.insert(line).second) support::complain(line);
}

std::filesystem::path named_file(const Place& section, const std::filesystem::path& folder) {
  const Place name = section.require("file");
  std::filesystem::path file = folder / name.text();
  if (!std::filesystem::is_regular_file(file)) name.fail(fmt::format("expected a file; {} is none", file.string()));
  return file;
}

Topology read_topology_file(const Place& place, std::uint32_t n, const std::filesystem::path& folder) {
  const std::filesystem::path file = named_file(place, folder);
  const EndsAtOnce building;
  const sim::GraphFile graph = load_graph(place, n, file);
  if (graph.nodes != n)
    place.fail_at("file", fmt::format("expected a graph with n = {} nodes, found {}; omit n to take it from the file",
                                      n, graph.nodes));
  std::vector<std::uint32_t> isolated = isolated_processes(graph);
  const std::size_t count = isolated.size();
  if (count == n)
    place.fail_at("file", fmt::format("expected links between two processes; {} has none", file.string()));
  for (const std::string& warning : graph.warnings) warn_about_file(file, warning);
  isolated.resize(std::min<std::size_t>(count, 10));
  if (count > 0)
    warn_about_file(file, fmt::format("isolated processes ({} of {}): {}{}", count, n, fmt::join(isolated, ", "),
                                      count > isolated.size() ? ", ..." : ""));
  return sim::graph_of(n, graph.edges, graph.directed);
}

void list_funded_channels(nlohmann::json& document, const std::filesystem::path& name) {
  const Place root(document, name.string());
  const auto topology = root.find("topology");
  if (!root.has("study") || root.require("study").text() != "hypergraph" || !topology || !topology->has("capacities") ||
      topology->require("type").text() != "lnd" || !topology->require("capacities").flag())
    return;
  if (const auto parameters = root.find("parameters"))
    for (const auto& [key, given] : parameters->members())
      if (key == "channels") given.fail("expected either channels or /topology/capacities, found both");
  const std::filesystem::path file = named_file(*topology, name.parent_path());
  const EndsAtOnce reading;
  const sim::GraphFile graph =
      sim::parse_lnd_channels(support::read_text_file(file, kMaxNetworkFileMib), file.string());
  nlohmann::json& channels = document["parameters"]["channels"] = nlohmann::json::array();
  for (std::size_t at = 0; at < graph.edges.size(); ++at) {
    channels.push_back(
        {{"a", graph.edges[at].first}, {"b", graph.edges[at].second}, {"capacity", graph.capacities[at]}});
    if (graph.disabled[at].first) channels.back()["a_disabled"] = true;
    if (graph.disabled[at].second) channels.back()["b_disabled"] = true;
  }
  document["topology"].erase("capacities");
}

sim::Regions read_regions(const Place& place, std::uint32_t processes, const std::filesystem::path& folder) {
  place.only({"type", "matrix", "file", "scale", "region_of"});
  RegionMatrix matrix(place);
  sim::LatencyFile table;
  if (place.has("file")) {
    if (place.has("matrix")) place.fail_at("matrix", "expected either a matrix or a file, found both");
    const std::filesystem::path file = named_file(place, folder);
    table = load_latencies(file);
    for (const std::string& warning : table.warnings) warn_about_file(file, warning);
    for (const std::vector<double>& row : table.latency) {
      matrix.add_row();
      for (const double latency : row) matrix.add(latency);
    }
  } else {
    read_inline_matrix(place.require("matrix"), matrix);
  }
  sim::Regions regions{{}, matrix.finish()};
  if (const auto of = place.find("region_of")) {
    for (const Place& region : of->elements())
      regions.region_of.push_back(read_region(region, regions.latency.size(), table.regions));
    if (regions.region_of.size() > processes)
      of->fail(fmt::format("expected at most {} processes, found {}", processes, regions.region_of.size()));
  }
  return regions;
}

std::optional<std::uint32_t> size_from_files(const Place& root, const std::filesystem::path& folder) {
  if (const auto topology = root.find("topology"); topology && topology->has("file")) {
    const std::uint32_t nodes = load_graph(*topology, 0, named_file(*topology, folder)).nodes;
    if (nodes == 0) topology->fail_at("file", "expected links between two processes; the file has none");
    return nodes;
  }
  const auto latency = root.has("network") ? root.require("network").find("latency") : std::nullopt;
  if (!latency || !latency->has("file")) return std::nullopt;
  if (const auto of = latency->find("region_of")) return static_cast<std::uint32_t>(of->elements().size());
  return static_cast<std::uint32_t>(load_latencies(named_file(*latency, folder)).latency.size());
}

void make_files_portable(nlohmann::json& document, const sim::Network& network, const std::filesystem::path& folder) {
  constexpr std::size_t kMaxInlinedRegions = 64;
  const auto make_absolute = [&](nlohmann::json& file) {
    file = std::filesystem::absolute(folder / file.get<std::string>()).string();
  };
  if (document.contains("topology") && document["topology"].contains("file"))
    make_absolute(document["topology"]["file"]);
  if (!network.regions) return;
  nlohmann::json& latency = document["network"]["latency"];
  if (!latency.contains("file")) return;
  if (network.regions->latency.size() > kMaxInlinedRegions) return make_absolute(latency["file"]);
  latency = {{"type", "regions"}, {"region_of", network.regions->region_of}};
  for (const std::vector<sim::Latency>& row : network.regions->latency) {
    nlohmann::json& cells = latency["matrix"].emplace_back();
    for (const sim::Latency& cell : row) cells.push_back(static_cast<std::uint64_t>(cell.a));
  }
}

}  // namespace parley::experiment
