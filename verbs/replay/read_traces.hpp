// The trace of one run, be it one file or the files of all its nodes.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "experiment/result.hpp"
#include "net/world/trace.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Where a node that no launcher has watched was last known to be up.
struct NodeEnd {
  std::uint32_t process = 0;
  std::size_t steps = 0;     // of the whole run, before that
  bool is_recorded = false;  // it stopped there; otherwise it was killed at some later time, or still runs
};

struct FoundTrace {
  world::Trace trace;
  std::uint64_t left_out = 0;  // steps that say nothing, as the trace of another node ends before
  std::vector<NodeEnd> ends = {};  // in order of time; only those after which other nodes take steps
  bool is_unwatched = false;       // the files are those of single nodes, and no launcher has dated their crashes
};

// Several files are those that the nodes of one cluster left, a file a node, and become one trace. Throws InputError:
// unreadable; files of different clusters; a node's trace without those of the nodes that it received messages from,
// which says nothing by itself.
FoundTrace read_traces(const std::vector<std::filesystem::path>& files);

// The place of a trace's experiment, as errors name it.
inline constexpr std::string_view kExperimentInTrace = "line 1, /experiment";

// What the trace says it is of. Throws InputError, at the trace's first line.
Experiment experiment_of(const world::Trace& trace, const std::filesystem::path& file);

// That not all of the run was judged, as a verdict of its own.
void tell_what_is_left_out(const FoundTrace& found, VerbResult& result);

// Of real nodes: who restarted though its protocol keeps nothing has forgotten its promises, and becomes faulty, as
// those whose restart the fault plan has. Paths in the trace's experiment are relative to `file`.
void count_forgetful(const ProtocolEntry& entry, world::Trace& trace, const std::filesystem::path& file = {});

}  // namespace parley::verbs
