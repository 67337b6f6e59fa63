// What the scans of a symbolic build refuse, and the ordinary code that they let pass.
#include "targets/protocol/proofs/unseen_access.hpp"

#include <gtest/gtest.h>

#include "targets/protocol/proofs/lookups.hpp"

namespace parley::cli {
namespace {

// The code begins in line 7 of a.hpp.
std::optional<targets::UnseenAccess> access_in(const std::string& code) {
  return targets::unseen_access_in_code(
      "void* before;\nstruct parley_users_code_begins;\n# 6 \"a.hpp\" 1\nstruct Echo {};\n" + code +
      "\nstruct parley_users_code_ends;\nvoid* after;\n");
}

TEST(UnseenAccess, CodeThatCouldGetPastTheSymbolicTypesIsRefusedWithItsLine) {
  for (const char* code :
       {"reinterpret_cast<int&>(n)", "std::memcpy(&a, &n, 4)", "__builtin_memcpy(&a, &n, 4)", "void const* p = &n;",
        "sizeof(n)", "union U {};", "std::is_integral_v<decltype(n)>", "std::is_same_v<decltype(n), Value>",
        "std::is_same<decltype(n), Echo>", "requires { n.x; }", "catch (unsigned)", "template <> struct S<unsigned>;",
        "int f(unsigned) {} int f(auto) {}", "template <class T> int f(T) {} auto f(unsigned) const -> int {}",
        "int f(SymbolicCount) {} int f(long) {}", "mutable unsigned n;", "[[maybe_unused]] mutable unsigned n;",
        "long double x;", "const_cast<Config&>(config)"}) {
    const std::optional<targets::UnseenAccess> found = access_in(code);
    ASSERT_TRUE(found) << code;
    EXPECT_EQ(found->place, (derive::SourceLine{"a.hpp", 7})) << code;
  }
  EXPECT_EQ(access_in("# 1 \"/usr/b.h\" 1 3\nint a;\n# 20 \"a.hpp\" 2\n\nsizeof(n)").value().place.line, 21U);
}

TEST(UnseenAccess, OrdinaryCodePasses) {
  for (const char* code :
       {"std::is_same_v<std::decay_t<decltype(m)>, Echo>", "sizeof...(Ts)", "f(\"sizeof \\\" union\", R\"(asm\")\");",
        "int f(Echo) {} int f(Ready) {}", "int f(SymbolicCount, Echo) {} int f(SymbolicCount, Ready) {}",
        "int f(auto) {} int g() { if (f(1)) { return f(2) ? f(3) : 0; } }", "[a]() mutable {}", "[a] mutable {}",
        "# 1 \"/usr/b.h\" 1 3 4\nvoid* p;\n# 8 \"a.hpp\" 2"})
    EXPECT_FALSE(access_in(code)) << code;
}

// A handler with these statements.
std::optional<targets::UnseenAccess> access_in_handler(const std::string& statements) {
  return access_in(R"(struct Config { SymbolicCount n, t; };
struct State { SymbolicSet votes; bool bit; SymbolicCount both() const { return votes.size(); }
               SymbolicCount take(SymbolicId id) { votes.insert(id); return votes.size(); } };
SymbolicCount quorum(const Config& config) { return config.n - config.t; }
SymbolicCount add(State& state, SymbolicId id) { return state.take(id); }
template <int kBy> SymbolicCount shift(State& state) { return state.take({}); }
SymbolicCount flip(State& state) { state.bit = !state.bit; return 1; }
SymbolicCount sum(State& state) { SymbolicCount all = 0; for (int i = 0; i < 2; ++i) all += state.both(); return all; }
void handle(const Config& config, State& state, SymbolicId from, const Vote& vote) {
  const auto peek = [&](bool) { return state.votes.size(); };
  const auto drop = [&] { return state.votes.erase(from); };
  const auto note = [&]() -> SymbolicCount { state.votes.erase(from); return 0; };
)" + statements + "}");
}

TEST(UnseenAccess, AnOperandMayNotWriteWhatAnotherReads) {
  for (const char* code :
       {"return state.votes.size() + add(state, from);", "if (add(state, from) == state.both()) {}",
        "f(2 * (state.take(from) - 1) < peek(true));", "x = peek(state.bit) + flip(state);",
        "auto& votes = state.votes; x = note() >= votes.size();", "x = drop() + state.votes.size();",
        "const Adder more{state}; x = state.both() < more(from);", "x = shift<2>(state) + state.both();",
        "f(add(state, from), state.both());", "x = (state.votes.insert(from) ? 1 : 0) + state.votes.size();",
        "x = std::exchange(state.votes, {}).size() != std::max(state.both(), config.t);"}) {
    const std::optional<targets::UnseenAccess> found = access_in_handler(code);
    ASSERT_TRUE(found) << code;
    EXPECT_EQ(found->place.line, 19U) << code;
  }
  for (const char* code :
       {"if (add(state, from) >= quorum(config)) {}", "x = add(state, from) > 2 * config.t + 1;",
        "const SymbolicCount before = state.both(); x = add(state, from) > before;", "x = sum(state) + sum(state);",
        "if (state.votes.insert(from) && state.votes.size() > config.t) {}", "x = peek(true) + peek(false);",
        "if (state.votes.insert(from)) *x = state.both() + 1;", "x += add(state, from); x += state.both();",
        "x = state.log.emplace(from, vote.value).first->second != vote.value;",
        "f(config, state, add(state, from), from);", "x = static_cast<SymbolicCount>(add(state, from));"})
    EXPECT_FALSE(access_in_handler(code)) << code;
}

TEST(UnseenAccess, AConstParameterMayHoldAReference) {
  const auto is_refused = [](const std::string& before, const std::string& parameter) {
    return access_in(
               "struct State { SymbolicSet votes; };" + before + " bool add(" + parameter +
               " to) { return to.votes.insert({}); } void f(State& state) { x = add(state) + state.votes.size(); }")
        .has_value();
  };
  EXPECT_TRUE(is_refused("struct Env { SymbolicSet& votes; };", "const Env&"));
  EXPECT_TRUE(is_refused("struct Env { State* state; }; struct Outer { int a{1}; Env env; };", "Outer"));
  EXPECT_TRUE(is_refused("using Env = std::tuple<State&>;", "const Env&"));
  EXPECT_TRUE(is_refused("template <class T>", "const T&"));
  EXPECT_TRUE(is_refused("", "std::vector<State>::iterator"));
  EXPECT_FALSE(is_refused("", "State"));
  EXPECT_FALSE(
      is_refused("struct Copy { SymbolicSet votes; const SymbolicSet& of(State& a) { return a.votes; } };", "Copy"));
}

TEST(UnseenAccess, AnOperandMayNotAddAKeyThatAnotherSees) {
  const auto is_refused = [](const std::string& statements) {
    return access_in(R"(using ByValue = std::map<int, SymbolicSet>;
struct State { std::map<int, SymbolicSet> echoes; ByValue inits{}, acks = {}, readies{}; std::array<ByValue, 2> phases;
               std::map<int, std::map<int, SymbolicSet>> rounds; std::map<int, std::array<SymbolicSet, 2>> bits; };
ByValue& echoes_of(State& state) { return state.echoes; }
std::size_t kinds(State& state) { return state.rounds[0].size(); }
SymbolicCount backers(State& state, int value) { return state.echoes[value].size(); }
bool is_split(const State& state) { return state.echoes.size() > 1; }
SymbolicCount lead(const Config& config, ByValue& votes, int value) { return votes[value].size() + config.t + value; }
void handle(const Config& config, State& state, int value) {)" +
                     statements + "}")
        .has_value();
  };
  for (const char* code :
       {"x = state.echoes[value].size() < state.echoes.size();", "x = state.readies.size() + state.readies[0].size();",
        "x = backers(state, value) > (is_split(state) ? 1 : 2);",
        "x = state.phases[0][value].size() < state.phases[0].size();",
        "x = state.rounds.at(0)[value].size() < kinds(state) || state.rounds[0][1].size() < kinds(state);",
        "auto& round = state.rounds[0]; x = round[value].size() < kinds(state);",
        "for (auto& [key, round] : state.rounds) x = round[value].size() < round.size();",
        "const auto few = [](auto& votes) { return votes.size() > votes[0].size(); };",
        "x = state.echoes.at(value).size() + state.echoes[value].size();",
        "auto& some = value ? state.echoes : state.readies; x = std::size(some) + some[value].size();",
        "auto* some = &state.echoes; x = some->begin()->second.size() > (*some)[value].size();",
        "auto it = state.rounds.find(0); x = it->second[value].size() < it->second.size();",
        "decltype(state.echoes)& some = state.echoes; x = some[value].size() < std::size(some);",
        "x = echoes_of(state)[value].size() < state.echoes.size();",
        "std::pair<ByValue, ByValue> two; x = two.first[value].size() > two.first.size();",
        "auto copy = state.echoes; x = copy[value].size() > copy.size();",
        "auto old = std::exchange(state.echoes, {}); x = old[value].size() > old.size();",
        "auto &one = state.echoes, &two = state.acks; x = two[value].size() > two.size();",
        "auto& heard = state.echoes; x = heard[value].size() < heard.size();"})
    EXPECT_TRUE(is_refused(code)) << code;
  for (const char* code :
       {"x = state.echoes[value].size() >= config.n - config.t;", "x = backers(state, 0) + backers(state, 1);",
        "x = state.echoes[0].size() + state.readies[1].size();",
        "x = state.bits[0][0].size() + state.bits[0][1].size();",
        "x = state.rounds[0][value].size() > state.echoes[value].size() + state.phases[1][value].size();",
        "const auto values = state.echoes.size(); x = state.echoes[value].size() > values;",
        "for (auto& [key, voters] : state.echoes) x = voters.size() + state.readies[key].size();",
        "const auto on = [&](const auto& vote) { return state.echoes[vote.value].size() > vote.least; };",
        "auto& round = state.rounds[0]; x = round[0].size() + round[1].size() >= config.n - config.t;",
        "x = state.echoes.size() == 1 && backers(state, 0) > config.t;",
        "x = lead(config, state.readies, 0) > config.t;",
        "auto& heard = state.echoes[value]; x = heard.size() > state.readies[value].size();"})
    EXPECT_FALSE(is_refused(code)) << code;
}

TEST(Lookups, ConstantTablesAndMasksAreToldFromTallies) {
  const auto looks_up = [](const std::string& statement) {
    return targets::has_lookups(R"(struct parley_users_code_begins;
constexpr std::array<Kind, 4> kKinds{};  constexpr bool kFlags[8] = {};  constexpr auto kMask = 5U;
struct State { std::array<std::optional<Value>, 2> kept; std::map<Value, std::set<Value>> votes; };
void handle(const Config& config, State& state, Value value) { )" +
                                statement + "}");
  };
  for (const char* code :
       {"kKinds[value];", "ns::kFlags[value & 7];", "kKinds.at(value);", "config.weights[value];",
        "(kMask >> value) & 1;", "(1U << value) & kMask;", "\"ab\"[value % 2];", "std::array{1, 2}[value];",
        "table()[value];", "x = state.enabled >> value;", "*std::next(first, value % 8);", "f(value & kMask);",
        "f(kOther & value);", "f(value & (kA | kB));", "value &= ~config.flag;", "value >>= 4;",
        "f(value % state.kept.size());", "const Kind* kinds = g(); kinds[value];", "int own[2] = {1, 2}; own[value];"})
    EXPECT_TRUE(looks_up(code)) << code;
  for (const char* code : {"", "state.votes[value].insert(1);", "state.kept.at(value);", "kKinds[1];", "x = 1 << 4;",
                           "x = value % config.n;", "State& other = state;", "std::string& s = f(&state);",
                           "const auto& x = y;", "std::is_same_v<std::decay_t<decltype(x)>, A<B<2>>>;",
                           "const auto [a, b] = f([&] {});", "if (x) [[likely]] {}", "auto& s = state.kept; s[value];"})
    EXPECT_FALSE(looks_up(code)) << code;
}

TEST(UnseenAccess, GlobalsAndUnknownImportsAreRefused) {
  const auto word_of = [](const std::string& name, const std::string& section) {
    return targets::unseen_access_in_symbols(name + "  |0|  b  |OBJECT|8|  |" + section + "\n")
        .value_or(targets::UnseenAccess{})
        .word;
  };
  EXPECT_EQ(word_of("rand", "*UND*"), "rand");
  EXPECT_EQ(word_of("std::chrono::_V2::steady_clock::now()", "*UND*"), "now");
  EXPECT_EQ(word_of("parley::a::operator|(A, A) const::seen", ".bss._ZZ"), "seen");
  for (const char* section : {".data", ".data.rel.local", ".tbss", ".tdata"}) EXPECT_EQ(word_of("a::n", section), "n");
  for (const char* section : {".text", ".rodata", ".data.rel.ro.local"}) EXPECT_EQ(word_of("a::n", section), "");
  for (const char* name : {"memchr", "strncmp"}) EXPECT_EQ(word_of(name, "*UND*"), name);
  for (const char* name : {"memcpy", "operator new(unsigned long)"}) EXPECT_EQ(word_of(name, "*UND*"), "");
}

}  // namespace
}  // namespace parley::cli
