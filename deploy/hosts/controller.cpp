// The controller: runs every point on the fleet, keeps what is finished, and reports.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/hosts/journal.hpp"
#include "deploy/hosts/points.hpp"
#include "deploy/hosts/prediction.hpp"
#include "deploy/hosts/run_checks.hpp"
#include "deploy/hosts/saturation.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/streams.hpp"
#include "verbs/sweep/earlier_sweep.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/repetitions.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::deploy {
namespace hosts {
namespace {

std::vector<Host> read_hosts(const HostsCommand& given) {
  if (given.folder.find('\n') != std::string::npos)
    throw InputError("command line", "--hosts-folder", "expected no line break");
  if (given.folder.starts_with('~') && given.folder != "~" && !given.folder.starts_with("~/"))
    throw InputError("command line", "--hosts-folder", "expected ~/ for the home folder, or a path without ~ in front");
  if (!given.hosts_file.empty())
    return read_host_file(given.hosts_file, [](const std::string& text) { support::complain("warning: " + text); });
  std::string list = fmt::to_string(fmt::join(given.hosts, ","));
  if (list.empty() && given.launcher == "srun") list = variable_or("SLURM_JOB_NODELIST");
  if (list.empty() && given.launcher != "ssh")
    throw InputError("command line", "--launcher", "expected --hosts or --hosts-file, or for srun an allocation");
  if (list.empty()) return {Host()};
  std::vector<Host> all;
  for (const std::string& text : expand_hosts(list, "command line", "--hosts"))
    all.push_back(parse_host(text, "command line", "--hosts"));
  return all;
}

nlohmann::json describe_fleet(const Fleet& fleet) {
  nlohmann::json all;
  for (std::size_t host = 0; host < fleet.size(); ++host) {
    const Fleet::Member& member = fleet[host];
    nlohmann::json& row = all.emplace_back(member.facts.at("hardware"));
    row.update({{"host", member.host.label()},
                {"address", member.host.address},
                {"listen", member.host.listen},
                {"cores", member.facts.at("cores")},
                {"machine", member.facts.at("machine")}});
  }
  return all;
}

// No measure of a run is negative, though Student's interval of a few runs may be.
void cut_intervals_at_zero(VerbResult& sweep) {
  for (nlohmann::json& point : sweep.points)
    if (point.contains("intervals"))
      for (nlohmann::json& interval : point["intervals"])
        if (interval.value("low", 0.0) < 0) interval["low"] = 0.0;
}

std::string setting_of(const Command& command, const std::vector<Host>& all, const Bundle& bundle) {
  std::string setting = command.verb;
  for (const Host& host : all) setting += " " + host.name + "=" + host.address;
  for (const BundleFile& file : bundle) setting += " " + file.digest;
  return setting;
}

std::string run_line(const VerbResult& run) {
  const experiment::ExitStatus status = experiment::exit_status(run);
  std::string line = status == experiment::kExitHolds      ? "all hold"
                     : status == experiment::kExitViolated ? "violated"
                                                           : "unknown";
  if (run.metrics.contains("latency_ms_p50"))
    line +=
        fmt::format(", {:.0f} operations/s, median {:.2f} ms, p99 {:.2f} ms", run.metrics.at("operations_per_second"),
                    run.metrics.at("latency_ms_p50"), run.metrics.at("latency_ms_p99"));
  if (const auto share = run.metrics.find("completed_percent"); share != run.metrics.end() && share->second < 100)
    line += fmt::format(", {:.1f} % completed", share->second);
  if (const auto simulated = run.metrics.find("simulated_latency_ms_p50"); simulated != run.metrics.end())
    line += fmt::format("; simulated median {:.0f} ms", simulated->second);
  if (const auto simulated = run.metrics.find("simulated_operations_per_second"); simulated != run.metrics.end())
    line += fmt::format(" at {:.0f} operations/s", simulated->second);
  return line;
}

VerbResult summarise_point(std::vector<VerbResult> runs) {
  nlohmann::json records = nlohmann::json::array();
  for (VerbResult& run : runs) {
    records.push_back(std::move(run.details["run"]));
    records.back()["notes"] = run.lines;
    run.details.erase("run");
  }
  const std::uint64_t seed = runs.front().seed;
  VerbResult result = verbs::summarise_repetitions(std::move(runs), "run");
  std::erase_if(result.metrics,
                [&](const auto& metric) { return metric.first != "runs" && !result.intervals.contains(metric.first); });
  result.seed = seed;
  result.details["runs"] = std::move(records);
  return result;
}

class Controller {
 public:
  Controller(const VerbCall& call, const HostsCommand& given)
      : command_(call.command),
        given_(given),
        stop_(call.stop),
        listener_(call.listener),
        hosts_(read_hosts(given)),
        points_(read_points(command_, given)),
        bundle_(make_bundle(points_.all, !hosts_.front().name.empty())),
        lock_(lock_folder(command_.out)),
        journal_(command_.out, setting_of(command_, hosts_, bundle_)) {
    if (given.predict) check_predictable(points_.all, given.predicted_sizes);
  }

