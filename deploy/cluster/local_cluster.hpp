// A whole cluster as child processes on loopback: keys, ports and cluster file of its own in one folder, kills and
// restarts by plan, and in the end the nodes' traces as one.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <poll.h>
#include <string>
#include <utility>
#include <vector>

#include "deploy/cluster/life_cycle.hpp"
#include "experiment/experiment.hpp"
#include "experiment/run_length.hpp"
#include "net/cluster/child.hpp"
#include "net/cluster/namespaces.hpp"
#include "net/sim/churn.hpp"
#include "net/tcp/trace_file.hpp"
#include "net/tcp/transport_types.hpp"
#include "support/path_lock.hpp"

namespace parley::deploy {

struct InjectedFault {
  std::string kind;  // crash, disk crash, restart, join, pause or resume
  std::uint32_t process = 0;
  std::chrono::steady_clock::time_point planned;
  std::chrono::steady_clock::time_point happened;
};

// A process has emitted the output that an entry of deploy/kills waits for.
struct KillTrigger {
  std::size_t kill = 0;
  std::uint32_t process = 0;
  std::chrono::steady_clock::time_point at;
};

struct LocalClusterOptions {
  bool netns = false;                   // each process in a network namespace of its own
  std::optional<tcp::Address> metrics;  // of process 0; that of process i is i ports on
  bool clients = true;                  // false: somebody else runs them
  bool trace = true;
  bool status = false;              // nodes say how they stand, see statuses()
  bool whole_time = false;          // `up`: runs until the time is up, whatever is fulfilled before
  std::optional<experiment::RunLength> length;  // `up`: ends the run, instead of its properties
  std::string log_level;            // empty: the default of `node`
  // This host's processes, of a cluster on several. The folder has the cluster file and their keys already.
  std::optional<ProcessSet> share;
  bool serves = false;   // without an end, so its nodes keep no digests of their logs
  bool reopens = false;  // the folder holds the cluster already, with its logs
  bool follows = false;  // its nodes step only on cues
  std::string offer;     // of which its nodes take their shares (deploy/node/offer.hpp); empty: none
};

// Of a cluster's folder, made when missing.
support::PathLock lock_folder(const std::filesystem::path& folder);

class LocalCluster : public RunningCluster {
 public:
  // Makes the folder as make_cluster_folder does. `processes` includes clients. Throws EnvironmentError, InputError.
  LocalCluster(const Experiment& experiment, std::uint32_t processes, std::filesystem::path folder, std::uint64_t seed,
               const LocalClusterOptions& options = {});

  void launch() override;
  bool is_linked() const override;
  void begin() override;
  void begin_at(std::chrono::steady_clock::time_point tick_zero);
  // Both at once, without a wait for links.
  void start(std::chrono::steady_clock::time_point tick_zero = std::chrono::steady_clock::now()) {
    launch();
    begin_at(tick_zero);
  }
  void pump() override { pump(std::chrono::milliseconds(20)); }
  // Waits up to `limit` for news of the children or of `watched`; carries out kills and restarts that are due.
  void pump(std::chrono::milliseconds limit, std::vector<pollfd> watched = {});
  // SIGTERM, a grace period, SIGKILL. What was planned for later does not happen any more.
  void stop();
  void finish(FinishedRun& run) override;

  std::vector<nlohmann::json> statuses() const override;
  std::uint64_t operations() const override;  // needs LocalClusterOptions::status
  std::uint32_t kills() const override;
  // The entries of deploy/kills that nothing has triggered.
  std::vector<std::size_t> armed_kills() const {
    std::vector<std::size_t> armed;
    for (std::size_t index = 0; index < kill_armed_.size(); ++index)
      if (kill_armed_[index]) armed.push_back(index);
    return armed;
  }
  double seconds() const override;
  bool has_plans() const override;
  bool is_recovering() const override;
  std::string failure() const override { return failure_; }
  // The same, for who goes on all the same: the next child that ends by itself is told of then.
  std::string take_failure() { return std::exchange(failure_, {}); }
  bool any_runs() const;

