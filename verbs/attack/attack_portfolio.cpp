#include "verbs/attack/attack_portfolio.hpp"

#include <chrono>
#include <fmt/format.h>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/monitors/declared_bounds.hpp"
#include "checker/campaign/moves/drill.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/search/scope.hpp"
#include "checker/campaign/search/systematic.hpp"
#include "support/counted.hpp"
#include "support/error.hpp"
#include "verbs/attack/attack_instances.hpp"

namespace parley::verbs {
namespace {

// docs/search-benchmark.md has the trials of these shares. Of less effort, a share would make only a few runs.
constexpr double kLeastSharedEffort = 4;
constexpr double kSystematicShare = 0.1;
constexpr double kSecondSizeShare = 0.15;

struct SecondSize {
  Experiment experiment;
  faults::CampaignInstance instance;
};

// A declared bound is a number of ticks, and may fit only the given t.
std::vector<std::string> properties_of_any_size(const faults::CampaignInstance& instance) {
  const std::span<const PropertyInfo> properties = instance.config.table().facts.properties;
  std::vector<std::string> names;
  for (std::size_t index = 0; index < properties.size(); ++index) {
    const ProgressBounds bounds = faults::campaign::bounds_of(properties[index], instance.space.options);
    if (instance.judged.contains(index) && !bounds.within && !bounds.again_within)
      names.emplace_back(properties[index].name);
  }
  return names;
}

std::optional<SecondSize> second_size_of(const Experiment& given, const ErasedConfig& config,
                                         faults::CampaignOptions options, const Configure& configure) {
  if (!server_weights(config).empty()) return std::nullopt;  // the weights fit this n only
  for (Experiment& larger : instances_with_next_t(given, config.table().facts.ranges)) try {
      const auto other = std::make_shared<const ErasedConfig>(configure(larger));
      options.variants = {{other, larger.attack.faulty.value_or(larger.t), true}};
      faults::CampaignInstance instance = faults::instances_of(options, config).back();
      instance.space.options.properties = properties_of_any_size(instance);
      if (instance.space.options.properties.empty()) break;
      return SecondSize{std::move(larger), std::move(instance)};
    } catch (const InputError&) {
      continue;
    }
  return std::nullopt;
}

class Portfolio {
 public:
  Portfolio(const faults::CampaignOptions& options, const RunCampaign& run_campaign)
      : options_(options), run_campaign_(run_campaign) {}

  void sample(const Experiment& experiment, double share) {
    faults::CampaignOptions options = options_;
    options.effort *= share;
    all_ = run_campaign_(experiment, options);
  }

  bool goes_on() const {
    const auto has_time = [&](double limit) { return limit == 0 || seconds() < limit; };
    return !all_.finding && !all_.out_of_time && all_.scope.limits.front().name == "effort" &&
           all_.runs < options_.runs && has_time(options_.planned_seconds) && has_time(options_.max_seconds);
  }

  void search_systematically(const Experiment& experiment, faults::CampaignInstance instance) {
    deduct_spent(instance.space.options);
    const auto found = faults::campaign::search_systematically(instance, kSystematicShare * options_.effort);
    all_.coverage.merge(found.coverage);
    all_.seconds = seconds();
    all_.out_of_time = found.was_cut;
    if (found.was_cut) all_.scope.limits.front() = {"interrupt", "ended by --timeout or an interrupt"};
    all_.scope.limit("systematic", !found.scope.empty(), found.scope);
    if (!found.candidate) return;
    faults::CampaignOptions options = instance.space.options;
    options.opening = found.candidate;
    options.runs = 1;
    options.effort = options.planned_seconds = 0;
    faults::CampaignResult repeated = run_campaign_(experiment, options);
    if (repeated.finding || repeated.out_of_time) return add(std::move(repeated), 0);
    std::erase_if(all_.scope.limits, [](const world::Scope::Item& item) { return item.name == "systematic"; });
    all_.scope.limit("systematic", true, "the systematic search ended at a violation that no run confirmed");
  }

  void drill(const Experiment& experiment, faults::CampaignOptions options, double share) {
    const auto odds = std::make_shared<faults::campaign::Odds>(faults::campaign::odds_of(options));
    odds->drills.beside = 1;
    odds->livelock.share = 0;
    options.odds = odds;
    options.guided = false;
    options.effort *= share;
    deduct_spent(options);
    add(run_campaign_(experiment, options), 0);
  }

