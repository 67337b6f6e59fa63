// The payers and routers of lightning_network, over the revocable commitments of lightning. Process n is the chain.
// See docs/protocols/lightning_routed.md.
//
// A node holds a whole lightning_network::Node, its router. What the router sends a peer becomes a change of their
// channel, and the peer's router hears of it once BOLT 2 lets it act on that change.
#pragma once

#include "protocols/channels/lightning/commitments.hpp"
#include "protocols/channels/lightning_network/lightning_network.hpp"
#include "protocols/channels/lightning_routed/monitor.hpp"

namespace parley::lightning_routed {

using lightning::Cursor;
using lightning::Header;
using Change = std::variant<network::Add, network::Fulfil, network::Fail>;

// Between peers.
struct Update {
  Header header;
  Change change;
  std::uint32_t channel = 0;
};
struct CommitmentSigned {
  Header header;
  Signed<Commitment> commitment;
  std::uint32_t channel = 0;
};
struct RevokeAndAck {
  Header header;
  Signed<Revocation> revocation;
  std::uint32_t channel = 0;
};
struct Reestablish {
  std::uint64_t connection = 0;
  std::uint64_t next_commitment = 0;
  std::uint64_t next_revocation = 0;
  std::uint32_t channel = 0;
};

// It tells all that has happened, so a node that has missed blocks needs only the latest.
struct Block {
  Height height = 0;
  bool is_last_call = false;                     // the load is over, and the nodes are to close their channels
  std::map<std::uint32_t, Ledger> ledgers = {};  // by channel
};
// A node's answer to a block. It is sent even if empty, so that the chain can tell the monitor who was online.
struct Submit {
  Height height = 0;
  std::vector<Transaction> transactions = {};
  bool is_done = false;  // its channels are closed, and it expects nothing more from them
};

// One end of a channel, as in lightning::Channel.
struct Channel {
  Cursor local;
  Cursor remote;
  std::optional<Cursor> awaited;
  bool revoked_last = false;
  bool is_closing = false;
  bool is_published = false;      // a commitment is confirmed
  std::uint32_t idle_blocks = 0;  // since the last call
  std::uint32_t bids = 0;         // blocks that it has answered with transactions
  std::uint64_t connection = 0;
  std::vector<Change> ours;
  std::vector<Change> theirs;
  std::optional<Signed<Commitment>> commitment;
  std::optional<Signed<Revocation>> revocation;
};

struct Node {
  network::Node router;
  std::vector<Channel> channels;  // by Arc::position
};

// What a transaction spends: an output of a commitment, or else the channel's funding.
struct Coin {
  std::uint32_t channel = 0;
  std::optional<std::uint32_t> output;
  friend bool operator==(const Coin&, const Coin&) = default;
};

struct Chain {
  network::Chain load;  // of which only the invoices are used
  Block block;
  channels::Mempool<Coin, Transaction> mempool;
  std::vector<Height> answered;  // by node, the last block
  ProcessSet done;
  ProcessSet absent;
  Height deadline = 0;  // for nodes that are never done
  bool has_paid_out = false;
};

// A process writes all this at once, before anything of the step leaves it.
struct Disk {
  std::variant<Node, Chain> role;
  LastReports last = {};
};
struct Durable {
  std::optional<Disk> disk;
};
inline void apply(Durable& durable, const Disk& record) {
  durable.disk = record;
}

// All that a restart forgets.
struct Connection {
  bool is_connected = false;
  bool is_overdue = false;  // it has waited for the peer since before the last block
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
};

struct State {
  Disk disk;
  std::vector<Connection> connections = {};  // by Arc::position
  std::uint32_t ignored_blocks = 0;          // in a row since it started, of those that reached it
};

struct Protocol;

// What Byzantine nodes do in a campaign, beside the generic strategies; see cheat.cpp.
struct Cheat {
  static constexpr std::string_view kName = "cheat";
  static constexpr std::size_t kMemory = 24;  // enough for a few payments; blocks push older messages out
  // A campaign draws these below n.
  std::uint32_t stall = 0;      // modulo 3, when it stalls a channel; see Stall in cheat.cpp
  std::uint32_t stalls_at = 0;  // the number of a commitment; 0: none
  std::uint32_t floods = 0;     // if odd, it makes payments of its own
  void rewrite(const Config& config, const State& state, Effects<Protocol>& effects, Context<Protocol>& context,
               const Heard<Protocol>& heard) const;
};

struct Protocol {
  using Config = network::Config;
  using State = lightning_routed::State;
  using Durable = lightning_routed::Durable;
  using Record = Disk;
  using Message = std::variant<Update, CommitmentSigned, RevokeAndAck, Reestablish, Block, Submit, network::Pay>;
  using Timer = network::Protocol::Timer;
  using Output = lightning_routed::Output;
  using Problem = CommittedFunds;
  using Attack = std::variant<Cheat>;

  static constexpr std::string_view kName = "lightning_routed";
  static constexpr std::string_view kNoModel = network::Protocol::kNoModel;
  static constexpr std::array kRanges = network::Protocol::kRanges;

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  static std::vector<Message> alphabet(const Config& config, const Domain& domain);
};

}  // namespace parley::lightning_routed
