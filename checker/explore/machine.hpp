// The processes of a protocol as the collapsed search sees them: numbers for local values, inputs, outputs, monitors
// and adversary knowledge. The typed side (protocol_machine.hpp) runs the handlers; it is asked once for each distinct
// question, and the search remembers the answer.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checker/explore/accepted.hpp"
#include "checker/explore/flat_map.hpp"
#include "checker/explore/interner.hpp"
#include "checker/explore/invariants/invariant_set.hpp"
#include "checker/explore/system.hpp"
#include "net/world/event.hpp"
#include "protocols/core/rename.hpp"

namespace parley::explore {

using world::EventKind;

// What can happen to one process. `from` is the sender and `content` the payload of a delivery or injection; `content`
// is the timer of a firing.
struct Input {
  EventKind kind = EventKind::kStart;
  std::uint32_t from = 0;
  std::uint32_t content = 0;
};

// Numbers the inputs of one slot.
class InputTable {
 public:
  std::uint32_t intern(const Input& input);
  const Input& operator[](std::uint32_t id) const { return inputs_[id]; }
  std::size_t bytes() const { return inputs_.capacity() * sizeof(Input) + ids_.bytes(); }

 private:
  std::vector<Input> inputs_;
  FlatMap ids_;
};

// What a step does beyond its own process, numbered: 0 is nothing. Canonical: sends are sorted.
struct Effect {
  struct Sent {
    std::uint32_t slot;   // of the receiver
    std::uint32_t input;  // of the receiver: the delivery
    friend auto operator<=>(const Sent&, const Sent&) = default;
  };
  std::vector<Sent> sent;
  std::vector<std::uint32_t> outputs;  // in order
  std::vector<std::uint32_t> learned;  // signed values that reach the adversary, sorted
  // Every reduction preserves effects, and with them these two.
  PropertySet broken = {};     // each_process and each_step invariants that the step violates, and handlers_return
  bool leaves_bounds = false;  // the protocol's within_bounds rejects the new state
  bool answers_adversary = false;  // it sends to a Byzantine process, which makes it no other effect

  void clear() {
    sent.clear();
    outputs.clear();
    learned.clear();
    broken = {};
    leaves_bounds = answers_adversary = false;
  }
};

class EffectTable {
 public:
  EffectTable() { intern(Effect{}); }

  std::uint32_t intern(Effect effect);
  std::uint32_t size() const { return static_cast<std::uint32_t>(effects_.size()); }
  const Effect& operator[](std::uint32_t id) const { return effects_[id]; }
  // Distinct slots that are sent something.
  std::span<const std::uint32_t> receivers(std::uint32_t id) const { return receivers_[id]; }
  bool is_global(std::uint32_t id) const { return global_[id] != 0; }

 private:
  Interner<std::uint32_t> ids_;
  std::vector<Effect> effects_;
  std::vector<std::vector<std::uint32_t>> receivers_;
  std::vector<std::uint8_t> global_;
};

// One outcome of an input: choices of the handler are enumerated, so there may be several. Those that a
// crash cuts short follow all others.
struct Reaction {
  std::uint32_t local = 0;
  std::uint32_t effect = 0;
  bool last = true;  // of the outcomes of one input
  std::uint16_t cut = 0;  // not 0: the process is down afterwards, and the step costs a crash
};

struct LocalFacts {
  bool up = false;
  bool blocked = false;                // a timer is armed that no budget lets fire
  std::vector<std::uint32_t> pending;  // inputs that must happen in the end: a first step, timers
  std::vector<std::uint32_t> faults;   // inputs that a budget of the whole run allows: crash, restart
  bool out_of_bounds = false;          // the process takes no more steps: it counts as blocked, and not as up
};

// What invariants read of a local value. Valid until the machine learns.
struct LocalView {
  const void* state = nullptr;  // null unless the process is up
  const void* durable = nullptr;
};

// The outcome of an input at which the handler did not return. It is the last one, and leaves the local value as it is.
struct FailedReaction {
  std::uint32_t outcome = 0;
  std::vector<std::uint64_t> choices;
  Failure failure;
};

// Slots are the processes that follow the protocol, 0 .. slots()-1 in ascending order of identity.
class Machine {
 public:
  Machine() = default;
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;
  virtual ~Machine() = default;

  virtual std::uint32_t slots() const = 0;
  virtual std::uint32_t processes() const = 0;  // Byzantine ones and clients included
  virtual std::span<const PropertyInfo> properties() const = 0;

  // The local value before the first step, and that step.
  virtual std::uint32_t unborn(std::uint32_t slot) = 0;
  virtual std::uint32_t start_input(std::uint32_t slot) { return inputs_[slot].intern({EventKind::kStart, 0, 0}); }

  virtual std::uint32_t local_count(std::uint32_t slot) const = 0;  // numbered so far
  virtual LocalView view(std::uint32_t slot, std::uint32_t local) const = 0;
  virtual LocalFacts facts(std::uint32_t slot, std::uint32_t local) = 0;
  virtual void react(std::uint32_t slot, std::uint32_t local, std::uint32_t input, std::vector<Reaction>& out) = 0;

