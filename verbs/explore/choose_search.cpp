#include "verbs/explore/choose_search.hpp"

#include <fmt/format.h>

#include "checker/explore/explore.hpp"
#include "checker/explore/schedules/schedules.hpp"
#include "experiment/evidence.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "experiment/scope.hpp"
#include "net/tcp/signed_types.hpp"
#include "protocols/core/lent_system.hpp"
#include "protocols/core/no_clock.hpp"
#include "protocols/core/print.hpp"
#include "verbs/explore/explore_summary.hpp"
#include "verbs/explore/mute_adversary.hpp"
#include "verbs/explore/search_scope.hpp"

namespace parley::verbs {
namespace {

class SearchChoice {
 public:
  SearchChoice(Experiment experiment, const VerbOptions& verb, const ErasedConfig& config)
      : experiment_(std::move(experiment)),
        verb_(verb),
        config_(config),
        settings_(experiment::schedule_settings(experiment_)),
        options_(explore_options(experiment_, verb, config.table().facts.properties)) {
    // With lists of one vote, the adversary could show no certificate, and any check of one would "hold".
    const auto example = Erased::Message::default_of(config.table());
    if (!experiment_.document.contains("/explore/max_sequence"_json_pointer) &&
        tcp::may_hold_certificates(example.ref())) {
      // A quorum by weight, or the threshold of such a signature, may take up to all servers.
      const bool may_need_all = !server_weights(config).empty() || tcp::may_hold_threshold_signatures(example.ref());
      options_.max_sequence = may_need_all ? config.n : 2 * config.n / 3 + 1;
    }
    assumptions_.fifo = experiment_.network.fifo;
    if (!settings_.is_timed) return;
    const auto& synchrony = experiment_.network.synchrony;
    assumptions_.timing = synchrony
                              ? explore::schedules::Timing{settings_.clock_drift, synchrony->delta, synchrony->gst}
                              : explore::schedules::Timing{settings_.clock_drift, std::nullopt, 0};
  }

  VerbResult run() {
    VerbResult result = search();
    result.lines.insert(result.lines.end(), lines_.begin(), lines_.end());
    note_timer_budget(result);
    note_short_lists(result);
    note_unused_seals(result);
    note_system_randomness(result);
    if (experiment_.attack.extensions.gossip &&
        std::ranges::any_of(result.traces, &experiment::KeptTrace::counterexample))
      result.lines.emplace_back("explore does not assume attack/gossip, so a message may reach only some servers");
    if (!options_.cuts_steps && options_.crashes > 0 && config_.table().facts.has_durable)
      result.lines.emplace_back("the adopted search has no crashes inside a step; start a new one to cover them");
    const auto is_untimely = [&](const experiment::KeptTrace& kept) {
      return kept.counterexample && explore::schedules::needs_early_timer(config_, kept.trace);
    };
    if (!settings_.is_timed && std::ranges::any_of(result.traces, is_untimely))
      result.lines.emplace_back(
          "in the counterexample a timer fires early; if the protocol relies on durations, set explore/timing=timed");
    return result;
  }

 private:
  // The usual reason why no output tests a property.
  void note_timer_budget(VerbResult& result) const {
    const std::uint32_t firings = options_.timer_firings;
    if (!config_.table().facts.has_timers || firings == explore::ExploreOptions::kUnlimited) return;
    for (PropertyVerdict& verdict : result.verdicts)
      if (experiment::is_untested(verdict) && result.metrics["cuts"] > 0)
        verdict.note += fmt::format("; explore/timer_firings={} {}", firings,
                                    firings == 0 ? "lets no timer fire" : "may be too few");
  }

  // A plain list of signatures may be a batch or a certificate, and only the user knows which.
  void note_short_lists(VerbResult& result) const {
    if (options_.byzantine.empty() || options_.max_sequence > 1 ||
        experiment::exit_status(result) != experiment::kExitHolds)
      return;
    const auto example = Erased::Message::default_of(config_.table());
    if (config_.table().alphabet == nullptr && tcp::may_hold_signature_lists(example.ref()))
      result.lines.emplace_back(
          "the adversary sent no list of two or more signatures; raise explore/max_sequence to the size of a quorum");
  }

  // The alphabet of a full search grows only by signed values, and a protocol's own seals are plain bytes.
  void note_unused_seals(VerbResult& result) const {
    if (options_.byzantine.empty() || config_.table().seal_altered == nullptr || is_bounded_) return;
    experiment::add_scope({{}, {}, {{"seals", "the adversary replayed no seal of a correct process, as attack does"}}},
                          result);
    for (PropertyVerdict& verdict : result.verdicts) verdict.strength = std::min(verdict.strength, Strength::kBounded);
  }

