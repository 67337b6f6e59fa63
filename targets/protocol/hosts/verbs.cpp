// `load` on any experiment, and `up` on several hosts or over a sweep.
#include "deploy/hosts/verbs.hpp"

#include "deploy/history/store_history.hpp"
#include "deploy/store/store_command.hpp"
#include "targets/protocol/up_finding.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::targets {
namespace {

VerbOutcome load_once(const VerbCall& call, const deploy::HostsCommand& given) {
  const std::filesystem::path& history = call.command.own<deploy::StoreCommand>().history;
  if (!history.empty()) deploy::require_writable(history);
  VerbOutcome outcome{.result = deploy::measure_once(call, given), .page = VerbOutcome::Page::kRealRun};
  if (!history.empty()) outcome.attempt([&] { deploy::deliver_history(call.command); });
  return outcome;
}

}  // namespace

VerbOutcome run_on_hosts(const VerbCall& call) {
  const Command& command = call.command;
  const deploy::HostsCommand& given = command.own<deploy::HostsCommand>();
  const auto follow = [&](const deploy::StagedFinding& finding) {
    return deploy::follow_on_hosts(command, given, finding, call.stop);
  };
  if (!command.verb_has(verbs::VerbRow::kOffersLoad) && names_finding(command))
    return {run_up_finding(command, call.stop, follow)};
  if (command.verb_has(verbs::VerbRow::kOffersLoad) && is_single_local_run(command)) return load_once(call, given);
  deploy::MeasuredSweep measured = deploy::measure_on_hosts(call, given);
  // Without its page, the same command still finds the finished runs.
  const auto close = [close = measured.close, page = command.out / verbs::kSweepPage](int status) {
    if (status != experiment::kExitUnusable && exists(page)) close();
    return status;
  };
  return {.result = std::move(measured.result),
          .page = VerbOutcome::Page::kMeasuredSweep,
          .points = std::move(measured.points),
          .failure = measured.failure,
          .finally = close};
}

}  // namespace parley::targets
