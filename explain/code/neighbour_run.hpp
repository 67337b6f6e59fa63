// Executes a counterexample, or follows it as far as a changed run allows.
#pragma once

#include <algorithm>
#include <set>

#include "explain/code/neighbours.hpp"
#include "net/world/invariant_watch.hpp"

namespace parley::explain {

// One message to one receiver.
struct Posted {
  world::MessageKey key;
  ProcessId to;
  std::size_t kind = 0;
  std::uint64_t content = 0;
  bool has_arrived = false;
};

// An event of the script. Other runs number their messages differently, so a delivery also says what it carried.
struct Cue {
  const ScriptEvent* event = nullptr;
  Posted message = {};
};

class NeighbourRun {
  using EventKind = world::EventKind;

 public:
  // Without a counter, no lines and conditions are observed.
  NeighbourRun(const Script& script, Symptom symptom, LineCounter* counter, Conditions& conditions)
      : symptom_(symptom),
        counter_(counter),
        conditions_(conditions),
        world_(script.config, script.correct),
        watch_(script.config, symptom.always) {}

  // As the script has it.
  Cue execute(const ScriptEvent& event) {
    const auto posted = std::ranges::find_if(posted_, [&](const Posted& one) {
      return event.kind == EventKind::kDeliver && one.key == event.key && one.to == event.process;
    });
    Cue cue{&event};
    if (posted != posted_.end()) {
      cue.message = *posted;
      posted->has_arrived = true;
    }
    step(event, cue.message.has_arrived);
    return cue;
  }

  // As far as this run allows. A message with other fields will do.
  void follow(const Cue& cue, bool keeps_choices) {
    ScriptEvent event = *cue.event;
    if (!keeps_choices && !world_.correct().contains(event.process)) event.choices.clear();
    if (event.kind != EventKind::kDeliver) return step(event, false);
    Posted* best = nullptr;
    for (Posted& one : posted_) {
      if (one.to != event.process || one.key.from != event.key.from || one.kind != cue.message.kind) continue;
      if (one.has_arrived && !cue.message.has_arrived) continue;
      best = &one;
      if (one.content == cue.message.content) break;
    }
    if (best == nullptr) return;
    event.key = best->key;
    step(event, std::exchange(best->has_arrived, true));
  }

  void start(ProcessId id) { step({EventKind::kStart, id, {}, {}, {}, {}}, false); }

  void crash(ProcessId id) { step({EventKind::kCrash, id, {}, {}, {}, {}}, false); }

  bool deliver_oldest() {
    for (; oldest_ < posted_.size(); ++oldest_) {
      Posted& one = posted_[oldest_];
      if (!world_.local(one.to).up || std::exchange(one.has_arrived, true)) continue;
      step({EventKind::kDeliver, one.to, one.key, {}, {}, {}}, false);
      return true;
    }
    return false;
  }

  // Without faults, so that a passing run also reaches the code that a failing one ends in.
  void complete(std::size_t steps, Rng& rng) {
    drawing_ = &rng;
    for (; steps > 0 && !observed.fails; --steps) {
      if (deliver_oldest()) continue;
      if (alarms_.empty()) break;
      auto alarm = alarms_.extract(alarms_.begin());
      now_ = alarm.key();
      step(alarm.mapped(), false);
    }
    observed.fails |= (world_.monitor().unfulfilled().bits & symptom_.eventually.bits) != 0;
  }

  // The rest of a workload may be long, so the run goes on while its outputs change the monitor.
  bool completes_workload() {
    constexpr std::size_t kStretch = 400;  // steps
    constexpr int kMostStretches = 16;
    Rng rng(1);
    for (int stretch = 0; stretch < kMostStretches; ++stretch) {
      const std::uint64_t before = hash64(world_.monitor());
      complete(kStretch, rng);
      if (!std::exchange(observed.fails, false)) return true;
      if (hash64(world_.monitor()) == before) break;
    }
    return false;
  }

