#include "verbs/driver/driver.hpp"

#include <fmt/format.h>

#include "experiment/scope.hpp"
#include "support/cpu_clock.hpp"
#include "support/parallel.hpp"
#include "verbs/driver/groups.hpp"
#include "verbs/driver/suspects.hpp"
#include "verbs/driver/totals.hpp"

namespace parley::driver {
namespace {

constexpr std::uint64_t kFreeRepeats = 3;  // of a property's findings, before they count as hiding others
constexpr double kMostOverrun = 3;         // of CPU time over effort
constexpr double kGraceSeconds = 15;       // beyond any budget, for a finding

// All ranks take each decision from the same batches, so they stay in step.
class Driver {
 public:
  Driver(const Route& route, const Plan& plan, Journal& journal, Recorder& recorder)
      : route_(route), plan_(plan), journal_(journal), recorder_(recorder), groups_(route, plan, journal, recorder) {}

  VerbResult run() {
    journal_.feature_name = route_.features;
    journal_.verdicts.clear();
    if (journal_.is_complete) ending_ = plan_.budget.nearest_limit(journal_.of_budget);
    const std::uint64_t earlier_batches = journal_.batches;
    std::string failure;
    try {
      while (!ending_) {
        if (suspects_.is_due())
          settle();
        else if (route_.is_search)
          search();
        else
          run_round();
        if (!ending_) ending_ = limit_reached();
      }
      settle_the_rest();
    } catch (const EnvironmentError& error) {
      const auto stands = [](const Group& group) { return group.is_new_finding() && group.is_shrunk; };
      if (journal_.batches == earlier_batches || std::ranges::none_of(journal_.groups, stands)) throw;
      failure = error.what();
      ending_ = Ending::kError;
    }
    spend({});
    journal_.is_complete = uses_up_budget(*ending_);
    VerbResult result = result_of(route_, plan_, journal_, *ending_);
    if (!failure.empty()) result.lines.push_back("the campaign ended at an error: " + failure);
    world::Scope scope;
    scope.limit("suspects", suspects_.repeats() > 0,
                fmt::format("long waits that looked like a confirmed stall, and were not played to their end: {}",
                            suspects_.repeats()));
    experiment::add_scope(scope, result);
    result.seconds = support::steady_seconds() - begun_;
    journal_.verdicts = experiment::findings_to_json(result)["verdicts"];
    return result;
  }

 private:
  unsigned rank() const { return plan_.ranks == nullptr ? 0 : plan_.ranks->rank(); }
  bool on_any_rank(bool own) const { return plan_.ranks == nullptr ? own : plan_.ranks->any(own); }
  std::vector<std::string> gather(const std::string& own) const {
    return plan_.ranks == nullptr ? std::vector{own} : plan_.ranks->gather(own);
  }

  void spend(Spent more) {
    const double now = support::steady_seconds();
    more.seconds = now - std::exchange(counted_until_, now);
    journal_.total = journal_.total + more;
    journal_.of_budget = journal_.of_budget + more;
  }

  void advance(const Spent& more, const Features& features) {
    spend(more);
    journal_.add_features(features);
  }

  void note() {
    if (rank() == 0) recorder_.note(journal_, nullptr);
  }

  std::optional<Ending> limit_reached() {
    spend({});
    if (on_any_rank(groups_.has_failed_to_save())) return Ending::kError;
    if (on_any_rank(groups_.has_doubt())) return Ending::kInterrupt;
    if (on_any_rank(plan_.budget.share_of(journal_.of_budget) >= 1))
      return plan_.budget.nearest_limit(journal_.of_budget);
    if (on_any_rank(plan_.stop != nullptr && *plan_.stop)) return Ending::kInterrupt;
    if (on_any_rank(plan_.max_memory_mib && experiment::peak_rss_bytes() >> 20 > *plan_.max_memory_mib))
      return Ending::kMemory;
    if (on_any_rank(has_overrun())) return Ending::kCpuCap;
    return std::nullopt;
  }

  // Effort leaves out most of the time that findings take, as when a handler hangs.
  bool has_overrun(double most = kMostOverrun) const {
    return plan_.budget.effort &&
           support::cpu_seconds_with_children() - cpu_begun_ > most * *plan_.budget.effort + kGraceSeconds;
  }

