// The world of parley/world.hpp, for any protocol. Its steps are lines of a scenario, and the scenario's player makes
// them. So it has the fault model of `attack`, and its history is a scenario.
#pragma once

#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "modules/module.hpp"

namespace parley {

// It names its message or timer by value, so it means the same in any world of the protocol that allows it.
struct WorldStep {
  enum class Kind : std::uint8_t { kDeliver, kFire, kSend, kCrash, kRestart, kDrop, kDuplicate };
  static constexpr std::size_t kKinds = 7;

  Kind kind = Kind::kDeliver;
  ProcessId process;                                 // the receiver, or whose timer, crash or restart it is
  ProcessId from = {};                               // of a message
  std::shared_ptr<const reflect::Value> value = {};  // the message or timer
  std::vector<std::uint64_t> choices = {};           // of the handler, each modulo its bound
  bool crashes = false;  // at the handler's first persist that follows another effect, or else after the step
  std::optional<std::uint64_t> seed = {};  // of the choices after `choices`; without it they are 0
  std::uint64_t delay = 0;                 // the ticks that pass before the step

  bool runs_handler() const { return kind != Kind::kCrash && kind != Kind::kDrop; }
  // As a line of a scenario, without the seed and the delay.
  std::string text() const;
};

std::ostream& operator<<(std::ostream& out, const WorldStep& step);

// A value: copies are cheap and independent, and may be used on different threads.
class SteppedWorld {
 public:
  // All processes but the Byzantine ones have started. `experiment` is a file or a JSON object, which may leave out
  // "protocol". Throws InputError.
  SteppedWorld(const modules::ProtocolModule& protocol, const std::string& experiment, const ProcessSet& byzantine);

  // What the experiment's fault model allows now. Nothing, once there is a violation.
  std::vector<WorldStep> steps() const;
  std::vector<WorldStep> steps(WorldStep::Kind kind) const;
  // The steps of kSend in groups to draw from, each of one type of message. One type may have thousands of values,
  // which would crowd out the others. Groups may overlap.
  std::size_t send_groups() const;
  std::vector<WorldStep> sends(std::size_t group) const;
  bool may_crash(ProcessId process) const;
  // Whether a handler has read its clock in an untimed run, where only a step's `delay` moves the clocks far.
  bool needs_delays() const;

  // Both return false, and change nothing, if the step is not possible.
  bool apply(const WorldStep& step);
  // Any step of a scenario, such as "run 50". Throws InputError for a line that fits no world of the experiment.
  bool apply(const std::string& line);

  // The safety property or invariant that is violated, or handlers_return. Empty: none.
  const std::string& violation() const;
  // The steps so far with their experiment, for `parley test`.
  std::string scenario() const;

  std::uint32_t size() const;
  bool is_up(ProcessId process) const;

 protected:
  const reflect::Value& erased_state(ProcessId process) const;
  const reflect::Value& erased_durable(ProcessId process) const;
  const std::vector<std::pair<ProcessId, Erased::Output>>& erased_outputs() const;

 private:
  class Stage;
  struct Moment;

  std::shared_ptr<Stage> stage_;
  std::shared_ptr<const Moment> now_;
};

}  // namespace parley
