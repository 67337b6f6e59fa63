// Generated TLA+ modules: verify must agree with an explicit check of the text, stuttering and fairness included.
#include <bitset>
#include <cstdlib>
#include <gtest/gtest.h>

#include "checker/smt/verify.hpp"
#include "models/readers/tla/tla_reader.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"
#include "tests/checker/smt/tla_interpreter.hpp"

namespace parley::tla_oracle {
namespace {

constexpr std::size_t kStates = 36;  // two processes in three locations, x in 0..3
using States = std::bitset<kStates>;
using Steps = std::vector<States>;  // successors by state

class Behaviors {
 public:
  Behaviors(const Interpreter& module, int constant) : module_(module) {
    for (int i = 0; i < int{kStates}; ++i)
      states_.push_back({{"K", {constant}},
                         {"Processes", {0, 1}},
                         {"ProcessesLocations", {'a' + i % 3, 'a' + i / 3 % 3}},
                         {"x", {i / 9}}});
    read(module.body("Spec"), 0);
  }

  bool satisfy(const Tree& property) const {
    const States reachable = reach(init_, ~States());
    const Tree& first = property.args[0];
    if (property.op == "~>") return !can_avoid(reachable & where(first), where(property.args[1]));
    if (first.op == "<>") return !can_avoid(reachable, where(first.args[0]));
    if (first.op == "[]") return !has_fair_cycle(reachable, ~where(first.args[0]));
    return property.op == "[]" ? (reachable & ~where(first)).none() : !can_avoid(init_, where(first));
  }

 private:
  void read(const Tree& part, int process) {
    if (part.op == "/\\") {
      for (const Tree& conjunct : part.args) read(conjunct, process);
    } else if (part.op == "\\A") {
      for (const int each : {0, 1}) read(part.args[2], each);
    } else if (part.op == "[][") {
      explore(part.args[0]);
    } else if (part.op.ends_with("F_vars")) {
      fairness_.emplace_back(part.op == "SF_vars", steps(part.args[0], process));
    } else {
      init_ &= where(part);
    }
  }

  States where(const Tree& predicate) const {
    States result;
    for (std::size_t i = 0; i < kStates; ++i) result[i] = module_.eval(predicate, states_[i], {})[0] != 0;
    return result;
  }

  void explore(const Tree& next) {
    next_.resize(kStates);
    for (States done, seen = init_; done != seen;)
      for (std::size_t i = 0; i < kStates; ++i) {
        if (!seen[i] || done[i]) continue;
        for (std::size_t j = 0; j < kStates; ++j)
          next_[i][j] = i != j && module_.eval(next, states_[i], states_[j])[0] != 0;
        done.set(i);
        seen |= next_[i];
      }
  }

  // Of a disjunct of Next.
  Steps steps(const Tree& action, int process) const {
    Steps result(kStates);
    for (std::size_t i = 0; i < kStates; ++i) {
      Names now = states_[i];
      now["p"] = {process};
      for (std::size_t j = 0; j < kStates; ++j)
        result[i][j] = next_[i][j] && module_.eval(action, now, states_[j])[0] != 0;
    }
    return result;
  }

  States reach(States from, const States& inside) const {
    from &= inside;
    for (States before; before != from;) {
      before = from;
      for (std::size_t i = 0; i < kStates; ++i)
        if (from[i]) from |= next_[i] & inside;
    }
    return from;
  }

  bool can_avoid(const States& from, const States& goal) const { return has_fair_cycle(reach(from, ~goal), ~States()); }

  // Every state can stutter, so every strongly connected component is a cycle.
  bool has_fair_cycle(const States& inside, const States& visited) const {
    for (std::size_t i = 0; i < kStates; ++i) {
      if (!inside[i] || !visited[i]) continue;
      States component = reach(States().set(i), inside);
      for (std::size_t j = 0; j < kStates; ++j) component[j] = component[j] && reach(States().set(j), inside)[i];
      const States unfair = unfair_part(component);
      if (unfair.none() || has_fair_cycle(component & ~unfair, visited)) return true;
    }
    return false;
  }

  States unfair_part(const States& component) const {
    States result;
    for (const auto& [strong, action] : fairness_) {
      States enabled;
      bool taken = false;
      for (std::size_t i = 0; i < kStates; ++i) {
        enabled[i] = component[i] && action[i].any();
        taken = taken || (component[i] && (action[i] & component).any());
      }
      if (!taken && (strong || enabled == component)) result |= enabled;
    }
    return result;
  }

