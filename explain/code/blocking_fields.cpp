#include "explain/code/blocking_fields.hpp"

#include "experiment/interrupt.hpp"
#include "explain/code/neighbour_run.hpp"
#include "explain/code/state_fields.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

struct FieldHistory {
  BlockingField field = {};
  const reflect::Type* type = nullptr;
  Bytes now = {};
  std::optional<Bytes> before = {};  // its last change
  std::size_t last_seen = 0;         // a step; the entry of a map may be erased
};

// Tables have more entries than the budget can try, so those come last, except for their flags. Otherwise the latest
// change comes first, and of it the innermost field.
auto priority_of(const FieldHistory& history) {
  const std::string& path = history.field.path;
  const bool is_flag = history.type->kind == reflect::Kind::kBool || history.type->kind == reflect::Kind::kEnum;
  return std::tuple(is_flag || path.find('[') == std::string::npos, history.field.step, std::ranges::count(path, '.'));
}

class UndoExperiments {
 public:
  UndoExperiments(const Script& script, PropertySet unfulfilled, std::size_t settled)
      : script_(script), unfulfilled_(unfulfilled), settled_(std::min(settled, script.events.size())) {}

  // The fields that keep their value once the run has settled.
  std::vector<FieldHistory> lasting_changes() {
    std::map<std::pair<ProcessId, std::string>, FieldHistory> histories;
    std::map<ProcessId, std::size_t> last_steps;
    const bool is_whole = with_run([&](NeighbourRun& run) {
      for (const ScriptEvent& event : script_.events) {
        cues_.push_back(run.execute(event));
        if (!script_.correct.contains(event.process) || event.kind == world::EventKind::kCrash) continue;
        const std::size_t step = last_steps[event.process] = cues_.size() - 1;
        for_each_field(state_in(run, event.process), "", [&](const std::string& path, reflect::Ref value) {
          FieldHistory& history = histories[{event.process, path}];
          history.last_seen = step;
          Bytes now = reflect::bytes_of(reflect::to_const(value));
          if (history.type == value.type && history.now == now) return;
          history = {{step, event.process.value, path},
                     value.type,
                     std::move(now),
                     history.type == value.type ? std::optional(history.now) : std::nullopt,
                     step};
        });
      }
      losses_ = run.undelivered();
    });
    std::vector<FieldHistory> lasting;
    for (auto& [key, history] : histories)
      if (is_whole && history.before && history.field.step < settled_ && history.last_seen == last_steps[key.first])
        lasting.push_back(std::move(history));
    std::ranges::stable_sort(lasting, std::greater(), priority_of);
    return lasting;
  }

  // Fills in the values of the field. With none, this is the control.
  bool makes_progress(FieldHistory* undone) {
    bool is_fulfilled = false;
    with_run([&](NeighbourRun& run) {
      for (std::size_t at = 0; at < settled_; ++at) {
        run.follow(cues_[at], true);
        if (undone != nullptr && undone->field.step == at) undo(run, *undone);
      }
      run.lose(losses_);
      // Beyond the script they would follow the protocol, and so end the stall themselves.
      for (const faults::ByzantineFault& fault : script_.config.plan.byzantine) run.crash(fault.process);
      is_fulfilled = run.completes_workload();
    });
    return is_fulfilled;
  }

  bool may_go_on(std::size_t budget) const { return spent_ < budget && !is_damaged_ && !experiment::was_signalled(); }

 private:
  static reflect::Ref state_in(NeighbourRun& run, ProcessId id) {
    return run.script_world().state_to_alter(id).honest.ref();
  }

  static void undo(NeighbourRun& run, FieldHistory& history) {
    for_each_field(state_in(run, {history.field.process}), "", [&](const std::string& path, reflect::Ref value) {
      if (path != history.field.path || value.type != history.type) return;
      history.field.after = reflect::text_of(reflect::to_const(value));
      reflect::assign_bytes(value, *history.before);
      history.field.before = reflect::text_of(reflect::to_const(value));
    });
  }

  // A handler may fail in a state that it could never have reached.
  bool with_run(FunctionRef<void(NeighbourRun&)> work) {
    auto run = std::make_unique<NeighbourRun>(script_, Symptom{{}, unfulfilled_}, nullptr, unused_);
    const std::optional<Failure> failure = contain([&] { work(*run); }, run->progress, kHangSeconds / 8);
    spent_ += run->progress;
    if (!failure) return true;
    is_damaged_ |= failure->kind == Failure::Kind::kHang;
    discard(run, *failure);
    return false;
  }

  const Script& script_;
  PropertySet unfulfilled_;
  std::size_t settled_;
  Conditions unused_;
  std::vector<Cue> cues_;
  NeighbourRun::Losses losses_;
  std::size_t spent_ = 0;
  bool is_damaged_ = false;
};

}  // namespace

std::vector<BlockingField> find_blocking_fields(const Script& script, PropertySet unfulfilled, std::size_t settled,
                                                std::size_t budget) {
  constexpr std::size_t kMostShown = 3;
  std::vector<BlockingField> found;
  if (script.events.size() > budget / 2) return found;
  UndoExperiments experiments(script, unfulfilled, settled);
  std::vector<FieldHistory> changes = experiments.lasting_changes();
  if (changes.empty() || experiments.makes_progress(nullptr)) return found;
  for (FieldHistory& change : changes) {
    if (found.size() == kMostShown || !experiments.may_go_on(budget)) break;
    if (std::ranges::count(found, change.field.step, &BlockingField::step) > 0) continue;
    if (experiments.makes_progress(&change)) found.push_back(change.field);
  }
  std::ranges::sort(found, {}, &BlockingField::step);
  return found;
}

}  // namespace parley::explain
