// A process in the hands of an adversary: one or two faces of the honest process, and the stack of strategies around
// them. Used through Mixed<P> (mixed.hpp); knows no engine.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "faults/acts.hpp"
#include "faults/attack.hpp"
#include "faults/plan.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/heard.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/sealing.hpp"

namespace parley::faults {

// Beside the state of the first face. `second` has one element when it is two-faced, `layers` one a strategy.
// While the strategies wait for their tick, there is one more layer, whose alarm ends the wait.
template <class P>
struct ByzantineState {
  std::uint32_t role = 0;  // index into FaultPlan::byzantine
  std::vector<typename P::State> second;
  std::vector<Layer<P>> layers;
};

// What one Byzantine process runs. `second_config` is the configuration of the second face.
template <class P>
struct Role {
  const ByzantineFault& fault;
  const std::vector<AttackOf<P>>& attacks;
  const typename P::Config& config;
  const typename P::Config& second_config;
  const ProcessSet* liars = nullptr;
  ActsByStrategy* acts = nullptr;  // null: nobody counts

  bool two_faced() const { return std::any_of(fault.strategies.begin(), fault.strategies.end(), is_two_faced); }
};

// Lent scratch space, reused from step to step; holds the result of a step.
template <class P>
struct ByzantineScratch {
  struct Local {
    std::uint8_t face;
    Effect<P> effect;  // no send
  };
  struct LayerAlarm {
    std::uint32_t layer;
    Alarm alarm;
  };

  Effects<P> effects;
  std::vector<Local> local;
  Outbox<P> outbox;
  std::vector<Outgoing<P>> entering;  // the sends before the strategy whose turn it is
  std::vector<LayerAlarm> alarms;
  Heard<P> heard;  // by an attack with a memory
};

// One step. Its results are in the scratch space: timers, records and outputs in `local`, then `outbox.sends`, then
// `alarms`. Records and outputs are the first face's.
template <Process P>
class ByzantineStep {
 public:
  ByzantineStep(const Role<P>& role, typename P::State& first, ByzantineState<P>& state, std::uint32_t n,
                ProcessId self, Choices& choices, SigningKey key, ByzantineScratch<P>& scratch)
      : role_(role),
        first_(first),
        state_(state),
        scene_{self, n, choices, process_count(role.config), key, &facts_of<P>(role.config), role.liars},
        scratch_(scratch) {
    scratch_.local.clear();
    scratch_.outbox.clear();
    scratch_.alarms.clear();
  }

  void start() {
    if (role_.fault.from_tick.count > 0) {
      scratch_.alarms.push_back({static_cast<std::uint32_t>(state_.layers.size()), {0, role_.fault.from_tick.count}});
      state_.layers.emplace_back();
    }
    if (silent()) return;
    for (std::uint8_t face = 0; face <= state_.second.size(); ++face)
      run_face(face, [](const typename P::Config& config, typename P::State& state, Context<P>& context) {
        P::on_start(config, state, context);
      });
    leave_from(0);
  }

  void receive(ProcessId from, const typename P::Message& message) {
    if (silent() || !shown(from, message)) return leave_from(0);
    remember(message);
    mislead(from, message);
    for (std::uint8_t face = 0; face <= state_.second.size(); ++face) {
      if (!hears(face, from)) continue;
      run_face(face, [&](const typename P::Config& config, typename P::State& state, Context<P>& context) {
        P::on_message(config, state, from, message, context);
      });
    }
    leave_from(0);
  }

  void face_timer(std::uint8_t face, const TimerType<P>& timer) {
    if (silent() || face > state_.second.size()) return;
    run_face(face, [&](const typename P::Config& config, typename P::State& state, Context<P>& context) {
      call_on_timer<P>(config, state, timer, context);
    });
    leave_from(0);
  }

  void release(std::uint32_t layer, std::uint32_t ticket) {
    if (is_waiting() && layer + 1 == state_.layers.size()) return state_.layers.pop_back();
    if (silent() || layer >= active_layers()) return;
    std::visit(
        [&](const auto& strategy) {
          if constexpr (requires { strategy.template release<P>(scene_, state_.layers[layer], ticket, outbox()); })
            strategy.template release<P>(scene_, state_.layers[layer], ticket, outbox());
        },
        role_.fault.strategies[layer]);
    leave_from(layer + 1);
  }

 private:
  using Sends = std::vector<Outgoing<P>>;

  Outbox<P>& outbox() { return scratch_.outbox; }

  bool is_waiting() const { return state_.layers.size() > role_.fault.strategies.size(); }
  std::size_t active_layers() const { return is_waiting() ? 0 : state_.layers.size(); }

