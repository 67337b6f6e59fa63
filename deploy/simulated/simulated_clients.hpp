// The load generator of a simulated store: which session asks when, how long to go on, and what was measured.
// Every request that begins in the measured time is followed to its answer. Times are nanoseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "deploy/node/offer.hpp"
#include "deploy/simulated/latency_sample.hpp"
#include "experiment/experiment.hpp"
#include "experiment/readers/load_reader.hpp"
#include "net/store/gateway/admission_limit.hpp"
#include "net/store/load/workload.hpp"

namespace parley::deploy::hosts {

struct LoadPlan {
  experiment::LoadSection load;
  bool has_fixed_length = false;    // measures `seconds`, as a real run does; otherwise until a steady state
  double tolerance = 0.05;          // of a steady state, see relative_uncertainty()
  bool repeats_real_run = false;    // it has the arrivals of the real generator, and is given up at `max_steps`
  std::optional<Offer> offer = {};  // in place of a store's clients; its length is fixed
  // Times of the simulator. An offer lasts until a fault that its monitor was told of.
  std::uint64_t ends_before = UINT64_MAX;
  std::uint64_t lasts_until = 0;
};

struct LoadFigures {
  double per_second = 0;
  LatencySummary latency_ms = {};
  double uncertainty = 1;
  double quickest_ms = 0;      // of any request, once it was sent
  double in_store_p99_ms = 0;  // without the wait for a session
  double from = 0;             // the measured time, in seconds since the start
  double to = 0;
  std::uint64_t requests = 0;
  std::uint64_t unanswered = 0;                  // of those; their latency is the time that they had waited in the end
  std::optional<double> completed_percent = {};  // of an offer, with its warm-up
  std::uint64_t turned_away = 0;                 // due in that time, but never sent
  std::uint64_t without_session = 0;             // sent late, because all sessions were busy
  std::uint64_t repeated = 0;                    // of an offer: requests that ended twice
  std::uint64_t failed = 0;                      // and those that the protocol gave up
  bool is_steady = false;
  bool is_overloaded = false;
  bool has_spare_capacity = false;  // see net/store/load/load_signs.hpp

  // Answers that all come after the measured time have latencies, but no throughput.
  bool has_answers() const { return per_second > 0 || latency_ms.p99 > 0; }
};

class SimulatedClients {
 public:
  struct Ask {
    ProcessId client;
    std::vector<std::uint64_t> choices;  // for its AskDue timer
  };

  SimulatedClients(const Experiment& store, std::uint32_t sessions, const LoadPlan& plan, std::uint64_t seed);

  // The client has set its AskDue timer.
  void rest(ProcessId client) { rested_.push_back(client); }
  // `time` may be ahead.
  void answer(ProcessId client, double time, const store::Answer& result);
  // A request to send now. Call it until there is none, and then review().
  std::optional<Ask> next(double now);
  // Decides whether to go on after so many steps of the store. Returns when both must be called again at the latest.
  double review(double now, std::uint64_t steps);

  bool has_begun() const { return phase_ >= Phase::kLoading; }
  bool is_done() const { return is_done_; }
  const LoadFigures& figures() const { return figures_; }

 private:
  // As on real nodes, all sessions open, and then one request is timed alone.
  enum class Phase : std::uint8_t { kOpening, kAlone, kLoading, kDraining };
  struct Request {
    double due = 0;
    double sent = 0;
    bool has_waited = false;  // for a session
    std::optional<double> answered = {};
  };
  struct Session {
    bool is_open = false;
    double since = 0;  // its last request or answer
    std::size_t request = 0;
    std::string key = {};
  };
  struct Window {
    double from = 0;
    double to = 0;
    std::size_t first = 0;  // its requests
    std::size_t end = 0;
  };

  bool is_open_loop() const { return plan_.load.rate > 0; }
  double gap() const { return 1e9 / plan_.load.rate; }
  Ask send(ProcessId client, double now, const store::Request& request);
  bool has_run_enough(double now, std::uint64_t steps) const;
  Window window_until(double now) const;
  double throughput_in(const Window& window) const;
  void measure(const Window& window, double now);

  LoadPlan plan_;
  std::uint32_t servers_;
  double patience_;  // without any answer
  store::AdmissionLimit admission_;
  store::Workload workload_;
  Rng arrivals_;
  std::vector<Session> sessions_;
  std::vector<ProcessId> rested_;
  std::set<std::pair<double, ProcessId>> finishing_;  // and when they are idle
  std::set<ProcessId> unopened_;
  std::set<ProcessId> idle_;
  double all_busy_until_ = 0;
  std::vector<Request> requests_;
  Phase phase_ = Phase::kOpening;
  std::size_t open_ = 0;
  std::size_t in_flight_ = 0;
  std::size_t oldest_ = 0;  // the first request without an answer
  double last_progress_ = 0;
  double quickest_ = 0;
  double begin_ = 0;
  double horizon_ = 0;            // when the next window ends
  double next_due_ = 0;           // in the past while an open loop waits for a session
  std::optional<Window> window_;  // whose answers are awaited
  LoadFigures figures_;
  bool is_done_ = false;
};

}  // namespace parley::deploy::hosts
