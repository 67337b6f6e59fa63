// From a finding to its source line: suspects, the log call, the viewer's source pane, gdb and the sanitizer.
// A compilation takes seconds, so each test checks several things.
#include <nlohmann/json.hpp>

#include "explain/code/field_tree.hpp"
#include "explain/code/source_functions.hpp"
#include "protocols/core/reflect/describe.hpp"
#include "tests/cli/script_fixture.hpp"
#include "tests/cli/serve/browser.hpp"

namespace parley::cli {
namespace {

class OwnCode : public ScriptFixture {
 protected:
  // Writes the starter protocol with `code` after the statement that delivers.
  void write_demo(const std::string& code) const {
    folder_.write("added", code + "\n");
    expect_status(0, "parley new demo && sed -i '/state.delivered = true;/r added' demo/demo.hpp");
  }
  std::string place_of(const std::string& code) const {
    const std::string text = read_text(folder_.path() / "demo/demo.hpp");
    return "demo.hpp:" + std::to_string(1 + std::ranges::count(text.substr(0, text.find(code)), '\n'));
  }
  nlohmann::json explanation() const {
    return nlohmann::json::parse(read_text(folder_.path() / "r")).at("explanations").at(0);
  }

  const std::string attack_ = "parley attack demo/experiment.json --source demo --threads 1 --json r";
  // For explanations that depend on which run is found.
  const std::string test_ = R"(parley test --threads 1 --json r "$SOURCE"/tests/cli/explain/)";
  const std::string replay_ = "parley replay out/attack-counterexample.trace.jsonl --source demo";
};

TEST_F(OwnCode, AFindingLeadsToItsLines) {
  use_fixed_folder("debug");
  write_demo(R"(context.log("<i>{} delivers", context.self(), [] { return std::puts("evaluated") >= 0; });)");
  expect_status(0, "sed -i 's/< quorum(config)/< 2/' demo/demo.hpp");
  const std::string attack = attack_ + " --debug --set 'properties=[\"agreement\"]'";
  expect_status(1, attack + " >said");
  for (const char* text : {"delivered: false -> true", "delivers true", "^evaluated"})
    EXPECT_EQ(expect_status(0, std::string("grep -c '") + text + "' said"), "2\n") << text;
  expect_output(0, "cat said", "runs    demo.hpp:");
  expect_output(0, "cat said", " in count_echo, step");
  EXPECT_EQ(expect_status(0, replay_ + " --debug | grep -c '#  <i>p. delivers true'"), "2\n");

  expect_output(2, replay_ + " --break 100000", "--break expects a step below");
  if (chromium().empty() || expect_status(0, "command -v gdb || true").empty())
    GTEST_SKIP() << "the rest needs the packages chromium and gdb";
  const std::string step = explanation().at("key_steps").back().dump();
  expect_output(0,
                R"(printf 'set $s = &state\np $s->delivered\nfinish\np $s->delivered\n' | )" + replay_ + " --break " +
                    step + R"( | grep -o '\$[12] = .*')",
                "$1 = false\n$2 = true");

  Browser browser(chromium(), "file://" + (folder_.path() / "out/attack-counterexample.html").string());
  const auto has_run = [&](const std::string& code) {
    return browser.evaluate("[...document.querySelectorAll('.ran')].some(e => e.innerText.includes('" + code + "'))");
  };
  EXPECT_EQ(has_run("state.delivered = true"), true);
  EXPECT_EQ(browser.evaluate("document.querySelectorAll('i').length"), 0);
  browser.press("Home");
  EXPECT_EQ(has_run("state.delivered = true"), false);
  EXPECT_EQ(browser.evaluate("[...document.querySelectorAll('.row')].every(row => row.offsetHeight < 20)"), true);
  browser.press("m");
  EXPECT_GT(browser.evaluate("document.querySelector('.row.key').offsetHeight"), 40);
}

TEST_F(OwnCode, TheFirstSuspectIsTheTestOfAWeakQuorum) {
  expect_status(1, R"(parley explore "$SOURCE"/examples/bracha.json --set parameters/delivery_quorum=1 --json r \
      --threads 1 --set 'properties=["agreement"]')");
  const nlohmann::json first = explanation().at("suspects").at(0);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, ">= delivery_quorum(config)", first.at("text").get<std::string>());
  EXPECT_PRED_FORMAT2(testing::IsSubstring, " failing and ", first.at("evidence").get<std::string>());
}

TEST_F(OwnCode, AFailingHandlerLeadsToTheCheckThatLetItsValueThrough) {
  write_demo("if (is_allowed(config.n))\n  if (const auto slot = config.n; std::vector<int>(4).at(slot) != 0) return;");
  expect_status(0,
                "sed -i '0,/^namespace.*{/s//&\\n[[gnu::noipa]] inline bool is_allowed(unsigned slot) {"
                "\\n  return slot <= 4;\\n}/' demo/demo.hpp");
  expect_status(1, attack_);
  const nlohmann::json suspects = explanation().at("suspects");
  EXPECT_EQ(suspects.at(0).at("evidence"), "the handler failed at or near this line");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "return slot <= 4;", suspects.at(1).dump() + suspects.at(2).dump());
}

