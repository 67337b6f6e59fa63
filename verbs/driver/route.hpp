// A route is one way to make runs: of a protocol, of nodes that are programs, or of servers. The driver does the rest.
#pragma once

#include <functional>

#include "experiment/result.hpp"
#include "verbs/driver/budget.hpp"
#include "verbs/driver/cause.hpp"

namespace parley::driver {

class Suspects;

// A run that is worth keeping.
struct Example {
  Cause cause;
  bool is_violation = true;  // else it is undecided
  // The traces and files, whose names begin with `stem`, and the lines that tell of them. Without a trace, the fact
  // `replay` is the command that makes the run again.
  std::function<VerbResult(const std::string& stem)> present = {};
  std::function<Example()> shrink = {};  // empty: it has been shrunk
};

// Hashes of what runs have reached, such as branches. A campaign that finds no new ones has little more to give.
using Features = std::vector<std::uint32_t>;

// One run, or one search.
struct Job {
  std::uint64_t number = 0;  // no other job of the campaign has it, so it selects the seed
  bool is_first = false;     // of this command
  // Whether the campaign has such a finding already.
  std::function<bool(const Cause&)> is_familiar = {};

  // The rest is for a search.
  Budget budget = {};
  std::set<std::string> unchecked = {};  // properties whose findings would hide others
  std::function<void(const Spent& more, const Features&)> advanced = {};
  std::function<void(const Example&)> keep = {};  // a violation before it is shrunk, or an undecided run
  Suspects* suspects = nullptr;                   // given: the search may leave long waits to them
  // Whether a finding with this cause would be a repeat or a known one.
  std::function<bool(const Cause&)> is_old = {};
};

// What came of a job.
struct Batch {
  VerbResult result = {};  // verdicts, metrics, lines and details, with the scope
  Spent spent = {};        // the driver measures the seconds
  Features features = {};
  std::optional<Example> example = {};
  std::optional<Ending> ending = {};  // of a search, unless it has a finding; of a run, if no other should follow
};

struct Route {
  // Throws InputError and EnvironmentError.
  std::function<Batch(const Job&)> run;
  // A search makes many runs that learn from each other, until its first finding. All threads and ranks take part in
  // it. Other jobs are single runs, of which each rank makes `threads` at a time.
  bool is_search = false;
  unsigned threads = 1;
  std::string prefix = "attack";         // of the names of files
  bool numbers_last = false;             // PREFIX-counterexample-2, and not PREFIX-2-PROPERTY-counterexample
  std::string features = {};             // what they are, for people
  std::set<std::string> separable = {};  // the properties that a job can leave unchecked
  double shrinking_effort = 0;           // of one finding, if batches do not count it
  // Optional. It sees each batch that counts, in order, on every rank.
  std::function<void(const VerbResult&)> observe = {};
};

// The first verdict that is unknown whatever other runs show, or null.
const PropertyVerdict* first_undecided(const std::vector<PropertyVerdict>& verdicts);

// Lines of a log that differ only in their values, or after their first words, are one feature.
std::uint32_t feature_of_line(std::string_view line);

}  // namespace parley::driver
