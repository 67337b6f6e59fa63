#include "explain/steps/safety.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <numeric>
#include <set>

#include "checker/campaign/hosted_usage.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contain.hpp"
#include "support/minimize.hpp"

namespace parley::explain {
namespace {

using Indexes = std::vector<std::size_t>;  // into Rerun::outputs, ascending

// Delta debugging (Zeller and Hildebrandt, IEEE TSE 28, 2002) over the outputs before the violating one. Leaving
// outputs out can break a monitor for a new reason, so a subset counts only if the last output breaks exactly what it
// broke in the run, and the earlier ones break nothing new.
class ConflictSearch {
 public:
  ConflictSearch(const Rerun& rerun, std::size_t last, PropertySet before, PropertySet after)
      : outputs_(rerun.outputs),
        fresh_(rerun.new_monitor(rerun.correct)),
        last_(outputs_[last]),
        before_(before),
        caused_{after.bits & ~before.bits},
        kept_(last) {
    std::iota(kept_.begin(), kept_.end(), 0);
  }

  const Indexes& minimize() {
    std::set<std::uint32_t, std::greater<>> processes;
    std::set<std::size_t> kinds;
    for (const std::size_t index : kept_) {
      processes.insert(outputs_[index].process.value);
      kinds.insert(outputs_[index].output.index());
    }
    for (const std::size_t kind : kinds) drop([&](std::size_t at) { return at_kept(at).output.index() == kind; });
    for (const std::uint32_t id : processes) drop([&](std::size_t at) { return at_kept(at).process.value == id; });
    for (std::size_t before = 0; std::exchange(before, kept_.size()) != kept_.size();)
      remove_chunks(
          [&] { return kept_.size(); },
          [&](std::size_t begin, std::size_t end) { drop([&](std::size_t at) { return begin <= at && at < end; }); });
    return kept_;
  }

  // The output that the last one contradicts: had it repeated that value, it would have broken nothing.
  std::optional<std::size_t> rival() {
    budget_ = kBudget;
    for (std::size_t at = kept_.size(); at-- > 0;) {
      const Erased::Output& value = at_kept(at).output;
      if (value.index() == last_.output.index() && caused_by(kept_, value) == PropertySet{}) return kept_[at];
    }
    return std::nullopt;
  }

  // The output of a faulty process that the last one relies on: had it counted, nothing would have been broken.
  const Emitted* uncounted(const std::vector<Emitted>& faulty) {
    for (const Emitted& candidate : faulty) {
      if (candidate.step > last_.step) break;
      if (caused_by(kept_, last_.output, &candidate) == PropertySet{}) return &candidate;
    }
    return nullptr;
  }

  // Whether the property needs outputs of this kind to break. Others only keep the rest of the monitor content.
  bool needs_kind(std::size_t kind, std::size_t property) {
    bool is_broken = false;
    const auto observe = [&] {
      ErasedProblem monitor = fresh_;
      for (const std::size_t index : kept_)
        if (outputs_[index].output.index() != kind) monitor.observe(outputs_[index].process, outputs_[index].output);
      monitor.observe(last_.process, last_.output);
      is_broken = monitor.broken().contains(property);
    };
    return contain(observe, progress_) || !is_broken;
  }

 private:
  static constexpr std::int64_t kBudget = 4'000'000;  // observations

  const Emitted& at_kept(std::size_t at) const { return outputs_[kept_[at]]; }

  // What `value` breaks in place of the last output, after `earlier` and `extra`. None if `earlier` is no sound
  // history.
  std::optional<PropertySet> caused_by(const Indexes& earlier, const Erased::Output& value,
                                       const Emitted* extra = nullptr) {
    budget_ -= std::ssize(earlier) + 1;
    if (budget_ < 0) return std::nullopt;
    std::optional<PropertySet> caused;
    const auto observe = [&] {
      ErasedProblem monitor = fresh_;
      for (const std::size_t index : earlier) {
        ++progress_;
        monitor.observe(outputs_[index].process, outputs_[index].output);
        if ((monitor.broken() | before_) != before_) return;
      }
      if (extra != nullptr) monitor.observe(extra->process, extra->output);
      monitor.observe(last_.process, value);
      caused = PropertySet{monitor.broken().bits & ~before_.bits};
    };
    // A monitor need not survive a history that no run produces.
    if (const auto failure = contain(observe, progress_); failure && failure->leaves_damage()) budget_ = 0;
    return caused;
  }

