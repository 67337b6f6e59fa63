#include "checker/symbolic/verify.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <span>

#include "models/finite/notation.hpp"
#include "support/error.hpp"

namespace parley::finite {
namespace {

std::string steps_text(std::size_t steps) {
  return fmt::format("{} step{}", steps, steps == 1 ? "" : "s");
}

std::string moment_of(const std::vector<Step>& run) {
  if (run.size() < 2) return run.empty() ? "in the initial predicate" : "in an initial state";
  return fmt::format("after {}, the last by {}", steps_text(run.size() - 1), run.back().action);
}

std::string name_of(const Lemma& lemma) {
  return fmt::format("{} ({})", lemma.name, lemma.formula->place.text());
}

bool is_assertion(const Counterexample& example) {
  return example.undefined->number != 0;
}

std::string undefined_text(const Counterexample& example) {
  return (is_assertion(example) ? "" : "an undefined term at ") + example.undefined->text;
}

// What no property holds beside: an undefined term in it or in a step.
const Counterexample* doubt_about(const SearchResult& result, std::size_t property) {
  if (result.undefined_step) return &*result.undefined_step;
  return result.properties[property].undefined ? &*result.properties[property].undefined : nullptr;
}

class Verification {
 public:
  Verification(Spec& spec, const Problem& problem, const SearchOptions& options, Budget& budget)
      : spec_(spec), problem_(problem), options_(options), budget_(budget) {}

  Report run() && {
    report_.warnings = problem_.notes;
    report_.warnings.insert(report_.warnings.end(), spec_.warnings.begin(), spec_.warnings.end());
    check_assumptions();
    describe_instance();
    const SearchResult runs = search_runs(spec_, problem_, options_, budget_);
    report_.steps = std::max<std::size_t>(runs.states, 1) - 1;
    for (std::size_t at = 0; at < problem_.properties.size(); ++at)
      report_.findings.push_back(bounded_finding(runs, at));
    account(runs, problem_.inductive != nullptr ? ""
                  : runs.is_exhaustive          ? "in any run"
                                                : "within " + steps_text(report_.steps));
    if (problem_.inductive != nullptr) prove();
    for (std::size_t at = 0; at < problem_.properties.size(); ++at)
      qualify(problem_.properties[at], report_.findings[at]);
    if (const auto& failed = runs.undefined_step; failed && is_assertion(*failed))
      report_.findings.push_back({"assertions", Verdict::kViolated,
                                  undefined_text(*failed) + " " + moment_of(failed->run), "bounded", failed->run});
    if (has_used_order_) report_.instance += "; a choice or fold takes the least element first";
    if (spec_.no_payload != nullptr) report_.instance += "; VariantGetUnsafe gives a model value for another tag";
    return std::move(report_);
  }

 private:
  Value try_value(Expr expr) try {
    return Interpreter(spec_, budget_).value(expr);
  } catch (const std::runtime_error& error) {
    return spec_.values.undefined(error.what(), false);
  }

  // Quint's own tools ignore assumptions, so its models break them on purpose.
  void check_assumptions() {
    for (Expr assumption : problem_.assumptions) {
      Value truth = try_value(assumption);
      if (truth == spec_.values.boolean(true)) continue;
      const bool is_false = truth->kind != Kind::kUndefined || truth->number != 0;
      if (is_false && !spec_.is_quint) assumption->place.refuse("expected constants that meet this assumption");
      report_.warnings.push_back(fmt::format("the assumption at {} is {}", assumption->place.text(),
                                             is_false ? "false" : "not checked: " + truth->text));
    }
  }

  void describe_instance() {
    constexpr std::size_t kLongestValue = 60;
    report_.instance = problem_.behavior;
    const char* separator = "; ";
    for (const auto& [name, expr] : problem_.constants) {
      const bool is_range = bare(expr)->op == Op::kRange;
      Value value = try_value(is_range ? bare(expr)->args[0] : expr);
      std::string text = to_text(spec_, value);
      if (text == name || value->kind == Kind::kUndefined) continue;
      if (is_range) text += ".." + to_text(spec_, try_value(bare(expr)->args[1]));
      if (text.size() > kLongestValue && !value->keys.empty()) text = fmt::format("({} elements)", value->keys.size());
      report_.instance += fmt::format("{}{} = {}", std::exchange(separator, ", "), name, text);
    }
  }

