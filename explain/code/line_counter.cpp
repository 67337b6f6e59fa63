#include "explain/code/line_counter.hpp"

#include <algorithm>
#include <fstream>

#include "checker/campaign/probe/counted_copy.hpp"
#include "explain/code/source_functions.hpp"
#include "modules/installation.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::explain {

LineCounter::LineCounter(const std::filesystem::path& probe, const ProtocolTable& table) : table_(table) {
  faults::CountedCopy copy = faults::load_counted_copy(probe, table_);
  // That of a user's protocol is absolute.
  folder_ = modules::installation().includes.front() / faults::source_folder_of(probe, copy.folder);
  const auto graphs = faults::parse_all_notes(support::read_file(probe.string() + ".gcno"), copy.folder);
  if (!graphs) throw EnvironmentError("cannot read the coverage notes of " + probe.string());
  for (const faults::FlowGraph& graph : *graphs) {
    if (std::ranges::all_of(graph.lines, [](const auto& lines) { return lines.empty(); })) continue;
    Compiled compiled{graph, faults::FlowSolver(graph), copy.counters[graph.function], faults::ordinary_arcs(graph)};
    if (compiled.counters.size() != compiled.flow.counters()) continue;
    add_sites(compiled);
    compiled_.push_back(std::move(compiled));
  }
  if (sites_.empty()) throw EnvironmentError("the handlers' source is not in " + folder_.string());
}

LineCounter::LineCounter(const faults::ReportedCode& reported) : table_(reported.table), reported_(&reported) {
  for (const faults::ReportedFunction& given : reported.functions) {
    SourceFunction function{given.file, given.name, given.first};
    std::ifstream file(reported.folder / given.file);
    std::string text;
    for (std::uint32_t line = 1; line <= given.last; ++line) {
      if (!std::getline(file, text)) throw EnvironmentError("cannot read the source of " + given.name);
      for (std::size_t tab = text.find('\t'); tab != std::string::npos; tab = text.find('\t'))
        text.replace(tab, 1, "  ");
      if (line >= given.first) function.lines.push_back(text.substr(0, text.find('\r')));
    }
    for (const auto& [site, line] : given.sites) {
      reported_sites_.emplace(site, static_cast<std::uint32_t>(sites_.size()));
      sites_.push_back({functions_.size(), line});
    }
    functions_.push_back(std::move(function));
  }
}

std::optional<std::uint32_t> LineCounter::site_of(const faults::SourceLine& line) {
  if (read_files_.insert(line.file).second && std::filesystem::is_regular_file(folder_ / line.file))
    for (SourceFunction& function : functions_in(line.file, support::read_file(folder_ / line.file)))
      functions_.push_back(std::move(function));
  const auto around = std::ranges::find_if(functions_, [&](const SourceFunction& function) {
    return function.first <= line.line && line.line - function.first < function.lines.size() &&
           function.file == line.file;
  });
  if (around == functions_.end()) return std::nullopt;
  const auto [known, is_new] = line_sites_.try_emplace(line, static_cast<std::uint32_t>(sites_.size()));
  if (is_new) sites_.push_back({static_cast<std::size_t>(around - functions_.begin()), line.line});
  return known->second;
}

void LineCounter::add_sites(Compiled& compiled) {
  const faults::FlowGraph& graph = compiled.graph;
  for (const std::vector<faults::SourceLine>& lines : graph.lines) {
    SiteIds& sites = compiled.of_block.emplace_back();
    for (const faults::SourceLine& line : lines)
      if (const std::optional<std::uint32_t> site = site_of(line)) sites.push_back(*site);
  }
  std::vector<std::uint32_t> leaving(graph.lines.size());
  for (const std::uint32_t arc : compiled.arcs) ++leaving[graph.arcs[arc].from];
  compiled.of_arc.resize(graph.arcs.size());
  for (const std::uint32_t index : compiled.arcs) {
    const faults::FlowArc& arc = graph.arcs[index];
    compiled.of_arc[index] = compiled.of_block[arc.to];
    if (leaving[arc.from] < 2 || compiled.of_block[arc.from].empty()) continue;
    const Site test = sites_[compiled.of_block[arc.from].back()];
    compiled.of_arc[index].push_back(static_cast<std::uint32_t>(sites_.size()));
    sites_.push_back(test);
  }
}

SiteIds LineCounter::drain() {
  SiteIds ran;
  if (reported_ != nullptr)
    reported_->drain([&](std::uint32_t site, std::uint64_t) {
      for (auto [line, end] = reported_sites_.equal_range(site); line != end; ++line) ran.push_back(line->second);
    });
  for (Compiled& compiled : compiled_) {
    if (std::ranges::all_of(compiled.counters, [](std::int64_t count) { return count == 0; })) continue;
    const std::span<const std::int64_t> counts = compiled.flow.solve(compiled.counters);
    for (const std::uint32_t arc : compiled.arcs)
      if (counts[arc] > 0) ran.insert(ran.end(), compiled.of_arc[arc].begin(), compiled.of_arc[arc].end());
    std::ranges::fill(compiled.counters, 0);
  }
  return ran;
}

// Such a call ends a block that was entered more often than it was left.
SiteIds LineCounter::unfinished() {
  SiteIds stopped;
  for (Compiled& compiled : compiled_) {
    const std::span<const std::int64_t> counts = compiled.flow.solve(compiled.counters);
    std::vector<std::int64_t> surplus(compiled.of_block.size());
    std::vector<SiteIds> latest = compiled.of_block;  // inlined library code has the lines that lead to it
    for (const std::uint32_t index : compiled.arcs) {
      const faults::FlowArc& arc = compiled.graph.arcs[index];
      surplus[arc.from] -= counts[index];
      surplus[arc.to] += counts[index];
      if (counts[index] > 0 && latest[arc.to].empty()) latest[arc.to] = latest[arc.from];
    }
    for (std::size_t block = 2; block < surplus.size(); ++block)
      if (surplus[block] > 0 && !latest[block].empty()) stopped.push_back(latest[block].back());
  }
  return stopped;
}

}  // namespace parley::explain
