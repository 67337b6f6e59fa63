#include "targets/studies/run_study.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <thread>
#include <utility>

#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/parallel.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::targets {

namespace {

using nlohmann::json;

StudyConditions conditions_of(const VerbOptions& options) {
  StudyConditions conditions;
  conditions.seed = options.seed;
  conditions.stop = options.stop;
  const unsigned threads = std::max(1U, options.threads);
  conditions.for_each = [threads, stop = options.stop](std::uint64_t count,
                                                       const std::function<void(std::uint64_t)>& body) {
    std::atomic<std::uint64_t> next{0};
    const auto work = [&](unsigned) {
      for (std::uint64_t index = 0; (index = next++) < count;) {
        if (stop != nullptr && stop->load(std::memory_order_relaxed)) return;
        body(index);
      }
    };
    fork_join(static_cast<unsigned>(std::min<std::uint64_t>(threads, count)), work);
  };
  return conditions;
}

// The verbs that the study answers, for people.
std::string answered(const modules::StudyEntry& entry) {
  std::vector<std::string_view> verbs;
  for (const StudyVerb verb : {StudyVerb::kExplore, StudyVerb::kSimulate, StudyVerb::kAttack})
    if (answer_of(entry, verb) != nullptr) verbs.push_back(to_string(verb));
  return fmt::format("{}", fmt::join(verbs, ", "));
}

experiment::KeptFile case_file(const modules::StudyEntry& entry, StudyVerb verb, std::uint64_t seed, std::size_t number,
                               const modules::StudyOutcome::Counterexample& found) {
  json document{{"verb", to_string(verb)},
                {"property", found.property},
                {"seed", seed},
                {"story", found.story},
                {"experiment", found.experiment}};
  const std::string suffix = number == 0 ? "" : fmt::format("-{}", number + 1);
  return {fmt::format("{}-{}{}{}", entry.name, found.property, suffix, kStudyCaseSuffix),
          support::write_json(document, 2) + "\n"};
}

void keep_counterexamples(const modules::StudyEntry& entry, StudyVerb verb, const modules::StudyOutcome& outcome,
                          VerbResult& result) {
  for (std::size_t index = 0; index < outcome.counterexamples.size(); ++index) {
    const modules::StudyOutcome::Counterexample& found = outcome.counterexamples[index];
    const auto same = [&](const modules::StudyOutcome::Counterexample& other) {
      return other.property == found.property;
    };
    const auto end = outcome.counterexamples.begin() + static_cast<std::ptrdiff_t>(index);
    const auto number = std::count_if(outcome.counterexamples.begin(), end, same);
    result.lines.push_back(fmt::format("{}:", found.property));
    for (const std::string& line : found.story) result.lines.push_back("  " + line);
    result.files.push_back(case_file(entry, verb, result.seed, static_cast<std::size_t>(number), found));
  }
}

// Notes say what there is to be looked at, which is not what was.
std::string cut_short(const std::string& note) {
  return note.empty() || note.starts_with("stopped") ? "stopped" : "cut short: " + note;
}

VerbResult to_result(const Experiment& experiment, const modules::StudyEntry& entry, StudyVerb verb, std::uint64_t seed,
                     const modules::StudyOutcome& outcome, double seconds, bool was_stopped) {
  VerbResult result = verbs::empty_result(to_string(verb), experiment.file, seed);
  result.seconds = seconds;
  result.metrics = outcome.metrics;
  for (const StudyVerdict& verdict : outcome.verdicts)
    if (modules::is_wanted(experiment, verdict.property))
      result.verdicts.push_back(
          {verdict.property, verdict.verdict, seconds,
           was_stopped && verdict.verdict == Verdict::kUnknown ? cut_short(verdict.note) : verdict.note});
  for (const StudyTable& table : outcome.tables) {
    if (was_stopped && (!table.rows_are_whole || table.rows.empty())) {
      result.lines.push_back(fmt::format("stopped: no table {}", table.name));
      continue;
    }
    result.tables.push_back(verbs::to_json(table));
    for (std::string& line : verbs::to_table_lines(table)) result.lines.push_back(std::move(line));
    result.lines.emplace_back();
    result.files.push_back({table.name + ".csv", verbs::to_csv(table)});
  }
  keep_counterexamples(entry, verb, outcome, result);
  experiment::add_scope({{}, {}, {{"study", "only the cases that the parameters of the study select"}}}, result);
  return result;
}

void refuse_run_options(StudyVerb verb, const VerbOptions& options) {
  const auto refuse = [](const char* option, bool given) {
    if (given)
      throw InputError("command line", option, "expected no such option for a study; set its parameters instead");
  };
  refuse(verb == StudyVerb::kAttack ? "--budget" : "--runs", options.runs.has_value());
  refuse("--engine", options.engine != VerbOptions{}.engine);
  refuse("--max-states", options.max_states.has_value());
}

}  // namespace

modules::StudyEntry::Answer answer_of(const modules::StudyEntry& entry, StudyVerb verb) {
  switch (verb) {
    case StudyVerb::kExplore:
      return entry.explore;
    case StudyVerb::kSimulate:
      return entry.simulate;
    case StudyVerb::kAttack:
      return entry.attack;
  }
  return nullptr;
}

VerbResult run_study(const Experiment& experiment, StudyVerb verb, const VerbOptions& options) {
  refuse_run_options(verb, options);
  const modules::StudyEntry& entry = modules::find_study(experiment);
  entry.validate(experiment);
  const modules::StudyEntry::Answer answer = answer_of(entry, verb);
  if (answer == nullptr)
    throw NotApplicable(
        experiment.file.string(), "/study",
        fmt::format("{} has no answer for {}, only for {}", entry.name, to_string(verb), answered(entry)));
  const auto begin = std::chrono::steady_clock::now();
  const StudyConditions conditions = conditions_of(options);
  const modules::StudyOutcome outcome = answer(experiment, conditions);
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  return to_result(experiment, entry, verb, options.seed, outcome, seconds, conditions.is_stopped());
}

VerbOutcome answer_study(const VerbCall& call, const Experiment& experiment, StudyVerb verb,
                         const VerbOptions& options) {
  VerbResult result = run_study(experiment, verb, options);
  call.listener.make_room(experiment, call.command.verb);
  return {std::move(result)};
}

std::vector<std::string> read_story(const Place& root) {
  std::vector<std::string> lines;
  for (const Place& line : root.require("story").elements()) lines.push_back(line.text());
  return lines;
}

VerbResult replay_study(const Place& root, const VerbOptions& options) {
  root.only({"verb", "property", "seed", "story", "experiment"});
  const StudyVerb verb = static_cast<StudyVerb>(root.require("verb").one_of({"explore", "simulate", "attack"}));
  const std::string property = root.require("property").text();
  Experiment experiment = experiment::parse_experiment(root.require("experiment").json(), root.file());
  if (!experiment.is_study) root.require("experiment").fail_at("study", "expected the experiment of a study");
  experiment.properties.clear();
  VerbOptions again = options;
  again.seed = root.require("seed").whole(0);
  VerbResult result = run_study(experiment, verb, again);
  const auto other = [&](const PropertyVerdict& verdict) { return verdict.property != property; };
  std::erase_if(result.verdicts, other);
  if (result.verdicts.empty())
    root.require("property").fail(fmt::format("expected a property that {} checks", experiment.protocol));
  result.verb = "replay";
  result.files.clear();  // it lies there already
  return result;
}

}  // namespace parley::targets
