// How a launcher leads its nodes through the steps of a finding (deploy/cluster/conductor.hpp). It writes one cue at a
// time beside the cluster file, and the node that takes the step reports on its standard output.
#pragma once

#include <string>
#include <vector>

#include "net/world/trace.hpp"

namespace parley::deploy {

inline constexpr const char* kFollowsVariable = "PARLEY_FOLLOWS";  // set for nodes that step only on cues
inline constexpr const char* kCueFile = "cue";
inline constexpr std::string_view kReportPrefix = "step ";

struct Cue {
  std::uint32_t number = 0;          // from 1; the message of the step travels under it
  world::TraceStep step;             // its event and choices
  std::uint32_t first_sequence = 0;  // payloads that the process has sent before
  std::string payload = {};          // in hexadecimal, with real signatures: what `step.from` is to send
};

struct CueReport {
  world::TraceStep step = {};              // as it happened
  std::vector<std::string> payloads = {};  // of its sends, which the node has held back
  std::string refusal = {};                // why the step is not possible
  std::string failure = {};                // of the handler
};

// Each is one line. The readers throw for any other text.
std::string write_cue(const Cue& cue);
Cue read_cue(const std::string& text);
std::string write_cue_report(std::uint32_t number, const CueReport& report);
bool is_report_of(const std::string& text, std::uint32_t number);
CueReport read_cue_report(const std::string& text);

}  // namespace parley::deploy
