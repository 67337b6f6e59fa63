#include "deploy/simulated/cluster_model.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <set>

#include <boost/unordered/unordered_flat_set.hpp>

#include "deploy/simulated/machine_model.hpp"
#include "deploy/simulated/simulated_clients.hpp"
#include "experiment/engines/instance.hpp"
#include "net/sim/links.hpp"
#include "net/sim/processors.hpp"
#include "net/sim/timers.hpp"
#include "net/store/ask_due.hpp"
#include "net/tcp/group_commit.hpp"
#include "net/world/step.hpp"
#include "protocols/core/problems/log_output.hpp"

namespace parley::cli::hosts {
namespace {

// The longer a thread has slept, the more its next turn costs, and the sync after it: real latencies are higher at 50
// requests per second than at 200. Both constants are empirical (docs/prediction.md).
constexpr double kCoolingMicros = 5000;
constexpr double kColdSyncRatio = 1.5;

// A thread works in turns, as a node's event loop does. A turn reads all that has arrived, verifies its signatures
// together, takes the steps, writes once to each connection, and starts one sync for all records.
class ClusterModel {
 public:
  ClusterModel(const Experiment& store, const Costs& costs, const LoadPlan& plan, std::uint64_t seed)
      : config_(honest_config<Erased>(store)),
        costs_(costs),
        tick_(1000 * static_cast<double>(store.deploy.tick_ms)),
        rng_(seed),
        machine_(costs),
        stepper_(config_),
        ask_due_(store::ask_due<Erased>(config_)),
        processes_(process_count(config_), {world::unstarted<Erased>(config_)}),
        threads_(plan.load.simulated ? processes_.size() : config_.n + 1),
        clients_(store, config_.clients, plan, seed),
        aggregates_(plan.load.simulated && store.network.aggregate_signatures) {
    if (plan.load.simulated || store.deploy.shape) links_.emplace(store.network, process_count(config_), rng_);
    stepper_.set_signing_key({this, &count_signature});
  }

  SimulatedLoad run(const std::atomic<bool>& stop) {
    for (ProcessId id{0}; id.value < processes_.size(); ++id.value) post({.kind = Input::Kind::kStart, .to = id});
    const auto goes_on = [&] { return !stop && !clients_.is_done() && machine_.advance(); };
    while (!clients_.has_begun() && goes_on()) generate_load();
    const double begin = machine_.now();
    for (Thread& thread : threads_) thread.cpu = thread.disk = thread.bytes = 0;
    while (goes_on()) generate_load();
    const double time = machine_.now() - begin;
    const LoadFigures& found = clients_.figures();
    PropertySet judged;
    const ProtocolFacts& facts = config_.table().facts;
    for (std::size_t at = 0; at < facts.first_invariant; ++at)
      if (facts.properties[at].kind == PropertyKind::kAlways) judged.insert(at);
    judged.bits &= ~(monitor_.unpromised() | monitor_.untestable()).bits;
    SimulatedLoad load{{}, machine_.now() / 1e6, judged | monitor_.broken(), tested_, monitor_.broken()};
    if (stop || found.unanswered > 0 || time <= 0) return load;
    load.performance = {found.per_second, found.latency_ms.p50, found.latency_ms.p99};
    load.has_spare_capacity = found.has_spare_capacity;
    load.is_overloaded = found.is_overloaded;
    for (const Thread& server : std::span(threads_).first(config_.n)) {
      load.cpu_share = std::max(load.cpu_share, server.cpu / time);
      load.disk_share = std::max(load.disk_share, server.disk / time);
      load.bytes_per_second = std::max(load.bytes_per_second, 1e6 * server.bytes / time);
    }
    return load;
  }

