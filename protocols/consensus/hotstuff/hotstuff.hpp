// Chained HotStuff (M. Yin, D. Malkhi, M. Reiter, G. Golan Gueta, I. Abraham, "HotStuff: BFT Consensus with Linearity
// and Responsiveness", PODC '19, section 5, algorithms 2 and 3): in each view a leader proposes one block that extends
// the block of the highest certificate it knows; votes for it go to the next leader, who certifies it; three
// certificates in consecutive views commit. Processes 0 .. n-1 are the replicas, of which up to t < n/3 may be
// Byzantine; clients (n .. n+clients-1) use the replicated registers.
//
// A block's parent is the block that its certificate is for. The paper's dummy blocks, which stand for views without a
// certificate, are gaps in the view numbers. The threshold signature is a list of signatures.
//
// Where `checkpoint_interval` asks for it, replicas claim the state that they have come to, and forget the blocks
// before one that a quorum claims (the paper leaves this open; it is section 4.3 of Castro and Liskov, OSDI '99, for a
// chain). Who was away then takes that state instead of the blocks.
//
// The rules that safety rests on are in rules.hpp. The pacemaker, which the paper leaves open (section 4.4), is
// liveness alone: time-outs that double, announced to all; a quorum of them ends a view. Leaders are idle while there
// is nothing to order.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "protocols/consensus/batch_window.hpp"
#include "protocols/consensus/byzantine_client.hpp"
#include "protocols/consensus/digest.hpp"
#include "protocols/consensus/hotstuff/attacks.hpp"
#include "protocols/consensus/hotstuff/invariants.hpp"
#include "protocols/consensus/raft/state_machine.hpp"
#include "protocols/core/problems/replicated_log.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/standard_invariants.hpp"

namespace parley {
struct Domain;
}

