#include "deploy/cluster/run_folder.hpp"

#include <fmt/format.h>
#include <fstream>
#include <sstream>

#include "experiment/engines/read_traces.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "support/json_text.hpp"

namespace parley::cli {
namespace {

std::string read_complete_lines(const std::filesystem::path& path) {
  const std::ifstream in(path, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  std::string lines = text.str();
  const std::size_t end = lines.rfind('\n');
  lines.resize(end == std::string::npos ? 0 : end + 1);
  return lines;
}

void mark_as_ended(const std::filesystem::path& trace) {
  std::error_code no_such_bit;  // on some file systems
  std::filesystem::permissions(trace, std::filesystem::perms::sticky_bit, std::filesystem::perm_options::add,
                               no_such_bit);
}

}  // namespace

std::filesystem::path RunFolder::trace_path(std::uint32_t id) const {
  return path / fmt::format("node-{}.trace.jsonl", id);
}

std::vector<world::Trace> RunFolder::traces() const {
  std::vector<world::Trace> all;
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::istringstream lines(read_complete_lines(trace_path(id)));
    if (!lines.view().empty()) all.push_back(world::parse_trace(lines, trace_path(id).string()));
  }
  return all;
}

void RunFolder::record_faults(const world::Trace& merged) const {
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::string text = read_complete_lines(trace_path(id));
    const std::size_t end = text.find('\n');
    nlohmann::json header = nlohmann::json::parse(text.substr(0, end), nullptr, false);
    if (!header.is_object()) continue;
    header.update({{"experiment", merged.experiment}, {"faulty", merged.faulty}});
    header["dates_crashes"] = merged.dates_crashes;
    const bool has_ended = has_ended_early(trace_path(id));
    write_atomically(trace_path(id), text.replace(0, end, faults::write_json(header)), false);
    if (has_ended) mark_as_ended(trace_path(id));
  }
}

void RunFolder::cut_at_first_end(const Experiment& experiment, tcp::MergedTrace& merged) const {
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::error_code none;  // not begun
    const std::uintmax_t size = std::filesystem::file_size(trace_path(id), none);
    if (none || (size < experiment.deploy.trace_mib << 20 && !has_ended_early(trace_path(id)))) continue;
    mark_as_ended(trace_path(id));
    merged.unsent += cut_after_last_step(id, merged.trace);
  }
}

std::uint64_t RunFolder::trace_bytes() const {
  std::uint64_t bytes = 0;
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::error_code none;  // not begun
    const std::uintmax_t size = std::filesystem::file_size(trace_path(id), none);
    if (!none) bytes += size;
  }
  return bytes;
}

tcp::MergedTrace merge_run(const std::vector<world::Trace>& traces, const Experiment& experiment, std::uint64_t seed,
                           const FinalKills& kills) {
  tcp::MergedTrace merged = tcp::merge_traces(traces, tcp::Unsent::kEnd);
  merged.trace.protocol = experiment.protocol;
  merged.trace.engine = "node";
  merged.trace.seed = seed;
  merged.trace.experiment = experiment.document;
  merged.trace.dates_crashes = true;
  record_final_kills(kills, experiment, merged.trace);
  std::vector<std::uint32_t>& faulty = merged.trace.faulty;
  experiment.faults.churned.for_each([&](ProcessId id) {  // a node knows nothing of churn
    if (!find_protocol(experiment).has_durable && std::ranges::count(faulty, id.value) == 0) faulty.push_back(id.value);
  });
  count_forgetful(find_protocol(experiment), merged.trace);
  return merged;
}

}  // namespace parley::cli
