// The lin-kv workload as histories for the common linearizability checker.
#pragma once

#include <map>

#include "checker/history/kv_history.hpp"
#include "protocols/core/verdict.hpp"
#include "targets/foreign/workloads/client.hpp"

namespace parley::foreign {

history::KvOperation invocation_of(const Request& request, std::uint32_t client, std::uint64_t time);

// Records a success or a definite error. Returns whether it says something about the key's value.
bool record_response(history::KvOperation& operation, std::optional<std::int64_t> error, std::string_view result,
                     std::uint64_t time);

// Unknown if the search reaches its limit.
Verdict check_register(const history::KvHistory& operations);

// The few operations that prove a violation; none if there is no violation.
history::KvHistory violating_operations(const history::KvHistory& operations);
// Those of the first violation, in words.
std::vector<std::string> explain_registers(const std::map<std::int64_t, history::KvHistory>& registers);

}  // namespace parley::foreign
