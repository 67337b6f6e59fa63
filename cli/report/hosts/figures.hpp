// The charts and tables of real runs. A `run` is an element of a point's member `runs` (docs/hosts.md).
#pragma once

#include <string>
#include <vector>

#include "deploy/hosts/run_checks.hpp"
#include "experiment/result.hpp"
#include "explain/views/curves.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::cli::hosts {

// Throughput against `metric`, a latency, with a curve for each series.
explain::chart::CurveChart latency_chart(const std::vector<SweepPoint>& points, const VerbResult& sweep,
                                         const std::string& metric, const std::string& name);

// Of `up`: a metric against the swept number, n if that is one, with the simulation beside the measurement.
// Empty if no run had that metric.
std::string operations_svg(const std::vector<SweepPoint>& points, const VerbResult& sweep, const std::string& measured,
                           const explain::chart::Quantity& quantity);

// Throughput against median latency for the predicted `rows` of a series: for each n, as measured and as simulated.
explain::chart::CurveChart prediction_chart(const nlohmann::json& rows, const std::string& series);

// Of a run: the timelines with the faults marked, and CPU and bytes per node. Names end in .svg.
std::vector<experiment::KeptFile> run_charts(const nlohmann::json& run, bool is_load);

std::string rows_to_csv(const nlohmann::json& rows, const std::vector<std::string>& columns);
std::string rows_to_html(const nlohmann::json& rows, const std::vector<std::string>& columns);

}  // namespace parley::cli::hosts
