// Z3 asks nobody whether to go on, so it is interrupted when a study is stopped. A context that was interrupted answers
// `unknown` or throws z3::exception.
#pragma once

#include <optional>
#include <z3++.h>

#include "checker/smt/limits.hpp"
#include "experiment/interrupt.hpp"
#include "protocols/core/study.hpp"

namespace parley::directed {

class Interruption {
 public:
  // Both outlive it.
  Interruption(z3::context& context, const StudyConditions& conditions) {
    constexpr double kNoDeadline = 1e8;  // seconds
    if (conditions.stop == nullptr) return;
    relay_.emplace(*conditions.stop);
    watch_.emplace(context, Limits{deadline_after(kNoDeadline), relay_->token()});
  }

 private:
  std::optional<experiment::StopRelay> relay_;
  std::optional<Watch> watch_;
};

}  // namespace parley::directed
