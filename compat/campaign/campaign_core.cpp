#include "compat/campaign/campaign_core.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <ctime>
#include <iterator>
#include <limits>
#include <optional>
#include <utility>

#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/schedules/twins_scenarios.hpp"
#include "checker/explore/peers.hpp"
#include "protocols/core/codec.hpp"
#include "support/check.hpp"
#include "support/contain.hpp"
#include "support/contained_step.hpp"
#include "support/parallel.hpp"

namespace parley::faults {

namespace {

using WallClock = std::chrono::steady_clock;

double seconds_since(WallClock::time_point begin) {
  return std::chrono::duration<double>(WallClock::now() - begin).count();
}

// What came of some consecutive runs.
struct Block {
  Coverage coverage;
  std::vector<Novelty> news;
  Lineage violation;  // of the first run that had one
  bool was_cut = false;
  bool is_last = false;  // a budget of time ran out
};

// Runs are made in generations, between which the guide learns. Threads and peers share the blocks of a generation,
// which are added up in order, so the result does not depend on how many they are.
class Search {
 public:
  Search(const CampaignOptions& options, const CampaignTarget& target)
      : options_(options), target_(target), runners_(std::max(options.threads, 1U)) {}

  CampaignResult run() {
    while (!is_done()) run_generation();
    CampaignResult result = describe();
    free_runners();
    if (all_.violation.empty()) return result;
    // In a livelock, messages and states may grow until a step costs a hundred times as much as usual.
    const std::clock_t last = std::clock() + kMostShrinkSeconds * CLOCKS_PER_SEC;
    Cutoff cutoff([&] { return is_cut() || (options_.shrink_steps != 0 && std::clock() > last); });
    result.finding = target_.explain(all_.violation.back().stream, all_.violation, cutoff);
    result.shrink_seconds = seconds_since(begin_) - result.seconds;
    return result;
  }

 private:
  static constexpr std::uint64_t kBlocks = 64;  // of a generation
  static constexpr std::clock_t kMostShrinkSeconds = 15;
  static constexpr double kGraceSeconds = 10;  // before an overrun ends a generation midway

  // The allocator may notice a handler's stray write only when the states are freed.
  void free_runners() {
    constexpr double kNoHangSeconds = 3600;
    const std::uint32_t progress = 0;
    if (contain([this] { runners_.clear(); }, progress, kNoHangSeconds)) exit_with_corrupted_heap();
  }

  bool is_cut() const {
    return (options_.max_seconds > 0 && seconds_since(begin_) > options_.max_seconds) ||
           (options_.stop != nullptr && options_.stop->load(std::memory_order_relaxed));
  }
  bool has_used_its_time() const {
    return options_.planned_seconds > 0 && seconds_since(begin_) > options_.planned_seconds;
  }
  // Counts miss the time that handlers spend in libraries. Such a campaign makes a prefix of its runs.
  bool has_overrun(double grace_seconds) const {
    constexpr double kMostOverrun = 3;
    if (options_.effort == 0) return false;
    const unsigned peers = options_.peers == nullptr ? 1 : options_.peers->size();
    const double used = static_cast<double>(std::clock() - cpu_begin_) * peers / CLOCKS_PER_SEC;
    return used > kMostOverrun * options_.effort + grace_seconds;
  }
  // Guidance halves the share of fresh runs, which find shallow bugs best. A large budget of runs starts without it.
  bool is_guided(std::uint64_t run) const {
    constexpr std::uint64_t kFreshRuns = 1'000;
    const bool counts_runs = options_.effort == 0 && options_.planned_seconds == 0;
    return options_.guided && !(counts_runs && options_.runs >= 4 * kFreshRuns && run < kFreshRuns);
  }
  bool has_found() const { return options_.stop_at_first && !all_.violation.empty(); }
  bool is_done() const {
    return next_run_ >= options_.runs || all_.was_cut || all_.is_last || has_found() ||
           (options_.effort > 0 && effort_of(all_.coverage) >= options_.effort);
  }

  void run_generation() {
    const std::uint64_t length = std::clamp<std::uint64_t>(next_run_ / (16 * kBlocks), 1, 1024);
    const unsigned peers = options_.peers == nullptr ? 1 : options_.peers->size();
    generation_begin_ = WallClock::now();
    std::vector<Block> blocks(kBlocks);
    std::atomic<std::uint64_t> next{options_.peers == nullptr ? 0 : options_.peers->rank()};
    fork_join(options_.threads, [&](unsigned thread) {
      if (runners_[thread] == nullptr) runners_[thread] = target_.make_runner();
      for (std::uint64_t index = next.fetch_add(peers); index < kBlocks; index = next.fetch_add(peers))
        run_block(*runners_[thread], next_run_ + index * length, length, blocks[index]);
    });
    blocks.front().is_last |= has_overrun(0);
    if (peers > 1) exchange(blocks);
    next_run_ += kBlocks * length;
    for (Block& block : blocks)
      if (!has_found()) add(block);
    guide_.learn(std::exchange(all_.news, {}), next_run_);
  }

