// Limits in bytes for logs and messages that are otherwise limited by a number of requests. Only long requests count,
// so a store of short values pays nothing for them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/consensus/raft/state_machine.hpp"
#include "protocols/core/problems/register.hpp"
#include "protocols/core/signed.hpp"

namespace parley::consensus {

inline constexpr std::size_t kBulkRequestBytes = 4096;
// A checkpoint is due after this much bulk. Replicas must agree on it.
inline constexpr std::size_t kBulkPerCheckpoint = std::size_t{4} << 20U;
inline constexpr std::size_t kBulkPerBatch = std::size_t{1} << 20U;

// A request has a name and at most two values.
template <class Config>
constexpr bool allows_bulk(const Config& config) {
  return std::size_t{3} * config.text_bytes >= kBulkRequestBytes;
}

// Whether the limits apply to a replica in that state.
template <class Config>
bool limits_bulk(const Config& config, const raft::Machine& machine) {
  return allows_bulk(config) && raft::has_fence(machine);
}

inline std::size_t bulk_of(const problems::RegisterOperation& operation) {
  if (!operation.text) return 0;
  const std::size_t bytes =
      operation.text->name.size() + operation.text->value.size() + operation.text->expected.size();
  return bytes >= kBulkRequestBytes ? bytes : 0;
}

template <class Request>
std::size_t bulk_of(const std::vector<Signed<Request>>& requests) {
  std::size_t bytes = 0;
  for (const Signed<Request>& request : requests) bytes += bulk_of(request.statement().operation);
  return bytes;
}

// Leaves out the long requests beyond kBulkPerBatch, but never all. Which go first rotates with `turn`.
template <class Request>
void limit_bulk(std::vector<Signed<Request>>& requests, std::uint64_t turn) {
  if (bulk_of(requests) <= kBulkPerBatch) return;
  std::rotate(requests.begin(), requests.begin() + static_cast<std::ptrdiff_t>(turn % requests.size()), requests.end());
  std::vector<Signed<Request>> kept;
  std::size_t total = 0;
  for (Signed<Request>& request : requests) {
    const std::size_t bytes = bulk_of(request.statement().operation);
    if (bytes > 0 && total > 0 && total + bytes > kBulkPerBatch) continue;
    total += bytes;
    kept.push_back(std::move(request));
  }
  requests = std::move(kept);
}

}  // namespace parley::consensus
