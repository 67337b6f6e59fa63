#include "checker/campaign/search/search.hpp"

#include <atomic>
#include <bit>
#include <chrono>
#include <ctime>
#include <fmt/format.h>
#include <fstream>
#include <unistd.h>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/twins_scenarios.hpp"
#include "checker/campaign/probe/probe.hpp"
#include "checker/campaign/search/cpu_cap.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/search/livelock.hpp"
#include "checker/campaign/search/rejections.hpp"
#include "checker/campaign/search/scope.hpp"
#include "checker/campaign/search/suspects.hpp"
#include "checker/campaign/search/worker.hpp"
#include "checker/campaign/shrink/unshrunk.hpp"
#include "checker/explore/peers.hpp"
#include "support/contained_step.hpp"
#include "support/counted.hpp"
#include "support/parallel.hpp"

namespace parley::faults::campaign {
namespace {

// The limits that depend on clocks. A campaign that one of them ends has made a prefix of its runs.
class Deadlines {
 public:
  Deadlines(const CampaignOptions& options, const ProtocolTable& table)
      : options_(options), cap_(options, table, options.effort) {}

  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count(); }
  bool is_cut() const {
    return (options_.max_seconds > 0 && seconds() > options_.max_seconds) ||
           (options_.stop != nullptr && options_.stop->load(std::memory_order_relaxed));
  }
  // A list that doubles needs three times its size for a moment, hence the margin.
  bool is_memory_full() {
    std::uint64_t pages = 0;
    if (options_.max_bytes != 0) std::ifstream("/proc/self/statm") >> pages >> pages;  // the resident ones
    const std::uint64_t bytes = pages * static_cast<std::uint64_t>(getpagesize()) + hosted_resident_bytes;
    if (options_.max_bytes != 0 && bytes > options_.max_bytes / 3 * 2) was_memory_full_ = true;
    return was_memory_full_;
  }
  bool was_memory_full() const { return was_memory_full_; }
  bool has_used_its_time(bool with_overtime = false) const {
    if (options_.planned_seconds <= 0) return false;
    const double most = options_.planned_seconds + (with_overtime ? options_.overtime_seconds : 0);
    return (options_.clock ? options_.clock() - clock_begin_ : seconds()) > most;
  }
  bool has_overrun(double grace_seconds) const { return cap_.is_passed(grace_seconds); }

 private:
  const CampaignOptions& options_;
  CpuCap cap_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  double clock_begin_ = options_.clock ? options_.clock() : 0;
  std::atomic<bool> was_memory_full_ = false;
};

// Threads and peers share the blocks of a generation, whose reports are added up in order.
class Generations {
 public:
  Generations(const CampaignOptions& options, const SearchTarget& target)
      : options_(options), target_(target), workers_(std::max(options.threads, 1U)) {
    shared_.emplace(options, target);
    if (suspicion_ != nullptr) shared_->patience = suspicion_->patience;
    blank_.coverage.resize(first().space.kinds.size(),
                           first().config.table().facts.properties.size() + target.counters);
    all_ = blank_;
  }

  CampaignResult run() {
    constexpr std::clock_t kMostShrinkSeconds = 15;
    while (!is_done()) run_generation();
    if (may_learn_from_probe()) {
      constexpr double kShareOfEffort = 0.15;
      effort_ += kShareOfEffort * options_.effort;
      shared_->watches_probe = true;
      while (!is_done()) run_generation();
    }
    CampaignResult result = describe();
    free_worlds();
    if (!all_.violation && !result.out_of_time && !target_.rejects && !is_suspect_due_) {
      Cutoff cutoff([&] { return deadlines_.is_cut() || deadlines_.has_overrun(kMostShrinkSeconds); });
      // That search counts only its steps, which cost as much as those of the campaign.
      const double spent = effort_of(all_.coverage);
      const double share = spent > 0 ? engine_effort_of(all_.coverage) / spent : 1;
      seek_livelock(first(), share * std::min(options_.effort, spent), cutoff, result);
      result.seconds = deadlines_.seconds();
    }
    if (!all_.violation) return result;
    // In a livelock, messages and states may grow until a step costs a hundred times as much as usual.
    const std::clock_t last = std::clock() + kMostShrinkSeconds * CLOCKS_PER_SEC;
    Cutoff cutoff([&] { return deadlines_.is_cut() || (options_.shrink_steps != 0 && std::clock() > last); });
    result.finding = target_.explain(*all_.violation, cutoff);
    result.shrink_seconds = deadlines_.seconds() - result.seconds;
    return result;
  }

 private:
  const CampaignInstance& first() const { return target_.instances.front(); }
  bool has_found() const { return options_.stop_at_first && all_.violation; }
  bool is_done() const {
    return next_run_ >= options_.runs || all_.was_cut || all_.is_last || has_found() || is_suspect_due_ ||
           (effort_ > 0 && effort_of(all_.coverage) >= effort_);
  }
  // Finding what a compiled handler compares takes a dry run for each part of a message, so blind edits go first.
  bool may_learn_from_probe() const {
    return options_.probe != nullptr && options_.probe->reported() == nullptr && !all_.violation &&
           all_.coverage.rehearsals > 0 && odds_of(options_).lies.compare > 0;
  }

