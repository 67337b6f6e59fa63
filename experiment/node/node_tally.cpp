#include "experiment/node/node_tally.hpp"

#include <algorithm>
#include <fcntl.h>
#include <fmt/format.h>
#include <fstream>
#include <sstream>

#include <nlohmann/json.hpp>

#include "support/error.hpp"

namespace parley::cli {
namespace {

constexpr std::size_t kCountersWidth = 1024;

std::filesystem::path tally_path(const std::filesystem::path& folder, std::uint32_t id) {
  return folder / fmt::format("node-{}.tally", id);
}

}  // namespace

TallyFile::TallyFile(const std::filesystem::path& folder, std::uint32_t id)
    : file_(::open(tally_path(folder, id).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)),
      counters_at_(file_.size().value_or(0)),
      end_(counters_at_ + kCountersWidth) {
  if (!file_.is_open()) throw EnvironmentError("cannot write " + tally_path(folder, id).string());
}

void TallyFile::add(const TimedMark& timed) {
  marks_ +=
      fmt::format("{} {} {} {}\n", timed.micros, timed.process.value, timed.mark.id, static_cast<int>(timed.mark.kind));
}

void TallyFile::write(const nlohmann::json& counters) {
  // The life before may have ended within a line.
  std::string line = fmt::format("\n{:<{}}\n", counters.dump(), kCountersWidth - 2);
  if (line != counters_ && file_.write_at(counters_at_, as_bytes(line))) counters_ = std::move(line);
  if (!marks_.empty() && file_.write_at(end_, as_bytes(marks_))) end_ += std::exchange(marks_, {}).size();
}

ClusterTally read_tallies(const std::filesystem::path& folder, std::uint32_t processes) {
  ClusterTally all;
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::ifstream in(tally_path(folder, id));
    for (std::string line; std::getline(in, line);) {
      TimedMark timed;
      if (int kind = 0; std::istringstream(line) >> timed.micros >> timed.process.value >> timed.mark.id >> kind) {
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

}  // namespace parley::cli
