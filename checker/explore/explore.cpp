#include "checker/explore/explore.hpp"

#include "checker/explore/coins/coin_search.hpp"
#include "checker/explore/deep/race.hpp"
#include "checker/explore/findings.hpp"
#include "checker/explore/protocol_walk.hpp"
#include "net/world/invariant_watch.hpp"

namespace parley::explore {
namespace {

using explore_detail::collapse_options;

// Whether the search was ended by its rival. All ranks agree on it, though only the first has a rival.
bool is_overtaken(const Collapse& system, const SearchResult& found, PropertySet stop_at) {
  const std::span<const PropertyInfo> properties = system.properties();
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (found.paths[index] && stop_at.contains(index) && properties[index].kind != PropertyKind::kSometimes)
      return false;
  return found.outcome == Outcome::kViolation;
}

SearchResult search_once(Collapse& system, const ExploreOptions& options, Race& race) {
  const bool is_first_rank = options.limits.peers == nullptr || options.limits.peers->rank() == 0;
  if (options.engine == Engine::kRandom || options.race.max_walks == 0 || !is_first_rank)
    return search(system, options.engine, options.limits, options.threads, options.stop_at, options.walks);
  return search_beside([&race](const Progress& so_far) { return race.keep_up(so_far); }, system, options.engine,
                       options.limits, options.threads, options.stop_at);
}

// Searches until no step was left out on grounds that turned out wrong; a search that ran into a limit is not repeated,
// and its runs are worth nothing then, nor are they when there was no time to look at the grounds.
SearchResult search_reduced(Collapse& system, const ExploreOptions& options, Race& race, std::uint32_t& searches) {
  double seconds = 0;
  for (;; ++searches) {
    SearchResult found = search_once(system, options, race);
    found.seconds += seconds;
    seconds = found.seconds;
    if (system.finish_search()) return found;
    const bool is_finished = found.outcome == Outcome::kExhausted || found.outcome == Outcome::kViolation;
    if (is_finished && !is_overtaken(system, found, options.stop_at)) {
      if (!options.limits.interrupted()) continue;
      found.outcome = Outcome::kStopped;
    }
    found.paths = {};
    return found;
  }
}

// Whether the reference interpreter sees the run violate that invariant. One that does not return is violated.
bool violates_invariant(const WorldRun<Erased>& run, std::size_t index) {
  world::World<Erased> world(run.world().config(), run.world().correct());
  world::InvariantWatch<Erased> watch(world.config(), PropertySet::of(index));
  for (const world::Event<Erased>& event : run.events()) {
    Choices choices(event.choices);
    if (contain_protocol([&] { watch.apply(world, event, choices); })) return true;
  }
  return !watch.broken().empty();
}

void keep_run(Exploration<Erased>& exploration, std::size_t index, WorldRun<Erased>& run, const ProcessSet& byzantine) {
  if (run.world().config().table().facts.invariants().contains(index) && !violates_invariant(run, index)) {
    // Only a renaming of the last state violates it.
    check(exploration.result.renamings > 1, "the explorer and the world disagree on an invariant");
    throw Asymmetry("an invariant treats processes differently that were taken to be alike");
  }
  PropertyReport& report = exploration.result.properties[index];
  const ProtocolFacts& facts = run.world().config().table().facts;
  report.trace = trace_of<Erased>({}, run.take_steps(), byzantine, facts.name);
  if (report.property.kind != PropertyKind::kSometimes)
    world::set_violation(*report.trace, report.property.name, facts.properties);
  report.trace->failure = run.failure();
  report.trace->stopped = run.stopped_for(index);
  exploration.events[index] = run.events();
}

// `machine` is that of the race. A counterexample of the exhaustive search is shorter, and stays.
void keep_walk(Exploration<Erased>& exploration, const Run& walk, ProtocolMachine<Erased>& machine) {
  for (std::size_t index = 0; index < exploration.result.properties.size(); ++index) {
    if (!walk.violated.contains(index) || exploration.result.properties[index].trace) continue;
    WorldRun<Erased> run(machine);
    for (const Move& move : walk.moves) run.carry_out_input(move.slot, move.input, move.outcome);
    keep_run(exploration, index, run, machine.byzantine());
    exploration.result.properties[index].verdict = Verdict::kViolated;
    exploration.result.outcome = Outcome::kViolation;
  }
}

// Withdraws the verdicts that rest on states which the search left out.
void note_gaps(const Machine& machine, const Collapse& system, PropertySet unselected, ExploreResult& result) {
  result.out_of_bounds = system.out_of_bounds();
  result.accepted = machine.accepted();
  result.timers_blocked = system.has_blocked_timers();
  for (std::size_t index = 0; index < result.properties.size(); ++index) {
    PropertyReport& report = result.properties[index];
    if (report.trace) continue;
    if (report.property.kind != PropertyKind::kAlways && result.out_of_bounds > 0) report.verdict = Verdict::kUnknown;
    if (unselected.contains(index)) result.unchecked.push_back({report.property, {}});
    if (report.verdict != Verdict::kHolds || !machine.invariants().joint().contains(index) || !system.skips_states())
      continue;
    result.unchecked.push_back({report.property, system.minimized()
                                                     ? "--reduction merges the local states that it compares"
                                                     : "--partial-order skips states in which it could be violated"});
  }
}

// Removes the reports that are not to be read as verdicts.
void drop_unreported(Exploration<Erased>& exploration) {
  ExploreResult& result = exploration.result;
  const auto is_shown = [&](const UncheckedInvariant& unchecked) {  // by a search with fewer faults
    return std::ranges::any_of(result.properties, [&](const PropertyReport& report) {
      return report.property.name == unchecked.property.name && report.trace;
    });
  };
  std::erase_if(result.unchecked, is_shown);
  for (std::size_t index = result.properties.size(); index-- > 0;) {
    const PropertyReport& report = result.properties[index];
    const auto is_it = [&](const UncheckedInvariant& one) { return one.property.name == report.property.name; };
    const bool is_implicit = report.property.formula == kHandlersReturn.formula;
    if (report.trace || (!is_implicit && std::ranges::none_of(result.unchecked, is_it))) continue;
    const auto at = static_cast<std::ptrdiff_t>(index);
    result.properties.erase(result.properties.begin() + at);
    std::move(exploration.events.begin() + at + 1, exploration.events.end(), exploration.events.begin() + at);
    exploration.events.back().reset();
  }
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
  std::optional<ProtocolMachine<Erased>> walked;
  Race race([&]() -> Machine& { return walked.emplace(config, options); }, machine, options);
  const SearchResult found = search_reduced(system, options, race, searches);
  exploration.result = summarize(system.properties(), found);
  exploration.result.searches = searches;
  exploration.result.renamings = std::max<std::uint64_t>(system.group().size(), 1);
  exploration.result.minimized = system.minimized();
  exploration.result.alphabet = machine.alphabet_size();
  for (std::size_t index = 0; index < config.table().facts.first_invariant; ++index)
    if (!machine.tested().contains(index)) exploration.result.untested.push_back(system.properties()[index].name);
  for (std::uint32_t slot = 0; slot < machine.slots(); ++slot) exploration.result.locals += machine.local_count(slot);
  for (std::size_t index = 0; index < exploration.result.properties.size(); ++index) {
    if (!found.paths[index]) continue;
    Reconstruction<Erased> reconstruction(machine, system);
    reconstruction.follow(*found.paths[index]);
    keep_run(exploration, index, reconstruction, options.byzantine);
  }
  if (const std::optional<Run> walk = race.counterexample()) keep_walk(exploration, *walk, *walked);
  exploration.result.race = race.report();
  judge_endless_runs(machine, system, options, exploration);
  note_gaps(machine, system, {config.table().facts.invariants().bits & ~options.invariants.bits}, exploration.result);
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
  ExploreOptions stopping = options;  // at a handler that does not return, too
  if (const std::size_t count = config.table().facts.properties.size(); count < 32) stopping.stop_at.insert(count);
  Exploration<Erased> found;
  found.result = search_each_coin(config.n, stopping, [&](const ExploreOptions& fixed) {
    Exploration<Erased> one =
        options.engine == Engine::kDeepening ? deepen(config, fixed) : run_with_symmetry(config, fixed);
    for (std::size_t index = 0; index < one.events.size(); ++index)
      if (!found.events[index]) found.events[index] = std::move(one.events[index]);
    return std::move(one.result);
  });
  drop_unreported(found);
  return found;
}

std::unique_ptr<Walk> walk_erased(const ErasedConfig& config, const ExploreOptions& options) {
  ExploreOptions shown = options;
  shown.loses_at_crashed = false;  // a trace has no step for that
  return std::make_unique<ProtocolWalk<Erased>>(config, shown);
}

}  // namespace parley::explore
