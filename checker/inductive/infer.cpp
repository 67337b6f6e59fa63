#include "checker/inductive/infer.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checker/inductive/cube_search.hpp"
#include "checker/inductive/induction.hpp"
#include "checker/inductive/step_solver.hpp"
#include "models/first_order/formula_text.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kFirstCost = 10;
constexpr std::size_t kLastCost = 26;
constexpr std::size_t kMaxWalks = 8;  // for one counterexample
constexpr std::size_t kFirstWalkWork = 125'000;
constexpr std::size_t kWalkShare = 16;  // at least one part in so many of all work
constexpr std::size_t kKeptStride = 6;  // of the batches of a walk that refute nothing
constexpr std::size_t kSampledElements = 4;
constexpr std::size_t kFailuresPerRefutation = 3;
constexpr std::size_t kFirstRefutationDepth = 5;
constexpr std::size_t kMaxRefutationDepth = 10;
constexpr std::size_t kRefutationWork = 20'000'000;
constexpr std::size_t kRefutationShare = 3;  // at most one part in so many of all work
constexpr std::size_t kMaxSamples = 1000;
constexpr std::size_t kMaxSampleBytes = std::size_t{160} << 20;
constexpr std::size_t kMaxElements = 16;  // in a sort of a counterexample
constexpr std::size_t kMaxPredicateEntries = 50'000;

enum class Progress { kSearching, kProved, kViolated, kStuck };

// Strengthens the goals within one dialect. Each counterexample to induction is excluded by a cheapest lemma that holds
// in all samples. If there is none within the cost bound, no invariant of such lemmas excludes it, so its successors
// become samples. If those violate a goal, they are forgotten and the bound rises.
class Strengthening {
 public:
  Strengthening(const Model& model, const std::vector<Predicate>& predicates, Dialect dialect,
                const Resources& resources)
      : original_(model),
        model_(model),
        goals_(model.invariants.size()),
        resources_(resources),
        separation_{predicates, dialect, kFirstCost, [this](const Cube& cube) { return acceptable(cube); }},
        walker_(model, resources.seed),
        solver_(model_, resources) {
    while (obligations_.size() < goals_) add_obligations();
  }

  std::size_t work() const { return work_ + refutation_work_ + walker_.work() + solver_.work(); }

  // Works on one obligation.
  Progress advance() {
    Obligation* const obligation = next_obligation();
    if (obligation == nullptr) return Progress::kProved;
    discharge(*obligation);
    if (obligation->answer.satisfiable == Satisfiable::kNo) return Progress::kSearching;
    const std::optional<Run> run = obligation->answer.run;
    if (!run || too_large(run->universe)) return abandon(obligation->invariant);
    return learn(obligation->invariant, *run);
  }

  std::string text() const {
    std::string text;
    for (const std::size_t lemma : needed_)
      if (lemma >= goals_) text += "invariant " + to_pyv(model_, model_.invariants[lemma].formula) + "\n";
    return text;
  }

 private:
  void add_obligations() {
    const std::size_t lemma = obligations_.size();
    obligations_.push_back({Obligation{lemma}});
    for (std::size_t transition = 0; transition < model_.declared_transitions(); ++transition)
      if (affects(model_.transitions[transition], model_.invariants[lemma].formula))
        obligations_.back().push_back({lemma, transition});
  }

  bool dropped(std::size_t lemma) const { return obligations_[lemma].empty(); }

  // Only lemmas that the goals' proofs use need a proof. Breadth first, so a low bound fails early.
  Obligation* next_obligation() {
    needed_.clear();
    while (needed_.size() < goals_) needed_.push_back(needed_.size());
    for (std::size_t visited = 0; visited < needed_.size();) {
      for (Obligation& obligation : obligations_[needed_[visited++]]) {
        if (obligation.answer.satisfiable != Satisfiable::kNo) return &obligation;
        for (const std::size_t lemma : obligation.assumed) {
          if (dropped(lemma)) return &obligation;
          if (std::ranges::count(needed_, lemma) == 0) needed_.push_back(lemma);
        }
      }
    }
    return nullptr;
  }

