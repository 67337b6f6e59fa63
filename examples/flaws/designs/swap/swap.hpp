// A cross-chain swap with hashed timelocks. p0 and p1 trade; p2 and p3 are the two chains.
#pragma once
#include "parley/protocol.hpp"

namespace parley::swap {
// kAnySize: chain B takes any secret, chain A only 32 bytes. kPushLimit: they take up to 2048 and 520 bytes.
enum class Flaw { kNone, kAnySize, kPushLimit, kNoMargin };
constexpr ProcessId kAlice{0}, kBob{1}, kChainA{2}, kChainB{3};
using Hash = DigestOf<std::string>;
struct Contract {
  Hash hash;
  std::uint64_t expiry = 0;
};
struct Lock {
  Contract contract;
};
struct Locked {
  Contract contract;
};
struct Redeem {
  std::string secret;
};
struct Revealed {
  std::string secret;
};
struct Settled {
  bool redeemed = false;
};
struct Atomicity {
  static constexpr std::array kProperties{
      PropertyInfo{"no_loss", PropertyKind::kAlways, "an honest party that pays is paid"},
      PropertyInfo{"swapped", PropertyKind::kSometimes, "both coins change hands"}};
  ProcessSet correct;
  std::optional<bool> a, b;
  void observe(ProcessId chain, const Settled& s) { (chain == kChainA ? a : b) = s.redeemed; }
  PropertySet broken() const {
    return PropertySet::of_if(a && b && *a != *b && correct.contains(*a ? kAlice : kBob), 0);
  }
  PropertySet witnessed() const { return PropertySet::of_if(a == true && b == true, 1); }
};
struct Protocol {
  struct Config {
    std::uint32_t n = 4, t = 1;
    std::uint64_t delta = 60, long_lock = 2880, short_lock = 1440;
    Flaw flaw = Flaw::kNone;
  };
  struct State {
    std::string secret;
    std::optional<Contract> contract;
    bool done = false;
  };
  struct Timer {};
  using Message = std::variant<Lock, Locked, Redeem, Revealed>;
  using Output = Settled;
  using Problem = Atomicity;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "swap";
  static std::vector<ProcessId> fallible(const Config&) { return {kAlice, kBob}; }
  static std::optional<ConfigProblem> validate(const Config& c) {
    if (c.n != 4) return ConfigProblem{"n", "must be 4"};
    return std::nullopt;
  }
  static bool size_ok(const Config& c, ProcessId chain, const std::string& secret) {
    if (c.flaw == Flaw::kPushLimit) return secret.size() <= (chain == kChainA ? 520 : 2048);
    return secret.size() == 32 || (c.flaw == Flaw::kAnySize && chain == kChainB);
  }
  static void chain(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    const ProcessId payer = ctx.self() == kChainA ? kAlice : kBob, payee = ctx.self() == kChainA ? kBob : kAlice;
    const std::uint64_t now = ctx.now().count;
    if (auto* lock = std::get_if<Lock>(&m); lock && from == payer && !s.contract) {
      if (lock->contract.expiry <= now || lock->contract.expiry > now + 10 * c.long_lock) return;
      s.contract = lock->contract;
      ctx.set_timer({}, Ticks{s.contract->expiry - now});
      ctx.send(payee, Locked{*s.contract});
    } else if (auto* redeem = std::get_if<Redeem>(&m); redeem && from == payee && s.contract && !s.done) {
      if (!size_ok(c, ctx.self(), redeem->secret) || Hash::from(redeem->secret) != s.contract->hash) return;
      s.done = true;
      ctx.cancel_timer({});
      ctx.emit({true});
      ctx.send(payer, Revealed{redeem->secret});
    }
  }
  static void alice(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    auto* locked = std::get_if<Locked>(&m);
    if (!locked || from != kChainB || locked->contract.hash != Hash::from(s.secret)) return;
    if (locked->contract.expiry > ctx.now().count + 2 * c.delta) ctx.send(kChainB, Redeem{s.secret});
  }
  static void bob(const Config& c, ProcessId from, const Message& m, Ctx& ctx) {
    if (auto* locked = std::get_if<Locked>(&m); locked && from == kChainA) {
      if (locked->contract.expiry < ctx.now().count + c.short_lock + 3 * c.delta) return;
      const auto expiry = c.flaw == Flaw::kNoMargin ? locked->contract.expiry : ctx.now().count + c.short_lock;
      ctx.send(kChainB, Lock{{locked->contract.hash, expiry}});
    } else if (auto* revealed = std::get_if<Revealed>(&m); revealed && from == kChainB) {
      ctx.send(kChainA, Redeem{revealed->secret});
    }
  }
  static void on_start(const Config& c, State& s, Ctx& ctx) {
    if (ctx.self() != kAlice) return;
    for (int i = 0; i < 32; ++i) s.secret.push_back("0123456789abcdef"[ctx.choose(16)]);
    ctx.send(kChainA, Lock{{Hash::from(s.secret), ctx.now().count + c.long_lock}});
  }
  static void on_timer(const Config&, State& s, const Timer&, Ctx& ctx) {
    s.done = true;
    ctx.emit({false});
  }
  static void on_message(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    if (ctx.self() == kAlice)
      alice(c, s, from, m, ctx);
    else if (ctx.self() == kBob)
      bob(c, from, m, ctx);
    else
      chain(c, s, from, m, ctx);
  }
  static Problem problem(const Config&, const ProcessSet& correct) { return {correct}; }
};
}  // namespace parley::swap
