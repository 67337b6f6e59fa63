// What the clients of servers ask, and what their replies must satisfy. Client k stays with node k mod n.
#pragma once

#include <memory>

#include "experiment/result.hpp"
#include "experiment/servers/cluster_process.hpp"
#include "experiment/servers/plan.hpp"

namespace parley::servers {

class Workload {
 public:
  virtual ~Workload() = default;

  // The body of the client's next request; empty if it has none now. It may have given up its last one.
  virtual std::string ask(std::uint32_t client, Time now) = 0;
  // Returns whether the node has served the request. Throws EnvironmentError if the client program is at fault.
  virtual bool receive(std::uint32_t client, std::string_view body, Time now) = 0;
  virtual bool has_updated() const = 0;
  virtual void note_crash() {}
  // From now on, requests find out what has survived.
  virtual void end_faults(Time now) = 0;
  virtual bool has_final_replies() const = 0;
  // From now on, no final read takes the place of an update.
  virtual void end_final_reads() {}
  virtual bool has_updated_after_faults() const = 0;

  // Before the end, only violations mean anything. A note may have several lines.
  virtual std::vector<cli::PropertyVerdict> verdicts(bool has_ended) = 0;
  // In Jepsen's EDN.
  virtual std::string history() const = 0;
};

// One of those of `attack --bin`.
std::unique_ptr<Workload> make_maelstrom_workload(const TestSettings& settings, const Plan& plan);
// A set or a lock.
std::unique_ptr<Workload> make_object_workload(const TestSettings& settings, const Plan& plan);

}  // namespace parley::servers
