// Verdicts on small models, on the shipped ones, and after inference.
#include "checker/inductive/verify.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <sstream>

#include "checker/inductive/infer.hpp"
#include "models/first_order/reader.hpp"
#include "tests/source_dir.hpp"

namespace parley::first_order {
namespace {

constexpr const char* kVoting = R"(sort node sort quorum sort value
immutable relation member(node, quorum)  axiom exists N. member(N, Q) & member(N, R)
mutable relation vote(node, value)  mutable relation chosen(value)
init !vote(N, V) & !chosen(V)
transition cast(n, v) modifies vote !vote(n, V) & (vote'(N, V) <-> vote(N, V) | N = n & V = v)
transition choose(q, v) modifies chosen (member(N, q) -> vote(N, v)) & (chosen'(V) <-> chosen(V) | V = v)
safety chosen(V) & chosen(W) -> V = W
)";

constexpr const char* kCounter = "mutable constant n: int init n = 0 transition up(k) modifies n k > 0 & n' = n + k\n";

std::vector<Finding> findings_of(const std::string& text, std::size_t depth = 3) {
  return verify(read_pyv(text, "m"), {.resources = {.threads = 2}, .depth = depth}).findings;
}

// The first letter of each verdict.
std::string verdicts_of(const std::string& text, std::size_t depth = 3) {
  std::string letters;
  for (const Finding& finding : findings_of(text, depth)) letters += to_string(finding.verdict)[0];
  return letters;
}

// The safety part; tests/cli/liveness_test.py checks the rest.
std::string shipped_without(const std::string& name, const char* marker) {
  std::ifstream file(source_dir() + "/models/first_order/" + name + ".pyv");
  std::string text;
  for (std::string line; std::getline(file, line) && !line.starts_with("# Progress");)
    if (marker == nullptr || line.find(marker) == std::string::npos) text += line + "\n";
  return text;
}

TEST(Inductive, ATrueInvariantThatIsNotInductiveIsUnknownWithASmallestStep) {
  const Finding finding = findings_of(kVoting).at(0);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_EQ(finding.note, "not inductive: fails on choose");
  EXPECT_EQ(finding.counterexample.value_or(first_order::Run{}).universe, (Universe{2, 0, 1, 1, 2}));
}

TEST(Inductive, AFalseLemmaProvesNothing) {
  EXPECT_EQ(verdicts_of(std::string(kVoting) + "invariant !vote(N, V)"), "uv");
}

TEST(Inductive, ContradictionsProveNothing) {
  EXPECT_EQ(findings_of(std::string(kVoting) + "axiom !member(N, Q)")[0].note, "vacuous: the axioms are unsatisfiable");
  EXPECT_EQ(verdicts_of(std::string(kCounter) + "init n = 1 safety n >= 0"), "u");
}

TEST(Inductive, NamesTheSortCycle) {
  const std::string note = findings_of(std::string(kVoting) + "axiom exists Q. member(N, Q)", 0)[0].note;
  EXPECT_TRUE(note.ends_with("sort cycle node -> quorum -> node")) << note;
}

TEST(Inductive, SmallUniversesAreNoProof) {
  EXPECT_EQ(verdicts_of("sort s safety forall A: s. !distinct(A, B, C, D, E, F, G)"), "v");
}

TEST(Inductive, AnUnderdeterminedDerivedRelationMayChange) {
  EXPECT_EQ(verdicts_of(std::string(kCounter) + "derived relation d: d <-> d init d safety d"), "v");
  EXPECT_EQ(verdicts_of(std::string(kCounter) + "derived relation d: d <-> n = 0 safety d"), "v");
}

TEST(Inductive, WarnsOfAPrimeThatMypyvyDrops) {
  const std::string head =
      "sort s mutable relation p(s) transition t(x: s) modifies p d(x) twostate definition d(x: s) = ";
  EXPECT_EQ(read_pyv(head + "p'(x)", "m").warnings.size(), 1U);
  EXPECT_TRUE(read_pyv(head + "new(p(x))", "m").warnings.empty());
}

TEST(Inductive, InfersAnInductiveInitialCondition) {
  const std::string text = R"(sort host sort zone
    immutable relation link(host, host) immutable relation inside(host, zone)
    immutable constant vault: host mutable constant at: host
    init exists Z. inside(at, Z) & !inside(vault, Z) & forall A, B. link(A, B) & inside(A, Z) -> inside(B, Z)
    transition hop(h: host) modifies at link(at, h) & new(at) = h
    safety at != vault )";
  EXPECT_EQ(verdicts_of(text + infer(read_pyv(text, "m"), {}).text), "hh");
}

TEST(Inductive, TheoremsAndTraces) {
  const std::string counter = std::string(kCounter) + "invariant [natural] n >= 0 ";
  EXPECT_EQ(verdicts_of(counter + "twostate theorem up(K) -> n' > n twostate theorem n' = n theorem natural"), "hhuu");
  EXPECT_EQ(verdicts_of(counter + "sat trace { up(2) assert n = 2 } sat trace { up(2) assert n = 3 }"), "hhu");
  EXPECT_EQ(verdicts_of(counter + "unsat trace { up assert n = 0 } unsat trace { any transition assert n = 0 }"),
            "hhv");
  EXPECT_EQ(verdicts_of(counter + "unsat trace { assert n < 0 } fbii { forward { } }"), "huu");
}

TEST(Inductive, NothingHoldsAfterTheDeadline) {
  const Report report = verify(read_pyv(std::string(kCounter) + "safety n >= 0", "m"), {{deadline_after(0)}});
  EXPECT_EQ(report.findings[0].verdict, Verdict::kUnknown);
  EXPECT_TRUE(report.findings[0].note.starts_with("timeout"));
}

std::string warnings_of(const std::string& text) {
  const Model model =
      read_pyv("sort s mutable relation a(s) mutable relation b(s) mutable relation e(s, s) " + text, "m");
  std::string all;
  for (const std::string& warning : verify(model, {.vacuity_seconds = 600}).warnings) all += warning + "\n";
  return all;
}

TEST(Inductive, NamesTransitionsThatCanNeverFire) {
  const std::string stages =
      "init !a(X) & !b(X) transition first(x) modifies a a'(X) <-> a(X) | X = x "
      "transition second(x) modifies b a(x) & (b'(X) <-> b(X) | X = x) transition last(x) ";
  for (const char* body :
       {"= a(x) & !a(x)", "= b(x) & !a(x)", "modifies b !b(x) & b'(x) & (b'(X) <-> b(X))", "= e(x, x) init !e(X, Y)"})
    EXPECT_EQ(warnings_of(stages + body), "the transition last can never fire\n") << body;
  EXPECT_EQ(warnings_of(stages + "= b(x) & exists A, B, C, D. distinct(x, A, B, C, D)"), "");
  EXPECT_EQ(warnings_of(std::string(kCounter) + "transition late() = n = 100000"), "");
}

TEST(Inductive, NamesDerivedRelationsThatRemoveRuns) {
  const std::string derived = "derived relation d(s): ";
  for (const char* formula :
       {"d(X) <-> e(X, Y)", "(d(X) <-> a(X)) & !b(X)", "d(X) <-> a(X) & !d(X)", "(a(X) -> d(X)) & (d(X) -> b(X))",
        "d(X) <-> !f(X) derived relation f(s): f(X) <-> d(X) | a(X)"})
    EXPECT_TRUE(warnings_of(derived + formula).starts_with("the derived relation d may remove runs")) << formula;
  for (const char* formula : {"d(X) <-> exists Y. e(X, Y)", "a(X) <-> d(X)", "d(X) -> e(X, Y)",
                              "(a(X) -> d(X)) & (d(X) -> a(X))", "d(X) <-> a(X) | exists Y. d(Y) & e(Y, X)"})
    EXPECT_EQ(warnings_of(derived + formula), "") << formula;
}

TEST(Inductive, ChecksInductionWithoutAFiniteInitialState) {
  const Model model =
      read_pyv(R"(sort s immutable function next(s): s immutable constant zero: s mutable constant now: s
      axiom next(X) != zero & (next(X) = next(Y) -> X = Y)
      init now = next(zero) transition tick() modifies now now' = next(now) safety now != zero)",
               "m");
  const Finding finding = verify(model, {.vacuity_seconds = 0.1}).findings.at(0);
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_TRUE(finding.note.starts_with("inductive, but no finite initial state")) << finding.note;
}

TEST(Inference, FindsAQuorumInvariantThatThePlainCheckAccepts) {
  const Inference inference = infer(read_pyv(kVoting, "m"), {});
  EXPECT_TRUE(inference.found);
  EXPECT_EQ(verdicts_of(kVoting + inference.text).find_first_not_of('h'), std::string::npos) << inference.text;
  EXPECT_FALSE(infer(read_pyv(std::string(kVoting) + "safety !chosen(V)", "m"), {}).found);
}

void expect_inferred(const std::string& text) {
  const Inference inference = infer(read_pyv(text, "m"), {});
  EXPECT_NE(inference.text, "");
  EXPECT_EQ(verdicts_of(text + "\n" + inference.text).find_first_not_of('h'), std::string::npos) << inference.text;
}

TEST(Inference, ProvesMultiPaxosFromItsSafetyClaimAlone) {
  std::istringstream lines(shipped_without("multi_paxos", nullptr));
  std::string text;
  bool helper = false;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(' ')) helper = line.starts_with("invariant");
    if (!helper) text += line + "\n";
  }
  expect_inferred(text);
}

