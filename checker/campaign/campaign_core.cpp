#include "checker/campaign/campaign_core.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <iterator>
#include <limits>
#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "checker/campaign/twins_scenarios.hpp"
#include "support/check.hpp"
#include "support/parallel.hpp"

namespace parley::faults {

namespace {

// Hands out blocks of runs, in order, and adds up what they have tried. Thread-safe.
class BlockQueue {
 public:
  static constexpr std::uint64_t kBlock = 128;
  static constexpr std::uint64_t kGeneration = 16;  // blocks, between which the guide stays as it is

  explicit BlockQueue(const CampaignOptions& options)
      : options_(options), blocks_(options.runs / kBlock + (options.runs % kBlock != 0 ? 1 : 0)) {}

  // The next block, none when the campaign is over.
  std::optional<std::uint64_t> next() {
    if (is_over()) return std::nullopt;
    const std::uint64_t block = next_.fetch_add(1);
    if (block >= blocks_ || is_past_first(block * kBlock)) return std::nullopt;
    return block;
  }
  // Whether time is up or the caller wants it to end.
  bool is_over() {
    if (out_of_time() || (options_.stop != nullptr && options_.stop->load(std::memory_order_relaxed))) cut_.store(true);
    return cut_.load();
  }
  std::uint64_t end_of(std::uint64_t block) const { return std::min((block + 1) * kBlock, options_.runs); }

  void violated(std::uint64_t run, const Lineage& lineage) {
    const std::lock_guard lock(mutex_);
    if (run >= first_.load()) return;
    first_.store(run);
    lineage_ = lineage;
  }
  bool is_past_first(std::uint64_t run) const { return options_.stop_at_first && run > first_.load(); }

  // The guide of the generation that `block` belongs to, once all earlier ones are done: valid until `block` is.
  const Guide& guide_of(std::uint64_t block) {
    std::unique_lock lock(mutex_);
    merging_.wait(lock, [&] { return merged_ >= block - block % kGeneration; });
    return guide_;
  }

  // Blocks are added up in order, so that those behind the first violation can be told and left out.
  void done(std::uint64_t block, Coverage coverage, std::vector<Novelty> news) {
    const std::lock_guard lock(mutex_);
    waiting_.emplace(block, Block{std::move(coverage), std::move(news)});
    while (!waiting_.empty() && waiting_.begin()->first == merged_) {
      if (!is_past_first(merged_ * kBlock)) add(waiting_.begin()->second);
      waiting_.erase(waiting_.begin());
      if (++merged_ % kGeneration == 0) end_generation();
    }
    merging_.notify_all();
  }

  std::optional<std::uint64_t> first_violation() const {
    if (first_.load() == std::numeric_limits<std::uint64_t>::max()) return std::nullopt;
    return first_.load();
  }
  bool was_cut() const { return cut_.load(); }
  // REQUIRES, for all that follows: all threads are done.
  const Lineage& lineage_of_first() const { return lineage_; }
  const Coverage& coverage() {
    end_generation();
    coverage_.abstract_states = guide_.states();
    return coverage_;
  }

 private:
  struct Block {
    Coverage coverage;
    std::vector<Novelty> news;
  };

  void add(Block& block) {
    coverage_.merge(block.coverage);
    std::move(block.news.begin(), block.news.end(), std::back_inserter(news_));
  }
  void end_generation() {
    guide_.learn(news_);
    news_.clear();
  }

  bool out_of_time() const {
    const std::chrono::duration<double> used = std::chrono::steady_clock::now() - begin_;
    return options_.max_seconds > 0 && used.count() > options_.max_seconds;
  }