  template <class IsDropped>
  bool drop(const IsDropped& is_dropped) {
    if (budget_ <= 0) return false;
    Indexes rest;
    for (std::size_t at = 0; at < kept_.size(); ++at)
      if (!is_dropped(at)) rest.push_back(kept_[at]);
    if (rest.size() == kept_.size() || caused_by(rest, last_.output) != caused_) return false;
    kept_ = std::move(rest);
    return true;
  }

  const std::vector<Emitted>& outputs_;
  ErasedProblem fresh_;
  const Emitted& last_;
  PropertySet before_;
  PropertySet caused_;
  Indexes kept_;
  std::int64_t budget_ = kBudget;
  std::uint32_t progress_ = 0;
};

// A conflict deep in a log needs all entries before it. Of many outputs, the rival and the latest of each kind matter.
Indexes worth_showing(const std::vector<Emitted>& outputs, const Indexes& needed, std::optional<std::size_t> rival,
                      FunctionRef<bool(std::size_t kind)> needs_kind) {
  constexpr std::size_t kMaxShown = 4;
  if (needed.size() <= kMaxShown && !rival) return needed;
  std::set<std::size_t> kinds;
  Indexes shown;
  if (rival) {
    kinds.insert(outputs[*rival].output.index());
    shown.push_back(*rival);
  }
  for (auto index = needed.rbegin(); index != needed.rend() && shown.size() < kMaxShown; ++index) {
    const std::size_t kind = outputs[*index].output.index();
    if (kinds.insert(kind).second && (!rival || needs_kind(kind))) shown.push_back(*index);
  }
  std::ranges::sort(shown);
  return shown;
}

Fact output_fact(const Emitted& emitted) {
  return {emitted.step, fmt::format("p{} outputs", emitted.process.value), emitted.text()};
}

// A monitor may say in its own words what went wrong, in a list of strings named `reasons`. So may its members.
void collect_reasons(reflect::ConstRef monitor, std::vector<std::string>& reasons) {
  if (monitor.type->kind != reflect::Kind::kStruct) return;
  const reflect::Fields fields(monitor);
  for (std::size_t index = 0; index < fields.size(); ++index) {
    const reflect::Type& type = *fields[index].type;
    collect_reasons(fields[index], reasons);
    if (monitor.type->names[index] != "reasons" || type.kind != reflect::Kind::kSequence) continue;
    if (type.parts[0]->kind != reflect::Kind::kString) continue;
    reflect::for_each_part(fields[index],
                           [&](reflect::ConstRef text) { reasons.push_back(reflect::as<std::string>(text)); });
  }
}

// Returns whether it gives any.
bool add_reasons(const ErasedProblem& monitor, Explanation& explanation) {
  std::vector<std::string> reasons;
  collect_reasons(monitor.ref(), reasons);
  Section section{"The harm"};
  for (std::string& reason : reasons) section.facts.push_back({std::nullopt, std::move(reason)});
  if (!reasons.empty()) explanation.sections.push_back(std::move(section));
  return !reasons.empty();
}

// The fields of a hosted monitor end with Parley's own, from `config` on (modules/hosted/schema.cpp).
std::string monitor_text(const ErasedProblem& monitor) {
  const std::string text = to_text(monitor);
  return faults::table_of_hosted_protocol == nullptr ? text : traces::without_fields_from(text, "config");
}

Fact contrast(const Emitted& rival, const Emitted& last, const traces::TypedValues* typed) {
  const std::string first = rival.text();
  const std::string second = last.text();
  traces::ValueTable values(typed);
  const traces::ValueId before = values.add(first);
  return {std::nullopt, fmt::format("steps {} and {} differ in", rival.step, last.step), "",
          values.compare(before, values.add(second), kValueWidth), true};
}

std::string_view field_of(const traces::Difference& difference) {
  return std::string_view(difference.path).substr(0, difference.path.find_first_of(".["));
}

// Where a peer's state differs from that of the process that stepped, in the fields that the step changed if any do.
std::vector<traces::Difference> peer_differences(const std::string& own, const std::string& peer,
                                                 const std::vector<traces::Difference>& changes,
                                                 traces::ValueTable& values) {
  const traces::ValueId before = values.add_state(own);
  const std::vector<traces::Difference> all = values.compare(before, values.add_state(peer), kValueWidth);
  std::vector<traces::Difference> related = all;
  std::erase_if(related, [&](const traces::Difference& one) {
    return std::ranges::count(changes, field_of(one), field_of) == 0;
  });
  return related.empty() ? all : related;
}

std::string own_state(const world::TraceStep& step, traces::ValueTable& values) {
  const traces::ValueId id = values.add_state(step.state_text);
  return std::string(values.nodes()[id].text);
}

}  // namespace

void explain_outputs(const Rerun& rerun, std::size_t property, Explanation& explanation) {
  const std::vector<Emitted>& outputs = rerun.outputs;
  ErasedProblem monitor = rerun.new_monitor(rerun.correct);
  PropertySet before;
  std::size_t seen = 0;
  for (; seen < outputs.size() && !monitor.broken().contains(property); ++seen) {
    before = monitor.broken();
    monitor.observe(outputs[seen].process, outputs[seen].output);
  }
  if (seen == 0 || !monitor.broken().contains(property)) return;
  const bool has_reasons = add_reasons(monitor, explanation);
  const Emitted& last = outputs[seen - 1];
  ConflictSearch search(rerun, seen - 1, before, monitor.broken());
  const Indexes needed = search.minimize();
  const std::optional<std::size_t> rival = search.rival();
  const Indexes shown =
      worth_showing(outputs, needed, rival, [&](std::size_t kind) { return search.needs_kind(kind, property); });

  Section section{needed.empty() ? "The violating output" : "The conflicting outputs"};
  for (const std::size_t index : shown) section.facts.push_back(output_fact(outputs[index]));
  section.facts.push_back(output_fact(last));
  for (const std::size_t index : shown) explanation.key_steps.push_back(outputs[index].step);
  explanation.key_steps.push_back(last.step);
  if (rival) section.facts.push_back(contrast(outputs[*rival], last, rerun.typed.get()));
  if (shown.size() < needed.size())
    section.facts.push_back(
        {std::nullopt, fmt::format("earlier outputs that lead up to these: {}", needed.size() - shown.size())});
  const Emitted* uncounted = rival ? nullptr : search.uncounted(rerun.faulty_outputs);
  if (uncounted != nullptr) {
    section.facts.push_back(
        {uncounted->step,
         fmt::format("missing from correct processes, though faulty p{} outputs it:", uncounted->process.value),
         uncounted->text()});
    explanation.key_steps.push_back(uncounted->step);
  }
  // One output can conflict only with what the monitor was told of the instance, or with the lack of other outputs.
  if (needed.empty() && uncounted == nullptr && !has_reasons)
    section.facts.push_back({std::nullopt, "the monitor starts as", monitor_text(rerun.new_monitor(rerun.correct))});
  explanation.sections.push_back(std::move(section));
}

void explain_states(const world::Trace& trace, const traces::Causality& causality, const BrokenInvariant& broken,
                    Explanation& explanation) {
  const world::TraceStep& step = trace.steps[broken.step];
  if (!broken.signatures.empty()) {
    Section& conflict = explanation.sections.emplace_back(Section{"The conflicting signatures"});
    for (const auto& [at, value] : broken.signatures) {
      conflict.facts.push_back({at, fmt::format("p{} sends", step.process), value});
      explanation.key_steps.push_back(at);
    }
    return;
  }
  traces::ValueTable values(explanation.typed.get());
  const std::vector<traces::Difference> changes = causality.state_changes(broken.step, values, kValueWidth);
  Section section{broken.peers.empty() ? "The violating state" : "The conflicting states"};
  const std::string who = traces::is_of_plain_model(trace) ? "the model" : fmt::format("p{}", step.process);
  section.facts.push_back({broken.step, who + " reaches", own_state(step, values)});
  if (!changes.empty()) section.facts.push_back({std::nullopt, "that step changes", "", changes});
  if (!broken.durable.empty()) section.facts.push_back({std::nullopt, "its durable state is", broken.durable});
  explanation.key_steps.push_back(broken.step);
  for (const std::uint32_t peer : broken.peers) {
    std::size_t at = broken.step;
    while (at > 0 && trace.steps[at].process != peer) --at;
    section.facts.push_back({at, fmt::format("p{} reaches", peer), own_state(trace.steps[at], values)});
    auto differences = peer_differences(step.state_text, trace.steps[at].state_text, changes, values);
    if (!differences.empty())
      section.facts.push_back(
          {std::nullopt, fmt::format("p{} and p{} differ in", step.process, peer), "", std::move(differences), true});
    explanation.key_steps.push_back(at);
  }
  explanation.sections.push_back(std::move(section));
}

}  // namespace parley::explain
