// Bounds work that cannot poll the stop flag, such as reading a model or one long step of Z3.
#pragma once

#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>

#include "experiment/result.hpp"
#include "verbs/command/listener.hpp"

namespace parley::targets {

// If the guard still lives one second after the stop request, it gives its result to Listener::give_up().
class StopGuard {
 public:
  // The result begins with one unknown verdict, of `property`.
  StopGuard(const Command& command, verbs::Listener& listener, std::string verb, std::string property,
            const std::stop_token& stop);

  // The program does not end while `change` runs.
  void update(const std::function<void(VerbResult&)>& change);
  // Call before storing the final result.
  void dismiss() { thread_ = {}; }

 private:
  void give_up(verbs::Listener& listener);

  std::mutex mutex_;
  VerbResult result_;
  std::jthread thread_;
};

}  // namespace parley::targets
