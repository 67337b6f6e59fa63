// When no update succeeded at any node, and whether that broke max_outage
// (docs/decisions/0043-an-outage-counts-while-a-quorum-is-healthy.md).
#pragma once

#include "targets/servers/run.hpp"

namespace parley::servers {

inline constexpr const char* kBoundedOutage = "bounded_outage";
// Metrics. A kind of fault completes the names of the last two.
inline constexpr const char* kQuorumOutage = "longest_quorum_outage_seconds";
inline constexpr std::string_view kOutageByKind = "longest_outage_of_";
inline constexpr std::string_view kBoundTestsByKind = "outage_tests_of_";

class Outages {
 public:
  explicit Outages(const TestSettings& settings) : settings_(settings) {}

  // Only what happens between these two counts. Final reads then take the place of updates.
  void begin(Time now);
  void end(Time now);
  // After the final reads, until the next end().
  void resume(Time now);
  void note(const Event& event);
  void note(Health health, Time now);

  // Callers should then ask for updates, so that an outage is not just their silence.
  bool needs_probes(Time now) const;
  bool has_updated_since(Time time) const { return latest_served_request_ >= time; }
  // Adds the outages, their metrics and any verdict to a run that has its faults. Returns the evidence.
  std::set<CallId> conclude(Run& run, Time now);

 private:
  struct Update {
    CallId call;
    std::uint32_t node = 0;
    Time asked = 0;
    std::size_t next_success = 0;  // its place in successes_
    bool has_succeeded = false;
    bool is_void = false;
  };
  struct Spell {
    NodeMask nodes = 0;
    Time from = 0;
    Time until = 0;
  };

  bool is_watching() const { return !successes_.empty() && ended_ == kNever; }
  std::vector<Update>::const_iterator asked_from(Time time) const;
  std::vector<Spell> outages_in(Spell spell) const;
  std::set<CallId> proof_of(Spell outage) const;
  void measure_faults(Run& run) const;
  std::set<CallId> check_bound(Run& run, const std::vector<Spell>& outages) const;

  const TestSettings& settings_;
  std::vector<Update> updates_;
  std::map<CallId, std::size_t> open_;
  std::vector<Time> successes_;  // after the time of begin()
  Time latest_served_request_ = -1;
  Time ended_ = kNever;
  Time resumed_ = kNever;  // the first served request of any kind after that
  Health health_;
  std::map<NodeMask, Time> healthy_since_;  // of each quorum
  std::vector<Spell> healthy_;              // those that are over
};

}  // namespace parley::servers
