// Reads the control-flow graphs that GCC writes beside an instrumented object (.gcno).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace parley::faults {

struct SourceLine {
  std::string file;
  std::uint32_t line = 0;
  friend auto operator<=>(const SourceLine&, const SourceLine&) = default;  // NOLINT(modernize-use-nullptr)
};

struct FlowArc {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  bool has_counter = false;  // the others form a spanning tree, and follow from the conservation of flow
  bool is_fake = false;      // from a call to the exit, in case it does not return
  bool falls_through = false;
};

// Block 0 is the entry and block 1 the exit.
struct FlowGraph {
  std::uint32_t function = 0;
  std::vector<FlowArc> arcs = {};                   // counters are in this order
  std::vector<std::vector<SourceLine>> lines = {};  // by block; only those of the folder, relative to it
};

// None if `bytes` are no such file.
std::optional<std::vector<FlowGraph>> parse_notes(std::string_view bytes, std::string_view folder);
// The same with the lines of implicit functions, and of functions that are inlined everywhere.
std::optional<std::vector<FlowGraph>> parse_all_notes(std::string_view bytes, std::string_view folder);

}  // namespace parley::faults
