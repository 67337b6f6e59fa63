// What a simulation is given besides the protocol: the network's behaviour, crashes, and when to stop.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/ids.hpp"
#include "protocols/core/property.hpp"
#include "protocols/core/random.hpp"
#include "protocols/core/topology.hpp"

namespace parley::sim {

// kRounds: synchronous rounds, everything sent in one arrives in the next. kEvents: each message has a latency.
enum class Scheduler : std::uint8_t { kRounds, kEvents };

enum class LatencyKind : std::uint8_t { kConstant, kUniform, kExponential, kPoisson, kLogNormal, kEmpirical, kWeibull };

// In ticks, at least 1. `a` and `b` are: the constant; least and most; mean; mean; median and sigma of the logarithm;
// (of kWeibull) scale and shape. kEmpirical draws one of `samples`, which must not be empty.
struct Latency {
  LatencyKind kind = LatencyKind::kConstant;
  double a = 1;
  double b = 1;
  std::vector<std::uint64_t> samples{};

  // Draws nothing where there is one outcome.
  std::uint64_t sample(Rng& rng) const {
    if (kind != LatencyKind::kUniform) return sample_other(rng);
    const auto least = static_cast<std::uint64_t>(a);
    const auto most = static_cast<std::uint64_t>(b);
    return std::clamp<std::uint64_t>(least < most ? least + rng.below(most - least + 1) : least, 1, kMost);
  }

  bool is_constant() const { return kind == LatencyKind::kConstant || (kind == LatencyKind::kUniform && a == b); }

 private:
  static constexpr std::uint64_t kMost = 1'000'000'000'000'000;  // ticks, which no run reaches

  std::uint64_t sample_other(Rng& rng) const;
};

// Latencies by where processes are: latency[from][to]. Processes that `region_of` does not list are in region
// id % latency.size(). Needs no symmetry.
struct Regions {
  std::vector<std::uint32_t> region_of;
  std::vector<std::vector<Latency>> latency;

  const Latency& between(ProcessId from, ProcessId to) const { return latency[region(from)][region(to)]; }
  std::uint32_t region(ProcessId id) const {
    return id.value < region_of.size() ? region_of[id.value] : id.value % static_cast<std::uint32_t>(latency.size());
  }
};

// What one link, in one direction, does otherwise than the network.
struct LinkSetting {
  ProcessId from;
  ProcessId to;
  std::optional<Latency> latency;
  std::optional<double> loss;
};

// Partial synchrony (Dwork, Lynch, Stockmeyer, "Consensus in the presence of partial synchrony", J. ACM 35, 1988): what
// leaves at tick s arrives at max(s, gst) + delta at the latest.
struct PartialSynchrony {
  std::uint64_t gst = 0;
  std::uint64_t delta = 1;
};

inline constexpr std::uint64_t kNoLimit = ~std::uint64_t{0};

// A sender, or each of its links, passes on `messages` in `ticks`; what is beyond waits in order, and what finds
// `queue` messages waiting is lost. Latency begins when a message has been passed on.
struct Bandwidth {
  std::uint64_t messages = 1;  // 1 to 1,000,000
  std::uint64_t ticks = 1;     // 1 to 1,000,000
  std::uint64_t queue = kNoLimit;
  bool each_link = false;
  bool in_bytes = false;  // `messages`, up to 10^12, and `queue` count the bytes of payloads
};

// A receiver takes so many messages a tick from each link; the others wait in order of arrival, and what finds `queue`
// waiting is lost.
struct ReceiveCap {
  std::uint64_t messages = 1;  // at least 1
  std::uint64_t queue = kNoLimit;
};

// While it lasts, messages between processes of different groups are lost when sent; a process in no group reaches all.
struct Partition {
  std::uint64_t from_tick = 0;
  std::uint64_t until_tick = 0;  // exclusive
  std::vector<ProcessSet> groups;

  bool separates(ProcessId a, ProcessId b) const;
};

// From that tick on there is a link from one process to another, or there is none, whatever the topology says.
struct LinkChange {
  std::uint64_t at_tick = 0;
  ProcessId from;
  ProcessId to;
  bool is_linked = false;
};

struct Crash {
  ProcessId process;
  std::uint64_t at_tick = 0;
  std::optional<std::uint64_t> restart_at_tick;
};

// From then until then a process takes no step; what is due to it, messages and timers, waits.
struct Pause {
  ProcessId process;
  std::uint64_t from_tick = 0;
  std::uint64_t until_tick = 0;  // exclusive
};

// Processes that come and go: each lives for a time drawn from `lifetime`, crashes, is away for one drawn from
// `downtime`, or for good, and so on. Nobody crashes before `from_tick` nor from `until_tick` on.
struct Churn {
  ProcessSet processes;
  Latency lifetime;
  std::optional<Latency> downtime;
  std::uint64_t from_tick = 0;
  std::uint64_t until_tick = kNoLimit;
};

// A process that is not there before that tick, and takes its first step in it.
struct Join {
  ProcessId process;
  std::uint64_t at_tick = 0;
};

// Probabilities are in [0, 1].
struct Network {
  Scheduler scheduler = Scheduler::kRounds;
  Latency latency;         // kEvents
  double loss = 0;         // a message never arrives
  double duplication = 0;  // it arrives twice, the second time with a latency of its own
  double reordering = 0;   // it changes places with another message of the same tick
  std::vector<Partition> partitions;
  Topology topology;                // messages where there is no link go nowhere
  std::optional<Regions> regions;   // kEvents; in place of `latency`
  std::vector<LinkSetting> links;   // each link at most once; latencies with kEvents only
  std::vector<LinkChange> changes;  // of the topology, in order of ticks
  std::optional<PartialSynchrony> synchrony;
  std::optional<Bandwidth> bandwidth;
  std::optional<ReceiveCap> receive_cap;
  bool count_bytes = false;  // Counters::bytes; costs an encoding a payload
  bool fifo = false;         // no message overtakes another on its link. REQUIRES: no `reordering`
  // Where bytes are counted or limited (wire_size.hpp).
  std::uint32_t signature_bytes = 0;
  bool aggregate_signatures = false;

