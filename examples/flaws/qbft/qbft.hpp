// IBFT 2.0 and QBFT, for one height, with hashed blocks. A round change may claim a prepared block, and must prove it.
// With `repeated_prepares` the proof's authors need not differ.
// That lets one validator replace a block that another has already imported.
#pragma once

#include <chrono>

#include "../log_properties.hpp"
#include "parley/protocol.hpp"

namespace parley::qbft {

using Hash = crypto::Digest;

struct Block {
  std::string coinbase;
  std::vector<std::string> transactions;
  Hash hash() const {
    std::string bytes = std::to_string(coinbase.size()) + ":" + coinbase;
    for (const std::string& transaction : transactions) bytes += std::to_string(transaction.size()) + ":" + transaction;
    return crypto::sha256(bytes);
  }
};

struct Prepare {
  std::uint32_t round = 0;
  Hash digest;
};
struct Commit {
  std::uint32_t round = 0;
  Hash digest;
};
struct Claim {
  std::uint32_t round = 0;
  std::optional<Prepare> prepared;
};
struct RoundChange {
  Signed<Claim> claim;
  std::optional<Block> block;
  std::vector<Signed<Prepare>> prepares;
};
struct Proposal {
  std::uint32_t round = 0;
  Block block;
  std::vector<Signed<Claim>> claims;
  std::vector<Signed<Prepare>> prepares;
};
struct Sealed {
  Certificate<Commit> seals;
};

enum class Flaw { kNone, kRepeatedPrepares };
struct Genesis {
  std::uint32_t n = 4;
  std::uint32_t t = 1;
  Flaw flaw = Flaw::kNone;
  ProcessId proposer(std::uint32_t round) const { return ProcessId{round % n}; }
  std::size_t quorum() const { return 2 * n / 3 + 1; }
};
struct RoundExpiry {};

inline bool proves_prepared(const Genesis& genesis, const Prepare& claimed,
                            const std::vector<Signed<Prepare>>& prepares) {
  std::set<ProcessId> authors;
  for (const auto& prepare : prepares) {
    if (prepare.statement().round != claimed.round || prepare.statement().digest != claimed.digest) return false;
    authors.insert(prepare.signer());
  }
  return (genesis.flaw == Flaw::kRepeatedPrepares ? prepares.size() : authors.size()) >= genesis.quorum();  // FLAW
}

inline bool is_justified(const Genesis& genesis, const Proposal& proposal) {
  if (proposal.round == 0) return true;
  std::set<ProcessId> authors;
  std::optional<Prepare> best;
  for (const auto& claim : proposal.claims) {
    const auto& [round, prepared] = claim.statement();
    if (round != proposal.round || (prepared && prepared->round >= round) || !authors.insert(claim.signer()).second)
      return false;
    if (prepared && (!best || prepared->round > best->round)) best = prepared;
  }
  if (authors.size() < genesis.quorum()) return false;
  return !best || (best->digest == proposal.block.hash() && proves_prepared(genesis, *best, proposal.prepares));
}

class Validator {
 public:
  std::uint32_t round() const { return round_; }
  bool has_imported() const { return imported_; }

  void start(const Genesis& genesis, auto& io) {
    enter(0, io);
    if (genesis.proposer(0) == io.self()) gossip(genesis, Proposal{0, build(io.self()), {}, {}}, io);
  }

  void change_round(const Genesis& genesis, std::uint32_t round, auto& io) {
    enter(round, io);
    Claim claim{round, std::nullopt};
    if (!proof_.empty()) claim.prepared = proof_.front().statement();
    gossip(genesis, RoundChange{io.sign(claim), prepared_block_, proof_}, io);
  }

  void handle(const Genesis& genesis, ProcessId from, const Proposal& proposal, auto& io) {
    if (from != genesis.proposer(proposal.round) || proposal.round < round_ || (proposal.round == round_ && block_))
      return;
    if (!is_justified(genesis, proposal)) return;
    enter(proposal.round, io);
    block_ = proposal.block;
    gossip(genesis, io.sign(Prepare{round_, block_->hash()}), io);
  }

