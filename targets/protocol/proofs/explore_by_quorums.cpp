// `explore` with a quorum as one step (docs/explore.md).
#include <algorithm>

#include "checker/derive/remote.hpp"
#include "experiment/evidence.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "experiment/scope.hpp"
#include "support/error.hpp"
#include "targets/protocol/proofs/verbs.hpp"
#include "verbs/attack/findings.hpp"
#include "verbs/command/instances.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/explore/faulty_sets.hpp"
#include "verbs/verify/handlers/explore_quorums.hpp"
#include "verbs/verify/handlers/prove_handlers.hpp"

namespace parley::targets {
namespace {

// The first that the automaton does not express; empty if there is none.
std::string setting_beyond_quorums(const Experiment& experiment, const VerbOptions& verb) {
  const experiment::ExploreSection& section = experiment.explore;
  const experiment::ScheduleSettings schedule = experiment::schedule_settings(experiment);
  for (const auto& [name, is_given] : {std::pair{"explore/crashes", section.crashes > 0},
                                       {"explore/losses", section.losses > 0},
                                       {"explore/duplications", section.duplications > 0},
                                       {"explore/max_depth", section.max_depth > 0},
                                       {"explore/max_departures", schedule.max_departures.has_value()},
                                       {"explore/timing", schedule.is_timed},
                                       {"network/fifo", experiment.network.fifo},
                                       {"a topology", !experiment.network.topology.is_complete()},
                                       {"--checkpoint", !verb.checkpoint.empty()},
                                       {"--spill", !verb.spill.empty()},
                                       {"--max-memory", verb.max_memory_mib.has_value()},
                                       {"mpirun", verb.ranks != nullptr}})
    if (is_given) return name;
  return {};
}

// A violation that the search by messages has found stands, whatever the other says.
void add_verdicts_by_quorums(const VerbResult& by_quorums, VerbResult& result) {
  if (std::ranges::any_of(result.traces, &experiment::KeptTrace::counterexample)) return;
  for (PropertyVerdict& verdict : result.verdicts) {
    const auto other = std::ranges::find(by_quorums.verdicts, verdict.property, &PropertyVerdict::property);
    if (other == by_quorums.verdicts.end()) continue;
    const bool is_cut_short = verdict.verdict == Verdict::kUnknown && !experiment::is_untested(verdict);
    if (is_cut_short && other->verdict == Verdict::kHolds) {
      verdict = *other;
      experiment::add_scope({{}, {}, experiment::scope_of(by_quorums).limits}, result);
    } else if (is_cut_short && other->reason == experiment::VerdictReason::kNone) {
      result.lines.push_back("a search by quorums left " + verdict.property + " open: " + other->note);
    }
  }
}

}  // namespace

VerbOutcome explore_by_quorums(const VerbCall& call) {
  const Command& command = call.command;
  const verbs::HostedProtocol* hosted = verbs::hosted_protocol();
  if (hosted == nullptr || hosted->run_symbolically == nullptr)
    throw InputError("command line", "--engine", "expected another engine; quorums needs a protocol in Python");
  const Experiment experiment = verbs::read_instances(command).front().experiment;
  const VerbOptions verb = verbs::verb_options(command, experiment, call.stop);
  const bool is_asked = command.engine == verbs::kByQuorums;
  VerbResult by_quorums;
  if (const std::string setting = setting_beyond_quorums(experiment, verb); setting.empty()) {
    Experiment explored = experiment.explored();
    verbs::find_protocol(explored).validate(explored);
    const auto handlers = derive::remote_handlers(hosted->run_symbolically(explored), explored.explore.values);
    by_quorums = verbs::explore_quorums(*handlers, explored, verb);
    by_quorums.file = experiment.file.string();
    by_quorums.seed = verb.seed;
    if (is_asked || call.stop || experiment::exit_status(by_quorums) != experiment::kExitUndecided)
      return {std::move(by_quorums)};
  } else if (is_asked) {
    throw InputError("command line", "--engine", "expected another engine; quorums does not support " + setting);
  }
  VerbResult result =
      verbs::with_scenarios(verbs::explore_faulty_sets(verbs::find_protocol(experiment), experiment, verb));
  add_verdicts_by_quorums(by_quorums, result);
  return {std::move(result)};
}

}  // namespace parley::targets
