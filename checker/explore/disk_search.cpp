#include "checker/explore/disk_search.hpp"

#include <algorithm>
#include <limits>
#include <new>
#include <optional>
#include <system_error>
#include <utility>

#include "checker/explore/disk_file.hpp"
#include "checker/explore/findings.hpp"
#include "checker/explore/fingerprint.hpp"
#include "checker/explore/keyed_system.hpp"

namespace parley::explore {

namespace {

constexpr std::uint32_t kBeginning = 0xffffffff;
constexpr std::size_t kMostRuns = 8;                       // files that are read side by side, before they become one
constexpr std::size_t kLeastFresh = std::size_t{1} << 16;  // fingerprints of new states in memory
constexpr std::size_t kBytesFresh = 32;                    // that each takes, while the set grows
constexpr std::uint64_t kLast = std::numeric_limits<std::uint64_t>::max();

// The fingerprints of several sorted files, ascending.
class MergedRuns {
 public:
  explicit MergedRuns(const std::vector<std::filesystem::path>& files) {
    for (const std::filesystem::path& file : files) {
      files_.emplace_back(file, DiskFile::Mode::kRead);
      heads_.push_back(next_of(files_.back()));
    }
  }

  // kLast after the last.
  std::uint64_t next() {
    if (heads_.empty()) return kLast;
    const auto least = std::min_element(heads_.begin(), heads_.end());
    const std::uint64_t print = *least;
    if (print != kLast) *least = next_of(files_[static_cast<std::size_t>(least - heads_.begin())]);
    return print;
  }

 private:
  static std::uint64_t next_of(DiskFile& file) {
    std::uint64_t print = 0;
    return file.get(print) ? print : kLast;
  }

  std::vector<DiskFile> files_;
  std::vector<std::uint64_t> heads_;
};

class DiskSearch {
 public:
  DiskSearch(System& system, const Limits& limits, PropertySet stop_at, const Rival& rival)
      : system_(system),
        limits_(limits),
        folder_(*limits.spill),
        judge_(system, stop_at),
        watch_(limits, rival),
        journal_(system.width()),
        successors_(system.width()) {}

  SearchResult run(bool fresh) {
    try {
      load(fresh);
      while (standing_.level > 0 && result_.outcome == Outcome::kExhausted) level();
    } catch (const DiskFailure& failure) {
      result_.outcome = Outcome::kDisk;
      result_.checkpoint_failure = failure.what();
    } catch (const std::bad_alloc&) {
      result_.outcome = Outcome::kMemory;
    } catch (const Interrupted&) {
      result_.outcome = interruption(limits_);
    }
    return summary();
  }

 private:
  void load(bool fresh) {
    DiskFolder::Contents contents = folder_.load();
    standing_ = contents.standing;
    runs_ = std::move(contents.runs);
    watch_.add_seconds(standing_.seconds);
    saved_at_ = watch_.seconds();
    for (std::size_t property = 0; property < contents.paths.size(); ++property) {
      if (contents.paths[property].empty()) continue;
      result_.paths[property] = std::move(contents.paths[property]);
      judge_.close(PropertySet::of(property));
    }
    journal_.assign(std::move(contents.journal));
    if (fresh) {
      result_.resumed_at = standing_.numbered;
      learn_again();
    }
    resize(folder_.way(), standing_.numbered * sizeof(WayBack));
    resize(folder_.level(standing_.depth + 1), standing_.next * state_bytes());
    way_.emplace(folder_.way(), DiskFile::Mode::kAppend);
    totals_ = standing_;
  }

  void learn_again() {
    StateList unused(system_.width());
    system_.initial(unused);
    for (std::size_t at = 0; at < journal_.size(); ++at) {
      unused.clear();
      system_.expand(journal_[at], unused);
    }
  }

  // What was added after the checkpoint is not there; a file that was not begun is.
  static void resize(const std::filesystem::path& file, std::uint64_t bytes) {
    DiskFile(file, DiskFile::Mode::kAppend);
    std::error_code error;
    std::filesystem::resize_file(file, bytes, error);
    if (error) throw DiskFailure("cannot resize " + file.string() + ": " + error.message());
  }

  std::size_t state_bytes() const { return system_.width() * sizeof(std::uint32_t); }
  std::uint64_t first_of_level() const { return standing_.numbered - standing_.next - standing_.level; }

  // Most fingerprints of new states that memory has room for.
  std::size_t room() const {
    const std::size_t taken = system_.table_bytes() + journal_.bytes();
    const std::size_t left = limits_.max_bytes > taken ? limits_.max_bytes - taken : 0;
    return std::max(left / kBytesFresh, kLeastFresh);
  }

