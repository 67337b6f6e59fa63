#include "experiment/servers/campaign.hpp"

#include <chrono>
#include <fmt/format.h>

#include "experiment/ranks.hpp"
#include "net/foreign/json_scan.hpp"
#include "protocols/core/random.hpp"
#include "support/json_text.hpp"
#include "support/parallel.hpp"

namespace parley::servers {
namespace {

using nlohmann::json;

constexpr const char* kRepeats = "runs_repeat";
constexpr const char* kCompletes = "runs_complete";

// What `step` returns on each rank.
std::vector<json> on_each_rank(const std::function<json()>& step) {
  const std::string own = cli::on_all_ranks([&] { return faults::write_json(step()); });
  std::vector<json> all;
  for (const std::string& text : cli::ranks() == nullptr ? std::vector{own} : cli::ranks()->gather(own))
    all.push_back(json::parse(text));
  return all;
}

std::string first_difference(const Run& one, const Run& other) {
  const auto [ours, theirs] = std::ranges::mismatch(one.events, other.events);
  if (ours == one.events.end() || theirs == other.events.end())
    return "two runs of one seed differ in their traffic or files";
  const auto shown = [](const Event& event) {
    return fmt::format("\n  {:.6f} s, n{}: {}", seconds_of(event.time), event.node, foreign::excerpt(event.text));
  };
  return "two runs of one seed differ, so the servers see something that Parley does not control" + shown(*ours) +
         shown(*theirs);
}

// Nothing is held against servers on a run that Parley cannot make again.
void confirm(const Testbed& testbed, Run& run) {
  const Run again = run_plan(testbed, run.plan);
  if (*testbed.stop) return;
  run.metrics["confirming_cpu_seconds"] = again.metrics.at("cpu_seconds");
  if (again.digest == run.digest) return run.verdicts.push_back({kRepeats, Verdict::kHolds});
  for (cli::PropertyVerdict& found : run.verdicts)
    if (found.verdict == Verdict::kViolated && again.violation(found.property) == nullptr)
      found = {found.property, Verdict::kUnknown, 0, "violated in a run that did not repeat\n" + found.note};
  run.verdicts.push_back({kRepeats, Verdict::kUnknown, 0, first_difference(run, again)});
}

// Nodes that never serve may be meant not to, or may wait for something that virtual time lacks. Which nodes get a lock
// is left to chance.
void compare_with_real_time(const Testbed& testbed, Run& run) {
  const TestSettings& settings = testbed.description.settings;
  const bool lacks_nodes = run.gap.empty() && run.violation() == nullptr && run.nodes_served < settings.nodes;
  if (!run.has_failed_to_start && (!lacks_nodes || settings.workload == "lock")) return;
  const Run real = start_only({testbed.description, false, 1, testbed.stop}, run.plan);
  if (run.has_failed_to_start) {
    run.has_failed_to_start = real.has_failed_to_start;
    if (!run.has_failed_to_start && !*testbed.stop)
      run.gap = "the cluster starts only in real time, so virtual time may lack something; " + run.gap;
  } else if (real.nodes_served > run.nodes_served && !run.was_stopped) {
    run.verdicts = {};
    run.gap = fmt::format("{} nodes serve in real time but only {} here, so virtual time may lack something",
                          real.nodes_served, run.nodes_served);
  }
}

// Runs are chaotic: without one fault, all that follows differs. So each shorter list gets several seeds.
std::optional<Run> with_fewer_faults(const Testbed& testbed, const Run& run) {
  const std::uint64_t seeds = testbed.is_virtual ? 3 : 1;
  const std::vector<Fault>& faults = run.plan.faults;
  std::vector<std::vector<Fault>> lists;
  for (std::size_t index = faults.size(); faults.size() > 2 && index-- > 0;) lists.push_back({faults[index]});
  for (long index = 0; index < std::ssize(faults); ++index) {
    std::vector<Fault>& list = lists.emplace_back(faults);
    list.erase(list.begin() + index);
  }
  const std::uint64_t attempts = faults.size() == 1 ? 1 : seeds * lists.size();
  for (std::uint64_t first = 0; first < attempts && !*testbed.stop; first += testbed.threads) {
    std::vector<Run> runs(std::min<std::uint64_t>(testbed.threads, attempts - first));
    parallel_for(runs.size(), testbed.threads, [&](std::uint64_t index) {
      Plan plan = reseeded(run.plan, 0, (first + index) / lists.size());
      plan.faults = lists[(first + index) % lists.size()];
      if (!plan.faults.empty()) plan.faults[0].wait = std::abs(plan.faults[0].wait);
      runs[index] = run_plan(testbed, plan);
    });
    for (Run& shorter : runs)
      if (shorter.violation(run.violation()->property) != nullptr) return std::move(shorter);
  }
  return std::nullopt;
}

Run shrink(const Testbed& testbed, Run run) {
  // Faults that never struck have hardly affected the run.
  if (Plan plan = run.plan; run.faults.size() < plan.faults.size()) {
    plan.faults.resize(run.faults.size());
    if (Run same = run_plan(testbed, plan); same.violation(run.violation()->property) != nullptr) run = std::move(same);
  }
  while (std::optional<Run> shorter = with_fewer_faults(testbed, run)) run = *std::move(shorter);
  return run;
}

class Campaign {
 public:
  Campaign(const Testbed& testbed, const CampaignOptions& options, std::string& failure)
      : testbed_(testbed), options_(options), failure_(failure) {}

