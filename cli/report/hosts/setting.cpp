#include "cli/report/hosts/setting.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

#include "cli/report/hosts/figures.hpp"
#include "deploy/hosts/offered_load.hpp"
#include "deploy/hosts/points.hpp"
#include "modules/instance.hpp"
#include "modules/parameters_in_effect.hpp"

namespace parley::cli::hosts {
namespace {

std::string round_trips_html(const nlohmann::json& hosts) {
  std::vector<std::string> columns{"from"};
  nlohmann::json rows;
  for (const nlohmann::json& host : hosts) {
    nlohmann::json row{{"from", fmt::format("{}: {}", rows.size(), host.value("host", ""))}};
    for (std::size_t to = 0; const nlohmann::json& time : host.value("round_trip_ms", nlohmann::json::array())) {
      if (rows.empty()) columns.push_back(fmt::format("to {}", to));
      row[columns.at(++to)] = time;
    }
    rows.push_back(std::move(row));
  }
  return columns.size() == 1 ? "" : "<h3>Round trips in ms, without load or shaping</h3>" + rows_to_html(rows, columns);
}

nlohmann::json workload_of(const SweepPoint& point) {
  const Experiment& store = point.experiment;
  const experiment::LoadSection load = experiment::read_load(store.place());
  std::string note = fmt::format("{}; a tick is {} ms",
                                 load.simulated       ? "simulated"
                                 : store.deploy.shape ? "real nodes, shaped links"
                                                      : "real nodes",
                                 store.deploy.tick_ms);
  for (const std::string section : {"network", "crypto", "processing"})
    if (store.document.contains(section) && (load.simulated || (store.deploy.shape && section == "network")))
      note += fmt::format("; {} {}", section, store.document[section].dump(0));
  if (!deploy::is_store(store)) {
    const deploy::Offer offer = deploy::hosts::offer_of(store, 0);
    note += fmt::format("; processes {} take the requests", fmt::join(offer.processes, ", "));
    nlohmann::json row{{"curve", deploy::hosts::series_of(point)}, {"servers", store.n}, {"note", note}};
    if (deploy::has_payload(*deploy::request_type(modules::honest_config<Erased>(store).table())))
      row["value_bytes"] = load.value_bytes;
    return row;
  }
  return {{"curve", deploy::hosts::series_of(point)},
          {"servers", store.n},
          {"value_bytes", load.value_bytes},
          {"get:set:cas", load.mix},
          {"keys", load.keys},
          {"generators", load.generators},
          {"note", note}};
}

std::string parameters_html(const std::vector<SweepPoint>& points) {
  std::vector<nlohmann::json> rows;
  for (const SweepPoint& point : points) {
    const nlohmann::json all = modules::parameters_in_effect(point.experiment);
    std::string note;
    for (const auto& [name, value] : all.items())
      note += fmt::format("{}{} = {}", note.empty() ? "" : ", ", name, value.dump());
    if (nlohmann::json row{{"curve", deploy::hosts::series_of(point)}, {"note", note}};
        std::ranges::count(rows, row) == 0)
      rows.push_back(std::move(row));
  }
  return "<h3>Parameters, with their defaults</h3>" + rows_to_html(rows, {"curve", "note"});
}

}  // namespace

std::string setting_html(const nlohmann::json& hosts, const std::vector<SweepPoint>& points, bool is_load) {
  std::string html =
      "<h2>Setting</h2>" + rows_to_html(hosts, {"host", "address", "cpu", "cores", "memory_gib", "disk", "kernel"});
  std::set<std::string> machines;
  for (const nlohmann::json& host : hosts) machines.insert(host.value("machine", ""));
  if (machines.size() < hosts.size())
    html += "<p class=unknown>Some of these hosts are one machine, and share its cores.</p>";
  html += round_trips_html(hosts);
  html += parameters_html(points);
  if (!is_load) return html;
  std::vector<nlohmann::json> rows;
  for (const SweepPoint& point : points)
    if (nlohmann::json row = workload_of(point); std::ranges::count(rows, row) == 0) rows.push_back(std::move(row));
  std::vector<std::string> columns{"curve", "servers", "value_bytes", "get:set:cas", "keys", "generators", "note"};
  std::erase_if(columns, [&](const std::string& name) {
    return std::ranges::none_of(rows, [&](const nlohmann::json& row) { return row.contains(name); });
  });
  return html + "<h3>Workload</h3>" + rows_to_html(rows, columns);
}

}  // namespace parley::cli::hosts
