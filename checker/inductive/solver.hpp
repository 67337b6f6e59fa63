// Decides whether a scenario has a run, with Z3.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "checker/smt/deadline.hpp"
#include "models/first_order/run.hpp"

namespace parley::first_order {

struct Resources {
  Deadline deadline = Deadline::max();
  std::stop_token stop = {};
  unsigned threads = 1;
  std::uint64_t seed = 1;

  bool exhausted() const { return stop.stop_requested() || Deadline::clock::now() >= deadline; }
};

// Effort is counted in attempts with growing limits on counted work, so it does not depend on the load.
inline constexpr unsigned kQuickAttempts = 1;
inline constexpr unsigned kAllAttempts = 7;

struct Query {
  Scenario scenario;
  std::vector<Fact> lemmas = {};  // more facts over one state each, of which a proof probably needs few
  Universe bounds = {};           // the most elements by sort; 0 or missing: any number
  unsigned attempts = kAllAttempts;
  bool wants_core = false;
  bool wants_certificate = false;
  std::size_t first_work = 800'000;  // doubles with each attempt; the same in all queries to one Solver

  // The scenario with all lemmas among its facts.
  Scenario whole() const;
};

enum class Satisfiable { kYes, kNo, kUnknown };

struct Answer {
  Satisfiable satisfiable = Satisfiable::kUnknown;
  std::optional<Run> run = {};         // with kYes, if the evaluator could confirm it
  std::vector<std::size_t> core = {};  // with kNo: lemmas that suffice; may be all, unless wants_core
  std::string certificate = {};        // with kNo, if wanted: an unsatisfiable SMT-LIB 2 query with only those lemmas
};

// For one thread at a time.
class Solver {
 public:
  Solver(const Model& model, const Resources& resources);
  ~Solver();

  Answer solve(const Query& query);
  // A run of the query in which each sort in turn is as small as kQuickAttempts can make it.
  Run minimize(Query query, Run run);
  // The counted work of all queries so far.
  std::size_t work() const { return work_; }

 private:
  struct Backend;
  const Model& model_;
  Resources resources_;
  std::unique_ptr<Backend> backend_;
  std::size_t work_ = 0;
};

// One solver per thread, created on first use.
class SolverPool {
 public:
  SolverPool(const Model& model, const Resources& resources);

  Solver& solver(std::size_t thread = 0);
  // Calls job(solver, i) for each i below count, in parallel. Rethrows a job's exception.
  void for_each(std::size_t count, const std::function<void(Solver&, std::size_t)>& job);

 private:
  const Model& model_;
  Resources resources_;
  std::vector<std::unique_ptr<Solver>> solvers_;
};

}  // namespace parley::first_order
