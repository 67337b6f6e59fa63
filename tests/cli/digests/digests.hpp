// Tiny protocols that hash what they receive, or store it. Only p0 may be Byzantine. They share one compilation.
#pragma once

#include "parley/protocol.hpp"

namespace parley::digests {

enum class Use : std::uint8_t {
  // p2 accepts a value with a tag that needs a key:
  kDrawnKey,  // p1 draws the key and tells p2
  kLeakedKey,
  kConfiguredKey,
  // A value from p0 other than kValid raises an alarm, if its digest fits:
  kOnTimer,
  kHeaderFirst,
  // Without a limit, a process stores:
  kPoolOfDigests,
  kPoolOfTexts,
  kPoolOfCheckpoints,
  kSecondPool,
};

enum class Event : std::uint8_t { kFine, kAlarm };

struct Monitor {
  static constexpr std::array kProperties{PropertyInfo{"silence", PropertyKind::kAlways, "nobody raises an alarm"}};
  bool has_alarm = false;

  void observe(ProcessId /*who*/, const Event& event) { has_alarm |= event == Event::kAlarm; }
  PropertySet broken() const { return PropertySet::of_if(has_alarm, 0); }
};

struct Key {
  std::uint64_t bits = 0;
};
struct Tagged {
  std::uint64_t value = 0;
  crypto::Digest tag;
};
struct Header {
  crypto::Digest body;
};
struct Body {
  std::vector<std::uint64_t> items;
};
struct Text {
  std::string text;
};
struct Pool {
  std::set<std::string> entries;
};

struct Protocol {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    Use use = Use::kDrawnKey;
  };
  struct State {
    std::uint64_t key = 0;
    std::optional<Tagged> queued;
    std::optional<Header> header;
    Pool first;
    Pool second;
  };
  struct Timer {};
  using Message = std::variant<Key, Tagged, Header, Body, Text>;
  using Output = Event;
  using Problem = Monitor;
  static constexpr std::string_view kName = "digests";
  static constexpr std::uint64_t kValid = 130;
  static constexpr std::array kInvariants{bounded_memory<State, &Pool::entries, 200>()};

  static Problem problem(const Config& /*config*/, const ProcessSet& /*correct*/) { return {}; }
  static std::vector<ProcessId> fallible(const Config& /*config*/) { return {ProcessId{0}}; }

  static crypto::Digest tag_of(const Config& config, const State& state, std::uint64_t value) {
    if (config.use == Use::kConfiguredKey) return crypto::mac("of p1 and p2", std::to_string(value));
    return crypto::sha256(std::to_string(state.key) + " " + std::to_string(value));
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    context.emit(Event::kFine);
    if (context.self().value != (config.use <= Use::kConfiguredKey ? 1 : 0)) return;
    if (config.use <= Use::kConfiguredKey) {
      state.key = context.choose(std::uint64_t{1} << 63) | 1;
      config.use == Use::kLeakedKey ? context.broadcast(Key{state.key}) : context.send({2}, Key{state.key});
    }
    const Body body{{11, 22, 33}};
    if (config.use == Use::kHeaderFirst) {
      context.broadcast(Header{crypto::sha256(to_text(body))});
      context.broadcast(body);
    } else if (config.use == Use::kPoolOfTexts) {
      context.broadcast(Text{"transfer"});
    } else {
      context.broadcast(Tagged{kValid, tag_of(config, state, kValid)});
    }
  }

  static void verify(const Config& config, const State& state, const Tagged& tagged, Context<Protocol>& context) {
    if (tagged.tag == tag_of(config, state, tagged.value))
      context.emit(tagged.value == kValid ? Event::kFine : Event::kAlarm);
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    if (state.queued) verify(config, state, *state.queued, context);
  }

  static void on_tagged(const Config& config, State& state, const Tagged& tagged, Context<Protocol>& context) {
    if (config.use <= Use::kConfiguredKey && context.self().value == 2 && state.key != 0)
      verify(config, state, tagged, context);
    if (config.use == Use::kOnTimer && !state.queued) {
      state.queued = tagged;
      context.set_timer({}, Ticks{5});
    }
    if (config.use == Use::kPoolOfDigests) state.first.entries.insert(to_text(tagged.tag.bytes));
    if (config.use == Use::kPoolOfCheckpoints && tagged.value % 1000 == kValid)
      state.first.entries.insert(std::to_string(tagged.value));
    if (config.use == Use::kSecondPool) state.second.entries.insert(std::to_string(tagged.value));
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* key = std::get_if<Key>(&message); key != nullptr && from.value == 1) state.key = key->bits;
    if (const auto* tagged = std::get_if<Tagged>(&message)) on_tagged(config, state, *tagged, context);
    if (const auto* text = std::get_if<Text>(&message); text != nullptr && config.use == Use::kPoolOfTexts)
      state.first.entries.insert(text->text);
    if (config.use != Use::kHeaderFirst) return;
    if (const auto* header = std::get_if<Header>(&message); header != nullptr && !state.header) state.header = *header;
    const auto* body = std::get_if<Body>(&message);
    if (body != nullptr && state.header && state.header->body == crypto::sha256(to_text(*body)))
      context.emit(std::set(body->items.begin(), body->items.end()).size() < body->items.size() ? Event::kAlarm
                                                                                                : Event::kFine);
  }
};

}  // namespace parley::digests