  // REQUIRES: role_.acts.
  Acts& acts_of(const Layer<P>& layer) {
    return (*role_.acts)[{scene_.self.value, static_cast<std::uint32_t>(&layer - state_.layers.data())}];
  }

  // Returns `has_acted`.
  bool count_if(bool has_acted, const Layer<P>& layer) {
    if (has_acted && role_.acts != nullptr) ++acts_of(layer).other;
    return has_acted;
  }

  bool silent() {
    silent_ = false;
    for_each_layer([&](const auto& strategy, Layer<P>& layer) {
      if constexpr (requires { strategy.template silences<P>(layer); })
        silent_ |= count_if(strategy.template silences<P>(layer), layer);
    });
    return silent_;
  }

  bool shown(ProcessId from, const typename P::Message& message) {
    for (std::size_t index = active_layers(); index-- > 0;) {
      const bool passes = std::visit(
          [&](const auto& strategy) {
            if constexpr (requires { strategy.template receive<P>(scene_, state_.layers[index], from, message); }) {
              return strategy.template receive<P>(scene_, state_.layers[index], from, message);
            } else {
              return true;
            }
          },
          role_.fault.strategies[index]);
      if (count_if(!passes, state_.layers[index])) return false;
    }
    return true;
  }

  // The lie seems to come from a server: handlers may trust a client such as a chain, but must expect any server to
  // lie.
  void mislead(ProcessId from, const typename P::Message& message) {
    const ProcessId source = from.value < scene_.n ? from : ProcessId{(scene_.self.value + 1) % scene_.n};
    for_each_layer([&](const auto& strategy, const Layer<P>& layer) {
      if constexpr (requires { strategy.template mislead<P>(scene_, layer, message); }) {
        std::optional<typename P::Message> lie = strategy.template mislead<P>(scene_, layer, message);
        if (lie && can_seal<P>(role_.config)) seal(*lie);
        if (count_if(lie.has_value(), layer)) hand_to_first_face(source, *lie);
      }
    });
  }

  void hand_to_first_face(ProcessId from, const typename P::Message& message) {
    run_face(0, [&](const typename P::Config& config, typename P::State& state, Context<P>& context) {
      P::on_message(config, state, from, message, context);
    });
  }

  // Visits the protocol's own attacks, each with the layer that is its memory.
  template <class Visit>
  void for_each_attack(Visit&& visit) {
    if constexpr (HasAttacks<P>) {
      auto attack = role_.attacks.begin();
      for (std::size_t index = 0; index < active_layers() && attack != role_.attacks.end(); ++index)
        if (std::holds_alternative<ProtocolAttack>(role_.fault.strategies[index]))
          std::visit([&](const auto& chosen) { visit(chosen, state_.layers[index]); }, *attack++);
    }
  }

  void remember(const typename P::Message& message) {
    for_each_attack([&]<class A>([[maybe_unused]] const A& attack, Layer<P>& layer) {
      if constexpr (HasMemory<A>) {
        if (memory_of(attack) == 0) return;
        if (layer.held.size() == memory_of(attack)) layer.held.erase(layer.held.begin());
        layer.held.push_back({0, {0, std::nullopt, message}});
      }
    });
  }

  // What lies in the outbox passes the strategies from number `first` outwards.
  void leave_from(std::size_t first) {
    if (silent_) return;
    // The second face keeps up meanwhile, but nobody hears it.
    if (is_waiting()) std::erase_if(outbox().sends, is_of_second_face);
    const bool seals = can_seal<P>(role_.config);
    for (std::size_t index = first; index < active_layers(); ++index) {
      Sends& before = scratch_.entering;
      if (role_.acts != nullptr || seals) before = outbox().sends;
      std::visit(
          [&](const auto& strategy) {
            if constexpr (requires { strategy.template send<P>(scene_, state_.layers[index], outbox()); })
              strategy.template send<P>(scene_, state_.layers[index], outbox());
          },
          role_.fault.strategies[index]);
      if constexpr (HasSeal<P>) {
        if (seals) seal_changes(before);
      }
      if (role_.acts != nullptr && !(before.empty() && outbox().sends.empty())) {
        if (is_two_faced(role_.fault.strategies[index])) std::erase_if(before, is_of_second_face);
        count_changes(scene_, before, outbox().sends, acts_of(state_.layers[index]));
      }
      for (const Alarm& alarm : outbox().alarms) scratch_.alarms.push_back({static_cast<std::uint32_t>(index), alarm});
      outbox().alarms.clear();
    }
  }