  const CampaignOptions& options_;
  std::uint64_t blocks_;
  std::atomic<std::uint64_t> next_{0};
  std::atomic<std::uint64_t> first_{std::numeric_limits<std::uint64_t>::max()};
  std::atomic<bool> cut_{false};
  std::mutex mutex_;
  std::condition_variable merging_;
  std::map<std::uint64_t, Block> waiting_;  // that an earlier one holds up
  std::uint64_t merged_ = 0;                // blocks in coverage_
  Coverage coverage_;
  std::vector<Novelty> news_;  // of this generation
  Guide guide_;
  Lineage lineage_;  // of the first violating run
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

// What a broken invariant of a handler is told with.
std::string label_of(std::uint64_t seed, std::uint64_t first, std::uint64_t end) {
  return "attack, seed " + std::to_string(seed) + ", one of the runs " + std::to_string(first) + " to " +
         std::to_string(end - 1);
}

void work(const CampaignOptions& options, const CampaignTarget& target, BlockQueue& queue) {
  const std::unique_ptr<Runner> runner = target.make_runner();
  Cutoff cutoff([&queue] { return queue.is_over(); });
  runner->give_up_at(&cutoff);
  while (const std::optional<std::uint64_t> block = queue.next()) {
    const Guide& guide = queue.guide_of(*block);
    if (options.guided) runner->look_for_news(&guide);
    const std::string label = label_of(options.seed, *block * BlockQueue::kBlock, queue.end_of(*block));
    RunLabel::current() = label;
    Coverage coverage = empty_coverage(target.space, target.properties);
    std::vector<Novelty> news;
    for (std::uint64_t index = *block * BlockQueue::kBlock; index < queue.end_of(*block); ++index) {
      if (queue.is_past_first(index) || queue.is_over()) break;
      const Lineage lineage = guide.choose(options.seed, index);
      if (runner->violates(options.seed, lineage, coverage)) queue.violated(index, lineage);
      if (!runner->news().empty()) news.push_back({lineage, runner->news(), runner->steps()});
    }
    RunLabel::current() = "no run";
    queue.done(*block, std::move(coverage), std::move(news));
  }
}

CampaignResult describe(const CampaignOptions& options, const CampaignTarget& target, BlockQueue& queue) {
  CampaignResult result;
  result.coverage = queue.coverage();
  result.coverage.merge(empty_coverage(target.space, target.properties));
  result.runs = result.coverage.runs;
  result.out_of_time = queue.was_cut();
  if (options.twins_scenes > 0) result.scenarios = TwinsScenarios(target.space).count();
  result.message_kinds = target.space.kinds;
  result.strategy_names.assign(strategy_names().begin(), strategy_names().end());
  for (const PropertyInfo& info : target.properties) result.properties.emplace_back(info.name);
  return result;
}

double seconds_since(std::chrono::steady_clock::time_point begin) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

}  // namespace

CampaignResult run_campaign(const CampaignOptions& options, const CampaignTarget& target) {
  const auto begin = std::chrono::steady_clock::now();
  BlockQueue queue(options);
  fork_join(options.threads, [&](unsigned) { work(options, target, queue); });
  CampaignResult result = describe(options, target, queue);
  result.seconds = seconds_since(begin);
  if (const std::optional<std::uint64_t> first = queue.first_violation()) {
    const auto shrink_begin = std::chrono::steady_clock::now();
    Cutoff cutoff([&queue] { return queue.is_over(); });
    result.finding = target.explain(*first, queue.lineage_of_first(), cutoff);
    result.shrink_seconds = seconds_since(shrink_begin);
  }
  return result;
}

Coverage empty_coverage(const SwarmSpace& space, std::span<const PropertyInfo> properties) {
  Coverage coverage;
  coverage.resize(space.kinds.size(), properties.size());
  return coverage;
}

PropertySet judged_properties(std::span<const PropertyInfo> properties, const std::vector<std::string>& names) {
  PropertySet judged;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (names.empty() || std::find(names.begin(), names.end(), properties[index].name) != names.end())
      judged.insert(index);
  return judged;
}

PropertySet always_among(std::span<const PropertyInfo> properties, PropertySet set) {
  PropertySet always;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (properties[index].kind == PropertyKind::kAlways && set.contains(index)) always.insert(index);
  return always;
}

}  // namespace parley::faults
