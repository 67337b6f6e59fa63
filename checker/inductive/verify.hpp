// Decides the invariants, theorems, traces and temporal properties of a first-order model. Invariants are proved by
// induction (induction.hpp), with queries to Z3 (solver.hpp, encoding.hpp). Violations come from random runs and
// bounded model checking. infer.hpp searches for the lemmas that a proof lacks, and liveness/ has the temporal proofs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checker/inductive/solver.hpp"
#include "protocols/core/verdict.hpp"

namespace parley::first_order {

struct Options {
  Resources resources = {};
  std::vector<std::string> properties = {};  // to report; empty: all. Every invariant still serves as a lemma
  std::size_t depth = 12;                    // of bounded model checking; 0 also turns off the random runs
  bool certificates = false;
  // For the search for dead transitions, and again for an initial state that is hard to find.
  double vacuity_seconds = 5;
};

struct Certificate {
  std::string name;
  std::string smt2;  // one standalone query, whose answer is unsat
};

struct Finding {
  std::string property;
  Verdict verdict = Verdict::kUnknown;
  std::string note = {};
  double seconds = 0;
  // Confirmed by the evaluator. With kViolated it starts in an initial state; with kUnknown it need not.
  std::optional<Run> counterexample = {};
  std::shared_ptr<const Model> extended = {};  // the counterexample's model, if a liveness proof has added symbols
};

struct Report {
  std::vector<Finding> findings;
  std::vector<Certificate> certificates;
  std::vector<std::string> warnings = {};  // the reader's, and what may make a proof vacuous
};

// Invariants, then theorems and traces, then `fbii` proofs, then liveness: the order of the findings.
std::vector<std::string> property_names(const Model& model);

// Whether the run starts in an initial state and violates the named property. Uses no solver.
bool violates(const Model& model, const std::string& property, const Run& run);

Report verify(const Model& model, const Options& options);

}  // namespace parley::first_order