  MeasuredSweep run() {
    const Clock::time_point begin = Clock::now();
    std::string failure;
    try {
      measure();
    } catch (const EnvironmentError& error) {
      if (runs_.empty()) throw;
      calibrations_.clear();
      failure = error.what();
    }
    VerbResult sweep = summarise();
    is_complete_ = failure.empty() && !stop_;
    if (!is_complete_)
      sweep.verdicts.push_back({"all_runs", Verdict::kUnknown, 0, "stopped early; the same command resumes"});
    sweep.seconds = std::chrono::duration<double>(Clock::now() - begin).count();
    return {std::move(sweep), results_.empty() ? std::vector<SweepPoint>() : points_.all, failure};
  }

  void close() const {
    if (is_complete_) journal_.close();
  }

 private:
  void tell(const std::string& line) const { listener_.tell(line + '\n'); }

  void measure() {
    Fleet fleet(stop_);
    const Clock::time_point begin = Clock::now();
    if (!fleet.connect(hosts_, given_, bundle_, command_.out)) return;
    std::size_t shipped = 0;
    for (std::size_t host = 0; host < fleet.size(); ++host) shipped += fleet[host].shipped_bytes;
    if (!hosts_.front().name.empty())
      tell(fmt::format("{} {} ready after {:.1f} s; {:.1f} MB were shipped", fleet.size(),
                       fleet.size() == 1 ? "host is" : "hosts are",
                       std::chrono::duration<double>(Clock::now() - begin).count(),
                       static_cast<double>(shipped) / 1e6));
    survey(fleet);
    if (given_.predict) calibrations_ = plan_calibrations(fleet, points_.all);
    // Hosts change their speed over minutes. In rounds that meets all points alike, and shows in their intervals.
    std::uint64_t rounds = 0;
    for (const SweepPoint& point : points_.all) rounds = std::max(rounds, runs_of(command_, points_, point));
    for (std::uint64_t round = 0; round < rounds && !stop_; ++round) {
      for (std::size_t at = 0; at < points_.all.size() && !stop_; ++at) measure_point(fleet, at, round);
      calibrate(calibrations_, [&](const SweepPoint& point, const std::string& name) {
        VerbResult run = stop_ ? VerbResult() : run_once(fleet, point, round, name, name + ", " + series_of(point));
        count_verdicts_only(run, name);
        if (!stop_ && !run.metrics.contains("latency_ms_p50"))
          throw EnvironmentError(name + ": no request was answered");
        return run;
      });
    }
  }

  void survey(Fleet& fleet) {
    std::uint32_t servers = 0;
    for (const SweepPoint& point : points_.all)
      if (!is_load_ || !experiment::read_load(point.experiment.place()).simulated)
        servers = std::max(servers, point.experiment.n);
    fleet.survey(servers);
    described_hosts_ = describe_fleet(fleet);
    journal_.add_setting(
        fmt::format(" {} {} {}", given_.launcher, given_.folder, support::write_json(described_hosts_)));
    std::set<double> between_hosts;
    for (std::size_t host = 0; host < fleet.size(); ++host)
      for (const auto& [to, milliseconds] : fleet[host].round_trips) {
        described_hosts_[host]["round_trip_ms"][to] = milliseconds;
        if (to != host) between_hosts.insert(milliseconds);
      }
    if (!between_hosts.empty())
      tell(fmt::format("round trips between hosts: {:.2f} to {:.2f} ms", *between_hosts.begin(),
                       *between_hosts.rbegin()));
  }

  // The first round chooses the rates; later ones repeat them.
  void continue_search(std::size_t at, const VerbResult& run) {
    const experiment::LoadSection load = experiment::read_load(points_.all[at].experiment.place());
    if (!load.saturate || !is_load_) return;
    if (const auto rate = search_.next(load.rate, is_beyond_capacity(run)); rate && !was_ended_by_violation(run))
      return insert_rate(command_, points_, at, *rate);
    searched_.push_back(series_of(points_.all[at]));
    search_ = {};
  }

