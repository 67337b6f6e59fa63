#include "experiment/explain/code/blocking_fields.hpp"

#include "experiment/explain/code/neighbour_run.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

// Each field, and then those inside it. Lists, maps and signed values count as a whole.
void for_each_field(reflect::Ref value, const std::string& path,
                    FunctionRef<void(const std::string&, reflect::Ref)> visit) {
  using reflect::Kind;
  if (value.type->kind == Kind::kVariant || value.type->kind == Kind::kOptional)
    return reflect::for_each_part(value, [&](reflect::Ref inner) { for_each_field(inner, path, visit); });
  if (value.type->kind != Kind::kStruct) return;
  const reflect::Fields fields(value);
  for (std::size_t at = 0; at < fields.size(); ++at) {
    const std::string inner = path + (path.empty() ? "" : ".") + std::string(value.type->names[at]);
    visit(inner, fields[at]);
    for_each_field(fields[at], inner, visit);
  }
}

struct FieldHistory {
  BlockingField field = {};
  const reflect::Type* type = nullptr;
  Bytes now = {};
  std::optional<Bytes> before = {};  // its last change
};

class UndoExperiments {
 public:
  UndoExperiments(const Script& script, PropertySet unfulfilled, std::size_t settled)
      : script_(script), unfulfilled_(unfulfilled), settled_(std::min(settled, script.events.size())) {}

  // The fields that keep their value once the run has settled; the latest change first, and of it the innermost field.
  std::vector<FieldHistory> lasting_changes() {
    std::map<std::pair<ProcessId, std::string>, FieldHistory> histories;
    const bool is_whole = with_run([&](NeighbourRun& run) {
      for (const ScriptEvent& event : script_.events) {
        cues_.push_back(run.execute(event));
        if (!script_.correct.contains(event.process) || event.kind == world::EventKind::kCrash) continue;
        for_each_field(state_in(run, event.process), "", [&](const std::string& path, reflect::Ref value) {
          FieldHistory& history = histories[{event.process, path}];
          Bytes now = reflect::bytes_of(reflect::to_const(value));
          if (history.type == value.type && history.now == now) return;
          history = {{cues_.size() - 1, event.process.value, path},
                     value.type,
                     std::move(now),
                     history.type == value.type ? std::optional(history.now) : std::nullopt};
        });
      }
      losses_ = run.undelivered();
    });
    std::vector<FieldHistory> lasting;
    for (auto& [key, history] : histories)
      if (is_whole && history.before && history.field.step < settled_) lasting.push_back(std::move(history));
    std::ranges::stable_sort(lasting, std::greater(), [](const FieldHistory& history) {
      return std::pair(history.field.step, std::ranges::count(history.field.path, '.'));
    });
    return lasting;
  }

  // Fills in the values of the field. With none, this is the control.
  bool makes_progress(FieldHistory* undone) {
    constexpr std::size_t kFurtherSteps = 400;
    bool is_fulfilled = false;
    with_run([&](NeighbourRun& run) {
      for (std::size_t at = 0; at < settled_; ++at) {
        run.follow(cues_[at], true);
        if (undone != nullptr && undone->field.step == at) undo(run, *undone);
      }
      run.lose(losses_);
      stop_byzantine(run);
      Rng rng(1);
      run.complete(kFurtherSteps, rng);
      is_fulfilled = !run.observed.fails;
    });
    return is_fulfilled;
  }

  bool may_go_on(std::size_t budget) const { return spent_ < budget && !is_damaged_; }

 private:
  static reflect::Ref state_in(NeighbourRun& run, ProcessId id) {
    return run.script_world().state_to_alter(id).honest.ref();
  }

  // Beyond the script they would follow the protocol, and so end the stall themselves.
  void stop_byzantine(NeighbourRun& run) const {
    for (const faults::ByzantineFault& fault : script_.config.plan.byzantine) {
      const ScriptEvent crash{world::EventKind::kCrash, fault.process, {}, {}, {}, {}};
      run.follow({&crash}, false);
    }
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
    if (!found.empty() && found.back().step == change.field.step) continue;
    if (experiments.makes_progress(&change)) found.push_back(change.field);
  }
  std::ranges::reverse(found);
  return found;
}

}  // namespace parley::explain