  // The allocator may notice a handler's stray write only when the states are freed.
  void free_worlds() {
    constexpr double kNoHangSeconds = 3600;
    const auto release = [this] {
      workers_.clear();
      shared_.reset();
    };
    if (contain(release, 0, kNoHangSeconds)) exit_with_corrupted_heap();
  }

  // Small generations learn soonest, and large ones keep many threads busy.
  void run_generation() {
    const std::uint64_t runs = std::clamp<std::uint64_t>(next_run_ / 32, 4, 256);
    const std::uint64_t length = 1 + runs / 64;
    const unsigned peers = options_.peers == nullptr ? 1 : options_.peers->size();
    generation_begin_ = deadlines_.seconds();
    std::vector<Report> reports(runs / length, blank_);
    std::atomic<std::uint64_t> next{options_.peers == nullptr ? 0 : options_.peers->rank()};
    fork_join(std::min(options_.threads, static_cast<unsigned>(reports.size())), [&](unsigned thread) {
      if (workers_[thread] == nullptr) workers_[thread] = std::make_unique<Worker>(*shared_);
      for (std::uint64_t index = next.fetch_add(peers); index < reports.size(); index = next.fetch_add(peers))
        run_block(*workers_[thread], next_run_ + index * length, length, reports[index]);
    });
    reports.front().is_last |= deadlines_.has_overrun(0);
    if (peers > 1) exchange(reports);
    next_run_ += reports.size() * length;
    const std::uint64_t runs_before = all_.coverage.runs;
    const double effort_before = effort_of(all_.coverage);
    for (Report& report : reports)
      if (!has_found()) add(report);
    if (const auto& advanced = options_.watcher.advanced)
      advanced(all_.coverage.runs - runs_before, effort_of(all_.coverage) - effort_before, counted());
    is_suspect_due_ = suspicion_ != nullptr && !is_done() && suspicion_->is_due();
    shared_->archive.learn(std::exchange(all_.excursions, {}));
    if (options_.guided)
      shared_->archive.renew(
          next_run_, [&](Rng& rng) { return target_.instances[coin(rng) ? 0 : draw_instance(options_, rng)].space.n; });
  }

  void run_block(Worker& worker, std::uint64_t begin, std::uint64_t length, Report& report) {
    constexpr double kGraceSeconds = 10;  // before an overrun ends a generation midway
    bool must_finish = false;
    std::uint64_t asked = begin;
    Cutoff cutoff([&] {
      // The CPU clock costs a system call, and a generation rarely lasts that long.
      const bool is_late = deadlines_.seconds() > generation_begin_ + 1;
      report.is_last = (!must_finish && deadlines_.has_used_its_time(!cutoff.long_awaited.empty())) ||
                       (is_late && deadlines_.has_overrun(kGraceSeconds));
      report.was_cut = !report.is_last && (deadlines_.is_cut() || (++asked % 32 == 0 && deadlines_.is_memory_full()));
      return report.is_last || report.was_cut;
    });
    for (std::uint64_t number = begin; number < std::min(begin + length, options_.runs); ++number) {
      if ((options_.stop_at_first && (report.violation || number > violating_run_.load())) || cutoff.ask()) return;
      must_finish = options_.finishes_runs;
      const std::uint32_t undecided = report.coverage.undecided.bits;
      worker.run(number, report, cutoff);
      if (const std::uint32_t further = report.coverage.undecided.bits & ~undecided; further != 0)
        report.undecided.emplace_back(std::countr_zero(further), worker.route());
      must_finish = false;
      cutoff.long_awaited = {};
      if (report.violation) violating_run_.store(std::min(number, violating_run_.load()));
    }
  }

  void exchange(std::vector<Report>& reports) const {
    const Bytes own = reflect::bytes_of(reflect::const_ref(reports));
    const std::string text(reinterpret_cast<const char*>(own.data()), own.size());
    const std::vector<std::string> told = options_.peers->exchange(std::vector(options_.peers->size(), text));
    for (std::size_t peer = 0; peer < told.size(); ++peer) {
      if (peer == options_.peers->rank()) continue;
      std::vector<Report> theirs;
      reflect::assign_bytes(reflect::ref(theirs), std::as_bytes(std::span(told[peer])));
      for (std::size_t index = peer; index < reports.size(); index += told.size())
        reports[index] = std::move(theirs[index]);
    }
  }

  void report_undecided(std::uint32_t property, const Route& route) const {
    if (!options_.watcher.undecided || all_.coverage.undecided.contains(property)) return;
    Finding example = beginning_of(target_.instances[route.instance], route);
    example.property = first().config.table().facts.properties[property].name;
    options_.watcher.undecided(example);
  }

