// Any text as a .pyv model: an InputError with a place, or a model whose random runs replay.
#include "models/first_order/fragment.hpp"
#include "models/first_order/reader.hpp"
#include "models/first_order/run_text.hpp"
#include "models/first_order/simulator.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of(R"(sort s @printed_by(a, b)
immutable function f(s): s  mutable relation p(s)  mutable constant n: int
derived relation d: d <-> exists X. p(X)
axiom f(f(X)) = X  init !p(X) & n = 0  # comment
twostate definition set(x: s) = p'(X) <-> p(X) | X = x
transition t(x) modifies p, n & set(x) & new(n) = if d then n * 2 else let k = 1 in n + k
safety [low] n <= 4 -> ~distinct(X, f(X))
twostate theorem low & t(X) -> safety'
sat trace { assert init t(*) | t any transition assert d }
)"),
          input_of(R"(sort s immutable relation lt(s, s) mutable relation p(s)
transition t(x: s) modifies p !p(x) & (p'(X) <-> p(X) | X = x)
finite s wellfounded lt assume [fair] weak t(X) & strong t(*)
liveness [all](a: s) { show always (enabled t(a) -> eventually taken t(a)) witness w: s. always p(w)
invariant triggered | true rank each X by lt within true. lex(!p(X), 1), sum(when(p(a), timer(p(w))), position(a, lt))
helpful weak t(X) if !p(X) })"),
          input_of("sort s mutable relation p(s) transition t(x: s) modifies p p(X) <-> old(p(x)) invariant p(X)")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  using namespace parley::first_order;
  try {
    const Model model = read_pyv(fuzz::text_of(data, size), "fuzz");
    Simulator simulator(model, 1);
    Run run = simulator.start(2);
    simulator.extend(run, 2);
    const Scenario any_run = violation_of(model, make_boolean(false), run.steps.size());
    outside_fragment(model, any_run);
    if (run.states.empty()) return 0;
    check(replay(model, any_run, run) != 0, "a random run replays");
    check(!to_table(model, run).empty(), "it can be printed");
  } catch (const InputError& error) {
    check(error.file() == "fuzz" && error.place().starts_with("line "), "the error names file and place");
  }
  return 0;
}
