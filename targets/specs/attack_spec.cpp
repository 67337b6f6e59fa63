// Random runs of a specification as a route of the campaign driver.
#include <fmt/format.h>

#include "checker/finite/explicit/random_runs.hpp"
#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/symbolic/culprits.hpp"
#include "experiment/scope.hpp"
#include "modules/build_cache.hpp"
#include "support/cpu_clock.hpp"
#include "support/text_file.hpp"
#include "targets/core/search_route.hpp"
#include "targets/specs/run_views.hpp"
#include "targets/specs/spec_job.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

class SpecAttack {
 public:
  SpecAttack(SpecJob& job, std::filesystem::path out) : job_(job), workshop_(job.workshop), out_(std::move(out)) {}

  driver::Batch search(const driver::Job& task) {
    const std::vector<finite::Property>& properties = job_.problem.properties;
    finite::SearchResult& runs = workshop_.result = {};
    for (const finite::Property& property : properties)
      if (auto& known = runs.properties.emplace_back(); task.unchecked.contains(property.name))
        known.violation.emplace();
    finite::RandomRuns random(workshop_, job_.command.seed.value_or(1) + (task.number << 32),
                              job_.command.own<verbs::VerifyCommand>().depth);
    driver::Batch batch;
    const finite::Turn turn(workshop_);
    std::map<std::string, double> metrics;
    runs.cut_short = finite::obstacle_of([&] {
      const std::optional<finite::RandomRun> found = make_runs(random, task, batch);
      if (!found) return;
      const finite::RandomRun run = random.shrunk(*found);
      workshop_.record(*run.flaw, workshop_.confirmed(*run.flaw, run.states, run.choices));
      metrics["shrunk_events"] = static_cast<double>(std::max<std::size_t>(run.states.size(), 1) - 1);
    });
    if (random.states == 0 && runs.cut_short.empty()) runs.cut_short = "no run found an initial state";
    runs.sampled = random.runs;
    runs.longest = random.longest;
    runs.may_be_stuck = random.may_be_stuck;
    metrics["steps"] = static_cast<double>(random.states);
    for (std::size_t at = 0; at < properties.size(); ++at)
      if (task.unchecked.contains(properties[at].name)) runs.properties[at] = {};
    describe(task, batch);
    batch.result.metrics = metrics;
    return batch;
  }

 private:
  // Effort is CPU time.
  std::optional<finite::RandomRun> make_runs(finite::RandomRuns& random, const driver::Job& task,
                                             driver::Batch& batch) const {
    constexpr double kSecondsPerRound = 0.05;
    for (std::uint64_t count = 1; task.budget.share_of(batch.spent) < 1 && !workshop_.stop;) {
      const driver::Spent before{random.runs, finite::process_cpu_seconds(), support::steady_seconds()};
      std::optional<finite::RandomRun> found =
          random.make(std::min(count, task.budget.runs.value_or(UINT64_MAX) - random.runs));
      const driver::Spent more{random.runs - before.runs, finite::process_cpu_seconds() - before.effort,
                               support::steady_seconds() - before.seconds};
      batch.spent = batch.spent + more;
      if (found) return found;
      if (job_.spec.surroundings.wants_exit) throw finite::Exhausted("the specification has ended the search");
      task.advanced(more, {});
      if (more.seconds < kSecondsPerRound) count *= 2;
    }
    batch.ending = workshop_.stop ? driver::Ending::kInterrupt : task.budget.nearest_limit(batch.spent);
    return std::nullopt;
  }

  void describe(const driver::Job& task, driver::Batch& batch) {
    workshop_.take_notes();
    const finite::Scoped fresh(job_.report, job_.report);
    std::vector<finite::Finding>& findings = job_.report.findings;
    complete_report(job_.spec, job_.problem, workshop_.result, 1, job_.budget, job_.report);
    std::erase_if(findings, [&](const finite::Finding& one) { return task.unchecked.contains(one.property); });
    batch.result = job_.result_of(findings);
    auto shown = std::ranges::find(findings, Verdict::kViolated, &finite::Finding::verdict);
    const bool is_violation = shown != findings.end();
    for (PropertyVerdict& verdict : batch.result.verdicts)
      if (verdict.verdict == Verdict::kHolds) verdict.reason = experiment::VerdictReason::kSampled;
    for (const std::string& warning : job_.report.warnings) batch.result.lines.push_back("warning: " + warning);
    if (!is_violation && !batch.ending)
      batch.ending = workshop_.stop ? driver::Ending::kInterrupt : driver::Ending::kUndecided;
    if (!is_violation)
      shown = std::ranges::find_if(findings, [](const finite::Finding& one) { return !one.run.empty(); });
    if (shown == findings.end()) return;
    batch.example = {{shown->property}, is_violation, [this, finding = *shown](const std::string& stem) {
                       return present(finding, stem);
                     }};
    for (std::size_t step = 1; step < shown->run.size(); ++step) batch.example->cause.add_need(shown->run[step].action);
  }

  VerbResult present(const finite::Finding& finding, const std::string& stem) const {
    VerbResult shown = job_.result_of({finding});
    shown.files = job_.files_of(finding, stem, shown);
    shown.facts["replay"] = replay_command(job_.command, {out_ / shown.files[0].name});
    const std::string text = run_text(job_.spec, finding, culprits_of(job_.spec, finding, job_.budget));
    shown.lines = {finding.note};
    for (std::string_view rest = text; !rest.empty();) shown.lines.emplace_back(support::take_line(rest));
    return shown;
  }

  SpecJob& job_;
  finite::Workshop& workshop_;
  std::filesystem::path out_;
};

}  // namespace

VerbOutcome attack_spec(const VerbCall& call) {
  SpecJob job(call, true);
  const Command& command = job.command;
  if (experiment::ranks() != nullptr)
    throw InputError("command line", "attack", "expected one process; on a specification, only explore uses MPI ranks");
  verbs::Campaigns& campaigns = call.listener.open_campaigns(command, call.stop);
  SpecAttack attack(job, campaigns.command().out);
  driver::Route route{[&](const driver::Job& task) { return attack.search(task); }, true, command.threads};
  for (const finite::Property& property : job.problem.properties) route.separable.insert(property.name);
  route.shrinking_effort = 0.01;
  const Experiment none;
  const driver::Budget budget = search_budget(none, verbs::verb_options(command, none, job.workshop.stop),
                                              command.own<verbs::AttackCommand>().time_limit);
  verbs::Campaigns::Subject subject{command.files[0].filename(), {{"the specification", job.digest}}};
  subject.surroundings["a file or variable that it reads"] = modules::digest_of({job.inputs_text()});
  VerbResult result = campaigns.run(route, budget, subject);
  result.file = command.files[0];
  result.seed = command.seed.value_or(1);
  return {std::move(result)};
}

}  // namespace parley::targets
