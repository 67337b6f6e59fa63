// A distributed hash table on the unchanged handlers of Chord, Pastry or Kademlia. Each process's first lookups store a
// record at the owner they find, and the later ones fetch a record. Records are not replicated, handed over or
// persisted, so a get succeeds only if it reaches the process that the put reached, and that process has stayed up.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/process.hpp"
#include "protocols/overlay/chord/chord.hpp"
#include "protocols/overlay/kademlia/kademlia.hpp"
#include "protocols/overlay/pastry/pastry.hpp"
#include "retrieval.hpp"

namespace parley::dht {

enum class Overlay : std::uint8_t { kChord, kPastry, kKademlia };

struct Put {
  std::uint64_t key = 0;
};
struct Stored {
  std::uint64_t key = 0;
};
struct Get {
  std::uint32_t number = 0;
  std::uint64_t key = 0;
};
struct Got {
  std::uint32_t number = 0;
  bool is_found = false;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 8;
    std::uint32_t t = 0;
    Overlay overlay = Overlay::kPastry;
    std::uint64_t join_ticks = 0;  // processes join within this window; 0: they start with perfect tables
    std::uint32_t puts = 1;        // per process
    std::uint32_t gets = 1;
    std::uint64_t lookup_ticks = 50;
    std::uint64_t keys = 8;
  };
  struct State {
    std::variant<chord::State, pastry::State, kademlia::State> overlay;
    std::set<std::uint64_t> records;  // by key; a record's content does not affect routing
    std::set<std::uint32_t> asked;    // gets that await their answer
  };
  using Message = std::variant<Put, Stored, Get, Got, chord::Protocol::Message, pastry::Protocol::Message,
                               kademlia::Protocol::Message>;
  using Timer = std::variant<chord::Due, pastry::Due, kademlia::Due>;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = RetrievalOutput;
  using Problem = Retrieval;
  static constexpr std::string_view kName = "dht";
  static constexpr bool kStandsLiars = false;

  // Calls `use` with the chosen overlay's Protocol and Config.
  template <class Use>
  static auto with_overlay(const Config& config, Use use) {
    const auto call = [&]<class P>(P overlay) {
      typename P::Config inner;
      using Tables = decltype(inner.tables);
      inner.n = config.n;
      inner.t = config.t;
      inner.tables = config.join_ticks == 0 ? Tables::perfect : Tables::joins;
      if (config.join_ticks != 0) inner.join_ticks = config.join_ticks;
      inner.lookups = config.puts + config.gets;
      inner.lookup_ticks = config.lookup_ticks;
      inner.keys = config.keys;
      return use(overlay, inner);
    };
    if (config.overlay == Overlay::kChord) return call(chord::Protocol{});
    if (config.overlay == Overlay::kPastry) return call(pastry::Protocol{});
    return call(kademlia::Protocol{});
  }

  template <class OverlayOutput>
  static void on_lookup(const Config& config, State& state, const OverlayOutput& output, Context<Protocol>& context) {
    if (const auto* begun = std::get_if<problems::LookupBegun>(&output); begun && begun->number > config.puts)
      context.emit(GetBegun{begun->number, begun->key});
    const auto* ended = std::get_if<problems::LookupEnded>(&output);
    if (ended == nullptr || !ended->owner) return;
    if (ended->number <= config.puts) return context.send(*ended->owner, Put{ended->key});
    state.asked.insert(ended->number);
    context.send(*ended->owner, Get{ended->number, ended->key});
  }

  // Runs one of the overlay's handlers and passes its effects on.
  template <class Handler>
  static void step(const Config& config, State& state, Context<Protocol>& context, Handler handler) {
    with_overlay(config, [&]<class P>(P overlay, const typename P::Config& inner) {
      Effects<P> effects;
      Context<P> nested(context.self(), effects, context.choices());
      handler(overlay, inner, std::get<typename P::State>(state.overlay), nested);
      for (Effect<P>& effect : effects) {
        if (auto* send = std::get_if<Send<P>>(&effect)) context.send(send->to, std::move(send->message));
        if (auto* all = std::get_if<Broadcast<P>>(&effect)) context.broadcast(std::move(all->message));
        if (auto* some = std::get_if<Multicast<P>>(&effect)) context.multicast(some->to, std::move(some->message));
        if (auto* set = std::get_if<SetTimer<P>>(&effect)) context.set_timer(set->timer, set->after);
        if (auto* cancel = std::get_if<CancelTimer<P>>(&effect)) context.cancel_timer(cancel->timer);
        if (auto* emit = std::get_if<Emit<P>>(&effect)) on_lookup(config, state, emit->output, context);
      }
    });
  }

  static State initial(const Config& config, ProcessId self, const Durable& durable) {
    return with_overlay(config, [&]<class P>(P, const auto& inner) {
      return State{P::initial(inner, self, durable), {}, {}};
    });
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    step(config, state, context,
         []<class P>(P, const auto& inner, auto& own, auto& nested) { P::on_start(inner, own, nested); });
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* put = std::get_if<Put>(&message)) {
      state.records.insert(put->key);
      context.send(from, Stored{put->key});
    } else if (const auto* stored = std::get_if<Stored>(&message)) {
      context.emit(PutDone{stored->key});
    } else if (const auto* get = std::get_if<Get>(&message)) {
      context.send(from, Got{get->number, state.records.contains(get->key)});
    } else if (const auto* got = std::get_if<Got>(&message)) {
      if (state.asked.erase(got->number) != 0) context.emit(GetDone{got->number, got->is_found});
    } else {
      step(config, state, context, [&]<class P>(P, const auto& inner, auto& own, auto& nested) {
        if (const auto* routed = std::get_if<typename P::Message>(&message))
          P::on_message(inner, own, from, *routed, nested);
      });
    }
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    step(config, state, context, [&]<class P>(P, const auto& inner, auto& own, auto& nested) {
      P::on_timer(inner, own, std::get<typename P::Timer>(timer), nested);
    });
  }

  static std::optional<ConfigProblem> validate(const Config& config) {
    if (config.puts > 1'000'000) return ConfigProblem{"puts", "must be at most 1000000"};
    if (config.gets > 1'000'000) return ConfigProblem{"gets", "must be at most 1000000"};
    return with_overlay(config, []<class P>(P, const auto& inner) { return P::validate(inner); });
  }

  static Problem problem(const Config& config, const ProcessSet& correct) {
    Problem monitor;
    monitor.unanswered = std::uint64_t{config.gets} * correct.size();
    return monitor;
  }
};
static_assert(Process<Protocol>);

}  // namespace parley::dht
