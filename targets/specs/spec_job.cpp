#include "targets/specs/spec_job.hpp"

#include <fmt/ranges.h>
#include <set>

#include "checker/finite/symbolic/culprits.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "explain/views/frame.hpp"
#include "models/finite/natives.hpp"
#include "targets/specs/loading.hpp"
#include "targets/specs/run_views.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

std::uint64_t bytes_for(const Command& command) {
  if (command.max_memory_mib) return *command.max_memory_mib << 20;
  return (experiment::memory_bytes() == 0 ? UINT64_MAX : experiment::memory_bytes()) / 2 /
         (experiment::ranks() == nullptr ? 1 : experiment::ranks()->here());
}

finite::Spec& with_surroundings(finite::Spec& spec, const VerbCall& call, bool is_sampling) {
  const Command& command = call.command;
  finite::Surroundings& around = spec.surroundings;
  if (!command.quiet)
    around.print = [&listener = call.listener](const std::string& line) { listener.tell(line + '\n'); };
  around.folder = absolute(command.files[0]).parent_path();
  around.seed = command.seed.value_or(1);
  around.is_sampling = is_sampling;
  around.draws_seeds = around.is_sampling || command.verb_has(verbs::VerbRow::kReplays);
  if (command.own<verbs::VerifyCommand>().depth)
    around.depth = static_cast<std::int64_t>(*command.own<verbs::VerifyCommand>().depth);
  return spec;
}

}  // namespace

SpecJob::SpecJob(const VerbCall& call, bool is_sampling)
    : command(call.command),
      listener(call.listener),
      problem(read_problem(command, with_surroundings(spec, call, is_sampling), digest, call.stop)),
      workshop(spec, problem, command.threads, call.stop, bytes_for(command)),
      budget(call.stop, bytes_for(command)) {
  const finite::Turn turn(workshop);
  report = begin_report(spec, problem, budget, [&](finite::Expr assumption) -> finite::Value {
    try {
      return workshop.value(assumption);
    } catch (const std::runtime_error&) {
      return nullptr;
    }
  });
  spec.surroundings.is_muted = command.verb_has(verbs::VerbRow::kReplays);
}

std::string SpecJob::inputs_text() {
  const auto reads = [](const finite::ExprNode& node) {
    return node.native != nullptr && node.native->effect == finite::Effect::kReads;
  };
  if (std::ranges::none_of(spec.nodes, reads)) return "";
  workshop.with_model([](finite::Model&) {});
  std::set<std::string> all;
  for (const auto& [call, result] : spec.surroundings.inputs)
    all.insert(fmt::format("{} {}", finite::digest_of_value(call.back()), finite::digest_of_value(result)));
  return fmt::to_string(fmt::join(all, "\n"));
}

VerbResult SpecJob::result_of(const std::vector<finite::Finding>& findings) const {
  VerbResult result;
  result.verb = command.verb;
  result.file = command.files[0];
  result.seed = command.seed.value_or(1);
  result.seconds = seconds();
  result.details = {{"instance", report.instance}, {"warnings", report.warnings}};
  bool is_shallow = false;
  for (const finite::Finding& finding : findings) {
    result.verdicts.push_back({finding.property, finding.verdict, result.seconds, finding.note, finding.engine});
    const bool is_bounded = finding.engine == "bounded";
    is_shallow |= is_bounded && finding.verdict == Verdict::kHolds;
    if (finding.engine != "random")
      result.verdicts.back().strength =
          is_bounded || !spec.cut_sets.empty() ? Strength::kBounded : Strength::kExhaustive;
  }
  const bool has_merged = report.metrics.contains("states");
  world::Scope scope;
  scope.limit("instance", true, "one instance of the model" + (report.instance.empty() ? "" : ", " + report.instance));
  scope.limit("length", is_shallow,
              fmt::format("only runs of up to {} steps ({})", report.steps,
                          spec.surroundings.wants_exit                ? "the specification has ended the search"
                          : command.own<verbs::VerifyCommand>().depth ? "--length"
                                                                      : "--timeout"));
  scope.limit("cut_sets", !spec.cut_sets.empty(),
              fmt::format("only a part of the infinite {}", fmt::join(spec.cut_sets, " and ")));
  scope.limit("choice", !report.choices.empty(), report.choices);
  scope.limit("symmetry", has_merged && problem.symmetry != nullptr, "the SYMMETRY is trusted");
  scope.limit("view", has_merged && problem.view != nullptr, "states with the same view count as one");
  scope.limit("random", !spec.salts.empty(), "only some outcomes of the random operators (--seed)");
  scope.limit("registers", problem.is_stateful,
              "the search uses registers, statistics or files, as TLC does with one worker");
  experiment::add_scope(scope, result);
  return result;
}

std::vector<experiment::KeptFile> SpecJob::files_of(const finite::Finding& finding, const std::string& stem,
                                                    VerbResult result) const {
  nlohmann::json origin{{"version", 1},
                        {"file", absolute(command.files[0]).string()},
                        {"property", finding.property},
                        {"verdict", to_string(finding.verdict)},
                        {"options", posing_options(command)}};
  if (!spec.salts.empty()) origin["seed"] = spec.surroundings.seed;
  verbs::settle_result(command, result);
  return {{stem + ".itf.json", run_itf(spec, finding, command.files[0], origin)},
          {stem + ".html", run_page(spec, finding, culprits_of(spec, finding, budget),
                                    explain::frame_html(experiment::to_json(result)))}};
}

}  // namespace parley::targets