  const Interpreter& module_;
  std::vector<Names> states_;
  States init_ = ~States();
  Steps next_;
  std::vector<std::pair<bool, Steps>> fairness_;
};

// Replaces each $c by a random production of c.
std::string generate(Rng& rng, std::string_view pattern) {
  static const std::map<char, std::vector<std::string_view>> grammar{
      {'l', {"\"a\"", "\"b\"", "\"c\""}},
      {'d', {"1", "2", "3"}},
      {'r', {"<", "<=", "=", "#", ">", ">="}},
      {'j', {"/\\", "\\/", "=>", "<=>"}},
      {'q', {"\\A", "\\E"}},
      {'k', {"0", "$d", "K", "K", "( $k - $d )", "( $k \\div $d )", "( $k % $d )", "( 2 * ( ( 1 - K ) \\div 2 ) )"}},
      {'n', {"x", "( ( x - $k ) \\div $d )", "( $k - ( x \\div 2 ) )"}},
      {'g', {"( $n $r $k )", "( ( $n - $k ) \\in Nat )", "( x \\in ( $k .. $d ) )", "( x \\in { 0 , $k } )"}},
      {'G', {"Guard", "$g", "( 0 = 0 )", "( 0 = 0 )"}},
      {'s',
       {"$g", "( $s $j $s )", "( ~ $s )", "( IF $g THEN $s ELSE $g )",
        "( $q p \\in Processes : ( At ( p , $l ) $j $g ) )", "( $q p \\in Processes : Differs ( p ) )",
        "( $q p \\in Processes : ( ~ At ( p , \"a\" ) ) )", "( $q p \\in Processes : At ( p , \"c\" ) )",
        "( Cardinality ( { p \\in Processes : ( ProcessesLocations [ p ] \\in { $l , $l } ) } ) $r $k )"}},
      {'u',
       {"UNCHANGED x", "( IF ( x < 3 ) THEN ( x ' = ( x + 1 ) ) ELSE UNCHANGED x )",
        "( ( x < 2 ) /\\ ( x ' = ( x + 2 ) ) )"}},
      {'c', {"UNCHANGED vars", "( Go ( p , $l ) /\\ UNCHANGED x )", "( Go ( p , \"c\" ) /\\ ( x ' = 0 ) )"}},
      {'a', {"A ( p )", "B ( p )", "( A ( p ) \\/ B ( p ) )", "C ( p )"}},
      {'w', {"WF_vars", "SF_vars"}},
      {'f',
       {"( 0 = 0 )", "$w ( Next )", "$w ( \\E p \\in Processes : $a )", "( \\A p \\in Processes : $w ( $a ) )",
        "( $f /\\ $f )"}},
      {'t', {"<> $s", "( $s ~> $s )", "[] <> $s", "<> [] $s"}}};
  std::string text;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] != '$') {
      text += pattern[i];
      continue;
    }
    const auto& productions = grammar.at(pattern[++i]);
    text += generate(rng, productions[rng.below(productions.size())]);
  }
  return text;
}

constexpr std::string_view kPattern = R"(---- MODULE Generated ----
CONSTANTS Processes, NbOfCorrProc, K
ASSUME NbOfCorrProc = 2 /\ K \in {1, 4}
VARIABLES ProcessesLocations, x
vars == << ProcessesLocations , x >>
TypeOk == ( ( x \in Nat ) /\ ( ProcessesLocations \in [ Processes -> { "a" , "b" , "c" } ] ) )
Init == ( ( x = 0 ) /\ ( ProcessesLocations \in [ Processes -> { "a" , $l } ] ) )
At ( q , l ) == ( ProcessesLocations [ q ] = l )
Differs ( q ) == \E p \in Processes : ( ProcessesLocations [ p ] # ProcessesLocations [ q ] )
Go ( q , l ) == ( ProcessesLocations ' = [ ProcessesLocations EXCEPT ![ q ]= l ] )
Guard == $g
A ( p ) == ( ( At ( p , "a" ) /\ Go ( p , "b" ) ) /\ ( $G /\ $u ) )
B ( p ) == ( ( At ( p , "b" ) /\ Go ( p , "c" ) ) /\ ( $G /\ $u ) )
C ( p ) == ( ( ProcessesLocations [ p ] \in { $l , $l } ) /\ ( Guard /\ $c ) )
Next == \E p \in Processes : ( A ( p ) \/ ( B ( p ) \/ C ( p ) ) )
Spec == ( ( Init /\ [][ Next ]_vars ) /\ $f )
Inv == $s
THEOREM Spec => []Inv
Live == $t
Moves == <> ( $q p \in Processes : ( ~ At ( p , "a" ) ) )
====)";

// The number of verdicts that were compared.
std::size_t compare_verdicts(const std::string& text) {
  std::vector<SpecResult> results;
  try {
    results = verify(read_tla(text, "generated.tla"), {.timeout_seconds = 2, .threads = 1});
  } catch (const InputError& error) {
    EXPECT_NE(error.expectation().find("outside cycles"), std::string::npos) << error.what() << text;
    return 0;
  }
  EXPECT_EQ(results.size(), 3U) << text;
  std::erase_if(results, [](const SpecResult& result) { return result.verdict == Verdict::kUnknown; });
  const Interpreter module(text);
  const Behaviors small(module, 1);
  const Behaviors large(module, 4);
  for (const SpecResult& result : results) {
    const Tree property = result.spec == "Inv" ? Tree{"[]", {{"Inv"}}} : module.body(result.spec);
    EXPECT_EQ(result.verdict == Verdict::kHolds, small.satisfy(property) && large.satisfy(property))
        << result.spec << "\n"
        << text;
  }
  return results.size();
}

TEST(TlaAgreement, GeneratedModulesHaveTheVerdictsOfTheirText) {
  const char* wanted = std::getenv("PARLEY_RANDOM_MODULES");  // NOLINT(concurrency-mt-unsafe): nothing sets it
  const std::size_t modules = wanted != nullptr ? std::stoul(wanted) : 25;
  Rng rng(1);
  std::size_t compared = 0;
  for (std::size_t i = 0; i < modules; ++i) compared += compare_verdicts(generate(rng, kPattern));
  RecordProperty("compared", std::to_string(compared));
  EXPECT_GT(compared, 2 * modules);
}

}  // namespace
}  // namespace parley::tla_oracle
