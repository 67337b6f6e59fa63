// What the clients of servers ask, and what their replies must satisfy. Client k stays with node k mod n.
#pragma once

#include <memory>
#include <set>

#include "experiment/result.hpp"
#include "targets/servers/nemesis.hpp"

namespace parley::servers {

using CallId = std::pair<std::uint32_t, std::int64_t>;  // a client, from 0, and its msg_id

inline constexpr std::int64_t kNotSupported = 10;  // Maelstrom's error code

class Workload {
 public:
  virtual ~Workload() = default;

  // The body of the client's next request; empty if it has none now. It may have given up its last one.
  virtual std::string ask(std::uint32_t client, Time now) = 0;
  // Of the last request.
  virtual bool has_asked_for_update() const = 0;
  virtual void prefer_updates(bool /*prefers*/) {}
  // Returns whether the node has served the request. Throws EnvironmentError if the client program is at fault.
  virtual bool receive(std::uint32_t client, std::string_view body, Time now) = 0;
  virtual bool has_updated() const = 0;
  virtual void note_crash() {}
  // All that have struck so far.
  virtual void note_faults(const std::vector<StruckFault>& /*faults*/, std::optional<std::size_t> /*unfinished*/,
                           Time /*now*/) {}
  // From now on, requests find out what has survived.
  virtual void end_faults(Time now) = 0;
  // After the faults: it is outside the cluster, or has rightly refused to run.
  virtual void leave_out(std::uint32_t /*node*/) {}
  // A check that must pass eventually fails only on a round of requests that began after the deadline.
  virtual void set_deadline(Time /*deadline*/) {}
  virtual bool awaits_last_round() { return false; }
  virtual bool has_final_replies() const = 0;
  // From now on, no final read takes the place of an update.
  virtual void end_final_reads() {}
  virtual bool has_updated_after_faults() const = 0;
  // After the faults: whether it still wanted a reply of the node at that time or later; without a node, any update.
  virtual bool has_kept_asking(std::optional<std::uint32_t> /*node*/, Time /*time*/) const { return true; }

  // Before the end, only violations mean anything. A note may have several lines.
  virtual std::vector<PropertyVerdict> verdicts(bool has_ended) = 0;
  // In Jepsen's EDN.
  virtual std::string history() const = 0;
  // The operations that show the violations among the last verdicts.
  virtual std::set<CallId> evidence() const { return {}; }
  // The last call. Returns the CPU seconds of any process of its own.
  virtual double finish() { return 0; }
};

// The code of an error, or none if the reply is FUNCTION_ok. Both throw EnvironmentError.
std::optional<std::int64_t> error_in_reply(std::string_view body, const std::string& function);
[[noreturn]] void refuse_reply(std::string_view body, const std::string& expected);
// Jepsen's ok, fail or info.
const char* completion_of(std::optional<std::int64_t> error);

// Whichever of the following the description names.
std::unique_ptr<Workload> make_workload(const Description& description, const Plan& plan,
                                        const std::atomic<bool>& stop);
// One of those of `attack --bin`.
std::unique_ptr<Workload> make_maelstrom_workload(const TestSettings& settings, const Plan& plan);
// That of a Python file (docs/server-checks.md).
std::unique_ptr<Workload> make_own_workload(const Description& description, const Plan& plan,
                                            const std::atomic<bool>& stop);
// A set or a lock.
std::unique_ptr<Workload> make_object_workload(const TestSettings& settings, const Plan& plan);

}  // namespace parley::servers
