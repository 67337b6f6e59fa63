#include "checker/inductive/infer.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "checker/inductive/induction.hpp"
#include "checker/inductive/separator.hpp"
#include "models/first_order/formula_text.hpp"
#include "models/first_order/simulator.hpp"

namespace parley::first_order {
namespace {

struct Level {
  std::size_t variables;
  std::size_t literals;
  Existentials existentials;
  std::size_t runs;             // sampled up to this level
  std::size_t counterexamples;  // before the next level is tried
};

constexpr std::array<Level, 7> kLevels{{{4, 3, Existentials::kNone, 100, 100},
                                        {4, 3, Existentials::kFromModel, 100, 100},
                                        {5, 4, Existentials::kNone, 1000, 200},
                                        {5, 4, Existentials::kEnumerated, 1500, 300},
                                        {6, 5, Existentials::kNone, 2000, 1000},
                                        {10, 6, Existentials::kNone, 3000, 3000},
                                        {7, 6, Existentials::kEnumerated, 3000, 3000}}};

constexpr std::size_t kMaxSampleBytes = std::size_t{512} << 20;
constexpr std::size_t kSampledSteps = 40;
constexpr std::size_t kMaxSampledEntries = 10'000'000;  // bounds the memory of the samples
constexpr std::size_t kMaxElements = 16;                // in a counterexample

bool false_somewhere(const Model& model, const Term& formula, const Run& run) {
  Evaluator evaluator(model, run.universe);
  return std::ranges::any_of(run.states, [&](const State& state) { return evaluator.evaluate(formula, state) == 0; });
}

// Strengthens the goals within one language. Each counterexample to induction is excluded by a lemma that holds in all
// samples. If there is none, no invariant of the language excludes it, so its successors become samples.
class Strengthening {
 public:
  Strengthening(const Model& model, const Level& level, Simulator& simulator, const Resources& resources)
      : model_(model),
        goals_(model.invariants.size()),
        level_(level),
        resources_(resources),
        simulator_(simulator),
        language_(model_, level.existentials),
        separator_(language_, level.variables, level.literals),
        solver_(model_, resources) {
    while (obligations_.size() < goals_) add_obligations();
  }

  Inference run(const std::vector<Run>& samples) {
    for (const Run& sample : samples) {
      if (resources_.exhausted() || separator_.sample_bytes() > kMaxSampleBytes / 2) break;
      for (const State& state : sample.states) separator_.add_sample(sample.universe, state);
    }
    std::size_t counterexamples = 0;
    while (Obligation* const obligation = next_obligation()) {
      const std::optional<Run> counterexample = discharge(*obligation);
      if (obligation->answer.satisfiable == Satisfiable::kNo) continue;
      if (!counterexample || ++counterexamples > level_.counterexamples || !learn(*counterexample)) return {};
    }
    Inference inference{true};
    for (const std::size_t lemma : needed_)
      if (lemma >= goals_) inference.text += "invariant " + to_pyv(model_, model_.invariants[lemma].formula) + "\n";
    return inference;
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

  // Only lemmas that the goals' proofs use need a proof. Breadth first, so a weak language fails early.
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

  std::optional<Run> discharge(Obligation& obligation) {
    obligation.assumed.clear();
    for (std::size_t lemma = 0; obligation.transition && lemma < obligations_.size(); ++lemma)
      if (lemma != obligation.invariant && !dropped(lemma)) obligation.assumed.push_back(lemma);
    Query query = query_of(model_, obligation);
    query.attempts = kQuickAttempts;
    query.bounds = uniform_universe(model_, 3);
    obligation.answer = solver_.solve(query);
    if (obligation.answer.run) return obligation.answer.run;
    query.bounds.clear();
    query.wants_core = true;
    obligation.answer = solver_.solve(query);
    if (obligation.answer.run) return solver_.minimize(query, *obligation.answer.run);
    for (std::size_t& lemma : obligation.answer.core) lemma = obligation.assumed[lemma];
    obligation.assumed = obligation.answer.core;
    return std::nullopt;
  }

  // False if the language cannot prove the goals.
  bool learn(Run run) {
    if (std::ranges::max(run.universe) > kMaxElements || separator_.sample_bytes() > kMaxSampleBytes) return false;
    if (const Term lemma = run.steps.empty() ? nullptr : separator_.separate(run.universe, run.states[0], resources_)) {
      model_.invariants.push_back({"", lemma});
      add_obligations();
      return true;
    }
    simulator_.extend(run, kSampledSteps);
    for (const State& state : run.states) separator_.add_sample(run.universe, state);
    for (std::size_t lemma = 0; lemma < obligations_.size(); ++lemma) {
      if (dropped(lemma) || !false_somewhere(model_, model_.invariants[lemma].formula, run)) continue;
      if (lemma < goals_) return false;
      obligations_[lemma].clear();
    }
    return true;
  }

  Model model_;  // its invariants are the goals, then the lemmas
  std::size_t goals_;
  const Level& level_;
  const Resources& resources_;
  Simulator& simulator_;
  Language language_;
  Separator separator_;
  Solver solver_;
  std::vector<std::vector<Obligation>> obligations_;  // by invariant
  std::vector<std::size_t> needed_;
};

}  // namespace

Inference infer(const Model& model, const Resources& resources) {
  Simulator simulator(model, resources.seed);
  std::vector<Run> samples;
  std::size_t entries = 0;
  for (const Level& level : kLevels) {
    for (std::size_t i = samples.size(); i < level.runs && entries < kMaxSampledEntries && !resources.exhausted();
         ++i) {
      Run& run = samples.emplace_back(simulator.start(i % 16 == 15 ? 4 : 3));
      simulator.extend(run, kSampledSteps);
      for (const Invariant& goal : model.invariants)
        if (false_somewhere(model, goal.formula, run)) return {};
      for (const Symbol& symbol : model.symbols) entries += run.states.size() * table_size(run.universe, symbol.domain);
    }
    if (resources.exhausted()) break;
    Inference inference = Strengthening(model, level, simulator, resources).run(samples);
    if (inference.found) return inference;
  }
  return {};
}

}  // namespace parley::first_order