  void level() {
    DiskFile states(folder_.level(standing_.depth), DiskFile::Mode::kRead);
    next_.emplace(folder_.level(standing_.depth + 1), DiskFile::Mode::kAppend);
    begin_candidates();
    std::vector<std::uint32_t> state(system_.width());
    const std::uint64_t first = first_of_level();
    for (std::uint64_t at = 0; at < standing_.level; ++at) {
      if (!states.get(std::span(state))) throw DiskFailure("a file of states is shorter than it was written");
      expand(state.data(), static_cast<std::uint32_t>(first + at));
      if (fresh_count_ >= room()) take_new();
      if ((at % 4096 == 0 && is_over()) || result_.outcome != Outcome::kExhausted) return;
    }
    take_new();
    if (result_.outcome != Outcome::kExhausted) return;
    next_level();
  }

  void next_level() {
    obsolete_.push_back(folder_.level(standing_.depth));
    standing_.level = std::exchange(standing_.next, 0);
    standing_.transitions = totals_.transitions;
    standing_.ends = totals_.ends;
    standing_.cuts = totals_.cuts;
    if (standing_.level > 0) ++standing_.depth;
    next_->sync();
    way_->sync();
    if (watch_.seconds() - saved_at_ >= limits_.spill->seconds) save();
    if (limits_.max_depth != 0 && standing_.depth >= limits_.max_depth && standing_.level > 0)
      result_.outcome = Outcome::kMaxDepth;
  }

  void save() {
    standing_.seconds = watch_.seconds();
    DiskFolder::Contents contents{standing_, runs_, {}, {}};
    contents.journal.assign(journal_.words().begin(), journal_.words().end());
    for (const std::optional<Path>& path : result_.paths) contents.paths.push_back(path.value_or(Path{}));
    folder_.save(contents);
    saved_at_ = watch_.seconds();
    std::error_code ignored;
    for (const std::filesystem::path& file : std::exchange(obsolete_, {})) std::filesystem::remove(file, ignored);
  }

  bool is_over() {
    const std::size_t taken = system_.table_bytes() + journal_.bytes();
    const std::optional<Outcome> outcome =
        watch_.over({standing_.numbered, totals_.transitions, standing_.depth, taken, 0});
    if (outcome) result_.outcome = *outcome;
    return outcome.has_value();
  }

  // --- successors ---

  void begin_candidates() {
    candidates_.emplace(candidates_file(), DiskFile::Mode::kWrite);
    fresh_ = SeenSet();
    fresh_count_ = 0;
  }
  std::filesystem::path candidates_file() const { return folder_.way().replace_filename("candidates"); }

  void expand(const std::uint32_t* state, std::uint32_t number) {
    successors_.clear();
    const std::uint64_t before = system_.revision();
    const Ending ending = system_.expand(state, successors_);
    if (system_.revision() != before) journal_.append(state);
    totals_.transitions += successors_.size();
    if (ending == Ending::kCut) ++totals_.cuts;
    if (ending == Ending::kEnd) {
      ++totals_.ends;
      report(judge_.on_end(state), number);
    }
    fresh_.reserve(fresh_count_, successors_.size());
    for (std::uint32_t ordinal = 0; ordinal < successors_.size(); ++ordinal) {
      const std::uint64_t print = fingerprint(successors_[ordinal], key_width_);
      if (!fresh_.insert(print)) continue;
      ++fresh_count_;
      candidates_->put(print);
      candidates_->put(WayBack{number, ordinal});
      candidates_->put(std::span(successors_[ordinal], system_.width()));
    }
  }

  // Finds out which candidates no state before was, numbers these and puts them into the next level.
  void take_new() {
    candidates_->sync();  // closing would not tell that the disk is full
    candidates_.reset();
    DiskFile candidates(candidates_file(), DiskFile::Mode::kRead);
    const std::span<const std::uint64_t> fresh = without_seen(fresh_.sort_out());
    std::vector<std::uint32_t> state(system_.width());
    WayBack way{};
    for (std::uint64_t print = 0; candidates.get(print);) {
      if (!candidates.get(way) || !candidates.get(std::span(state))) throw DiskFailure("the candidates end early");
      if (!std::binary_search(fresh.begin(), fresh.end(), print)) continue;
      if (standing_.numbered + 1 >= kBeginning) throw std::bad_alloc();
      next_->put(std::span<const std::uint32_t>(state));
      way_->put(way);
      ++standing_.next;
      report(judge_.on_new(state.data()), static_cast<std::uint32_t>(standing_.numbered++));
    }
    if (!fresh.empty()) write_run([&](DiskFile& file) { file.put(fresh); });
    if (runs_.size() > kMostRuns) merge_runs();
    begin_candidates();
  }

  std::vector<std::filesystem::path> run_files() const {
    std::vector<std::filesystem::path> files;
    for (const std::uint32_t run : runs_) files.push_back(folder_.run(run));
    return files;
  }

