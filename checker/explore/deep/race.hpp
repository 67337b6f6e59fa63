// Random walks beside an exhaustive search, for safety violations that lie deeper than it gets. The walks have a
// machine of their own, so the search's numbering, checkpoints and reductions are unaffected. Their share is counted in
// work, not in time, and the sequence of walks depends on the seed alone. walker.hpp biases the walks, runner.hpp makes
// their steps, and shorten.hpp shortens what they find.
//
// `eventually` properties are left out: deep runs of a correct protocol stall at its own limits, such as a last term.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "checker/explore/deep/walker.hpp"

namespace parley::explore {

class Race {
 public:
  // `renew` returns an empty machine, and may destroy the one that it returned before. `searched` is the machine of the
  // exhaustive search.
  Race(std::function<Machine&()> renew, const Machine& searched, const ExploreOptions& options);

  // Walks for the share of the work done since the last call. Returns whether a walk has violated a property.
  bool keep_up(const Progress& so_far);

  // The violating walk, shortened, on the last machine that `renew` returned.
  std::optional<Run> counterexample();
  const RaceReport& report() const { return report_; }

 private:
  std::uint64_t budget(const Progress& so_far);
  void walk();

  std::function<Machine&()> renew_;
  const Machine& searched_;
  const ExploreOptions& options_;
  std::optional<Runner> runner_;
  std::optional<Walker> walker_;
  std::optional<Run> found_;
  std::optional<std::uint64_t> last_transitions_;
  std::uint64_t transitions_ = 0;
  std::uint64_t spent_ = 0;
  bool out_of_memory_ = false;
  RaceReport report_;
};

}  // namespace parley::explore