  static void note_system_randomness(VerbResult& result) {
    const std::string call = first_system_use(SystemUse::kRandomness);
    if (call.empty()) return;
    experiment::add_scope({{}, {}, {{"system_randomness", fmt::format("only a few results of {}", call)}}}, result);
    for (PropertyVerdict& verdict : result.verdicts) verdict.strength = std::min(verdict.strength, Strength::kBounded);
    if (std::ranges::any_of(result.traces, &experiment::KeptTrace::counterexample))
      result.lines.push_back(fmt::format("explore lets two results of {} be equal, however unlikely that is", call));
  }

  VerbResult search() try { return search_without_clocks(); } catch (const NoClock&) {
    if (!unsupported_option().empty()) throw;
    assumptions_.has_clocks = true;
    lines_.emplace_back("a handler reads its clock, so the search is bounded");
    if (assumptions_.timing && std::exchange(assumptions_.timing->drift, 0) > 0)
      lines_.emplace_back("explore/clock_drift is off, because these clocks show the true time; attack can test drift");
    return search_bounded();
  }

  VerbResult search_without_clocks() {
    if (verb_.engine == "bounded" || settings_.max_departures) return search_bounded();
    try {
      if (!assumptions_.fifo && !settings_.is_timed)
        return with_scope(explore::explore_erased(config_, options_).result);
      return verb_.engine == "random" ? search_bounded() : search_all();
    } catch (const NotApplicable& refusal) {
      if (refusal.file() != "adversary" || !unsupported_option().empty()) throw;
      VerbResult result = search_bounded();
      result.lines.push_back(fmt::format(
          "the search is bounded, because the adversary has too many values of {} to try all", refusal.place()));
      return result;
    }
  }

  // A timer beyond its budget stops the clock, and the user has not asked for that. The small budget is tried first,
  // because it reaches further into runs with few timeouts.
  explore::ExploreResult without_stopping_the_clock(explore::ExploreResult found) {
    constexpr std::uint64_t kDefaultStates = 1'000'000;
    if (!found.timers_blocked || found.outcome != explore::Outcome::kExhausted) return found;
    experiment_.document["explore"]["timer_firings"] = "unlimited";
    const std::uint32_t budget = std::exchange(options_.timer_firings, explore::ExploreOptions::kUnlimited);
    if (options_.limits.max_states == 0) options_.limits.max_states = kDefaultStates;
    explore::ExploreResult whole = explore::schedules::search_all(config_, options_, assumptions_);
    whole.seconds += found.seconds;
    for (std::size_t index = 0; index < found.properties.size(); ++index)
      if (found.properties[index].trace) whole.properties[index] = std::move(found.properties[index]);
    if (whole.outcome != explore::Outcome::kExhausted && whole.outcome != explore::Outcome::kViolation)
      lines_.push_back(
          fmt::format("no run with up to {0} timeouts per process has a violation; set explore/timer_firings={0} for a "
                      "verdict on those alone",
                      budget));
    return whole;
  }

  VerbResult search_all() {
    prepare();
    explore::ExploreResult found = explore::schedules::search_all(config_, options_, assumptions_);
    if (settings_.is_timed && !settings_.has_timer_budget) found = without_stopping_the_clock(std::move(found));
    const bool only_cycles_are_open = found.cyclic && found.cuts == 0;
    VerbResult result = report(std::move(found));
    if (only_cycles_are_open)
      result.lines.emplace_back("some runs may never end; with timing or fifo they are not checked for liveness");
    return result;
  }

  VerbResult search_bounded() {
    constexpr std::uint64_t kDefaultStates = 5'000'000;
    is_bounded_ = true;
    prepare();
    if (!settings_.max_departures && options_.limits.max_states == 0) options_.limits.max_states = kDefaultStates;
    // For the engine random, the campaign that follows does the work.
    const std::uint8_t bound = settings_.max_departures.value_or(verb_.engine == "random" ? 0 : UINT8_MAX);
    auto [found, completed] = explore::schedules::search_bounded(config_, options_, assumptions_, bound);
    const explore::Outcome outcome = found.outcome;
    VerbResult result = report(std::move(found));
    result.facts["search"] = "bounded";
    experiment::add_scope({{}, {}, {{"departures", "only runs close to the timely, honest one"}}}, result);
    for (PropertyVerdict& verdict : result.verdicts) {
      verdict.strength = std::min(verdict.strength, Strength::kBounded);
      if (verdict.verdict == Verdict::kHolds) verdict.note = "a run of the bounded search satisfies it";
    }
    if (completed) result.metrics["departures"] = *completed;
    if (outcome != explore::Outcome::kExhausted)
      result.lines.push_back(
          fmt::format("at {} departures: {}", completed ? *completed + 1 : 0, explore::to_string(outcome)));
    note_completed_bound(result);
    return result;
  }

