#include "checker/explore/explore.hpp"

#include "checker/explore/protocol_walk.hpp"

namespace parley::explore {
namespace {

using explore_detail::collapse_options;

// Searches until no step was left out on grounds that turned out wrong; a search that ran into a limit is not repeated,
// and its runs are worth nothing then, nor are they when there was no time to look at the grounds.
SearchResult search_reduced(Collapse& system, const ExploreOptions& options, std::uint32_t& searches) {
  double seconds = 0;
  for (;; ++searches) {
    SearchResult found =
        search(system, options.engine, options.limits, options.threads, options.stop_at, options.walks);
    found.seconds += seconds;
    seconds = found.seconds;
    if (system.finish_search()) return found;
    if (found.outcome == Outcome::kExhausted || found.outcome == Outcome::kViolation) {
      if (!options.limits.interrupted()) continue;
      found.outcome = Outcome::kStopped;
    }
    found.paths = {};
    return found;
  }
}

void keep_run(Exploration<Erased>& exploration, std::size_t index, Reconstruction<Erased>& run,
              const ProcessSet& byzantine) {
  PropertyReport& report = exploration.result.properties[index];
  const bool violation = report.property.kind != PropertyKind::kSometimes;
  report.trace = trace_of<Erased>(violation ? report.property.name : std::string_view{}, run.take_steps(), byzantine,
                                  run.world().config().table().facts.name);
  exploration.events[index] = run.events();
}

// In a system without reductions: a cycle of reduced states need not be one of states.
void find_lassos_of(ProtocolMachine<Erased>& machine, Collapse& system, const ExploreOptions& options,
                    PropertySet wanted, Exploration<Erased>& exploration) {
  const LivenessResult found = find_lassos(system, wanted, liveness_limits(options), false, options.synchrony);
  add_liveness(exploration.result, wanted, found);
  for (std::size_t index = 0; index < exploration.result.properties.size(); ++index) {
    if (!found.lassos[index]) continue;
    Reconstruction<Erased> run(machine, system);
    const std::size_t stem = run.follow(*found.lassos[index]);
    keep_run(exploration, index, run, options.byzantine);
    exploration.result.properties[index].trace->loop_from = stem;
  }
}

// Most systems have no cycle at all, which their reduced states show as well; else the search is made again without
// reductions.
void judge_endless_runs(ProtocolMachine<Erased>& machine, Collapse& system, const ExploreOptions& options,
                        Exploration<Erased>& exploration) {
  const PropertySet wanted = wants_liveness(exploration.result, options);
  if (wanted.empty()) return;
  if (exploration.result.states > options.liveness_states)
    return skip_liveness(exploration.result, wanted, options, system.always_ends());
  if (system.group().size() < 2 && !system.minimized() && !system.reorders())
    return find_lassos_of(machine, system, options, wanted, exploration);
  const LivenessResult reduced = find_lassos(system, wanted, liveness_limits(options), true, options.synchrony);
  if (reduced.outcome != Outcome::kExhausted || reduced.cycles == 0)
    return add_liveness(exploration.result, wanted, reduced);
  ProtocolMachine<Erased> whole(machine.config(), options);
  Collapse plain(whole, collapse_options(options));
  find_lassos_of(whole, plain, options, wanted, exploration);
}

Exploration<Erased> run_once(const ErasedConfig& config, const ExploreOptions& options, bool symmetry) {
  ProtocolMachine<Erased> machine(config, options);
  CollapseOptions collapse = collapse_options(options);
  collapse.partial_order = options.partial_order && options.engine != Engine::kRandom && !options.limits.checkpoint &&
                           !options.limits.spill;  // which know one search, not several
  // Merged values forget which messages came before, and then hardly anything is known to commute.
  collapse.minimize = options.reduction && !collapse.partial_order ? options.reduction_budget : 0;
  if (symmetry) collapse.alike = alike_processes<Erased>(config, options.byzantine);
  Collapse system(machine, collapse);
  Exploration<Erased> exploration;
  std::uint32_t searches = 1;
  const SearchResult found = search_reduced(system, options, searches);
  exploration.result = summarize(system.properties(), found);
  exploration.result.searches = searches;
  exploration.result.renamings = std::max<std::uint64_t>(system.group().size(), 1);
  exploration.result.minimized = system.minimized();
  exploration.result.alphabet = machine.alphabet_size();
  for (std::uint32_t slot = 0; slot < machine.slots(); ++slot) exploration.result.locals += machine.local_count(slot);
  for (std::size_t index = 0; index < exploration.result.properties.size(); ++index) {
    if (!found.paths[index]) continue;
    Reconstruction<Erased> reconstruction(machine, system);
    reconstruction.follow(*found.paths[index]);
    keep_run(exploration, index, reconstruction, options.byzantine);
  }
  judge_endless_runs(machine, system, options, exploration);
  return exploration;
}

Exploration<Erased> run_with_symmetry(const ErasedConfig& config, const ExploreOptions& options) {
  if (!options.symmetry) return run_once(config, options, false);
  try {
    return run_once(config, options, true);
  } catch (const Asymmetry& asymmetry) {
    // Processes that differ soon show it: the search is taken up from a checkpoint of its own.
    ExploreOptions plain = options;
    if (plain.limits.checkpoint) {
      std::error_code ignored;
      std::filesystem::remove(plain.limits.checkpoint->file, ignored);
      plain.limits.checkpoint->file += ".asymmetric";
    }
    if (plain.limits.spill) {
      std::error_code ignored;
      std::filesystem::remove(plain.limits.spill->file, ignored);
      plain.limits.spill->file =
          plain.limits.spill->file.parent_path() / "asymmetric" / plain.limits.spill->file.filename();
    }
    Exploration<Erased> exploration = run_once(config, plain, false);
    exploration.result.asymmetry = asymmetry.what();
    return exploration;
  }
}

// What a search with more faults adds to those before: verdicts that they left open.
void keep_first_findings(Exploration<Erased>& before, Exploration<Erased>& next) {
  next.result.seconds += before.result.seconds;
  next.result.liveness.seconds += before.result.liveness.seconds;
  for (std::size_t index = 0; index < before.result.properties.size(); ++index) {
    if (!before.result.properties[index].trace) continue;
    next.result.properties[index] = std::move(before.result.properties[index]);
    next.events[index] = std::move(before.events[index]);
  }
}

Exploration<Erased> deepen(const ErasedConfig& config, ExploreOptions options) {
  const std::uint32_t most = options.crashes + options.restarts + options.losses + options.duplications;
  options.faults = 0;
  Exploration<Erased> found = run_with_symmetry(config, options);
  while (options.faults < most && found.result.outcome == Outcome::kExhausted &&
         !has_counterexample(found.result, options.stop_at)) {
    ++options.faults;
    Exploration<Erased> next = run_with_symmetry(config, options);
    keep_first_findings(found, next);
    found = std::move(next);
  }
  if (options.faults < most) keep_shown_verdicts(found.result);
  found.result.faults = options.faults;
  return found;
}

}  // namespace

Exploration<Erased> explore_erased(const ErasedConfig& config, const ExploreOptions& options) {
  return options.engine == Engine::kDeepening ? deepen(config, options) : run_with_symmetry(config, options);
}

std::unique_ptr<Walk> walk_erased(const ErasedConfig& config, const ExploreOptions& options) {
  return std::make_unique<ProtocolWalk<Erased>>(config, options);
}

}  // namespace parley::explore
