// What a verb returns: the one result with its evidence, and what its caller needs to show them.
#pragma once

#include <functional>
#include <optional>

#include "support/error.hpp"
#include "targets/core/explained.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::targets {

struct VerbOutcome {
  enum class Listing : std::uint8_t {
    kWhole,    // the caller shows the explanations, lines, verdicts and figures
    kTold,     // the listener has heard those, so only the closing lines are left
    kNothing,  // there is no result
  };
  // The caller draws these from the result. A page that only one target can draw is among the result's files.
  enum class Page : std::uint8_t { kNone, kRealRun, kSweep, kMeasuredSweep, kReplayedFile, kTour };

  VerbResult result = {};
  Listing listing = Listing::kWhole;
  Page page = Page::kNone;
  std::optional<ExplainedTraces> explained = {};  // none: the caller explains the result's counterexamples
  std::vector<SweepPoint> points = {};            // the experiments, for kMeasuredSweep and kTour
  std::vector<VerbResult> steps = {};             // of a tour
  // What the environment refused after there were verdicts. They are still shown, and a pass becomes status 2.
  std::string failure = {};
  // Called with the exit status once all is shown and stored. It returns the final one.
  std::function<int(int)> finally = {};

  // For work on files that must not cost the verdicts.
  void attempt(const std::function<void()>& work) {
    try {
      work();
    } catch (const EnvironmentError& error) {
      if (failure.empty()) failure = error.what();
    }
  }
};

inline VerbOutcome told(VerbResult result) {
  return {std::move(result), VerbOutcome::Listing::kTold};
}

// For a verb that has no result.
inline VerbOutcome only_status(int status) {
  return {.listing = VerbOutcome::Listing::kNothing, .finally = [status](int) { return status; }};
}

}  // namespace parley::targets