  void run_block(Runner& runner, std::uint64_t first, std::uint64_t length, Block& block) {
    Cutoff cutoff([&] {
      // The CPU clock costs a system call, and a generation rarely lasts that long.
      const bool is_late = seconds_since(generation_begin_) > 1;
      block.is_last = has_used_its_time() || (is_late && has_overrun(kGraceSeconds));
      block.was_cut = !block.is_last && is_cut();
      return block.is_last || block.was_cut;
    });
    runner.give_up_at(&cutoff);
    if (options_.guided || options_.probe != nullptr) runner.look_for_news(&guide_);
    block.coverage = empty_coverage(target_.space, target_.properties);
    for (std::uint64_t index = first; index < std::min(first + length, options_.runs); ++index) {
      if ((options_.stop_at_first && index > violating_run_.load()) || cutoff.ask()) return;
      const Lineage lineage = is_guided(index) ? guide_.choose(options_.seed, index) : Lineage{{index, 0}};
      if (runner.violates(options_.seed, lineage, block.coverage) && block.violation.empty()) {
        block.violation = lineage;
        violating_run_.store(std::min(index, violating_run_.load()));
      }
      const std::uint32_t steps = runner.faulty_steps() != 0 ? runner.faulty_steps() : runner.steps();
      std::vector<Sighting> rare;
      std::ranges::copy_if(runner.sightings(), std::back_inserter(rare),
                           [&](Sighting sighting) { return guide_.is_rare(sighting); });
      if (!runner.news().empty() || !runner.features().empty() || !rare.empty())
        block.news.push_back({lineage, runner.news(), steps, runner.features(), std::move(rare)});
    }
  }

  void exchange(std::vector<Block>& blocks) const {
    const Bytes own = reflect::bytes_of(reflect::const_ref(blocks));
    const std::string text(reinterpret_cast<const char*>(own.data()), own.size());
    const std::vector<std::string> told = options_.peers->exchange(std::vector(options_.peers->size(), text));
    for (std::size_t peer = 0; peer < told.size(); ++peer) {
      std::vector<Block> theirs;
      reflect::assign_bytes(reflect::ref(theirs), std::as_bytes(std::span(told[peer])));
      for (std::size_t index = peer; index < kBlocks; index += told.size()) blocks[index] = std::move(theirs[index]);
    }
  }

  void add(Block& block) {
    all_.coverage.merge(block.coverage);
    std::move(block.news.begin(), block.news.end(), std::back_inserter(all_.news));
    if (all_.violation.empty()) all_.violation = block.violation;
    all_.was_cut |= block.was_cut;
    all_.is_last |= block.is_last;
  }

  CampaignResult describe() const {
    CampaignResult result;
    result.coverage = all_.coverage;
    result.coverage.merge(empty_coverage(target_.space, target_.properties));
    result.coverage.abstract_states = guide_.states();
    result.counted = guide_.counted();
    result.runs = result.coverage.runs;
    result.out_of_time = all_.was_cut || (all_.is_last && result.runs == 0);
    result.seconds = seconds_since(begin_);
    if (options_.twins_scenes > 0) result.scenarios = TwinsScenarios(target_.space).count();
    result.message_kinds = target_.space.kinds;
    result.strategy_names.assign(strategy_names().begin(), strategy_names().end());
    for (const PropertyInfo& info : target_.properties) result.properties.emplace_back(info.name);
    return result;
  }

  const CampaignOptions& options_;
  const CampaignTarget& target_;
  std::vector<std::unique_ptr<Runner>> runners_;  // by thread
  Guide guide_;
  Block all_;
  std::uint64_t next_run_ = 0;
  std::atomic<std::uint64_t> violating_run_{std::numeric_limits<std::uint64_t>::max()};  // later ones can be skipped
  WallClock::time_point begin_ = WallClock::now();
  WallClock::time_point generation_begin_;
  std::clock_t cpu_begin_ = std::clock();
};

}  // namespace

CampaignResult run_campaign(const CampaignOptions& options, const CampaignTarget& target) {
  return Search(options, target).run();
}

Coverage empty_coverage(const SwarmSpace& space, std::span<const PropertyInfo> properties) {
  Coverage coverage;
  coverage.resize(space.kinds.size(), properties.size());
  return coverage;
}

}  // namespace parley::faults
