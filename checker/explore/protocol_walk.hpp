// A protocol's worlds walked by hand (walk.hpp): what stands behind the numbers of the search, read from the world that
// carries the steps out.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checker/explore/explore.hpp"
#include "checker/explore/walk.hpp"

namespace parley::explore {

template <Process P>
class ProtocolWalk final : public Walk {
 public:
  ProtocolWalk(typename P::Config config, ExploreOptions options)
      : config_(std::move(config)),
        options_(std::move(options)),
        machine_(config_, options_),
        system_(machine_, explore_detail::collapse_options(options_)),
        out_(system_.width()) {}

  // With handlers_return from the first failure on.
  std::span<const PropertyInfo> properties() const override {
    return machine_.has_failed() ? system_.properties() : machine_.properties();
  }

  std::optional<WalkView> at(const Path& path) override {
    if (path.empty()) return beginnings();
    if (!go_to(path)) return std::nullopt;
    WalkView view;
    view.trace = trace_of<P>({}, run_->steps(), options_.byzantine, facts_of<P>(config_).name);
    view.trace.failure = run_->failure();
    if (view.trace.failure) view.trace.violation = kHandlersReturn.name;
    const Judgement now = system_.judge(run_->state());
    view.broken = now.broken;
    view.witnessed = now.witnessed;
    view.unfulfilled = system_.unfulfilled(run_->state());
    view.ending = expand();
    for (std::size_t at = 0; at < records_.size(); ++at) view.steps.push_back(describe(at, now));
    for (std::uint32_t id = 0; id < machine_.processes(); ++id) view.processes.push_back(process(ProcessId{id}));
    return view;
  }

  Followed follow(const world::Trace& trace) override {
    Followed followed;
    followed.path = {find_beginning(trace)};
    bool was_cut = false;  // the crash that follows in the trace is part of that step here
    for (const world::TraceStep& step : trace.steps) {
      const bool by_adversary = options_.byzantine.contains(ProcessId{step.process});
      const bool is_taken = std::exchange(was_cut, step.cut != 0) && step.kind == EventKind::kCrash;
      if (!by_adversary && !is_taken && step.kind != EventKind::kStart) {
        const std::optional<std::uint32_t> ordinal = find_step(followed.path, step);
        if (!ordinal) {
          followed.stopped = "the next step, of p" + std::to_string(step.process) + (step.text.empty() ? "" : ", ") +
                             step.text + ", is none here: a budget under /explore or the values in play exclude it";
          return followed;
        }
        followed.path.push_back(*ordinal);
      }
      ++followed.steps;
    }
    if (const auto ordinal = trace.failure ? find_step(followed.path, trace.failure->step) : std::nullopt)
      followed.path.push_back(*ordinal);
    return followed;
  }

  FoundWay find(const Path& path, std::size_t property, const Limits& limits) override {
    return find_way(system_, path, property, limits);
  }

 private:
  // The choices of the first steps are that of an initial state.
  WalkView beginnings() {
    out_.clear();
    system_.initial(out_);
    WalkView view;
    view.trace = trace_of<P>({}, {}, options_.byzantine, facts_of<P>(config_).name);
    for (std::uint32_t at = 0; at < out_.size(); ++at) {
      WalkStep& step = view.steps.emplace_back();
      step.kind = "start";
      step.text = "all processes start" + first_cuts(at);
      if (system_.beginnings().size() > 1) step.choices = first_choices(at);
    }
    return view;
  }

  std::vector<std::uint64_t> first_choices(std::uint32_t initial) {
    std::vector<std::uint64_t> choices;
    const std::vector<std::uint32_t>& outcomes = system_.beginnings()[initial].outcomes;
    for (std::uint32_t slot = 0; slot < outcomes.size(); ++slot)
      for (const std::uint64_t choice :
           machine_.choices_of(slot, machine_.unborn(slot), machine_.start_input(slot), outcomes[slot]))
        choices.push_back(choice);
    return choices;
  }

  static std::string cut_text(std::uint32_t process, const world::Cut& cut) {
    const std::string where = cut.counts_writes ? "at point " + std::to_string(cut.point) : world::describe_cut(cut);
    return cut == 0 ? "" : " (p" + std::to_string(process) + " crashes " + where + ")";
  }

  std::string cut_text(std::uint32_t slot, std::uint32_t local, std::uint32_t input, std::uint32_t outcome) {
    world::Cut cut;
    if (system_.reaction_at(slot, local, input, outcome).cut != 0)
      machine_.choices_of(slot, local, input, outcome, &cut);
    return cut_text(machine_.identity(slot).value, cut);
  }

  std::string first_cuts(std::uint32_t initial) {
    std::string text;
    const std::vector<std::uint32_t>& outcomes = system_.beginnings()[initial].outcomes;
    for (std::uint32_t slot = 0; slot < outcomes.size(); ++slot)
      text += cut_text(slot, machine_.unborn(slot), machine_.start_input(slot), outcomes[slot]);
    return text;
  }