  // Injections that the adversary can make with what it knows; for knowledge other than 0, those beyond that of 0.
  const std::vector<std::uint32_t>& injections(std::uint32_t slot, std::uint32_t knowledge);
  // The payloads that it can send with what it knows.
  const std::vector<std::uint32_t>& alphabet(std::uint32_t knowledge);
  std::uint32_t injection(std::uint32_t slot, ProcessId from, std::uint32_t payload) {
    return inputs_[slot].intern({EventKind::kInject, from.value, payload});
  }
  virtual std::size_t kind_of(std::uint32_t payload) const = 0;  // its alternative of Message
  virtual const ProcessSet& byzantine() const = 0;
  std::uint32_t learn(std::uint32_t knowledge, std::span<const std::uint32_t> learned);

  virtual std::uint32_t first_monitor() = 0;
  virtual std::uint32_t observe(std::uint32_t monitor, std::span<const std::uint32_t> outputs) = 0;
  virtual Judgement judge(std::uint32_t monitor) const = 0;
  virtual PropertySet unfulfilled(std::uint32_t monitor) const = 0;
  // Whether some servers are down, and the protocol must tolerate that they stay so.
  virtual bool tolerates_stops(std::uint32_t /*monitor*/) const { return false; }

  // The group action: numbers of what `renaming` makes of a value of `slot`, numbered at the slot that it goes to.
  virtual std::uint32_t renamed_local(std::uint32_t slot, std::uint32_t local, const Renaming& renaming) = 0;
  virtual std::uint32_t renamed_input(std::uint32_t slot, std::uint32_t input, const Renaming& renaming) = 0;
  virtual std::uint32_t renamed_output(std::uint32_t output, const Renaming& renaming) = 0;
  virtual std::uint32_t renamed_statement(std::uint32_t statement, const Renaming& renaming) = 0;
  virtual std::uint32_t renamed_monitor(std::uint32_t monitor, const Renaming& renaming) = 0;
  virtual std::uint32_t renamed_knowledge(std::uint32_t knowledge, const Renaming& renaming);
  // Of values alone, wherever they are numbered.
  virtual std::uint64_t local_hash(std::uint32_t slot, std::uint32_t local) const = 0;
  virtual std::uint64_t input_hash(std::uint32_t slot, std::uint32_t input) const;
  virtual std::uint32_t slot_of(ProcessId id) const = 0;  // kNoSlot for Byzantine processes
  virtual ProcessId identity(std::uint32_t slot) const = 0;

  static constexpr std::uint32_t kNoSlot = 0xffffffff;

  virtual std::size_t bytes() const = 0;

  const InputTable& inputs(std::uint32_t slot) const { return inputs_[slot]; }
  const EffectTable& effects() const { return effects_; }
  std::uint32_t intern_effect(Effect effect) { return effects_.intern(std::move(effect)); }
  std::size_t alphabet_size() const { return alphabets_.empty() || !alphabets_[0] ? 0 : alphabets_[0]->size(); }

  const InvariantSet& invariants() const { return invariants_; }
  // handlers_return, which is numbered after properties(); empty if these take all numbers.
  PropertySet failure_property() const;
  // Null unless that outcome is known to fail.
  const FailedReaction* failure_of(std::uint32_t slot, std::uint32_t local, std::uint32_t input,
                                   std::uint32_t outcome) const;
  bool has_failed() const { return !failures_.empty(); }
  // Of the adversary only.
  const AcceptedMessages& accepted() const { return accepted_; }

  // What the answers have cost so far, in units of roughly a nanosecond. Counted, so that it is reproducible.
  std::uint64_t work() const { return work_; }

 protected:
  using Question = std::array<std::uint32_t, 3>;  // slot, local value, input

  virtual std::vector<std::uint32_t> make_alphabet(std::uint32_t knowledge) = 0;
  virtual bool within_bounds(std::uint32_t slot, std::uint32_t local) const = 0;  // REQUIRES: the process is up

  // Throws NotApplicable if a step that has `count` outcomes may have no more.
  void limit_outcomes(std::uint32_t slot, std::size_t count) const;
  // Calls `handler` for one outcome of a question. Null if it returns.
  const Failure* run_handler(const Question& question, std::uint32_t outcome, const Choices& choices,
                             FunctionRef<void()> handler);
  // Fills in `broken` and `leaves_bounds` of a step that leads to `after`.
  void inspect(const Question& question, std::uint32_t after, Effect& effect);
  bool is_out_of_bounds(std::uint32_t slot, std::uint32_t local) { return inspected(slot, local).out_of_bounds; }
  void count_encoding(std::size_t bytes);
  std::size_t shared_bytes() const;

  std::vector<InputTable> inputs_;  // by slot
  EffectTable effects_;
  Interner<std::uint32_t> knowledge_;  // sorted numbers of statements
  InvariantSet invariants_;

 private:
  struct Inspected {
    PropertySet broken;                  // each_process
    std::optional<PropertySet> staying;  // each_step, of steps that change nothing
    bool known = false;
    bool out_of_bounds = false;
  };
  using Lists = std::vector<std::optional<std::vector<std::uint32_t>>>;  // by knowledge

  Inspected& inspected(std::uint32_t slot, std::uint32_t local);
  std::vector<std::uint32_t> make_injections(std::uint32_t slot, std::uint32_t knowledge);

  std::vector<std::vector<Inspected>> inspected_;  // by slot and local value
  Lists alphabets_;
  std::vector<Lists> injections_;  // by slot
  std::size_t alphabet_words_ = 0;
  std::map<Question, FailedReaction> failures_;
  AcceptedMessages accepted_;
  bool has_hung_ = false;
  std::uint64_t work_ = 0;
};

}  // namespace parley::explore