 private:
  struct Payload {
    Erased::Message message;
    std::vector<std::pair<std::size_t, ProcessId>> signatures = {};  // names and signers
    std::size_t bytes = 0;
  };
  struct Input {
    enum class Kind : std::uint8_t { kStart, kMessage, kAlarm, kRequest };
    Kind kind = Kind::kMessage;
    ProcessId to;
    ProcessId from = {};
    std::shared_ptr<const Payload> payload = {};
    std::uint32_t alarm = 0;
  };
  struct Actor {
    world::LocalState<Erased> local;
    sim::Timers<Erased::Timer> timers = {};
    boost::unordered_flat_set<std::size_t> verified = {};
    std::vector<std::uint64_t> request = {};  // the choices of a client's next one
  };
  struct Thread {
    std::vector<Input> inbox;
    std::vector<Input> outbox;
    std::optional<std::vector<Input>> in_sync;    // held for the sync under way
    std::optional<std::vector<Input>> next_sync;  // held for records that are not yet being written
    bool is_awake = false;
    double ran_until = 0;
    double cpu = 0;  // spent under load
    double disk = 0;
    double bytes = 0;
  };
  static std::vector<std::uint8_t> count_signature(const void* model, std::span<const std::byte>) {
    ++static_cast<const ClusterModel*>(model)->signed_;
    return {};
  }

  bool is_server(ProcessId id) const { return id.value < config_.n; }
  Thread& thread_of(ProcessId id) { return threads_[std::min<std::size_t>(id.value, threads_.size() - 1)]; }
  // The clients of one thread share their connections.
  std::uint64_t connection_of(const Input& input) const {
    const ProcessId last{static_cast<std::uint32_t>(threads_.size() - 1)};
    return sim::link_key(std::min(input.from, last), std::min(input.to, last));
  }
  std::uint64_t ticks() const { return static_cast<std::uint64_t>(time_ / tick_); }
  void spend(double micros) { time_ += micros * pace_; }

  void post(Input input) {
    Thread& thread = thread_of(input.to);
    thread.inbox.push_back(std::move(input));
    wake(thread);
  }

  void wake(Thread& thread) {
    const bool syncs_itself = std::chrono::duration<double, std::micro>(costs_.sync.first) < tcp::kQuickDisk;
    const bool has_work = !thread.inbox.empty() || !thread.outbox.empty() || (thread.next_sync && !thread.in_sync);
    if (thread.is_awake || !has_work || (thread.in_sync && syncs_itself)) return;
    thread.is_awake = true;
    machine_.acquire_core([this, &thread] { take_turn(thread); });
  }

  void take_turn(Thread& thread) {
    time_ = machine_.now();
    pace_ = 0.5 + rng_.unit();  // equal costs would keep the nodes in lockstep
    const double cold = costs_.cold * (1 - std::exp((thread.ran_until - time_) / kCoolingMicros));
    spend(costs_.wake + cold);
    write(thread);
    const std::vector<Input> inputs = std::exchange(thread.inbox, {});
    read(inputs);
    for (const Input& input : inputs) step(input);
    write(thread);
    const bool syncs = thread.next_sync && !thread.in_sync;
    if (syncs) {
      thread.in_sync.swap(thread.next_sync);
      spend(costs_.sync_cpu);
      thread.disk += costs_.sync.first;
    }
    thread.cpu += time_ - machine_.now();
    machine_.at(time_, [this, &thread, syncs, cold] {
      if (syncs) machine_.sync(kColdSyncRatio * cold, [this, &thread] { end_sync(thread); });
      machine_.release_core();
      thread.is_awake = false;
      thread.ran_until = machine_.now();
      wake(thread);
    });
  }

  void end_sync(Thread& thread) {
    thread.outbox = std::exchange(thread.in_sync, std::nullopt).value();
    wake(thread);
  }

  void read(const std::vector<Input>& inputs) {
    std::set<std::uint64_t> connections;
    std::size_t of_servers = 0;
    std::size_t of_clients = 0;
    for (const Input& input : inputs) {
      if (!input.payload) continue;
      if (input.from != input.to && connections.insert(connection_of(input)).second) spend(costs_.packet);
      for (const auto& [name, signer] : input.payload->signatures)
        if (processes_[input.to.value].verified.insert(name).second) ++(is_server(signer) ? of_servers : of_clients);
    }
    spend(costs_.verify_server.of(of_servers) + costs_.verify_client.of(of_clients));
  }

