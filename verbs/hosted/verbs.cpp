// What the verbs do for a hosted protocol beyond what they do for any other.
#include <fmt/format.h>

#include "experiment/document.hpp"
#include "experiment/scope.hpp"
#include "modules/hosted/child.hpp"
#include "modules/hosted/config.hpp"
#include "modules/hosted/host.hpp"
#include "modules/hosted/merges.hpp"
#include "modules/hosted/same_core.hpp"
#include "modules/hosted/table.hpp"
#include "modules/instance.hpp"
#include "modules/probes.hpp"
#include "verbs/command/verb_table.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::verbs {
namespace {

constexpr const char* kTrust = "deterministic_steps";

ProtocolEntry plain_entry{};
std::filesystem::path python_file;

// The first frame has the parameters.
std::function<std::optional<std::string>(const std::string&)> run_symbolically(const Experiment& experiment) {
  constexpr double kSecondsForReply = 20;  // one has all paths from a state
  const auto child = std::make_shared<hosted::Child>(python_file, 0, "_symbolic.serve");
  child->send(hosted::config_at(modules::honest_config<Erased>(experiment).value.get()).bytes);
  return [child](const std::string& request) {
    child->send(request);
    return child->receive(kSecondsForReply);
  };
}

void replay_afresh(const experiment::KeptTrace& kept) {
  hosted::in_fresh_process([&] {
    const VerbResult again = plain_entry.replay(experiment_of(kept.trace, kept.name), kept.trace);
    const auto divergence = std::ranges::find(again.verdicts, "replay", &PropertyVerdict::property);
    if (divergence != again.verdicts.end())
      hosted::refuse_program("the code is not deterministic: in a fresh process, a finding " + divergence->note);
  });
}

void confirm_result(VerbResult& result, hosted::Rechecks rechecks) {
  hosted::require_no_refusal();
  if (std::ranges::count(experiment::scope_of(result).limits, kTrust, &world::Scope::Item::name) > 0) return;
  const bool has_merged = hosted::check_merges();
  for (const experiment::KeptTrace& kept : result.traces)
    if (kept.counterexample) replay_afresh(kept);
  const bool is_campaign = verb_row(result.verb).has(VerbRow::kCampaign);
  if (is_campaign && !result.details.contains("scope")) return;  // it has made no run
  world::Scope scope;
  scope.limit(kTrust, true,
              rechecks == hosted::Rechecks::kAll ? "trusts determinism (each step ran twice)"
                                                 : "trusts determinism (a sample of steps ran twice)");
  scope.limit("fingerprints", has_merged,
              fmt::format("trusts fingerprints (tested by walks of {} steps)", hosted::kStepsPerWalk));
  scope.limit("runtime", !hosted::hosted_schema().limits.empty(), hosted::hosted_schema().limits);
  scope.limit("schedules", hosted::hosted_schema().has_schedules && !is_campaign,
              "one schedule of goroutines or threads within a step, and one order of each map (attack draws others)");
  experiment::add_scope(scope, result);
  if (rechecks == hosted::Rechecks::kAll && hosted::hosted_schema().keeps_nodes && !has_merged)
    result.lines.emplace_back("the nodes have no fingerprint, so each order of their inputs was another state");
}

template <auto kVerb, hosted::Rechecks kChecks>
VerbResult run_confirmed(const Experiment& experiment, const VerbOptions& verb) {
  hosted::set_rechecks(kChecks);
  std::optional<hosted::LastingHolds> holds;
  if (!hosted::hosted_schema().keeps_nodes) holds.emplace();
  VerbResult result = (plain_entry.*kVerb)(experiment, verb);
  confirm_result(result, kChecks);
  return result;
}

void guard_entry(ProtocolEntry& entry) {
  plain_entry = entry;
  entry.explore = &run_confirmed<&ProtocolEntry::explore, hosted::Rechecks::kAll>;
  entry.attack = &run_confirmed<&ProtocolEntry::attack, hosted::Rechecks::kSample>;
  entry.simulate = &run_confirmed<&ProtocolEntry::simulate, hosted::Rechecks::kSample>;
}

void prepare_node(bool is_launched) {
  if (hosted::hosted_schema().keeps_nodes && !is_launched)
    throw InputError("command line", "--source",
                     "expected a protocol in C++ or Python: a kit's node draws random numbers that others can "
                     "predict, so it is only for tests, as under `parley up`");
  hosted::set_rechecks(hosted::Rechecks::kNone);  // a real run is checked by its replay
}

}  // namespace

HostedProtocol host_protocol(const std::filesystem::path& file) {
  hosted::start_host(file);
  python_file = absolute(file).lexically_normal();
  const std::string& code = hosted::hosted_schema().code;
  const modules::ProtocolModule& module = hosted::build_module();
  if (const faults::ReportedCode* lines =
          hosted::build_reported_code(absolute(file).parent_path() / hosted::hosted_schema().sources))
    modules::offer_probe(*module.table, *lines);
  return {&module,
          code.empty() ? std::to_string(hash64(support::read_file(file))) : code,
          &guard_entry,
          [](VerbResult& result) { confirm_result(result, hosted::Rechecks::kSample); },
          &hosted::debug_next_step,
          &prepare_node,
          hosted::hosted_schema().files,
          file.extension() == ".py" ? &run_symbolically : nullptr};
}

}  // namespace parley::verbs
