#include "cli/campaign/conclusion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/campaign/campaign_page.hpp"
#include "cli/campaign/progress.hpp"
#include "cli/report/diagram.hpp"
#include "experiment/engines/scope.hpp"

namespace parley::cli {
namespace {

using GroupList = std::vector<const driver::Group*>;

// Breaks a line after its semicolons, where it would not fit a terminal.
std::string wrapped(std::string_view line) {
  constexpr std::size_t kColumns = 110;
  std::string text;
  for (std::size_t column = 0; !line.empty();) {
    const std::string_view part = line.substr(0, std::min(line.find("; "), line.size()) + 1);
    line.remove_prefix(part.size());
    if (column > 0 && column + part.size() > kColumns) {
      text += "\n ";
      column = 1;
    }
    text += printable(std::string(part));
    column += part.size();
  }
  return text + '\n';
}

std::string named(const VerbResult& result, Verdict wanted) {
  constexpr std::size_t kMostNames = 4;
  std::vector<std::string_view> names;
  for (const PropertyVerdict& one : result.verdicts)
    if (one.verdict == wanted && one.reason != VerdictReason::kKnown) names.push_back(one.property);
  return names.size() > kMostNames ? fmt::format("{} properties", names.size())
                                   : fmt::to_string(fmt::join(names, ", "));
}

std::string verdict_line(const VerbResult& result, const driver::Spent& spent, const GroupList& groups) {
  const auto known = static_cast<std::uint64_t>(std::ranges::count_if(groups, &driver::Group::is_known));
  const auto fresh = static_cast<std::uint64_t>(std::ranges::count_if(groups, &driver::Group::is_new_finding));
  const char* noun = known > 0 ? "new finding" : "finding";
  std::string text = fmt::format("{} in {} and {}", fresh == 0 ? std::string("no ") + noun : counted(fresh, noun),
                                 counted(spent.runs, "run"), rough_duration(spent.seconds));
  if (known > 0) text += ", beside " + counted(known, "known one");
  const ExitStatus status = exit_status(result);
  if (status == kExitHolds) return fmt::format("verdict: {}; {}", known > 0 ? "nothing new" : "holds", text);
  const Verdict verdict = status == kExitViolated ? Verdict::kViolated : Verdict::kUnknown;
  return fmt::format("verdict: {} ({}); {}", to_string(verdict), named(result, verdict), text);
}

std::string cause_lines(const GroupList& groups) {
  constexpr std::size_t kMostCauses = 5;
  std::string text;
  std::size_t count = 0;
  for (const driver::Group* group : groups)
    if (group->is_new_finding() && ++count <= kMostCauses)
      text += fmt::format("cause: {}{}\n", printable(group->cause.line()),
                          group->count > 1 ? fmt::format("  # {} times", group->count) : "");
  return count > kMostCauses ? text + fmt::format("  and {} more on the campaign's page\n", count - kMostCauses) : text;
}

std::string after_finding(const Command& command, const driver::Group& group) {
  if (group.files.empty()) return "next: the finding has no files; make room in --out, and run again\n";
  const auto scenario = std::ranges::find(group.files, group.stem + ".scenario");
  std::string text = "next: " + printable(group.replay) + '\n';
  if (command.verb == "attack" && scenario != group.files.end())
    text += fmt::format("  After a fix, keep {} for parley test.\n", printable(command.out / *scenario));
  return text;
}

std::string advice(const Command& command, const VerbResult& result, const driver::Journal& journal,
                   const GroupList& groups) {
  if (const auto found = std::ranges::find_if(groups, &driver::Group::is_new_finding); found != groups.end())
    return after_finding(command, **found);
  for (const driver::Group* group : groups)
    if (!group->is_violation && !group->files.empty())
      return "next: look at an undecided run: " + printable(group->replay) + '\n';
  if (command.verb != "attack") return {};
  const auto is_cut = [](const PropertyVerdict& one) { return one.reason == VerdictReason::kCutShort; };
  if (std::ranges::any_of(result.verdicts, is_cut))
    return journal.is_complete ? "next: every run ended at a known finding; raise the budget, or fix that first\n"
                               : "next: the same command with --resume continues\n";
  if (exit_status(result) == kExitUndecided) return "next: the note beside each such property says what it lacks\n";
  if (journal.growth.empty()) return "next: search longer with --resume\n";
  return wrapped(fmt::format("next: {}; {}",
                             journal.is_growing() ? "search longer with --resume"
                                                  : "try a fault that is off, or another size, before a longer search",
                             growth_text(journal)));
}

}  // namespace

std::string conclusion_text(const Command& command, const VerbResult& result,
                            const std::vector<driver::Journal>& journals) {
  driver::Spent spent;
  GroupList groups;
  for (const driver::Journal& journal : journals) {
    spent = spent + journal.total;
    for (const driver::Group& group : journal.groups) groups.push_back(&group);
  }
  std::string text = wrapped(verdict_line(result, spent, groups)) + cause_lines(groups);
  for (const std::string& line : scope_lines(result)) text += wrapped(line);
  if (!result.points.is_null()) text += "limits: each point has its own faults and limits, which its page lists\n";
  return text + advice(command, result, journals.back(), groups);
}

}  // namespace parley::cli
