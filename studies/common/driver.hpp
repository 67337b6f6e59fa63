// Runs a protocol's handlers in the reference interpreter, under a schedule that the caller chooses.
#pragma once

#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "net/world/world.hpp"

namespace parley::studies {

// A message in flight to one receiver.
struct Packet {
  world::MessageKey key;
  ProcessId to;
};

template <Process P>
class Driver {
 public:
  using Message = typename P::Message;
  struct Emitted {
    ProcessId process;
    typename P::Output output;
  };

  // `config` and `rng` must outlive the driver. Handlers draw their random choices from `rng`.
  Driver(const typename P::Config& config, const ProcessSet& correct, Rng& rng)
      : world_(config, correct), drawn_(rng) {}
  Driver(const typename P::Config& config, Rng& rng) : Driver(config, ProcessSet::first(process_count(config)), rng) {}

  const world::World<P>& world() const { return world_; }
  const typename P::State& state(ProcessId process) const { return world_.local(process).state; }
  const std::vector<Emitted>& outputs() const { return outputs_; }
  // Valid until the next step.
  const Message& message(const Packet& packet) const {
    return world_.sent(packet.key.from)[packet.key.sequence].message;
  }
  // What the last step drew from the generator.
  const std::vector<std::uint64_t>& drawn() const { return drawn_.taken(); }

  // Hands over the messages sent since the last call, in sending order. Those that the caller does not deliver are
  // lost.
  std::vector<Packet> take_sent() { return std::exchange(sent_, {}); }

  void start(ProcessId process) { apply({world::EventKind::kStart, process, {}, {}, {}, {}}, drawn_); }
  // Starts a process whose first step makes the given choices.
  void start(ProcessId process, std::vector<std::uint64_t> tape) {
    Choices choices(std::move(tape));
    apply({world::EventKind::kStart, process, {}, {}, {}, {}}, choices);
  }
  void start_all() {
    for (std::uint32_t id = 0; id < world_.size(); ++id) start(ProcessId{id});
  }
  void deliver(const Packet& packet) { apply({world::EventKind::kDeliver, packet.to, packet.key, {}, {}, {}}, drawn_); }
  // Delivers a message from a Byzantine process.
  void inject(ProcessId from, ProcessId to, Message message) {
    apply({world::EventKind::kInject, to, {from, 0}, std::move(message), {}, {}}, drawn_);
  }
  void fire(ProcessId process, typename P::Timer timer) {
    apply({world::EventKind::kTimer, process, {}, {}, std::move(timer), {}}, drawn_);
  }

  // Delivers in synchronous rounds until nothing is in flight. `admit` sees each packet first and may drop it by
  // returning false. Packets to processes that are not running are lost.
  template <class Admit>
  void run(Admit admit) {
    while (!sent_.empty())
      for (const Packet& packet : take_sent())
        if (admit(packet) && world_.local(packet.to).up) deliver(packet);
  }
  void run() {
    run([](const Packet& /*packet*/) { return true; });
  }

 private:
  void apply(const world::Event<P>& event, Choices& choices) {
    const ProcessId self = event.process;
    auto sequence = static_cast<std::uint32_t>(world_.sent(self).size());
    for (const Effect<P>& effect : world_.apply(event, choices))
      if (const auto* emit = std::get_if<Emit<P>>(&effect)) outputs_.push_back({self, emit->output});
    for (; sequence < world_.sent(self).size(); ++sequence) {
      const auto& receivers = world_.sent(self)[sequence].to;
      const auto post = [&](ProcessId to) { sent_.push_back({{self, sequence}, to}); };
      if (receivers) receivers->for_each(post);
      for (std::uint32_t id = 0; !receivers && id < world_.server_count(); ++id)
        if (id != self.value) post(ProcessId{id});
    }
  }

  world::World<P> world_;
  Choices drawn_;
  std::vector<Packet> sent_;
  std::vector<Emitted> outputs_;
};

}  // namespace parley::studies
