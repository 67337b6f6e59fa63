// Re-executes a run in the reference interpreter, shows each step to the protocol's mapping, and checks the result.
#pragma once

#include <atomic>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/conform/first_order/check_run.hpp"
#include "faults/mixed.hpp"
#include "net/world/world.hpp"
#include "protocols/core/erased.hpp"
#include "support/error.hpp"
#include "support/function_ref.hpp"
#include "verbs/conform/proof.hpp"

namespace parley::verbs {

// P is Erased or faults::Mixed<Erased>.
template <Process P>
class MappedRun {
 public:
  // `mapped` and `config` must outlive this object.
  MappedRun(const MappedModel& mapped, const typename P::Config& config, const ProcessSet& correct)
      : mapped_(mapped), world_(config, correct), run_(mapped.model) {
    guarded([&] { mapping_ = mapped.refinement->begin(honest(config).value.get(), world_.correct(), run_); });
  }

  // REQUIRES: the event can happen.
  void apply(const world::Event<P>& event) {
    run_.begin_step(steps_++);
    if (run_.objection() || !failure_.empty()) return;
    Choices choices = Choices::lenient(event.choices);
    const Effects<P>& effects = world_.apply(event, choices);
    if (event.kind == world::EventKind::kCrash || !world_.correct().contains(event.process)) return;
    effects_.clear();
    for (const Effect<P>& effect : effects) add(effect);
    const world::LocalState<P>& local = world_.local(event.process);
    const bool is_start = event.kind == world::EventKind::kStart || event.kind == world::EventKind::kRestart;
    guarded([&] {
      mapping_->observe({event.process, is_start, event.key.from, received(event), honest(local.state).data(),
                         local.durable.data(), effects_});
    });
  }

  // Why the model does not cover the run so far, if the mapping has said so.
  std::optional<std::string> exclusion() const {
    const std::optional<conform::Objection>& objection = run_.objection();
    if (!objection || !objection->is_out_of_scope) return std::nullopt;
    return objection->reason;
  }

  conform::RunVerdict check(const std::atomic<bool>* stop) {
    if (failure_.empty()) guarded([&] { mapping_->finish(); });
    if (!failure_.empty()) return {conform::RunVerdict::Kind::kUndecided, 0, failure_};
    return conform::check_run(mapped_.model, run_, stop);
  }

 private:
  template <class T>
  static const auto& honest(const T& value) {
    if constexpr (std::is_same_v<P, Erased>) {
      return value;
    } else {
      return value.honest;
    }
  }

  const void* received(const world::Event<P>& event) const {
    if (event.kind == world::EventKind::kDeliver) return world_.sent(event.key.from)[event.key.sequence].message.data();
    return event.kind == world::EventKind::kInject && event.message ? event.message->data() : nullptr;
  }

  void add(const Effect<P>& effect) {
    using Kind = ObservedEffect::Kind;
    if (const auto* one = std::get_if<Send<P>>(&effect))
      effects_.push_back({Kind::kSend, one->message.data(), one->to});
    if (const auto* all = std::get_if<Broadcast<P>>(&effect)) effects_.push_back({Kind::kSend, all->message.data()});
    if (const auto* some = std::get_if<Multicast<P>>(&effect)) {
      effects_.push_back({Kind::kSend, some->message.data()});
      if (some->to.size() == 1) some->to.for_each([&](ProcessId to) { effects_.back().to = to; });
    }
    if (const auto* save = std::get_if<Persist<P>>(&effect)) effects_.push_back({Kind::kPersist, save->record.data()});
    if (const auto* emit = std::get_if<Emit<P>>(&effect)) effects_.push_back({Kind::kEmit, emit->output.data()});
  }

  // A mapping may be the user's code.
  void guarded(FunctionRef<void()> call) {
    try {
      call();
    } catch (const InputError&) {
      throw;
    } catch (const std::exception& error) {
      failure_ = std::string("the mapping threw ") + error.what();
    }
  }

  const MappedModel& mapped_;
  world::World<P> world_;
  conform::RecordedRun run_;
  std::unique_ptr<StepObserver> mapping_;
  std::vector<ObservedEffect> effects_;
  std::size_t steps_ = 0;
  std::string failure_;
};

}  // namespace parley::verbs
