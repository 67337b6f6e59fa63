#include "net/tcp/trace_file.hpp"

#include <algorithm>
#include <fcntl.h>
#include <limits>
#include <map>
#include <sstream>
#include <sys/stat.h>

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

// The whole lines of a file whose last line may be torn.
std::string whole_lines(const std::string& path, const File& file) {
  Bytes bytes(file.size().value_or(0));
  if (file.read_at(0, bytes) != bytes.size()) throw EnvironmentError(path + ": cannot read the trace");
  std::string text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  text.resize(text.rfind('\n') + 1);  // npos + 1 is 0
  return text;
}

// Next steps of several traces, consumed in causal order.
class Merger {
 public:
  Merger(const std::vector<world::Trace>& traces, Unsent unsent)
      : traces_(traces), unsent_(unsent), next_(traces.size(), 0) {}

  MergedTrace run() {
    MergedTrace merged;
    for (;;) {
      std::size_t chosen = earliest(true);
      if (chosen == traces_.size()) {
        if (unsent_ == Unsent::kEnd) merged.unsent = left();
        chosen = unsent_ == Unsent::kEnd ? traces_.size() : earliest(false);
        if (chosen == traces_.size()) return merged;
        ++merged.unsent;
      }
      const world::TraceStep& step = traces_[chosen].steps[next_[chosen]++];
      for (const world::TraceSend& send : step.sends) sent_[step.process] = std::uint64_t{send.sequence} + 1;
      if (step.sent > 0) sent_[step.process] += step.sent;
      merged.trace.steps.push_back(step);
    }
  }

 private:
  std::uint64_t left() const {
    std::uint64_t steps = 0;
    for (std::size_t i = 0; i < traces_.size(); ++i) steps += traces_[i].steps.size() - next_[i];
    return steps;
  }

  bool possible(const world::TraceStep& step) const {
    if (step.kind != world::EventKind::kDeliver) return true;
    const auto found = sent_.find(step.from);
    return found != sent_.end() && found->second > step.sequence;
  }

  // traces_.size() if there is none.
  std::size_t earliest(bool only_possible) const {
    std::size_t best = traces_.size();
    std::uint64_t tick = std::numeric_limits<std::uint64_t>::max();
    for (std::size_t i = 0; i < traces_.size(); ++i) {
      if (next_[i] == traces_[i].steps.size()) continue;
      const world::TraceStep& step = traces_[i].steps[next_[i]];
      if (only_possible && !possible(step)) continue;
      if (best != traces_.size() && step.tick >= tick) continue;
      best = i;
      tick = step.tick;
    }
    return best;
  }

  const std::vector<world::Trace>& traces_;
  Unsent unsent_;
  std::vector<std::size_t> next_;
  std::map<std::uint32_t, std::uint64_t> sent_;  // payloads sent so far, by process; a file may name any process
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
  } else if (!file_.truncate(0) || !write(faults::write_json(world::header_to_json(header)) + '\n')) {
    throw EnvironmentError(path + ": cannot write the trace; check that the disk has room");
  }
  if (size_ >= most_bytes_) end();
}

void TraceFile::continue_from(const std::string& text, std::uint64_t durable_line) {
  std::istringstream whole(text);
  (void)world::parse_trace(whole, path_);  // throws if it is no trace
  std::istringstream lines(text);
  std::string line;
  std::getline(lines, line);
  size_ = line.size() + 1;
  while (std::getline(lines, line)) {
    if (line.empty()) {  // parse_trace passes over these too
      ++size_;
      continue;
    }
    const nlohmann::json step = nlohmann::json::parse(line);
    const auto persists = step.find(kPersists);
    if (lines_ >= durable_line && persists != step.end() && *persists == true) break;
    ++lines_;
    size_ += line.size() + 1;
    if (const auto sends = step.find("sends"); sends != step.end()) payloads_ += sends->size();
    payloads_ += step.value("sent", std::uint64_t{0});
  }
  if (!file_.truncate(size_)) throw EnvironmentError(path_ + ": cannot cut off steps that did not happen");
}

std::uint64_t TraceFile::append(const world::TraceStep& step, bool persists) {
  nlohmann::json line = world::step_to_json(step);
  if (persists) line[kPersists] = true;
  if (!write(faults::write_json(line) + '\n')) {
    failed_ = true;
    end();
    return lines_;
  }
  if (size_ >= most_bytes_) end();
  return ++lines_;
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
  if (const mode_t mode = mode_of(file_); mode != 0) static_cast<void>(::fchmod(file_.descriptor(), mode | kEnded));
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
  return merged;
}

}  // namespace parley::tcp
