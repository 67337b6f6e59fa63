// Which requests a leader proposes when more wait than fit. Clients take turns by their numbers, and the previous batch
// tells whose turn it is, so that a new or restarted leader needs no state to go on.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "protocols/consensus/batch_window.hpp"
#include "protocols/consensus/bulk.hpp"
#include "protocols/consensus/byzantine_client.hpp"
#include "protocols/core/hash.hpp"

namespace parley::consensus {

struct BatchTurn {
  std::size_t most = 1;                            // requests in a batch
  std::uint64_t number = 0;                        // of this batch; it draws the first client if `previous` is empty
  std::span<const Signed<Request>> previous = {};  // empty if it is forgotten
  std::optional<ProcessId> urgent = {};            // goes first, out of turn
  std::uint64_t window = UINT64_MAX;               // bytes within which a request must begin
};

template <class Config>
std::vector<Signed<Request>> requests_in_turn(const Config& config, const std::map<ProcessId, Signed<Request>>& pending,
                                              const ProcessSet& under_way, const BatchTurn& turn) {
  std::vector<ProcessId> waiting;
  for (const auto& [client, request] : pending)
    if (!under_way.contains(client)) waiting.push_back(client);
  if (config.last_client_first) std::ranges::reverse(waiting);
  std::uint64_t bytes = 0;
  const bool overflows = waiting.size() > turn.most || std::ranges::any_of(waiting, [&](ProcessId client) {
                           return (bytes += wire_bytes(pending.at(client))) >= turn.window;
                         });
  // Two clients alternate anyway, since each has one request at a time.
  const bool takes_turns = overflows && config.clients > 2;
  if (takes_turns && turn.previous.empty()) {
    std::ranges::rotate(waiting, waiting.begin() + static_cast<std::ptrdiff_t>(hash64(turn.number) % waiting.size()));
  } else if (takes_turns) {
    const ProcessId last = turn.previous.back().signer();
    const auto is_later = [&](ProcessId client) { return config.last_client_first ? client < last : last < client; };
    std::ranges::rotate(waiting, std::ranges::find_if(waiting, is_later));
  }
  if (const auto urgent = std::find(waiting.begin(), waiting.end(), turn.urgent); urgent != waiting.end())
    std::rotate(waiting.begin(), urgent, urgent + 1);

  const ByteLimits limits = limits_of(config);
  std::vector<Signed<Request>> batch;
  std::size_t bulk = 0;
  for (const ProcessId client : std::span(waiting).first(std::min(waiting.size(), turn.most))) {
    const Signed<Request>& request = pending.at(client);
    bulk += bulk_of(request.statement().operation, limits);
    if (takes_turns && !batch.empty() && bulk > limits.batch()) break;  // to skip it would cost its client the turn
    batch.push_back(request);
  }
  cut_batch(batch, turn.window);
  return batch;
}

}  // namespace parley::consensus
