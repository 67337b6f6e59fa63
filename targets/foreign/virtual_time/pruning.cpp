#include "targets/foreign/virtual_time/pruning.hpp"

#include <chrono>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/node_pool.hpp"
#include "support/minimize.hpp"
#include "targets/foreign/virtual_time/rehearsal.hpp"
#include "targets/foreign/workloads/monitor.hpp"
#include "verbs/driver/crash_report.hpp"

namespace parley::foreign {
namespace {

namespace campaign = faults::campaign;
using world::EventKind;
using CueIds = std::set<std::size_t>;

constexpr std::chrono::seconds kPruningTime{75};

const WorkloadMonitor& monitor_in(const campaign::Execution& run) {
  return *static_cast<const WorkloadMonitor*>(run.world.monitor.data());
}

class Pruner {
 public:
  Pruner(const Settings& settings, const faults::CampaignInstance& instance, const campaign::RecordedRun& recorded,
         faults::Cutoff& cutoff, NodePool& pool)
      : settings_(settings), instance_(instance), recorded_(recorded), cutoff_(cutoff), pool_(pool) {
    if (!recorded.failure) property_ = first_violation(recorded.ending.outcome);
  }

  Cues least() {
    if (!begin()) return unpruned();
    const Cues first = best_;
    for (std::size_t before = SIZE_MAX; best_.size() < std::exchange(before, best_.size());) {
      unbatch();
      drop_effectless();
      drop_in_chunks([&](const Cue& cue) { return cue.item.kind == EventKind::kTimer && !is_at_node(cue); });
      drop_groups();
      drop_effectless();
      drop_in_chunks([&](const Cue& cue) { return is_at_node(cue); });
      drop_in_chunks([&](const Cue& cue) { return !is_at_node(cue); });
    }
    is_thorough_ = true;
    if (!is_stall() || accept(best_) || accept(first)) return best_;
    return unpruned();
  }

  const std::vector<faults::LostItem>& losses() const { return losses_; }

 private:
  bool is_stall() const { return !recorded_.failure && recorded_.ending.outcome.broken.empty(); }
  bool is_at_node(const Cue& cue) const { return cue.item.process.value < instance_.space.n; }

  Cues recorded_prefix(std::size_t length) const {
    Cues cues;
    for (std::size_t id = 0; id < length; ++id) cues.push_back({recorded_.log.items[id], id, SIZE_MAX});
    return cues;
  }

  Cues unpruned() {
    losses_ = recorded_.log.losses;
    return recorded_prefix(recorded_.log.items.size() - (is_stall() ? recorded_.log.recording.surplus : 0));
  }

  // A stall is cut where it first shows.
  bool begin() {
    const std::size_t all = recorded_.log.items.size();
    if (!is_stall()) return accept(recorded_prefix(all));
    // Any node would miss a demanded share if its messages were left out.
    if (property_ == property::kAvailability && settings_.availability > 0) return false;
    for (std::size_t more = 64, length = 0; length < all; more *= 3) {
      length = std::min(all, recorded_.log.recording.healthy_from + more);
      if (accept(recorded_prefix(length))) return true;
    }
    return false;
  }

  static bool is_open(const WorkloadMonitor& monitor, const campaign::Packet& request) {
    const std::string& body = static_cast<const Message*>(request.payload->message.data())->body;
    return monitor.open.contains(
        monitor.numbering.id(request.from - monitor.nodes, integer_of(member_of(body, "msg_id")).value_or(0)));
  }

  // The trace itself must hold what a mended node would do differently, since the healthy phase after it is not kept.
  bool shows_stall(const WorkloadMonitor& before, const WorkloadMonitor& after,
                   const std::vector<campaign::Packet>& requests) const {
    if (property_ == property::kConvergence)
      return !before.recovery.overdue_read.empty()
                 ? before.recovery.overdue_read == after.recovery.overdue_read ||
                       before.final_reads == after.final_reads
                 : before.final_reads.size() == before.correct_nodes() && before.final_reads == after.final_reads;
    if (property_ == property::kDelivery && before.recovery.fruitless_polls > 0) return true;
    if (before.recovery.final_errors > 0) return true;
    return std::ranges::any_of(requests, [&](const campaign::Packet& request) { return is_open(after, request); });
  }

