// Carries out one thread's steps of kept nodes (docs/hosted.md). The program holds some nodes in numbered slots. Any
// other is restored by taking its steps again, and each of those must then have the effects that it had at first.
#pragma once

#include "modules/hosted/history.hpp"
#include "modules/hosted/worker.hpp"

namespace parley::hosted {

struct Transition {
  Outcome outcome;
  std::shared_ptr<const KeptStep> step = {};  // null if it has failed
};

struct KeptCall {
  Call call;
  std::shared_ptr<History> history;        // a step that does not fail is appended
  std::vector<KnownSignature> signatures;  // of the input
  ProcessId self;
  std::size_t processes = 0;
  bool is_new = false;  // set if the step was not remembered
};

// Every function may throw Refusal.
class Replayer {
 public:
  explicit Replayer(const Program& program) : program_(program) {}

  // Valid until the next call. With Rechecks::kNone no fingerprint is trusted. `printed` may be null.
  const Outcome& carry_out(KeptCall& kept, Rechecks rechecks, std::vector<std::string>* printed);
  // Takes these steps from the start in the second process, and compares all their effects and states. After an
  // interrupt or at the time limit it takes only the first few hundred.
  void recheck(std::span<const KeptStep* const> steps);

 private:
  struct Slot {
    std::optional<Identity> node;
    std::uint64_t last_use = 0;
  };

  const Transition* recall(KeptCall& kept);
  void answer(const Item& question, Call& call);
  Transition execute(KeptCall& kept, bool merges, std::vector<std::string>* printed);
  Outcome converse(Child& child, Call& call, std::size_t slot, std::span<const KeptStep* const> steps,
                   std::uint8_t flags);
  void repeat(Child& child, std::size_t slot, std::span<const KeptStep* const> steps, std::uint8_t flags) const;
  std::size_t take_slot(const History* live, std::size_t processes);
  void fill_slot(std::size_t slot, const Identity& node);

  const Program& program_;
  std::unique_ptr<Child> first_;
  std::unique_ptr<Child> second_;
  std::vector<Slot> slots_;  // of the first process
  std::unordered_map<Identity, std::size_t, HashOfIdentity> live_;
  std::unordered_map<Identity, std::variant<Item, Transition>, HashOfIdentity> known_;
  bool remembers_ = true;  // the current call; else it is only in `latest_`
  Transition latest_;
  Identity key_;             // of the current call: its node, its head and its answers so far
  std::vector<Item> drawn_;  // its questions
  Rechecks rechecks_ = Rechecks::kSample;
  std::size_t bytes_ = 0;
  std::uint64_t calls_ = 0;
  bool has_hung_ = false;
};

// The request for these steps of the node in `slot`, and then for `next` unless that is null.
std::string steps_request(std::size_t slot, std::span<const KeptStep* const> steps, const Call* next,
                          std::uint8_t flags);

}  // namespace parley::hosted
