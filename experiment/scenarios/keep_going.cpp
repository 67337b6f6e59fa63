#include "experiment/scenarios/keep_going.hpp"

#include <fmt/format.h>
#include <set>

#include "experiment/explain/value_table.hpp"
#include "experiment/scenarios/engines.hpp"

namespace parley::cli {
namespace {

constexpr std::uint64_t kMostCampaigns = 24;
constexpr int kMostRepeats = 3;  // of known findings, before their property is left out so that it hides no other

// Two findings are the same if one needs all that the other needs.
class DistinctFindings {
 public:
  // Returns whether it is new. Of two that are the same, the simpler stays.
  bool add(const VerbResult& one) {
    const std::set<std::string> needs = needs_of(one);
    if (std::ranges::any_of(kept_, [&](const VerbResult& old) { return std::ranges::includes(needs, needs_of(old)); }))
      return false;
    const bool is_new =
        std::erase_if(kept_, [&](const VerbResult& old) { return std::ranges::includes(needs_of(old), needs); }) == 0;
    kept_.push_back(one);
    return is_new;
  }

  void move_into(VerbResult& all) {
    all.metrics["findings"] = static_cast<double>(kept_.size());
    for (std::size_t at = 0; at < kept_.size(); ++at) {
      VerbResult& one = kept_[at];
      const world::Trace& trace = one.traces.front().trace;
      rename_finding(fmt::format("attack-{}-{}-counterexample", at + 1, trace.violation), one);
      all.lines.push_back(fmt::format("finding {}: {} steps, with seed {}", at + 1, trace.steps.size(), one.seed));
      for (const std::string& line : one.lines) all.lines.push_back("  " + line);
      std::ranges::move(one.traces, std::back_inserter(all.traces));
      std::ranges::move(one.files, std::back_inserter(all.files));
    }
  }

 private:
  static std::set<std::string> needs_of(const VerbResult& one) {
    const world::Trace& trace = one.traces.front().trace;
    if (trace.failure) return {trace.failure->what, std::string(explain::kind_of(trace.failure->step.text))};
    std::set<std::string> needs{"violation " + trace.violation};
    if (!trace.faulty.empty()) needs.emplace("a faulty process");
    for (const world::TraceStep& step : trace.steps)
      if (std::ranges::count(trace.faulty, step.process) == 0)
        needs.emplace(step.text.empty() ? world::name_of(step.kind) : explain::kind_of(step.text));
    return needs;
  }

  std::vector<VerbResult> kept_;
};

// The latest campaign says most about a property, unless an earlier one violated it.
void add_campaign(const VerbResult& one, VerbResult& all) {
  for (const PropertyVerdict& verdict : one.verdicts) {
    const auto known = std::ranges::find(all.verdicts, verdict.property, &PropertyVerdict::property);
    if (known == all.verdicts.end()) {
      all.verdicts.push_back(verdict);
    } else if (known->verdict != Verdict::kViolated) {
      *known = verdict;
    }
  }
  for (const char* name : {"runs", "steps", "effort"})
    if (one.metrics.contains(name)) all.metrics[name] += one.metrics.at(name);
  if (one.details.contains("scope")) all.details["scope"] = one.details["scope"];
  ++all.metrics["campaigns"];
  all.seconds += one.seconds;
}

// Returns whether anything is left.
bool spend_budget(const VerbResult& one, VerbOptions& verb) {
  if (verb.runs) *verb.runs -= std::min(*verb.runs, static_cast<std::uint64_t>(one.metrics.at("runs")));
  if (verb.effort && one.metrics.contains("effort")) *verb.effort -= one.metrics.at("effort");
  return verb.runs != 0U && verb.effort.value_or(1) > 0 &&
         (verb.ranks != nullptr || verb.stop == nullptr || !verb.stop->load());
}

}  // namespace

VerbResult keep_attacking(Experiment experiment, VerbOptions verb, const OneAttack& attack) {
  if (!verb.runs && !verb.effort && verb.timeout_seconds == 0) verb.effort = kDefaultEffort;
  std::vector<std::string> open = experiment.attacked().front().properties;
  if (open.empty())
    for (const PropertyInfo& property : find_protocol(experiment).properties) open.emplace_back(property.name);
  VerbResult all;
  all.verb = "attack";
  all.file = experiment.file.string();
  all.seed = verb.seed;
  DistinctFindings findings;
  std::map<std::string, int> repeats;
  for (; verb.seed - all.seed < kMostCampaigns && !open.empty(); ++verb.seed) {
    const VerbResult one = attack(experiment, verb);
    add_campaign(one, all);
    if (one.traces.empty()) {
      all.lines = one.lines;
      all.details = one.details;
      break;
    }
    const std::string& property = one.traces.front().trace.violation;
    if (!findings.add(one) && ++repeats[property] == kMostRepeats) {
      std::erase(open, property);
      experiment.properties = experiment.attack.properties = open;
    }
    if (!spend_budget(one, verb)) break;
  }
  findings.move_into(all);
  return all;
}

}  // namespace parley::cli
