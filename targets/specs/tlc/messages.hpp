// TLC's messages and exit statuses. Editors and scripts read the numbers and the fixed words, so these are TLC's.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "verbs/command/listener.hpp"

namespace parley::targets::tlc {

enum class Status : std::uint8_t {
  kSuccess = 0,
  kBadOption = 1,
  kAssumption = 10,  // or postcondition
  kDeadlock = 11,
  kSafety = 12,    // or a temporal property that a finite run refutes
  kLiveness = 13,  // or action property
  kAssertion = 14,
  kUndefinedStep = 75,
  kUndefinedInvariant = 76,
  kUndecidedLiveness = 77,
  kBadModule = 150,
  kBadConfiguration = 151,
  kOther = 255,
};

enum class Message : std::uint16_t {
  kGeneral = 1000,
  kBadOption = 1102,
  kFalseAssumption = 2104,
  kUndefinedAssumption = 2105,
  kInvariantInitially = 2107,
  kPropertyInitially = 2108,
  kInvariant = 2110,
  kUndefinedInvariant = 2111,
  kActionProperty = 2112,
  kUndefinedActionProperty = 2113,
  kDeadlock = 2114,
  kTemporalProperty = 2116,
  kRunFollows = 2121,
  kBackToState = 2122,
  kAssertion = 2132,
  kStarting = 2185,
  kFinished = 2186,
  kSearchMode = 2187,
  kSimulationMode = 2188,
  kComputingInitial = 2189,
  kInitialStates = 2190,
  kCheckingTemporal = 2192,
  kSuccess = 2193,
  kDepth = 2194,
  kCounts = 2199,
  kProgress = 2200,
  kCoverageStart = 2201,
  kCoverageEnd = 2202,
  kSimulationProgress = 2209,
  kSimulationCounts = 2210,
  kState = 2217,
  kStuttering = 2218,
  kParsingEnd = 2219,
  kParsingStart = 2220,
  kTrivialSpecification = 2237,
  kTautology = 2253,
  kVersion = 2262,
  kLassoFollows = 2264,
  kActionCoverage = 2772,
  kInitialCoverage = 2773,
  kParsingFailed = 3002,
};

// All go to Listener::answer(), since TLC also has its errors on standard output.
class Messages {
 public:
  explicit Messages(verbs::Listener& given) : listener(given) {}

  verbs::Listener& listener;
  bool is_tool = false;
  bool shows_warnings = true;

  void tell(Message code, std::string_view text) const { print(code, 0, "", text); }
  // A message that only -tool shows.
  void mark(Message code, std::string_view text) const;
  void error(Message code, std::string_view text) const { print(code, 1, "Error: ", text); }
  void warn(std::string_view text) const;
  // A part of a run. Without -tool, it is `plain`.
  void state(Message code, std::string_view text, std::string_view plain) const;
  void finish() const;

 private:
  void print(Message code, int severity, std::string_view prefix, std::string_view text) const;

  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

// The local time, such as 2027-01-04 09:46:25.
std::string time_stamp();

}  // namespace parley::targets::tlc
