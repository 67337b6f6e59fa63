#include "checker/inductive/solver.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "checker/inductive/instantiation.hpp"
#include "checker/smt/limits.hpp"
#include "models/first_order/evaluator.hpp"
#include "models/first_order/fragment.hpp"
#include "support/parallel.hpp"

namespace parley::first_order {
namespace {

constexpr unsigned kMaxDoublings = 5;  // also bounds the memory of a diverging query
constexpr unsigned kMaxSolvers = 8;    // each has a Z3 context, which costs time and memory
constexpr std::size_t kMaxSmallUniverse = 6;

z3::solver make_solver(z3::context& context, std::size_t work, std::uint64_t seed) {
  z3::solver solver(context, z3::solver::simple());
  z3::params parameters(context);
  parameters.set("rlimit", static_cast<unsigned>(work));
  parameters.set("random_seed", static_cast<unsigned>(seed));
  parameters.set("ctrl_c", false);
  solver.set(parameters);
  return solver;
}

// Time on quantified queries is heavy-tailed, so three methods take turns with growing limits and changing seeds.
class Portfolio {
 public:
  Portfolio(z3::context& context, const Model& model, const Query& query, const Resources& resources,
            std::size_t& spent)
      : context_(context),
        model_(model),
        query_(query),
        resources_(resources),
        spent_(spent),
        encoding_(context, model, query.scenario) {}

  // `spare` keeps an empty solver between first attempts: making one costs more than an easy query.
  Answer attempt(unsigned number, std::unique_ptr<z3::solver>& spare) {
    work_ = query_.first_work << std::min(number, kMaxDoublings);
    seed_ = resources_.seed + number;
    std::unique_ptr<z3::solver> fresh;
    std::unique_ptr<z3::solver>& solver = number == 0 ? spare : fresh;
    // Outside the fragment a satisfiable query can use up the whole limit, although a tiny run exists.
    Answer answer = outside_fragment(model_, query_.whole()).empty() ? Answer{} : in_small_universe(2, solver);
    if (answer.satisfiable == Satisfiable::kUnknown) answer = instantiate(query_.bounds, work_, solver);
    if (answer.satisfiable == Satisfiable::kUnknown) answer = in_small_universe(kMaxSmallUniverse, solver);
    if (answer.satisfiable == Satisfiable::kUnknown) answer = ask_z3();
    return answer;
  }

 private:
  Answer instantiate(const Universe& bounds, std::size_t work, std::unique_ptr<z3::solver>& spare) {
    if (!supported_) return {};
    std::unique_ptr<z3::solver> solver = std::move(spare);
    if (!solver) solver = std::make_unique<z3::solver>(make_solver(context_, 4 * work_, seed_));
    solver->push();
    Instantiation instantiation(encoding_, query_, bounds);
    Answer answer = instantiation.solve(*solver, work, resources_);
    supported_ = instantiation.supported();
    spent_ += instantiation.spent();
    if (answer.satisfiable == Satisfiable::kUnknown) return {};
    solver->pop();
    spare = std::move(solver);
    if (answer.satisfiable == Satisfiable::kNo) return answer;
    return answer.run && replay(model_, query_.whole(), *answer.run) == 1 ? answer : Answer{};
  }

  // Z3's own quantifier handling, which also covers arithmetic.
  Answer ask_z3() {
    z3::solver solver = make_solver(context_, supported_ ? work_ / 2 : 4 * work_, seed_);
    solver.add(encoding_.assertions());
    solver.add(encoding_.at_most(query_.bounds));
    z3::expr_vector labels(context_);
    for (const Fact& lemma : query_.lemmas) {
      labels.push_back(lemma_label(context_, labels.size()));
      solver.add(z3::implies(labels.back(), encoding_.encode(lemma)));
    }
    const std::size_t start = work_of(solver);
    const z3::check_result result = solver.check(labels);
    spent_ += work_of(solver) - start;
    if (result == z3::unknown) return {};
    if (result == z3::unsat) return refutation(labelled_core(solver));
    std::optional<Run> run = encoding_.decode(solver.get_model());
    const Value confirmed = run ? replay(model_, query_.whole(), *run) : kUndefined;
    if (confirmed == 0) return {};
    if (confirmed != 1) return {Satisfiable::kYes};
    return {Satisfiable::kYes, std::move(run)};
  }

