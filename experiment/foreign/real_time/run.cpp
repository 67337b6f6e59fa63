#include "experiment/foreign/real_time/run.hpp"

#include <algorithm>
#include <ctime>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

constexpr std::uint64_t kRequestsPerKey = 40;  // short histories keep linearizability cheap to decide
constexpr Microseconds kCheckInterval = 250'000;
constexpr Microseconds kSecond = 1'000'000;
constexpr Microseconds kMaelstromTimeout = 5 * kSecond;  // applies where a timeout counts against the nodes

class WorkloadRun {
 public:
  WorkloadRun(const Program& program, const Instance& instance, std::uint64_t seed, RealTimeRun& run)
      : instance_(instance),
        settings_(instance.settings),
        run_(run),
        faults_(plan_faults(instance, Rng::stream(seed, 0))),
        rng_(Rng::stream(seed, 1)),
        choices_(rng_),
        router_(program, instance, Rng::stream(seed, 2), run.journal),
        timeout_(std::max(settings_.availability > 0 ? kMaelstromTimeout : kSecond,
                          10 * microseconds_of(settings_.latency / 1000))) {
    for (std::uint32_t index = 0; index < settings_.concurrency; ++index) {
      clients_.push_back({{index}});
      idle_.push_back(index);
    }
  }

  void execute(const std::atomic<bool>& stop) {
    const auto goes_on = [&] { return !stop && router_.exit().empty() && run_.monitor.broken().empty(); };
    while (goes_on() && !router_.is_ready() && !router_.wants_extension()) exchange(router_.now() + kSecond);
    run_.wants_extension = router_.wants_extension();
    if (run_.wants_extension) return;
    const std::clock_t cpu_before = std::clock();
    begin_ = next_request_ = router_.now();
    const Microseconds faults_end = begin_ + microseconds_of(settings_.time_limit);
    router_.set_link_faults(true);
    while (goes_on() && router_.now() < faults_end) advance(faults_end);
    if (goes_on()) apply_faults();
    router_.set_link_faults(false);
    is_final_ = true;
    const std::uint64_t requests = run_.requests;
    const Microseconds recovery = microseconds_of(settings_.recovery_time);
    const Microseconds end = router_.now() + recovery;
    // As in Maelstrom, replicas must converge by themselves: reads could prod them, or outlast a stale view of seq-kv.
    if (instance_.converges()) {
      while (goes_on() && router_.now() < end - 2 * recovery / 3) exchange(end - 2 * recovery / 3);
      run_.monitor.has_had_time = true;  // unless a late update resets it
      while (goes_on() && router_.now() < end - recovery / 3) exchange(end - recovery / 3);
    }
    next_request_ = router_.now();
    while (goes_on() && router_.now() < end && !has_settled()) advance(end);
    if (requests > 0 && static_cast<double>(served_) / static_cast<double>(requests) < settings_.availability)
      run_.shortfall = fmt::format("{} of {} requests succeeded within {} s; --availability demands a share of {}",
                                   served_, requests, timeout_ / kSecond, settings_.availability);
    run_.monitor.check_registers();
    run_.is_complete = goes_on();
    run_.exit = router_.exit();
    run_.counts = router_.counts();
    run_.silent_nodes = router_.silent_nodes(std::min(timeout_, microseconds_of(settings_.recovery_time) / 2));
    run_.startup_seconds = static_cast<double>(begin_) / kSecond;
    run_.cpu_seconds = static_cast<double>(std::clock() - cpu_before) / CLOCKS_PER_SEC;
  }

 private:
  struct Caller {
    Client client;
    Microseconds deadline = 0;
    bool is_final = false;  // its latest request
  };

  // Agreement for an instant may be a coincidence, so it must last for a tenth of the time limit.
  bool has_settled() {
    const auto counts = [](const Caller& caller) { return caller.client.awaited != 0 && !caller.is_final; };
    if (settings_.availability > 0 && std::ranges::any_of(clients_, counts)) return false;
    if (instance_.workload == Workload::kLinKv && !run_.monitor.unanswered_type().empty()) return false;
    if (!run_.monitor.unfulfilled().empty() || fulfilled_since_ == 0) fulfilled_since_ = router_.now();
    return router_.now() - fulfilled_since_ > microseconds_of(settings_.time_limit / 10);
  }

