// Level-synchronous breadth-first search: all states of a depth are expanded before any of the next, by any number of
// threads, so a bounded depth misses nothing and the first violation is one of the shortest.
//
// Threads only read the system's tables. A state whose expansion would have to add to them is put off. When the others
// are done, one thread expands such states until hardly any teaches it something, and then all threads the rest.
#include <algorithm>
#include <deque>
#include <filesystem>
#include <new>
#include <numeric>
#include <span>
#include <system_error>
#include <thread>
#include <vector>

#include "checker/explore/disk_file.hpp"
#include "checker/explore/disk_search.hpp"
#include "checker/explore/level.hpp"
#include "support/parallel.hpp"

namespace parley::explore {

namespace {

constexpr std::size_t kParallelFrom = 4096;        // states in a level that are worth a second thread
constexpr std::size_t kIdleBatches = 8;            // that taught nothing, before all threads go on
constexpr std::uint64_t kMostStates = 0xffffff00;  // numbers of states take 32 bits

class BreadthFirst {
 public:
  BreadthFirst(System& system, const Limits& limits, unsigned threads, PropertySet stop_at, const Rival& rival)
      : limits_(limits), shared_(system, limits, stop_at, rival), width_(system.width()) {
    for (unsigned index = 0; index < std::max(threads, 1U); ++index) workers_.emplace_back(shared_);
  }

  bool spilled() const { return spilled_; }

  SearchResult run() {
    try {
      StateList initial(width_);
      shared_.system.initial(initial);
      if (is_to_resume()) {
        resume();
        levels();
      } else {
        workers_[0].begin(initial);
        while (!workers_[0].flush())
          if (!grow()) return summary();
        workers_[0].transitions = 0;  // initial states are no transitions
        if (!finish_level()) levels();
      }
    } catch (const std::bad_alloc&) {
      result_.outcome = Outcome::kMemory;
    } catch (const Interrupted&) {
      result_.outcome = interruption(limits_);
    }
    return summary();
  }

 private:
  void levels() {
    while (shared_.level.size() > 0) {
      const DiskStanding standing{result_.depth, 0, shared_.level.size(), 0, transitions(), ends(), cuts(), 0, 1};
      if (limits_.max_depth != 0 && result_.depth >= limits_.max_depth) {
        result_.outcome = Outcome::kMaxDepth;
        return;
      }
      const bool completed = expand_level();
      if (limits_.spill && result_.outcome == Outcome::kMemory) return go_on_disk(standing);
      if (finish_level() || !completed) return;
      if (is_checkpoint_due()) save();
    }
  }

  // --- when memory ends ---

  // The level is expanded again there, from its beginning: what it has led to so far is known by then.
  void go_on_disk(DiskStanding standing) {
    const DiskFolder folder(*limits_.spill);
    try {
      std::filesystem::create_directories(limits_.spill->file.parent_path());
      write_states(folder.level(standing.depth));
      result_.outcome = Outcome::kExhausted;
      if (finish_level()) return;
      write_states(folder.level(standing.depth + 1));
      standing.next = shared_.level.size();
      standing.numbered = numbered_;
      standing.seconds = shared_.watch.seconds();
      write_ways(folder.way());
      DiskFile seen(folder.run(0), DiskFile::Mode::kWrite);
      seen.put(std::span<const std::uint64_t>(shared_.seen.sort_out()));
      seen.sync();
      DiskFolder::Contents contents{standing, {0}, {}, {}};
      contents.journal.assign(shared_.journal->words().begin(), shared_.journal->words().end());
      for (const std::optional<Path>& path : result_.paths) contents.paths.push_back(path.value_or(Path{}));
      folder.save(contents);
      spilled_ = true;
    } catch (const DiskFailure& failure) {
      result_.outcome = Outcome::kDisk;
      result_.checkpoint_failure = failure.what();
    } catch (const std::filesystem::filesystem_error& failure) {
      result_.outcome = Outcome::kDisk;
      result_.checkpoint_failure = failure.what();
    }
  }

  void write_states(const std::filesystem::path& name) const {
    DiskFile file(name, DiskFile::Mode::kWrite);
    for (const Segment* segment : shared_.level.segments)
      segment->states.visit([&file](std::span<const std::uint32_t> words) { file.put(words); });
    file.sync();
  }

  void write_ways(const std::filesystem::path& name) const {
    DiskFile file(name, DiskFile::Mode::kWrite);
    for (const Segment& segment : log_)
      for (std::size_t at = 0; at < segment.parents.size(); ++at)
        file.put(WayBack{segment.parents[at], segment.ordinal(at)});
    file.sync();
  }

  // --- checkpoints, between two levels ---

  bool is_to_resume() const { return limits_.checkpoint && std::filesystem::exists(limits_.checkpoint->file); }
  // The first ones come sooner, so that a search that ends early has one.
  bool is_checkpoint_due() const {
    return limits_.checkpoint &&
           shared_.watch.seconds() - saved_at_ >= std::min(limits_.checkpoint->seconds, std::max(1.0, saved_at_));
  }