  Job job_of(std::uint64_t number) const {
    Job job{number, number == first_job_, [this](const Cause& cause) { return groups_.is_familiar(cause); }};
    job.is_old = [this](const Cause& cause) { return groups_.is_old(cause); };
    return job;
  }

  // By rank. This one's are as they were given.
  std::vector<std::vector<Batch>> exchange(std::vector<Batch> own) const {
    std::vector<std::vector<Batch>> all(1);
    if (plan_.ranks != nullptr) {
      all.clear();
      for (const std::string& text : gather(encode_batches(own))) all.push_back(decode_batches(text));
    }
    all[rank()] = std::move(own);
    return all;
  }

  // Returns whether it has a new finding.
  bool take(const Batch& batch, unsigned owner) {
    advance(batch.spent, batch.features);
    add_batch(route_, batch, journal_);
    if (route_.observe) route_.observe(batch.result);
    if (batch.example && batch.example->is_violation) {
      journal_.metrics.try_emplace("first_violation_run", journal_.total.runs);
      if (!route_.is_search) journal_.metrics.try_emplace("first_violation_cpu_seconds", journal_.total.effort);
    }
    const bool is_new = groups_.add(batch, owner);
    ending_ = is_new && !plan_.keeps_going ? Ending::kFinding : batch.ending;
    note();
    return is_new;
  }

  // Runs are taken in the order of their numbers, so a finding does not depend on the threads or ranks.
  void run_round() {
    std::uint64_t left = plan_.budget.left_after(journal_.of_budget).runs.value_or(UINT64_MAX);
    std::uint64_t first = 0;
    std::vector<Batch> own;
    const std::vector<std::string> threads = gather(std::to_string(route_.threads));
    for (unsigned other = 0; other < threads.size(); ++other) {
      const std::uint64_t share = std::min<std::uint64_t>(std::stoul(threads[other]), left);
      if (other == rank()) {
        first = journal_.next_job;
        own.resize(share);
      }
      journal_.next_job += share;
      left -= share;
    }
    const auto make_runs = [&] {
      parallel_for(own.size(), route_.threads, [&](std::uint64_t at) { own[at] = route_.run(job_of(first + at)); });
      return std::move(own);
    };
    const auto all = exchange(plan_.ranks == nullptr ? make_runs() : experiment::on_all_ranks(make_runs));
    for (unsigned owner = 0; owner < all.size(); ++owner)
      for (const Batch& batch : all[owner])
        if (!ending_) take(batch, owner);
  }

  // A search ends at its first finding, so a frequent one would hide the rest. Half of the budget then goes to searches
  // that leave its property unchecked. They grow longer, since each begins with an empty archive.
  std::set<std::string> properties_to_leave_out() const {
    std::set<std::string> frequent;
    for (const auto& [property, count] : repeats_)
      if (count >= kFreeRepeats && route_.separable.contains(property)) frequent.insert(property);
    const bool is_due = on_any_rank(partial_share_ <= plan_.budget.share_of(journal_.of_budget) / 2);
    return is_due && frequent != route_.separable ? frequent : std::set<std::string>{};
  }

  void search() {
    constexpr double kLeastShare = 1.0 / 8;
    const Spent before = journal_.of_budget;
    const Spent total = journal_.total;
    Job job = job_of(journal_.next_job++);
    job.unchecked = properties_to_leave_out();
    job.budget = plan_.budget.left_after(before, job.unchecked.empty() ? 1 : std::max(kLeastShare, partial_share_));
    if (plan_.ranks == nullptr) job.suspects = &suspects_;
    job.advanced = [this](const Spent& more, const Features& features) {
      suspects_.note_search(more.effort);
      advance(more, features);
      note();
    };
    job.keep = [this](const Example& example) { groups_.keep_early(example); };
    const Batch batch = std::move(exchange({route_.run(job)})[0][0]);
    // The batch has the exact figures.
    journal_.of_budget = {before.runs, before.effort, journal_.of_budget.seconds};
    journal_.total = {total.runs, total.effort, journal_.total.seconds};
    if (!take(batch, 0) && batch.example && ++repeats_[batch.example->cause.property] > kFreeRepeats)
      spend({0, route_.shrinking_effort});
    if (!job.unchecked.empty()) {
      const double share = plan_.budget.share_of(journal_.of_budget) - plan_.budget.share_of(before);
      partial_share_ += std::stod(gather(fmt::to_string(share)).front());
      if (ending_ && uses_up_budget(*ending_)) ending_.reset();
    } else if (ending_ == Ending::kTime) {  // the route's clock may have measured effort
      ending_ = plan_.budget.nearest_limit(journal_.of_budget);
    }
  }

