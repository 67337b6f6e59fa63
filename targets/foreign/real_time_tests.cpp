#include "targets/foreign/real_time_tests.hpp"

#include <fmt/format.h>
#include <fstream>

#include "experiment/kept_files.hpp"
#include "experiment/merge.hpp"
#include "experiment/scope.hpp"
#include "net/foreign/json_scan.hpp"
#include "targets/foreign/real_time/verdicts.hpp"
#include "verbs/driver/driver.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/test/test_command.hpp"

namespace parley::targets {
namespace {

bool is_of_real_time(const std::filesystem::path& file) {
  std::string header;
  if (file.string().ends_with(".trace.jsonl") && is_regular_file(file)) std::getline(std::ifstream(file), header);
  using foreign::member_of;
  return member_of(member_of(member_of(header, "experiment"), "parameters"), "deterministic") == "false";
}

PropertyVerdict verdict_of_reruns(const VerbResult& result) {
  VerbResult merged;
  merged.verdicts = {
      {"", Verdict::kHolds, result.seconds, fmt::format("no violation in {} reruns", result.metrics.at("runs"))}};
  for (const PropertyVerdict& one : result.verdicts)
    experiment::merge_verdict(
        {"", one.verdict, 0,
         fmt::format("{} is {}{}{}", one.property, to_string(one.verdict), one.note.empty() ? "" : ": ", one.note)},
        experiment::MergedParts::kClaims, merged);
  return merged.verdicts.front();
}

}  // namespace

std::vector<std::filesystem::path> take_real_time_traces(std::vector<std::filesystem::path>& files) {
  std::vector<std::filesystem::path> traces;
  std::erase_if(files, [&](const std::filesystem::path& given) {
    const std::size_t before = traces.size();
    std::ranges::copy_if(is_directory(given) ? experiment::findings_below(given, ".trace.jsonl") : std::vector{given},
                         std::back_inserter(traces), is_of_real_time);
    return traces.size() > before && (!is_directory(given) || experiment::findings_below(given, ".scenario").empty());
  });
  return traces;
}

VerbResult test_real_time_traces(const Command& command, const std::vector<std::filesystem::path>& traces,
                                 const foreign::Program& program, const std::atomic<bool>& stop) {
  constexpr std::uint64_t kReruns = 3;
  if (command.own<verbs::TestCommand>().strict || !command.settings.empty())
    throw InputError(traces.front().string(), "",
                     "expected no --strict or --set: a run in real time has no fixed steps");
  driver::Plan plan{.budget = {command.runs, command.effort}, .stop = &stop};
  if (!command.runs && !command.effort) plan.budget.runs = kReruns;
  VerbResult all = verbs::empty_result(command.verb, traces.front());
  for (const std::filesystem::path& file : traces) {
    const world::Trace trace = world::read_trace(file);
    const Experiment experiment = verbs::experiment_of(trace, file);
    foreign::RealTimeRoute reruns(experiment, program, 0, stop);
    const VerbResult one = run_in_memory(reruns.repeating(trace.seed), plan);
    all.verdicts.emplace_back(verdict_of_reruns(one)).property = file;
    for (const std::string& line : one.lines) all.lines.push_back(fmt::format("{}: {}", file.string(), line));
    all.metrics["runs"] += one.metrics.at("runs");
    all.seconds += one.seconds;
  }
  experiment::add_scope({{{"plan", "those of each trace"}},
                         {{"others", "all others"}},
                         {{"reruns", "reruns in real time are not exact, so a rare bug needs a larger --budget"}}},
                        all);
  return all;
}

}  // namespace parley::targets