  void write(Thread& thread) {
    std::map<std::uint64_t, double> written;  // when, by connection
    for (Input& input : std::exchange(thread.outbox, {})) {
      double arrival = time_;
      if (input.from != input.to) {
        const std::uint64_t link = connection_of(input);
        if (!written.contains(link)) spend(costs_.packet);
        const std::optional<double> delay = shaped_delay(input);
        if (!delay) continue;
        thread.bytes += static_cast<double>(input.payload->bytes);
        arrival = written.try_emplace(link, time_).first->second + costs_.flight + *delay;
      }
      machine_.at(arrival, [this, input = std::move(input)] { post(input); });
    }
  }

  // None: lost.
  std::optional<double> shaped_delay(const Input& input) {
    if (!links_) return 0;
    if (links_->fate(input.from, input.to, ticks()) != sim::Fate::kArrives) return std::nullopt;
    links_->set_payload_bytes(input.payload->bytes);
    const std::uint64_t delay = links_->delay(input.from, input.to, ticks());
    return delay == 0 ? std::nullopt : std::optional(static_cast<double>(delay) * tick_);
  }

  void step(const Input& input) {
    const ProcessId self = input.to;
    Actor& actor = processes_[self.value];
    Choices choices(rng_);
    if (input.kind == Input::Kind::kRequest) choices = Choices::lenient(std::move(actor.request));
    choices.set_clock(this, [](const void* model) { return static_cast<const ClusterModel*>(model)->ticks(); });
    switch (input.kind) {
      case Input::Kind::kStart:
        return release(self, stepper_.start(self, actor.local, choices));
      case Input::Kind::kMessage:
        return release(self, stepper_.deliver(self, actor.local, input.from, input.payload->message, choices));
      case Input::Kind::kRequest:
        return release(self, stepper_.fire(self, actor.local, ask_due_, choices));
      case Input::Kind::kAlarm:
        if (auto* armed = due_timer(self, input.alarm))
          release(self, stepper_.fire(self, actor.local, actor.timers.take(*armed), choices));
    }
  }

  void release(ProcessId self, Effects<Erased>& effects) {
    ++steps_;
    spend(costs_.step + costs_.sign * static_cast<double>(std::exchange(signed_, 0)));
    for (Effect<Erased>& effect : effects) {
      if (const auto* set = std::get_if<SetTimer<Erased>>(&effect)) {
        set_timer(self, *set);
      } else if (const auto* cancel = std::get_if<CancelTimer<Erased>>(&effect)) {
        processes_[self.value].timers.cancel(cancel->timer);
      } else {
        spend(costs_.step);
        act(self, effect);
      }
    }
  }

  void act(ProcessId self, Effect<Erased>& effect) {
    if (auto* one = std::get_if<Send<Erased>>(&effect)) {
      send(self, ProcessSet{one->to}, std::move(one->message));
    } else if (auto* some = std::get_if<Multicast<Erased>>(&effect)) {
      send(self, some->to, std::move(some->message));
    } else if (auto* all = std::get_if<Broadcast<Erased>>(&effect)) {
      ProcessSet others = ProcessSet::first(config_.n);
      others.erase(self);
      send(self, others, std::move(all->message));
    } else if (const auto* emit = std::get_if<Emit<Erased>>(&effect)) {
      observe_output(monitor_, self, emit->output, tested_);
      if (const auto* responded = problems::log_output_if<problems::Responded>(emit->output))
        clients_.answer(self, 1000 * time_, responded->result);
    } else if (is_server(self) && !thread_of(self).next_sync) {  // a record; those of clients stay in memory
      thread_of(self).next_sync.emplace();
    }
  }