TEST_F(OwnCode, ALieLeadsToItsRuleAndAStallToItsField) {
  folder_.write("edits", R"(
/^  bool delivered/a std::map<int, std::string> notes = {{0, ""}, {1, ""}};
/^struct Protocol/i [[gnu::noipa]] inline bool is_sender(const Config& config, ProcessId from) {\
  return from == config.sender || from.value < config.n;\
}\
[[gnu::noipa]] inline bool is_plausible(const Echo& echo) { return echo.value != 12345; }\
inline bool is_brief(const Config& config, const State& state) { return config.n != 6 || state.notes.at(1) != "xx"; }
/ kName = /a static constexpr std::array kInvariants{each_process<&is_brief>("brief", "the note is brief")};
s/else if (from == config.sender)/else if (is_sender(config, from))/
s/get_if<Echo>(&message)/&; echo \&\& (config.value != 9 || is_plausible(*echo))/
/echoes.from. = value/a state.notes[1] += 'x';\
  if (config.n == 5 && from == context.self() && from.value == 1) state.notes[0].assign(3000, 'z');\
  if (!state.notes[0].empty()) return;
)");
  expect_status(0, "parley new demo && sed -i -f edits demo/demo.hpp");
  expect_output(1, test_ + "announce_last.scenario --source demo", " in is_sender, step");
  expect_output(1, test_ + "echo_last.scenario --source demo",
                "echo.value != 12345; }\n       it lets an altered or made-up Echo through");

  // The other entry of the map changes later, and blocks nothing.
  expect_output(1, attack_ + " --set n=5 --set attack/faulty=0", R"(notes[0]: "" -> ")" + std::string(3000, 'z') + '"');
  const nlohmann::json blocking = explanation().at("sections").back().at("facts");
  ASSERT_EQ(blocking.size(), 1U);
  const std::string line = std::to_string(blocking.at(0).at("step").get<int>() + 2);  // after the trace's header
  expect_output(0, "sed -n " + line + "p out/attack-counterexample.trace.jsonl", R"("text":"Announce)");

  // That step also changes `echoes`, which breaks nothing.
  expect_output(1, attack_ + " --set n=6 --set attack/faulty=0", "Breaking fields");
  const nlohmann::json breaking = explanation().at("sections").back().at("facts");
  ASSERT_EQ(breaking.size(), 1U);
  EXPECT_EQ(breaking.at(0).at("differences").at(0).at("path"), "notes[1]");
}