  void sample_second_size(const SecondSize& second, std::size_t index) {
    faults::CampaignOptions options = second.instance.space.options;
    options.effort *= kSecondSizeShare;
    deduct_spent(options);
    for (auto* tell : {&options.watcher.found, &options.watcher.undecided})
      if (*tell)
        *tell = [index, told = *tell](faults::Finding& finding) {
          finding.instance = index;
          told(finding);
        };
    faults::CampaignResult found = run_campaign_(second.experiment, options);
    if (found.finding) {
      found.finding->broken = found.finding->broken & second.instance.promised;
      found.finding->notes.push_back(fmt::format(
          "the campaign has raised t to {}; if the protocol or its parameters fit only one t, add t to attack/pin",
          second.experiment.t));
    }
    add(std::move(found), index);
  }

  // Each search has named only its own runs and effort, and what those runs reached.
  faults::CampaignResult result(const faults::CampaignInstance& given) && {
    faults::campaign::update_reached(given, all_.coverage, all_.scope);
    auto& [name, text] = all_.scope.limits.front();
    text.erase(0, text.find("ended by"));
    if (name == "effort") text = fmt::format("ended by --effort {}", options_.effort);
    if (name == "cpu")
      text = fmt::format("ended by the cap on CPU time, at {:.0f} % of --effort {}",
                         100 * faults::effort_of(all_.coverage) / options_.effort, options_.effort);
    text = fmt::format("{}, {}", counted(all_.runs, "sampled run"), text);
    return std::move(all_);
  }

 private:
  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count(); }

  // A limit of 0 would be none.
  void deduct_spent(faults::CampaignOptions& options) const {
    options.runs -= all_.runs;
    for (double* limit : {&options.planned_seconds, &options.max_seconds})
      if (*limit > 0) *limit = std::max(*limit - seconds(), 1e-3);
  }

  void add(faults::CampaignResult more, std::size_t instance) {
    more.coverage.instance_runs.insert(more.coverage.instance_runs.begin(), instance, 0);
    all_.coverage.merge(more.coverage);
    all_.counted.resize(std::max(all_.counted.size(), more.counted.size()));
    for (std::size_t index = 0; index < more.counted.size(); ++index)
      if (more.counted[index]) all_.counted[index] = true;
    all_.finding = std::move(more.finding);
    if (all_.finding) {
      all_.finding->run += all_.runs;
      all_.finding->instance = instance;
      if (instance > 0) faults::campaign::take_faults(more.scope, all_.scope);
    }
    all_.runs += more.runs;
    all_.seconds += more.seconds;
    all_.shrink_seconds += more.shrink_seconds;
    // A later search that a budget ended before its first run takes nothing from the earlier ones.
    all_.out_of_time =
        more.out_of_time && more.scope.limits.front().name != "cpu" && more.scope.limits.front().name != "time";
    all_.scope.limits.front() = more.scope.limits.front();
  }

  const faults::CampaignOptions& options_;
  const RunCampaign& run_campaign_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  faults::CampaignResult all_;
};

}  // namespace

faults::CampaignResult run_portfolio(std::vector<Experiment>& instances, const faults::CampaignOptions& options,
                                     const RunCampaign& run_campaign, const Configure& configure) {
  const Experiment given = instances.front();
  if (options.effort < kLeastSharedEffort || options.twins_scenes > 0) return run_campaign(given, options);
  const ErasedConfig config = configure(given);
  faults::CampaignOptions alone = options;
  alone.variants.clear();
  const faults::CampaignInstance first = faults::instances_of(alone, config).front();
  const bool is_systematic = faults::campaign::suits_systematic_search(first);
  const std::optional<SecondSize> second = second_size_of(given, config, alone, configure);
  constexpr double kMostDrilled = 0.5;
  const double drilled = std::min(faults::campaign::share_of_drills(first), kMostDrilled);
  if (!is_systematic && drilled == 0 && !second) return run_campaign(given, options);

  Portfolio portfolio(options, run_campaign);
  portfolio.sample(given, 1 - (is_systematic ? kSystematicShare : 0) - drilled - (second ? kSecondSizeShare : 0));
  if (is_systematic && portfolio.goes_on()) portfolio.search_systematically(given, first);
  if (drilled > 0 && portfolio.goes_on()) portfolio.drill(given, first.space.options, drilled);
  if (second && portfolio.goes_on()) {
    instances.push_back(second->experiment);
    portfolio.sample_second_size(*second, instances.size() - 1);
  }
  return std::move(portfolio).result(first);
}

}  // namespace parley::verbs
