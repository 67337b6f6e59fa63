#include "cli/campaign/conclusion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/report/campaign_page.hpp"
#include "explain/views/diagram.hpp"
#include "explain/views/frame.hpp"

namespace parley::cli {
namespace {

using GroupList = std::vector<const driver::Group*>;

std::string campaign_summary(const driver::Spent& spent, const GroupList& groups) {
  const auto known = static_cast<std::uint64_t>(std::ranges::count_if(groups, &driver::Group::is_known));
  const auto fresh = static_cast<std::uint64_t>(std::ranges::count_if(groups, &driver::Group::is_new_finding));
  const char* noun = known > 0 ? "new finding" : "finding";
  std::string text = fmt::format("{} in {} and {}", fresh == 0 ? std::string("no ") + noun : counted(fresh, noun),
                                 counted(spent.runs, "run"), rough_duration(spent.seconds));
  return known > 0 ? text + ", beside " + counted(known, "known one") : text;
}

std::string cause_lines(const GroupList& groups) {
  constexpr std::size_t kMostCauses = 5;
  std::string text;
  std::size_t count = 0;
  for (const driver::Group* group : groups)
    if (group->is_new_finding() && ++count <= kMostCauses)
      text += fmt::format("cause: {}{}\n", explain::printable(group->cause.line()),
                          group->count > 1 ? fmt::format("  # {} times", group->count) : "");
  return count > kMostCauses ? text + fmt::format("  and {} more on the campaign's page\n", count - kMostCauses) : text;
}

std::string after_finding(const Command& command, const driver::Group& group) {
  if (group.files.empty()) return "next: the finding has no files; make room in --out, and run again\n";
  const auto scenario = std::ranges::find(group.files, group.stem + ".scenario");
  std::string text = "next: " + explain::printable(group.replay) + '\n';
  if (command.verb_has(verbs::VerbRow::kCampaign) && scenario != group.files.end())
    text += fmt::format("  After a fix, keep {} for parley test.\n", explain::printable(command.out / *scenario));
  return text;
}

// Coverage that stands still is weak evidence: most bugs need a rare order of ordinary steps. So it counts only if it
// is that of the handlers' code, and has stood still for nine tenths of a long campaign.
bool is_saturated(const driver::Journal& journal) {
  constexpr std::uint64_t kLongCampaign = 100'000;
  return journal.metrics.contains("handler_lines") && journal.total.runs >= kLongCampaign &&
         10 * journal.last_new_run() <= journal.total.runs;
}

std::string advice(const Command& command, const VerbResult& result, const driver::Journal& journal,
                   const GroupList& groups) {
  if (const auto found = std::ranges::find_if(groups, &driver::Group::is_new_finding); found != groups.end())
    return after_finding(command, **found);
  for (const driver::Group* group : groups)
    if (!group->is_violation && !group->files.empty())
      return "next: look at an undecided run: " + explain::printable(group->replay) + '\n';
  if (!command.verb_has(verbs::VerbRow::kCampaign)) return {};
  const auto is_cut = [](const PropertyVerdict& one) { return one.reason == experiment::VerdictReason::kCutShort; };
  if (std::ranges::any_of(result.verdicts, is_cut))
    return journal.is_complete ? "next: every run ended at a known finding; raise the budget, or fix that first\n"
                               : "next: the same command with --resume continues\n";
  if (std::ranges::count(result.verdicts, experiment::VerdictReason::kTooFewRuns, &PropertyVerdict::reason) > 0)
    return "next: these are too few runs; raise --effort, or use a smaller instance\n";
  if (std::ranges::count(result.verdicts, experiment::VerdictReason::kTooWeak, &PropertyVerdict::reason) > 0)
    return "next: attack only samples runs; explore and verify give stronger verdicts\n";
  if (experiment::exit_status(result) == experiment::kExitUndecided)
    return "next: the note beside each such property says what it lacks\n";
  if (journal.growth.empty()) return "next: search longer with --resume\n";
  return explain::wrapped_line(fmt::format("next: {}; {}",
                                           is_saturated(journal)
                                               ? "try a fault that is off, or another size, before a longer search"
                                               : "search longer with --resume",
                                           growth_text(journal)));
}

}  // namespace

ClosingRemarks campaign_remarks(const Command& command, const VerbResult& result,
                                const std::vector<driver::Journal>& journals) {
  if (journals.empty()) return {};  // the verb ended before its first campaign
  driver::Spent spent;
  GroupList groups;
  for (const driver::Journal& journal : journals) {
    spent = spent + journal.total;
    for (const driver::Group& group : journal.groups) groups.push_back(&group);
  }
  return {campaign_summary(spent, groups), cause_lines(groups), advice(command, result, journals.back(), groups)};
}

}  // namespace parley::cli