namespace parley::hotstuff {

using consensus::Client;
using consensus::ClientRequest;
using consensus::Digest;
using consensus::Pending;
using consensus::Reply;
using consensus::Request;
using consensus::RetryDue;
using raft::Machine;

using View = std::uint64_t;  // the first is 1

struct Config {
  std::uint32_t n = 4;
  std::uint32_t t = 1;
  std::uint32_t clients = 1;
  // What each client does: `operations` operations, one after the other, on keys 0 .. keys-1 with values 1 .. values.
  std::uint32_t operations = 1;
  std::uint32_t keys = 1;
  std::uint32_t values = 2;
  std::uint32_t calls = 3;           // 1: put alone; 2: put and get; 3: compare-and-set as well
  std::uint64_t tenure = 8;          // views in a row that one leader has
  std::uint64_t view_ticks = 200;    // a replica gives up a view that leaves it waiting this long
  std::uint64_t retry_ticks = 1600;  // a client asks again after this long to twice as long
  // A client rests this long to twice as long before each operation; 0: not at all. With a rest, 0 operations mean any
  // number of them, for stores that serve the outside.
  std::uint64_t think_ticks = 0;
  std::uint32_t text_bytes = 0;      // the longest name and value of registers that hold text; 0: they hold numbers
  std::uint32_t block_requests = 1;  // most in one block
  std::uint64_t checkpoint_interval = 0;  // entries between checkpoints; 0: none, and blocks are kept for ever
  std::uint64_t status_ticks = 300;       // between reports of where one stands, for those who lag; 0: none
  // What-if switches. 0 stands for the paper's quorum and for three certificates; true gives up the lock.
  std::uint32_t quorum = 0;
  std::uint32_t chain = 0;
  bool ignore_lock = false;
  bool last_client_first = false;  // a leader takes the last client's request first
  View max_view = 0;               // no replica enters a view beyond it; 0: no bound (for exploration)
  std::uint32_t checkpoint_bytes = consensus::kMaxCheckpointBytes;  // scales all limits in bytes (bulk.hpp)
};

// --- what is agreed on ---

// At most one request of a client; none at all: an empty block, which helps those before it to be committed. `parent`
// is the digest of the block that the certificate of view `parent_view` is for; the block of view 0 has no parent and
// is known to all.
struct Block {
  View view = 0;
  View parent_view = 0;
  Digest parent;
  std::vector<Signed<Request>> requests;
};

// --- statements that are signed ---

struct Ballot {
  View view = 0;
  Digest block;
  friend bool operator==(const Ballot&, const Ballot&) = default;
};
// The signer has given up that view.
struct GivenUp {
  View view = 0;
  friend bool operator==(const GivenUp&, const GivenUp&) = default;
};

// After so many entries, of which the last are of that block, the registers and sessions have that digest.
struct StateClaim {
  std::uint64_t height = 0;
  Digest block;
  Digest state;
  friend bool operator==(const StateClaim&, const StateClaim&) = default;
};

// That a quorum voted for a block: by ascending identity. Of view 0, without votes: for the first block.
struct Certificate {
  View view = 0;
  Digest block;
  std::vector<Signed<Ballot>> votes;
};
using ViewEnd = std::vector<Signed<GivenUp>>;  // of a quorum, by ascending identity

// The registers and sessions after `height` entries, of which the last are those of `block`.
struct Snapshot {
  std::uint64_t height = 0;
  Block block;
  Machine machine;
};
// With the claims of a quorum, by ascending identity: a stable checkpoint. Of height 0, without claims: the beginning.
struct Stable {
  Snapshot snapshot;
  std::vector<Signed<StateClaim>> claims;
};

// --- messages ---

// `ended` proves that the view before is over where `justify` does not.
struct Proposal {
  Block block;
  Certificate justify;  // for block.parent
  ViewEnd ended;
};
struct Vote {
  Signed<Ballot> ballot;
};
struct Timeout {
  Signed<GivenUp> given_up;
  Certificate highest;  // the sender's
};
// Where a replica stands; who knows more answers with its highest certificate, or the one by which it decided last.
struct Status {
  View certified = 0;
  std::uint64_t height = 0;
};
struct Advance {
  Certificate certificate;
};
// Asks for a block and those before it.
struct FetchBlock {
  Digest block;
};
// The block asked for, and some of those before it, from late to early.
struct Blocks {
  std::vector<Block> blocks;
};

struct Checkpoint {
  Signed<StateClaim> claim;
};
// For one that lacks blocks that the sender has forgotten: the blocks from that of the highest certificate down to that
// of the checkpoint.
struct StateTransfer {
  Stable stable;
  Certificate highest;
  std::vector<Block> branch;
};

struct ViewTimeout {};
struct StatusDue {};

// --- what survives a crash ---

struct Voted {
  View view = 0;
};
struct Locked {
  View view = 0;
  Digest block;
};
struct Stored {
  Digest digest;
  Block block;
};
struct Certified {
  Certificate highest;
};
// That the certificate decided.
struct Decided {
  Certificate certificate;
};
// From here on the chain begins with the checkpoint's block.
struct Rooted {
  Stable stable;
};
using Record = std::variant<Voted, Locked, Stored, Certified, Decided, Pending, Rooted>;

struct Durable {
  View voted = 0;
  Locked locked;
  Certificate highest;
  Certificate decisive;
  std::map<Digest, Block> blocks;
  Pending pending;
  Stable stable;
};
void apply(Durable& durable, const Record& record);

// --- state ---

struct BallotBox {
  Digest block;
  ProcessSet from;
  std::vector<Signed<Ballot>> votes;
};

// A branch that is being fetched: blocks from late to early, each the parent of the one before, up to the parent that
// is wanted next; and what waits for it.
struct Search {
  std::optional<Digest> wanted;
  std::vector<Block> branch;
  std::optional<Certificate> certificate;
  std::optional<Proposal> proposal;
};

// Invariants: (1) `voted`, `locked`, `highest`, `decisive` and `stable` equal what is durable; (2) `blocks` holds the
// block of `stable`, the first one where there is no checkpoint, and with each other block its ancestors down to that
// one, those that `locked`, `highest` and `committed` name among them; (3) `machine` is the outcome of the chain that
// ends in `committed`, which has `height` entries: its requests, and one for each empty block. After a power
// loss in a state transfer, `highest` may be older than `stable`, and its block gone, until a peer sends a newer one.
struct Replica {
  View view = 1;      // the one it is in
  View voted = 0;     // the latest it voted in: it votes in later ones alone
  Digest ballot;      // the block of that vote
  View proposed = 0;  // the latest it proposed in
  Locked locked;
  Certificate highest;
  Certificate decisive;  // by which `committed` was decided; its branch need not be that of `highest`
  std::map<Digest, Block> blocks;
  Search search;
  Digest committed;
  std::uint64_t height = 0;
  Machine machine;
  std::map<ProcessId, Signed<Request>> pending;      // asked for and not executed, one a client
  std::map<View, InlineVector<BallotBox, 1>> votes;  // for blocks of the view and later ones, as their next leader
  std::map<ProcessId, Signed<GivenUp>> given_up;     // the latest of each replica
  ViewEnd ended;                                     // of the view before, where a quorum gave it up
  Added<consensus::BatchWindow> window = {};
  bool timing = false;                               // ViewTimeout is armed
  std::uint32_t attempts = 0;                        // views given up since something was certified
  Stable stable;
  Snapshot latest;                                 // at the last checkpoint of its own
  Added<std::map<ProcessId, View>> positions = {};  // with `window`: of a block that each replica last showed to have
  std::map<ProcessId, Signed<StateClaim>> claims;  // the latest of each replica
};

struct State {
  std::variant<Replica, Client> part;
};

struct Protocol {
  using Config = hotstuff::Config;
  using State = hotstuff::State;
  using Durable = hotstuff::Durable;
  using Record = hotstuff::Record;
  using Message = std::variant<ClientRequest, Proposal, Vote, Timeout, Reply, Status, Advance, FetchBlock, Blocks,
                               Checkpoint, StateTransfer>;
  using Timer = std::variant<ViewTimeout, StatusDue, RetryDue, consensus::AskDue, consensus::WindowDue>;
  using Output = problems::ReplicatedLogOutput;
  using Problem = problems::ReplicatedLog;
  using Attack =
      std::variant<EquivocatingLeader, SilentLeader, WithholdVotes, ForkingLeader, TwoBranches, ThinCertificates>;

  static constexpr std::string_view kName = "hotstuff";
  static bool never_retransmits(const Config& config) { return config.status_ticks == 0; }
  static constexpr std::array kUnsafe{unsafe_unless("quorum", "0"), unsafe_unless("chain", "0"),
                                      unsafe_unless("ignore_lock", "false"), unsafe_unless("max_view", "0"),
                                      unsafe_if<&never_retransmits>("status_ticks")};
  static std::uint32_t quorum(const Config& config) { return (config.n + config.t) / 2 + 1; }
  static constexpr auto kInvariants =
      with_invariants(kStateInvariants, signs_once<Ballot, &Ballot::view>("one_ballot"));
  static constexpr auto kRanges = kSafeRanges;

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static bool lose_folder(const Config& config, ProcessId self, Durable& durable);
  static std::vector<Gauge> gauges(const State& state);
  static Problem problem(const Config& config, const ProcessSet& correct);

  // What the adversary of an exploration may say (alphabet.cpp).
  static std::vector<Message> alphabet(const Config& config, const Domain& domain);

  // The second face of an equivocating leader prefers another client.
  static Config second_face(const Config& config);
};

}  // namespace parley::hotstuff
