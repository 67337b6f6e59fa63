#include "checker/campaign/search/rejections.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/campaign/moves/forgery.hpp"
#include "checker/campaign/moves/moves.hpp"
#include "checker/campaign/probe/probe.hpp"
#include "checker/campaign/search/route.hpp"

namespace parley::faults::campaign {
namespace {

// By kind of message, how often each line was the last that an altered one shared with the original.
using RejectingLines = std::map<std::uint32_t, std::map<SourceLine, std::uint32_t>>;

std::set<SourceLine> lines_run(const Probe& probe, ProbeCopy& copy, Forger& forger, const Forger::Draft& message) {
  copy.clear();
  forger.dry_run(message);
  std::set<std::uint32_t> taken;
  copy.drain([&](std::uint32_t branch, std::uint64_t) { taken.insert(branch); });
  std::set<SourceLine> lines;
  for (const auto& [line, branches] : probe.lines())
    if (std::ranges::any_of(branches, [&](std::uint32_t branch) { return taken.contains(branch); })) lines.insert(line);
  return lines;
}

void count_rejections(const Probe& probe, ProbeCopy& copy, Execution& run, const Packet& packet,
                      RejectingLines& found) {
  constexpr std::uint32_t kTries = 24;
  constexpr std::uint32_t kNear = 3;  // lines; what lies further off is another function
  Forger forger(run, {packet.from}, {packet.to});
  const auto message = std::make_shared<Erased::Message>(packet.payload->message);
  const DryRun honest = forger.dry_run(message);
  if (!honest.has_effect()) return;
  const std::set<SourceLine> accepted = lines_run(probe, copy, forger, message);
  std::map<SourceLine, std::uint32_t>& counts = found[packet.kind];
  for (std::uint32_t tried = 0; tried < kTries; ++tried) {
    Story story;
    *message = packet.payload->message;
    if (forger.alter(message, honest, story).has_effect()) continue;
    const std::set<SourceLine> rejected = lines_run(probe, copy, forger, message);
    const auto last = std::adjacent_find(accepted.begin(), accepted.end(), [&](const auto& line, const auto& next) {
      return rejected.contains(line) && !rejected.contains(next) && line.file == next.file &&
             next.line - line.line <= kNear;
    });
    if (last != accepted.end()) ++counts[*last];
    // The optimizer may leave the check as the only line of a short handler.
    if (rejected == accepted && !rejected.empty()) ++counts[*rejected.rbegin()];
  }
}

RejectingLines find_rejecting_lines(const CampaignInstance& instance, Probe& probe, std::uint64_t kinds) {
  constexpr std::uint64_t kRuns = 40;
  const std::shared_ptr<ProbeCopy> copy = probe.lease();
  ErasedConfig config = instance.config;
  config.protocol = &copy->table();
  auto run = std::make_unique<Execution>(config, instance.space, instance.judged);
  RejectingLines found;
  const auto is_wanted = [&](const Packet& packet) {
    const ProcessSet& byzantine = run->config().liars;
    return (kinds & Barrier::bit(packet.kind)) != 0 && !found.contains(packet.kind) &&
           byzantine.contains({packet.from}) && !byzantine.contains({packet.to}) && run->is_up({packet.to});
  };
  const auto play = [&] {
    for (std::uint64_t seed = 0; seed < kRuns && std::cmp_less(found.size(), std::popcount(kinds)); ++seed) {
      begin_leg(*run, seed, true);
      Moves moves(*run);
      for (std::uint32_t made = 0; std::max(made, run->world.steps) < run->model.usual_steps && moves.next(); ++made)
        if (const auto packet = std::ranges::find_if(run->world.in_flight, is_wanted);
            packet != run->world.in_flight.end())
          count_rejections(probe, *copy, *run, *packet, found);
    }
  };
  if (const std::optional<Failure> failure = contain(play, run->world.steps)) discard(run, *failure);
  return found;
}

}  // namespace

void add_rejections(const CampaignInstance& instance, const Coverage& coverage, Probe* probe, world::Scope& scope) {
  const std::uint64_t kinds = coverage.altered_kinds & ~coverage.accepted_kinds;
  if (kinds == 0) return;
  RejectingLines lines = probe == nullptr ? RejectingLines{} : find_rejecting_lines(instance, *probe, kinds);
  std::vector<std::string> names;
  for (std::uint32_t kind = 0; kind < instance.space.kinds.size(); ++kind) {
    if ((kinds & Barrier::bit(kind)) == 0) continue;
    names.emplace_back(instance.space.kinds[kind]);
    const auto most = std::ranges::max_element(lines[kind], {}, [](const auto& entry) { return entry.second; });
    if (most != lines[kind].end()) names.back() += fmt::format(" ({}:{})", most->first.file, most->first.line);
  }
  scope.limit("rejected", true, fmt::format("receivers rejected every altered {}", fmt::join(names, ", ")));
}

}  // namespace parley::faults::campaign
