// One run of a cluster of servers: it starts, gets requests under a plan's faults, and then must recover.
#pragma once

#include "experiment/result.hpp"
#include "targets/servers/nemesis.hpp"
#include "targets/servers/workload.hpp"

namespace parley::servers {

inline constexpr const char* kStaysUp = "servers_stay_up";

struct Event {
  enum class Kind : std::uint8_t { kLog, kClientLog, kProcess, kRequest, kServed, kError };

  Time time = 0;
  Kind kind = Kind::kLog;
  std::uint32_t node = 0;
  std::string text;
  bool is_evidence = false;  // of a violation
  CallId call = {};          // of a request or a reply
  bool is_update = false;    // not so for a reply that needed no change, such as a failed comparison

  bool operator==(const Event& other) const {
    return time == other.time && kind == other.kind && node == other.node && text == other.text;
  }
};

// Of one type of request.
struct Outcomes {
  std::uint64_t served = 0;
  std::uint64_t unsupported = 0;  // the client has said so
  std::string last_error = {};
};

// From a request for an update to the next success of any.
struct Outage {
  Time from = 0;
  Time until = 0;
};

struct Run {
  Plan plan;
  std::vector<PropertyVerdict> verdicts = {};  // none after a gap
  std::string gap = {};                        // why the run shows nothing about the servers
  bool has_failed_to_start = false;            // though no fault had struck
  bool was_stopped = false;
  std::size_t nodes_served = 0;  // at any time
  std::vector<StruckFault> faults = {};
  std::vector<Outage> outages = {};
  std::vector<Event> events = {};
  std::set<std::string> notes = {};
  std::string history = {};
  std::string digest = {};           // of all events, and all traffic with its times
  std::string recorded_digest = {};  // the same, but in the first edition also of all files
  std::map<std::string, double> metrics = {};
  std::string exit = {};  // how a server ended, if that violates kStaysUp
  std::string last_words = {};
  std::string exit_log = {};  // the end of that server's log
  std::map<std::string, Outcomes> operations = {};
  // These two show where runs with different digests differ.
  std::vector<Event> sends = {};
  std::map<std::string, std::int64_t> files = {};  // digests at the end

  // Null if there is none; with a name, none of that property.
  const PropertyVerdict* violation(std::string_view property = {}) const;
};

struct Testbed {
  Description description;
  bool is_virtual = false;
  unsigned threads = 1;
  const std::atomic<bool>* stop = nullptr;
  bool demands_witnesses = true;                   // of what must happen sometimes; the runs of one plan owe none
  std::int64_t date = foreign::kFirstEditionDate;  // for a plan without one
};

// Throws EnvironmentError.
Run run_plan(const Testbed& testbed, const Plan& plan);
// The same without faults, and only until they would begin.
Run start_only(const Testbed& testbed, Plan plan);

}  // namespace parley::servers
