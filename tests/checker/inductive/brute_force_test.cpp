// Verdicts on generated models against enumeration of all states. Each formula is generated both as text and as a C++
// function, so the oracle shares neither the reader nor the evaluator. An axiom limits the sort to two elements.
#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <map>
#include <rapidcheck.h>
#include <sstream>

#include "checker/inductive/grounding.hpp"
#include "checker/inductive/infer.hpp"
#include "checker/inductive/verify.hpp"
#include "checker/inductive/walker.hpp"
#include "models/first_order/reader.hpp"
#include "protocols/core/random.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kBruteDepth = 3;
constexpr unsigned kBruteStates = 64;  // two bits each for the tables of p, q and f

struct Valuation {
  unsigned elements;
  std::array<unsigned, 2> states;
  std::array<unsigned, 8> variables = {};
};

struct Generated {
  std::string text;
  std::function<unsigned(Valuation)> value;
};

Generated variable_named(unsigned index) {
  return {fmt::format("x{}", index), [=](Valuation v) { return v.variables[index]; }};
}

Generated applied(unsigned symbol, unsigned state, const Generated& argument) {
  return {fmt::format("{}{}({})", "pqf"[symbol], state == 1 ? "'" : "", argument.text),
          [=](Valuation v) { return (v.states[state] >> (2 * symbol + argument.value(v))) & 1U; }};
}

enum Connective : unsigned { kBoth, kEither, kImplies, kSame, kDifferent };

Generated joined(unsigned connective, const Generated& a, const Generated& b) {
  const unsigned truth_table = std::array{0b1000U, 0b1110U, 0b1011U, 0b1001U, 0b0110U}[connective];
  return {fmt::format("({} {} {})", a.text, std::array{"&", "|", "->", "=", "!="}[connective], b.text),
          [=](Valuation v) { return (truth_table >> (2 * a.value(v) + b.value(v))) & 1U; }};
}

Generated quantified(bool universal, unsigned index, const Generated& body) {
  return {fmt::format("({} x{}: s. {})", universal ? "forall" : "exists", index, body.text), [=](Valuation v) {
            unsigned count = 0;
            for (v.variables[index] = 0; v.variables[index] < v.elements; ++v.variables[index]) count += body.value(v);
            return unsigned{universal ? count == v.elements : count > 0};
          }};
}

struct GeneratedModel {
  Rng rng;
  std::string text =
      "sort s axiom forall X: s. !distinct(X, Y, Z)\n"
      "mutable relation p(s) mutable relation q(s) mutable function f(s): s\n";
  Generated initial;
  std::vector<Generated> invariants;
  std::vector<std::pair<unsigned, Generated>> transitions;  // the modified symbol, and the relation

  explicit GeneratedModel(std::uint64_t seed) : rng(seed) {
    initial = quantified(true, 0, joined(kBoth, applied(0, 0, variable_named(0)), formula(1, 1)));
    for (unsigned i = 0; i < 2; ++i) {
      invariants.push_back(formula(0, 3));
      if (below(4) > 0) initial = joined(kBoth, initial, invariants[i]);
      const unsigned symbol = below(3);
      Generated body = quantified(true, 1, update(symbol));
      if (below(3) == 0) body = joined(below(2), body, quantified(true, 1, update(symbol)));
      body = joined(kBoth, formula(1, 2), body);
      transitions.emplace_back(symbol, quantified(false, 0, body));
      text += fmt::format("invariant {}\ntransition t{}(x0: s) modifies {} {}\n", invariants[i].text, i, "pqf"[symbol],
                          body.text);
    }
    text += "init " + initial.text;
  }

  unsigned below(unsigned bound) { return static_cast<unsigned>(rng.below(bound)); }

  Generated element(unsigned scope) {
    const Generated variable = variable_named(below(scope));
    return below(4) == 0 ? applied(2, 0, variable) : variable;
  }