  // By sender, receiver and content.
  using Losses = std::set<std::tuple<ProcessId, ProcessId, std::uint64_t>>;
  Losses undelivered() const {
    Losses losses;
    for (const Posted& one : posted_)
      if (!one.has_arrived) losses.emplace(one.key.from, one.to, one.content);
    return losses;
  }
  void lose(const Losses& losses) {
    for (Posted& one : posted_) one.has_arrived |= losses.contains({one.key.from, one.to, one.content});
  }

  ScriptWorld& script_world() { return world_; }

  ObservedRun observed;
  std::uint32_t progress = 1;

 private:
  reflect::ConstRef value_of(const ScriptEvent& event) const {
    if (event.kind == EventKind::kDeliver) return world_.sent(event.key.from)[event.key.sequence].message.ref();
    if (event.message) return event.message->ref();
    const auto* own = event.timer ? std::get_if<faults::FaceTimer<Erased>>(&*event.timer) : nullptr;
    return own == nullptr ? reflect::ConstRef{} : own->timer.ref();
  }

  void step(const ScriptEvent& event, bool is_duplicate) {
    ++progress;
    if (observed.fails || world_.refusal(event) != world::Refusal::kNone) return;
    const ProcessId self = event.process;
    const ProcessId from = event.kind == EventKind::kDeliver || event.message ? event.key.from : self;
    const bool is_correct = world_.correct().contains(self);
    const bool counts = counter_ != nullptr && is_correct && event.kind != EventKind::kCrash;
    if (counts) conditions_.begin(value_of(event), from, self, world_.local(self).state.honest.ref());
    if (counts && is_duplicate) conditions_.note("a duplicate");
    if (counts && !world_.correct().contains(from)) conditions_.note("a faulty sender");
    const std::size_t sent = world_.sent(self).size();
    Choices choices = drawing_ != nullptr && is_correct ? Choices(*drawing_) : Choices::lenient(event.choices);
    if (drawing_ != nullptr)
      choices.set_clock(&now_, [](const void* now) { return *static_cast<const std::uint64_t*>(now); });
    for (const Effect<Scripted>& effect : watch_.apply(world_, event, choices))
      if (const auto* set = std::get_if<SetTimer<Scripted>>(&effect)) set_alarm(self, *set);
    post(self, sent);
    SiteIds sites = counter_ == nullptr ? SiteIds() : counter_->drain();
    observed.steps.emplace_back();
    if (counts) observed.steps.back() = {std::move(sites), conditions_.end(world_.local(self).state.honest.ref())};
    observed.broken_invariants = watch_.broken();
    observed.fails = ((world_.monitor().broken() | watch_.broken()).bits & symptom_.always.bits) != 0;
  }

  // That of a cancelled timer stays, and is refused.
  void set_alarm(ProcessId self, const SetTimer<Scripted>& set) {
    std::erase_if(alarms_,
                  [&](const auto& old) { return old.second.process == self && equal(*old.second.timer, set.timer); });
    alarms_.emplace(now_ + set.after.most.count, ScriptEvent{EventKind::kTimer, self, {}, {}, set.timer, {}});
  }

  void post(ProcessId self, std::size_t first) {
    for (auto at = static_cast<std::uint32_t>(first); at < world_.sent(self).size(); ++at) {
      const ScriptWorld::Payload& payload = world_.sent(self)[at];
      const std::uint64_t content = drawing_ == nullptr ? hash64(payload.message) : 0;
      for (ProcessId to{0}; to.value < world_.size(); ++to.value)
        if (payload.addresses(self, to, world_.server_count()))
          posted_.push_back({{self, at}, to, payload.message.index(), content});
    }
  }

  Symptom symptom_;
  LineCounter* counter_;
  Conditions& conditions_;
  ScriptWorld world_;
  world::InvariantWatch<Scripted> watch_;
  std::vector<Posted> posted_;
  std::size_t oldest_ = 0;
  std::multimap<std::uint64_t, ScriptEvent> alarms_;
  std::uint64_t now_ = 0;
  Rng* drawing_ = nullptr;  // once the script has ended
};

}  // namespace parley::explain