  void discharge(Obligation& obligation) {
    obligation.assumed.clear();
    for (std::size_t lemma = 0; obligation.transition && lemma < obligations_.size(); ++lemma)
      if (lemma != obligation.invariant && !dropped(lemma)) obligation.assumed.push_back(lemma);
    Answer& answer = obligation.answer;
    answer = solver_.solve(query_of(model_, obligation));
    for (std::size_t& lemma : answer.core) lemma = obligation.assumed[lemma];
    obligation.assumed = answer.core;
  }

  bool too_large(const Universe& universe) const {
    return std::ranges::max(universe) > kMaxElements ||
           std::ranges::any_of(separation_.predicates, [&](const Predicate& predicate) {
             return table_size(universe, predicate.domain) > kMaxPredicateEntries;
           });
  }

  bool acceptable(const Cube& cube) {
    return abandoned_.empty() ||
           !abandoned_.contains(to_pyv(model_, lemma_against(cube, separation_.predicates, model_)));
  }

  // The solver failed on this lemma. For a goal, the largest lemma takes the blame.
  Progress abandon(std::size_t lemma) {
    const auto size = [&](std::size_t i) { return i < goals_ || dropped(i) ? 0 : model_.invariants[i].formula->size; };
    if (lemma < goals_)
      for (std::size_t other = goals_; other < obligations_.size(); ++other)
        if (size(other) > size(lemma)) lemma = other;
    if (lemma < goals_) return Progress::kStuck;
    abandoned_.insert(to_pyv(model_, model_.invariants[lemma].formula));
    obligations_[lemma].clear();
    return Progress::kSearching;
  }

  // Drops the lemmas that the states violate. False, and without effect, if they violate a goal.
  bool observe(std::vector<Batch> batches, bool reachable) {
    std::list<Evidence> fresh;
    for (Batch& batch : batches) fresh.push_front({{original_, separation_.predicates, std::move(batch)}, reachable});
    for (const Evidence& item : fresh) {
      for (const Invariant& goal : original_.invariants)
        if (item.sample.violates(goal.formula)) return false;
      if (reachable) break;  // a real violation only saves time, so the last batch will do
    }
    while (!fresh.empty()) {
      bool useful = ++batches_ % kKeptStride == 0 || batches.size() == 1;
      for (std::size_t lemma = goals_; lemma < obligations_.size(); ++lemma) {
        if (dropped(lemma) || !matchers_[lemma - goals_].match(fresh.front().sample, work_)) continue;
        obligations_[lemma].clear();
        useful = true;
      }
      if (useful)
        evidence_.splice(evidence_.begin(), fresh, fresh.begin());
      else
        fresh.pop_front();
    }
    std::size_t bytes = 0;
    std::size_t count = 0;
    evidence_.remove_if([&](const Evidence& item) {
      bytes += item.sample.bytes();
      return ++count > kMaxSamples || bytes > kMaxSampleBytes;
    });
    return true;
  }

  bool sample_around(const Run& run) {
    std::size_t left = kMaxWalks;
    do {
      if (!observe(walker_.anywhere(kSampledElements - ++walks_ % 2), true)) return false;
    } while (--left > 0 && walker_.work() < kFirstWalkWork + work() / kWalkShare && !resources_.exhausted());
    if (run.steps.empty()) return observe(walker_.onwards(run.universe, run.states[0]), true);
    return observe(walker_.towards(run.universe, run.states[0]), true);
  }

  // A lemma that keeps failing may be false in a state that random runs seldom reach.
  std::optional<Run> refutation(std::size_t lemma) {
    const std::size_t failures = ++failures_[lemma];
    if (lemma < goals_ || failures % kFailuresPerRefutation != 0 || kRefutationShare * refutation_work_ > work())
      return {};
    if (!unrolling_ || unrolling_->crowded()) unrolling_.emplace(model_, uniform_universe(model_, kSampledElements));
    const std::size_t depth =
        std::min(kMaxRefutationDepth, kFirstRefutationDepth + failures / kFailuresPerRefutation - 1);
    return unrolling_
        ->solve({violation_of(model_, model_.invariants[lemma].formula, depth)}, kRefutationWork, refutation_work_)
        .run;
  }

