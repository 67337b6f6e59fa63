// verify, tour, explore and simulate on a specification.
#include <fmt/ranges.h>

#include "checker/finite/explicit/random_runs.hpp"
#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/symbolic/culprits.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "models/finite/natives.hpp"
#include "modules/build_cache.hpp"
#include "modules/tool.hpp"
#include "support/counted.hpp"
#include "support/streams.hpp"
#include "targets/specs/run_views.hpp"
#include "targets/specs/spec_job.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/explore/explore_summary.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

class SpecCheck {
 public:
  enum class Search : std::uint8_t { kInTurns, kTour, kStates, kRandomRuns };

  SpecCheck(const VerbCall& call, Search search)
      : call_(call), search_(search), job_(call, search == Search::kRandomRuns) {}

  VerbOutcome run() {
    finite::Report& report = job_.report;
    if (!report.instance.empty()) call_.tell("instance: {}\n", report.instance);
    if (search_ == Search::kStates || !job_.problem.has_behavior)
      visit_states();
    else if (search_ == Search::kRandomRuns)
      sample();
    else
      verify();
    complete_report(job_.spec, job_.problem, runs_, command_.threads, job_.budget, report);
    VerbResult result = job_.result_of(report.findings);
    result.metrics = report.metrics;
    result.metrics.insert(
        {{"specifications", report.findings.size()}, {"depth", report.steps}, {"gates", report.gates}});
    if (runs_.sampled > 0) experiment::add_scope({{}, {}, {{"runs", counted(runs_.sampled, "random run")}}}, result);
    end_progress();
    for (const std::string& warning : report.warnings)
      if (experiment::is_first_rank()) support::complain("warning: " + warning);
    tell_remaining();
    if (search_ == Search::kStates && result.metrics.contains("states"))
      call_.tell("{:.0f} states and {:.0f} transitions\n", result.metrics["states"], result.metrics["transitions"]);
    VerbOutcome outcome = told(std::move(result));
    if (experiment::is_first_rank()) outcome.attempt([&] { save(outcome.result); });
    return outcome;
  }

 private:
  void end_progress() {
    if (std::exchange(shows_progress_, false)) fmt::print(stderr, "\r\033[K");
  }

  void tell(const finite::Finding& finding) {
    if (command_.quiet || !told_.insert(finding.property).second) return;
    end_progress();
    call_.listener.decided(command_.files[0], {finding.property, finding.verdict, job_.seconds(), finding.note});
    const std::string steps = run_text(job_.spec, finding, {});
    std::string text = run_text(job_.spec, finding, culprits_of(job_.spec, finding, job_.budget));
    const std::string& owner = owners_of_runs_.try_emplace(steps, finding.property).first->second;
    if (!steps.empty() && owner != finding.property)
      text.replace(0, steps.size(), fmt::format("  the same steps as for {}\n", owner));
    call_.listener.tell(text);
  }

  // A run that several verdicts share is printed once, under a violated property if there is one.
  void tell_remaining() {
    for (const finite::Finding& finding : job_.report.findings)
      if (!command_.quiet && finding.verdict == Verdict::kViolated && !told_.contains(finding.property))
        owners_of_runs_.try_emplace(run_text(job_.spec, finding, {}), finding.property);
    for (const finite::Finding& finding : job_.report.findings) tell(finding);
  }

  // The explorer's own rules apply to checkpoints, the disk and ranks.
  explore::Limits limits() {
    Experiment experiment;
    experiment.is_plain = true;
    experiment.document = {{"specification", job_.digest}};
    if (const std::string inputs = job_.inputs_text(); !inputs.empty())
      experiment.document["inputs"] = modules::digest_of({inputs});
    VerbOptions options = verbs::verb_options(command_, experiment, workshop_.stop);
    options.engine = "bfs";
    if (search_ != Search::kStates) options.ranks = nullptr;
    explore::Limits made = verbs::explore_options(experiment, options, {}).limits;
    made.max_states = command_.own<verbs::ExploreCommand>().max_states.value_or(0);
    made.max_depth = command_.own<verbs::VerifyCommand>().depth
                         ? static_cast<std::uint32_t>(
                               std::clamp<std::size_t>(*command_.own<verbs::VerifyCommand>().depth, 1, UINT32_MAX))
                         : 0;
    made.max_bytes = workshop_.max_bytes - workshop_.max_bytes / 8;  // the rest is for memos
    if (made.progress)
      made.progress = [this, print = made.progress](const explore::Progress& so_far) {
        shows_progress_ = true;
        print(so_far);
      };
    return made;
  }

  void verify() {
    constexpr double kUsualSeconds = 30;
    const std::uint64_t seed = command_.seed.value_or(1);
    const auto on_decided = [&](std::size_t property) {
      finite::Finding finding = finding_of(job_.spec, job_.problem, runs_, property);
      add_aliases(job_.spec, job_.problem, job_.budget, finding.run);
      tell(finding);
    };
    if (job_.problem.inductive != nullptr) {
      runs_ = search_runs(job_.spec, job_.problem,
                          {command_.own<verbs::VerifyCommand>().depth.value_or(0), command_.threads}, job_.budget);
    } else if (command_.own<verbs::VerifyCommand>().depth) {
      search_to_length(workshop_, *command_.own<verbs::VerifyCommand>().depth, seed, on_decided);
    } else if (job_.problem.is_stateful || !job_.problem.postconditions.empty()) {
      visit_states();  // each turn would begin anew, repeat the effects, and leave no statistics of a whole search
    } else {
      search_in_turns(workshop_, limits(), kUsualSeconds, experiment::seconds_left(), seed, on_decided);
    }
  }

