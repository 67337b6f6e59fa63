// The callers of a run on a clock, whether they speak to nodes or to servers: what they ask next, and what each request
// and reply tells the monitor and the history. When they ask is up to the route.
#pragma once

#include "targets/foreign/figures/record.hpp"
#include "targets/foreign/workloads/monitor.hpp"

namespace parley::foreign {

class CallerLog {
 public:
  // `tested` gets the properties that replies bear on. All arguments must outlive this object.
  CallerLog(const Instance& instance, WorkloadMonitor& monitor, RunRecord& record, PropertySet& tested);

  Client& operator[](std::uint32_t client) { return clients_[client]; }

  // Gives up the client's open request, if it has one.
  Request draw(std::uint32_t client, bool is_final, Choices& choices);
  // Makes it a read of a key in the monitor's `unread`.
  void aim_at(std::int64_t key, Request& request) const;
  // The keys in use move on with the requests that are counted.
  void count_request() { ++key_clock_; }
  // So that no later write covers up the loss of an earlier one.
  void use_fresh_keys();

  // Returns the request's body.
  std::string invoke(std::uint32_t client, const Request& request, Microseconds now);
  std::int64_t request_of(std::uint32_t client, const Reply& reply) const;
  // Returns whether the client was waiting for this reply.
  bool complete(std::uint32_t client, const Reply& reply, std::string_view body, Microseconds now);

 private:
  const Instance& instance_;
  WorkloadMonitor& monitor_;
  RunRecord& record_;
  PropertySet& tested_;
  std::vector<Client> clients_;
  std::int64_t key_clock_ = 0;
};

// Whether each property of the workload is among `tested`, or needs no test.
bool tests_all(const WorkloadMonitor& monitor, PropertySet tested);

}  // namespace parley::foreign
