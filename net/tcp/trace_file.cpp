#include "net/tcp/trace_file.hpp"

#include <algorithm>
#include <charconv>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <limits>
#include <map>
#include <set>
#include <sstream>
#include <sys/stat.h>
#include <tuple>

#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::tcp {
namespace {

constexpr std::string_view kPersists = "persists";

constexpr mode_t kEnded = S_ISVTX;

// 0 when it cannot be told.
mode_t mode_of(const File& file) {
  struct stat status {};
  return ::fstat(file.descriptor(), &status) == 0 ? status.st_mode & 07777 : 0;
}

// Some file systems have no such bit.
void set_ended(const File& file) {
  if (const mode_t mode = mode_of(file); mode != 0) static_cast<void>(::fchmod(file.descriptor(), mode | kEnded));
}

// The whole lines of a file whose last line may be torn.
std::string whole_lines(const std::string& path, const File& file) {
  Bytes bytes(file.size().value_or(0));
  if (file.read_at(0, bytes) != bytes.size()) throw EnvironmentError(path + ": cannot read the trace");
  std::string text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  text.resize(text.rfind('\n') + 1);  // npos + 1 is 0
  return text;
}

// The last whole line of a file, and the offset of its end.
std::pair<nlohmann::json, std::uint64_t> last_line(const File& file) {
  const std::uint64_t size = file.size().value_or(0);
  for (std::uint64_t window = 4096;; window *= 2) {
    const std::uint64_t from = size - std::min(size, window);
    Bytes bytes(size - from);
    if (file.read_at(from, bytes) != bytes.size()) return {};
    std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    text = text.substr(0, text.rfind('\n') + 1);  // npos + 1 is 0
    const std::size_t begin = text.substr(0, text.size() - 1).rfind('\n') + 1;
    if (begin > 0 || from == 0) return {nlohmann::json::parse(text.substr(begin), nullptr, false), from + text.size()};
  }
}

bool is_crash(const nlohmann::json& line) {
  return line.is_object() && line.contains("kind") && line["kind"] == world::name_of(world::EventKind::kCrash);
}

// None if `last` is a crash already, or has no tick: a header or a failure.
std::optional<world::TraceStep> crash_after(const nlohmann::json& last, ProcessId process, std::uint64_t tick) {
  if (!last.contains("tick") || !last["tick"].is_number_unsigned() || is_crash(last)) return std::nullopt;
  world::TraceStep crash;
  crash.kind = world::EventKind::kCrash;
  crash.process = process.value;
  crash.tick = std::max(tick, last["tick"].get<std::uint64_t>());
  return crash;
}

// Cuts the trace before the line that `damage` names. It is marked as ended first, so that a crash hides no gap.
void cut_before(const std::string& path, const InputError& damage) {
  constexpr std::string_view kLine = "line ";
  const std::string& place = damage.place();
  std::size_t line = 1;
  if (place.starts_with(kLine)) std::from_chars(place.data() + kLine.size(), place.data() + place.size(), line);
  std::error_code no_room;
  std::filesystem::copy_file(path, path + ".damaged", std::filesystem::copy_options::overwrite_existing, no_room);
  const File file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  const std::string text = whole_lines(path, file);
  std::size_t size = 0;
  for (; line > 1; --line) size = text.find('\n', size) + 1;
  set_ended(file);
  if (!file.truncate(size)) throw EnvironmentError(path + ": cannot cut off the damage; move the trace away");
}

// Next steps of several traces, consumed in causal order; a step costs O(log traces).
class Merger {
 public:
  Merger(const std::vector<world::Trace>& traces, Unsent unsent)
      : traces_(traces), unsent_(unsent), next_(traces.size(), 0) {}

  MergedTrace run() {
    MergedTrace merged;
    std::size_t total = 0;
    for (std::size_t trace = 0; trace < traces_.size(); ++trace) {
      total += traces_[trace].steps.size();
      enqueue(trace);
    }
    merged.trace.steps.reserve(total);
    while (merged.trace.steps.size() < total || has_ended_) {
      if (has_ended_ || (ready_.empty() && unsent_ == Unsent::kEnd)) {
        merged.unsent += total - merged.trace.steps.size() + (has_ended_ ? 1 : 0);
        break;
      }
      if (ready_.empty()) {
        ++merged.unsent;
        unblock(blocked_.begin()->second);
      }
      const std::size_t trace = ready_.extract(ready_.begin()).value().second;
      if (is_used_up(trace)) {
        merged.trace.failure = traces_[trace].failure;
        has_ended_ = true;
      } else {
        merged.trace.steps.push_back(take(trace));
      }
    }
    return merged;
  }

 private:
  bool is_used_up(std::size_t trace) const { return next_[trace] == traces_[trace].steps.size(); }