  // A rate is served only if all its runs served it, and no lower rate was an overload.
  nlohmann::json saturation_of(const std::string& series) const {
    std::map<double, std::size_t> by_rate;
    for (std::size_t at = 0; at < runs_.size(); ++at)
      if (const experiment::LoadSection load = experiment::read_load(points_.all[at].experiment.place());
          load.saturate && series_of(points_.all[at]) == series)
        by_rate[load.rate] = at;
    nlohmann::json found{{"series", series}, {"served", 0.0}, {"overloaded", 0.0}, {"bottleneck", nullptr}};
    for (const auto& [rate, at] : by_rate) {
      const std::vector<VerbResult>& runs = runs_[at];
      if (std::ranges::any_of(runs, was_ended_by_violation)) {
        found["violated"] = rate;
        break;
      }
      if (const auto run = std::ranges::find_if(runs, is_beyond_capacity); run != runs.end()) {
        found["overloaded"] = rate;
        found["bottleneck"] = run->details.at("run").value("bottleneck", nlohmann::json());
        break;
      }
      const experiment::LoadSection load = experiment::read_load(points_.all[at].experiment.place());
      if (std::ranges::all_of(runs, [&](const VerbResult& run) { return has_served(run, load); }))
        found["served"] = rate;
    }
    return found;
  }

  void measure_point(Fleet& fleet, std::size_t at, std::uint64_t round) {
    const SweepPoint& point = points_.all[at];
    const std::uint64_t planned = runs_of(command_, points_, point);
    if (round >= planned) return;
    const std::string label =
        fmt::format("point {} of {}, run {} of {}, {}", at + 1, points_.all.size(), round + 1, planned, point.label());
    VerbResult run = run_once(fleet, point, round, fmt::format("{}-{}", at, round), label);
    if (stop_) return count_verdicts_only(run, point.label());  // its numbers are of a part of the time
    runs_.resize(std::max(runs_.size(), at + 1));
    runs_[at].push_back(std::move(run));
    if (round == 0) continue_search(at, runs_[at].back());
  }

  void count_verdicts_only(VerbResult& run, const std::string& label) {
    experiment::merge_verdicts(run, label, other_runs_);
    if (other_runs_.traces.empty()) other_runs_.traces = std::exchange(run.traces, {});
  }

  // Only the first counterexample stays in memory, to be explained in the end.
  VerbResult run_once(Fleet& fleet, const SweepPoint& point, std::uint64_t index, const std::string& name,
                      const std::string& label) {
    Job job = make_job(command_, points_, point, index);
    job.folder = command_.out / "runs" / name;
    std::optional<VerbResult> run = journal_.find(job);
    const bool is_kept = run.has_value();
    if (!std::exchange(has_begun_, true) && !is_kept) verbs::move_sweep_aside(command_.out, true);
    if (!is_kept) {
      retire_cluster_folder(job.folder, command_.out);
      run = job.load && job.load->simulated ? simulate_job(job, stop_)
                                            : run_job(fleet, job, command_, stop_, listener_.watch_cluster());
      run->details["run"]["folder"] = "runs/" + name;
      experiment::store(*run, job.folder, std::nullopt);
      if (!stop_) journal_.keep(job, *run);
    }
    if (experiment::exit_status(*run) != experiment::kExitViolated || std::exchange(has_counterexample_, true))
      run->traces.clear();
    tell(fmt::format("{}: {}{}", label, run_line(*run),
                     is_kept ? " (kept from before)"
                     : stop_ ? " (cut short, so not kept)"
                             : ""));
    for (const nlohmann::json& fault : run->details["run"]["faults"])
      if (!point.experiment.churn)
        tell(fmt::format("  {} {} {:.3f} s", fault_text(fault), fault.contains("happened") ? "at" : "planned for",
                         fault_seconds(fault)));
    for (const std::string& line : run->lines) tell("  " + line);
    if (const std::string line = bottleneck_line(run->details["run"]); !line.empty()) tell("  " + line);
    return std::move(*run);
  }