  // Rounds are taken in the order of their runs, so the finding does not depend on the number of threads or ranks.
  cli::VerbResult execute() {
    std::uint64_t before = 0;
    std::uint64_t width = 0;
    const std::vector<json> threads = on_each_rank([this] { return json(testbed_.threads); });
    for (std::size_t rank = 0; rank < threads.size(); width += threads[rank++].get<std::uint64_t>())
      if (cli::ranks() != nullptr && rank == cli::ranks()->rank()) before = width;
    for (std::uint64_t first = 0; first < options_.runs && !is_over_; first += width) {
      std::uint64_t index = first;
      for (const json& summaries : on_each_rank([&] { return run_round(first + before); }))
        for (const json& summary : summaries)
          if (!is_over_) add(index++, summary);
      const bool is_late =
          *testbed_.stop || elapsed() >= options_.seconds || result_.metrics["cpu_seconds"] >= options_.cpu_seconds;
      is_over_ |= cli::ranks() == nullptr ? is_late : cli::ranks()->any(is_late);
    }
    conclude();
    return std::move(result_);
  }

 private:
  double elapsed() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun_).count(); }

  json run_round(std::uint64_t first) {
    first_own_ = first;
    own_.assign(std::min<std::uint64_t>(testbed_.threads, options_.runs - std::min(first, options_.runs)), {});
    parallel_for(own_.size(), testbed_.threads, [&](std::uint64_t index) { own_[index] = run_one(first + index); });
    json summaries = json::array();
    for (const Run& run : own_) {
      json verdicts = json::array();
      for (const cli::PropertyVerdict& found : run.verdicts)
        verdicts.push_back(json::array({found.property, found.verdict, found.note}));
      summaries.push_back({{"verdicts", verdicts},
                           {"metrics", run.metrics},
                           {"notes", run.notes},
                           {"digest", run.digest},
                           {"failure", run.has_failed_to_start ? run.gap : ""}});
    }
    return summaries;
  }

  Run run_one(std::uint64_t index) const {
    Run run = run_plan(testbed_, options_.plan_of(index));
    if (index == 0 && testbed_.is_virtual) compare_with_real_time(testbed_, run);
    const bool is_new = run.violation() != nullptr && !violated_.contains(run.violation()->property);
    if (testbed_.is_virtual && run.gap.empty() && (index == 0 || is_new)) confirm(testbed_, run);
    if (!run.gap.empty()) run.verdicts.push_back({kCompletes, Verdict::kUnknown, 0, run.gap});
    return run;
  }

