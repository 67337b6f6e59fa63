#include "verbs/command/settle.hpp"

#include <fmt/format.h>

#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "experiment/settings.hpp"
#include "modules/system_calls.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::verbs {
namespace {

// One experiment serves all verbs, so its file may hold anything. A setting on the command line is meant for this verb.
void note_unread_settings(const Command& command, VerbResult& result) {
  constexpr std::string_view kAll = " attack explore load simulate up ";
  constexpr std::string_view kPlanned = " load simulate up ";
  constexpr std::string_view kSearches = " attack explore ";
  // The first path that a setting lies under gives the verbs that read it.
  // clang-format off
  constexpr std::pair<std::string_view, std::string_view> kReaders[] = {
      {"explore/", " explore "}, {"attack/faulty/", kSearches}, {"attack/strategies/", kSearches},
      {"attack/gossip/", kSearches}, {"attack/corrupt_after/", kSearches}, {"attack/properties/", kSearches},
      {"attack/", " attack "}, {"faults/crashes/", kPlanned}, {"faults/pauses/", kPlanned},
      {"faults/", " explore load simulate up "}, {"network/fifo/", kAll}, {"network/synchrony/", kAll},
      {"network/", kPlanned}, {"churn/", kPlanned}, {"joins/", kPlanned}, {"runs/", kPlanned}, {"max_ticks/", kPlanned},
      {"until/", " simulate up "},
      {"deploy/tick_ms/", kAll}, {"deploy/", " load up "}, {"load/", " load "}, {"verify/", ""}};
  // clang-format on
  const std::string verb = " " + command.verb + " ";
  if (kAll.find(verb) == std::string_view::npos || command.files.empty() || !command.own<AttackCommand>().from.empty())
    return;
  for (const std::string& setting : command.settings) {
    const std::string path = experiment::path_of_setting(setting);
    // A section that is set as a whole is read if any part of it is.
    bool is_read = true;
    for (const auto& [start, readers] : kReaders) {
      const bool is_under = (path + '/').starts_with(start);
      if (!is_under && !start.starts_with(path + '/')) continue;
      is_read = readers.find(verb) != std::string_view::npos;
      if (is_under || is_read) break;
    }
    if (!is_read)
      experiment::add_ignored_setting(fmt::format("--set {} has no effect on {}", path, command.verb), result);
  }
}

}  // namespace

void settle_result(const Command& command, VerbResult& result) {
  if (!command.line.empty()) result.details["command"] = command.line;
  note_unread_settings(command, result);
  const char* const limit = verb_row(result.verb).limit;
  if (limit != nullptr && !result.verdicts.empty() && experiment::scope_of(result).limits.empty())
    experiment::add_scope({{}, {}, {{"engine", limit}}}, result);
  if (!command.implied_size.empty()) experiment::add_scope({{}, {}, {{"implied_size", command.implied_size}}}, result);
  if (verb_row(result.verb).has(VerbRow::kMakesRuns))
    if (const std::string trusted = modules::trusted_of_handlers(); !trusted.empty() && !result.verdicts.empty())
      experiment::add_scope({{}, {}, {{"pure_handlers", trusted}}}, result);
  if (!command.required || experiment::exit_status(result) != experiment::kExitHolds) return;
  const std::optional<Strength> earned = experiment::strength_of(result);
  if (earned >= command.required) return;
  result.verdicts.push_back(experiment::unknown_verdict(
      "required_strength", experiment::VerdictReason::kTooWeak,
      fmt::format("--require asks for {}, but {}", strength_name(*command.required),
                  earned ? fmt::format("the result is only {}", strength_name(*earned)) : "nothing was checked")));
}

}  // namespace parley::verbs
