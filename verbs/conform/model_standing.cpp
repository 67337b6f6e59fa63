#include "verbs/conform/model_standing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/smt/verify.hpp"
#include "experiment/interrupt.hpp"
#include "support/error.hpp"

namespace parley::verbs {
namespace {

bool promises_progress(const Formula& formula, bool positive = true) {
  if (formula.connective == (positive ? Connective::kEventually : Connective::kAlways)) return true;
  for (std::size_t i = 0; i < formula.children.size(); ++i) {
    const bool flips = formula.connective == Connective::kNot || (formula.connective == Connective::kImplies && i == 0);
    if (promises_progress(formula.children[i], positive != flips)) return true;
  }
  return false;
}

}  // namespace

parley::Deadline standing_deadline() {
  constexpr double kSeconds = 30;
  const std::optional<double> left = experiment::seconds_left();
  return deadline_after(left ? *left / 2 : kSeconds);
}

std::string proof_gap(const std::string& property, Verdict verdict, const std::string& reason) {
  return verdict == Verdict::kViolated ? property + " is violated" : fmt::format("{} ({})", property, reason);
}

ModelStanding prove_safety(const ThresholdAutomaton& automaton, unsigned threads, const std::atomic<bool>& stop) {
  const experiment::StopRelay relay(stop);
  VerifyOptions options{.threads = threads, .end = standing_deadline(), .stop = relay.token()};
  for (const Specification& specification : automaton.specifications)
    if (!promises_progress(specification.formula)) options.specs.push_back(specification.name);
  if (options.specs.empty()) return {automaton.source.file, {kNoSafetyProperty}};
  ModelStanding standing{automaton.source.file};
  try {
    for (const SpecResult& spec : parley::verify(automaton, options))
      if (spec.verdict != Verdict::kHolds) standing.gaps.push_back(proof_gap(spec.spec, spec.verdict, spec.reason));
  } catch (const InputError& refusal) {  // a run can be checked against a model that verify refuses
    standing.gaps.push_back(refusal.expectation());
  }
  return standing;
}

VerbResult with_standing(VerbResult result, const ModelStanding& standing) {
  result.metrics["model_proved"] = standing.gaps.empty() ? 1.0 : 0.0;
  const std::string note = standing.gaps.empty()
                               ? fmt::format("the safety of {} is proved", standing.file)
                               : fmt::format("warning: the model is unproved: {}; see parley verify {}",
                                             fmt::join(standing.gaps, ", "), standing.file);
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.property == "conformance" && verdict.verdict == Verdict::kHolds)
      verdict.note.append(verdict.note.empty() ? "" : "; ").append(note);
  return result;
}

}  // namespace parley::verbs