  void add(std::uint64_t index, const json& summary) {
    if (summary["verdicts"].empty()) return;  // it was stopped
    for (const auto& [name, value] : summary["metrics"].items()) result_.metrics[name] += value.get<double>();
    for (const json& note : summary["notes"]) notes_.insert(note.get<std::string>());
    digest_.add(summary["digest"].get<std::string>());
    const std::size_t findings = violated_.size();
    const std::size_t doubts = undecided_.size();
    for (const json& found : summary["verdicts"]) merge({found[0], found[1], elapsed(), found[2]});
    if (index == 0) {
      failure_ = summary["failure"];
      is_over_ = undecided_.contains(kCompletes);
    }
    if (violated_.size() > findings) {
      result_.metrics.try_emplace("first_violation_run", index + 1);
      result_.metrics.try_emplace("first_violation_cpu_seconds", result_.metrics["cpu_seconds"]);
      keep(index, findings == 0 ? "counterexample" : fmt::format("counterexample-{}", findings + 1));
      is_over_ = !options_.keeps_going;
    } else if (doubts == 0 && !undecided_.empty()) {
      keep(index, "undecided");
    } else if (index == 0) {
      keep(index, "run");
    }
  }

  // A run in which a property was not put to the test takes nothing from the others.
  void merge(const cli::PropertyVerdict& found) {
    const auto weight = [](const cli::PropertyVerdict& one) {
      if (one.verdict == Verdict::kUnknown) return one.note.starts_with("never tested") ? 0 : 2;
      return one.verdict == Verdict::kHolds ? 1 : 3;
    };
    if (found.verdict == Verdict::kViolated) violated_.insert(found.property);
    if (weight(found) == 2) ++undecided_[found.property];
    const auto known = std::ranges::find(result_.verdicts, found.property, &cli::PropertyVerdict::property);
    if (known == result_.verdicts.end()) return result_.verdicts.push_back(found);
    if (weight(found) > weight(*known)) *known = found;
  }

  // The rank that has made the run tells the others.
  void keep(std::uint64_t index, const std::string& name) {
    const auto present = [&] {
      if (index - first_own_ >= own_.size()) return json();
      const Run& run = own_[index - first_own_];
      const bool shrinks = options_.shrinks && name.starts_with("counterexample");
      const cli::VerbResult shown = options_.present(shrinks ? shrink(testbed_, run) : run, name);
      json told{{"lines", shown.lines}, {"metrics", shown.metrics}};
      for (const cli::KeptFile& file : shown.files) told["files"][file.name] = file.text;
      return told;
    };
    for (json& told : on_each_rank(present)) {
      for (const json& line : told["lines"]) result_.lines.push_back(line);
      for (const auto& [file, text] : told["files"].items()) result_.files.push_back({file, text});
      for (const auto& [metric, value] : told["metrics"].items())
        result_.metrics.try_emplace(metric, value.get<double>());
    }
  }

  void conclude() {
    result_.seconds = elapsed();
    if (result_.verdicts.empty())
      result_.verdicts.push_back({kCompletes, Verdict::kUnknown, 0, "stopped before the first run ended"});
    for (cli::PropertyVerdict& found : result_.verdicts) {
      found.note = found.verdict == Verdict::kUnknown ? found.note.substr(0, found.note.find('\n')) : "";
      if (found.verdict != Verdict::kViolated) found.seconds = result_.seconds;
      if (found.verdict == Verdict::kUnknown && undecided_.contains(found.property) && found.property != kRepeats)
        found.note =
            fmt::format("in {} of {} runs: {}", undecided_[found.property], result_.metrics["runs"], found.note);
    }
    if (result_.metrics.contains("actions_failed") && !result_.metrics.contains("actions"))
      notes_.insert("every action failed; try one alone with --nemesis NAME, and read the page");
    result_.lines.insert(result_.lines.end(), notes_.begin(), notes_.end());
    if (testbed_.is_virtual) result_.facts["digest"] = fmt::format("{:016x}", digest_.value);
  }

  const Testbed& testbed_;
  const CampaignOptions& options_;
  std::string& failure_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  cli::VerbResult result_;
  std::vector<Run> own_;  // of this round
  std::uint64_t first_own_ = 0;
  std::set<std::string> violated_;
  std::map<std::string, std::uint64_t> undecided_;  // runs, by property
  std::set<std::string> notes_;
  foreign::RunDigest digest_;
  bool is_over_ = false;
};

}  // namespace

Plan reseeded(Plan plan, std::uint64_t seed, std::uint64_t attempt) {
  if (attempt > 0) plan.seed = Rng::stream(plan.seed + seed, attempt).below(1'000'000'000);
  return plan;
}

cli::VerbResult run_campaign(const Testbed& testbed, const CampaignOptions& options, std::string& failure) {
  return Campaign(testbed, options, failure).execute();
}

}  // namespace parley::servers
