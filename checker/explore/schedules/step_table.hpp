// Runs each handler once per distinct local value and input, and numbers the results. Unlike Machine it keeps the order
// of sends and the durations of timers, and it runs the handlers of Byzantine processes too.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checker/explore/crashes/monitor_table.hpp"
#include "checker/explore/invariants/joint_invariants.hpp"
#include "checker/explore/invariants/signature_history.hpp"
#include "checker/explore/schedules/schedules.hpp"

namespace parley::explore::schedules {

inline constexpr std::uint32_t kNone = FlatMap::kNone;

// Numbers values by their encodings. References stay valid.
template <class T>
class Numbered {
 public:
  std::uint32_t number(const T& value) {
    scratch_.clear();
    encode_part(value, scratch_);
    const auto place = ids_.intern(scratch_);
    if (place.fresh) {
      values_.push_back(value);
      value_bytes_ += kBytesPerValue + kBytesPerEncodedByte * scratch_.size();
    }
    return place.id;
  }
  const T& operator[](std::uint32_t id) const { return values_[id]; }
  std::size_t bytes() const { return ids_.bytes() + value_bytes_; }

 private:
  // Estimates, as a value does not tell what it has allocated.
  static constexpr std::size_t kBytesPerValue = sizeof(T) + 128;
  static constexpr std::size_t kBytesPerEncodedByte = 8;

  Interner<std::byte> ids_;
  std::deque<T> values_;
  Bytes scratch_;
  std::size_t value_bytes_ = 0;
};

struct Action {
  enum class Kind : std::uint8_t { kSend, kSetTimer, kCancelTimer, kEmit };
  Kind kind = Kind::kSend;
  std::uint32_t content = 0;  // the number of the message, the timer, or all outputs of the step
  std::uint32_t to = 0;
  TickRange after = {};
};

// One outcome of an input.
struct Step {
  std::uint32_t local = kNone;  // kNone: unchanged
  PropertySet broken;           // invariants of one process or step, and handlers_return
  std::vector<Action> actions;
  std::vector<std::uint64_t> choices;
  std::string failure;  // empty if the handler returned
  world::Cut cut = {};  // if there is one, the process is down afterwards, and the step costs a crash
  bool reads_clock = false;

  bool is_idle() const { return local == kNone && actions.empty() && broken.empty(); }
};

class StepTable {
 public:
  // Both must outlive the table.
  StepTable(const ErasedConfig& config, const ExploreOptions& options);

  std::uint32_t unstarted(std::uint32_t process);
  bool is_up(std::uint32_t local) const { return facts_[local].up; }
  bool is_running(std::uint32_t local) const { return is_up(local) && facts_[local].within_bounds; }
  // One step for each combination of the handler's random choices, then those that a crash cuts short. The reference
  // stays valid. `clock` is what the handler would read.
  const std::vector<Step>& outcomes(std::uint32_t local, const Input& input, std::optional<std::uint64_t> clock = {});
  // The invariants of several processes that fail after a step of `process`. `locals` is by process.
  PropertySet broken_jointly(std::span<const std::uint32_t> locals, std::uint32_t process);

  // Monitor 0 has observed nothing.
  std::uint32_t observe(std::uint32_t monitor, std::uint32_t outputs);
  const ErasedProblem& monitor(std::uint32_t id) const { return monitors_[id]; }
  const MonitorTable<Erased>& monitors() const { return monitors_; }
  PropertySet tested() const { return monitors_.tested(); }

  Numbered<Erased::Message>& messages() { return messages_; }
  const Erased::Timer& timer(std::uint32_t id) const { return timers_[id]; }
  const ProcessSet& correct() const { return correct_; }
  const AcceptedMessages& accepted() const { return accepted_; }
  std::size_t local_count() const { return facts_.size(); }
  std::uint64_t out_of_bounds() const { return out_of_bounds_; }
  std::size_t bytes() const;

 private:
  struct Local {
    ProcessId self;
    world::LocalState<Erased> at;
    SignatureHistory::Log signatures = {};
    static constexpr bool kEndsWithAdded = true;
  };
  struct Facts {
    const void* inspected = nullptr;  // the state, if the process is correct and up
    PropertySet broken;
    bool up = false;
    bool within_bounds = true;
    bool may_stay = false;  // each_step invariants accept a step that changes nothing
  };
  // Most forged messages are ignored, so the copy that a handler works on often serves the next one.
  struct Workspace {
    world::Stepper<Erased> stepper;
    Local local = {};
    std::uint32_t id = kNone;
  };

  std::uint32_t number(const Local& local);
  Step run(std::uint32_t local, const Input& input, Choices& choices);
  void add_cut_steps(std::uint32_t local, const Input& input, std::vector<Step>& steps);
  const Effects<Erased>* call_handler(const Input& input, Choices& choices);
  Step fail(ProcessId self, const Failure& failure, const Choices& choices);
  void add_effects(ProcessId self, const Input& input, const Effects<Erased>* effects, Step& step);
  void add_actions(ProcessId self, const parley::Effect<Erased>& effect, std::vector<Action>& actions);
  PropertySet broken_by_step(std::uint32_t before, std::uint32_t after);

  const ErasedConfig& config_;
  const ExploreOptions& options_;
  ProcessSet correct_;
  InvariantSet invariants_;
  SignatureHistory signatures_{invariants_.signature_rules()};
  std::unique_ptr<Workspace> workspace_;
  Numbered<Local> locals_;
  std::vector<Facts> facts_;  // by local value
  Numbered<Erased::Message> messages_;
  Numbered<Erased::Timer> timers_;
  Interner<std::uint32_t> outputs_;
  MonitorTable<Erased> monitors_{config_, options_};
  InputTable inputs_;
  FlatMap known_;                           // indexes into outcomes_, by (local value, input)
  std::deque<std::vector<Step>> outcomes_;  // all inputs that are ignored share the first
  FlatMap observed_;                        // by (monitor, output)
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint32_t> known_by_clock_;  // of steps that read it
  std::optional<std::uint64_t> clock_;
  mutable bool has_read_clock_ = false;
  PassedCache passed_;
  AcceptedMessages accepted_;
  double hang_seconds_ = kHangSeconds;
  std::uint64_t out_of_bounds_ = 0;
  std::size_t heap_bytes_ = 0;
};

}  // namespace parley::explore::schedules
