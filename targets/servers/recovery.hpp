// Which nodes must serve after the faults, and whether they do.
#pragma once

#include "targets/servers/operator.hpp"

namespace parley::servers {

inline constexpr Time kStragglers = time_of(5);  // how long after the first update other nodes may begin to serve

class Recovery {
 public:
  Recovery(const TestSettings& settings, const Time& now, const Callers& callers, const Workload& workload,
           const Operator& administrator)
      : settings_(settings), now_(now), callers_(callers), workload_(workload), operator_(administrator) {}

  // Before any fault but those at boot. Returns notes on the nodes that are left out.
  std::set<std::string> choose_nodes(bool all_serve, const std::vector<StruckFault>& at_boot);
  // The nodes that should have served a request made since then, and have not.
  std::vector<std::uint32_t> idle_since(Time time) const;
  // One of them that was still asked in the second half of the wait.
  std::optional<std::uint32_t> failing_node(Time healed) const;
  PropertyVerdict verdict(Time healed, bool all_served) const;
  // The first request since then that was not served, at the failing node if there is one.
  std::set<CallId> evidence(const std::vector<Event>& events, Time since) const;

 private:
  const TestSettings& settings_;
  const Time& now_;
  const Callers& callers_;
  const Workload& workload_;
  const Operator& operator_;
  std::set<std::uint32_t> must_serve_;
};

}  // namespace parley::servers