  Generated formula(unsigned scope, unsigned depth) {
    const unsigned kind = below(9);
    if (depth == 0) {
      const Generated first = element(scope);
      return kind < 7 ? applied(kind % 2, 0, first) : joined(kSame, first, element(scope));
    }
    if (scope == 0 || kind > 6) return quantified(kind % 2 == 0, scope, formula(scope + 1, depth - 1));
    const Generated a = formula(scope, depth - 1);
    if (kind == 6) return {fmt::format("!{}", a.text), [=](Valuation v) { return 1 - a.value(v); }};
    const Generated b = formula(scope, depth - 1);
    if (kind <= kDifferent) return joined(kind, a, b);
    const Generated c = formula(scope, depth - 1);
    return {fmt::format("(if {} then {} else {})", a.text, b.text, c.text),
            [=](Valuation v) { return (a.value(v) == 1 ? b : c).value(v); }};
  }

  Generated update(unsigned symbol) {
    const Generated target = applied(symbol, 1, below(3) > 0 ? variable_named(1) : element(2));
    const Generated assignment = joined(kSame, target, symbol == 2 ? element(2) : formula(2, 1));
    return below(3) > 0 ? assignment : joined(kImplies, formula(2, 1), assignment);
  }
};

// The state graph over one and over two elements. Sets of invariants are bit masks.
struct StateGraph {
  static constexpr std::size_t kUnreachable = 1000;
  std::vector<unsigned> broken;  // by state
  std::vector<std::size_t> distance;
  std::vector<std::pair<std::size_t, std::size_t>> edges;

  explicit StateGraph(const GeneratedModel& model) {
    std::vector<Valuation> states{{1, {0}}, {1, {1}}, {1, {4}}, {1, {5}}};
    for (unsigned bits = 0; bits < kBruteStates; ++bits) states.push_back({2, {bits}});
    for (Valuation from : states) {
      for (std::size_t to = 0; to < states.size(); ++to) {
        from.states[1] = states[to].states[0];
        for (const auto& [symbol, relation] : model.transitions) {
          const bool framed = ((from.states[0] ^ from.states[1]) & ~(3U << (2 * symbol))) == 0;
          if (framed && from.elements == states[to].elements && relation.value(from) == 1)
            edges.emplace_back(broken.size(), to);
        }
      }
      broken.push_back(3 - model.invariants[0].value(from) - 2 * model.invariants[1].value(from));
      distance.push_back(model.initial.value(from) == 1 ? 0 : kUnreachable);
    }
    for (std::size_t round = 0; round < states.size(); ++round)
      for (const auto& [from, to] : edges) distance[to] = std::min(distance[to], distance[from] + 1);
  }

  std::size_t steps_to_break(unsigned set) const {
    std::size_t least = kUnreachable;
    for (std::size_t state = 0; state < broken.size(); ++state)
      if ((broken[state] & set) != 0) least = std::min(least, distance[state]);
    return least;
  }

  bool inductive(unsigned set) const {
    for (const auto& [from, to] : edges)
      if ((broken[from] & set) == 0 && (broken[to] & set) != 0) return false;
    return steps_to_break(set) > 0 && std::ranges::min(distance) == 0;
  }
};

TEST(Inductive, AgreesWithBruteForce) {
  std::map<Verdict, int> seen;
  const auto property = [&] {
    const GeneratedModel model(*rc::gen::noShrink(rc::gen::resize(100, rc::gen::arbitrary<std::uint64_t>())));
    RC_LOG(model.text);
    const StateGraph graph(model);
    const Report report = verify(read_pyv(model.text, "generated"), {.depth = kBruteDepth});
    for (unsigned i = 0; i < 2; ++i) {
      const Verdict verdict = report.findings[i].verdict;
      ++seen[verdict];
      const std::size_t steps = graph.steps_to_break(1U << i);
      const bool provable = graph.inductive(1U << i) || graph.inductive(3);
      RC_ASSERT((verdict == Verdict::kHolds) == provable);
      if (steps <= kBruteDepth || steps == StateGraph::kUnreachable)
        RC_ASSERT((verdict == Verdict::kViolated) == (steps <= kBruteDepth));
    }
  };
  rc::detail::TestParams parameters;
  parameters.seed = 1;
  parameters.maxSuccess = 150;
  const rc::detail::TestResult result = rc::detail::checkTestable(property, rc::detail::TestMetadata{}, parameters);
  std::ostringstream message;
  rc::detail::printResultMessage(result, message);
  ASSERT_TRUE(result.is<rc::detail::SuccessResult>()) << message.str();
  for (const Verdict verdict : {Verdict::kHolds, Verdict::kViolated, Verdict::kUnknown}) EXPECT_GT(seen[verdict], 20);
}

