// The edits of a Forger that follow what the receiver compares (faults/comparisons.hpp).
#include <set>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/forgery.hpp"
#include "checker/campaign/moves/probed_comparisons.hpp"
#include "checker/campaign/probe/probe.hpp"
#include "faults/comparisons.hpp"

namespace parley::faults::campaign {
namespace {

struct WatchedRun {
  DryRun result;
  std::vector<Comparison> comparisons;

  // A message that gets past a check meets further ones.
  std::size_t depth() const {
    std::set<std::uint64_t> sites;
    for (const Comparison& one : comparisons) sites.insert(one.site);
    return sites.size();
  }
};

WatchedRun watched_run(Execution& run, Forger& forger, const Forger::Draft& message) {
  if (run.watches_probe) {
    std::vector<Comparison> comparisons = probed_comparisons(run, forger, *message);
    return {forger.dry_run(message), std::move(comparisons)};
  }
  start_watching_comparisons();
  DryRun result = forger.dry_run(message);
  return {std::move(result), stop_watching_comparisons()};
}

}  // namespace

bool Forger::wants_comparisons() {
  const bool are_reported = is_hosted(run_.config().table()) && hosted_search.learns_operands;
  return (are_reported || run_.watches_probe) && run_.rng.chance(run_.odds.lies.compare);
}

bool Forger::approach_a_bound(const Draft& message, const Donors& known) {
  ValueEditor editor(scene_, {known.data(), known.size()}, run_.rng);
  std::span<const std::string> words;
  if (run_.watches_probe) words = run_.space().options.probe->words();
  if (coin(run_.rng) && use_a_word(editor, message->ref(), words, run_.rng)) return true;
  const std::vector<Comparison> seen = watched_run(run_, *this, message).comparisons;
  for (std::uint32_t tried = 0; tried < run_.odds.lies.replacements && !seen.empty(); ++tried)
    if (meet_comparison(editor, message->ref(), seen[run_.rng.below(seen.size())], run_.rng)) return true;
  return false;
}

// The last comparison is mostly the one that rejected the message.
void Forger::pass_checks(const Draft& message, const Erased::Message& truth, DryRun& rejected) {
  const Donors known = known_with(truth);
  ValueEditor editor(scene_, {known.data(), known.size()}, run_.rng);
  Draft best = message;
  WatchedRun furthest = watched_run(run_, *this, best);
  for (std::uint32_t tried = 0; tried < run_.odds.lies.replacements / 2 && !furthest.comparisons.empty(); ++tried) {
    std::size_t at = furthest.comparisons.size() - 1;
    while (at > 0 && run_.rng.below(3) == 0) --at;
    const Draft next = std::make_shared<Erased::Message>(*best);
    if (!meet_comparison(editor, next->ref(), furthest.comparisons[at], run_.rng) || equal(*next, truth)) continue;
    WatchedRun watched = watched_run(run_, *this, next);
    if (watched.result.has_effect()) {
      *message = *next;
      rejected = std::move(watched.result);
      return;
    }
    if (watched.depth() <= furthest.depth()) continue;
    best = next;
    furthest = std::move(watched);
    tried = 0;
  }
}

}  // namespace parley::faults::campaign
