// What all Byzantine strategies share. A strategy stands between an honest process and the network. A list of them
// forms a stack: the first is next to the process, so its sends pass the first strategy first and what arrives passes
// the last one first.
//
// A strategy is a walkable aggregate of parameters with `kName` and those of these hooks that it needs:
//   silences(layer) -> bool                     before each step; once true the process does nothing more, for ever
//   receive(scene, layer, from, message) -> bool   whether the process is shown the message
//   mislead(scene, layer, message) -> optional<Message>   what the process is shown before that message
//   send(scene, layer, outbox)                  rewrites what the step sends
//   hears(layer, face, from) -> bool            whether that copy of a two-faced process is shown what `from` says
//   cut(layer, effects)                         takes away from what a handler wants done, before anything is
//   scale(range)                                changes what the process sets a timer to
//   recover(layer)                              once, when the process starts with something durable
//   release(scene, layer, ticket, outbox)       a timer set through outbox.alarms went off; fills the outbox
// It sees only what its process sees, draws only from scene.choices, and names no sender: the network puts the true
// one. Choice 0 is always the harmless one, so that shrinking a choice removes the fault.
#pragma once

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "protocols/core/added.hpp"
#include "protocols/core/choices.hpp"
#include "protocols/core/effects.hpp"
#include "protocols/core/facts.hpp"
#include "protocols/core/ids.hpp"
#include "protocols/core/walk.hpp"

namespace parley::faults {

// A probability in thousandths, drawn with the smallest bound that expresses it.
struct Chance {
  std::uint32_t permille = 1000;

  bool happens(Choices& choices) const {
    if (permille == 0) return false;
    if (permille >= 1000) return true;
    const std::uint32_t common = std::gcd(permille, 1000U);
    const std::uint64_t bound = 1000 / common;
    return choices.choose(bound) >= bound - permille / common;
  }
};

// A payload on its way out. `to` is none for all processes 0 .. n-1 but the sender.
template <class P>
struct Outgoing {
  std::uint8_t face = 0;
  std::optional<ProcessSet> to;
  typename P::Message message{};
};

struct Alarm {
  std::uint32_t ticket = 0;
  std::uint64_t after = 0;  // ticks
};

template <class P>
struct Outbox {
  std::vector<Outgoing<P>> sends;
  std::vector<Alarm> alarms;  // set by the strategy whose turn it is

  void clear() {
    sends.clear();
    alarms.clear();
  }
};

template <class P>
struct Held {
  std::uint32_t ticket = 0;
  Outgoing<P> payload;
};

// The messages that `craft` has seen.
struct Traffic {
  std::vector<std::uint32_t> sent;  // by kind
  std::vector<std::uint32_t> received;
  std::optional<std::uint32_t> latest;  // the index in `held` of the last one received
  std::uint32_t answers = 1;            // chances that this step has to invent a message
};

// What a strategy remembers, as part of the state of its process.
template <class P>
struct Layer {
  Added<Traffic> traffic = {};
  std::uint32_t count = 0;  // steps seen, tickets given: one meaning a strategy
  std::vector<Held<P>> held;
  ProcessSet side;
};

struct Scene {
  ProcessId self;
  std::uint32_t n = 0;  // processes that broadcasts go to
  Choices& choices;
  std::uint32_t processes = 0;  // with clients
  SigningKey key = {};
  const ProtocolFacts* facts = nullptr;
  const ProcessSet* liars = nullptr;  // whose keys the adversary holds
};

// Of its kind, in ProtocolFacts::message_kinds.
template <class Message>
std::size_t kind_index(const Message& message) {
  if constexpr (walk_detail::kIsVariant<Message> || walk_detail::IsErased<Message>) {
    return message.index();
  } else {
    return 0;
  }
}

// The kind of a message is the name of its alternative, or of the message itself when it is no variant.
template <class Message>
std::string_view kind_of(const Message& message) {
  if constexpr (walk_detail::IsErased<Message>) {
    return message.table().facts.message_kinds[message.index()];
  } else {
    return facts_detail::Kinds<Message>::kNames[kind_index(message)];
  }
}

template <class Message>
std::vector<std::string_view> kinds_of() {
  return {facts_detail::Kinds<Message>::kNames.begin(), facts_detail::Kinds<Message>::kNames.end()};
}

// "Signed" also names every kind that is told apart by its statement (facts.hpp).
inline bool names_kind(std::string_view name, std::string_view kind) {
  return name == kind || name == kind.substr(0, kind.find('.')) || (name == "Signed" && kind.starts_with("Signed_"));
}

// An empty list of kinds selects every message.
inline bool selects_kind(const std::vector<std::string>& kinds, std::string_view kind) {
  return kinds.empty() || std::ranges::any_of(kinds, [&](const std::string& name) { return names_kind(name, kind); });
}
template <class Message>
bool selects(const std::vector<std::string>& kinds, const Message& message) {
  return kinds.empty() || selects_kind(kinds, kind_of(message));
}

// The receivers of `payload` by name.
template <class P>
ProcessSet receivers(const Scene& scene, const Outgoing<P>& payload) {
  if (payload.to) return *payload.to;
  ProcessSet all = ProcessSet::first(scene.n);
  all.erase(scene.self);
  return all;
}

}  // namespace parley::faults