  // With a share, only whoever hears from all hosts knows which trigger came first.
  std::vector<KillTrigger> take_triggers() { return std::exchange(triggers_, {}); }
  void plan_kill(const KillTrigger& trigger);
  const std::vector<InjectedFault>& injected() const { return injected_; }
  std::vector<TimedEvent> timed_faults() const;
  const std::vector<std::string>& dropped_faults() const { return dropped_; }  // as in FinishedRun, after stop()
  const FinalKills& final_kills() const override { return final_kills_; }
  // CPU time, traffic and syncs by name, after stop(). Needs LocalClusterOptions::status.
  const std::map<std::string, double>& usage(std::uint32_t id) const { return processes_[id].usage; }

  // At a crash, the process is killed. Its successor has links at once, and makes no step until it is told to restart.
  void give_cue(const std::string& cue) override;
  std::string report_of(std::uint32_t number) const override;
  const std::string& last_report() const { return last_report_; }

  // The traces so far as one, as far as they fit together: nodes that still run, or whose traces are full, may lack
  // what others have.
  tcp::MergedTrace merged() const;
  RunFolder files() const override { return {folder_, static_cast<std::uint32_t>(processes_.size())}; }

 private:
  using Clock = std::chrono::steady_clock;
  enum class Stage : std::uint8_t { kSpawned, kLinked, kStarted, kConnected };
  struct Process {
    Stage stage = Stage::kSpawned;
    bool has_returned = false;  // by a planned restart or join
    bool is_paused = false;
    bool is_churned = false;
    std::optional<Clock::time_point> delayed_since;  // a kill waits for its first step
    std::optional<cluster::Child> child;
    bool expected_down = false;
    bool is_hosted = false;  // runs in the process of an earlier node
    nlohmann::json status;
    std::optional<Clock::time_point> failing_since;  // its disk is to end it
    std::optional<Clock::time_point> crashed_at;     // until its trace has that crash
    std::map<std::string, double> usage;

    bool is_before(Stage wanted) const {
      return child && child->running() && !expected_down && !is_churned && stage < wanted;
    }
  };
  enum class Act : std::uint8_t {
    kKill,
    kRestart,
    kJoin,  // it is connected already, and begins by itself
    kStop,
    kContinue,
    kExpectDown,  // its disk is about to end it
  };
  struct Due {
    Clock::time_point at;
    std::uint32_t process;
    Act act;
    std::optional<std::uint64_t> restart_after_ms;
    Clock::duration delay = {};
    bool is_final = false;  // an entry of deploy/kills without a restart

    bool is_triggered_kill() const { return is_final || restart_after_ms; }
  };

  std::vector<tcp::Address> addresses() const;
  Clock::time_point at(Ticks tick) const;
  void plan_crashes();
  void plan_pauses();
  void carry_out_churn();
  bool is_here(std::uint32_t id) const;
  void spawn(std::uint32_t id);
  void retire(std::uint32_t id);
  void record_crash(std::uint32_t id);
  std::vector<std::string> disk_faults_of(std::uint32_t id) const;
  void read_outputs(std::uint32_t id);
  void on_output(std::uint32_t id, const std::string& text);
  void carry_out(const Due& due);
  void drop(const Due& due, std::string_view why);
  void carry_out_due(Clock::time_point now);
  void on_started(std::uint32_t id);
  void watch_exits();
  std::string last_words(std::uint32_t id) const;

  const Experiment& experiment_;
  std::filesystem::path folder_;
  support::PathLock lock_;
  std::uint64_t seed_;
  LocalClusterOptions options_;
  std::unique_ptr<cluster::Namespaces> namespaces_;
  Clock::time_point begin_ = Clock::time_point::max();
  Clock::time_point last_return_;
  std::vector<Process> processes_;
  std::vector<Due> due_;
  std::optional<sim::ChurnClock> churn_;
  std::vector<bool> kill_armed_;  // by entry of the experiment's kills
  std::vector<KillTrigger> triggers_;
  std::vector<InjectedFault> injected_;
  std::vector<std::string> dropped_;
  FinalKills final_kills_;
  std::string last_report_;
  std::string failure_;
};

}  // namespace parley::deploy
