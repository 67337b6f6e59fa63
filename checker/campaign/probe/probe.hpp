// Code coverage of a protocol's handlers, run by run. The counters are global variables of the probe (export.hpp), so
// each thread loads a copy of its own.
#pragma once

#include <cstdint>
#include <filesystem>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "checker/campaign/probe/export.hpp"
#include "checker/campaign/probe/flow.hpp"
#include "checker/campaign/probe/reported_code.hpp"
#include "protocols/core/erased.hpp"

namespace parley::faults {

class ProbeCopy {
 public:
  // The protocol's table, with this copy's handlers.
  const ProtocolTable& table() const { return table_; }

  // Tells how often each branch was taken since the last call, unless never.
  void drain(FunctionRef<void(std::uint32_t branch, std::uint64_t times)> tell);
  // Forgets the branches taken since then.
  void clear();
  // The first comparisons that this copy's handlers make meanwhile. REQUIRES: they are compiled, not reported.
  std::vector<Operands> operands_during(FunctionRef<void()> work);

 private:
  friend class Probe;

  struct Function {
    std::uint32_t id = 0;
    FlowSolver flow;
    std::uint32_t first_branch = 0;
    std::vector<std::uint32_t> arcs = {};  // that are branches of the protocol's own code
    std::span<std::int64_t> counters = {};
  };

  ProtocolTable table_;
  std::vector<Function> functions_;
  const ReportedCode* reported_ = nullptr;
  OperandLog* log_ = nullptr;
  std::vector<Operands> operands_;
};

// Thread-safe. Copies stay loaded, as modules do.
class Probe {
 public:
  // Reads `file` and FILE.gcno. Throws EnvironmentError.
  Probe(const std::filesystem::path& file, const ProtocolTable& table);
  // `reported` must outlive this object.
  explicit Probe(const ReportedCode& reported);

  // A copy with zeroed counters, for as long as the result is kept.
  std::shared_ptr<ProbeCopy> lease();

  // Each line of the handlers, with the branches that lead to it.
  const std::map<SourceLine, std::vector<std::uint32_t>>& lines() const { return lines_; }
  // The strings that stand in the source of compiled handlers.
  const std::vector<std::string>& words() const { return words_; }
  const std::filesystem::path& file() const { return file_; }
  const ReportedCode* reported() const { return reported_; }

 private:
  void add_copy();
  void add_function(const FlowGraph& graph);

  std::filesystem::path file_;
  const ProtocolTable& table_;
  std::vector<ProbeCopy::Function> functions_;
  std::uint32_t branches_ = 0;
  std::map<SourceLine, std::vector<std::uint32_t>> lines_;
  std::vector<std::string> words_;
  std::mutex mutex_;
  std::list<ProbeCopy> copies_;
  std::vector<ProbeCopy*> idle_;
  const ReportedCode* reported_ = nullptr;
};

}  // namespace parley::faults
