#include "net/tcp/cluster_rules.hpp"

#include <algorithm>

#include "net/tcp/cluster.hpp"

namespace parley::tcp {
namespace {

constexpr SafeValues kSafeValues[] = {
    {"amortized", R"({"echo_quorum": 0, "ready_support": 0, "delivery_quorum": 0, "certificate_quorum": 0,)"
                  R"("pull_from": 0, "fixed_committees": false, "accept_again": false, "silent_when_quiet": false})"},
    {"anonymous_election", R"({"taken_for_n": 0, "refinements": 0})"},
    {"avid", R"({"echo_quorum": 0, "ready_support": 0, "delivery_quorum": 0, "data_fragments": 0,)"
             R"("skip_check": false})"},
    {"ben_or", R"({"propose_quorum": 0, "adopt_support": 0, "decide_quorum": 0})"},
    {"bracha", R"({"echo_quorum": 0, "ready_support": 0, "delivery_quorum": 0})"},
    {"bully", R"({"halts": true})"},
    {"chord", R"({"trust_any_predecessor": false})"},
    {"coded_gradient", R"({"stale_decoder": false})"},
    {"cycle_colouring", R"({"missing_rounds": 0})"},
    {"das_xiang_ren",
     R"({"echo_quorum": 0, "ready_support": 0, "delivery_quorum": 0, "echo_support": 0, "decodings": 0,)"
     R"("skip_check": false})"},
    {"directed_consensus", R"({"chain_rounds": 0, "report_rounds": 0})"},
    {"dolev_strong", R"({"rounds": 0})"},
    {"gossip", R"({"trust_any_signer": false})"},
    {"hashed_bracha", R"({"echo_quorum": 0, "ready_support": 0, "delivery_quorum": 0, "pull_from": 0})"},
    {"hotstuff", R"({"quorum": 0, "chain": 0, "ignore_lock": false})"},
    {"htlc_network", R"({"lock_times": "falling", "watches": true})"},
    {"hyperedge", R"({"quorum": 0, "watches": true, "accepts_final": false})"},
    {"kademlia", R"({"trust_first_answer": false})"},
    {"keyed_sum", R"({"fixed_keys": false, "reuse_keys": false})"},
    {"local_verification", R"({"missing_hops": 0})"},
    {"masked_sum", R"({"fixed_keys": false, "reuse_keys": false, "skip_consent": false, "threshold": 0})"},
    {"multi_paxos", R"({"promise_quorum": 0, "accept_quorum": 0})"},
    {"pastry", R"({"own_where_empty": false})"},
    {"paxos", R"({"promise_quorum": 0, "accept_quorum": 0})"},
    {"pbft", R"({"quorum": 0, "ignore_prepared": false})"},
    {"phase_king", R"({"phases": 0, "hold_quorum": 0, "support_quorum": 0})"},
    {"population_protocol", R"({"meets_while_waiting": false})"},
    {"raft", R"({"vote_quorum": 0, "commit_quorum": 0, "commit_earlier_terms": false})"},
    {"reflecting_link", R"({"free_at_confirm": false, "in_doubt": "wait", "reports_needed": 0, "freeze": true})"},
    {"shamir_sum", R"({"fixed_keys": false, "own_members": false, "threshold": 0})"},
    {"stable_data_link", R"({"labels": 0})"},
    {"storage_audit", R"({"flaw": "none", "fresh_nonces": true, "checks_signer": true})"},
    {"torrent_swarm", R"({"ignores_cover": false, "trusts_contents": false})"},
    {"two_phase_commit", R"({"votes_needed": 0})"},
};

}  // namespace

std::size_t quorum_of(const Cluster& cluster) {
  const std::size_t n = cluster.node_count;
  const std::size_t t = std::min(n - 1, cluster.parameters.value("t", std::size_t{0}));
  const std::string& name = cluster.protocol;
  if (name == "raft") return (n - std::min(n, cluster.parameters.value("spares", std::size_t{0}))) / 2 + 1;
  if (name == "paxos" || name == "multi_paxos") return n / 2 + 1;
  if (name == "pbft" || name == "hotstuff") return (n + t) / 2 + 1;
  return name == "two_phase_commit" ? n : n - t;
}

std::span<const SafeValues> safe_values() {
  return kSafeValues;
}

std::vector<std::string> unsafe_overrides(const Cluster& cluster) {
  std::vector<std::string> overrides;
  if (cluster.beyond_resilience) overrides.emplace_back("beyond_resilience=true");
  for (const SafeValues& row : kSafeValues) {
    if (row.protocol != cluster.protocol) continue;
    const nlohmann::json values = nlohmann::json::parse(row.json);
    for (const auto& [name, safe] : values.items())
      if (const nlohmann::json given = cluster.parameters.value(name, safe); given != safe)
        overrides.push_back(name + "=" + given.dump());
  }
  return overrides;
}

}  // namespace parley::tcp
