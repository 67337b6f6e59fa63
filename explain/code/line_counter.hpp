// Tells which lines and branches of a protocol's own source each step runs, from a copy of its instrumented build.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <vector>

#include "checker/campaign/probe/flow.hpp"
#include "checker/campaign/probe/reported_code.hpp"
#include "explain/code_report.hpp"
#include "protocols/core/erased.hpp"

namespace parley::explain {

// A line, or one outcome of a test on it.
struct Site {
  std::size_t function = 0;
  std::uint32_t line = 0;
};
using SiteIds = std::vector<std::uint32_t>;

// Not thread-safe. Values that its handlers make point into it, and buffers keep such values, so never destroy one.
class LineCounter {
 public:
  // Throws EnvironmentError.
  LineCounter(const std::filesystem::path& probe, const ProtocolTable& table);
  explicit LineCounter(const faults::ReportedCode& reported);
  LineCounter(const LineCounter&) = delete;
  LineCounter& operator=(const LineCounter&) = delete;

  const ProtocolTable& table() const { return table_; }
  const std::vector<SourceFunction>& functions() const { return functions_; }
  const std::vector<Site>& sites() const { return sites_; }

  // Those that ran since the last call; some may repeat.
  SiteIds drain();
  // Before drain(): the lines of calls that did not return. After a signal, the innermost may be wrong.
  SiteIds unfinished();

 private:
  struct Compiled {
    faults::FlowGraph graph;
    faults::FlowSolver flow;
    std::span<std::int64_t> counters;
    std::vector<std::uint32_t> arcs = {};  // the ordinary ones
    std::vector<SiteIds> of_block = {};
    std::vector<SiteIds> of_arc = {};
  };

  std::optional<std::uint32_t> site_of(const faults::SourceLine& line);
  void add_sites(Compiled& compiled);

  ProtocolTable table_;
  std::filesystem::path folder_;
  std::set<std::string> read_files_;
  std::vector<SourceFunction> functions_;
  std::vector<Site> sites_;
  std::map<faults::SourceLine, std::uint32_t> line_sites_;
  std::vector<Compiled> compiled_;
  const faults::ReportedCode* reported_ = nullptr;
  std::multimap<std::uint32_t, std::uint32_t> reported_sites_;
};

}  // namespace parley::explain