  const world::TraceStep& head(std::size_t trace) const {
    return is_used_up(trace) ? traces_[trace].failure->step : traces_[trace].steps[next_[trace]];
  }

  void enqueue(std::size_t trace) {
    // A node that was restarted after a failed handler is known up to that failure, whose message must be sent first.
    if (is_used_up(trace) && !(traces_[trace].ends_early && traces_[trace].failure)) {
      has_ended_ = has_ended_ || traces_[trace].ends_early;
      return;
    }
    const world::TraceStep& step = head(trace);
    const bool possible = step.kind != world::EventKind::kDeliver || sent_[step.from] > step.sequence;
    (possible ? ready_ : blocked_).emplace(step.tick, trace);
    if (!possible) awaited_.emplace(step.from, step.sequence, trace);
  }

  void unblock(std::size_t trace) {
    const world::TraceStep& step = head(trace);
    awaited_.erase({step.from, step.sequence, trace});
    ready_.insert(blocked_.extract({step.tick, trace}));
  }

  const world::TraceStep& take(std::size_t trace) {
    const world::TraceStep& step = head(trace);
    std::uint64_t& sent = sent_[step.process];
    for (const world::TraceSend& send : step.sends) sent = std::uint64_t{send.sequence} + 1;
    sent += step.sent;
    for (auto at = awaited_.lower_bound({step.process, 0, 0}); at != awaited_.end();) {
      const auto [from, sequence, waiting] = *at++;
      if (from != step.process || sequence >= sent) break;
      unblock(waiting);
    }
    ++next_[trace];
    enqueue(trace);
    return step;
  }

  const std::vector<world::Trace>& traces_;
  Unsent unsent_;
  std::vector<std::size_t> next_;
  bool has_ended_ = false;                       // a trace that ends early is used up
  std::map<std::uint32_t, std::uint64_t> sent_;  // payloads sent so far, by process; a file may name any process
  // Traces by the tick of their next step. A blocked one delivers a message that has not been sent yet.
  std::set<std::pair<std::uint64_t, std::size_t>> ready_;
  std::set<std::pair<std::uint64_t, std::size_t>> blocked_;
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::size_t>> awaited_;  // sender, sequence, blocked trace
};

}  // namespace

TraceFile::TraceFile(const std::string& path, const world::Trace& header, std::uint64_t durable_line,
                     std::uint64_t most_bytes)
    : path_(path), file_(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)), most_bytes_(most_bytes) {
  if (!file_.is_open()) throw EnvironmentError(path + ": cannot write the trace; check that its folder exists");
  ended_ = (mode_of(file_) & kEnded) != 0;
  const std::string text = whole_lines(path, file_);
  if (!text.empty()) {
    continue_from(text, durable_line);
  } else if (!file_.truncate(0) || !write(support::write_json(world::header_to_json(header)) + '\n')) {
    throw EnvironmentError(path + ": cannot write the trace; check that the disk has room");
  }
  if (size_ >= most_bytes_) end();
}

TraceFile TraceFile::recover(const std::string& path, const world::Trace& header, std::uint64_t durable_line,
                             std::uint64_t most_bytes) {
  try {
    TraceFile trace(path, header, durable_line, most_bytes);
    const bool lost_its_tail = !trace.ended_ && trace.lines_ > 0 && trace.lines_ < durable_line;
    if (!lost_its_tail) return trace;
  } catch (const InputError& damage) {
    cut_before(path, damage);
  }
  TraceFile beginning(path, header, durable_line, most_bytes);
  beginning.end();
  beginning.failed_ = true;
  return beginning;
}

void TraceFile::continue_from(const std::string& text, std::uint64_t durable_line) {
  std::istringstream whole(text);
  if (const world::Trace parsed = world::parse_trace(whole, path_); parsed.failure) {  // throws if it is no trace
    lines_ = parsed.steps.size();
    return end();
  }
  std::istringstream lines(text);
  std::string line;
  std::getline(lines, line);
  size_ = line.size() + 1;
  bool is_cut = false;
  std::uint64_t held = 0;
  std::vector<nlohmann::json> kept;  // from behind the cut: releases of earlier steps, and the crash
  while (std::getline(lines, line)) {
    if (line.empty()) {  // parse_trace passes over these too
      size_ += is_cut ? 0 : 1;
      continue;
    }
    nlohmann::json step = nlohmann::json::parse(line);
    const bool is_release = step.at("kind") == world::kRelease;
    if (is_release) {  // it names steps that are cut off if the log is older than the trace
      step["steps"] = std::min(held, step.at("steps").get<std::uint64_t>());
      held -= step["steps"].get<std::uint64_t>();
    }
    const auto persists = step.find(kPersists);
    is_cut = is_cut || (lines_ >= durable_line && persists != step.end() && *persists == true);
    if (is_cut) {
      if (is_release || is_crash(step)) kept.push_back(step);
      continue;
    }
    size_ += line.size() + 1;
    if (is_release) continue;
    ++lines_;
    if (step.at("kind") == world::name_of(world::EventKind::kRestart)) held = 0;
    if (step.value(world::kHeld, false)) ++held;
    if (const auto sends = step.find("sends"); sends != step.end()) payloads_ += sends->size();
    payloads_ += step.value("sent", std::uint64_t{0});
  }
  if (!file_.truncate(size_)) throw EnvironmentError(path_ + ": cannot cut off steps that did not happen");
  for (const nlohmann::json& later : kept)
    if (lines_ > 0 && !ended_ && !is_crash(last_line(file_).first) && append_line(later) && is_crash(later)) ++lines_;
}