  // Those of the ascending `prints` that no state on the disk has, moved to the front.
  std::span<std::uint64_t> without_seen(std::span<std::uint64_t> prints) const {
    MergedRuns seen(run_files());
    std::size_t kept = 0;
    std::uint64_t known = seen.next();
    for (const std::uint64_t print : prints) {
      while (known < print) known = seen.next();
      if (known != print) prints[kept++] = print;
    }
    return prints.first(kept);
  }

  template <class Write>
  void write_run(const Write& write) {
    const std::uint32_t number = standing_.runs++;
    DiskFile file(folder_.run(number), DiskFile::Mode::kWrite);
    write(file);
    file.sync();
    runs_.push_back(number);
  }

  void merge_runs() {
    MergedRuns all(run_files());
    for (const std::uint32_t run : std::exchange(runs_, {})) obsolete_.push_back(folder_.run(run));
    write_run([&](DiskFile& file) {
      for (std::uint64_t print = all.next(); print != kLast; print = all.next()) file.put(print);
    });
  }

  // --- findings ---

  void report(PropertySet found, std::uint32_t number) {
    if (found.empty()) return;
    Path path;
    while (number != kBeginning) {
      const auto way = way_->at<WayBack>(number);
      path.push_back(way.ordinal);
      number = way.parent;
    }
    std::reverse(path.begin(), path.end());
    for (std::size_t property = 0; property < result_.paths.size(); ++property)
      if (found.contains(property) && !result_.paths[property]) result_.paths[property] = path;
    if (judge_.close(found)) result_.outcome = Outcome::kViolation;
  }

  SearchResult summary() {
    result_.states = standing_.numbered;
    result_.transitions = totals_.transitions;
    result_.ends = totals_.ends;
    result_.cuts = totals_.cuts;
    result_.depth = standing_.depth;
    result_.seen_bytes = standing_.numbered * sizeof(std::uint64_t);
    result_.peak_bytes = system_.table_bytes() + journal_.bytes() + room() * kBytesFresh;
    result_.seconds = watch_.seconds();
    result_.on_disk = true;
    const auto is = [this](Outcome outcome) { return result_.outcome == outcome; };
    if (is(Outcome::kExhausted) || is(Outcome::kViolation) || is(Outcome::kMaxDepth)) remove_all();
    return std::move(result_);
  }

  // A finished search leaves nothing behind.
  void remove_all() {
    next_.reset();
    way_.reset();
    candidates_.reset();
    for (const std::filesystem::path& file : run_files()) obsolete_.push_back(file);
    for (const std::uint32_t depth : {standing_.depth, standing_.depth + 1}) obsolete_.push_back(folder_.level(depth));
    for (const std::filesystem::path& file : {folder_.way(), candidates_file(), limits_.spill->file})
      obsolete_.push_back(file);
    std::error_code ignored;
    for (const std::filesystem::path& file : obsolete_) std::filesystem::remove(file, ignored);
  }

  System& system_;
  std::size_t key_width_ = key_width_of(system_);
  const Limits& limits_;
  DiskFolder folder_;
  Judge judge_;
  Watch watch_;
  StateList journal_;
  StateList successors_;
  DiskStanding standing_;  // as of the level's begin, but for what was found since
  DiskStanding totals_;    // with the level's own transitions, ends and cuts
  std::vector<std::uint32_t> runs_;
  std::optional<DiskFile> way_;
  std::optional<DiskFile> next_;
  std::optional<DiskFile> candidates_;
  SeenSet fresh_;  // since candidates were looked at
  std::size_t fresh_count_ = 0;
  std::vector<std::filesystem::path> obsolete_;  // once there is another checkpoint
  double saved_at_ = 0;
  SearchResult result_;
};

}  // namespace

void DiskFolder::save(const Contents& contents) const {
  CheckpointWriter out(plan_);
  out.value(contents.standing);
  out.list(std::span<const std::uint32_t>(contents.runs));
  out.list(std::span<const std::uint32_t>(contents.journal));
  out.value(std::uint64_t{contents.paths.size()});
  for (const Path& path : contents.paths) out.list(std::span<const std::uint32_t>(path));
  const std::string failure = out.commit();
  if (!failure.empty()) throw DiskFailure(failure);
}

DiskFolder::Contents DiskFolder::load() const {
  CheckpointReader in(plan_);
  Contents contents;
  in.get(std::as_writable_bytes(std::span(&contents.standing, 1)));
  contents.runs = in.list<std::uint32_t>();
  contents.journal = in.list<std::uint32_t>();
  for (std::uint64_t left = in.value<std::uint64_t>(); left > 0; --left)
    contents.paths.push_back(in.list<std::uint32_t>());
  return contents;
}

SearchResult disk_search(System& system, const Limits& limits, PropertySet stop_at, bool fresh, const Rival& rival) {
  return DiskSearch(system, limits, stop_at, rival).run(fresh);
}

}  // namespace parley::explore