  std::uint32_t find_beginning(const world::Trace& trace) {
    out_.clear();
    system_.initial(out_);
    std::vector<std::uint64_t> wanted;
    std::string cuts;
    for (std::uint32_t slot = 0; slot < machine_.slots(); ++slot)
      for (const world::TraceStep& step : trace.steps)
        if (step.kind == EventKind::kStart && step.process == machine_.identity(slot).value) {
          wanted.insert(wanted.end(), step.choices.begin(), step.choices.end());
          cuts += cut_text(step.process, step.cut);
        }
    for (std::uint32_t at = 0; at < system_.beginnings().size(); ++at)
      if (first_choices(at) == wanted && first_cuts(at) == cuts) return at;
    return 0;
  }

  // Takes up the run where it stands if `path` goes on from there. False when the path leaves the system.
  bool go_to(const Path& path) {
    if (run_ == nullptr || path.size() < path_.size() || !std::equal(path_.begin(), path_.end(), path.begin())) {
      out_.clear();
      system_.initial(out_);
      if (path[0] >= out_.size()) return false;
      run_ = std::make_unique<Reconstruction<P>>(machine_, system_);
      run_->begin(path[0]);
      path_ = {path[0]};
    }
    while (path_.size() < path.size()) {
      expand();
      if (path[path_.size()] >= out_.size()) return false;
      run_->go(path[path_.size()]);
      path_.push_back(path[path_.size()]);
    }
    return true;
  }

  Ending expand() {
    out_.clear();
    records_.clear();
    return system_.expand_recorded(run_->state(), out_, records_);
  }

  WalkStep describe(std::size_t at, const Judgement& now) {
    const StepRecord& record = records_[at];
    const Input what = machine_.inputs(record.slot)[record.input];
    WalkStep step;
    step.process = machine_.identity(record.slot).value;
    step.kind = kind_of(at, what.kind);
    if (what.kind == EventKind::kDeliver || what.kind == EventKind::kInject) {
      step.from = what.from;
      step.text = to_text(symbolic(machine_.payload(what.content)));
    }
    if (what.kind == EventKind::kTimer) step.text = to_text(symbolic(machine_.timer(what.content)));
    if (what.kind != EventKind::kCrash)
      step.choices = machine_.choices_of(record.slot, run_->state()[record.slot], record.input, record.outcome);
    step.text += cut_text(record.slot, run_->state()[record.slot], record.input, record.outcome);
    const Judgement then = system_.judge(out_[at]);
    step.broken = PropertySet{then.broken.bits & ~now.broken.bits};
    step.witnessed = PropertySet{then.witnessed.bits & ~now.witnessed.bits};
    return step;
  }

  // The same step a second time is the one that leaves the message in flight.
  std::string_view kind_of(std::size_t at, EventKind kind) const {
    const auto same = [&](const StepRecord& other) {
      const StepRecord& one = records_[at];
      return other.slot == one.slot && other.input == one.input && other.outcome == one.outcome;
    };
    const auto here = records_.begin() + static_cast<std::ptrdiff_t>(at);
    if (kind == EventKind::kDeliver && std::any_of(records_.begin(), here, same)) return "repeat";
    return world::name_of(kind);
  }

  WalkProcess process(ProcessId id) {
    WalkProcess process;
    process.id = id.value;
    process.faulty = options_.byzantine.contains(id);
    if (process.faulty) return process;
    const world::LocalState<P>& local = run_->world().local(id);
    process.up = local.up;
    process.state = to_text(symbolic(local.state));
    if (facts_of<P>(config_).has_durable) process.durable = to_text(symbolic(local.durable));
    for (const TimerType<P>& timer : run_->world().armed(id)) process.timers.push_back(to_text(symbolic(timer)));
    for (std::uint32_t from = 0; from < run_->world().size(); ++from)
      for (const auto& payload : run_->world().sent(ProcessId{from}))
        if (payload.addresses(ProcessId{from}, id, config_.n) && !payload.delivered.contains(id))
          process.messages.push_back({from, to_text(symbolic(payload.message))});
    return process;
  }

  // The ordinal of the step after `path` that does what `step` did.
  std::optional<std::uint32_t> find_step(const Path& path, const world::TraceStep& step) {
    check(go_to(path), "a trace is followed along steps of the system");
    expand();
    const bool from_adversary = options_.byzantine.contains(ProcessId{step.from});
    const EventKind kind = step.kind == EventKind::kDeliver && from_adversary ? EventKind::kInject : step.kind;
    for (std::uint32_t at = 0; at < records_.size(); ++at) {
      const Input what = machine_.inputs(records_[at].slot)[records_[at].input];
      if (what.kind != kind || machine_.identity(records_[at].slot).value != step.process) continue;
      const WalkStep found = describe(at, {});
      if (found.text == step.text + cut_text(step.process, step.cut) && found.from.value_or(step.from) == step.from &&
          found.choices == step.choices)
        return at;
    }
    return std::nullopt;
  }

  const typename P::Config config_;
  const ExploreOptions options_;
  ProtocolMachine<P> machine_;
  Collapse system_;
  std::unique_ptr<Reconstruction<P>> run_;  // after path_
  Path path_;
  StateList out_;  // the successors of the run's state, and how they come about
  std::vector<StepRecord> records_;
};

}  // namespace parley::explore