  void apply_faults() {
    for (; next_fault_ < faults_.size() && begin_ + faults_[next_fault_].at <= router_.now(); ++next_fault_)
      router_.apply(faults_[next_fault_]);
  }

  void advance(Microseconds until) {
    apply_faults();
    if (router_.now() >= next_check_) check();
    while (!idle_.empty() && next_request_ <= router_.now()) request();
    if (!idle_.empty()) until = std::min(until, next_request_);
    if (next_fault_ < faults_.size()) until = std::min(until, begin_ + faults_[next_fault_].at);
    exchange(until);
  }

  void check() {
    next_check_ = router_.now() + kCheckInterval;
    run_.monitor.check_registers();
    for (Caller& caller : clients_) {
      if (caller.client.awaited == 0 || caller.deadline > router_.now()) continue;
      caller.client.awaited = 0;
      idle_.push_back(caller.client.index);
    }
  }

  void request() {
    constexpr double kFinalRatePerNode = 10;
    constexpr Microseconds kMaxBacklog = 10'000;
    Caller& caller = clients_[idle_.front()];
    idle_.pop_front();
    choices_.begin_step();
    const auto first_key = static_cast<std::int64_t>(run_.requests++ / kRequestsPerKey);
    const Request drawn = caller.client.next(instance_, first_key, is_final_, choices_);
    const Roster& roster = instance_.roster;
    const ProcessId self{roster.nodes + caller.client.index};
    caller.deadline = router_.now() + timeout_;
    caller.is_final = is_final_;
    run_.monitor.invoke(self, drawn);
    router_.send(self, {drawn.node},
                 {body_of(instance_.workload, run_.monitor.numbering, drawn), roster.name_of(self),
                  roster.name_of({drawn.node})});
    const double rate = is_final_ ? std::max(settings_.rate, kFinalRatePerNode * roster.nodes) : settings_.rate;
    if (next_request_ + kMaxBacklog < router_.now()) next_request_ = router_.now() - kMaxBacklog;
    next_request_ += rng_.below(microseconds_of(2 / rate) + 1);
  }

  void exchange(Microseconds until) {
    constexpr std::uint64_t kMaxStrayReplies = 100'000;
    router_.exchange(until, [&](ProcessId to, const Message& message) {
      const Reply reply = read_reply(instance_.workload, message.body);
      run_.monitor.complete(to, reply, message.body);
      Caller& caller = clients_[to.value - instance_.roster.nodes];
      if (!caller.client.accept(reply)) return;
      idle_.push_back(caller.client.index);
      if (caller.client.is_served && !caller.is_final) ++served_;
    });
    if (run_.monitor.stray_replies > kMaxStrayReplies + 10 * run_.requests)
      router_.fail_busiest(fmt::format("{} messages to clients answer no request", run_.monitor.stray_replies));
  }

  const Instance& instance_;
  const Settings& settings_;
  RealTimeRun& run_;
  std::vector<FaultEvent> faults_;
  Rng rng_;
  Choices choices_;
  Router router_;
  Microseconds timeout_;
  std::vector<Caller> clients_;
  std::deque<std::uint32_t> idle_;
  std::size_t next_fault_ = 0;
  bool is_final_ = false;
  std::uint64_t served_ = 0;  // in time, of the requests before the final ones
  Microseconds begin_ = 0;
  Microseconds next_request_ = 0;
  Microseconds next_check_ = 0;
  Microseconds fulfilled_since_ = 0;
};

}  // namespace

RealTimeRun run_in_real_time(const Program& program, const Instance& instance, std::uint64_t seed,
                             const std::atomic<bool>& stop) {
  RealTimeRun run{WorkloadMonitor::of(instance)};
  WorkloadRun(program, instance, seed, run).execute(stop);
  return run;
}

}  // namespace parley::foreign
