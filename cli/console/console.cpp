#include "cli/console/console.hpp"

#include <cstdlib>
#include <unistd.h>

#include "cli/console/earlier_findings.hpp"
#include "cli/report/live_table.hpp"
#include "cli/result/ending.hpp"
#include "cli/result/explained.hpp"
#include "cli/result/pages.hpp"
#include "cli/result/tour_table.hpp"
#include "experiment/ranks.hpp"
#include "explain/views/trace_text.hpp"
#include "support/streams.hpp"
#include "targets/kinds.hpp"
#include "verbs/command/settle.hpp"

namespace parley::cli {

void Console::tell(std::string_view text) {
  if (!command_.quiet) answer(text);
}

void Console::answer(std::string_view text) {
  support::say_text(text);
  support::flush_output();
}

// A person sees every verdict in the same form. Scripts read FILE PROPERTY VERDICT SECONDS.
void Console::decided(const std::string& file, const PropertyVerdict& verdict) {
  if (isatty(STDOUT_FILENO) == 0)
    return tell(fmt::format("{} {} {} {:.3f}{}{}\n", file, verdict.property, to_string(verdict.verdict),
                            verdict.seconds, verdict.note.empty() ? "" : "  # ", verdict.note));
  PropertyVerdict shown = verdict;
  if (command_.files.size() > 1) shown.property += " of " + file;
  tell(explain::verdict_text(shown));
}

verbs::ClusterWatch Console::watch_cluster() {
  if (command_.quiet || isatty(STDERR_FILENO) == 0) return {};
  return [table = std::make_shared<LiveTable>()](const auto&... standing) { table->show(standing...); };
}

void Console::make_room(const Experiment& experiment, std::string_view verb) {
  remove_earlier_findings(command_, experiment, verb);
}

void Console::keep_step(const VerbResult& result) {
  experiment::store(result, command_.out, std::nullopt);
  keep_result(command_.out / (result.verb + ".json"), experiment::to_json(result));
}

verbs::Campaigns& Console::open_campaigns(const Command& command, const std::atomic<bool>& stop) {
  return campaigns_.emplace(command, stop);
}

void Console::give_up(VerbResult& partial) {
  tell(experiment::to_lines(partial));
  const int status = end_verb(command_, partial, {}, {.has_only_rows = prints_only_rows(command_)});
  support::flush_output();
  std::_Exit(status);
}

int Console::conclude(targets::VerbOutcome outcome) {
  const int status =
      outcome.listing == targets::VerbOutcome::Listing::kNothing ? experiment::kExitHolds : show(outcome);
  if (!outcome.finally) return status;
  std::optional<int> last;
  const int stored =
      status_after_storing(static_cast<experiment::ExitStatus>(status), [&] { last = outcome.finally(status); });
  return last.value_or(stored);
}

int Console::show(targets::VerbOutcome& outcome) {
  VerbResult& result = outcome.result;
  const auto report_failure = [&] {
    if (!outcome.failure.empty()) throw EnvironmentError(outcome.failure);
  };
  if (campaigns_)
    return status_after_storing(static_cast<experiment::ExitStatus>(campaigns_->finish(std::move(result))),
                                report_failure);
  verbs::settle_result(command_, result);
  if (!experiment::is_first_rank()) return experiment::exit_status(result);
  if (outcome.page == targets::VerbOutcome::Page::kTour) return show_tour(outcome);
  if (outcome.listing == targets::VerbOutcome::Listing::kTold) {
    const auto save = [&] { experiment::store(result, command_.out, std::nullopt), report_failure(); };
    return end_verb(command_, result, save, {.has_only_rows = prints_only_rows(command_)});
  }
  if (!outcome.explained) outcome.explained = targets::explain_counterexamples(command_, result);
  const auto status = static_cast<experiment::ExitStatus>(finish_explained(command_, result, *outcome.explained));
  const int with_pages = status_after_storing(status, [&] { write_pages(command_, outcome); });
  return status_after_storing(static_cast<experiment::ExitStatus>(with_pages), report_failure);
}

int Console::show_tour(targets::VerbOutcome& tour) const {
  if (!command_.quiet) print_tour(tour.steps, tour.points.front().experiment.is_study, prints_brief_scope(command_));
  if (!tour.failure.empty()) throw EnvironmentError(tour.failure);
  if (!command_.quiet) support::say("\n{}", prints_only_rows(command_) ? "" : verdict_lines(tour.result));
  write_pages(command_, tour);
  experiment::store(tour.result, command_.out, command_.json);
  return experiment::exit_status(tour.result);
}

int run_on_console(const Command& command, const std::atomic<bool>& stop) {
  const targets::Target target = targets::open_target(command);
  Console console(target.command());
  return console.conclude(target.run(console, stop));
}

}  // namespace parley::cli