  // A confirmation that has begun is worth finishing, so it gets three times the usual cap on CPU time.
  void settle() {
    constexpr double kSecondsPerLook = 0.25;  // at that cap, which reads files of the system
    double next_look = 0;
    std::optional<Ending> cut;
    const auto is_over = [&] {
      const double now = support::steady_seconds();
      const double seconds = journal_.of_budget.seconds + now - counted_until_;
      if (plan_.stop != nullptr && *plan_.stop) cut = Ending::kInterrupt;
      if (!cut && plan_.budget.seconds && seconds > *plan_.budget.seconds + kGraceSeconds) cut = Ending::kTime;
      if (cut || now < next_look) return cut.has_value();
      next_look = now + kSecondsPerLook;
      if (has_overrun(3 * kMostOverrun)) cut = Ending::kCpuCap;
      return cut.has_value();
    };
    const std::optional<Ending> earlier = ending_;
    Batch batch = suspects_.settle(is_over);
    if (batch.ending) {
      has_open_suspect_ = true;
      ending_ = cut == Ending::kInterrupt ? cut : earlier ? earlier : cut;
      return;
    }
    if (journal_.details.contains("missed_faults"))  // the run is one of the search's, so it has missed them too
      batch.result.details["missed_faults"] = journal_.details["missed_faults"];
    take(batch, 0);
    if (!ending_) ending_ = earlier;
  }

  // The budget has ended the search, but not the runs that it has begun. One confirmation in a library takes about as
  // long as the whole default effort, so the usual cap would leave no time for a second cause.
  void settle_the_rest() {
    const auto may_tell_more = [&] {
      return suspects_.is_any_promising() && !plan_.budget.seconds && !has_overrun(2 * kMostOverrun);
    };
    while (uses_up_budget(*ending_) && !has_open_suspect_ && (suspects_.is_any_needed() || may_tell_more())) settle();
    if (ending_ == Ending::kFinding) suspects_.drop_needless();
  }

  const Route& route_;
  const Plan& plan_;
  Journal& journal_;
  Recorder& recorder_;
  Groups groups_;
  Suspects suspects_{groups_, journal_};
  bool has_open_suspect_ = false;  // a limit has ended its confirmation
  std::uint64_t first_job_ = journal_.next_job;
  double begun_ = support::steady_seconds();
  double cpu_begun_ = support::cpu_seconds_with_children();
  double counted_until_ = begun_;
  std::optional<Ending> ending_;
  std::map<std::string, std::uint64_t> repeats_;  // by property
  double partial_share_ = 0;                      // of the budget, in searches that left properties out
};

class MemoryRecorder final : public Recorder {
 public:
  bool save(Group& group, const VerbResult& shown) override {
    kept[group.stem] = shown;
    return true;
  }
  void discard(const Group& draft) override { kept.erase(draft.stem); }
  void note(const Journal& /*journal*/, const Group* /*news*/) override {}

  std::map<std::string, VerbResult> kept;
};

}  // namespace

VerbResult run_campaign(const Route& route, const Plan& plan, Journal& journal, Recorder& recorder) {
  return Driver(route, plan, journal, recorder).run();
}

VerbResult run_in_memory(const Route& route, const Plan& plan) {
  Journal journal;
  MemoryRecorder recorder;
  VerbResult result = run_campaign(route, plan, journal, recorder);
  for (const Group& group : journal.groups) {
    if (!group.is_violation) continue;  // callers take every trace for a counterexample
    std::ranges::move(recorder.kept[group.stem].traces, std::back_inserter(result.traces));
    std::ranges::move(recorder.kept[group.stem].files, std::back_inserter(result.files));
  }
  return result;
}

}  // namespace parley::driver