TEST_F(OwnCode, SuspectsFollowUnsavedFieldsCallsAndStalls) {
  folder_.write("edits", R"(
s/^  context.persist(Voted/  if (config.retry_ticks_max != 301) context.persist(Voted/
s/if (propose.proposal.ballot < state.known.promised/& || config.retry_ticks_max == 302/
)");
  expect_status(0, R"(cp -r "$SOURCE"/protocols/consensus/paxos . && sed -i -f edits paxos/paxos.cpp)");
  const std::string attack =
      R"(parley attack "$SOURCE"/examples/paxos.json --threads 1 --json r --set parameters/retry_ticks_max=)";
  const auto suspects = [&](const std::string& command, std::size_t first = 3) {
    expect_status(1, command + " --source paxos");
    const nlohmann::json found = explanation().at("suspects");
    std::string text;
    for (std::size_t rank = 0; rank < first; ++rank)
      text += found.at(rank).at("function").get<std::string>() + ": " + found.at(rank).at("evidence").dump() + "\n";
    return text;
  };
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"(vote: "it sets known.voted without persisting it")",
                      suspects(attack + "301"));
  // Both crashes lose a vote.
  const std::string lost = suspects(test_ + "lost_vote.scenario", 4);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"(on_propose: "it calls vote, which sets known.voted)", lost);
  EXPECT_TRUE(lost.starts_with(R"(vote: "it sets known.voted without persisting it, and the crash in step)")) << lost;
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"(count_vote: "it calls decide, on which the violation)", lost);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"(on_propose: "it still handles or tests Propose)",
                      suspects(attack + "302"));
}

TEST_F(OwnCode, TheSanitizerNamesTheLine) {
  use_fixed_folder("sanitize");
  write_demo(R"(std::vector<Value> seen(config.n, value);
    const Value& first = seen.front();
    seen.resize(config.n * 10);
    if (config.n == 4) value = first;
    if (config.n == 5) std::memmove(seen.data(), &first, config.t * sizeof first);
    if (config.n == 6) value = seen[config.n * 10];
    if (config.n == 7) value = static_cast<int>(config.n) + 2147483647;
    if (config.n == 8) value = *reinterpret_cast<Value*>(config.n);)");
  const std::string unlogged = "unset ASAN_OPTIONS UBSAN_OPTIONS; ";  // tools/sanitize.sh would count these reports
  const std::string attack = unlogged + attack_ + " --sanitize --set n=";
  const std::string freed = " (freed at " + place_of("seen.resize") + ")";
  expect_output(1, attack + "4", "heap-use-after-free at " + place_of("n == 4") + freed);
  expect_output(1, unlogged + explanation().at("replay").get<std::string>(),
                "heap-use-after-free at " + place_of("n == 4") + freed + "\n");
  expect_output(1, unlogged + "parley test out --source demo --sanitize", "heap-use-after-free");
  expect_output(3, "parley test out --source demo --set n=9 --budget 5", "add --sanitize");
  expect_output(1, attack + "5", "heap-use-after-free at " + place_of("n == 5") + freed);
  expect_output(1, attack + "6", "size() at " + place_of("n == 6"));
  expect_output(1, attack + "7", "signed overflow at " + place_of("n == 7"));
  expect_output(1, attack + "8", "SIGSEGV at " + place_of("n == 8"));
  expect_status(0, attack + "9 --budget 20");
}

TEST_F(OwnCode, DependenciesReachTheCompilerTheLinkerAndTheEditor) {
  write_demo("if (limit() < LEAST) throw std::range_error(\"too low\");");
  expect_status(0, "mkdir 'a b' && echo 'int limit();' >'a b/limit.h' && sed -i '1i #include <limit.h>' demo/demo.hpp");
  folder_.write("demo/parley_build.json",
                R"({"includes": ["../a b"], "libraries": ["../a b/limit.a", "m"], "compile_options": ["-DLEAST=2"]})");
  expect_output(2, attack_, "/libraries/0");
  const auto with_limit = [&](const std::string& limit) {
    return "echo 'int limit() { return " + limit + "; }' | c++ -xc++ -c - -o l.o && ar rc 'a b/limit.a' l.o\n" +
           attack_;
  };
  expect_status(0, with_limit("2") + " --budget 50 --compile-commands");
  expect_output(1, with_limit("1"), "1. " + place_of("too low") + " in count_echo");
  const nlohmann::json commands = nlohmann::json::parse(read_text(folder_.path() / "demo/compile_commands.json"));
  std::string command;
  for (const nlohmann::json& word : commands.at(0).at("arguments")) command += word.dump() + " ";
  expect_output(0, command + "-E | grep 'too low'", "limit() < 2");
  folder_.write("demo/parley_build.json", R"({"include": []})");
  expect_output(2, attack_, "parley_build.json");
}

TEST(SourceFunctions, HaveTheCallsInTheirTestsAsRules) {
  const std::vector<explain::SourceFunction> functions = explain::functions_in("", R"(
    void receive(Vote&& vote) {
      if (!is_valid(vote) ||
          votes.size() < quorum()) return reject(vote);  // if (comment())
    }
    bool is_valid(const Vote& vote) { return is_signed(vote) && (vote.flags & 1) != 0; })");
  const explain::FunctionWords handler = explain::words_of(functions.at(0));
  EXPECT_EQ(handler.rules, (std::set<std::string>{"is_valid", "quorum"}));
  EXPECT_EQ(handler.tests, 2U);
  const explain::FunctionWords rule = explain::words_of(functions.at(1));
  EXPECT_EQ(rule.rules, std::set<std::string>{"is_signed"});
  EXPECT_EQ(rule.tests, 1U);
}

TEST(SourceFunctions, TellWritesFromReads) {
  const std::string text = R"(void handle() {
    Channel& channel = node.channel;
    const int view = state.view;
    const Slot& old = state.slots[0];
    Slot& slot = state.slots[view];
    if (state.view == 1 || state.voted <= view) state.lock->view = view;
    ++state.sent, state.height += 2, state.votes[from].insert(state.self);
  })";
  std::string written;
  for (const explain::Access& access : explain::words_of(explain::functions_in("", text).at(0)).accesses)
    if (access.writes) written += access.names.at(1) + " " + std::to_string(access.line) + ", ";
  EXPECT_EQ(written, "slots 5, lock 6, sent 7, height 7, votes 7, ");
}

