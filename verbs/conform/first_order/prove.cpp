#include "verbs/conform/first_order/prove.hpp"

#include <chrono>
#include <fmt/format.h>

#include "checker/inductive/verify.hpp"
#include "models/first_order/reader.hpp"
#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"

namespace parley::verbs {

void add_proof(const Proof& proof, const first_order::Resources& resources, VerbResult& result) {
  const auto begin = std::chrono::steady_clock::now();
  const first_order::Model model = first_order::read_pyv(read_model_text(proof.file), proof.file.string());
  first_order::Options options{resources};
  for (const first_order::Invariant& invariant : model.invariants) options.properties.push_back(invariant.name);
  if (options.properties.empty()) throw InputError(proof.file.string(), "", "expected a safety property, found none");
  PropertyVerdict verdict{proof.file.filename().string(), Verdict::kHolds, 0, proof.scope, "inductive"};
  verdict.strength = Strength::kProved;
  const first_order::Report report = first_order::verify(model, options);
  for (const std::string& warning : report.warnings)
    support::complain(fmt::format("warning: {}: {}", proof.file.string(), warning));
  for (const first_order::Finding& finding : report.findings) {
    if (finding.verdict == Verdict::kHolds || verdict.verdict == Verdict::kViolated) continue;
    verdict.verdict = finding.verdict;
    verdict.note = fmt::format("{}: {}; see parley verify {}", finding.property, finding.note, proof.file.string());
  }
  verdict.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  result.verdicts.push_back(std::move(verdict));
}

}  // namespace parley::verbs
