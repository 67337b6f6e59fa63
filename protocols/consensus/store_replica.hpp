// The server's side of byzantine_client.hpp, for a protocol that only orders batches: a mempool, and the registers
// that execute what was ordered.
#pragma once

#include <algorithm>
#include <vector>

#include "protocols/consensus/batch_window.hpp"
#include "protocols/consensus/bulk.hpp"
#include "protocols/consensus/byzantine_client.hpp"
#include "protocols/consensus/raft/state_machine.hpp"

namespace parley::consensus {

using Batch = std::vector<Signed<Request>>;

template <class Config>
bool is_valid_request(const Config& config, const Signed<Request>& request) {
  const std::uint32_t signer = request.signer().value;
  return signer >= config.n && signer < process_count(config) &&
         is_valid_operation(config, request.statement().operation);
}

// Only its last request may take a batch beyond the limit in bytes, so that several batches fit into one message.
template <class Config>
bool is_valid_batch(const Config& config, const Batch& batch) {
  if (!batch.empty() && bulk_of(batch) - bulk_of(batch.back().statement().operation) >= kBulkPerBatch) return false;
  return batch.size() <= config.block_requests &&
         std::ranges::all_of(batch, [&](const auto& request) { return is_valid_request(config, request); });
}

template <class Config>
std::optional<ConfigProblem> validate_store(const Config& config) {
  if (config.block_requests == 0) return ConfigProblem{"block_requests", "must be at least 1"};
  if (config.timeout_ticks == 0) return ConfigProblem{"timeout_ticks", "must be at least 1"};
  if (config.status_ticks == 0) return ConfigProblem{"status_ticks", "must be at least 1"};
  if (config.retry_ticks == 0 || config.retry_ticks > UINT32_MAX)
    return ConfigProblem{"retry_ticks", "must be from 1 to 2^32 - 1"};
  return validate_register(config);
}

struct StoreReplica {
  struct Waiting {
    Signed<Request> request;
    std::uint64_t proposed = 0;  // the round of the last batch that had it
  };

  raft::Machine machine;
  std::uint64_t applied = 0;
  std::vector<Waiting> mempool;  // oldest first, and one request per client

  bool is_executed(const Signed<Request>& request) const {
    const auto session = machine.sessions.find(request.signer());
    return request.statement().request <= (session == machine.sessions.end() ? 0 : session->second.request);
  }

  // Repeats the answer to an executed request, and queues a new one.
  template <class Config, class Context>
  void admit(const Config& config, const Signed<Request>& request, Context& context) {
    if (!is_valid_request(config, request)) return;
    const auto& [number, operation] = request.statement();
    if (is_executed(request)) {
      if (auto result = raft::reply_to_used(machine, raft::session_of(machine, request.signer()), number, operation))
        context.send(request.signer(), Reply{0, number, *std::move(result)});
      return;
    }
    const auto signer_of = [](const Waiting& waiting) { return waiting.request.signer(); };
    const auto known = std::ranges::find(mempool, request.signer(), signer_of);
    if (known == mempool.end()) return mempool.push_back({request});
    if (known->request.statement().request < number) *known = {request};
  }

  // The oldest requests, except those that were proposed after round `given_up`.
  Batch take_batch(std::size_t most, std::uint64_t round = 0, std::uint64_t given_up = 0,
                   std::uint64_t window = UINT64_MAX) {
    Batch batch;
    std::size_t bytes = 0;
    std::uint64_t sent = 0;
    for (Waiting& waiting : mempool) {
      if (batch.size() == most || bytes >= kBulkPerBatch || sent >= window) break;
      if (waiting.proposed > given_up) continue;
      waiting.proposed = round;
      bytes += bulk_of(waiting.request.statement().operation);
      sent += wire_bytes(waiting.request);
      batch.push_back(waiting.request);
    }
    return batch;
  }

  // An entry without a command, by which the monitor sees a decision that executes nothing.
  template <class Context>
  void mark(std::uint64_t term, Context& context) {
    context.emit(problems::Applied{++applied, term, std::nullopt});
  }

  // A replica that rebuilds its registers after a restart answers nobody.
  template <class Context>
  void execute(std::uint64_t term, const Batch& batch, bool answers, Context& context) {
    for (const Signed<Request>& request : batch) {
      if (is_executed(request)) continue;
      problems::ClientCommand command = command_of(request);
      const raft::Session& session = raft::execute(machine, command);
      context.emit(problems::Applied{++applied, term, std::move(command)});
      if (answers) context.send(request.signer(), Reply{0, session.request, session.result});
    }
    if (!batch.empty()) drop_executed();
  }

  void drop_executed() {
    std::erase_if(mempool, [&](const Waiting& waiting) { return is_executed(waiting.request); });
  }
};

}  // namespace parley::consensus