  VerbResult summarise() {
    nlohmann::json saturations;
    for (const std::string& series : searched_) tell(saturation_line(saturations.emplace_back(saturation_of(series))));
    for (std::vector<VerbResult>& runs : runs_) results_.push_back(summarise_point(std::move(runs)));
    const std::vector<SweepPoint> done(points_.all.begin(), points_.all.begin() + std::ssize(results_));
    VerbResult sweep = done.empty() ? VerbResult() : verbs::summarise_sweep(done, results_, 0);
    sweep.verb = command_.verb;
    sweep.file = command_.files.front().string();
    sweep.seed = make_job(command_, points_, points_.all.front(), 0).seed;
    sweep.lines.clear();  // each run has had its own
    sweep.metrics.erase("messages_per_second");
    if (is_load_) sweep.metrics.erase("messages");
    if (points_.is_quantas && !done.empty()) modules::plugin<verbs::QuantasReader>().add_metrics(done, sweep);
    if (points_.all.size() == 1 && !done.empty()) {
      sweep.verdicts = results_.front().verdicts;
      sweep.metrics.insert(results_.front().metrics.begin(), results_.front().metrics.end());
      sweep.details = results_.front().details;
      sweep.details.erase("runs");
      if (sweep.metrics.at("runs") > 1)
        sweep.lines.emplace_back(
            "messages, operations, outputs, sent and steps are totals; other figures are means per run");
    }
    cut_intervals_at_zero(sweep);
    sweep.details["hosts"] = described_hosts_;
    if (!saturations.empty()) sweep.details["saturation"] = saturations;
    std::erase_if(other_runs_.verdicts, [](const PropertyVerdict& one) { return one.verdict != Verdict::kViolated; });
    other_runs_.details = nullptr;
    experiment::merge_verdicts(other_runs_, "a run was not counted", sweep);
    if (sweep.traces.empty()) sweep.traces = std::move(other_runs_.traces);
    if (calibrations_.empty() || stop_) return sweep;
    tell("simulating");
    const TellLine tell_line = [this](const std::string& line) { tell(line); };
    nlohmann::json found = predict(calibrations_, points_.all, results_, given_.predicted_sizes, tell_line, stop_);
    if (!found.at("points").empty()) sweep.details["prediction"] = std::move(found);
    return sweep;
  }

  const Command& command_;
  const HostsCommand& given_;
  const std::atomic<bool>& stop_;
  verbs::Listener& listener_;
  bool is_load_ = command_.verb_has(verbs::VerbRow::kOffersLoad);
  std::vector<Host> hosts_;
  Points points_;
  Bundle bundle_;
  support::PathLock lock_;
  Journal journal_;
  std::vector<std::vector<VerbResult>> runs_;  // of the first points
  std::vector<VerbResult> results_;            // their summaries
  VerbResult other_runs_;                      // the verdicts of calibrations and of an interrupted run
  std::vector<Calibration> calibrations_;
  bool has_begun_ = false;
  bool is_complete_ = false;
  bool has_counterexample_ = false;
  nlohmann::json described_hosts_;
  SaturationSearch search_;
  std::vector<std::string> searched_;  // the series whose search has ended
};

}  // namespace
}  // namespace hosts

MeasuredSweep measure_on_hosts(const VerbCall& call, const HostsCommand& given) {
  const auto controller = std::make_shared<hosts::Controller>(call, given);
  MeasuredSweep measured = controller->run();
  measured.close = [controller] { controller->close(); };
  return measured;
}

VerbResult follow_on_hosts(const Command& command, const HostsCommand& given, const StagedFinding& finding,
                           const std::atomic<bool>& stop) {
  const std::vector<hosts::Host> all = hosts::read_hosts(given);
  const std::vector<SweepPoint> points{{{}, {}, finding.cluster, {}}};
  const hosts::Bundle bundle = hosts::make_bundle(points, !all.front().name.empty());
  const support::PathLock lock = lock_folder(command.out);
  hosts::Fleet fleet(stop);
  if (!fleet.connect(all, given, bundle, command.out)) {
    VerbResult result = verbs::empty_result(command);
    result.verdicts.push_back({"followed", Verdict::kUnknown, 0, "interrupted before the first step"});
    return result;
  }
  fleet.survey(finding.cluster.n);
  return hosts::follow_job(fleet,
                           {.point = &points.front(),
                            .seconds = command.own<ClusterCommand>().seconds,
                            .traces = false,
                            .seed = finding.trace.seed,
                            .folder = command.out / "up",
                            .finding = &finding},
                           stop);
}

}  // namespace parley::deploy