  Answer refutation(const std::vector<std::size_t>& core) {
    if (!query_.wants_certificate) return {Satisfiable::kNo, {}, core};
    z3::expr_vector assertions = encoding_.at_most(query_.bounds);
    for (const z3::expr assertion : encoding_.assertions()) assertions.push_back(assertion);
    for (const std::size_t lemma : core) assertions.push_back(encoding_.encode(query_.lemmas[lemma]));
    // Without hints and without this option, cvc5 gives up once E-matching finds nothing more.
    return {Satisfiable::kNo, {}, core, "(set-option :full-saturate-quant true)\n" + to_smt2(assertions)};
  }

  // Finds runs on which unbounded instantiation diverges. It proves nothing.
  Answer in_small_universe(std::size_t max_elements, std::unique_ptr<z3::solver>& spare) {
    for (; small_ <= max_elements; ++small_) {
      Universe bounds = uniform_universe(model_, small_);
      for (SortId sort = kFirstDeclaredSort; sort < query_.bounds.size(); ++sort)
        if (query_.bounds[sort] > 0) bounds[sort] = std::min(small_, query_.bounds[sort]);
      Answer answer = instantiate(bounds, work_ / 2, spare);
      if (answer.satisfiable != Satisfiable::kNo) return answer;
    }
    return {};
  }

  z3::context& context_;
  const Model& model_;
  const Query& query_;
  const Resources& resources_;
  std::size_t& spent_;
  Encoding encoding_;
  std::size_t work_ = 0;
  std::uint64_t seed_ = 0;
  std::size_t small_ = 2;
  bool supported_ = true;
};

}  // namespace

Scenario Query::whole() const {
  Scenario result = scenario;
  result.facts.insert(result.facts.end(), lemmas.begin(), lemmas.end());
  return result;
}

struct Solver::Backend {
  explicit Backend(const Limits& limits) : watch(context, limits) {
    z3::set_param("model.compact", false);  // Candidate reads the entries that compaction would merge
  }
  z3::context context;
  std::unique_ptr<z3::solver> spare;
  Watch watch;
};

Solver::Solver(const Model& model, const Resources& resources)
    : model_(model),
      resources_(resources),
      backend_(std::make_unique<Backend>(Limits{resources.deadline, resources.stop})) {}

Solver::~Solver() = default;

Answer Solver::solve(const Query& query) {
  std::optional<Portfolio> portfolio;
  for (unsigned attempt = 0; attempt < query.attempts && !resources_.exhausted(); ++attempt) {
    try {
      if (!portfolio) portfolio.emplace(backend_->context, model_, query, resources_, work_);
      Answer answer = portfolio->attempt(attempt, backend_->spare);
      if (answer.satisfiable != Satisfiable::kUnknown) return answer;
    } catch (const z3::exception&) {
      continue;  // Z3 reports some interrupts and exhausted limits this way
    }
  }
  return {};
}

Run Solver::minimize(Query query, Run run) {
  query.attempts = kQuickAttempts;
  query.bounds = uniform_universe(model_, 0);
  for (SortId sort = kFirstDeclaredSort; sort < run.universe.size(); ++sort) {
    for (std::size_t elements = 1; elements < run.universe[sort]; ++elements) {
      query.bounds[sort] = elements;
      if (Answer answer = solve(query); answer.run) run = std::move(*answer.run);
    }
    query.bounds[sort] = run.universe[sort];
  }
  return run;
}

SolverPool::SolverPool(const Model& model, const Resources& resources)
    : model_(model), resources_(resources), solvers_(std::clamp(resources.threads, 1U, kMaxSolvers)) {}

Solver& SolverPool::solver(std::size_t thread) {
  if (!solvers_[thread]) solvers_[thread] = std::make_unique<Solver>(model_, resources_);
  return *solvers_[thread];
}

void SolverPool::for_each(std::size_t count, const std::function<void(Solver&, std::size_t)>& job) {
  std::atomic<std::size_t> next = 0;
  fork_join(static_cast<unsigned>(std::clamp<std::size_t>(count, 1, solvers_.size())), [&](unsigned thread) {
    for (std::size_t i = next++; i < count; i = next++) job(solver(thread), i);
  });
}

}  // namespace parley::first_order