  void handle(const Genesis& genesis, ProcessId, const Signed<Prepare>& prepare, auto& io) {
    const auto& [round, digest] = prepare.statement();
    if (round < round_) return;
    auto& votes = prepares_[{round, digest}];
    votes.add(genesis, prepare);
    if (round != round_ || committed_ || !block_ || !votes.has_quorum(genesis) || block_->hash() != digest) return;
    committed_ = true;
    prepared_block_ = block_;
    proof_.assign(votes.votes.begin(), votes.votes.end());
    gossip(genesis, io.sign(Commit{round, digest}), io);
  }

  void handle(const Genesis& genesis, ProcessId from, const Signed<Commit>& commit, auto& io) {
    auto& seals = commits_[{commit.statement().round, commit.statement().digest}];
    if (seals.add(genesis, commit)) handle(genesis, from, Sealed{seals}, io);
  }

  void handle(const Genesis& genesis, ProcessId, const Sealed& sealed, auto& io) {
    if (!sealed.seals.has_quorum(genesis)) return;
    imported_ = true;
    io.cancel_timer(RoundExpiry{});
    io.broadcast(sealed);
    io.emit({1, sealed.seals.statement().digest});
  }

  void handle(const Genesis& genesis, ProcessId from, const RoundChange& change, auto& io) {
    const auto& [round, prepared] = change.claim.statement();
    if (change.claim.signer() != from || round < round_) return;
    if (prepared && (prepared->round >= round || !change.block || change.block->hash() != prepared->digest ||
                     !proves_prepared(genesis, *prepared, change.prepares))) {
      return;
    }
    if (!changes_[round].emplace(from, change).second) return;
    if (round > round_ && changes_[round].size() > genesis.t) return change_round(genesis, round, io);
    if (round == round_ && !block_ && changes_[round].size() >= genesis.quorum() &&
        genesis.proposer(round) == io.self())
      propose(genesis, io);
  }

 private:
  void propose(const Genesis& genesis, auto& io) {
    Proposal proposal{round_, build(io.self()), {}, {}};
    std::optional<std::uint32_t> best;
    for (const auto& [author, change] : changes_[round_]) {
      proposal.claims.push_back(change.claim);
      const auto& prepared = change.claim.statement().prepared;
      if (!prepared || prepared->round <= best) continue;
      best = prepared->round;
      proposal.block = *change.block;
      proposal.prepares = change.prepares;
    }
    gossip(genesis, proposal, io);
  }

  void enter(std::uint32_t round, auto& io) {
    round_ = round;
    block_.reset();
    committed_ = false;
    changes_.erase(changes_.begin(), changes_.lower_bound(round));
    io.set_timer(RoundExpiry{}, std::chrono::milliseconds(20) * (1 << std::min(round, 30U)));
  }
  void gossip(const Genesis& genesis, const auto& message, auto& io) {
    io.broadcast(message);
    handle(genesis, io.self(), message, io);
  }
  static Block build(ProcessId self) {
    return {"validator-" + std::to_string(self.value), {"pay " + std::to_string(self.value)}};
  }

  std::uint32_t round_ = 0;
  std::optional<Block> block_;
  bool committed_ = false;
  bool imported_ = false;
  std::optional<Block> prepared_block_;
  std::vector<Signed<Prepare>> proof_;
  std::map<std::pair<std::uint32_t, Hash>, Certificate<Prepare>> prepares_;
  std::map<std::pair<std::uint32_t, Hash>, Certificate<Commit>> commits_;
  std::map<std::uint32_t, std::map<ProcessId, RoundChange>> changes_;
  BOOST_DESCRIBE_CLASS(Validator, (), (), (),
                       (round_, block_, committed_, imported_, prepared_block_, proof_, prepares_, commits_, changes_))
};

struct Protocol {
  using Config = Genesis;
  using State = Validator;
  using Timer = RoundExpiry;
  using Message = std::variant<Proposal, Signed<Prepare>, Signed<Commit>, RoundChange, Sealed>;
  using Output = logs::Committed<Hash>;
  using Problem = logs::Properties<Hash>;
  static constexpr std::string_view kName = "qbft";

  static void on_start(const Config& config, State& state, Context<Protocol>& context) { state.start(config, context); }
  static void on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
    state.change_round(config, state.round() + 1, context);
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (!state.has_imported())
      std::visit([&](const auto& content) { state.handle(config, from, content, context); }, message);
  }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
};
static_assert(Process<Protocol>);

}  // namespace parley::qbft