TEST(Grounding, FindsExactlyTheViolationsOfBruteForce) {
  std::map<bool, int> seen;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const GeneratedModel generated(seed);
    const std::size_t steps = StateGraph(generated).steps_to_break(1);
    const Model model = read_pyv(generated.text, "generated");
    Grounding grounding(model, uniform_universe(model, 3));
    for (std::size_t depth = 0, work = 0; depth <= kBruteDepth; ++depth) {
      const Query query{violation_of(model, model.invariants[0].formula, depth)};
      const Answer answer = grounding.solve(query, 100'000'000, work);
      ASSERT_EQ(answer.satisfiable, steps <= depth ? Satisfiable::kYes : Satisfiable::kNo) << generated.text;
      ASSERT_TRUE(!answer.run || replay(model, query.scenario, *answer.run) == 1) << generated.text;
      ++seen[steps <= depth];
    }
  }
  EXPECT_GT(std::min(seen[false], seen[true]), 100);
}

TEST(Walker, VisitsTheReachableStatesAndNoOthers) {
  std::size_t reachable = 0;
  std::size_t visited = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const GeneratedModel generated(seed);
    const std::vector<std::size_t> distance = StateGraph(generated).distance;
    const Model model = read_pyv(generated.text, "generated");
    Walker walker(model, seed);
    std::vector<Batch> batches = walker.towards(uniform_universe(model, 2), State(3, Table(2)));
    for (int i = 0; i < 4; ++i) std::ranges::move(walker.anywhere(2), std::back_inserter(batches));
    for (unsigned bits = 0; bits < kBruteStates; ++bits) {
      const bool seen = std::ranges::any_of(batches, [&](const Batch& batch) {
        if (batch.universe.back() != 2) return false;
        const LaneState& s = batch.packed;
        Lanes lanes = batch.used;
        unsigned bit = 0;
        for (const Lanes& set : {s[0][0], s[0][1], s[1][0], s[1][1], s[2][1], s[2][3]})
          lanes &= ((bits >> bit++) & 1) != 0 ? set : ~set;
        return static_cast<bool>(lanes);
      });
      const bool real = distance[distance.size() - kBruteStates + bits] != StateGraph::kUnreachable;
      ASSERT_TRUE(real || !seen) << generated.text;
      reachable += std::size_t{real};
      visited += std::size_t{seen};
    }
  }
  EXPECT_GT(visited, reachable * 9 / 10);
}

TEST(Inference, StrengthensOnlyTrueInvariants) {
  int strengthened = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const GeneratedModel generated(seed);
    const StateGraph graph(generated);
    if (graph.inductive(3) || std::ranges::min(graph.distance) > 0) continue;
    const Inference inference = infer(read_pyv(generated.text, "generated"), {});
    ASSERT_EQ(inference.found, graph.steps_to_break(3) == StateGraph::kUnreachable) << generated.text;
    if (!inference.found) continue;
    ++strengthened;
    for (const Finding& finding : verify(read_pyv(generated.text + "\n" + inference.text, "m"), {}).findings)
      EXPECT_EQ(finding.verdict, Verdict::kHolds) << generated.text << inference.text;
  }
  EXPECT_GT(strengthened, 5);
}

}  // namespace
}  // namespace parley::first_order