struct Slot {
  int view = 0;
  bool is_done = false;
};
struct Replica {
  std::vector<Slot> slots;
  int view = 0;
};

TEST(FieldTree, NamesChangesAsTheSourceDoes) {
  explain::FieldTree tree;
  const Replica before{{{1, false}}, 1};
  const Replica after{{{1, false}, {2, false}}, 1};
  const explain::FieldHashes hashes = tree.hash(reflect::const_ref(before));
  const explain::FieldIds changed = explain::differing_fields(hashes, tree.hash(reflect::const_ref(after)));
  const auto has_changed = [&](const std::vector<std::string>& names) {
    const explain::FieldIds fields = tree.named_by(names);
    return fields.size() == 1 && changed.contains(*fields.begin());
  };
  EXPECT_TRUE(has_changed({"replica", "slots", "resize"}));
  EXPECT_TRUE(has_changed({"step", "replica", "slots", "view"}));
  EXPECT_FALSE(has_changed({"replica", "view"}));
  EXPECT_FALSE(has_changed({"slot", "is_done"}));
}

TEST(SourceFunctions, AreFoundAmongBracesThatOpenNone) {
  const std::string text = R"code(namespace a {  // void comment() {
    #pragma open() {
    struct alignas(8) S : Base {
      int limit = 1'000 + f(2);
      S() : limit{1}, other(2) { use('}', "\"}", R"x(")})x"); }
     private:
      void receive(ProcessId from, const Ask& ask = {}) {
        each([&](int) { ++limit; });
      }
      [[nodiscard]] auto receive(ProcessId from, const Signed<Vote>& vote) -> std::size_t { return {}; }
      void receive(ProcessId from, const Signed<Nack>& nack) {}
      bool operator<(const S&) const { return true; }
    };
    constexpr auto twice = [](int x) { return 2 * x; };
  })code";
  std::string found;
  for (const explain::SourceFunction& one : explain::functions_in("", text))
    found += one.name + " " + std::to_string(one.first) + "+" + std::to_string(one.lines.size()) + ", ";
  EXPECT_EQ(found, "S 5+1, receive(Ask) 7+3, receive(Vote) 10+1, receive(Nack) 11+1, operator< 12+1, twice 14+1, ");
  for (std::size_t size = 0; size < text.size(); ++size)
    EXPECT_LE(explain::functions_in("", text.substr(0, size)).size(), 6U);
}

}  // namespace
}  // namespace parley::cli
