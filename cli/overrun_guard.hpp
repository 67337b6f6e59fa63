// Bounds work that cannot poll the stop flag, such as reading a model or one long step of Z3.
#pragma once

#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>

#include "cli/command.hpp"
#include "experiment/result.hpp"

namespace parley::cli {

// If the guard still lives one second after the stop request, it prints and stores its result and ends the program.
class OverrunGuard {
 public:
  // The result begins with one unknown verdict, of `property`.
  OverrunGuard(const Command& command, std::string verb, std::string property, const std::stop_token& stop);

  // The program does not end while `change` runs.
  void update(const std::function<void(VerbResult&)>& change);
  // Call before storing the final result.
  void dismiss() { thread_ = {}; }

 private:
  [[noreturn]] void end_program(const Command& command);

  std::mutex mutex_;
  VerbResult result_;
  std::jthread thread_;
};

}  // namespace parley::cli
