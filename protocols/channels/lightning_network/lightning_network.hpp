// Payments over any graph of Lightning channels, with the forwarding rules of BOLTs 2 and 7. Process n is the chain.
// See docs/protocols/lightning_network.md.
#pragma once

#include <map>
#include <set>

#include "protocols/channels/lightning_network/messages.hpp"
#include "protocols/channels/lightning_network/monitor.hpp"
#include "protocols/channels/lightning_network/policy_memory.hpp"
#include "protocols/core/boxed.hpp"
#include "protocols/core/heard.hpp"

namespace parley {
struct Domain;
}

namespace parley::lightning_network {

// The unresolved HTLCs in one direction.
struct InFlight {
  std::uint32_t count = 0;
  Msat amount = 0;
};

// A node's view of one of its channels.
struct End {
  Msat balance = 0;  // without what is in flight
  InFlight outgoing;
  InFlight incoming;
  std::uint32_t endorsed = 0;  // incoming HTLCs that are unresolved and were passed on as endorsed
  std::uint64_t settled = 0;   // incoming HTLCs that were paid
  std::uint64_t next_outgoing = 0;
  std::uint64_t next_incoming = 0;
  bool is_closed = false;
};

struct Offered {
  Htlc htlc;
  std::optional<HtlcId> upstream;
  Route route;  // only of the node's own HTLCs
};

enum class Stage : std::uint8_t { kHeld, kForwarded, kEndorsed };
struct Accepted {
  Signed<Htlc> htlc;
  Stage stage = Stage::kHeld;
  Added<std::uint32_t> blocks_waited = {};  // for the peer, or for other parts, near the deadline
  std::optional<Preimage> preimage = {};
  Shares shares = {};
  static constexpr bool kEndsWithAdded = true;
};

struct Payment {
  Invoice invoice;
  Msat unsent = 0;
  Msat fee_budget = 0;
  std::uint32_t splits = 0;
  std::uint32_t routes = 0;  // that were tried or found unfit
  bool may_retry = true;
  bool has_paid_victim = false;
  std::map<ArcId, Msat> too_much = {};  // the least amount that an arc has refused
  Ended result = {};
  Added<PaymentRow> row = {};
  static constexpr bool kEndsWithAdded = true;
};

// The jammer's progress on one of its routes.
struct Lane {
  std::uint32_t pending = 0;
  bool is_probing = false;
};
struct Jammer {
  std::vector<Lane> lanes;
  Msat least_part = 0;  // of any payment; a jam of liquidity leaves less free
  JamCost cost;
};

enum class Phase : std::uint8_t { kOpen, kClosing, kClosed };
struct Node {
  Height height = 0;
  Added<PolicyMemory> policy;
  Phase phase = Phase::kOpen;
  Added<NodeRow> row;
  std::vector<End> ends;                   // by Arc::position
  Added<std::set<std::uint32_t>> started;  // its payments, if an invoice may arrive again after it was paid
  std::map<HtlcId, Offered> offered;
  std::map<HtlcId, Accepted> accepted;
  std::set<HtlcId> early;  // HTLCs that have overtaken an earlier one
  std::map<std::uint32_t, Payment> payments;
  Close evidence;
  Boxed<Jammer> jammer;
};

struct Race {
  channels::Mempool<HtlcId, std::variant<Claim, Timeout>> mempool;
  std::map<HtlcId, Height> timeouts;  // the block of the latest
};

struct Chain {
  Block next{1};
  std::optional<Height> deadline;  // for closing
  ProcessSet open;                 // nodes that have not closed
  std::vector<Msat> paid;          // by arc
  std::map<HtlcId, Msat> claims;
  std::vector<HtlcId> released;
  std::vector<ProcessId> users;
  Added<Race> race;
  std::uint32_t invoices = 0;
};

enum class Due : std::uint8_t { kBlock, kInvoice, kShutdown, kJamStart, kJamProbe, kJamRelease, kJamEnd };
struct PatienceOver {
  std::uint32_t payment = 0;
};
struct HoldOver {
  HtlcId id;
};

struct Protocol;

// What Byzantine nodes do in a campaign, beside the generic strategies; see cheat.cpp.
struct Cheat {
  static constexpr std::string_view kName = "cheat";
  static constexpr std::size_t kMemory = 24;  // enough for a few payments; blocks push older messages out
  // If one of these is odd, it keeps that kind of answer back: a preimage until its last chance, the others for good.
  // A campaign draws them below n.
  std::uint32_t keeps_receipts = 0;
  std::uint32_t keeps_preimages = 0;
  std::uint32_t keeps_failures = 0;
  void rewrite(const Config& config, const std::variant<Node, Chain>& state, Effects<Protocol>& effects,
               Context<Protocol>& context, const Heard<Protocol>& heard) const;
};

struct Protocol {
  using Config = lightning_network::Config;
  using State = std::variant<Node, Chain>;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Message = std::variant<Add, Fulfil, Settle, Fail, Claim, Close, Block, Pay, Shutdown, Bid, Timeout, Evict>;
  using Timer = std::variant<Due, PatienceOver, HoldOver>;
  using Output = lightning_network::Output;
  using Problem = RoutedFunds;
  using Attack = std::variant<Cheat>;

  static constexpr std::string_view kName = "lightning_network";
  static constexpr std::string_view kNoModel = "it is about balances and deadlines, and an automaton counts messages";
  static constexpr std::array kRanges{between("splits", 0, 2), among("upfront_percent", "[0, 50]"),
                                      among("reserved_percent", "[0, 50]")};

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  static std::vector<Message> alphabet(const Config& config, const Domain& domain);
};

}  // namespace parley::lightning_network