  // The watcher tells one stall from another by executing its trace again, which costs several times as much as a run.
  void report_suspects(Report& report) {
    constexpr std::uint64_t kCallsPerExplainedStep = 4;
    Cutoff cutoff([&] { return report.was_cut |= deadlines_.is_cut(); });
    const double effort_of_step = effort_of(all_.coverage) / static_cast<double>(all_.coverage.steps + 1);
    for (const Route& route : report.suspects)
      all_.coverage.new_calls += kCallsPerExplainedStep * report_suspect(options_, target_.instances[route.instance],
                                                                         route, effort_of_step, cutoff);
  }

  std::vector<bool> counted() const {
    std::vector<bool> reached;
    reached.reserve(all_.coverage.delivered_kinds.size() + shared_->taken.size());
    for (const std::uint64_t deliveries : all_.coverage.delivered_kinds) reached.push_back(deliveries > 0);
    reached.insert(reached.end(), shared_->taken.begin(), shared_->taken.end());
    return reached;
  }

  void add(Report& report) {
    for (const auto& [property, route] : report.undecided) report_undecided(property, route);
    calls_.count(report.hosted_calls, report.coverage);
    all_.coverage.merge(report.coverage);
    report_suspects(report);
    std::ranges::move(report.excursions, std::back_inserter(all_.excursions));
    shared_->archive.learn(report.trends);
    for (const std::uint32_t branch : report.branches) {
      shared_->taken.resize(std::max<std::size_t>(shared_->taken.size(), branch + 1));
      shared_->taken[branch] = true;
    }
    if (!all_.violation) all_.violation = report.violation;
    all_.healthy_steps += report.healthy_steps;
    shared_->healthy_steps = all_.healthy_steps / (all_.coverage.runs + 1);
    all_.was_cut |= report.was_cut;
    all_.is_last |= report.is_last;
  }

  world::Scope::Item last_limit() const {
    const auto after = [&](const std::string& name, const std::string& text) {
      return world::Scope::Item{
          name, fmt::format("{}, ended by {}", parley::counted(all_.coverage.runs, "sampled run"), text)};
    };
    if (has_found()) return after("finding", "the finding");
    if (deadlines_.was_memory_full()) return after("memory", fmt::format("--max-memory {}", options_.max_bytes >> 20));
    if (all_.was_cut) return after("interrupt", "--timeout or an interrupt");
    if (is_suspect_due_) return after(kEndedBySuspect, "a suspected stall");
    if (next_run_ >= options_.runs && !all_.is_last) return after("budget", "--budget");
    if (options_.effort == 0 || deadlines_.has_used_its_time()) return after("time", "the time limit");
    const double share = effort_of(all_.coverage) / options_.effort;
    if (share >= 1) return after("effort", fmt::format("--effort {}", options_.effort));
    return after("cpu", fmt::format("the cap on CPU time, at {:.0f} % of --effort {}", 100 * share, options_.effort));
  }

  CampaignResult describe() const {
    CampaignResult result;
    result.coverage = all_.coverage;
    result.coverage.abstract_states = shared_->archive.cells_found();
    result.counted = counted();
    result.runs = result.coverage.runs;
    result.out_of_time = all_.was_cut || (all_.is_last && result.runs == 0);
    result.seconds = deadlines_.seconds();
    if (options_.twins_scenes > 0) result.scenarios = TwinsScenarios(first().space).count();
    result.most_faulty_steps = fault_model_of(first().space).most_steps;
    result.scope = scope_of(first(), result.coverage);
    if (all_.violation)
      take_faults(scope_of(target_.instances[all_.violation->instance], result.coverage), result.scope);
    result.scope.limits.insert(result.scope.limits.begin(), last_limit());
    if (!all_.violation && !result.out_of_time) add_rejections(first(), result.coverage, options_.probe, result.scope);
    result.message_kinds = first().space.kinds;
    result.strategy_names.assign(strategy_names().begin(), strategy_names().end());
    for (const PropertyInfo& info : first().config.table().facts.properties) result.properties.emplace_back(info.name);
    return result;
  }

  const CampaignOptions& options_;
  const SearchTarget& target_;
  const Suspicion* suspicion_ = target_.rejects ? nullptr : options_.watcher.advanced.target<Suspicion>();
  bool is_suspect_due_ = false;
  double effort_ = options_.effort;
  Deadlines deadlines_{options_, first().config.table()};
  CallMemory calls_;
  std::optional<SharedSearch> shared_;
  std::vector<std::unique_ptr<Worker>> workers_;  // by thread
  Report blank_;
  Report all_;
  std::uint64_t next_run_ = 0;
  std::atomic<std::uint64_t> violating_run_{~std::uint64_t{0}};  // later ones can be skipped
  double generation_begin_ = 0;
};

}  // namespace

CampaignResult search(const CampaignOptions& options, const SearchTarget& target) {
  return Generations(options, target).run();
}

}  // namespace parley::faults::campaign
