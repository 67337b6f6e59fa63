// kafka and the txn workloads: a correct node, and a broken one for each anomaly, in real and in virtual time.
#include "tests/cli/foreign/fixture.hpp"

namespace parley::cli {
namespace {

class ForeignWorkloads : public ForeignTest, public testing::WithParamInterface<std::string> {
 protected:
  static constexpr const char* kCommit = R"(return {"txn": apply(self.data, steps)})";
  static constexpr const char* kUpdate = R"(committed.update(body["offsets"]))";

  static bool is_real() { return GetParam() == "real"; }

  // The first finding ends a test, so a long time limit costs nothing.
  Finished broken(const std::string& old, const std::string& fresh, const std::string& options) const {
    return test(old, fresh, "--nodes solo --concurrency 2 --max-writes-per-key 1000 " + options, "60");
  }
  Finished test(const std::string& old, const std::string& fresh, const std::string& options,
                const std::string& seconds = "0.2") const {
    const std::string pace =
        is_real() ? " --rate 1000 --reruns 0 --time-limit " + seconds : " --threads 1 --time-limit 60";
    return attack(patched("tests/cli/foreign/data/primary_node.py", old, fresh), GetParam() + pace + ' ' + options);
  }
};

INSTANTIATE_TEST_SUITE_P(Time, ForeignWorkloads, testing::Values("real", "virtual"));

TEST_P(ForeignWorkloads, ACorrectNodePasses) {
  const std::string faults = is_real() ? "--nemesis majorities-ring,pause" : "--nemesis partition,kill --budget 8";
  for (const char* workload : {"kafka", "txn-list-append", "txn-rw-register"}) {
    expect(test("", "", faults + " -w " + workload), 0);
    if (!is_real()) continue;
    // The last send may be acknowledged after the last poll.
    const Finished checked = run(command({"check", path("out/history.edn")}, ""));
    expect(checked, verdict("delivery") == "unknown" ? 3 : 0);
  }
}

TEST_P(ForeignWorkloads, EachAnomalyOfTransactionsIsFound) {
  const std::string commit = kCommit;
  // These answer from the state before the previous transaction.
  const std::string stale = "done = apply(dict(self.old), steps); apply(self.data, steps); return {'txn': done}";
  const std::string otherwise = "\n        " + commit;
  const std::string only_reads = "if all(s[0] == 'r' for s in steps): ";
  const std::string no_conflict =
      "if all(self.old.get(str(k)) == self.data.get(str(k)) for f, k, _ in steps if f != 'r'): ";
  const std::string lists = "-w txn-list-append --consistency-models ";
  const std::string registers = "-w txn-rw-register --consistency-models ";
  const std::vector<std::array<std::string, 4>> cases{
      {"unwritten-read", registers + "PL-1", "state.get(name) if", "state.get(name, 0) if"},
      {"duplicate-elements", lists + "PL-1", "[]), value]", "[]), value, value]"},
      {"G0", lists + "PL-1", "[*state.get(name, []), value]", "[*state.get(name, []), value][::-1]"},
      {"G1a", lists + "PL-2", commit,
       "done = apply(self.data, steps); return ABORT if len(steps) == 2 else {'txn': done}"},
      {"G1b", registers + "PL-2", commit,
       "done = apply(self.data, steps); apply(self.data, steps[::-1]); return {'txn': done}"},
      {"G1c", registers + "PL-2", "before = dict(self.data)", R"(held = vars(self).pop("held", None)
        if not held: self.held = request; return
        for a, b in (held, request), (request, held):
            own = [k for f, k, _ in a.body["txn"] if f == "w"]
            self.reply(a, txn=apply({str(k): v for _, k, v in b.body["txn"] if v and k not in own}, a.body["txn"]))
        return)"},
      {"future-read", registers + "PL-2", commit, "apply(self.data, steps); " + commit},
      {"torn-append", lists + "PL-2", commit,
       "last = [*{s[1]: s for s in steps if s[0] != 'r'}.values()]; "
       "done = [apply(self.data, [s])[0] if s[0] == 'r' else s for s in steps]; "
       "apply(self.data, last); return {'txn': done}"},
      {"incompatible-order", lists + "PL-2", commit, stale},
      {"internal", registers + "read-atomic", commit, "self.data.clear(); return {'txn': steps}"},
      {"fractured-read", registers + "read-atomic", commit,
       only_reads + "return {'txn': apply({**self.data, '0': None}, steps)}" + otherwise},
      {"lost-update", registers + "cursor-stability", commit, stale},
      {"G-single", lists + "PL-SI", commit,
       only_reads + "return {'txn': apply({**self.data, '0': []}, steps)}" + otherwise},
      {"G-nonadjacent", lists + "PL-SI", commit,
       only_reads +
           "return {'txn': apply({**self.data, str(steps[0][1]): []}, steps)}\n        "
           "if len(steps) > 1: return ABORT" +
           otherwise},
      {"G2-item", lists + "PL-SI,serializable", commit, no_conflict + stale + otherwise},
      {"G-single-realtime", registers + "serializable,PL-SS", commit, only_reads + stale + otherwise}};
  for (const auto& [anomaly, options, old, fresh] : cases) {
    const Finished finished = broken(old, fresh, options);
    expect(finished, 1, "the transactions violate");
    const std::string found = result().at("anomalies").at(0).at("name");
    // Whether the two transactions of a stale read share a client depends on the schedule.
    EXPECT_EQ(found == "G-single-process" ? "G-single-realtime" : found, anomaly) << finished.out;
    expect(run(command({"check", path("out/history.edn")}, options.substr(options.find("--")))), 1, found);
  }
}

TEST_P(ForeignWorkloads, EachAnomalyOfLogsIsFound) {
  const std::string append = R"(log.append([offset, body["msg"]]))";
  const std::vector<std::array<std::string, 4>> cases{
      {"unique_offsets", "said it holds", "2 * len(log)", "0"},
      {"unique_offsets", "at both offsets", append, append + "; log.append([offset + 1, body['msg']])"},
      {"log_order", "skipped", "[:3]", "[-1:]"},
      {"log_order", "goes back", "e[0] >= first", "e[0] >= first - 1"},
      {"log_order", "previous send", "10 + 2 * len(log)", "-1 - len(log)"},
      {"validity", "never sent", R"([offset, body["msg"]])", "[offset, 'x']"},
      {"validity", "", R"(return {"offset": offset})", "return ABORT"},
      {"committed_offsets", "before any client", "committed[key] for", "committed[key] + 5 for"},
      {"committed_offsets", "before any client", kUpdate, std::string(kUpdate) + "; return ABORT"},
      {"well_formed", "expected the field msgs", R"({"msgs")", R"({"offsets")"}};
  for (const auto& [property, text, old, fresh] : cases) {
    const Finished finished = broken(old, fresh, "-w kafka");
    // In virtual time, a poll that returns one offset twice can overtake the reply to the second send.
    const bool is_overtaken = !is_real() && fresh == "0" && verdict("log_order") == "violated";
    expect(finished, 1, is_overtaken ? "goes back" : text);
    EXPECT_TRUE(is_overtaken || verdict(property) == "violated") << fresh;
    // A client that gives up on a request goes on as another process, so a history may not link its two sends.
    if (property == "well_formed" || text == "previous send" || is_overtaken) continue;
    expect(run(command({"check", path("out/history.edn")}, "")), 1);
    EXPECT_EQ(verdict(property), "violated") << fresh;
  }
  // In real time, an overloaded machine turns this verdict into `unknown`.
  const Finished lost = test("[:3]", "[:0]", "-w kafka --node-count 1 --recovery-time 0.3");
  expect(lost, verdict("delivery") == "unknown" && is_real() ? 3 : 1, "no poll after the faults returned it");
}

TEST_P(ForeignWorkloads, ACommitMayBeRefusedOrLeftInDoubt) {
  const std::string fresh = "if body['msg_id'] % 3 == 0: return ABORT\n            " + std::string(kUpdate) +
                            "\n            if body['msg_id'] % 3 == 1: return {'type': 'error', 'code': 13}";
  test(kUpdate, fresh, "-w kafka --node-count 1 --budget 4");
  EXPECT_EQ(verdict("log_order"), "holds");
  EXPECT_NE(verdict("committed_offsets"), "violated");
}

TEST_P(ForeignWorkloads, APollOfUnwrittenLogsMayFail) {
  const std::string poll = R"(return {"msgs")";
  expect(
      test(poll, R"(return ABORT if len(body["offsets"]) == 1 and not self.data.keys() & body["offsets"] else {"msgs")",
           "-w kafka --node-count 1 --budget 4"),
      0);
}

TEST_P(ForeignWorkloads, ANodeThatStoresNothingDoesNotPass) {
  const std::string options =
      "-w txn-rw-register --consistency-models read-committed --node-count 1 --recovery-time 0.3 --budget 1";
  expect(test(kCommit, "return {'txn': steps}", options), 3, "never tested");
  expect(test(kCommit, "return {'txn': steps[1:]}", options), 1, "expected the request's steps");
}

TEST_P(ForeignWorkloads, PagesAndJsonHaveTheReasonTheNamesAndTheTypes) {
  const Finished finished = broken("state.get(name) if", "0 if", "-w txn-rw-register");
  const std::string reason = result().at("reason").at(1);
  expect(finished, 1, reason);
  EXPECT_NE(read_text(path("out/run.html")).find(reason), std::string::npos);
  const std::string viewer = read_text(path("out/attack-counterexample.html"));
  for (const std::string& text : Words{reason, R"("0":"solo")", R"("kind":"txn_ok")"})
    EXPECT_NE(viewer.find(text), std::string::npos) << text;
}

}  // namespace
}  // namespace parley::cli
