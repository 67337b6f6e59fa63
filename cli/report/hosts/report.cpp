#include "cli/report/hosts/report.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>

#include "cli/report/hosts/figures.hpp"
#include "cli/report/hosts/setting.hpp"
#include "cli/report/page.hpp"
#include "cli/report/plot.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "support/json_text.hpp"
#include "verbs/command/verb_table.hpp"
#include "verbs/sweep/earlier_sweep.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::cli::hosts {
namespace {

class Report {
 public:
  Report(const std::vector<SweepPoint>& points, const VerbResult& sweep, std::filesystem::path out)
      : points_(points),
        sweep_(sweep),
        object_(experiment::to_json(sweep)),
        out_(std::move(out)),
        is_load_(verbs::verb_row(sweep.verb).has(verbs::VerbRow::kOffersLoad)) {}

  std::filesystem::path write() {
    verbs::move_sweep_aside(out_, true);
    experiment::write_text(out_ / verbs::kSweepObject, support::write_json(object_, 2) + "\n");
    experiment::write_text(out_ / verbs::kSweepTable, verbs::to_csv(sweep_));
    write_table("timeline", {"point", "run", "seconds", "per_second", "latency_ms_p50"});
    write_table("faults", {"point", "run", "kind", "process", "host", "planned", "happened", "error"});
    write_table("nodes", {"point", "run", "node", "host", "run_seconds", "cpu_seconds", "bytes_out", "bytes_in",
                          "syncs", "sync_seconds", "signatures", "signatures_off_loop", "signatures_on_cuda",
                          "signature_batches", "signature_batch_max"});
    html_ += explain::frame_html(object_) + explain::verdict_table({object_});
    if (is_load_)
      add_latencies();
    else
      add_operations();
    add_metric("completed_percent", "completed", "Success", {"Completed operations", "%"});
    add_sizes();
    add_saturation();
    html_ += setting_html(object_.value("hosts", Json()), points_, is_load_);
    add_points();
    add_signatures();
    add_prediction();
    html_ += "<h2>Runs</h2>";
    std::size_t shown = 0;  // the first point with faults, if any
    for (std::size_t at = sweep_.points.size(); at-- > 0;)
      if (!sweep_.points[at].at("runs").front().at("faults").empty()) shown = at;
    for (std::size_t at = 0; at < sweep_.points.size(); ++at) add_runs(at, at == shown);
    if (sweep_.points.size() > 1)
      html_ += "<details><summary>All metrics</summary>" + sweep_section(object_) + "</details>";
    html_ += "<p>As tables: ";
    for (const char* name : {verbs::kSweepTable, "timeline.csv", "faults.csv", "nodes.csv"})
      html_ += fmt::format("<a href={0}>{0}</a> ", name);
    experiment::write_text(out_ / verbs::kSweepPage,
                           explain::page_html(fmt::format("Parley: {} {}", sweep_.verb, sweep_.file), html_ + "</p>"));
    return out_ / verbs::kSweepPage;
  }

 private:
  using Json = nlohmann::json;

  // One list of every run, as one table.
  void write_table(const std::string& member, const std::vector<std::string>& columns) const {
    Json rows = Json::array();
    for (std::size_t at = 0; at < sweep_.points.size(); ++at) {
      const Json& runs = sweep_.points[at].at("runs");
      for (std::size_t run = 0; run < runs.size(); ++run)
        for (Json row : runs[run].at(member)) {
          row.update({{"point", points_[at].label()}, {"run", run}, {"run_seconds", runs[run].at("seconds")}});
          rows.push_back(std::move(row));
        }
    }
    experiment::write_text(out_ / (member + ".csv"), rows_to_csv(rows, columns));
  }

  void add_metric(const std::string& metric, const std::string& stem, const char* heading,
                  const explain::chart::Quantity& quantity) {
    const std::string svg = operations_svg(points_, sweep_, metric, quantity);
    if (svg.empty()) return;
    experiment::write_text(out_ / (stem + ".svg"), svg);
    html_ += fmt::format("<h2>{}</h2>{}", heading, explain::chart::figure(svg, stem));
  }

  void add_operations() {
    add_metric("latency_ms_p50", "latency_p50", "Latency of an operation", {"Median latency", "ms"});
    if (sweep_.points.front().at("metrics").contains("completed_percent"))
      add_metric("operations_per_second", "throughput", "Throughput", {"Throughput", "operations per second"});
    add_metric("bytes_out", "bytes", "Traffic", {"Sent in a run", "bytes"});
  }

