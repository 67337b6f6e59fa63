// Validates runs against a TLA+ specification, with Parley's evaluator or the user's TLC.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>

#include "checker/finite/explicit/follow_runs.hpp"
#include "targets/mappings/events.hpp"
#include "targets/mappings/narrowing.hpp"

namespace parley::mappings {

struct TlcJob {
  std::filesystem::path spec;
  std::filesystem::path mapping;  // the trace module, with its configuration beside it
  std::string class_path;
  std::filesystem::path folder;  // for what Parley and TLC write
  const std::atomic<bool>* stop = nullptr;
  // Parley's evaluator, which is in another part of the library. Null: TLC evaluates the modules.
  std::function<finite::FollowedRuns(const std::filesystem::path& module, const std::string& class_path,
                                     const finite::RunsToFollow& runs, const std::atomic<bool>& stop)>
      follow = nullptr;

  const IntegerWidth& width() const { return follow == nullptr ? kWidthInTlc : kOwnWidth; }
};

struct Rejection {
  std::size_t run = 0;
  std::optional<std::size_t> step;  // none: in the initial state
  std::string action;               // that is not enabled; empty: the states differ
  std::string state;                // of the specification
  std::string broken = {};          // the invariant or property that this state breaks; it goes before `action`
};

struct Validation {
  std::size_t accepted = 0;
  std::size_t rejected = 0;
  std::size_t narrowed = 0;  // runs with stand-ins for wide integers
  std::size_t events = 0;
  std::size_t actions = 0;            // of the specification, in the accepted runs
  bool has_moved = false;             // one of those actions changed a variable
  bool compares = false;              // TraceMatches is more than TRUE
  std::optional<Rejection> earliest;  // the one at the lowest step
  std::string error;                  // why the other runs are undecided
};

using RunSource = FunctionRef<void(std::size_t run, EventSink)>;

// Writes the events of runs from `first` on, as many as one start of TLC should get. Returns the line of each run's
// header, and then the line after the last.
std::vector<std::size_t> write_events(const TlcJob& job, std::size_t first, std::size_t runs, RunSource source);

// Throws InputError for unusable files, and EnvironmentError if TLC cannot be started.
Validation validate_runs(const TlcJob& job, std::size_t runs, RunSource source);

}  // namespace parley::mappings
