// Tendermint with stake: Algorithm 1 of "The latest gossip on BFT consensus" (arXiv 1807.04938), once per height.
// Processes 0 .. n-1 are the validators, and the others are clients. See docs/protocols/tendermint.md.
#pragma once

#include <map>

#include "protocols/consensus/store_replica.hpp"
#include "protocols/consensus/tendermint/monitor.hpp"
#include "protocols/core/standard_invariants.hpp"

namespace parley::tendermint {

struct Config {
  std::uint32_t n = 4;
  std::uint64_t t = 1;
  Stake stake = {};
  std::uint32_t block_requests = 16;
  std::uint32_t timeout_ticks = 100;  // of round 1
  std::uint32_t status_ticks = 200;
  // The clients (register_settings.hpp).
  std::uint32_t clients = 1;
  std::uint32_t operations = 1;
  std::uint32_t keys = 1;
  std::uint32_t values = 2;
  std::uint32_t calls = 3;
  std::uint32_t text_bytes = 0;
  std::uint64_t retry_ticks = 1600;
  std::uint64_t think_ticks = 0;
  std::uint32_t checkpoint_heights = 1000;
};

enum class Step : std::uint8_t { kPropose, kPrevote, kPrecommit };

struct Position {
  Height height = 1;
  Round round = 1;
  Step step = Step::kPropose;
  friend auto operator<=>(const Position&, const Position&) = default;  // NOLINT(modernize-use-nullptr)
};

struct Block {
  Digest parent;
  consensus::Batch requests;
};

// The paper's validValue; the polka's round is its validRound. A new block has no polka.
struct ValidBlock {
  Block block;
  Polka polka;

  Round round() const { return polka.empty() ? 0 : polka.statement().round; }
};

struct Commit {
  Block block;
  Certificate<Precommit> precommits;
};

struct Proposal {
  Height height = 0;
  Round round = 0;
  ValidBlock value;
};
// From a validator that makes no progress. Those who are ahead, or on another branch, answer with their commits.
struct Status {
  Position position;
  Digest tip;
};
struct Commits {
  std::vector<Commit> commits;
};

// The registers after the block of that height.
struct Snapshot {
  Height height = 0;
  Digest block;
  std::uint64_t applied = 0;
  raft::Machine machine;
};
struct Claim {
  Height height = 0;
  Digest block;
  std::uint64_t applied = 0;
  Digest machine;
};
struct Checkpoint {
  Snapshot snapshot;
  Certificate<Claim> claims;  // of a quorum
};

struct Timeout {
  Step step = Step::kPropose;
};
struct StatusDue {};

struct Base {
  Checkpoint checkpoint;  // the latest
  Height pruned = 0;      // the last height whose commit is deleted; at most that of the checkpoint
};

struct Durable {
  Position voted;  // of the last vote, or the beginning of the height
  Round locked_round = 0;
  ValidBlock valid;
  Added<Base> base = {};
  std::vector<Commit> chain;                    // after pruned()
  std::map<Height, std::vector<Polka>> polkas;  // all that it has acted on, for evidence
  consensus::Pending pending;                   // of a client

  Height checkpoint_height() const { return base ? base->checkpoint.snapshot.height : 0; }
  Height pruned() const { return base ? base->pruned : 0; }
  Height tip() const { return pruned() + chain.size(); }
  std::span<const Commit> commits_after(Height height) const {
    check(pruned() <= height && height <= tip(), "the chain has that height");
    return std::span(chain).subspan(height - pruned());
  }
};
using Record = std::variant<Prevote, Precommit, ValidBlock, Commit, consensus::Pending, Checkpoint>;
void apply(Durable& durable, const Record& record);

// The first vote of each validator, by statement.
template <class Vote>
struct Tally {
  ProcessSet voters;
  std::vector<Certificate<Vote>> partial;
  Certificate<Vote> quorum;
};

// The paper's message log, for one round.
struct RoundLog {
  std::optional<ValidBlock> proposal;
  Digest id;
  Tally<Prevote> prevotes;
  Tally<Precommit> precommits;
};

struct NextCheckpoint {
  Snapshot snapshot;                          // its own latest
  std::map<ProcessId, Signed<Claim>> claims;  // the latest of each validator
};

struct Validator {
  Position position;
  Durable kept;  // a copy of what is durable
  std::map<Height, std::map<Round, RoundLog>> log;
  PerProcess<Position> seen;        // how far each validator is known to have come
  std::array<bool, 3> scheduled{};  // the timeouts of this round, by step
  Added<consensus::BatchWindow> window = {};
  bool has_moved = false;  // since the last StatusDue
  consensus::StoreReplica store;
  Added<NextCheckpoint> next = {};
  std::optional<Fork> fork;  // the lowest known
  ProcessSet accused;
};

Digest id_of(const Block& block);
std::uint64_t logged_rounds(const Validator& self);
std::uint64_t most_logged_rounds(const Config& config, const Validator& self);

struct Protocol {
  using Config = tendermint::Config;
  using State = std::variant<Validator, consensus::Client>;
  using Durable = tendermint::Durable;
  using Record = tendermint::Record;
  using Message = std::variant<consensus::ClientRequest, Proposal, Signed<Prevote>, Signed<Precommit>, consensus::Reply,
                               ValidBlock, Status, Commits, Fork, Signed<Claim>, Checkpoint>;
  using Timer = std::variant<Timeout, StatusDue, consensus::RetryDue, consensus::AskDue, consensus::WindowDue>;
  using Output = AccountableLog::Output;
  using Problem = AccountableLog;

  static constexpr std::string_view kName = "tendermint";
  static constexpr std::string_view kNoModel = "its quorums weigh stake, and a threshold automaton counts processes";
  static constexpr std::array kRanges{between("clients", 1, 3),
                                      between("operations", 1, 3),
                                      between("block_requests", 1, 2),
                                      among("think_ticks", "[0, 0, 0, 100]"),
                                      among("text_bytes", "[0, 0, 0, 8]"),
                                      among("checkpoint_heights", "[1, 2, 1000, 1000]")};
  static constexpr std::array kInvariants{
      signs_once<Prevote, &Prevote::height, &Prevote::round>("one_prevote"),
      signs_once<Precommit, &Precommit::height, &Precommit::round>("one_precommit"),
      same_state_at<State, &consensus::StoreReplica::applied, &consensus::StoreReplica::machine>(),
      bounded_memory<State, &logged_rounds, &most_logged_rounds>()};

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  static std::vector<Gauge> gauges(const State& state);
};

}  // namespace parley::tendermint