  // Candidates get the recovery time to heal. Only the result gets the campaign's whole patience.
  bool stalls(campaign::Execution& run, Rehearsal& rehearsal) {
    const WorkloadMonitor before = monitor_in(run);
    const std::vector<campaign::Packet> requests = rehearsal.handled_requests();
    if (run.has_ended() || !before.unfulfilled().contains(property_) || !shows_stall(before, before, requests))
      return false;
    rehearsal.release_the_rest();
    const auto ticks = static_cast<campaign::Time>(1000 * settings_.recovery_time / std::max(settings_.latency, 1.0));
    const campaign::Time end = run.world.now + ticks * campaign::kTick;
    faults::Cutoff recovered([&] { return is_thorough_ ? cutoff_.ask() : run.world.now > end; });
    run.observe({.cutoff = &recovered});
    const campaign::Ending ending = heal(run, {.ends_when_served = true, .lies = campaign::Lies::kNone});
    if (is_thorough_) return ending.outcome.unfulfilled.contains(property_);
    return run.broken().empty() && run.world.monitor.unfulfilled().contains(property_) &&
           shows_stall(before, monitor_in(run), requests);
  }

  // As the recorded run, which is the first candidate. Otherwise a new crash could shrink to a known one.
  bool has_crashed_alike() {
    const std::set<std::string> symptom = driver::crash_symptom_in(pool_.exit_log());
    if (symptom_.empty()) symptom_ = symptom;
    return symptom == symptom_;
  }

  // If the violation happens again, what has happened becomes the best run.
  bool accept(const Cues& cues) {
    auto run = std::make_unique<campaign::Execution>(instance_.config, instance_.space, instance_.judged);
    campaign::RunLog log;
    Rehearsal rehearsal(*run);
    bool is_violated = false;
    const auto work = [&] {
      run->observe({.log = &log});
      run->reset(recorded_.setup);
      rehearsal.play(cues);
      is_violated = is_stall() ? stalls(*run, rehearsal) : !recorded_.failure && run->broken().contains(property_);
    };
    const std::optional<Failure> failure = contain(work, run->world.steps);
    if (failure) is_violated = recorded_.failure && recorded_.failure->text == failure->text && has_crashed_alike();
    if (is_violated) {
      run->observe({.log = &log});
      if (failure) run->record_choices();
      best_ = rehearsal.played();
      losses_ = log.losses;
    }
    if (failure) discard(run, *failure);
    return is_violated;
  }

  // The last event of a safety violation, the messages that led to it, and the first starts of their processes.
  CueIds indispensable() const {
    CueIds ids;
    if (is_stall()) return ids;
    ids.insert(best_.back().id);
    ProcessSet involved;
    for (std::size_t at = best_.size(); at-- > 0;) {
      const Cue& cue = best_[at];
      if (cue.item.kind == EventKind::kStart && involved.contains(cue.item.process)) ids.insert(cue.id);
      if (!ids.contains(cue.id)) continue;
      involved.insert(cue.item.process);
      // Between nodes, a later step may send the same again.
      if (cue.item.kind == EventKind::kDeliver && (!is_at_node(cue) || cue.item.key.from.value >= instance_.space.n))
        ids.insert(cue.source);
    }
    return ids;
  }

  bool is_spent() {
    return tried_.size() >= instance_.space.options.shrink_budget || std::chrono::steady_clock::now() > deadline_ ||
           cutoff_.ask();
  }

  bool drop(FunctionRef<bool(const Cue&)> is_dropped) {
    if (is_spent()) return false;
    const CueIds kept = indispensable();
    Cues cues = best_;
    if (std::erase_if(cues, [&](const Cue& cue) { return is_dropped(cue) && !kept.contains(cue.id); }) == 0)
      return false;
    std::uint64_t name = 0;
    for (const Cue& cue : cues) name = campaign::blend(name, cue.id);
    return tried_.insert(name).second && accept(cues);
  }

