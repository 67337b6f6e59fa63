// Single runs that follow a schedule, for property tests (generators.hpp). They take their steps and get their
// verdicts as the runs of a campaign do.
//
// Not thread-safe; one a thread.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "compat/campaign/campaign_core.hpp"
#include "checker/campaign/schedules/crash_stages.hpp"
#include "checker/campaign/model/recording.hpp"
#include "checker/campaign/schedules/twins_scenarios.hpp"
#include "faults/mixed.hpp"
#include "net/world/step.hpp"
#include "protocols/core/erase.hpp"

namespace parley::faults {

class ScheduledRun : public Runner {
 public:
  // `space` must outlive this object. Only properties in `judged` can be violated.
  ScheduledRun(const SwarmSpace& space, const ErasedConfig& config, PropertySet judged);
  ~ScheduledRun() override;

  bool violates(std::uint64_t seed, const Lineage& lineage, Coverage& coverage) override;
  void count_run(Coverage& coverage) final;
  bool is_in_a_liars_step() const override;
  const Mix& mix() const { return mix_; }
  const ProcessSet& correct() const;

 protected:
  // Without `given`, the lineage draws the mix.
  Outcome play(const Mix* given, std::uint64_t seed, const Lineage& lineage, Coverage& coverage, bool records);
  void complete_last_event();
  const Recording<Mixed<Erased>>& erased_recording() const;
  const ErasedProblem& erased_monitor() const;
  const std::vector<world::LocalState<Mixed<Erased>>>& erased_locals() const;

 private:
  struct Engine;

  std::unique_ptr<Engine> engine_;
  Mix mix_;
  bool is_guided_ = false;
};

template <Process P>
class CampaignRun : public ScheduledRun {
 public:
  using M = Mixed<P>;

  CampaignRun(const SwarmSpace& space, const typename P::Config& config, PropertySet judged)
      : ScheduledRun(space, erase_config<P>(config), judged) {}

  // Run number `index` of those that `seed` draws. `recording`, when given, is filled.
  Outcome execute(std::uint64_t seed, std::uint64_t index, Coverage& coverage, Recording<M>* recording = nullptr) {
    return execute(seed, Lineage{{index, 0}}, coverage, recording);
  }
  Outcome execute(std::uint64_t seed, const Lineage& lineage, Coverage& coverage, Recording<M>* recording = nullptr) {
    recording_ = recording;
    return recorded(play(nullptr, seed, lineage, coverage, recording != nullptr));
  }
  // A given mix; the rest is drawn from `seed`.
  Outcome execute(const Mix& mix, std::uint64_t seed, Coverage& coverage, Recording<M>* recording = nullptr) {
    recording_ = recording;
    return recorded(play(&mix, seed, {}, coverage, recording != nullptr));
  }

  // Completes the recording after a handler has failed.
  void record_choices() {
    complete_last_event();
    recorded({});
  }

  const typename P::Problem& monitor() const { return own<typename P::Problem>(erased_monitor()); }
  const world::LocalState<M>& local(ProcessId id) const {
    if constexpr (ErasedProcess<P>) {
      return erased_locals()[id.value];
    } else {
      locals_.resize(erased_locals().size());
      reflect::assign_bytes(reflect::ref(locals_[id.value]),
                            reflect::bytes_of(reflect::const_ref(erased_locals()[id.value])));
      return locals_[id.value];
    }
  }

 private:
  template <class T, class Held>
  static const T& own(const Held& value) {
    if constexpr (ErasedProcess<P>) {
      return value;
    } else {
      return value.template as<T>();
    }
  }

  Outcome recorded(Outcome outcome) {
    if (recording_ == nullptr) return outcome;
    const Recording<Mixed<Erased>>& erased = erased_recording();
    *recording_ = {{}, erased.losses, erased.healthy_from, erased.surplus};
    for (const auto& event : erased.events) {
      recording_->events.push_back({event.kind, event.process, event.key, {}, {}, event.choices});
      if (!event.timer) continue;
      if (const auto* face = std::get_if<FaceTimer<Erased>>(&*event.timer)) {
        recording_->events.back().timer = FaceTimer<P>{face->face, own<TimerType<P>>(face->timer)};
      } else {
        recording_->events.back().timer = std::get<ReleaseTimer>(*event.timer);
      }
    }
    return outcome;
  }

  Recording<M>* recording_ = nullptr;
  mutable std::vector<world::LocalState<M>> locals_;
};

}  // namespace parley::faults
