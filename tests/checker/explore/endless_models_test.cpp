// Runs of plain models that go on for ever: the duel of proposers, the philosophers, and graphs written down as tables,
// where trying all sets of states is the oracle.
#include <gtest/gtest.h>
#include <optional>
#include <rapidcheck/gtest.h>
#include <utility>
#include <vector>

#include "checker/explore/explore.hpp"
#include "checker/explore/model_system.hpp"
#include "checker/explore/plain/duel.hpp"
#include "checker/explore/plain/philosophers.hpp"

namespace parley::explore {
namespace {

struct DuelVerdicts {
  bool breaks_agreement = false;
  bool lasso = false;              // under weak fairness
  bool lasso_when_timely = false;  // under eventual synchrony

  friend bool operator==(const DuelVerdicts&, const DuelVerdicts&) = default;
};

DuelVerdicts judge(const plain::Duel& duel) {
  ModelSystem system(duel);
  const SearchResult found = search(system, Engine::kBreadthFirst, {}, 1, {});
  EXPECT_EQ(found.outcome, Outcome::kExhausted);
  const std::size_t choice = plain::Duel::kChoice;
  const auto timely = find_lassos(system, PropertySet::of(choice), {}, false, Synchrony::kEventual).lassos[choice];
  const auto any = find_lassos(system, PropertySet::of(choice), {}).lassos[choice];
  if (timely) {
    EXPECT_EQ(check_lasso(system, *timely, choice, Synchrony::kEventual), LassoFault::kNone);
  } else if (any) {
    EXPECT_EQ(check_lasso(system, *any, choice, Synchrony::kEventual), LassoFault::kHasty);
  }
  return {found.paths[plain::Duel::kAgreement].has_value(), any.has_value(), timely.has_value()};
}

// Two acceptors, which both have to agree, are enough for a duel.
constexpr plain::Duel kDuel{2, 2, 2};

TEST(EventualSynchrony, EndsADuelOfProposers) {
  EXPECT_EQ(judge(kDuel), (DuelVerdicts{false, true, false}));
}

TEST(EventualSynchrony, DoesNotEndTheDuelOfAMutant) {
  plain::Duel strict = kDuel;
  strict.refuses_equal = true;
  EXPECT_EQ(judge(strict), (DuelVerdicts{false, true, true}));
  plain::Duel waits_for_all = kDuel;
  waits_for_all.down = 1;
  EXPECT_EQ(judge(waits_for_all), (DuelVerdicts{false, true, true}));
  plain::Duel silent = kDuel;
  silent.tells_accepted = false;
  EXPECT_EQ(judge(silent), (DuelVerdicts{true, true, false}));
}

// --- models, where any graph can be written down ---

// A table of steps; in the state `goal` the property is fulfilled.
struct Table {
  struct State {
    std::uint8_t at = 0;
    friend bool operator==(const State&, const State&) = default;
  };
  struct Step {
    std::uint8_t action = 0;
    std::uint8_t to = 0;
  };
  static constexpr std::array kProperties{PropertyInfo{"goal", PropertyKind::kEventually, "the goal is reached"}};
  static constexpr std::uint8_t kUnfair = 3;  // from this action on
  static constexpr std::uint8_t kTimeout = 2;

  std::vector<std::vector<Step>> table;  // by state
  std::uint8_t goal = 0;