  // Most findings need no overlap, and then no wake-ups for held messages.
  void unbatch() {
    Cues cues = best_;
    bool has_batches = false;
    for (Cue& cue : cues) {
      if (!is_at_node(cue) || !is_held(cue.item)) continue;
      cue.item.choices.front() = 0;
      has_batches = true;
    }
    if (has_batches && !is_spent()) accept(cues);
  }

  // Steps of which no client can have learnt, then wake-ups and requests whose messages never arrive.
  void drop_effectless() {
    CueIds sources;
    CueIds unseen;
    ProcessSet heard;
    for (auto cue = best_.rbegin(); cue != best_.rend(); ++cue) {
      const bool is_delivery = cue->item.kind == EventKind::kDeliver;
      if (cue == best_.rbegin() || sources.contains(cue->id) || (is_delivery && !is_at_node(*cue)))
        heard.insert(cue->item.process);
      if (!heard.contains(cue->item.process)) unseen.insert(cue->id);
      if (heard.contains(cue->item.process) && is_delivery) sources.insert(cue->source);
    }
    drop([&](const Cue& cue) { return unseen.contains(cue.id); });
    drop([&](const Cue& cue) { return cue.item.kind == EventKind::kTimer && !sources.contains(cue.id); });
  }

  // All of a process, all its crashes, and all that it gets of one kind.
  void drop_groups() {
    const auto group_of = [](const Cue& cue) { return std::tuple(cue.item.kind, cue.item.variety, cue.item.process); };
    for (ProcessId id; id.value < instance_.space.processes; ++id.value)
      drop([&](const Cue& cue) { return cue.item.process == id; });
    std::map<std::tuple<EventKind, std::uint32_t, ProcessId>, std::size_t> sizes;
    for (const Cue& cue : best_) ++sizes[group_of(cue)];
    for (const auto& group : sizes)
      if (group.second > 2 || std::get<EventKind>(group.first) == EventKind::kCrash)
        drop([&](const Cue& cue) { return group_of(cue) == group.first; });
  }

  // Leaving out a start would take all of a process along, which drop_groups() has tried. Early chunks go first: most
  // of a long run is requests that were answered before the fault.
  void drop_in_chunks(FunctionRef<bool(const Cue&)> is_chosen) {
    const auto chosen = [&] {
      std::vector<std::size_t> ids;
      for (const Cue& cue : best_)
        if (is_chosen(cue) && cue.item.kind != EventKind::kStart) ids.push_back(cue.id);
      return ids;
    };
    const auto try_without = [&](std::size_t first, std::size_t end) {
      const std::vector<std::size_t> ids = chosen();
      drop([&](const Cue& cue) {
        return std::ranges::binary_search(std::span(ids).subspan(ids.size() - end, end - first), cue.id);
      });
    };
    remove_chunks([&] { return is_spent() ? 0 : chosen().size(); }, try_without);
  }

  const Settings& settings_;
  const faults::CampaignInstance& instance_;
  const campaign::RecordedRun& recorded_;
  faults::Cutoff& cutoff_;
  NodePool& pool_;
  std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::now() + kPruningTime;
  std::size_t property_ = 0;
  std::set<std::string> symptom_;
  Cues best_;
  std::vector<faults::LostItem> losses_;
  std::set<std::uint64_t> tried_;
  bool is_thorough_ = false;
};

}  // namespace

faults::Case pruned_case(const Settings& settings, const faults::CampaignInstance& instance,
                         const faults::campaign::RecordedRun& recorded, faults::Cutoff& cutoff, NodePool& pool) {
  faults::Case least{recorded.setup.plan, {}, {}};
  Pruner pruner(settings, instance, recorded, cutoff, pool);
  for (Cue& cue : pruner.least()) least.items.push_back(std::move(cue.item));
  least.losses = pruner.losses();
  least.completion_from = least.items.size();
  return least;
}

}  // namespace parley::foreign
