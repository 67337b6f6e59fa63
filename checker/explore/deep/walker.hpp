// Biased random walks. A uniform walk rarely delays one message for long or lets a protocol advance undisturbed, so
// each walk draws its own bias (swarm testing): how often timers fire, faults occur and the adversary speaks, and which
// messages are held back. Some walks branch off an earlier one where its outputs were new to the monitor.
#pragma once

#include <cstdint>
#include <vector>

#include "checker/explore/deep/runner.hpp"
#include "protocols/core/random.hpp"

namespace parley::explore {

class Walker {
 public:
  explicit Walker(Runner& runner) : runner_(runner) {}

  // Ends at the first violation. The run is valid until the next walk.
  const Run& walk(Rng random);

  std::uint64_t steps() const { return steps_; }

 private:
  // What decides whether a message is held back.
  enum class Hold : std::uint8_t { kLink, kPartition, kKindAndReceiver, kMessage, kCount };

  // Weights are relative to the delivery of a message that is not held back.
  struct Bias {
    double timer = 0;
    double fault = 0;
    double injection = 0;
    double held = 0;
    Hold hold = Hold::kLink;
    std::uint64_t salt = 0;
    std::uint64_t held_of_256 = 0;
    double silent_injection = 0;  // probability of taking one that sends and emits nothing
    double change = 0;            // probability per step of a new bias
  };
  struct Choice {
    double weight;
    Move move;
  };

  void draw_bias();
  double draw_power_of_two(int least, int most);
  void begin();
  bool step();
  void list_choices();
  bool is_held(const Effect::Sent& message) const;
  bool inject();
  const std::vector<std::vector<std::uint32_t>>& payloads_by_kind();
  void take(Move move);

  Runner& runner_;
  Rng random_{0};
  Bias bias_;
  Run run_;
  std::vector<Choice> choices_;
  std::vector<ProcessId> byzantine_;
  std::vector<std::vector<std::vector<std::uint32_t>>> payloads_;  // by knowledge and kind
  std::vector<Run> branch_points_;
  std::uint32_t known_monitors_ = 0;  // they are numbered as they are met
  std::uint64_t steps_ = 0;
};

}  // namespace parley::explore
