// A violating run as the shrinker handles it: events by what they do, not by numbers that change as soon as an earlier
// one is left out, and free of the protocol's types.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "checker/campaign/model/recording.hpp"
#include "faults/plan.hpp"
#include "net/world/event.hpp"
#include "protocols/core/erased.hpp"
#include "protocols/core/property.hpp"
#include "support/contain.hpp"

namespace parley::faults {

namespace campaign {
struct Ending;
}

// The occurrence-th payload of its sender that says `content` and is addressed to its receiver.
struct MessageIdentity {
  std::uint64_t content = 0;  // its hash
  std::uint32_t occurrence = 0;

  friend bool operator==(const MessageIdentity&, const MessageIdentity&) = default;
};

struct Item {
  world::EventKind kind = world::EventKind::kStart;
  ProcessId process;
  world::MessageKey key{};    // kDeliver: in the world where it was carried out last
  MessageIdentity message{};  // kDeliver
  std::uint64_t timer = 0;    // kTimer: its hash
  std::vector<std::uint64_t> choices{};
  bool again = false;  // kDeliver: a duplicate
  std::uint32_t variety = 0;  // the kind of the message or timer
  world::Cut cut = {};
  std::uint64_t time = 0;     // in hundredths of a tick
  std::uint64_t jitter = 0;   // seeds the durations of the timers that the step sets
  std::shared_ptr<const Erased::Message> forged = {};  // kInject
};

struct LostItem {
  ProcessId from;
  ProcessId to;
  MessageIdentity message;

  friend bool operator==(const LostItem&, const LostItem&) = default;
};

// Carried out anew, the violation happens again.
struct Case {
  FaultPlan plan;
  std::vector<Item> items;
  std::vector<LostItem> losses;
  std::size_t completion_from = 0;  // items from here on were added to complete the run
  bool is_tentative = false;        // its completion did not wait for long timeouts, so it may show only a delay
  bool is_endless = false;          // its completion never comes to rest
  // Set by the shrinker, whose run may end otherwise than the recorded one.
  std::vector<Loss> lost_keys = {};  // `losses`, named as in this very run
  std::optional<Failure> failure = {};
  std::shared_ptr<const campaign::Ending> ending = {};
};

struct Goal {
  std::size_t property = 0;
  PropertyKind kind = PropertyKind::kAlways;
  std::uint32_t completion_steps = 0;  // at most, for `eventually`
  PropertySet intact = {};             // what the run did not break: a smaller one must not, either
  bool in_rounds = false;  // for protocols that count on synchronous rounds: a smaller run keeps them, see reenact.hpp
  bool may_lose = true;    // else only what is sent to liars and to those who crash is ever lost
  std::optional<Failure> failure = {};  // of a handler, in place of the property
  bool is_hasty = false;                // a completion ends after `completion_steps` without an answer
};

}  // namespace parley::faults
