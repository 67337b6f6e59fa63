#include "verbs/attack/attack_gaps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::verbs {
namespace {

void add_line_gaps(const faults::CampaignResult& found, const faults::Probe& probe, VerbResult& result,
                   std::vector<std::string>& lines) {
  const auto is_taken = [&](std::uint32_t branch) {
    const std::size_t counter = found.message_kinds.size() + branch;
    return counter < found.counted.size() && found.counted[counter];
  };
  std::map<std::string, std::vector<std::uint32_t>> unreached;
  std::map<std::string, std::vector<std::string>> stretches;
  std::map<std::string, std::size_t> sizes;
  std::size_t reached = 0;
  bool is_in_stretch = false;
  for (const auto& [place, branches] : probe.lines()) {
    const bool is_reached = std::ranges::any_of(branches, is_taken);
    const bool goes_on = std::exchange(is_in_stretch, !is_reached) && unreached.contains(place.file);
    ++sizes[place.file];
    reached += is_reached ? 1 : 0;
    if (is_reached) continue;
    unreached[place.file].push_back(place.line);
    std::string& last = goes_on ? stretches[place.file].back() : stretches[place.file].emplace_back();
    last = goes_on ? fmt::format("{}-{}", last.substr(0, last.find('-')), place.line) : std::to_string(place.line);
  }
  result.metrics["handler_lines"] = static_cast<double>(probe.lines().size());
  result.metrics["handler_lines_reached"] = static_cast<double>(reached);
  result.details["unreached_lines"] = unreached;
  lines.push_back(fmt::format("reached {} of the handlers' {} lines", reached, probe.lines().size()));
  constexpr std::size_t kMostStretches = 24;  // a library has hundreds
  for (const auto& [file, list] : stretches) {
    const std::span shown = std::span(list).first(list.size() > kMostStretches ? kMostStretches / 4 : list.size());
    lines.push_back(fmt::format("never reached: {}:{}", file, fmt::join(shown, ", ")));
    if (shown.size() < list.size())
      lines.back() += fmt::format(", ... ({} of its {} lines; --json lists them)", unreached[file].size(), sizes[file]);
  }
}

void add_run_lengths(const faults::CampaignResult& found, std::vector<std::string>& lines) {
  constexpr std::uint64_t kUsualSpread = 30;  // of the longest run over the mean
  const std::uint64_t longest = found.coverage.longest_run;
  const std::uint64_t mean = std::max<std::uint64_t>(1, found.coverage.steps / std::max<std::uint64_t>(1, found.runs));
  const char* advice = longest < found.most_faulty_steps ? "they ended by themselves, so give them more work"
                                                         : "raise /attack/max_steps";
  if (std::ranges::count(found.scope.limits, "short_runs", &world::Scope::Item::name) > 0) advice = "raise --effort";
  lines.push_back(fmt::format("no run went beyond step {}; {} for bugs that take longer", longest, advice));
  if (longest > kUsualSpread * mean)
    lines.push_back(fmt::format(
        "the longest run took {} times the mean; if timeouts back off, cap them to get more runs", longest / mean));
}

}  // namespace

void add_gaps(const faults::CampaignResult& found, const modules::FoundProbe& probe, VerbResult& result) {
  std::vector<std::string> lines;
  if (probe.probe != nullptr) add_line_gaps(found, *probe.probe, result, lines);
  if (probe.probe == nullptr) lines.push_back("line coverage is not measured: " + probe.why_none);
  std::vector<std::string> kinds;
  for (std::size_t kind = 0; kind < found.message_kinds.size(); ++kind)
    if (found.coverage.delivered_kinds[kind] == 0) kinds.push_back(found.message_kinds[kind]);
  result.details["undelivered_kinds"] = kinds;
  if (!kinds.empty()) lines.push_back(fmt::format("never delivered: {}", fmt::join(kinds, ", ")));
  if (found.coverage.timers > 0) add_run_lengths(found, lines);
  if (found.coverage.abandoned_runs > 0)
    lines.push_back(
        fmt::format("{} of {} runs were abandoned because a Byzantine process's own handler failed. That is no "
                    "violation, since it may stop at any time, but those runs do not count towards the verdicts",
                    found.coverage.abandoned_runs, found.runs));
  // Gaps say nothing about a campaign that ended at its finding or within its first run.
  if (!found.finding && found.runs > 0) result.lines.insert(result.lines.end(), lines.begin(), lines.end());
}

}  // namespace parley::verbs