  Finding bounded_finding(const SearchResult& runs, std::size_t at) const {
    Finding finding{problem_.properties[at].name};
    if (const auto& violation = runs.properties[at].violation) {
      const bool is_deadlock = violation->lemma->when == Lemma::When::kWithinConstraints;
      finding.verdict = Verdict::kViolated;
      finding.run = violation->run;
      finding.note =
          (is_deadlock ? "no step is possible " : name_of(*violation->lemma) + " is false ") + moment_of(finding.run);
    } else if (const Counterexample* doubt = doubt_about(runs, at)) {
      if (doubt->lemma != nullptr && is_assertion(*doubt)) finding.verdict = Verdict::kViolated;
      finding.run = doubt->run;
      finding.note = undefined_text(*doubt) + ", " + moment_of(finding.run);
    } else if (!runs.cut_short.empty()) {
      finding.note =
          (runs.states > 0 ? "no violation up to " + steps_text(report_.steps) + "; then " : "") + runs.cut_short;
    } else if (runs.states == 0) {
      finding.note = "no state satisfies the initial predicate";
    } else if (runs.is_exhaustive) {
      return {finding.property, Verdict::kHolds,
              "in all runs of this instance, which end within " + steps_text(report_.steps), "exhaustive"};
    } else {
      return {finding.property, Verdict::kHolds,
              "only up to " + steps_text(report_.steps) + " of this instance; this is no proof"};
    }
    return finding;
  }

  void qualify(const Property& property, Finding& finding) const {
    const auto is_initial = [](const Lemma& lemma) { return lemma.when == Lemma::When::kInitially; };
    if (finding.verdict == Verdict::kHolds && std::ranges::all_of(property.lemmas, is_initial))
      finding.note = "in the initial states, which is all that it says without []; an invariant goes after --inv";
    if (finding.verdict == Verdict::kHolds && !spec_.cut_sets.empty())
      finding.note += fmt::format("; but only for the given part of {}", fmt::join(spec_.cut_sets, " and "));
    if (property.unchecked.empty() || finding.verdict == Verdict::kViolated) return;
    const std::string rest = finding.verdict == Verdict::kHolds ? "; the rest holds " : "; for the rest, ";
    finding.note = property.unchecked + (property.lemmas.empty() ? "" : rest + finding.note);
    finding.verdict = Verdict::kUnknown;
  }

  // Without `where`, the actions that were not taken say nothing.
  void account(const SearchResult& result, const std::string& where) {
    report_.gates += result.gates;
    has_used_order_ = has_used_order_ || result.has_used_order;
    const bool holds = std::ranges::count(report_.findings, Verdict::kHolds, &Finding::verdict) > 0;
    if (where.empty() || !holds || (result.states < 2 && !result.is_exhaustive)) return;
    for (const bool is_sure : {true, false}) {
      std::vector<std::string> names;
      for (const auto& [name, is_never_taken] : result.actions_not_seen)
        if (is_never_taken == is_sure) names.push_back(name);
      if (!names.empty())
        report_.warnings.push_back(
            fmt::format("{}never enabled {}: {}", is_sure ? "" : "perhaps ", where, fmt::join(names, ", ")));
    }
  }

  // One step from all states of the first property must keep it, and those states must have the other properties.
  Problem inductive_step() const {
    Problem step = problem_;
    step.init = problem_.inductive;
    for (Property& property : std::span(step.properties).subspan(1)) {
      std::erase_if(property.lemmas, [](const Lemma& lemma) { return lemma.when == Lemma::When::kInitially; });
      for (Lemma& lemma : property.lemmas)
        if (lemma.when == Lemma::When::kEveryState) lemma.when = Lemma::When::kInitially;
    }
    return step;
  }

  void prove() {
    const Problem step = inductive_step();
    const Finding& invariant = report_.findings[0];
    SearchResult result;
    if (invariant.verdict == Verdict::kHolds) result = search_runs(spec_, step, {1, options_.threads}, budget_);
    for (std::size_t at = 0; at < step.properties.size(); ++at) {
      Finding& finding = report_.findings[at];
      if (finding.verdict != Verdict::kHolds) continue;
      finding = {finding.property, Verdict::kUnknown, "", "induction"};
      if (at > 0 && invariant.verdict != Verdict::kHolds) {
        finding.note = fmt::format("it rests on {}, which is not proved", invariant.property);
      } else if (const auto& violation = result.properties[at].violation) {
        finding.run = violation->run;
        finding.note =
            at == 0 ? fmt::format("not inductive: {} breaks {}", finding.run.back().action, name_of(*violation->lemma))
                    : fmt::format("{} does not imply {}", invariant.property, name_of(*violation->lemma));
        finding.note += "; the state shown may be unreachable";
      } else if (const Counterexample* doubt = doubt_about(result, at)) {
        finding.run = doubt->run;
        finding.note = fmt::format("starting from {}, {}", invariant.property, undefined_text(*doubt));
      } else if (!result.cut_short.empty()) {
        finding.note = result.cut_short;
      } else {
        finding.verdict = Verdict::kHolds;
        finding.note =
            "in all runs of this instance: " + (at == 0 ? "it is inductive" : invariant.property + " implies it");
      }
    }
    account(result, "in a state of " + invariant.property);
  }

  Spec& spec_;
  const Problem& problem_;
  SearchOptions options_;
  Budget& budget_;
  Report report_;
  bool has_used_order_ = false;
};

}  // namespace

Report verify(Spec& spec, const Problem& problem, const SearchOptions& options, Budget& budget) {
  return Verification(spec, problem, options, budget).run();
}

}  // namespace parley::finite