  void visit_states() {
    const explore::Limits allowed = limits();
    const finite::Turn turn(workshop_);
    const bool checks_liveness =
        !command_.own<verbs::VerifyCommand>().depth && command_.own<verbs::ExploreCommand>().liveness != "off";
    const bool is_flawed = search_states(workshop_, checks_liveness ? with_early_lassos(workshop_, allowed) : allowed);
    if (checks_liveness && !is_flawed && !workshop_.halt && !workshop_.stop) search_lassos(workshop_, allowed);
    conclude(workshop_);
  }

  void sample() {
    constexpr std::uint64_t kUsualRuns = 10'000;  // as in Quint
    const finite::Turn turn(workshop_);
    const finite::Sampling wanted{command_.seed.value_or(1), command_.own<verbs::VerifyCommand>().depth,
                                  command_.runs.value_or(kUsualRuns),
                                  command_.own<verbs::ExploreCommand>().liveness != "off"};
    sample_runs(workshop_, wanted, [](const finite::RandomRuns&) {});
    if (runs_.cut_short.empty())
      runs_.cut_short = finite::obstacle_of([&] {
        const finite::RandomRun one = finite::RandomRuns(workshop_, wanted.seed, wanted.length).repeat(0);
        sample_ = workshop_.confirmed(one.states, one.choices);
      });
    conclude(workshop_);
  }

  // Returns the trace and the page.
  std::vector<std::filesystem::path> store_run(const finite::Finding& finding, const VerbResult& result) const {
    std::string name = command_.files[0].stem().string() + "-" + finding.property;
    std::ranges::replace_if(
        name, [](char c) { return c == ':' || c == '!'; }, '_');
    std::vector paths{command_.out / (name + ".itf.json"), command_.out / (name + ".html")};
    experiment::move_aside(paths);
    if (finding.run.empty()) return {};
    for (const experiment::KeptFile& file : job_.files_of(finding, name, result))
      experiment::write_atomically(command_.out / file.name, file.text, false);
    call_.tell("run: {} and {}\n", paths[1].string(), paths[0].string());
    return paths;
  }

  // Only a run from an initial state is a test for an implementation, so only that is named as evidence.
  void save(VerbResult& result) const {
    std::string links;
    for (std::size_t at = 0; at < job_.report.findings.size(); ++at) {
      const finite::Finding& finding = job_.report.findings[at];
      const std::vector<std::filesystem::path> paths = store_run(finding, result);
      if (paths.empty()) continue;
      if (finding.verdict == Verdict::kViolated) result.verdicts[at].evidence = paths[0];
      links += fmt::format("<p><a href=\"{}\">The run for {}</a></p>\n", explain::page_url(paths[1].filename()),
                           explain::escape_html(finding.property));
    }
    if (!sample_.empty()) {
      const experiment::KeptFile page =
          job_.files_of({"A sample run", Verdict::kHolds, "in this run", "random", sample_}, "simulate", result).back();
      experiment::write_atomically(command_.out / page.name, page.text, false);
      call_.tell("page: {}\n", (command_.out / page.name).string());
    }
    if (search_ != Search::kTour) return;
    VerbResult settled = result;
    verbs::settle_result(command_, settled);
    const nlohmann::json object = experiment::to_json(settled);
    const std::filesystem::path page = command_.out / "index.html";
    experiment::write_atomically(
        page,
        explain::page_html(command_.files[0].filename(),
                           explain::frame_html(object) + explain::verdict_table(std::vector(1, object)) + links),
        false);
    call_.tell("page: {}\n", page.string());
  }

  const VerbCall& call_;
  Search search_;
  SpecJob job_;
  const Command& command_ = job_.command;
  finite::Workshop& workshop_ = job_.workshop;
  finite::SearchResult& runs_ = workshop_.result;
  std::vector<finite::Step> sample_;
  std::set<std::string> told_;
  std::map<std::string, std::string> owners_of_runs_;  // by the text of the run
  bool shows_progress_ = false;
};

}  // namespace

VerbOutcome verify_spec(const VerbCall& call) {
  return SpecCheck(call, SpecCheck::Search::kInTurns).run();
}

VerbOutcome tour_spec(const VerbCall& call) {
  return SpecCheck(call, SpecCheck::Search::kTour).run();
}

VerbOutcome explore_spec(const VerbCall& call) {
  return call.command.own<verbs::ExploreCommand>().serve ? serve_spec(call)
                                                         : SpecCheck(call, SpecCheck::Search::kStates).run();
}

VerbOutcome simulate_spec(const VerbCall& call) {
  return SpecCheck(call, SpecCheck::Search::kRandomRuns).run();
}

}  // namespace parley::targets
