#include "explain/explanation.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "explain/code/code.hpp"
#include "explain/foreign_names.hpp"
#include "explain/steps/cycle.hpp"
#include "explain/steps/faults.hpp"
#include "explain/steps/safety.hpp"
#include "explain/steps/source_places.hpp"
#include "explain/steps/waiting.hpp"
#include "modules/tool.hpp"
#include "support/error.hpp"
#include "verbs/explore/plain/explore_plain.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::explain {
namespace {

class Explainer {
 public:
  Explainer(const world::Trace& trace, const std::string& property) : trace_(trace), causality_(trace) {
    result_.property = property;
    result_.configuration = configuration_of(trace);
    result_.faulty = faulty_in(trace);
  }

  // Throws InputError and EnvironmentError, before it changes anything.
  void use_protocol() {
    const Experiment experiment = verbs::experiment_of(trace_, "the trace");
    if (experiment.is_plain) return use_plain_model(*modules::plugin<verbs::PlainPlugin>().walk(experiment));
    const Rerun rerun = rerun_trace(experiment, trace_, result_.property);
    if (!rerun.is_complete) return note_recorded_only("its steps could not all be executed");
    result_.tamperings = rerun.tamperings;
    result_.typed = rerun.typed;
    if (!rerun.property) return;
    const std::size_t index = *rerun.property;
    result_.sentence = rerun.facts->properties[index].formula;
    if (rerun.invariant && rerun.invariant->property == index)
      return explain_states(trace_, causality_, *rerun.invariant, result_);
    if (rerun.invariant) note_invariant(rerun.facts->properties[rerun.invariant->property], *rerun.invariant);
    if (!is_liveness(rerun.facts->properties[index].kind)) {
      explain_outputs(rerun, index, result_);
      return add_parting_timeout();
    }
    is_liveness_ = true;
    result_.cycle = cycle_of_stall(trace_, rerun);
    explain_waiting(trace_, rerun, index, result_);
  }

  bool is_of_progress() const { return is_liveness_; }
  void note_recorded_only(const std::string& why) { why_recorded_only_ = why; }

  Explanation finish() {
    if (result_.property.empty()) return std::move(result_);
    if (trace_.failure && result_.property == kHandlersReturn.name) add_failure(*trace_.failure);
    if (result_.sections.empty()) add_last_outputs();
    if (other_invariant_) result_.sections.push_back(*std::move(other_invariant_));
    if (!result_.cycle && trace_.loop_from) result_.cycle = traces::find_cycle(trace_);
    if (result_.cycle) result_.sections.push_back(describe_cycle(trace_, *result_.cycle, result_.typed.get()));
    std::vector<std::size_t>& keys = result_.key_steps;
    if (keys.empty() && !trace_.steps.empty()) keys.push_back(trace_.steps.size() - 1);
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    // Progress can be blocked by a fault that no waiting process ever hears of.
    const std::vector<bool> past =
        is_liveness_ ? std::vector<bool>(traces::step_count(trace_), true) : causality_.past_of(keys);
    Section faults = describe_faults(trace_, causality_, result_.tamperings, past, result_.typed.get());
    if (!faults.facts.empty()) result_.sections.push_back(std::move(faults));
    if (!why_recorded_only_.empty())
      result_.sections.push_back({"Explained from the recorded texts alone", {{std::nullopt, why_recorded_only_}}});
    use_own_names(trace_, result_);
    add_times();
    return std::move(result_);
  }

 private:
  // An untimed search numbers its steps in place of ticks. A tick of traced nodes is one message delay.
  void add_times() {
    bool is_timed = false;
    for (std::size_t at = 0; at < trace_.steps.size(); ++at) is_timed |= trace_.steps[at].tick != at;
    if (!is_timed || trace_.steps.back().tick == 0 || (trace_.engine != "attack" && trace_.engine != "explore")) return;
    const auto parameter = [&](const char* name) {
      const auto place = "/parameters"_json_pointer / name;
      return trace_.experiment.contains(place) ? trace_.experiment[place] : nlohmann::json();
    };
    const bool has_long_ticks = parameter("traced") == true && parameter("latency").is_number();
    const double tick_seconds = (has_long_ticks ? std::max(parameter("latency").get<double>(), 1.0) : 1) / 1000;
    for (Section& section : result_.sections)
      for (Fact& fact : section.facts) {
        if (!fact.step || *fact.step >= trace_.steps.size()) continue;
        const std::uint64_t tick = trace_.steps[*fact.step].tick;
        fact.text.insert(0, trace_.protocol == foreign::kProtocolName
                                ? fmt::format("at {:.3f} s, ", static_cast<double>(tick) * tick_seconds)
                                : fmt::format("at tick {}, ", tick));
      }
  }

  // The first timeout that leads to the last of the conflicting outputs, and not to the first. It usually begins the
  // view change or election that made the conflict possible.
  void add_parting_timeout() {
    if (result_.key_steps.size() < 2) return;
    const auto [first, last] = std::ranges::minmax(result_.key_steps);
    const std::vector<bool> leads_to_first = causality_.past_of({first});
    const std::vector<bool> leads_to_last = causality_.past_of({last});
    for (std::size_t at = 0; at < last; ++at) {
      const world::TraceStep& step = trace_.steps[at];
      if (step.kind == world::EventKind::kTimer && leads_to_last[at] && !leads_to_first[at] &&
          std::ranges::count(trace_.faulty, step.process) == 0)
        return result_.key_steps.push_back(at);
    }
  }

