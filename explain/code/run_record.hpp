// What each step of a counterexample received, changed, saved and sent.
#pragma once

#include <optional>

#include "explain/code/field_tree.hpp"
#include "explain/code/script.hpp"
#include "explain/explanation.hpp"

namespace parley::explain {

struct RecordedStep {
  ProcessId process;
  world::EventKind kind = {};
  bool is_handler = false;  // of a correct process; otherwise only `sent_at` is filled in
  std::optional<std::size_t> sent_at = {};
  std::string event = {};  // the type of its message or timer
  bool is_lie = false;     // the message is altered or made up
  std::set<std::string> sends = {};
  std::set<std::string> outputs = {};
  FieldIds changed = {};  // by a restart: since before the crash
  FieldIds unsaved = {};  // those of them that a restart would not bring back
};

struct RunRecord {
  std::vector<RecordedStep> steps;
  FieldTree fields;
  std::set<std::string> durable_names;  // the members of the durable value

  // The latest step of the same process before `step` that changed `field`.
  std::optional<std::size_t> last_change(std::size_t step, FieldId field) const;
};

// REQUIRES: no handler of the script fails.
RunRecord record_run(const Script& script, const world::Trace& trace, const Explanation& explanation);

}  // namespace parley::explain