  // Every link passes on all that it is given, by one rule for all: the latency's.
  bool plain() const { return !regions && links.empty() && !synchrony && !bandwidth; }

  // Every message arrives exactly once, one tick after it was sent: broadcasts need no entry a receiver.
  bool uniform() const {
    return (scheduler == Scheduler::kRounds || (latency.kind == LatencyKind::kConstant && latency.a <= 1)) &&
           loss <= 0 && duplication <= 0 && reordering <= 0 && partitions.empty() && plain() && !receive_cap &&
           topology.is_complete() && changes.empty();
  }
};

// How long processes are at work on cryptography, in millionths of a tick.
struct CryptoCosts {
  static constexpr std::uint64_t kTick = 1'000'000;
  static constexpr std::uint64_t kMost = 10'000 * kTick;  // of each

  std::uint64_t sign = 0;    // a statement
  std::uint64_t verify = 0;  // a signature in a message that arrives
  std::uint64_t byte = 0;    // of such a message, for what is hashed, coded or opened of it
};

// The rest of a process's work, in the same unit (processors.hpp).
struct ProcessingCosts {
  std::uint64_t receive = 0;  // a message
  std::uint64_t send = 0;     // a message to one receiver
  std::uint64_t sync = 0;     // of a server's log; the server works on meanwhile
  bool verify_once = false;   // a process remembers the signatures that it has verified, as a real node does
};

struct Options {
  std::uint64_t seed = 1;
  Network network;
  std::optional<CryptoCosts> crypto;  // none: it takes no time
  std::vector<Crash> crashes;
  std::vector<Pause> pauses;
  std::optional<Churn> churn;
  std::vector<Join> joins;                // each process at most once
  ProcessSet correct;                     // whose outputs properties observe
  PropertySet judged{~std::uint32_t{0}};  // a run ends when one of these is broken
  std::uint64_t max_ticks = 100'000;
  std::uint64_t warm_up_ticks = 0;  // what happens before this tick is told apart in the counters
  bool record_trace = false;
  // The run ends, stopped, after the tick in which its trace has come to so many bytes.
  std::uint64_t most_trace_bytes = ~std::uint64_t{0};
  const std::atomic<bool>* stop = nullptr;  // polled now and then; the run ends unfinished

  // How often invariants are checked while the number of steps doubles, roughly; 0: never. They do not end a run.
  std::uint64_t inspections = 0;
  bool contains_failures = false;  // a handler's failure is a result (support/contain.hpp); only in modules::Simulator
  bool may_take_long = false;      // then neither a long step nor a lack of memory is such a failure
  std::optional<ProcessingCosts> processing = {};
  std::uint64_t min_ticks = 0;  // before this tick, a run does not end for being fulfilled
  std::vector<std::uint64_t> trusted_until = {};  // whole ticks of crashes and restarts (trusting_watch.hpp)

  bool takes_time() const { return crypto || processing; }

  // When what is due to `process` at `tick` happens.
  std::uint64_t awake_at(ProcessId process, std::uint64_t tick) const {
    for (bool moved = !pauses.empty(); moved;) {
      moved = false;
      for (const Pause& pause : pauses) {
        if (pause.process != process || tick < pause.from_tick || tick >= pause.until_tick) continue;
        tick = pause.until_tick;
        moved = true;
      }
    }
    return tick;
  }

  // When the partitions and pauses are over that begin after `tick` and within the run; 0 if there are none.
  std::uint64_t end_of_faults_after(std::uint64_t tick) const {
    std::uint64_t end = 0;
    const auto await = [&](const auto& fault) {
      if (fault.from_tick > tick && fault.from_tick <= max_ticks) end = std::max(end, fault.until_tick);
    };
    std::ranges::for_each(network.partitions, await);
    std::ranges::for_each(pauses, await);
    return end;
  }

  ProcessSet paused_at(std::uint64_t tick) const {
    ProcessSet paused;
    for (const Pause& pause : pauses)
      if (pause.from_tick <= tick && tick < pause.until_tick) paused.insert(pause.process);
    return paused;
  }

  bool is_stopped() const { return stop != nullptr && stop->load(std::memory_order_relaxed); }
};

}  // namespace parley::sim
