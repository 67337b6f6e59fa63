#include "explain/code/code.hpp"
#include "explain/code/script.hpp"
#include "support/error.hpp"

namespace parley::explain {
namespace {

// Stops past all of Parley's own functions that are named like a handler, so that a debugger can break on that name.
struct StoppingTable {
  const ProtocolTable* inner = nullptr;
  const FunctionRef<void()>* stop = nullptr;  // for the next handler
};

template <auto kHandler, class... Arguments>
void stop_and_call(Arguments... arguments) {
  auto& stopping = thread_scratch<StoppingTable>();
  if (const auto* stop = std::exchange(stopping.stop, nullptr)) (*stop)();
  (stopping.inner->*kHandler)(arguments...);
}

}  // namespace

void run_to_breakpoint(const Experiment& experiment, const world::Trace& trace, std::size_t step,
                       FunctionRef<void()> stop) {
  ProtocolTable table{};  // outlives the script, whose values refer to it
  Script script = script_of(experiment, trace);
  table = script.config.table();
  auto& stopping = thread_scratch<StoppingTable>();
  stopping = {&script.config.table()};
  table.on_start = &stop_and_call<&ProtocolTable::on_start>;
  table.on_message = &stop_and_call<&ProtocolTable::on_message>;
  table.on_timer = &stop_and_call<&ProtocolTable::on_timer>;
  script.use_handlers_of(table);
  ScriptWorld run(script.config, script.correct);
  std::size_t at = 0;
  for (; at < script.events.size() && run.refusal(script.events[at]) == world::Refusal::kNone; ++at) {
    if (at == step) stopping.stop = &stop;
    Choices choices = Choices::lenient(script.events[at].choices);
    run.apply(script.events[at], choices);
    if (std::exchange(stopping.stop, nullptr) != nullptr)
      throw InputError(experiment.file.string(), "",
                       "the faulty process runs no handler in step " + std::to_string(at));
  }
  if (at <= step)
    throw InputError(experiment.file.string(), "", "step " + std::to_string(at) + " cannot happen with this code");
}

}  // namespace parley::explain
