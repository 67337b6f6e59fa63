// Up to a planned crash, a run is also one in which that crash never comes. So beside the run's own monitor, which
// does not count the process as correct, each such crash has a monitor and a watch of invariants that trust it so long.
#pragma once

#include <cstdint>
#include <iterator>
#include <list>
#include <span>
#include <variant>

#include "net/sim/step_watch.hpp"

namespace parley::sim {

template <Process P>
class TrustingWatch {
 public:
  using Locals = std::span<const world::LocalState<P>>;

  // `config` must outlive this object. Only a protocol with a plan of faults (faults/mixed.hpp) has anybody to trust.
  TrustingWatch(const typename P::Config& config, const Options& options) {
    if constexpr (requires { P::correct_before(config, 0); })
      for (const std::uint64_t tick : options.trusted_until) judges_.emplace_back(config, options, tick);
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
        if (const auto* emit = std::get_if<Emit<Q>>(&effect)) judge.monitor.observe(self, emit->output);
    }
  }

  // Before the steps of that tick; with kNoLimit, after the run. Returns all that was found broken so far.
  PropertySet reach(std::uint64_t tick, Locals locals) {
    for (auto judge = judges_.begin(); judge != judges_.end();) {
      broken_ = broken_ | judge->monitor.broken();
      const bool is_over = tick >= judge->until_tick;
      if (is_over) broken_ = broken_ | judge->watch.finish(locals);
      judge = is_over ? judges_.erase(judge) : std::next(judge);
    }
    return broken_;
  }

 private:
  struct Judge {
    Judge(const typename P::Config& config, const Options& of_run, std::uint64_t tick)
        : until_tick(tick),
          options(trusting(of_run, P::correct_before(config, tick))),
          monitor(P::problem_before(config, options.correct, tick)),
          watch(config, options) {}

    std::uint64_t until_tick;
    Options options;
    typename P::Problem monitor;
    StepWatch<P> watch;  // refers to `options`
  };

  // What a StepWatch reads of them, without a trace.
  static Options trusting(const Options& of_run, const ProcessSet& correct) {
    Options options;
    options.correct = correct;
    options.judged = of_run.judged;
    options.inspections = of_run.inspections;
    return options;
  }

  std::list<Judge> judges_;
  PropertySet broken_;
};

}  // namespace parley::sim
