#include "checker/explicit/searches.hpp"
#include "checker/explicit/spec_system.hpp"
#include "checker/explore/seen_set.hpp"

namespace parley::finite {
namespace {

void note_search(const explore::SearchResult& found, Workshop& workshop) {
  SearchResult& result = workshop.result;
  const auto states = static_cast<double>(found.states);
  const auto renamings = static_cast<double>(std::max<std::size_t>(workshop.symmetries.size(), 1));
  result.is_exhaustive = found.outcome == explore::Outcome::kExhausted;
  const bool has_whole_level = result.is_exhaustive || found.outcome == explore::Outcome::kMaxDepth;
  // The last level may be incomplete, and then the one before has not been checked for deadlocks.
  const std::size_t levels =
      has_whole_level ? found.depth + (result.is_exhaustive ? 1 : 0) : std::max(found.depth, 1U) - 1;
  result.states = found.states == 0 ? 0 : std::max(result.is_exhaustive ? 0 : result.states, levels);
  result.distinct = found.states;
  result.metrics["states"] = states;
  result.metrics["transitions"] = static_cast<double>(found.transitions);
  result.metrics["states_per_second"] = states / std::max(found.seconds, 1e-6);
  result.metrics["bytes_per_state"] = static_cast<double>(found.peak_bytes) / std::max(states, 1.0);
  result.metrics["collision_probability"] = std::min(1.0, explore::collision_probability(found.states) * renamings);
  if (found.on_disk) result.metrics["on_disk"] = 1;
  if (found.resumed_at > 0) result.metrics["resumed_at"] = static_cast<double>(found.resumed_at);
  if (!found.checkpoint_failure.empty()) workshop.spec.warnings.push_back("checkpoint: " + found.checkpoint_failure);
}

}  // namespace

std::string obstacle_of(FunctionRef<void()> work) try {
  work();
  return "";
} catch (const Exhausted& error) {
  return error.what();
} catch (const explore::Interrupted&) {
  return "stopped by --timeout or an interrupt";
} catch (const std::bad_alloc&) {
  return "the memory is full";
}

bool search_states(Workshop& workshop, explore::Limits limits) {
  limits.stop = &workshop.halt;
  bool is_found = false;
  workshop.result.cut_short = obstacle_of([&] {
    SpecSystem system(workshop, true, limits.checkpoint || limits.spill || limits.peers != nullptr);
    MaybeFlaw flaw = system.begin();
    std::vector<Row> run;
    if (!flaw) {
      const explore::SearchResult found = search(system, explore::Engine::kBreadthFirst, limits, workshop.threads);
      note_search(found, workshop);
      if (workshop.result.is_exhaustive) return;
      if (found.outcome == explore::Outcome::kStopped) throw explore::Interrupted();
      if (!found.paths[0]) throw Exhausted(std::string(to_string(found.outcome)));
      run = system.follow(*found.paths[0]).value();
      flaw = system.diagnose(run.back());
      if (!flaw) throw Exhausted("an expression ran out of time or memory");
    }
    workshop.record(*flaw, workshop.confirmed(*flaw, run));
    is_found = true;
    throw Exhausted("the search ended at another finding");
  });
  workshop.take_notes();
  if (limits.peers != nullptr || workshop.result.metrics.contains("resumed_at"))
    workshop.result.actions_not_seen.clear();
  return is_found;
}

}  // namespace parley::finite
