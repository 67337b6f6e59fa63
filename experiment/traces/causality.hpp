// This folder analyses recorded traces: value_table.hpp compares their values as trees, and repeats.hpp finds the part
// that repeats without progress. This header tells which steps depend on which: the happened-before relation of Lamport
// (CACM 21, 1978).
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "experiment/traces/value_table.hpp"
#include "net/world/trace.hpp"

namespace parley::traces {

// A step whose handler failed counts as the last one.
std::size_t step_count(const world::Trace& trace);
const world::TraceStep& step_at(const world::Trace& trace, std::size_t step);

// Whether the trace is of a plain model, whose steps share one state.
bool is_of_plain_model(const world::Trace& trace);

class Causality {
 public:
  // `trace` must outlive this object.
  explicit Causality(const world::Trace& trace);

  // The step that sent the message that `step` delivers.
  std::optional<std::size_t> sent_at(std::size_t step) const { return links_[step].sent_at; }

  // The last step before `step` that left its process with a state. A restart is thus compared with the state before
  // the crash, which shows what was lost.
  std::optional<std::size_t> state_before(std::size_t step) const;

  // Empty for a first step, a crash, and a step whose state is not recorded.
  std::vector<Difference> state_changes(std::size_t step, ValueTable& values, std::size_t width) const;

  // By step: whether it is one of `steps` or happened before one.
  std::vector<bool> past_of(const std::vector<std::size_t>& steps) const;

 private:
  struct Links {
    std::optional<std::size_t> previous;
    std::optional<std::size_t> sent_at;
  };

  const world::Trace& trace_;
  std::vector<Links> links_;
};

}  // namespace parley::traces
