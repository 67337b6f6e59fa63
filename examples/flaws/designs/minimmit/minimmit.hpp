// Minimmit: 2f+1 votes or nullifies end a view, and n-f votes finalise. It needs n >= 5f+1.
#pragma once
#include "parley/protocol.hpp"

namespace parley::minimmit {
enum class Flaw { kNone, kNoLateNullify, kTimeoutAfterVote };
struct Block {
  std::uint64_t view = 0;
  DigestOf<Block> parent;
  std::string payload;
};
using Hash = DigestOf<Block>;
struct Propose {
  Block block;
};
struct Vote {
  Block block;
};
struct Nullify {
  std::uint64_t view = 0;
};
struct Votes {
  std::vector<Signed<Vote>> list;
};
struct Nullifies {
  std::vector<Signed<Nullify>> list;
};
struct Final {
  std::uint64_t height = 0;
  Hash block;
};
struct Chain {
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "one block at each height"},
      PropertyInfo{"growth", PropertyKind::kEventually, "every correct replica finalises three blocks"}};
  ProcessSet behind;
  std::map<std::uint64_t, Hash> blocks;
  bool forked = false;
  void observe(ProcessId who, const Final& f) {
    forked |= blocks.try_emplace(f.height, f.block).first->second != f.block;
    if (f.height >= 3) behind.erase(who);
  }
  PropertySet broken() const { return PropertySet::of_if(forked, 0); }
  PropertySet unfulfilled() const { return PropertySet::of_if(!behind.empty(), 1); }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 6, t = 1;
    std::chrono::milliseconds timeout{200};
    Flaw flaw = Flaw::kNone;
  };
  struct Slot {
    std::optional<Block> proposal;
    std::map<Hash, std::map<ProcessId, Signed<Vote>>> votes;
    std::map<ProcessId, Signed<Nullify>> nullifies;
    std::optional<Hash> notarized, voted;
    bool nullified = false;
  };
  struct State {
    std::uint64_t view = 1;
    std::map<std::uint64_t, Slot> slots;
    std::map<Hash, Block> notarized{{Hash{}, Block{}}};
    std::set<Hash> to_finalize;
  };
  struct Timer {};
  using Message = std::variant<Propose, Votes, Nullifies>;
  using Output = Final;
  using Problem = Chain;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "minimmit";
  static std::size_t mini(const Config& c) { return 2 * c.t + 1; }

  static void add_vote(const Config& c, State& s, const Signed<Vote>& vote, Ctx& ctx) {
    const Block& block = vote.statement().block;
    const Hash hash = Hash::from(block);
    auto& votes = s.slots[block.view].votes[hash];
    if (!votes.emplace(vote.signer(), vote).second) return;
    if (votes.size() == mini(c)) {
      s.notarized[hash] = block;
      s.slots[block.view].notarized = hash;
      Votes proof;
      for (const auto& [id, v] : votes) proof.list.push_back(v);
      ctx.broadcast(proof);
    }
    if (votes.size() == c.n - c.t) s.to_finalize.insert(hash);
  }
  static void add_nullify(const Config& c, State& s, const Signed<Nullify>& vote, Ctx& ctx) {
    auto& votes = s.slots[vote.statement().view].nullifies;
    if (!votes.emplace(vote.signer(), vote).second || votes.size() != mini(c)) return;
    Nullifies proof;
    for (const auto& [id, v] : votes) proof.list.push_back(v);
    ctx.broadcast(proof);
  }
  static void cast_vote(const Config& c, State& s, const Block& block, Ctx& ctx) {
    s.slots[s.view].voted = Hash::from(block);
    const auto vote = ctx.sign(Vote{block});
    ctx.broadcast(Votes{{vote}});
    add_vote(c, s, vote, ctx);
  }
  static void cast_nullify(const Config& c, State& s, Ctx& ctx) {
    s.slots[s.view].nullified = true;
    const auto vote = ctx.sign(Nullify{s.view});
    ctx.broadcast(Nullifies{{vote}});
    add_nullify(c, s, vote, ctx);
  }
  static bool extends_safely(const Config& c, State& s, const Block& block) {
    const auto parent = s.notarized.find(block.parent);
    if (parent == s.notarized.end() || parent->second.view >= block.view) return false;
    for (auto v = parent->second.view + 1; v < block.view; ++v)
      if (s.slots[v].nullifies.size() < mini(c)) return false;
    return true;
  }
  static bool contradicted(const Config& c, const Slot& slot) {
    ProcessSet against;
    for (const auto& [id, v] : slot.nullifies) against.insert(id);
    if (c.flaw != Flaw::kNoLateNullify)  // the flawed version forgets votes for other blocks
      for (const auto& [hash, votes] : slot.votes)
        if (hash != *slot.voted)
          for (const auto& [id, v] : votes) against.insert(id);
    return against.size() >= mini(c);
  }
  static void enter_view(const Config& c, State& s, Ctx& ctx) {
    ctx.set_timer({}, c.timeout);
    if (s.view % c.n != ctx.self().value) return;
    auto v = s.view - 1;
    while (v > 0 && !s.slots[v].notarized) --v;
    s.slots[s.view].proposal = Block{s.view, v ? *s.slots[v].notarized : Hash{}, "batch " + std::to_string(s.view)};
    ctx.broadcast(Propose{*s.slots[s.view].proposal});
  }
  static void finalize(State& s, Ctx& ctx) {
    std::erase_if(s.to_finalize, [&](Hash hash) {
      std::vector<Hash> path;
      for (; hash != Hash{}; hash = s.notarized.at(hash).parent) {
        if (!s.notarized.contains(hash)) return false;
        path.push_back(hash);
      }
      for (std::size_t i = 0; i < path.size(); ++i) ctx.emit({i + 1, path[path.size() - 1 - i]});
      return true;
    });
  }
  static void progress(const Config& c, State& s, Ctx& ctx) {
    for (;;) {
      Slot& slot = s.slots[s.view];
      if (!slot.voted && !slot.nullified) {
        if (slot.notarized)
          cast_vote(c, s, s.notarized.at(*slot.notarized), ctx);
        else if (slot.proposal && extends_safely(c, s, *slot.proposal))
          cast_vote(c, s, *slot.proposal, ctx);
      }
      if (slot.voted && !slot.nullified && contradicted(c, slot)) cast_nullify(c, s, ctx);
      if (!slot.notarized && slot.nullifies.size() < mini(c)) break;
      ++s.view;
      enter_view(c, s, ctx);
    }
    finalize(s, ctx);
  }
  static void on_start(const Config& c, State& s, Ctx& ctx) {
    enter_view(c, s, ctx);
    progress(c, s, ctx);
  }
  static void on_timer(const Config& c, State& s, const Timer&, Ctx& ctx) {
    const Slot& slot = s.slots[s.view];
    if (!slot.nullified && (!slot.voted || c.flaw == Flaw::kTimeoutAfterVote)) cast_nullify(c, s, ctx);
    progress(c, s, ctx);
  }
  static void on_message(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    if (auto* p = std::get_if<Propose>(&m)) {
      if (p->block.view % c.n == from.value && !s.slots[p->block.view].proposal)
        s.slots[p->block.view].proposal = p->block;
    } else if (auto* votes = std::get_if<Votes>(&m)) {
      for (const auto& v : votes->list) add_vote(c, s, v, ctx);
    } else {
      for (const auto& v : std::get<Nullifies>(m).list) add_nullify(c, s, v, ctx);
    }
    progress(c, s, ctx);
  }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct}; }
};
}  // namespace parley::minimmit
