// Bounded model checking: all runs of a specification, one more step at a time. encoder.hpp turns expressions into a
// circuit, solver.hpp asks CaDiCaL about it, and interpreter.hpp confirms each run that is found on plain values.
// verify.hpp gives the verdicts.
//
// A state is a term for each variable: a value whose parts depend on wires of one circuit. Each step encodes the action
// on the terms of the step before, with new inputs for its choices, so no types or bounds need be declared. The solver
// is then asked for each lemma whether it can be false or undefined, and the Interpreter confirms any run that it
// finds.
#pragma once

#include "checker/finite/symbolic/interpreter.hpp"
#include "models/finite/problem.hpp"

namespace parley::finite {

inline constexpr std::size_t kUsualSteps = 10;  // as in Apalache

// A run that shows something. The interpreter has confirmed each step of it.
struct Counterexample {
  std::vector<Step> run;
  const Lemma* lemma = nullptr;  // null if it concerns the next step
  Value undefined = nullptr;     // null if the lemma is false
  Expr temporal = nullptr;       // in place of a lemma: it is false if the steps after `loop` repeat for ever
  std::size_t loop = 0;
  bool is_shortest = true;
  bool is_final = false;  // `temporal` is false after the run, whatever follows; its loop only stutters
};

struct SearchResult {
  struct OfProperty {
    std::optional<Counterexample> violation;
    std::optional<Counterexample> undefined;
    std::optional<std::string> temporal_gap;  // of a search for loops: what it left open, if anything
    bool is_vacuous = false;                  // its temporal conjuncts are true by their form, of any run
  };

  struct Conclusion {
    Value truth = nullptr;
    Expr part = nullptr;  // that decides it
  };

  std::vector<OfProperty> properties;
  std::map<std::string, Conclusion> conclusions;  // of the postconditions that could be evaluated
  std::optional<Counterexample> undefined_step;   // the search goes on with the other steps
  std::size_t states = 0;                         // all runs with at most so many states were checked
  bool is_exhaustive = false;                     // and longer ones reach nothing new
  std::string cut_short;                          // why the search ended early
  std::map<std::string, bool> actions_not_seen;   // true: no run takes it; false: none was found
  bool has_used_order = false;
  bool has_unseen_part = false;  // other processes, or one before a checkpoint, have visited some of the states
  std::size_t gates = 0;
  std::uint64_t distinct = 0;  // states, if they were visited one by one
  std::uint64_t sampled = 0;   // runs, if nothing else was checked
  std::size_t longest = 0;     // of those, in states
  bool may_be_stuck = false;   // one of them may have ended in a deadlock
  Expr open_choice = nullptr;
  std::map<std::pair<std::string_view, std::uint32_t>, Value> missed_keys;  // of an EXCEPT, by file and line
  std::map<std::string, double> metrics;
};

struct SearchOptions {
  std::size_t steps = 0;
  unsigned threads = 1;
};

// Throws InputError for what cannot be encoded, unless a violation was found before.
SearchResult search_runs(Spec& spec, const Problem& problem, const SearchOptions& options, Budget& budget);

}  // namespace parley::finite