  void send(ProcessId self, const ProcessSet& to, Erased::Message message) {
    const auto payload = std::make_shared<Payload>(Payload{std::move(message)});
    if (links_) {
      links_->weigh(payload->message);
      payload->bytes = links_->payload_bytes();
    }
    sim::for_each_wire_signature(reflect::const_ref(payload->message), aggregates_,
                                 [&](const reflect::SignedView& value, std::size_t) {
                                   payload->signatures.emplace_back(sim::signature_name(value), value.signer);
                                 });
    Thread& thread = thread_of(self);
    std::vector<Input>& queue = thread.next_sync ? *thread.next_sync : thread.in_sync ? *thread.in_sync : thread.outbox;
    to.for_each([&](ProcessId id) {
      if (id.value < processes_.size()) queue.push_back({Input::Kind::kMessage, id, self, payload});
    });
  }

  void set_timer(ProcessId self, const SetTimer<Erased>& set) {
    if (equal(set.timer, ask_due_)) return clients_.rest(self);
    const double due = time_ + static_cast<double>(sim::draw_ticks(set.after, rng_)) * tick_;
    const auto whole = static_cast<std::uint64_t>(due);
    if (const std::uint32_t alarm = processes_[self.value].timers.set(set.timer, whole, 0)) ring_at(whole, self, alarm);
  }

  void ring_at(std::uint64_t due, ProcessId self, std::uint32_t alarm) {
    machine_.at(static_cast<double>(due), [this, self, alarm] {
      if (due_timer(self, alarm) != nullptr) post({.kind = Input::Kind::kAlarm, .to = self, .alarm = alarm});
    });
  }

  // Null if the timer was cancelled, or postponed: then its alarm is set again.
  sim::Timers<Erased::Timer>::Armed* due_timer(ProcessId self, std::uint32_t alarm) {
    auto* armed = processes_[self.value].timers.of_alarm(alarm);
    if (armed == nullptr || static_cast<double>(armed->due) <= machine_.now()) return armed;
    ring_at(armed->goes_off = armed->due, self, alarm);
    return nullptr;
  }

  void generate_load() {
    const double now = 1000 * machine_.now();
    while (auto ask = clients_.next(now)) {
      processes_[ask->client.value].request = std::move(ask->choices);
      post({.kind = Input::Kind::kRequest, .to = ask->client});
    }
    const double wake = std::nextafter(clients_.review(now, steps_) / 1000, HUGE_VAL);  // not early by rounding
    if (wake < generator_due_ || generator_due_ <= machine_.now()) machine_.at(generator_due_ = wake, [] {});
  }

  ErasedConfig config_;
  Costs costs_;
  double tick_;  // microseconds, as all times here
  Rng rng_;
  MachineModel machine_;
  std::optional<sim::Links> links_;
  mutable std::uint64_t signed_ = 0;  // in the step under way; keys are lent as constants
  world::Stepper<Erased> stepper_;
  Erased::Timer ask_due_;
  std::vector<Actor> processes_;
  std::vector<Thread> threads_;  // one for each server; real clients share the last
  SimulatedClients clients_;
  bool aggregates_;
  double time_ = 0;  // within the turn under way
  double pace_ = 1;  // of that turn
  std::uint64_t steps_ = 0;
  double generator_due_ = 0;
  Erased::Problem monitor_ = Erased::problem(config_, ProcessSet::first(process_count(config_)));
  PropertySet tested_;
};

}  // namespace

// A fit takes dozens of runs, so each is only as long as its slowest requests need.
SimulatedLoad simulate_cluster(const Experiment& store, const Costs& costs, double rate, std::uint64_t seed,
                               const std::atomic<bool>& stop) {
  LoadPlan plan{.load = read_load(store.place()), .tolerance = HUGE_VAL};
  plan.load.rate = rate;
  plan.load.warm_up = plan.load.seconds = 0;
  return ClusterModel(store, costs, plan, seed).run(stop);
}

}  // namespace parley::cli::hosts
