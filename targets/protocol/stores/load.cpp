// `load` without an experiment: on a store that runs already, or on a recorded history.
#include "deploy/store/load.hpp"

#include "deploy/history/store_history.hpp"
#include "deploy/store/store_command.hpp"
#include "targets/histories/check.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::targets {

VerbOutcome load_store(const VerbCall& call) {
  const Command& command = call.command;
  const deploy::StoreCommand& store = command.own<deploy::StoreCommand>();
  if (!store.judge.empty())
    return {deploy::judge_recorded_load(command, read_history_until(store.judge, call.stop), call.stop)};
  if (!store.history.empty()) deploy::require_writable(store.history);
  deploy::MeasuredLoad load = deploy::load_running_store(command, call.stop);
  VerbOutcome outcome{.result = std::move(load.result), .page = VerbOutcome::Page::kRealRun};
  if (!store.history.empty()) outcome.attempt([&] { deploy::write_history(load.report.history, store.history); });
  return outcome;
}

}  // namespace parley::targets
