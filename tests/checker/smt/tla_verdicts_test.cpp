// Each construct of TLA+ has its meaning or is refused by name.
#include <gtest/gtest.h>

#include "checker/smt/verify.hpp"
#include "models/readers/ta_reader.hpp"
#include "models/readers/ta_writer.hpp"
#include "models/readers/tla/tla_reader.hpp"
#include "support/error.hpp"

namespace parley::tla_verdicts {
namespace {

constexpr std::string_view kVote = R"(---- MODULE Vote ----
EXTENDS Integers, FiniteSets
CONSTANTS Processes, NbOfCorrProc, N, K
ASSUME NbOfCorrProc = N /\ N >= 2
VARIABLES ProcessesLocations, votes
vars == <<ProcessesLocations, votes>>
TypeOk == votes \in Nat /\ ProcessesLocations \in [Processes -> {"start", "votes", "done"}]
Init == votes = 0 /\ ProcessesLocations \in [Processes -> {"start"}]
Move(p, a, b) == ProcessesLocations[p] = a /\ ProcessesLocations' = [ProcessesLocations EXCEPT ![p] = b]
Quorum == votes >= N
Send(p) == Move(p, "start", "votes") /\ votes' = votes + 1
Finish(p) == Move(p, "votes", "done") /\ Quorum /\ UNCHANGED votes
Next == \E p \in Processes : Send(p) \/ Finish(p) \/ UNCHANGED vars
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Done == Cardinality({p \in Processes : ProcessesLocations[p] = "done"})
)";

struct Case {
  std::string_view added;
  std::string_view expected;
  std::string_view old = {};
  std::string_view replacement = {};
  std::string_view config = {};
};

// The verdicts with a '!' for each warning, or the error.
std::string outcome(const Case& test) {
  std::string text = std::string(kVote) + std::string(test.added) + "\n====";
  text.replace(text.find(test.old), test.old.size(), test.replacement);
  try {
    const ThresholdAutomaton automaton = read_configured_tla(text, "vote.tla", test.config, "vote.cfg");
    EXPECT_EQ(read_ta(write_ta(automaton), "counterexample"), automaton);
    std::string verdicts;
    for (const SpecResult& result : verify(automaton, {}))
      verdicts += (verdicts.empty() ? "" : ", ") + result.spec + " " + std::string(to_string(result.verdict));
    return verdicts + std::string(automaton.source.warnings.size(), '!');
  } catch (const InputError& error) {
    return error.what();
  }
}

TEST(TlaVerdicts, ConstructsHaveTheirMeaning) {
  const std::vector<Case> cases{
      {"P == Done = 0 THEOREM Spec => []P", "P violated"},
      {"P == Done = 0", "P holds!"},
      {"P == Done = 0 THEOREM Init => P THEOREM Spec => []P", "P holds, P_2 violated"},
      {"THEOREM Spec => [](Done = 0)", "theorem_16 violated"},
      {"LEMMA L == Spec /\\ N = 2 => [](Done < 3)", "L holds"},
      {"THEOREM Spec => []TypeOk", "TypeOk holds"},
      {"P == []((1 - votes) \\in Nat)", "P violated"},
      {"P == [](Done = 0)", "P holds!!", "\\/ Finish(p)", ""},
      {"P == <>(Done = N)", "P holds"},
      {"P == <>(Done = N)", "P violated", "/\\ WF_vars(Next)", ""},
      {"P == <>(Done > 0) Q == <>Quorum", "P violated, Q holds", "(Next)", "(\\E p \\in Processes : Send(p))"},
      {"P == <>Quorum THEOREM Spec => P THEOREM Init /\\ [][Next]_vars => P", "P holds, P_2 violated"},
      {"P == [](Done > 0 => 2 * votes > N)", "P holds", "votes >= N", "votes >= N \\div 2 + 1"},
      {"P == [](Done > 0 => 2 * votes >= N)", "P violated", "votes >= N", "votes >= N \\div 2"},
      {"P == 3 * (N \\div 3) + (N % 3) = N /\\ (-3) \\div 2 = -2", "P holds"},
      {"P == LET Max(k) == [](votes <= k) IN \\A k \\in {N, N + 1} : Max(k)", "P holds"},
      {"P ≜ ∧ □(votes ≤ N) ∨ N ∉ ℕ\n    ∧ ◇(Done ≠ 0)", "P holds"},
      {"P == [](votes >= 0)", "P holds", "UNCHANGED votes", "votes' = votes - 1"},
      {"P == Done < 3 Q == <>Quorum", "P violated, Q holds", "", "", "SPECIFICATION Spec INVARIANT P PROPERTY Q"},
      {"P == Done < 3", "P holds!", "", "", "CONSTANT Processes = {a, b} \\* two\r\nINVARIANTS P"},
      {"P == Done < 3", "P holds!", "", "", "CONSTANTS a = a b = b Processes = {a, b} INVARIANT P"},
      {R"(ASSUME K \in Nat \ {0} P == K > 0 Q == K > 1)", "P holds, Q violated"},
      {R"(P == [](votes \in {0} \cup 1..N) Q == [](votes \in Nat \cap 1..N))", "P holds, Q violated"},
      {R"(LOCAL S == {1} \union {N + 1} P == \A k \in S : [](votes # k))", "P violated"},
      {"P == <>(Done = N)", "P holds", R"("votes", "done"})", R"("votes"} \cup {"done"})"},
      {"P == <>Quorum", "P violated!!", "", "", "INIT Init NEXT Next PROPERTY P"},
  };
  for (const Case& test : cases) EXPECT_EQ(outcome(test), test.expected) << test.added;
}

TEST(TlaVerdicts, OtherConstructsAreRefusedByName) {
  const std::vector<Case> cases{
      {R"(P == \E p \in Processes : FALSE /\ ProcessesLocations[p] \in {"Done"})", "'Done'"},
      {"P == [][votes' >= votes]_vars", "[][A]_v"},
      {"P == [](ENABLED Next)", "ENABLED"},
      {"P == N \\cup 2 = 1", "\\cup"},
      {"P == {N} \\subseteq Nat", "\\subseteq"},
      {"LOCAL INSTANCE Other", "INSTANCE"},
      {"P == TRUE", "'<-'", "", "", "CONSTANT N <- P"},
      {"P == TRUE", "'Quorum'", "", "", "CONSTANT Quorum = Quorum"},
      {R"(P == \A p \in Processes : <>(ProcessesLocations[p] = "done"))", "temporal operator"},
      {"THEOREM [](Done >= 0)", "THEOREM"},
      {"THEOREM Init => [](Done <= N)", "THEOREM"},
      {"THEOREM [][Next]_vars => [](votes <= N)", "THEOREM"},
      {"P == TRUE", "'Other'", "FiniteSets", "Other"},
      {"P == TRUE", "without 'votes'", "]_vars", "]_ProcessesLocations"},
      {"P == TRUE", "without 'ProcessesLocations'", "WF_vars", "WF_votes"},
      {"P == [](votes >= 0)", "'votes' can be negative", "votes + 1", "votes - 1"},
      {"P == [](votes >= 0)", "'votes' can be negative", "votes = 0", "votes = N - 3"},
      {"ASSUME K = N - 5 P == N >= 5", "'K' can be negative"},
      {"ASSUME K \\in Int P == K >= 0", "'K' can be negative"},
      {"P == TRUE", "vote.cfg: line 1, column 11", "", "", "INVARIANT Q"},
      {"P == TRUE", "CONSTRAINT", "", "", "INVARIANT P CONSTRAINT P"},
      {"F(a) == a <=> a G(a) == F(F(F(F(a)))) P == G(G(G(G(G(G(G(Quorum)))))))", "grow too large"},
  };
  for (const Case& test : cases) {
    const std::string error = outcome(test);
    EXPECT_NE(error.find(test.expected), std::string::npos) << error;
    EXPECT_NE(error.find("docs/models.md"), std::string::npos) << error;
  }
}

}  // namespace
}  // namespace parley::tla_verdicts