  // An invariant that breaks on the way is often nearer to the cause than the violation is.
  void note_invariant(const PropertyInfo& invariant, const BrokenInvariant& broken) {
    Explanation of_invariant;
    of_invariant.typed = result_.typed;
    explain_states(trace_, causality_, broken, of_invariant);
    other_invariant_ = Section{fmt::format("Invariant {} ({}) is violated too", invariant.name, invariant.formula),
                               std::move(of_invariant.sections.front().facts)};
  }

  void use_plain_model(const explore::Walk& model) {
    const auto property = std::ranges::find(model.properties(), result_.property, &PropertyInfo::name);
    if (property == model.properties().end() || trace_.steps.empty()) return;
    result_.sentence = property->formula;
    const std::size_t last = trace_.steps.size() - 1;
    if (property->kind == PropertyKind::kAlways) return explain_states(trace_, causality_, {last}, result_);
    result_.sections.push_back({trace_.loop_from ? "The state that recurs" : "The state in which nothing can happen",
                                {{last, "the model reaches", trace_.steps[last].state_text}}});
  }

  void add_failure(const world::FailedStep& failure) {
    const std::size_t at = trace_.steps.size();
    const world::TraceStep& step = failure.step;
    result_.sentence = kHandlersReturn.formula;
    Section section{"The failing handler"};
    if (const std::optional<std::size_t> before = causality_.state_before(at)) {
      traces::ValueTable values(result_.typed.get());
      const traces::ValueId state = values.add_state(trace_.steps[*before].state_text);
      section.facts.push_back(
          {before, fmt::format("p{} reaches", step.process), std::string(values.nodes()[state].text)});
    }
    if (step.kind == world::EventKind::kDeliver || step.kind == world::EventKind::kInject) {
      section.facts.push_back(
          {causality_.sent_at(at), fmt::format("p{} sends p{}", step.from, step.process), step.text});
    } else {
      section.facts.push_back(
          {at, fmt::format("p{} handles the {}", step.process, world::name_of(step.kind)), step.text});
    }
    section.facts.push_back({at, fmt::format("the handler of p{} {}", step.process, failure.what)});
    std::ranges::stable_sort(section.facts, {}, [at](const Fact& fact) { return fact.step.value_or(at); });
    result_.sections.push_back(std::move(section));
    result_.key_steps.push_back(at);
  }

  void add_last_outputs() {
    constexpr std::size_t kMaxOutputs = 4;
    Section section{"The last outputs"};
    for (std::size_t at = trace_.steps.size(); at-- > 0 && section.facts.size() < kMaxOutputs;) {
      const world::TraceStep& step = trace_.steps[at];
      if (std::ranges::count(trace_.faulty, step.process) > 0) continue;
      for (auto text = step.outputs.rbegin(); text != step.outputs.rend() && section.facts.size() < kMaxOutputs; ++text)
        section.facts.insert(section.facts.begin(), {at, fmt::format("p{} outputs", step.process), *text});
    }
    if (!section.facts.empty()) result_.sections.push_back(std::move(section));
  }

  const world::Trace& trace_;
  traces::Causality causality_;
  Explanation result_;
  std::optional<Section> other_invariant_;
  std::string why_recorded_only_;
  bool is_liveness_ = false;
};

}  // namespace

Explanation explain_trace(const world::Trace& trace, const std::string& property) {
  const bool has_faults = trace.experiment.is_object() && trace.experiment.contains("faults");
  if (property.empty() && !has_faults) return explain_recorded(trace, property);
  Explainer explainer(trace, property);
  try {
    explainer.use_protocol();
  } catch (const InputError&) {
    explainer.note_recorded_only(
        "its experiment cannot be run here; a protocol of your own needs --source, and a node --bin");
  } catch (const EnvironmentError& error) {
    explainer.note_recorded_only(error.what());
  }
  Explanation explanation = explainer.finish();
  if (!property.empty()) add_code(trace, explanation);
  add_source_places(trace, explainer.is_of_progress(), explanation);
  return explanation;
}

void add_fields(Section section, std::string_view does, const std::vector<BlockingField>& fields,
                Explanation& explanation) {
  for (const BlockingField& field : fields)
    section.facts.push_back(
        {field.step, fmt::format("p{} {}", field.process, does), "", {{field.path, field.before, field.after}}});
  if (!fields.empty()) explanation.sections.push_back(std::move(section));
}

// Whatever goes wrong here, the finding is still reported.
void add_code(const world::Trace& trace, Explanation& explanation) {
  if (traces::is_of_plain_model(trace) || trace.protocol == foreign::kProtocolName) return;
  try {
    explanation.code = report_code(verbs::experiment_of(trace, "the trace"), trace, explanation);
    add_fields({"Breaking fields (without any one of these changes, an invariant that breaks there holds)"}, "sets",
               explanation.code.breaking, explanation);
    add_fields({"Blocking fields (without any one of these changes, the run makes progress)"},
               "sets, and never changes again,", explanation.code.blocking, explanation);
  } catch (const InputError&) {
    explanation.code.note = "the protocol is not available";
  } catch (const EnvironmentError& error) {
    explanation.code.note = error.what();
  } catch (const modules::BuildInterrupted& error) {
    explanation.code.note = error.what();
  }
}

Explanation explain_recorded(const world::Trace& trace, const std::string& property) {
  return Explainer(trace, property).finish();
}

}  // namespace parley::explain
