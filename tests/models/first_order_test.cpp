// The .pyv reader and the evaluator.
#include <gtest/gtest.h>

#include "models/first_order/evaluator.hpp"
#include "models/first_order/formula_text.hpp"
#include "models/first_order/reader.hpp"
#include "support/error.hpp"

namespace parley::first_order {
namespace {

Model with_vocabulary(const std::string& text) {
  return read_pyv("sort s mutable relation p(s) mutable constant c: s\n" + text, "m");
}

std::string pyv_error(const std::string& text) {
  try {
    with_vocabulary(text);
  } catch (const InputError& error) {
    return error.what();
  }
  return "accepted";
}

// In the state where p holds of the first of two elements, and c is that element.
Value truth_of(const std::string& text) {
  const Model model = with_vocabulary(text);
  return Evaluator(model, {2, 0, 2}).evaluate(model.invariants[0].formula, {{1, 0}, {0}});
}

TEST(PyvReader, ErrorsNameLineAndColumn) {
  for (const auto& [text, error] : std::initializer_list<std::pair<const char*, const char*>>{
           {"safety p(c", "11: expected ')', found the end"},
           {"safety p(1)", "10: expected sort s, found sort int"},
           {"safety p(c, c)", "8: expected 1 argument"},
           {"safety p(x)", "10: expected a declared name"},
           {"safety X = Y", "8: expected a variable whose sort"},
           {"safety c = c = c", "14: expected parentheses"},
           {"safety p'(c)", "8: expected an expression over one state"},
           {"safety 99999999999999999999 > 0", "8: expected an integer below"},
           {"axiom p(X)", "7: expected an immutable symbol"},
           {"definition d() = d", "18: expected a definition that does not use itself"},
           {"transition t() modifies p p'(c')", "12: expected c in 'modifies'"},
           {"transition t() modifies p p(c)", "25: expected a symbol whose next value"},
           {"transition t() modifies c new(c) = old(c)", "27: expected either old() or new()"},
           {"transition t() modifies p p(c) <-> old(p(c))", "12: expected c in 'modifies'"},
           {"sat trace { t }", "13: expected a declared transition"}})
    EXPECT_TRUE(pyv_error(text).starts_with(std::string("m: line 2, column ") + error)) << pyv_error(text);
}

TEST(PyvReader, RefusesExplosiveInput) {
  EXPECT_NE(pyv_error("safety " + std::string(100'000, '(')).find("200 levels"), std::string::npos);
  std::string doubling = "safety let x = true in ";
  for (int i = 0; i < 80; ++i) doubling += "let x = x & x in ";
  EXPECT_NE(pyv_error(doubling + "x").find("1,000,000 terms"), std::string::npos);
}

TEST(PyvReader, AcceptsAllLineEnds) {
  EXPECT_EQ(read_pyv("# a\r\n# b\rsafety true", "m").invariants.at(0).name, "safety-3");
}

TEST(PyvReader, PrecedenceSurvivesPrinting) {
  for (const std::string formula : {"true | true & false", "false -> false -> false", "!(false -> true <-> false)",
                                    "1 + 2 * 3 = 7", "5 - 2 - 1 = 2", "| & true & false | true",
                                    "if true then true else true & false", "2 >= 2 & 2 <= 2 & 3 > 2 & !(2 < 2)",
                                    "!distinct(1, 2, 1)", "exists X. !p(X) & X ~= c", "p(X) -> exists X. !p(X)"}) {
    EXPECT_EQ(truth_of("safety " + formula), 1) << formula;
    const Model model = with_vocabulary("safety " + formula);
    EXPECT_EQ(truth_of("safety " + to_pyv(model, model.invariants[0].formula)), 1) << formula;
  }
}

TEST(PyvReader, DefinitionsDoNotCaptureArguments) {
  EXPECT_EQ(truth_of("definition alone(y: s) = X = y  safety alone(X)"), 0);
}

TEST(PyvEvaluator, DoesNotGuess) {
  EXPECT_EQ(truth_of("safety 9223372036854775807 + 2 < 0"), kUndefined);
  EXPECT_EQ(truth_of("safety forall N: int. N < 5"), kUndefined);
}

TEST(PyvEvaluator, ExplainsAConcreteStepInEachDialect) {
  for (const std::string body :
       {"new(p(X)) <-> p(X) | X = x", "p'(X) <-> p(X) | X = x", "p(X) <-> old(p(X)) | X = x"}) {
    const Model model = with_vocabulary("transition t(x: s) modifies p " + body);
    Evaluator evaluator(model, {2, 0, 2});
    const State before{{0, 0}, {0}};
    EXPECT_EQ(evaluator.find_step(before, {{0, 1}, {0}}).value_or(Step{}).arguments, std::vector<Value>{1});
    EXPECT_EQ(evaluator.find_step(before, before).value_or(Step{}).transition, model.stutter());
    EXPECT_FALSE(evaluator.find_step(before, {{1, 1}, {0}}));
    EXPECT_FALSE(evaluator.find_step(before, {{0, 1}, {1}})) << "c is outside modifies";
  }
}

TEST(PyvReader, NewAroundAParameterAppliesToTheArgument) {
  const auto reads_next_c = [](const std::string& body) {
    const Model model = with_vocabulary(
        "twostate definition mark(x: s) = new(p(x))  twostate definition relay(y: s) = mark(y) "
        "twostate definition primed(x: s) = p'(x)  transition t() modifies p " +
        body);
    return any_node(model.transitions[0].body, [](const Node& node) { return node.next && node.id == 1; });
  };
  EXPECT_TRUE(reads_next_c("mark(c)"));
  EXPECT_TRUE(reads_next_c("relay(c)"));
  EXPECT_FALSE(reads_next_c("primed(c)"));
  EXPECT_FALSE(reads_next_c("let v = c in relay(v)"));
  EXPECT_THROW(reads_next_c("mark(new(c))"), InputError);
}

TEST(PyvReader, WarnsOnceOfWhatMypyvyReadsDifferently) {
  for (const char* text :
       {"immutable constant N: s safety p(N) | p(N)", "mutable relation UP safety UP",
        "transition t() modifies p, c c = old(c)", "definition d(x: s) = p(x) transition t() modifies p d'(c)"})
    EXPECT_EQ(with_vocabulary(text).warnings.size(), 1U) << text;
  EXPECT_TRUE(with_vocabulary("mutable relation R(s) transition t(N: s) modifies p p'(N) & R(X)").warnings.empty());
}

}  // namespace
}  // namespace parley::first_order
