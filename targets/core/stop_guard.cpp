#include "targets/core/stop_guard.hpp"

#include <chrono>
#include <condition_variable>
#include <utility>

#include "experiment/interrupt.hpp"

namespace parley::targets {

StopGuard::StopGuard(const Command& command, verbs::Listener& listener, std::string verb, std::string property,
                     const std::stop_token& stop) {
  result_.verb = std::move(verb);
  result_.file = command.files.front().string();
  result_.seed = command.seed.value_or(1);
  result_.verdicts.push_back({.property = std::move(property)});
  thread_ = std::jthread([this, &listener, stop](const std::stop_token& dismissed) {
    const auto begin = std::chrono::steady_clock::now();
    std::stop_source either;
    const std::stop_callback on_stop(stop, [&] { either.request_stop(); });
    const std::stop_callback on_dismissal(dismissed, [&] { either.request_stop(); });
    std::condition_variable_any wake;
    std::unique_lock lock(mutex_);
    wake.wait(lock, either.get_token(), [] { return false; });
    wake.wait_for(lock, dismissed, std::chrono::seconds(1), [] { return false; });
    if (dismissed.stop_requested()) return;
    result_.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    give_up(listener);
  });
}

void StopGuard::update(const std::function<void(VerbResult&)>& change) {
  const std::lock_guard lock(mutex_);
  change(result_);
}

void StopGuard::give_up(verbs::Listener& listener) {
  for (PropertyVerdict& verdict : result_.verdicts)
    if (verdict.verdict == Verdict::kUnknown && verdict.note.empty())
      verdict.note = experiment::seconds_left().value_or(1) <= 0 ? "timeout" : "interrupted";
  for (PropertyVerdict& verdict : result_.verdicts) verdict.strength = Strength::kProved;  // it guards only solvers
  listener.give_up(result_);
}

}  // namespace parley::targets