  std::string unsupported_option() const {
    if (!verb_.checkpoint.empty()) return "--checkpoint";
    if (!verb_.spill.empty()) return "--spill";
    if (verb_.ranks != nullptr) return "mpirun";
    return verb_.engine == "dfs" || verb_.engine == "deepening" ? "--engine " + verb_.engine : "";
  }

  // A timed or timely run without timers would say little. Synchronous rounds need their durations, though.
  void prepare() {
    constexpr std::uint32_t kDefaultFirings = 2;
    if (const std::string option = unsupported_option(); !option.empty())
      throw InputError("command line", option, "expected a search that is not bounded, timed or fifo");
    const ProtocolFacts& facts = config_.table().facts;
    const bool is_asked = verb_.engine == "bounded" || settings_.max_departures;
    if (settings_.has_timer_budget || !facts.has_timers) return;
    if (settings_.is_timed || ((is_asked || assumptions_.has_clocks) && !facts.is_synchronous))
      experiment_.document["explore"]["timer_firings"] = options_.timer_firings = kDefaultFirings;
  }

  VerbResult with_scope(explore::ExploreResult found) const {
    world::Scope scope = search_scope(config_, options_, assumptions_, found);
    scope.limit("fallible", !options_.byzantine.empty() && !experiment_.explore.faulty,
                fmt::format("only {} Byzantine (explore/faulty tries every set)", to_text(options_.byzantine)));
    scope.limit("eventually_synchronous", experiment_.explore.eventually_synchronous,
                "messages eventually beat timeouts");
    const explore::AcceptedMessages accepted = std::exchange(found.accepted, {});
    const bool is_exhausted = found.outcome == explore::Outcome::kExhausted && !is_bounded_;
    VerbResult result = summarise(experiment_, verb_, std::move(found));
    experiment::add_scope(scope, result);
    if (is_exhausted) require_heard_adversary(config_, options_, assumptions_, accepted, result);
    return result;
  }

  VerbResult report(explore::ExploreResult found) const {
    VerbResult result = with_scope(std::move(found));
    result.metrics["timer_firings"] = options_.timer_firings;
    if (verb_.symmetry || verb_.reduction || verb_.partial_order)
      experiment::add_ignored_setting("reductions do not apply to a bounded, timed or fifo search", result);
    if (settings_.is_timed) result.facts["timing"] = "timed";
    return result;
  }

  Experiment experiment_;
  const VerbOptions& verb_;
  const ErasedConfig& config_;
  experiment::ScheduleSettings settings_;
  explore::ExploreOptions options_;
  explore::schedules::Assumptions assumptions_;
  std::vector<std::string> lines_;
  bool is_bounded_ = false;
};

}  // namespace

VerbResult explore_instance(const Experiment& explored, const VerbOptions& verb, const ErasedConfig& config) {
  return SearchChoice(explored, verb, config).run();
}

void refuse_timed_or_fifo(const Experiment& experiment) {
  if (experiment::schedule_settings(experiment).is_timed)
    throw InputError(experiment.file.string(), "/explore/timing", "expected untimed; --serve ignores durations");
  if (experiment.network.fifo)
    throw InputError(experiment.file.string(), "/network/fifo", "expected false; --serve offers every delivery order");
}

bool is_bounded_result(const VerbResult& result) {
  const auto search = result.facts.find("search");
  return search != result.facts.end() && search->second == "bounded";
}

void note_completed_bound(VerbResult& result) {
  const auto bound = result.metrics.find("departures");
  for (PropertyVerdict& verdict : result.verdicts) {
    if (verdict.verdict != Verdict::kUnknown) continue;
    verdict.note =
        bound == result.metrics.end()
            ? "the bounded search completed no bound"
            : fmt::format("no finding in any run with at most k = {} departures; not a full search", bound->second);
  }
}

}  // namespace parley::verbs
