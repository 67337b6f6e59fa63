#include "verbs/command/verb_table.hpp"

#include <algorithm>

namespace parley::verbs {
namespace {

using enum VerbRow::Trait;

// clang-format off
constexpr VerbRow kVerbRows[] = {
    {"agent", 0, "--out work", "--seed --threads --json --optimize"},
    {"attack", kMpi | kRunsCode | kMakesRuns | kCampaign, "examples/raft.json --effort 30"},
    {"check", kManyFiles | kRows, "examples/histories/stale_read.edn", "--seed --threads --source --optimize",
     "only the recorded operations, with the faults and the schedule of their run"},
    {"conform", kManyFiles | kTakesRuns | kOfModel, "out/simulate.trace.jsonl --model models/bracha.ta", "--optimize",
     "only the runs that were compared with the model"},
    {"doctor", 0, "--json -", "--seed --threads --out --timeout --source --optimize"},
    {"explore", kMpi | kRunsCode | kMakesRuns, "examples/bracha.json --set parameters/delivery_quorum=1"},
    {"export", kManyFiles | kTakesRuns, "out/simulate.trace.jsonl --format itf", "--seed --threads --optimize"},
    {"gateway", kRunsCode | kMeasures, "examples/store.json --http 127.0.0.1:8080", "--threads",
     "only the requests of this run"},
    {"keygen", kWritesFile, "0.key", "--seed --threads --out --timeout --source --optimize"},
    {"list", 0, "--kinds", "--seed --out --optimize"},
    {"load", kRunsCode | kMeasures | kOffersLoad, "examples/store.json --time-limit 10", "--threads",
     "only the requests of these runs, in which no adversary chooses the schedule"},
    {"member", kManyFiles | kWritesFile, "add 3 --cluster cluster.json --id 6", "--seed --threads --optimize",
     "only this change, in this cluster"},
    {"new", kWritesFile, "demo/echo.py"},
    {"node", 0, "--cluster cluster.json --id 0", "--threads"},
    {"replay", kManyFiles | kTakesRuns | kReplays, "out/attack-counterexample.trace.jsonl", "--seed --optimize",
     "only the recorded run"},
    {"report", kFolders, "out", "", "each experiment has its own scope, which its page lists"},
    {"simulate", kMpi | kRunsCode | kMakesRuns, "examples/raft.json --runs 100"},
    {"synthesize", 0, "models/bracha.ta --threshold \"DELIVER = a * t + b\"", "--seed --out --source --optimize",
     "the model and not the code, and only values within the ranges of the unknowns"},
    {"test", kManyFiles | kFolders | kTakesRuns | kMakesRuns,
     "examples/flaws/zyzzyva --source examples/flaws/zyzzyva", "--optimize", "only the given runs"},
    {"tlc", kOwnWords},
    {"tour", kRows | kRunsCode, "examples/bracha.json"},
    {"up", kRunsCode | kMeasures, "examples/raft.json --time-limit 5", "--threads",
     "real runs, in which no adversary chooses the schedule"},
    {"verify", kManyFiles | kRows | kOfModel, "models/bracha.ta", "--optimize",
     "the model and not the code, for every size that its assumptions allow"}};
// clang-format on

}  // namespace

VerbRow verb_row(std::string_view name) {
  const VerbRow* row = std::ranges::find(kVerbRows, name, &VerbRow::name);
  return row == std::end(kVerbRows) ? VerbRow() : *row;
}

}  // namespace parley::verbs