  Progress learn(std::size_t lemma, const Run& run) {
    if (!sample_around(run) || (run.steps.empty() && lemma < goals_)) return Progress::kViolated;
    if (const std::optional<Run> real = dropped(lemma) ? std::nullopt : refutation(lemma)) {
      if (!observe(walker_.onwards(real->universe, real->states.back()), true) ||
          !observe(walker_.towards(real->universe, real->states.back()), true))
        return Progress::kViolated;
    }
    if (dropped(lemma)) return Progress::kSearching;
    Sample target(original_, separation_.predicates, walker_.batch_of(run.universe, {run.states[0]}));
    for (; separation_.max_cost <= kLastCost && !resources_.exhausted(); separation_.max_cost += kAtomCost) {
      if (const std::optional<Cube> cube = separate(target, evidence_, separation_, resources_, work_)) {
        model_.invariants.push_back({"", lemma_against(*cube, separation_.predicates, model_)});
        matchers_.emplace_back(*cube);
        add_obligations();
        // Samples count a predicate that they cannot evaluate as false.
        const Value there = Evaluator(model_, run.universe).evaluate(model_.invariants.back().formula, run.states[0]);
        return there == 0 ? Progress::kSearching : abandon(obligations_.size() - 1);
      }
      if (lemma >= goals_ && observe(walker_.onwards(run.universe, run.states.back()), false))
        return dropped(lemma) ? Progress::kSearching : abandon(lemma);
      evidence_.remove_if([](const Evidence& item) { return !item.reachable; });
    }
    return Progress::kStuck;
  }

  const Model& original_;
  Model model_;  // its invariants are the goals, then the lemmas
  std::size_t goals_;
  const Resources& resources_;
  Separation separation_;
  Walker walker_;
  StepSolver solver_;
  std::list<Evidence> evidence_;                      // most recently useful first
  std::vector<std::vector<Obligation>> obligations_;  // by invariant
  std::vector<Matcher> matchers_;                     // by lemma after the goals
  std::vector<std::size_t> needed_;
  std::set<std::string> abandoned_;
  std::map<std::size_t, std::size_t> failures_;  // by lemma
  std::optional<Grounding> unrolling_;
  std::size_t refutation_work_ = 0;
  std::size_t walks_ = 0;
  std::size_t batches_ = 0;
  std::size_t work_ = 0;
};

// No clause can say what an existential part of the initial condition says, so those are tried as they stand.
Inference infer_from_initial(Model model, Resources resources) {
  constexpr double kSeconds = 2;
  const std::size_t goals = model.invariants.size();
  for (const Term& part : conjuncts(make_term(Op::kAnd, model.initial)))
    if (any_node(part, [](const Node& node) { return node.op == Op::kExists; })) model.invariants.push_back({"", part});
  if (model.invariants.size() == goals) return {};
  resources.deadline = std::min(resources.deadline, deadline_after(kSeconds));
  SolverPool pool(model, resources);
  const Induction induction = check_induction(model, pool, false);
  std::string text;
  for (std::size_t i = 0; i < model.invariants.size(); ++i) {
    if (i < goals && induction.failed[i]) return {};
    if (i >= goals && !induction.failed[i]) text += "invariant " + to_pyv(model, model.invariants[i].formula) + "\n";
  }
  return {true, text};
}

}  // namespace

Inference infer(const Model& model, const Resources& resources) {
  if (Inference direct = infer_from_initial(model, resources); direct.found) return direct;
  Model extended = model;
  const std::vector<Predicate> predicates = predicates_of(extended);
  std::list<Strengthening> searches;
  std::set<std::vector<bool>> vocabularies;
  for (const Dialect dialect : {Dialect::kUniversal, Dialect::kStratified, Dialect::kFull}) {
    std::vector<bool> vocabulary(predicates.size());
    for (std::size_t i = 0; i < predicates.size(); ++i) vocabulary[i] = predicates[i].belongs_to(dialect);
    if (vocabularies.insert(vocabulary).second) searches.emplace_back(extended, predicates, dialect, resources);
  }
  while (!searches.empty() && !resources.exhausted()) {
    const auto search = std::ranges::min_element(searches, {}, &Strengthening::work);
    const Progress progress = search->advance();
    if (progress == Progress::kProved) return {true, search->text()};
    if (progress == Progress::kViolated) break;
    if (progress == Progress::kStuck) searches.erase(search);
  }
  return {};
}

}  // namespace parley::first_order