TEST(Inference, HandlesIntegersBooleanArgumentsAndDerivedRelations) {
  expect_inferred(R"(mutable constant a: int mutable constant b: int mutable relation bad init a = 0 & b = 0 & !bad
      transition up(k) modifies a, b a' = a + k & b' = b + k
      transition fail() modifies bad a != b & bad' safety !bad)");
  expect_inferred(R"(sort s mutable relation said(s, bool) mutable relation bad init !said(X, B) & !bad
      derived relation denied(s): denied(X) <-> said(X, false)
      transition say(x) modifies said said'(X, B) <-> said(X, B) | X = x & B
      transition fail(x) modifies bad denied(x) & bad' safety !bad)");
}

class ShippedModel : public testing::TestWithParam<const char*> {};

TEST_P(ShippedModel, Holds) {
  const Report report = verify(read_pyv(shipped_without(GetParam(), nullptr), "m"), {.resources = {.threads = 2}});
  const std::vector<Finding>& findings = report.findings;
  EXPECT_EQ(report.warnings, std::vector<std::string>());
  ASSERT_GT(findings.size(), 2U);
  EXPECT_TRUE(findings[findings.size() - 2].property.starts_with("sat-trace"));
  for (const Finding& finding : findings) EXPECT_EQ(finding.verdict, Verdict::kHolds) << finding.property;
}

TEST_P(ShippedModel, IsUnsafeWithoutItsKeyRule) {
  const Model model = read_pyv(shipped_without(GetParam(), "# key rule"), "m");
  const Report report = verify(model, {.depth = 0});
  bool unsafe = false;
  for (std::size_t i = 0; i < model.invariants.size(); ++i)
    unsafe |= model.invariants[i].safety && report.findings[i].verdict == Verdict::kViolated;
  EXPECT_TRUE(unsafe);
}

INSTANTIATE_TEST_SUITE_P(All, ShippedModel,
                         testing::Values("bracha", "hotstuff", "htlc", "hyperedge", "multi_paxos", "pbft", "raft",
                                         "ring_election", "tendermint"));

}  // namespace
}  // namespace parley::first_order
