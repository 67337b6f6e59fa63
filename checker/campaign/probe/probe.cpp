#include "checker/campaign/probe/probe.hpp"

#include <dlfcn.h>
#include <sys/mman.h>
#include <unistd.h>

#include "checker/campaign/probe/counted_copy.hpp"
#include "checker/campaign/probe/source_words.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::faults {
namespace {

// The layout of GCC's gcov_fn_info, with the arc counters as its only kind.
struct CountedFunction {
  const void* owner;
  std::uint32_t id;
  std::array<std::uint32_t, 2> checksums;
  alignas(void*) std::uint32_t count;
  std::int64_t* values;
};

// The start of gcov_info. It goes on with null pointers, as many as that GCC has other kinds of counters, then with the
// number of functions and their list.
struct CountedObject {
  std::uint32_t version;
  const void* next;
  std::array<std::uint32_t, 2> checksums;
  const char* file;
  const void* merge_arcs;
};

std::map<std::uint32_t, std::span<std::int64_t>> counters_of(const void* object) {
  const auto* word = reinterpret_cast<const void* const*>(static_cast<const CountedObject*>(object) + 1);
  while (*word == nullptr) ++word;
  std::uint32_t count = 0;
  std::memcpy(&count, word, sizeof count);
  std::map<std::uint32_t, std::span<std::int64_t>> counters;
  for (const CountedFunction* function : std::span(static_cast<const CountedFunction* const*>(word[1]), count))
    if (function != nullptr && function->owner == object) counters[function->id] = {function->values, function->count};
  return counters;
}

// The loader shares a file that it knows by inode or by name, so the descriptor stays open and its name taken.
const ProbeExport& load_private_copy(const std::filesystem::path& file) {
  const std::string bytes = support::read_file(file);
  const int descriptor = memfd_create("parley-probe", MFD_CLOEXEC);
  const bool is_copied = descriptor >= 0 && write(descriptor, bytes.data(), bytes.size()) == std::ssize(bytes);
  const std::string path = "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(descriptor);
  void* handle = is_copied ? dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL) : nullptr;
  const void* exported = handle == nullptr ? nullptr : dlsym(handle, "parley_probe");
  if (exported == nullptr) throw EnvironmentError("cannot load a copy of " + file.string());
  return *static_cast<const ProbeExport*>(exported);
}

}  // namespace

CountedCopy load_counted_copy(const std::filesystem::path& file, ProtocolTable& table) {
  const ProbeExport& exported = load_private_copy(file);
  exported.add_handlers(table);
  for (reflect::ValueOps& ops : table.values) ops.protocol = &table;
  return {exported.folder, counters_of(*exported.counters), exported.operands};
}

std::filesystem::path source_folder_of(const std::filesystem::path& file, const char* compiled_in) {
  const std::string record = file.string() + kSourceFolderSuffix;
  return std::filesystem::exists(record) ? support::read_file(record) : compiled_in;
}

void ProbeCopy::drain(FunctionRef<void(std::uint32_t, std::uint64_t)> tell) {
  if (reported_ != nullptr) reported_->drain(tell);
  for (Function& function : functions_) {
    if (std::ranges::all_of(function.counters, [](std::int64_t count) { return count == 0; })) continue;
    const std::span<const std::int64_t> counts = function.flow.solve(function.counters);
    for (std::uint32_t index = 0; index < function.arcs.size(); ++index)
      if (const std::int64_t times = counts[function.arcs[index]]; times > 0)
        tell(function.first_branch + index, static_cast<std::uint64_t>(times));
    std::ranges::fill(function.counters, 0);
  }
}

void ProbeCopy::clear() {
  if (reported_ != nullptr) reported_->drain([](std::uint32_t, std::uint64_t) {});
  for (Function& function : functions_) std::ranges::fill(function.counters, 0);
}

std::vector<Operands> ProbeCopy::operands_during(FunctionRef<void()> work) {
  constexpr std::size_t kMostOperands = 4096;
  operands_.resize(kMostOperands);
  *log_ = {operands_.data(), operands_.data() + operands_.size()};
  work();
  return {operands_.data(), std::exchange(*log_, {}).next};
}

Probe::Probe(const std::filesystem::path& file, const ProtocolTable& table) : file_(file), table_(table) {
  const std::string notes = file.string() + ".gcno";
  const char* compiled_in = load_private_copy(file).folder;
  const std::filesystem::path folder = source_folder_of(file, compiled_in);
  const auto graphs = parse_notes(support::read_file(notes), compiled_in);
  if (!graphs) throw EnvironmentError(notes + " holds no coverage notes of GCC");
  for (const FlowGraph& graph : *graphs) add_function(graph);
  if (folder.is_absolute()) words_ = words_in_source(folder, lines_);  // that of a built-in protocol is relative
  add_copy();
}

Probe::Probe(const ReportedCode& reported) : file_(reported.folder), table_(reported.table), reported_(&reported) {
  for (const ReportedFunction& function : reported.functions)
    for (const auto& [site, line] : function.sites) lines_[{function.file, line}].push_back(site);
}

// Arcs along straight code all have one count, so they share the branch that leads to them.
void Probe::add_function(const FlowGraph& graph) {
  const std::vector<std::uint32_t> arcs = ordinary_arcs(graph);
  std::vector<std::uint32_t> entering(graph.lines.size());
  std::vector<std::uint32_t> leaving(graph.lines.size());
  for (const std::uint32_t arc : arcs) {
    ++leaving[graph.arcs[arc].from];
    ++entering[graph.arcs[arc].to];
  }
  ProbeCopy::Function function{graph.function, FlowSolver(graph), branches_};
  std::vector<std::optional<std::uint32_t>> straight(graph.lines.size());
  for (const std::uint32_t index : arcs) {
    const FlowArc& arc = graph.arcs[index];
    std::optional<std::uint32_t> branch = straight[arc.from];
    if (!branch && (!graph.lines[arc.from].empty() || !graph.lines[arc.to].empty())) {
      branch = branches_++;
      function.arcs.push_back(index);
    }
    if (entering[arc.to] == 1 && leaving[arc.to] == 1) straight[arc.to] = branch;
    for (const SourceLine& line : graph.lines[arc.to]) lines_[line].push_back(*branch);
  }
  if (!function.arcs.empty()) functions_.push_back(std::move(function));
}

void Probe::add_copy() {
  ProbeCopy& copy = copies_.emplace_back();
  copy.table_ = table_;
  copy.reported_ = reported_;
  if (reported_ != nullptr) return idle_.push_back(&copy);
  copy.functions_ = functions_;
  CountedCopy loaded = load_counted_copy(file_, copy.table_);
  copy.log_ = loaded.operands;
  for (ProbeCopy::Function& function : copy.functions_) {
    function.counters = loaded.counters[function.id];
    if (!function.counters.empty() && function.counters.size() != function.flow.counters())
      throw EnvironmentError("the coverage notes of " + file_.string() + " belong to another build");
  }
  idle_.push_back(&copy);
}

std::shared_ptr<ProbeCopy> Probe::lease() {
  const std::lock_guard lock(mutex_);
  if (idle_.empty()) add_copy();
  ProbeCopy* copy = idle_.back();
  idle_.pop_back();
  copy->drain([](std::uint32_t, std::uint64_t) {});
  return {copy, [this](ProbeCopy* used) {
            const std::lock_guard returning(mutex_);
            idle_.push_back(used);
          }};
}

}  // namespace parley::faults