  void save() {
    CheckpointWriter out(*limits_.checkpoint);
    out.value(result_.depth);
    out.value(next_depth_);
    out.value(numbered_);
    out.value(states());
    out.value(transitions());
    out.value(ends());
    out.value(cuts());
    out.value(shared_.watch.seconds());
    for (const std::optional<Path>& path : result_.paths)
      out.list(std::span<const std::uint32_t>(path.value_or(Path{})));
    out.list(shared_.journal->words());
    shared_.seen.save(out);
    out.value(std::uint64_t{log_.size()});
    for (const Segment& segment : log_) segment.save(out);
    result_.checkpoint_failure = out.commit();
    saved_at_ = shared_.watch.seconds();
  }

  void resume() {
    CheckpointReader in(*limits_.checkpoint);
    in.get(std::as_writable_bytes(std::span(&result_.depth, 1)));
    in.get(std::as_writable_bytes(std::span(&next_depth_, 1)));
    in.get(std::as_writable_bytes(std::span(&numbered_, 1)));
    workers_[0].states = shared_.taken = result_.resumed_at = in.value<std::uint64_t>();
    workers_[0].transitions = in.value<std::uint64_t>();
    workers_[0].ends = in.value<std::uint64_t>();
    workers_[0].cuts = in.value<std::uint64_t>();
    shared_.watch.add_seconds(in.value<double>());
    for (std::size_t property = 0; property < result_.paths.size(); ++property) {
      Path path = in.list<std::uint32_t>();
      if (path.empty()) continue;
      result_.paths[property] = std::move(path);
      shared_.judge.close(PropertySet::of(property));
    }
    learn_again(in.list<std::uint32_t>());
    shared_.seen.load(in);
    for (std::uint64_t left = in.value<std::uint64_t>(); left > 0; --left) {
      Segment& segment = log_.emplace_back(Segment::load(in, shared_.pool));
      log_bytes_ += segment.bytes();
      if (!segment.states.empty()) shared_.level.add(segment);
    }
    saved_at_ = shared_.watch.seconds();
  }

  void learn_again(std::vector<std::uint32_t> words) {
    shared_.journal->assign(std::move(words));
    StateList unused(width_);
    for (std::size_t at = 0; at < shared_.journal->size(); ++at) {
      unused.clear();
      shared_.system.expand((*shared_.journal)[at], unused);
    }
  }

  // A finished search leaves no checkpoint behind.
  void remove_checkpoint() const {
    if (!limits_.checkpoint) return;
    const auto is = [this](Outcome outcome) { return result_.outcome == outcome; };
    if (!is(Outcome::kExhausted) && !is(Outcome::kViolation) && !is(Outcome::kMaxDepth)) return;
    std::error_code ignored;
    std::filesystem::remove(limits_.checkpoint->file, ignored);
  }

  // Whether all states of the level were expanded.
  bool expand_level() {
    shared_.some.clear();
    do {
      if (!expand_listed()) return false;
      for (Worker& worker : workers_)
        for (const std::size_t position : worker.take_put_off()) shared_.some.push_back(position);
      if (!learn(shared_.some)) return false;
    } while (!shared_.some.empty());
    return true;
  }

  // Expands the states of the level that are to be expanded. False when the search must end.
  bool expand_listed() {
    shared_.next = 0;
    do {
      shared_.full = false;
      if (workers_.size() > 1 && shared_.to_expand() >= kParallelFrom) {
        work_together();
      } else {
        work_alone(true);
      }
      if (shared_.out_of_memory) throw std::bad_alloc();
      if (shared_.halted || over()) return false;
    } while (shared_.full && grow());
    shared_.some.clear();
    return !shared_.halted;
  }

  void work_together() {
    fork_join(static_cast<unsigned>(workers_.size()), [this](unsigned index) {
      if (index > 0) return help(workers_[index]);
      work_alone(false);
    });
  }

  void help(Worker& worker) {
    try {
      while (worker.work(1, false) && !shared_.watch.interrupted()) {
      }
    } catch (const std::bad_alloc&) {
      shared_.out_of_memory = true;
      shared_.halted = true;
    }
  }

  void work_alone(bool may_learn) {
    while (workers_[0].work(4, may_learn)) {
      if (over()) return;
    }
  }

  // Asks for the answers that the states at `positions` need, until hardly any is missing; the states that are left
  // then are for all threads. False when the search must end.
  bool learn(std::vector<std::size_t>& positions) {
    for (std::size_t idle = 0; !positions.empty() && (idle < kIdleBatches || positions.size() < kParallelFrom);) {
      const std::uint64_t before = shared_.system.revision();
      workers_[0].expand_some(positions);
      while (!workers_[0].flush())
        if (!grow()) return false;
      if (shared_.halted || over()) return false;
      idle = shared_.system.revision() == before ? idle + 1 : 0;
    }
    return true;
  }

