#include "targets/servers/campaign.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "protocols/core/random.hpp"
#include "support/parallel.hpp"
#include "targets/servers/scope.hpp"
#include "verbs/driver/crash_report.hpp"
#include "verbs/driver/driver.hpp"

namespace parley::servers {
namespace {

constexpr const char* kRepeats = "runs_repeat";
constexpr const char* kCompletes = "runs_complete";

// The first two that differ, or the first that only one has.
std::vector<Event> first_mismatch(const std::vector<Event>& one, const std::vector<Event>& other) {
  const auto [ours, theirs] = std::ranges::mismatch(one, other);
  std::vector<Event> events;
  if (ours != one.end()) events.push_back(*ours);
  if (theirs != other.end()) events.push_back(*theirs);
  std::ranges::stable_sort(events, {}, &Event::time);
  return events;
}

std::string first_differing_file(const Run& one, const Run& other) {
  std::map<std::string, std::int64_t> files;
  std::ranges::set_symmetric_difference(one.files, other.files, std::inserter(files, files.end()));
  return files.empty() ? "" : foreign::excerpt(files.begin()->first);
}

std::string first_difference(const Run& one, const Run& other, std::uint32_t nodes) {
  std::string text = "two runs of one seed differ, so the servers see something that Parley does not control";
  const std::vector<Event> events = first_mismatch(one.events, other.events);
  const std::vector<Event> sends = first_mismatch(one.sends, other.sends);
  for (const Event& event : events.empty() || (!sends.empty() && sends[0].time < events[0].time) ? sends : events)
    text += fmt::format("\n  {:.6f} s, {}: {}", seconds_of(event.time), foreign::host_name(event.node, nodes),
                        foreign::excerpt(event.text));
  if (const std::string file = first_differing_file(one, other); !file.empty())
    text += "\n  files differ at the end, first " + file;
  return text;
}

// Nothing is held against servers on a run that Parley cannot make again. No verdict rests on a file that has changed
// no message, reply or printed line.
void confirm(const Testbed& testbed, Run& run) {
  const Run again = run_plan(testbed, run.plan);
  if (*testbed.stop) return;
  run.metrics["confirming_cpu_seconds"] = again.metrics.at("cpu_seconds");
  if (again.digest == run.digest) {
    if (const std::string file = first_differing_file(run, again); !file.empty())
      run.notes.insert("two runs of one seed differed only in their files, first " + file);
    return run.verdicts.push_back({kRepeats, Verdict::kHolds});
  }
  for (PropertyVerdict& found : run.verdicts)
    if (found.verdict == Verdict::kViolated && again.violation(found.property) == nullptr)
      found = {found.property, Verdict::kUnknown, 0, "violated in a run that did not repeat\n" + found.note};
  run.verdicts.push_back(
      {kRepeats, Verdict::kUnknown, 0, first_difference(run, again, testbed.description.settings.nodes)});
}

// Nodes that never serve may be meant not to, or may wait for something that virtual time lacks. Which nodes get a lock
// is left to chance.
void compare_with_real_time(const Testbed& testbed, Run& run) {
  const TestSettings& settings = testbed.description.settings;
  const bool lacks_nodes =
      run.gap.empty() && run.violation() == nullptr && run.nodes_served < testbed.description.scope.members.size();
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

// Each run of a large plan is costly, so these steps are large too.
std::vector<Plan> scaled_down(const Plan& plan) {
  constexpr std::uint64_t kSmallPreload = 256;
  std::vector<Plan> plans;
  if (plan.preload > 0 && !plan.faults.empty()) plans.emplace_back(plan).faults.clear();
  if (plan.preload > 0) plans.emplace_back(plan).preload = 0;
  if (plan.preload > kSmallPreload) plans.emplace_back(plan).preload /= 2;
  for (std::size_t index = 0; index < plan.faults.size(); ++index)
    if (plan.faults[index].seconds > kLongestOrdinaryFault) plans.emplace_back(plan).faults[index].seconds /= 2;
  return plans;
}

// Keeps or drops one part of the list. Runs are chaotic: without one fault, all that follows differs. So each shorter
// list gets several seeds.
std::vector<Plan> with_fewer_faults(const Plan& plan, std::uint64_t seeds) {
  constexpr long kMostParts = 6;
  const long count = std::ssize(plan.faults);
  const long parts = std::min(count, kMostParts);
  const auto start_of = [&](const std::vector<Fault>& list, long part) { return list.begin() + part * count / parts; };
  std::vector<Plan> plans;
  for (std::uint64_t attempt = 0; attempt < (count == 1 ? 1 : seeds); ++attempt) {
    const Plan whole = reseeded(plan, 0, attempt);
    for (long part = parts; parts > 2 && part-- > 0;)
      plans.emplace_back(whole).faults.assign(start_of(plan.faults, part), start_of(plan.faults, part + 1));
    for (long part = 0; part < parts; ++part) {
      std::vector<Fault>& list = plans.emplace_back(whole).faults;
      list.erase(start_of(list, part), start_of(list, part + 1));
    }
  }
  return plans;
}

// How a server crashed or stalled.
std::set<std::string> symptom_of(const Run& run) {
  const PropertyVerdict& found = *run.violation();
  driver::Cause symptom;
  if (found.property == kStaysUp) symptom.needs = driver::crash_symptom_in(run.exit_log);
  if (found.property == "recovery") symptom.add_last_error(found.note);
  symptom.add_need(run.exit);
  return symptom.needs;
}

// The symptom counts, or a new finding could shrink to a known one.
bool fails_alike(const Run& run, const Run& other) {
  return other.violation(run.violation()->property) != nullptr && symptom_of(other) == symptom_of(run);
}

// The run of the first plan that fails alike.
std::optional<Run> first_alike(const Testbed& testbed, const Run& run, const std::vector<Plan>& plans) {
  for (std::size_t first = 0; first < plans.size() && !*testbed.stop; first += testbed.threads) {
    std::vector<Run> runs(std::min<std::size_t>(testbed.threads, plans.size() - first));
    parallel_for(runs.size(), testbed.threads, [&](std::uint64_t index) {
      Plan plan = plans[first + index];
      if (!plan.faults.empty()) plan.faults[0].wait = std::abs(plan.faults[0].wait);
      runs[index] = run_plan(testbed, plan);
    });
    for (Run& shorter : runs)
      if (fails_alike(run, shorter)) return std::move(shorter);
  }
  return std::nullopt;
}

Run shrink(const Testbed& testbed, Run run) {
  // Faults that never struck have hardly affected the run.
  if (Plan plan = run.plan; run.faults.size() < plan.faults.size()) {
    plan.faults.resize(run.faults.size());
    if (Run same = run_plan(testbed, plan); fails_alike(run, same)) run = std::move(same);
  }
  while (std::optional<Run> smaller = first_alike(testbed, run, scaled_down(run.plan))) run = *std::move(smaller);
  const std::uint64_t seeds = testbed.is_virtual ? 3 : 1;
  while (std::optional<Run> shorter = first_alike(testbed, run, with_fewer_faults(run.plan, seeds)))
    run = *std::move(shorter);
  return run;
}

driver::Cause cause_of(const Run& run) {
  driver::Cause cause{run.violation()->property, symptom_of(run)};
  cause.add_need(driver::without_numbers(run.last_words));
  for (const Fault& fault : std::span(run.plan.faults).first(run.faults.size())) cause.add_need(drawn_kind(fault));
  return cause;
}

std::optional<driver::Example> example_of(const Testbed& testbed, const CampaignOptions& options, Run made) {
  made.sends = std::vector<Event>();  // only confirm() reads them
  const auto run = std::make_shared<const Run>(std::move(made));
  const auto present = [&options, run](const std::string& stem) { return options.present(*run, stem); };
  if (run->violation() == nullptr) {
    const PropertyVerdict* undecided = driver::first_undecided(run->verdicts);
    if (undecided == nullptr) return std::nullopt;
    return driver::Example{{undecided->property}, false, present};
  }
  driver::Example example{cause_of(*run), true, present};
  if (options.shrinks)
    example.shrink = [&testbed, &options, run] { return *example_of(testbed, options, shrink(testbed, *run)); };
  return example;
}

driver::Features features_of(const Run& run) {
  std::set<std::uint32_t> seen;
  for (const Event& event : run.events)
    if (event.kind != Event::Kind::kRequest) seen.insert(driver::feature_of_line(event.text));
  return {seen.begin(), seen.end()};
}

driver::Batch run_job(const Testbed& testbed, const CampaignOptions& options, const driver::Job& job) {
  Run run = run_plan(testbed, options.plan_of(job.number));
  if (job.is_first && testbed.is_virtual) compare_with_real_time(testbed, run);
  const bool is_new = run.violation() != nullptr && !job.is_familiar(cause_of(run));
  if (testbed.is_virtual && run.gap.empty() && (job.is_first || is_new)) confirm(testbed, run);
  if (!run.gap.empty()) run.verdicts.push_back({kCompletes, Verdict::kUnknown, 0, run.gap});
  driver::Batch batch;
  if (job.is_first && options.inspect_first) options.inspect_first(run);
  if (run.verdicts.empty()) return batch;  // it was stopped
  if (job.number == 0 && !run.gap.empty()) batch.ending = driver::Ending::kUndecided;
  batch.result.verdicts = run.verdicts;
  for (PropertyVerdict& found : batch.result.verdicts)
    if (found.verdict == Verdict::kHolds) found.note.clear();
  batch.result.metrics = run.metrics;
  count_for_scope(run, batch.result);
  batch.result.lines.assign(run.notes.begin(), run.notes.end());
  if (testbed.is_virtual) batch.result.facts["digest"] = run.digest;
  batch.spent = {1, run.metrics.at("cpu_seconds")};
  batch.features = features_of(run);
  batch.example = example_of(testbed, options, std::move(run));
  return batch;
}

}  // namespace

Plan reseeded(Plan plan, std::uint64_t seed, std::uint64_t attempt) {
  if (attempt > 0) plan.seed = Rng::stream(plan.seed + seed, attempt).below(1'000'000'000);
  return plan;
}

driver::Route route_of(const Testbed& testbed, const CampaignOptions& options) {
  return {.run = [&](const driver::Job& job) { return run_job(testbed, options, job); },
          .threads = testbed.threads,
          .prefix = "servers",
          .numbers_last = true,
          .features = "kinds of reply and log line"};
}

}  // namespace parley::servers
