// What the replicated log drives: registers, and one session a client, so that a request that entered the log twice is
// executed once (the paper, section 8). Deterministic: equal logs yield equal machines.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocols/core/pages/paged_map.hpp"
#include "protocols/core/problems/replicated_log.hpp"

namespace parley::raft {

struct Session {
  std::uint32_t request = 0;    // the last one executed
  std::uint64_t operation = 0;  // that request's, as a hash
  problems::RegisterResult result;
};

// Registers that hold 0, and named ones that hold the empty text, are absent.
struct Machine {
  std::map<std::uint32_t, std::uint64_t> registers;
  PagedMap texts;
  std::map<ProcessId, Session> sessions;
};

// Whether `result` is the answer to this request. A client that has lost its numbers begins anew, and its new request
// must not be answered with what came of an old one.
bool answers(const Session& session, std::uint32_t request, const problems::RegisterOperation& operation);

// Whether a session was opened by a fence (session_fence.hpp). No client of release 0.1.0 sends one, so rules that
// apply only from then on leave its traces unchanged, and all replicas adopt them at the same place in the log.
bool has_fence(const Machine& machine);

// The reply to a request whose number is used: its result if it is the session's last one, else a refusal
// (session_fence.hpp). Nothing where clients send no fences: there such a request is only a late duplicate.
std::optional<problems::RegisterResult> reply_to_used(const Machine& machine, const Session& session,
                                                      std::uint32_t request,
                                                      const problems::RegisterOperation& operation);

// Executes `command` unless its session has executed it, or a later one, before. Returns the session afterwards.
const Session& execute(Machine& machine, const problems::ClientCommand& command);

// The last request of `client` that was executed; request 0 when there is none.
Session session_of(const Machine& machine, ProcessId client);

}  // namespace parley::raft