  void add_latencies() {
    html_ +=
        "<h2>Throughput and latency</h2><p class=dim>Each curve follows the offered load. Bars are 95 % confidence "
        "intervals over the runs of a point.</p>";
    for (const auto& [share, name] :
         {std::pair("p50", "Median latency"), std::pair("p99", "99th percentile latency")}) {
      const std::string stem = std::string("latency_") + share;
      add_figure(latency_chart(points_, sweep_, std::string("latency_ms_") + share, name), stem);
    }
    // At one rate, the sizes of a sweep lie on top of each other in those figures.
    const auto has_other_size = [&](const SweepPoint& point) { return point.experiment.n != points_[0].experiment.n; };
    if (std::ranges::any_of(points_, has_other_size))
      add_metric("latency_ms_p50", "latency_by_n", "Latency and size", {"Median latency", "ms"});
  }

  // Several protocols at several sizes are too many curves to compare in one figure.
  void add_sizes() {
    std::map<std::uint32_t, std::pair<std::vector<SweepPoint>, VerbResult>> sizes;
    std::set<std::string> protocols;
    for (std::size_t at = 0; at < sweep_.points.size(); ++at) {
      auto& [points, results] = sizes[points_[at].experiment.n];
      points.push_back(points_[at]);
      results.points.push_back(sweep_.points[at]);
      protocols.insert(points_[at].experiment.protocol);
    }
    if (!is_load_ || sizes.size() < 2 || protocols.size() < 2) return;
    for (const auto& [n, part] : sizes) {
      html_ += fmt::format("<h3>{} servers</h3>", n);
      add_figure(latency_chart(part.first, part.second, "latency_ms_p50", "Median latency"),
                 fmt::format("latency_p50-n{}", n));
    }
  }

  void add_figure(const explain::chart::CurveChart& curves, const std::string& stem) {
    const std::string svg = explain::chart::draw_curves(curves);
    experiment::write_text(out_ / (stem + ".svg"), svg);
    html_ += explain::chart::figure(svg, stem);
  }

  void add_saturation() {
    Json rows = object_.value("saturation", Json::array());
    for (Json& row : rows) {
      if (const Json limit = row.at("bottleneck"); limit.is_object())
        row.update({{"bottleneck", limit.at("kind")}, {"note", limit.at("evidence")}});
      if (row.contains("violated")) row["note"] = "a violation has ended the search at " + row["violated"].dump();
    }
    if (rows.empty()) return;
    html_ +=
        "<h2>Saturation</h2><p class=dim>The highest offered rate that was served, and the lowest that was not, in "
        "requests per second.</p>" +
        rows_to_html(rows, {"series", "served", "overloaded", "bottleneck", "note"});
  }

  void add_signatures() {
    Json rows;
    for (std::size_t at = 0; at < sweep_.points.size(); ++at)
      if (const Json& metrics = sweep_.points[at].at("metrics"); metrics.contains("signature_batch_mean"))
        rows.emplace_back(metrics)["point"] = points_[at].label();
    if (rows.empty()) return;
    html_ += "<h3>Signatures</h3><p class=dim>Ed25519. The CPU backend verified all that CUDA did not.</p>" +
             rows_to_html(
                 rows, {"point", "signature_batch_mean", "signatures_off_loop_percent", "signatures_on_cuda_percent"});
  }

