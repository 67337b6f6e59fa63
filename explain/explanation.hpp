// Why a trace violates a property, as data that the terminal, the JSON result and the trace viewer all show. The trace
// is re-executed (explain/execution/), its violation or stall is described (explain/steps/) and tied to the source
// (explain/code/), and explain/views/ renders the account.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "experiment/traces/repeats.hpp"
#include "experiment/traces/value_table.hpp"
#include "explain/code_report.hpp"
#include "net/world/trace.hpp"

namespace parley::explain {

// To which values in explanations are abbreviated, in bytes.
inline constexpr std::size_t kValueWidth = 200;

// One statement, such as step 9, "p1 outputs", "Delivered{value: 0}".
struct Fact {
  std::optional<std::size_t> step;
  std::string text;
  std::string value = {};
  std::vector<traces::Difference> differences = {};
  bool is_contrast = false;  // the differences are between two values, and no change of one
};

struct Section {
  std::string title;
  std::vector<Fact> facts = {};
};

// What a faulty process sent, against what the protocol's handler sends from the same state at the same event.
struct Tampering {
  std::size_t step = 0;
  std::vector<std::uint32_t> to;
  std::string honest;          // empty: the message was added
  std::string sent;            // empty: the message was withheld
  std::uint32_t sequence = 0;  // of `sent`
  bool is_late = false;        // it was added here after being withheld earlier
};

struct Explanation {
  std::string property;  // empty: nothing is violated
  std::string sentence;  // what the property requires; empty: unknown
  std::string configuration;
  std::vector<std::uint32_t> faulty;  // also those that only omit, whose outputs still count
  std::vector<Section> sections;
  std::vector<std::size_t> key_steps;  // those in which the violation shows, ascending
  std::vector<Tampering> tamperings;   // by step
  std::optional<traces::Cycle> cycle;
  CodeReport code = {};
  std::shared_ptr<const traces::TypedValues> typed = {};  // null unless the trace was re-executed
};

// Re-executes the trace if its protocol is available, and otherwise says so and uses the recorded texts alone.
// `property` is the one to explain, or empty. Accepts any trace.
Explanation explain_trace(const world::Trace& trace, const std::string& property);

// Fills in `code` as far as the protocol allows. explain_trace does so itself if a property is violated.
void add_code(const world::Trace& trace, Explanation& explanation);

// Runs no code of the protocol.
Explanation explain_recorded(const world::Trace& trace, const std::string& property);

// Of a message that was altered.
std::vector<traces::Difference> differences_of(const Tampering& tampering, const traces::TypedValues* typed = nullptr);

// As in "sends p1, p2 an altered Vote".
std::string describe(const Tampering& tampering);

// As in "p1, p2".
std::string process_names(const std::vector<std::uint32_t>& processes);

}  // namespace parley::explain
