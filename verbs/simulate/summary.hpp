// Many runs as one result: verdicts by property, counters summed. Runs are added one by one and not kept, so that a
// million of them take no more memory than one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "net/sim/run_result.hpp"
#include "verbs/core/missed_faults.hpp"

namespace parley::verbs {

// The metrics that every run has, and those of runs with operations of clients.
inline constexpr std::array<std::string_view, 5> kRunMetrics{"rounds", "messages", "sent", "steps", "outputs"};
// Before the name of a property that some run violates: the share of runs that do.
inline constexpr std::string_view kBrokenShare = "broken_";
inline constexpr std::array<std::string_view, 3> kOperationMetrics{"operations", "latency", "throughput"};

// Mean and variance of numbers added one by one (Welford, "Note on a method for calculating corrected sums of squares
// and products", Technometrics 4, 1962).
class Moments {
 public:
  // Of `ones` ones among `count` numbers that are else 0.
  static Moments of_share(std::uint64_t ones, std::uint64_t count);

  void add(double value);
  experiment::Interval interval() const;
  std::uint64_t count() const { return count_; }

 private:
  std::uint64_t count_ = 0;
  double mean_ = 0;
  double squares_ = 0;  // sum of squared differences from the mean
};

class RunTally {
 public:
  // `experiment` and `properties` must outlive the tally.
  RunTally(const Experiment& experiment, std::span<const PropertyInfo> properties, PropertySet invariants = {});

  // The next run: in order of their numbers, without a gap.
  void add(const sim::RunResult& run);

  std::uint64_t runs() const { return runs_; }
  std::uint64_t runs_ended_by(sim::Ending ending) const { return endings_.contains(ending) ? endings_.at(ending) : 0; }

  // The first run, and of it the first property asked for, that is violated. A broken invariant gives way to a later
  // run that shows the harm.
  struct Violation {
    std::uint64_t run = 0;
    std::string property;
    bool is_invariant = false;
    bool is_before_crash = false;  // only so: see sim::RunResult::broken_before_crash
  };
  const std::optional<Violation>& violation() const { return violation_; }

  // Whether the metric's confidence interval is as narrow as asked for.
  bool is_precise(const experiment::Precision& precision) const;

  // `planned` is how many runs were asked for: more than were added when stopped before.
  VerbResult result(std::uint64_t planned, double seconds) const;

 private:
  // What the runs have shown of one property.
  struct Seen {
    std::optional<std::uint64_t> violated_in;  // the first
    bool is_before_crash = false;              // in that run
    std::uint64_t violations = 0;              // runs that violate it
    std::uint64_t witnesses = 0;               // runs that showed it
    std::uint64_t open = 0;                    // runs that left it unfulfilled and say nothing by that
  };

  PropertyVerdict judge(std::size_t index, bool stopped) const;
  void add_metrics(const sim::RunResult& run);
  void add_counters(double seconds, VerbResult& result) const;
  void add_broken_shares(VerbResult& result) const;

  const Experiment* experiment_;
  std::span<const PropertyInfo> properties_;
  PropertySet invariants_;
  PropertySet tested_;  // by any run
  MissedFaultTally missed_;
  std::string failure_;  // the first of a handler
  std::vector<Seen> seen_;
  std::optional<Violation> violation_;
  // Without warm-up. What one run does on average is of whole runs: a cut one would lower it.
  sim::Counters sum_;
  sim::Counters whole_sum_;
  std::array<Moments, kRunMetrics.size()> run_metrics_;
  std::array<Moments, kOperationMetrics.size()> operation_metrics_;  // the latency of runs that have any
  Moments byte_moments_;                                             // of runs that count them
  std::map<std::string, Moments> measures_;
  std::map<sim::Ending, std::uint64_t> endings_;
  Hash128 chain_;
  std::uint64_t runs_ = 0;
  std::uint64_t cut_runs_ = 0;  // of these, stopped before their end
};

}  // namespace parley::verbs