  void seal([[maybe_unused]] typename P::Message& message) {
    if constexpr (HasSeal<P>)
      seal_as<P>({scene_.self, scene_.liars, &scene_.choices, scene_.key}, role_.config, message);
  }

  // Where a strategy has changed nothing but the seal, that stays broken: receivers must cope with such messages too.
  void seal_changes(const Sends& before) {
    const auto is_unchanged = [&](const typename P::Message& message) {
      return std::ranges::any_of(before, [&](const Outgoing<P>& old) { return parley::equal(old.message, message); });
    };
    for (Outgoing<P>& payload : outbox().sends) {
      if (is_unchanged(payload.message)) continue;
      typename P::Message sealed = payload.message;
      seal(sealed);
      if (!is_unchanged(sealed)) payload.message = std::move(sealed);
    }
  }

  static bool is_of_second_face(const Outgoing<P>& payload) { return payload.face == 1; }

  bool hears(std::uint8_t face, ProcessId from) {
    bool heard = true;
    for_each_layer([&](const auto& strategy, const Layer<P>& layer) {
      if constexpr (requires { strategy.template hears<P>(layer, face, from); })
        heard &= strategy.template hears<P>(layer, face, from);
    });
    return heard;
  }

  template <class Handler>
  void run_face(std::uint8_t face, Handler&& handler) {
    scratch_.effects.clear();
    Context<P> context(scene_.self, scratch_.effects, scene_.choices, scene_.key);
    const typename P::Config& config = face == 0 ? role_.config : role_.second_config;
    typename P::State& state = face == 0 ? first_ : state_.second.front();
    handler(config, state, context);
    for_each_attack([&]<class A>(const A& attack, const Layer<P>& layer) {
      const Sends before = role_.acts != nullptr ? sends_of<P>(scratch_.effects) : Sends();
      const std::size_t others = scratch_.effects.size() - before.size();
      if constexpr (HasMemory<A>) {
        scratch_.heard.messages.clear();
        for (const Held<P>& held : layer.held) scratch_.heard.messages.push_back(&held.payload.message);
        attack.rewrite(config, std::as_const(state), scratch_.effects, context, std::as_const(scratch_.heard));
      } else {
        attack.rewrite(config, std::as_const(state), scratch_.effects, context);
      }
      if (role_.acts == nullptr) return;
      const Sends after = sends_of<P>(scratch_.effects);
      count_changes(scene_, before, after, acts_of(layer));
      count_if(scratch_.effects.size() - after.size() != others, layer);
    });
    distort();
    for (Effect<P>& effect : scratch_.effects) take(face, effect);
  }

  // Faults below the network: of the disk and of the clock.
  void distort() {
    for_each_layer([&](const auto& strategy, Layer<P>& layer) {
      if constexpr (requires { strategy.template cut<P>(layer, scratch_.effects); }) {
        const std::size_t whole = scratch_.effects.size();
        strategy.template cut<P>(layer, scratch_.effects);
        count_if(scratch_.effects.size() < whole, layer);
      }
      if constexpr (requires(TickRange & after) { strategy.scale(after); }) {
        for (Effect<P>& effect : scratch_.effects) {
          auto* set = std::get_if<SetTimer<P>>(&effect);
          if (set == nullptr) continue;
          const Ticks most = set->after.most;
          strategy.scale(set->after);
          count_if(set->after.most != most, layer);
        }
      }
    });
  }

  void take(std::uint8_t face, Effect<P>& effect) {
    if (auto* send = std::get_if<Send<P>>(&effect)) {
      outbox().sends.push_back({face, ProcessSet{send->to}, std::move(send->message)});
    } else if (auto* broadcast = std::get_if<Broadcast<P>>(&effect)) {
      outbox().sends.push_back({face, std::nullopt, std::move(broadcast->message)});
    } else if (auto* multicast = std::get_if<Multicast<P>>(&effect)) {
      outbox().sends.push_back({face, std::move(multicast->to), std::move(multicast->message)});
    } else {
      const bool first_only = std::holds_alternative<Persist<P>>(effect) || std::holds_alternative<Emit<P>>(effect);
      if (face == 0 || !first_only) scratch_.local.push_back({face, std::move(effect)});
    }
  }

  template <class Visit>
  void for_each_layer(Visit&& visit) {
    for (std::size_t index = 0; index < active_layers(); ++index)
      std::visit([&](const auto& strategy) { visit(strategy, state_.layers[index]); }, role_.fault.strategies[index]);
  }

  const Role<P>& role_;
  typename P::State& first_;
  ByzantineState<P>& state_;
  Scene scene_;
  ByzantineScratch<P>& scratch_;
  bool silent_ = false;
};

}  // namespace parley::faults
