// The graph, the load and the attacks of an experiment. The default times take a tick for a millisecond.
#pragma once

#include <span>

#include "protocols/channels/channel_terms.hpp"
#include "protocols/channels/default_pace.hpp"
#include "protocols/channels/mempool.hpp"
#include "protocols/channels/path_finder.hpp"
#include "protocols/core/process.hpp"

namespace parley::lightning_network {

using channels::ArcId;
using channels::Msat;
using channels::opposite;
using channels::Terms;
using Height = std::uint64_t;

struct Arc {
  std::uint32_t to = 0;
  std::uint32_t position = 0;  // among the arcs that leave its node
  Msat capacity = 0;
  Terms terms;
  Msat opening = 0;  // the first balance; only its own node and the chain look at it
};

// A list of channels that indexes itself as it is read.
class Graph {
 public:
  using value_type = channels::ChannelRow;
  void clear() { *this = {}; }
  void push_back(const value_type& row);

  const Arc& operator[](ArcId arc) const { return arcs_[arc]; }
  ArcId arcs() const { return static_cast<ArcId>(arcs_.size()); }
  ProcessId head(ArcId arc) const { return {arcs_[arc].to}; }
  ProcessId tail(ArcId arc) const { return head(opposite(arc)); }
  bool joins(ArcId arc, ProcessId from, ProcessId to) const {
    return arc < arcs() && tail(arc) == from && head(arc) == to;
  }
  std::span<const ArcId> leaving(ProcessId node) const {
    return node.value < out_.size() ? out_[node.value] : std::span<const ArcId>();
  }
  const std::vector<std::vector<ArcId>>& adjacency() const { return out_; }
  std::optional<std::size_t> bad_row() const { return bad_row_; }

 private:
  std::vector<Arc> arcs_;
  std::vector<std::vector<ArcId>> out_;
  std::optional<std::size_t> bad_row_;
};

struct ScheduledPayment {
  ProcessId from;
  ProcessId to;
  Msat amount = 0;
  std::uint64_t tick = 0;
};

// The experiment's reader adds any `percent` of all nodes to the list, and sorts it.
struct Selection {
  std::vector<ProcessId> nodes;
};

enum class Resource : std::uint8_t { kNone, kSlots, kLiquidity };

// What unlocks an HTLC. A hash is the same on the whole route. A point also needs the consent of each later router.
enum class Locks : std::uint8_t { kHash, kPoint };

// The last node pays itself along `routes`, holds these HTLCs and then fails them.
struct Jam {
  Resource resource = Resource::kNone;
  ProcessId victim;
  std::uint64_t from_tick = 0;
  std::uint64_t hold_ticks = 0;      // 0: until they are about to expire
  std::uint64_t probe_ticks = 2000;  // between attempts to take what has become free
  std::vector<std::vector<ArcId>> routes;
};

// With a capacity, the chain can be raced. Without, it confirms each claim in the next block, and none after the
// expiry.
struct ChainTerms {
  std::uint32_t capacity = 0;
  std::uint32_t delay = 0;
  Msat wallet = 10'000;  // a claim for each of a channel's 483 slots in both directions, at the default fee
  Msat fee = 10;         // that a correct node bids at first
  Msat fee_bump = 0;     // that it adds with each block

  bool is_raced() const { return capacity > 0; }
  channels::MempoolRules rules() const { return {capacity, delay, wallet}; }
};

// Only lightning_routed has commitments.
struct CommitmentTerms {
  std::uint32_t to_self_delay = channels::kDefaultToSelfDelay;  // in blocks
  std::uint32_t offline_blocks = 1;                             // that a node may miss in a row
  Msat dust_limit = 0;                                          // a smaller HTLC has no output, and goes to the miners
  Msat max_dust = 5'000'000;                                    // in such HTLCs, that a node lets one channel hold
  friend bool operator==(const CommitmentTerms&, const CommitmentTerms&) = default;
};

struct Config {
  std::uint32_t n = 0;
  std::uint32_t t = 0;
  std::uint32_t clients = 1;  // the chain, which also hands out the invoices
  Graph channels;

  std::vector<ScheduledPayment> schedule;  // replaces the random load
  std::uint32_t payments = channels::kDefaultPayments;
  std::uint64_t interval_ticks = channels::kDefaultIntervalTicks;
  Msat amount = 10'000'000;
  Msat most_amount = 0;  // if set, amounts are uniform from `amount` to this

  std::uint32_t attempts = 100;
  std::uint32_t splits = 2;  // times that a payer may halve its parts
  std::uint64_t patience_ticks = channels::kDefaultPatienceTicks;
  Msat hop_cost = 100'000;             // what a payer would pay to save a hop
  Msat max_fee = channels::kMostMsat;  // of a payment; see fee_limit

  std::uint64_t block_ticks = channels::kDefaultBlockTicks;
  std::uint32_t final_expiry = channels::kDefaultFinalExpiry;
  std::uint32_t max_expiry = 2016;

  Selection offline;
  Selection withholding;
  std::uint64_t withhold_ticks = 0;  // 0: until the HTLC is about to expire
  Jam jam;

  double upfront_percent = 0;          // of the fee, paid in addition and whatever the outcome
  std::uint32_t reserved_percent = 0;  // of the slots, kept for endorsed HTLCs
  std::uint64_t reputation_ticks = 0;  // if set, an HTLC costs its channel one fee of reputation in each such period

  double max_fee_percent = 0;  // of the amount; 0: not set
  Locks locks = Locks::kHash;
  // BOLT 2, "cltv_expiry_delta Selection": the blocks before its expiry at which a fulfilled HTLC goes on chain, and
  // the blocks that the peer has for its answer in any case.
  std::uint32_t claim_deadline = 18;
  std::uint32_t grace_blocks = channels::kDefaultGraceBlocks;
  bool timely = true;  // peers answer within the grace period; the experiment's reader clears it if they may not
  bool tables = false;
  ChainTerms chain;
  Msat reserve = 0;  // BOLT 2: no HTLC may take its offerer's balance in the channel below this
  CommitmentTerms commitments;
  // The experiment's reader sets these where they matter. Traces of release 0.7 have neither.
  bool duplicates = false;       // a message may arrive twice
  bool charges_refused = false;  // an offer that the channel refuses still costs its upfront fee
};

inline ProcessId chain_of(const Config& config) {
  return {config.n};
}
inline bool is_jammer(const Config& config, ProcessId node) {
  return !config.jam.routes.empty() && node.value + 1 == config.n;
}
inline Height grace_of(const Config& config) {
  return channels::usable_grace(config.grace_blocks, config.final_expiry);
}
// The blocks that a claim may take if it has no competition.
inline Height confirmation_blocks(const Config& config) {
  return Height{config.chain.delay} + 1;
}
// The most that a payer spends on fees for this amount.
Msat fee_limit(const Config& config, Msat amount);
// When the last payment starts.
std::uint64_t load_ticks(const Config& config);
bool is_offline(const Config& config, ProcessId node);
bool withholds(const Config& config, ProcessId node);
// Those who pay and are paid in a random load.
std::vector<ProcessId> users_of(const Config& config);

std::optional<ConfigProblem> check_config(const Config& config);

}  // namespace parley::lightning_network
