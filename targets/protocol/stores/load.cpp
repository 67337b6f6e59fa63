// `load` without an experiment: on a store that runs already, or on a recorded history.
#include "deploy/store/load.hpp"

#include "deploy/history/store_history.hpp"
#include "targets/histories/check.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::cli {

VerbOutcome load_store(const VerbCall& call) {
  const Command& command = call.command;
  if (!command.store.judge.empty())
    return {judge_recorded_load(command, read_history_until(command.store.judge, call.stop), call.stop)};
  if (!command.store.history.empty()) require_writable(command.store.history);
  MeasuredLoad load = load_running_store(command, call.stop);
  VerbOutcome outcome{.result = std::move(load.result), .page = VerbOutcome::Page::kRealRun};
  if (!command.store.history.empty())
    outcome.attempt([&] { write_history(load.report.history, command.store.history); });
  return outcome;
}

}  // namespace parley::cli
