#include "cli/result/ending.hpp"

#include <fstream>
#include <unistd.h>

#include "cli/report/page.hpp"
#include "cli/result/brief_scope.hpp"
#include "cli/result/explained.hpp"
#include "experiment/evidence.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/ranks.hpp"
#include "experiment/scope.hpp"
#include "explain/views/diagram.hpp"
#include "explain/views/frame.hpp"
#include "net/cluster/shell_words.hpp"
#include "protocols/core/hash.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/lenient_json.hpp"
#include "support/streams.hpp"
#include "targets/kinds.hpp"
#include "verbs/command/settle.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::cli {
namespace {

// Many inputs are called experiment.json, so the name has a digest of their paths.
std::filesystem::path file_of_result(const Command& command, const VerbResult& result) {
  constexpr std::size_t kLongestStem = 60;
  std::vector<std::filesystem::path> inputs = command.files;
  inputs.insert(inputs.end(), {result.file, command.source});
  std::string paths;
  std::error_code ignored;
  for (const std::filesystem::path& input : inputs) paths += weakly_canonical(input, ignored).string() + '\n';
  return command.out / kResultsFolder /
         fmt::format("{}-{}-{:08x}.json", command.verb,
                     std::filesystem::path(result.file).stem().string().substr(0, kLongestStem),
                     static_cast<std::uint32_t>(hash64(paths)));
}

std::string next_step(const Command& command, const nlohmann::json& result) {
  const std::string verdict = support::text_or_empty(result, "verdict");
  if (verdict == "unknown") return "next: the note beside each such property says what it lacks\n";
  if (command.verb_has(verbs::VerbRow::kReplays)) return "";
  for (const nlohmann::json& explanation : support::member_or_null(result, "explanations"))
    if (explanation.contains("replay")) return "next: " + explain::printable(explanation.at("replay")) + '\n';
  for (const nlohmann::json& one : result.at("verdicts"))
    if (const targets::InputKind* kind = targets::kind_of_input(one.value("evidence", ""));
        kind != nullptr && kind->verbs == "replay")
      return "next: " + explain::printable(targets::replay_command(command, {one.value("evidence", "")})) + '\n';
  return "next: " + explain::printable(cluster::shell_line({program_invocation_name, "report", command.out})) + '\n';
}

}  // namespace

bool prints_only_rows(const Command& command) {
  return command.verb_has(verbs::VerbRow::kRows) && isatty(STDOUT_FILENO) == 0 && !command.required;
}

bool prints_brief_scope(const Command& command) {
  return isatty(STDOUT_FILENO) != 0 && !command.own<ScopeOptions>().is_full;
}

void keep_result(const std::filesystem::path& file, const nlohmann::json& result) {
  if (std::error_code absent; is_regular_file(file, absent)) {
    const nlohmann::json earlier = nlohmann::json::parse(std::ifstream(file), nullptr, false);
    const std::string verb = support::text_or_empty(earlier, "verb");
    if (support::text_or_empty(earlier, "command") != support::text_or_empty(result, "command") ||
        explain::frame_of(earlier).verdict == "violated" || verbs::verb_row(verb).has(verbs::VerbRow::kMeasures))
      experiment::move_aside({file});
  }
  experiment::write_atomically(file, support::write_json(result, 2) + "\n", false);
}

std::string verdict_lines(const VerbResult& result, const std::string& summary) {
  const explain::ResultFrame frame = explain::frame_of(experiment::to_json(result));
  std::string text =
      explain::wrapped_line("verdict: " + frame.headline + (summary.empty() ? "" : "; ") + summary + frame.caveat);
  for (const PropertyVerdict& verdict : result.verdicts)
    if (verdict.reason == experiment::VerdictReason::kTooWeak) text += verdict.note + '\n';
  return text;
}

int end_verb(const Command& command, VerbResult& result, const std::function<void()>& save,
             const ClosingRemarks& remarks) {
  const bool speaks = experiment::ranks() == nullptr || experiment::ranks()->rank() == 0;
  const bool is_saved =
      !save || !speaks || status_after_storing(experiment::kExitHolds, save) == experiment::kExitHolds;
  verbs::settle_result(command, result);
  const experiment::ExitStatus status = experiment::exit_status(result);
  if (!speaks) return status;
  const nlohmann::json object = experiment::to_json(result);
  if (!command.quiet && !result.verdicts.empty() && !remarks.has_only_rows) {
    const explain::ResultFrame frame = explain::frame_of(object);
    support::say("\n{}{}", verdict_lines(result, remarks.summary), remarks.causes);
    // Programs read whole lines. Those of a campaign are so long that they are always wrapped.
    const bool is_campaign = !remarks.summary.empty();
    const bool wraps = isatty(STDOUT_FILENO) != 0 || is_campaign;
    const bool is_brief = is_campaign && prints_brief_scope(command) && result.details.contains("scope");
    for (const std::string& line : is_brief ? brief_scope(experiment::scope_of(result)) : frame.scope)
      support::say_text(wraps ? explain::wrapped_line(line) : explain::printable(line) + '\n');
    for (const std::string& line : frame.gaps) support::say("{}\n", explain::printable(line));
    support::say_text(remarks.advice.empty() ? next_step(command, object) : remarks.advice);
  }
  try {
    if (!result.verdicts.empty()) keep_result(file_of_result(command, result), object);
  } catch (const EnvironmentError& error) {  // a verb without other files also works in a read-only folder
    if (is_saved && !command.quiet) support::complain(std::string("warning: ") + error.what());
  }
  return status_after_storing(is_saved || status == experiment::kExitViolated ? status : experiment::kExitUnusable,
                              [&] {
                                if (command.json)
                                  experiment::write_text(*command.json, support::write_json(object, 2) + "\n");
                              });
}

int status_after_storing(experiment::ExitStatus status, const std::function<void()>& store) {
  try {
    store();
    return status;
  } catch (const EnvironmentError& error) {
    support::complain(error.what());
    return status == experiment::kExitViolated ? experiment::kExitViolated : experiment::kExitUnusable;
  }
}

}  // namespace parley::cli
