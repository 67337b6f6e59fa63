// Up to a planned crash, a run is also one in which that crash never comes. So beside the run's own monitor, which
// does not count the process as correct, each such crash has a monitor and a watch of invariants that trust it so long.
// The same goes for a restart without durable state, from which on even a uniform monitor ignores a process.
#pragma once

#include <cstdint>
#include <iterator>
#include <list>
#include <span>
#include <variant>

#include "net/sim/step_watch.hpp"
#include "net/sim/time_scale.hpp"

namespace parley::sim {

template <Process P>
class TrustingWatch {
 public:
  using Locals = std::span<const world::LocalState<P>>;

  // `config` and `options` must outlive this object. Only a protocol with a plan of faults (faults/mixed.hpp) has
  // anybody to trust. What is planned for tick 0 comes after the starts, at the first time after 0.
  TrustingWatch(const typename P::Config& config, const Options& options, const TimeScale& scale) : options_(options) {
    if constexpr (requires { P::plan_before(config, 0); })
      for (const std::uint64_t tick : options.trusted_until)
        judges_.emplace_back(config, P::plan_before(config, tick), options, scale.time_of(tick));
  }

  bool is_open() const { return !judges_.empty(); }

  // Only for a step that the run's own StepWatch looks at, since these inspect the same steps.
  void before(std::uint64_t steps, const world::Event<P>& event, Locals locals) {
    for (Judge& judge : judges_)
      if (judge.watch.is_due(steps)) judge.watch.before(steps, event, locals[event.process.value]);
  }

  // After every step.
  template <class Q>
  [[gnu::noinline]] void after(std::uint64_t steps, ProcessId self, const Choices& choices, Locals locals,
                               const Effects<Q>& effects) {
    for (Judge& judge : judges_) {
      if (judge.watch.is_due(steps)) judge.watch.after(steps, 0, choices, locals, effects, 0);
      judge.watch.note_sent(self, locals[self.value], effects);
      if (!judge.options.correct.contains(self)) continue;
      for (const Effect<Q>& effect : effects)
        if (const auto* emit = std::get_if<Emit<Q>>(&effect))
          observe_output(judge.monitor, self, emit->output, tested_);
    }
  }

  // Before the steps of that time; with kNoLimit, after the run. Returns all that was found broken so far.
  PropertySet reach(std::uint64_t time, Locals locals) {
    for (auto judge = judges_.begin(); judge != judges_.end();) {
      broken_ = broken_ | judge->monitor.broken();
      const bool is_over = time >= judge->until;
      if (is_over) broken_ = broken_ | last_look(*judge, locals);
      judge = is_over ? judges_.erase(judge) : std::next(judge);
    }
    return broken_;
  }

  // The `always` properties that an output has put to the test in one of these monitors, which judge no others.
  PropertySet tested(std::span<const PropertyInfo> properties) const {
    PropertySet always;
    for (std::size_t index = 0; index < properties.size(); ++index)
      if (properties[index].kind == PropertyKind::kAlways) always.insert(index);
    return tested_ & always;
  }

 private:
  struct Judge {
    Judge(const typename P::Config& config, const auto& plan, const Options& of_run, std::uint64_t time)
        : until(time),
          options(trusting(of_run, P::correct_under(config, plan))),
          monitor(P::problem_under(config, plan, options.correct)),
          watch(config, options) {
      watch.set_forgetful(seen_forgetful(plan, facts_of<P>(config)));
    }

    std::uint64_t until;
    Options options;
    typename P::Problem monitor;
    StepWatch<P> watch;  // refers to `options`
  };

  // A crash takes a state away before the sample of steps may have come to it.
  PropertySet last_look(Judge& judge, Locals locals) const {
    std::size_t looks = 64;  // each is linear in the number of processes, of which thousands may crash at once
    for (const Crash& crash : options_.crashes) {
      if (crash.at_tick != judge.until) continue;
      judge.watch.inspect(crash.process, locals);
      if (--looks == 0) break;
    }
    return judge.watch.finish(locals);
  }

  // What a StepWatch reads of them, without a trace.
  static Options trusting(const Options& of_run, const ProcessSet& correct) {
    Options options;
    options.correct = correct;
    options.judged = of_run.judged;
    options.inspections = of_run.inspections;
    return options;
  }

  const Options& options_;
  std::list<Judge> judges_;
  PropertySet broken_;
  PropertySet tested_;
};

}  // namespace parley::sim
