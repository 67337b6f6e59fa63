// The TLA+ that Parley writes around a user's specification (docs/tla.md).
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace parley::mappings {

inline constexpr std::string_view kEventsFile = "events.jsonl";
// The first event again. TLC reads a file anew for each constant that depends on it, so this one must be short.
inline constexpr std::string_view kHeaderFile = "header.jsonl";
inline constexpr std::string_view kReachedFile = "reached.jsonl";

inline constexpr std::size_t kMostModuleMib = 16;

// Names and single signs, without comments and strings.
std::vector<std::string_view> tla_tokens(std::string_view text);

// ParleyEvents, which a trace module extends.
std::string events_module(std::string_view header_file = kHeaderFile);

struct CheckConfig {
  std::string text;  // without the user's invariants and properties
  std::vector<std::string> invariants = {};
  std::vector<std::string> properties = {};
};

// Throws InputError if the user's configuration would replace or prune the search.
CheckConfig split_config(std::string_view own_config, const std::string& file);
// The same as one text, in which TLC checks the invariants itself.
std::string check_config(std::string_view own_config, const std::string& file);

// ParleyCheck, which follows each run as far as the trace module `mapping` allows. It writes TLC's last state to
// kReachedFile, one line per run, and the last state that TLC left. `starts` has the line of each run's header in
// kEventsFile, and then the line after the last.
std::string check_module(std::string_view mapping, std::span<const std::size_t> starts, const CheckConfig& config = {});

// The same for finite::follow_runs(), which needs no registers. It defines the variables PREFIXLine and PREFIXActions,
// and the formulas PREFIXInit, PREFIXNext and PREFIXCounts, an invariant.
std::string follow_module(std::string_view mapping, std::span<const std::size_t> starts, std::string_view events_file,
                          std::string_view prefix);

// Whether the trace module defines TraceMatches as TRUE, as the skeleton does.
bool matches_everything(std::string_view mapping);

struct TlaOutline {
  std::vector<std::string> constants;
  std::vector<std::string> variables;
  std::string init;  // the likely name of the initial predicate
  std::vector<std::string> extended = {};
  std::vector<std::string> instantiated = {};
};

// Accepts any text, and does not follow EXTENDS.
TlaOutline outline_of_module(std::string_view text);

// A trace module `name` that maps no event to an action yet.
std::string skeleton_module(std::string_view name, std::string_view spec, const TlaOutline& outline);
std::string skeleton_config(const TlaOutline& outline);

}  // namespace parley::mappings
