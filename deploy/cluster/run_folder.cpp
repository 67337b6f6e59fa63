#include "deploy/cluster/run_folder.hpp"

#include <fmt/format.h>
#include <fstream>
#include <sstream>

#include "experiment/kept_files.hpp"
#include "modules/module.hpp"
#include "support/json_text.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::deploy {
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

}  // namespace

std::filesystem::path RunFolder::trace_path(std::uint32_t id) const {
  return path / fmt::format("node-{}.trace.jsonl", id);
}

std::vector<world::Trace> RunFolder::traces(const Experiment& experiment) const {
  std::vector<world::Trace> all;
  for (std::uint32_t id = 0; id < processes; ++id) {
    std::istringstream lines(read_complete_lines(trace_path(id)));
    if (lines.view().empty()) continue;
    const bool is_full = lines.view().size() >= experiment.deploy.trace_mib << 20;
    if (is_full) tcp::mark_as_ended(trace_path(id));  // for `replay`: a copy from another host has lost its mark
    all.push_back(world::parse_trace(lines, trace_path(id).string()));
    all.back().ends_early = is_full || tcp::has_ended(trace_path(id));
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
    const bool has_ended = tcp::has_ended(trace_path(id));
    experiment::write_atomically(trace_path(id), text.replace(0, end, support::write_json(header)), false);
    if (has_ended) tcp::mark_as_ended(trace_path(id));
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
  verbs::count_forgetful(verbs::find_protocol(experiment), merged.trace,
                         experiment.file);  // a final kill comes after those
  record_final_kills(kills, experiment, merged.trace);
  std::vector<std::uint32_t>& faulty = merged.trace.faulty;
  const bool sees_restarted = modules::loaded_module(experiment.protocol).table->facts.sees_restarted;
  experiment.faults.churned.for_each([&](ProcessId id) {  // a node knows nothing of churn
    if (!sees_restarted && std::ranges::count(faulty, id.value) == 0) faulty.push_back(id.value);
  });
  return merged;
}

}  // namespace parley::deploy