  void add_points() {
    Json notes = Json::array();
    Json rows = Json::array();
    for (std::size_t at = 0; at < sweep_.points.size(); ++at) {
      Json row = sweep_.points[at].at("metrics");
      row.update({{"point", points_[at].label()}, {"verdict", "holds"}});
      for (const Json& verdict : sweep_.points[at].at("verdicts"))
        if (verdict.at("verdict") != "holds" && row["verdict"] != "violated") row["verdict"] = verdict["verdict"];
      row["overloaded"] = row.value("overloaded", 0.0) > 0 ? "yes" : "";
      for (const Json& run : sweep_.points[at].at("runs"))
        if (run.contains("bottleneck")) row["bottleneck"] = run["bottleneck"].at("kind");
      rows.push_back(std::move(row));
      for (const Json& run : sweep_.points[at].at("runs"))
        for (const Json& note : run.at("notes"))
          notes.push_back({{"point", points_[at].label()}, {"folder", run.at("folder")}, {"note", note}});
    }
    std::vector<std::string> columns{
        "point", "verdict", "runs", "operations_per_second", "latency_ms_p50", "latency_ms_p99", "completed_percent"};
    if (is_load_) columns.insert(columns.end(), {"overloaded", "bottleneck"});
    if (rows.front().contains("simulated_sent"))
      columns.insert(columns.end(), {"simulated_latency_ms_p50", "sent", "simulated_sent"});
    if (std::ranges::any_of(rows, [](const Json& row) { return row.contains("simulated_operations_per_second"); }))
      columns.insert(columns.end(), {"simulated_operations_per_second", "simulated_latency_ms_p50"});
    html_ += "<h2>Points</h2>" + rows_to_html(rows, columns);
    if (!notes.empty()) html_ += "<h3>Notes</h3>" + rows_to_html(notes, {"point", "folder", "note"});
  }

  void add_prediction() {
    if (!object_.contains("prediction")) return;
    const Json& prediction = object_["prediction"];
    std::vector<std::string> columns{"series", "n", "rate", "saturated", "error_percent"};
    for (const char* metric : {"/operations_per_second", "/latency_ms_p50", "/latency_ms_p99"})
      for (const std::string source : {"measured", "predicted"}) columns.push_back(source + metric);
    columns.insert(columns.end(), {"t", "sessions"});
    experiment::write_text(out_ / "prediction.csv", rows_to_csv(prediction.at("points"), columns));
    html_ +=
        "<h2>Prediction</h2><p class=dim>Rate 0 is a closed loop. Beyond saturation, the predicted latency is that "
        "of the closed loop. The error is that of the throughput there, and of the median latency below.</p>";
    for (const Json& note : prediction.at("notes"))
      html_ += "<p class=unknown>Note: " + explain::escape_html(note.get<std::string>()) + ".</p>";
    std::size_t index = 0;
    for (const Json& calibration : prediction.at("calibrations"))
      add_figure(prediction_chart(prediction["points"], calibration.at("series")),
                 fmt::format("prediction-{}", index++));
    html_ += rows_to_html(prediction.at("points"), columns) + "<p><a href=prediction.csv>prediction.csv</a></p>";
  }

  // The page has the charts of a point's first run; the others' are in their folders.
  void add_runs(std::size_t at, bool is_open) {
    const Json& point = sweep_.points[at];
    if (point.at("runs").front().at("nodes").empty()) return;  // simulated
    html_ += fmt::format("<details{}><summary>{}</summary>", is_open ? " open" : "",
                         explain::escape_html(points_[at].label()));
    for (const Json& missed : point.value("missed_faults", Json::array()))
      html_ += "<p class=unknown>" + explain::escape_html(missed.get<std::string>()) + "</p>";
    const Json unchecked = point.value("not_checked", Json::object());
    for (const auto& [property, why] : unchecked.items())
      html_ +=
          "<p class=dim>" + explain::escape_html(property + " was not checked: " + why.get<std::string>()) + "</p>";
    for (const Json& run : point.at("runs")) {
      const std::string folder = run.at("folder");
      html_ += fmt::format("<p>Logs and charts: <a href=\"{0}/\">{0}</a></p>", explain::escape_html(folder));
      if (!run.at("faults").empty())
        html_ +=
            rows_to_html(run["faults"], {"kind", "process", "host", "planned", "happened", "error"}) +
            "<p class=dim>Seconds since the start. A fault without a measured time is injected by the node itself, "
            "at the planned time.</p>";
      for (const experiment::KeptFile& svg : run_charts(run, is_load_)) {
        experiment::write_text(out_ / folder / svg.name, svg.text);
        if (&run == &point["runs"].front()) html_ += "<div class=scroll>" + svg.text + "</div>\n";
      }
    }
    html_ += "</details>\n";
  }

  const std::vector<SweepPoint>& points_;
  const VerbResult& sweep_;
  Json object_;
  std::filesystem::path out_;
  bool is_load_;
  std::string html_;
};

}  // namespace

std::filesystem::path write_report(const std::vector<SweepPoint>& points, const VerbResult& sweep,
                                   const std::filesystem::path& out) {
  return Report(points, sweep, out).write();
}

}  // namespace parley::cli::hosts