  std::vector<State> initial() const { return {State{}}; }
  void steps(const State& state, std::vector<Step>& out) const { out = table[state.at]; }
  void apply(State& state, const Step& step) const { state.at = step.to; }
  bool is_fair(const Step& step) const { return step.action < kUnfair; }
  // In states with an odd number something is on its way.
  bool is_hasty(const State& state, const Step& step) const { return step.action == kTimeout && state.at % 2 == 1; }
  PropertySet broken(const State&) const { return {}; }
  PropertySet witnessed(const State&) const { return {}; }
  PropertySet unfulfilled(const State& state) const { return state.at == goal ? PropertySet{} : PropertySet::of(0); }
};

LivenessResult lassos(const Table& table, Synchrony synchrony = Synchrony::kNever) {
  ModelSystem system(table);
  return find_lassos(system, PropertySet::of(0), {}, false, synchrony);
}

TEST(Liveness, OfModelsAsksForWhatStaysPossible) {
  // 0 and 1 take turns; from both, the same step leads to the goal.
  const Table always{{{{0, 1}, {1, 2}}, {{0, 0}, {1, 2}}, {}}, 2};
  EXPECT_FALSE(lassos(always).lassos[0].has_value());
  // From one of them only: it does not stay possible.
  const Table now_and_then{{{{0, 1}, {1, 2}}, {{0, 0}}, {}}, 2};
  ASSERT_TRUE(lassos(now_and_then).lassos[0].has_value());
  EXPECT_EQ(lassos(now_and_then).lassos[0]->cycle.size(), 2U);
  // Nothing asks for an unfair step.
  const Table unfair{{{{0, 1}, {Table::kUnfair, 2}}, {{0, 0}, {Table::kUnfair, 2}}, {}}, 2};
  EXPECT_TRUE(lassos(unfair).lassos[0].has_value());
}

TEST(Liveness, PhilosophersWhoYieldGoOnForEver) {
  const auto all_eat = [](plain::Manners manners) {
    ModelSystem system(plain::Philosophers{4, manners});
    return std::pair(search(system, Engine::kBreadthFirst, {}, 1, {}).paths[1].has_value(),
                     find_lassos(system, PropertySet::of(1), {}).lassos[1].has_value());
  };
  EXPECT_EQ(all_eat(plain::Manners::kWait), std::pair(true, false));  // everybody holds a fork: the end
  EXPECT_EQ(all_eat(plain::Manners::kYield), std::pair(false, true));
  EXPECT_EQ(all_eat(plain::Manners::kOrdered), std::pair(false, false));
}

// Whether some set of states, connected by its own steps, starves nothing: all sets are tried.
bool has_fair_cycle(const Table& table, Synchrony synchrony) {
  const auto takes = [&](std::size_t state, const Table::Step& step) {
    return synchrony == Synchrony::kNever || !table.is_hasty({static_cast<std::uint8_t>(state)}, step);
  };
  const std::size_t size = table.table.size();
  std::vector<bool> reached(size, false);
  std::vector<std::size_t> todo{0};
  while (!todo.empty()) {
    const std::size_t at = todo.back();
    todo.pop_back();
    if (reached[at]) continue;
    reached[at] = true;
    for (const Table::Step& step : table.table[at]) todo.push_back(step.to);
  }
  for (unsigned set = 1; set < (1U << size); ++set) {
    const auto in = [&](std::size_t state) { return ((set >> state) & 1) != 0; };
    bool fair = true;
    bool moves = false;
    std::vector<std::vector<bool>> leads(size, std::vector<bool>(size, false));
    for (std::size_t state = 0; state < size; ++state) {
      if (!in(state)) continue;
      fair = fair && reached[state] && state != table.goal;
      for (const Table::Step& step : table.table[state])
        if (in(step.to) && step.to != state && takes(state, step)) leads[state][step.to] = moves = true;
    }
    for (std::size_t via = 0; via < size; ++via)
      for (std::size_t from = 0; from < size; ++from)
        for (std::size_t to = 0; to < size; ++to)
          if (leads[from][via] && leads[via][to]) leads[from][to] = true;
    for (std::size_t from = 0; from < size; ++from)
      for (std::size_t to = 0; to < size; ++to) fair = fair && (!in(from) || !in(to) || leads[from][to]);
    for (unsigned name = 0; name < 256 && fair && moves; ++name) {
      const Table::Step step{static_cast<std::uint8_t>(name / 16), static_cast<std::uint8_t>(name % 16)};
      if (step.action >= Table::kUnfair) break;
      bool everywhere = true;
      bool taken = false;
      for (std::size_t state = 0; state < size; ++state) {
        if (!in(state)) continue;
        bool here = false;
        for (const Table::Step& other : table.table[state])
          here = here || (other.action == step.action && other.to == step.to && other.to != state);
        everywhere = everywhere && here;
        taken = taken || (here && in(step.to) && takes(state, step));
      }
      fair = !everywhere || taken;
    }
    if (fair && moves) return true;
  }
  return false;
}

RC_GTEST_PROP(Liveness, AgreesWithTryingAllSetsOfStates, ()) {
  const auto size = *rc::gen::inRange<std::uint8_t>(2, 7);
  Table table;
  table.goal = *rc::gen::inRange<std::uint8_t>(0, size);
  for (std::uint8_t state = 0; state < size; ++state) {
    std::vector<Table::Step>& steps = table.table.emplace_back();
    const auto count = *rc::gen::inRange(0, 4);
    for (int index = 0; index < count; ++index)
      steps.push_back({*rc::gen::inRange<std::uint8_t>(0, 4), *rc::gen::inRange<std::uint8_t>(0, size)});
  }
  const auto synchrony = *rc::gen::element(Synchrony::kNever, Synchrony::kEventual);
  const LivenessResult found = lassos(table, synchrony);
  RC_ASSERT(found.lassos[0].has_value() == has_fair_cycle(table, synchrony));
  if (!found.lassos[0]) return;
  ModelSystem system(table);
  RC_ASSERT(check_lasso(system, *found.lassos[0], 0, synchrony) == LassoFault::kNone);
  Lasso open = *found.lassos[0];
  open.cycle.pop_back();
  RC_ASSERT(check_lasso(system, open, 0) != LassoFault::kNone);
}

}  // namespace
}  // namespace parley::explore