void TraceFile::append_crash(world::TraceStep crash) {
  const auto dated = crash_after(last_line(file_).first, ProcessId{crash.process}, 0);
  if (!dated) return;
  crash.tick = dated->tick;
  (void)append(crash, false);
}

void TraceFile::append_stop(ProcessId process, std::uint64_t tick) {
  std::optional<world::TraceStep> crash = crash_after(last_line(file_).first, process, tick);
  if (!crash || ended_) return;
  crash->is_stop = true;
  append(*crash, false);
}

std::uint64_t TraceFile::append(const world::TraceStep& step, bool persists, bool is_held) {
  nlohmann::json line = world::step_to_json(step);
  if (persists) line[kPersists] = true;
  if (is_held) line[world::kHeld] = true;
  return append_line(line) ? ++lines_ : lines_;
}

void TraceFile::append_release(ProcessId process, std::uint64_t tick, std::uint64_t steps) {
  if (!ended_) append_line({{"kind", world::kRelease}, {"process", process.value}, {"tick", tick}, {"steps", steps}});
}

bool shows_durable_step(const std::string& path) {
  std::ifstream in(path);
  for (std::string line; std::getline(in, line);) {
    const nlohmann::json step = nlohmann::json::parse(line, nullptr, false);
    if (step.is_object() && step.value("kind", nlohmann::json()) == std::string(world::kRelease)) return true;
  }
  return false;
}

void TraceFile::append_failure(const world::FailedStep& failed) {
  if (!ended_) append_line({{"kind", world::kFailure}, {world::kFailure, world::failure_to_json(failed)}});
  ended_ = true;
}

bool TraceFile::append_line(const nlohmann::json& line) {
  const bool is_written = write(support::write_json(line) + '\n');
  failed_ = failed_ || !is_written;
  if (!is_written || size_ >= most_bytes_) end();
  return is_written;
}

// Half a line stays in no file.
bool TraceFile::write(const std::string& line) {
  if (!file_.write_at(size_, as_bytes(line))) {
    static_cast<void>(file_.truncate(size_));
    return false;
  }
  size_ += line.size();
  return true;
}

void TraceFile::end() {
  ended_ = true;
  set_ended(file_);
}

void record_crash(const std::string& path, ProcessId process, std::uint64_t tick) {
  const File file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
  if (!file.is_open() || (mode_of(file) & kEnded) != 0) return;
  const auto [last, end] = last_line(file);
  const std::optional<world::TraceStep> crash = crash_after(last, process, tick);
  if (!crash || !file.truncate(end)) return;
  // Readers pass over half a line, should the disk be full.
  static_cast<void>(file.write_at(end, as_bytes(support::write_json(world::step_to_json(*crash)) + '\n')));
}

bool has_ended(const std::string& path) {
  return (mode_of(File(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC))) & kEnded) != 0;
}

void mark_as_ended(const std::string& path) {
  set_ended(File(::open(path.c_str(), O_RDONLY | O_CLOEXEC)));
}

MergedTrace merge_traces(const std::vector<world::Trace>& traces, Unsent unsent) {
  MergedTrace merged = Merger(traces, unsent).run();
  auto& steps = merged.trace.steps;
  std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
  for (const world::TraceStep& step : steps) first = std::min(first, step.tick);
  for (world::TraceStep& step : steps) step.tick -= first;
  if (traces.empty()) return merged;
  const world::Trace& header = traces.front();
  merged.trace.protocol = header.protocol;
  merged.trace.engine = header.engine;
  merged.trace.seed = header.seed;
  merged.trace.experiment = header.experiment;
  merged.trace.faulty = header.faulty;
  merged.trace.dates_crashes = std::ranges::any_of(traces, &world::Trace::dates_crashes);
  return merged;
}

}  // namespace parley::tcp
