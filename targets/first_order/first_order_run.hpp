// The file that holds a violation of a first-order model, and its replay.
#pragma once

#include <string>
#include <string_view>

#include "models/first_order/run.hpp"
#include "targets/core/target.hpp"

namespace parley::targets {

inline constexpr std::string_view kFirstOrderRunSuffix = ".pyv-run.json";

// Self-contained: it includes the model's text.
std::string first_order_run_text(const std::string& model, const std::string& property, const first_order::Run& run);

// Throws InputError if the file holds no violation.
VerbOutcome replay_first_order_run(const VerbCall& call);

}  // namespace parley::targets
