// The life of a real run, here and on hosts: the nodes connect, tick 0 comes, the plan runs, and the cluster settles.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "deploy/cluster/run_folder.hpp"
#include "experiment/result.hpp"
#include "experiment/run_length.hpp"
#include "verbs/command/listener.hpp"

namespace parley::deploy {

struct FinishedRun;

class RunningCluster {
 public:
  RunningCluster() = default;
  RunningCluster(const RunningCluster&) = delete;
  RunningCluster& operator=(const RunningCluster&) = delete;
  virtual ~RunningCluster() = default;

  // Starts the processes. They connect, and make no step until begin() has set tick 0.
  virtual void launch() = 0;
  virtual bool is_linked() const = 0;
  virtual void begin() = 0;
  // Waits briefly for news, and carries out what is due.
  virtual void pump() = 0;
  // Stops the processes, brings their files into files(), and adds the faults that happened.
  virtual void finish(FinishedRun& run) = 0;

  virtual double seconds() const = 0;  // from tick 0; 0 before it
  // Kills that are still to come, or processes that will be back and have made no step yet.
  virtual bool has_plans() const = 0;
  // A process is starting, or has had no time to talk to the others since it came back.
  virtual bool is_recovering() const = 0;
  // What a process that ended by itself left behind; empty when none did.
  virtual std::string failure() const = 0;
  // What each process said last of how it stands (`node --status`); null where it is down or has said nothing.
  virtual std::vector<nlohmann::json> statuses() const = 0;
  virtual std::uint64_t operations() const = 0;
  virtual std::uint32_t kills() const = 0;
  virtual const FinalKills& final_kills() const = 0;
  virtual RunFolder files() const = 0;
  virtual void fetch_traces() {}  // into files()

  // For nodes that follow a finding (deploy/node/cue.hpp). The report is empty until the step is over.
  virtual void give_cue(const std::string& cue) = 0;
  virtual std::string report_of(std::uint32_t number) const = 0;
};

struct RunGoal {
  double seconds = 0;                                // the limit
  bool whole_time = false;                           // it runs until then, whatever is fulfilled before
  std::optional<experiment::RunLength> length = {};  // ends the run, instead of its properties
  bool keeps_time = false;                           // only a violation ends it before `seconds`
};

// The goal of `up`. `given_seconds` are those of the command, or 0.
RunGoal goal_of(const Experiment& experiment, double given_seconds);

// A fault that happened.
struct TimedEvent {
  std::string kind;  // crash, disk crash, restart, join, pause or resume
  std::uint32_t process = 0;
  double seconds = 0;
};

// How a cluster ended, wherever it ran.
struct FinishedRun {
  RunFolder files;
  bool has_length = false;      // it was to end by a RunLength; its trace is kept only as a counterexample
  bool interrupted = false;     // by a signal
  double seconds = 0;           // from tick 0 to the stop
  std::uint32_t kills = 0;      // carried out
  std::string failure = {};     // of a process that ended by itself
  std::string unfinished = {};  // what was still to happen
  std::vector<TimedEvent> faults = {};
  bool is_fulfilled = false;                  // it ended before its time, because all properties held
  bool has_load = false;                      // its figures are those of requests from outside
  bool has_generators = false;                // they ran its clients
  std::vector<std::size_t> armed_kills = {};  // the entries of deploy/kills that nothing triggered
  // A sentence for each fault that found its process down, and for each triggered kill that was still to come.
  std::vector<std::string> dropped_faults = {};
};

class LifeCycle {
 public:
  // All must outlive it. `show` is called after each wait.
  LifeCycle(
      RunningCluster& cluster, const Experiment& experiment, const std::atomic<bool>& stop,
      std::function<void()> show = [] {})
      : cluster_(cluster), experiment_(experiment), stop_(stop), show_(std::move(show)) {}

  // Returns at tick 0.
  void start();
  // Waits briefly, and returns whether the run can go on.
  bool pump();
  // Until the plan is over and the properties are decided, or as the goal says.
  void run(const RunGoal& goal);
  // Lets the servers finish what their last clients began. Only --timeout cuts it short.
  void settle(double seconds);
  FinishedRun outcome() const;

 private:
  void await_verdicts(const RunGoal& goal);
  experiment::ExitStatus status_so_far();
  bool must_end() const;

  RunningCluster& cluster_;
  const Experiment& experiment_;
  const std::atomic<bool>& stop_;
  std::function<void()> show_;
  bool has_length_ = false;
  bool is_fulfilled_ = false;
  std::string unfinished_;
  double seconds_per_byte_ = 1e-7;  // of judging traces; an estimate until it has been timed
};

// Every real run, of `up`, `load` or `gateway`, here or on hosts. `drive` is called at tick 0 and returns when the run
// is over: it awaits the protocol's own work, or a load. `watch` may be empty.
FinishedRun carry_out_run(RunningCluster& cluster, const Experiment& experiment, const std::atomic<bool>& stop,
                          const verbs::ClusterWatch& watch, const std::function<void(LifeCycle&)>& drive);

}  // namespace parley::deploy
