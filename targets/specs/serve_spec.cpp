// `explore --serve` on a specification.
#include "checker/explore/walk.hpp"
#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/explicit/spec_system.hpp"
#include "support/error.hpp"
#include "targets/core/walk/serve.hpp"
#include "targets/specs/run_views.hpp"
#include "targets/specs/spec_job.hpp"

namespace parley::targets {
namespace {

class SpecWalk final : public explore::Walk {
 public:
  explicit SpecWalk(SpecJob& job) : job_(job), workshop_(job.workshop), system_(job.workshop, false, true) {
    constexpr std::size_t kMostShown = 32;
    for (const finite::Property& property : job.problem.properties)
      if (properties_.size() < kMostShown)
        properties_.push_back(
            {property.name, PropertyKind::kAlways, "its safety part, in this state and the steps from it"});
    guarded([&] { system_.begin(); });
  }

  std::span<const PropertyInfo> properties() const override { return properties_; }

  std::optional<explore::WalkView> at(const explore::Path& path) override {
    std::optional<explore::WalkView> view;
    guarded([&] {
      if (const auto run = system_.follow(path)) view = view_of(path, *run);
    });
    return view;
  }

  explore::Followed follow(const world::Trace& trace) override {
    explore::Path path;
    for (const world::TraceStep& step : trace.steps)
      path.push_back(step.choices.empty() ? UINT32_MAX : static_cast<std::uint32_t>(step.choices[0]));
    if (!at(path)) return {{}, 0, "this is no run of the specification"};
    return {path, path.size(), ""};
  }

  explore::FoundWay find(const explore::Path& path, std::size_t property, const explore::Limits& limits) override {
    focus(property);
    return find_way(system_, path, 0, limits);
  }

 private:
  void guarded(FunctionRef<void()> work) const {
    if (const std::string why = finite::obstacle_of(work); !why.empty())
      throw InputError(job_.command.files[0].string(), "", why);
  }

  // All other flaws count as known.
  void focus(std::size_t property) {
    const finite::Counterexample some;
    workshop_.result.undefined_step = some;
    for (auto& known : workshop_.result.properties) known.violation = known.undefined = some;
    workshop_.result.properties[property].violation.reset();
  }

  PropertySet broken_in(const finite::Row& state) {
    PropertySet broken;
    for (std::size_t property = 0; property < properties_.size(); ++property)
      if (focus(property); system_.diagnose(state)) broken.insert(property);
    return broken;
  }

  explore::WalkView view_of(explore::Path path, const std::vector<finite::Row>& run) {
    constexpr std::size_t kMostSteps = 1000;
    explore::WalkView view;
    view.trace.protocol = job_.command.files[0].stem();
    view.trace.engine = "explore";
    const std::vector<finite::Step> steps = workshop_.confirmed(run);
    for (std::size_t step = 0; step < steps.size(); ++step) {
      world::TraceStep& line = view.trace.steps.emplace_back();
      line.tick = step;
      line.text = step_title(job_.spec, steps, step);
      line.state_text = state_text(job_.spec, steps[step].state);
      line.choices = {path[step]};
    }
    if (!run.empty()) view.broken = broken_in(run.back());
    for (path.push_back(0); const auto longer = system_.follow(path); ++path.back()) {
      if (path.back() == kMostSteps) throw finite::Exhausted("cannot show a choice among more than 1,000 states");
      const std::vector<finite::Step> all = workshop_.confirmed(*longer);
      explore::WalkStep& step = view.steps.emplace_back();
      step.kind = "step";
      step.text = run.empty() ? state_text(job_.spec, all[0].state) : step_title(job_.spec, all, run.size());
      step.broken = {broken_in(longer->back()).bits & ~view.broken.bits};
    }
    if (view.steps.empty()) view.ending = explore::Ending::kEnd;
    return view;
  }

  SpecJob& job_;
  finite::Workshop& workshop_;
  finite::SpecSystem system_;
  std::vector<PropertyInfo> properties_;
};

}  // namespace

VerbOutcome serve_spec(const VerbCall& call) {
  SpecJob job(call);
  Experiment shown;
  shown.file = job.command.files[0];
  shown.is_plain = true;
  shown.protocol = shown.file.stem();
  shown.document = {{"description", job.report.instance}};
  const finite::Turn turn(job.workshop);
  return modules::plugin<WalkPlugin>().of_states(call, shown, std::make_unique<SpecWalk>(job), nullptr);
}

}  // namespace parley::targets
