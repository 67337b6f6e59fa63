#include "deploy/node/node_tally.hpp"

#include <algorithm>
#include <charconv>
#include <fcntl.h>
#include <fmt/format.h>
#include <fstream>
#include <sstream>

#include <nlohmann/json.hpp>

#include "support/check.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::deploy {
namespace {

constexpr std::size_t kCountersWidth = 1024;  // fixed, so that the line can be rewritten in place
constexpr std::size_t kDigestDigits = 8;

std::filesystem::path tally_path(const std::filesystem::path& folder, std::uint32_t id) {
  return folder / fmt::format("node-{}.tally", id);
}

// A crash may have cut any of these lines short.
void read_lettered_line(const std::string& line, ClusterTally& all) try {
  std::istringstream words(line.substr(1));
  if (line.front() == 'f') {
    if (auto failure = world::parse_trace(words, "a tally").failure) all.failures.push_back(*std::move(failure));
  } else if (line.front() == 'r') {
    if (TimedRequest ended; words >> ended.number >> ended.micros >> ended.has_failed) all.requests.push_back(ended);
  } else if (line.front() == 's') {
    faults::ActsByStrategy::key_type strategy;
    faults::Acts acts;
    if (words >> strategy.first >> strategy.second >> acts.altered >> acts.withheld >> acts.added >> acts.other)
      all.acts[strategy].add(acts);
  } else {
    AppliedEntries& entries = all.applied.emplace_back();
    std::string digits;
    words >> entries.server.value >> entries.first_index >> digits;
    for (std::size_t at = 0; at + kDigestDigits <= digits.size(); at += kDigestDigits)
      std::from_chars(digits.data() + at, digits.data() + at + kDigestDigits, entries.digests.emplace_back(), 16);
  }
} catch (const InputError&) {
  return;
}

}  // namespace

TallyFile::TallyFile(const std::filesystem::path& folder, std::uint32_t id)
    : file_(::open(tally_path(folder, id).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)),
      counters_at_(file_.size().value_or(0)),
      end_(counters_at_ + kCountersWidth) {
  if (!file_.is_open()) throw EnvironmentError("cannot write " + tally_path(folder, id).string());
}

void TallyFile::add_line(const std::string& line) {
  marks_ += line + '\n';
  next_applied_.reset();
}

void TallyFile::add(const TimedMark& timed) {
  add_line(
      fmt::format("{} {} {} {}", timed.micros, timed.process.value, timed.mark.id, static_cast<int>(timed.mark.kind)));
}

void TallyFile::add(const TimedRequest& ended) {
  add_line(fmt::format("r {} {} {:d}", ended.number, ended.micros, ended.has_failed));
}

void TallyFile::add(const faults::ActsByStrategy& acts) {
  for (const auto& [strategy, one] : acts)
    if (!one.is_empty())
      add_line(fmt::format("s {} {} {} {} {} {}", strategy.first, strategy.second, one.altered, one.withheld, one.added,
                           one.other));
}

void TallyFile::add(const world::FailedStep& failed) {
  world::Trace header;
  header.failure = failed;
  add_line("f " + support::write_json(world::header_to_json(header)));
}

void TallyFile::add_applied(ProcessId server, std::uint64_t index, std::uint32_t digest) {
  if (next_applied_ != std::pair(server, index)) add_line(fmt::format("a {} {} ", server.value, index));
  marks_.pop_back();
  fmt::format_to(std::back_inserter(marks_), "{:08x}\n", digest);
  next_applied_.emplace(server, index + 1);
}

void TallyFile::write(const nlohmann::json& counters) {
  // The life before may have ended within a line.
  std::string line = fmt::format("\n{:<{}}\n", counters.dump(), kCountersWidth - 2);
  check(line.size() == kCountersWidth, "the counters fit their line");
  if (line != counters_ && file_.write_at(counters_at_, as_bytes(line))) counters_ = std::move(line);
  if (!marks_.empty() && file_.write_at(end_, as_bytes(marks_))) end_ += std::exchange(marks_, {}).size();
  next_applied_.reset();
}

ClusterTally read_tallies(const std::filesystem::path& folder, std::uint32_t processes) {
  ClusterTally all;
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::ifstream in(tally_path(folder, id));
    for (std::string line; std::getline(in, line);) {
      TimedMark timed;
      if (line.starts_with("a ") || line.starts_with("s ") || line.starts_with("f ") || line.starts_with("r ")) {
        read_lettered_line(line, all);
      } else if (int kind = 0;
                 std::istringstream(line) >> timed.micros >> timed.process.value >> timed.mark.id >> kind) {
        timed.mark.kind = static_cast<problems::OperationMark::Kind>(kind);
        if (timed.process.value < processes) all.marks.push_back(timed);
      } else if (const auto counters = nlohmann::json::parse(line, nullptr, false); counters.is_object()) {
        for (const auto& [name, value] : counters.items()) all.counters[name] += value.get<double>();
      }
    }
  }
  std::ranges::stable_sort(all.marks, {}, &TimedMark::micros);
  return all;
}

}  // namespace parley::deploy
