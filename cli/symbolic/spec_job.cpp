#include "cli/symbolic/spec_job.hpp"

#include <fmt/ranges.h>

#include "checker/symbolic/culprits.hpp"
#include "cli/result/frame.hpp"
#include "cli/result/settle.hpp"
#include "cli/symbolic/loading.hpp"
#include "cli/symbolic/run_views.hpp"
#include "experiment/engines/scope.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"

namespace parley::cli {
namespace {

std::uint64_t bytes_for(const Command& command) {
  if (command.max_memory_mib) return *command.max_memory_mib << 20;
  return (memory_bytes() == 0 ? UINT64_MAX : memory_bytes()) / 2 / (ranks() == nullptr ? 1 : ranks()->here());
}

}  // namespace

SpecJob::SpecJob(Command given, const std::atomic<bool>& stop)
    : command(std::move(given)),
      problem(read_problem(command, spec, digest, stop)),
      workshop(spec, problem, command.threads, stop, bytes_for(command)),
      budget(stop, bytes_for(command)) {
  const finite::Turn turn(workshop);
  report = begin_report(spec, problem, budget, [&](finite::Expr assumption) {
    try {
      return workshop.value(assumption) == spec.values.boolean(true);
    } catch (const std::runtime_error&) {
      return false;
    }
  });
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
              fmt::format("only runs of up to {} steps ({})", report.steps, command.depth ? "--length" : "--timeout"));
  scope.limit("cut_sets", !spec.cut_sets.empty(),
              fmt::format("only a part of the infinite {}", fmt::join(spec.cut_sets, " and ")));
  scope.limit("choice", !report.choices.empty(), report.choices);
  scope.limit("symmetry", has_merged && problem.symmetry != nullptr, "the SYMMETRY is trusted");
  scope.limit("view", has_merged && problem.view != nullptr, "states with the same view count as one");
  add_scope(scope, result);
  return result;
}

std::vector<KeptFile> SpecJob::files_of(const finite::Finding& finding, const std::string& stem,
                                        VerbResult result) const {
  const nlohmann::json origin{{"version", 1},
                              {"file", absolute(command.files[0]).string()},
                              {"property", finding.property},
                              {"verdict", to_string(finding.verdict)},
                              {"options", posing_options(command)}};
  settle_result(command, result);
  return {{stem + ".itf.json", run_itf(spec, finding, command.files[0], origin)},
          {stem + ".html", run_page(spec, finding, culprits_of(spec, finding, budget), frame_html(to_json(result)))}};
}

}  // namespace parley::cli