  // Whether the search must end for a reason other than a violation.
  bool over() {
    if (shared_.out_of_memory) throw std::bad_alloc();
    if (limits_.max_bytes != 0 && bytes() > limits_.max_bytes) shared_.pool.trim();
    std::optional<Outcome> outcome = shared_.watch.over({states(), transitions(), result_.depth, bytes(), 0});
    if (!outcome && states() >= kMostStates) outcome = Outcome::kMemory;
    if (!outcome) return false;
    result_.outcome = *outcome;
    shared_.halted = true;
    return true;
  }

  // REQUIRES: no other thread works.
  bool grow() {
    std::size_t wanted = 0;
    for (Worker& worker : workers_) {
      shared_.taken -= worker.give_room_back();
      wanted += worker.wanted_room();
    }
    const std::size_t size = shared_.taken;
    if (limits_.max_bytes != 0 && bytes() + shared_.seen.growth_bytes(size, wanted) > limits_.max_bytes) {
      result_.outcome = Outcome::kMemory;
      shared_.halted = true;
      return false;
    }
    shared_.seen.reserve(size, wanted, static_cast<unsigned>(workers_.size()));
    return true;
  }

  // Numbers what the workers found and makes it the next level. Whether the search is over.
  bool finish_level() {
    const std::uint64_t level_first = shared_.level.segments.empty() ? 0 : shared_.level.first();
    bool over = false;
    for (Worker& worker : workers_)
      for (const Worker::Finding& finding : std::exchange(worker.on_end, {}))
        over = report(finding.properties, level_first + finding.at) || over;
    peak_ = std::max(peak_, bytes());
    for (Segment* segment : shared_.level.segments) segment->states.release();
    shared_.level = {};
    for (Worker& worker : workers_) {
      Segment& segment = log_.emplace_back(worker.take());
      segment.first = numbered_;
      numbered_ += segment.parents.size();
      log_bytes_ += segment.bytes();
      if (!segment.states.empty()) shared_.level.add(segment);
      for (const Worker::Finding& finding : std::exchange(worker.on_new, {}))
        over = report(finding.properties, segment.first + finding.at) || over;
    }
    if (shared_.level.size() > 0) result_.depth = next_depth_++;
    return over;
  }

  // Whether the search is over.
  bool report(PropertySet found, std::uint64_t state) {
    Path path;
    for (std::uint64_t at = state; at != kNoParent;) {
      const auto after = std::upper_bound(log_.begin(), log_.end(), at,
                                          [](std::uint64_t number, const Segment& s) { return number < s.first; });
      const Segment& segment = *std::prev(after);
      path.push_back(segment.ordinal(at - segment.first));
      at = segment.parents[at - segment.first];
    }
    std::reverse(path.begin(), path.end());
    for (std::size_t property = 0; property < result_.paths.size(); ++property) {
      std::optional<Path>& known = result_.paths[property];
      if (found.contains(property) && (!known || known->size() > path.size())) known = path;
    }
    if (!shared_.judge.close(found)) return false;
    result_.outcome = Outcome::kViolation;
    return true;
  }

  std::size_t bytes() const {
    return shared_.seen.bytes() + shared_.pool.bytes() + log_bytes_ + sum_of(&Worker::bytes) +
           shared_.system.table_bytes();
  }

  std::uint64_t sum_of(Count Worker::*count) const {
    return std::accumulate(workers_.begin(), workers_.end(), std::uint64_t{0},
                           [count](std::uint64_t sum, const Worker& worker) { return sum + worker.*count; });
  }
  std::uint64_t states() const { return sum_of(&Worker::states); }
  std::uint64_t transitions() const { return sum_of(&Worker::transitions); }
  std::uint64_t ends() const { return sum_of(&Worker::ends); }
  std::uint64_t cuts() const { return sum_of(&Worker::cuts); }

  SearchResult summary() {
    remove_checkpoint();
    result_.states = states();
    result_.transitions = transitions();
    result_.ends = ends();
    result_.cuts = cuts();
    result_.seen_bytes = shared_.seen.bytes();
    result_.peak_bytes = std::max(peak_, bytes());
    result_.seconds = shared_.watch.seconds();
    return std::move(result_);
  }

  const Limits& limits_;
  Shared shared_;
  std::size_t width_;
  std::deque<Worker> workers_;
  std::deque<Segment> log_;
  std::uint64_t numbered_ = 0;
  std::size_t log_bytes_ = 0;
  std::size_t peak_ = 0;
  std::uint32_t next_depth_ = 0;
  double saved_at_ = 0;  // seconds of the search
  bool spilled_ = false;
  SearchResult result_;
};

}  // namespace

SearchResult breadth_first(System& system, const Limits& limits, unsigned threads, PropertySet stop_at,
                           const Rival& rival) {
  if (limits.spill && DiskFolder(*limits.spill).has_search()) return disk_search(system, limits, stop_at, true, rival);
  {
    BreadthFirst in_memory(system, limits, threads, stop_at, rival);
    SearchResult found = in_memory.run();
    if (!in_memory.spilled()) return found;
  }
  return disk_search(system, limits, stop_at, false, rival);
}

}  // namespace parley::explore
