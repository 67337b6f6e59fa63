// Leader election through a lease record with compare-and-set. p0 stores it; p1 asks for 30 s, and the others for 15 s.
#pragma once
#include "parley/protocol.hpp"

namespace parley::kube_lease {
using namespace std::chrono_literals;
using Millis = std::chrono::milliseconds;
enum class Flaw { kNone, kOwnDuration, kTrustsStamp, kCountsFromReply };
struct Lease {
  std::string holder;
  Millis duration{}, renewed{};
  std::uint64_t transitions = 0, version = 0;
};
struct Get {};
struct Current {
  Lease lease;
};
struct Update {
  Lease lease;
};
struct Updated {
  Lease lease;
};
struct Acted {
  std::uint64_t transitions = 0;
};
struct OneLeader {
  static constexpr std::array kProperties{
      PropertyInfo{"one_leader", PropertyKind::kAlways, "no leader acts after its successor"},
      PropertyInfo{"leads", PropertyKind::kSometimes, "somebody acts"}};
  std::uint64_t latest = 0;
  bool overlap = false;
  void observe(ProcessId, const Acted& a) {
    overlap |= a.transitions < latest;
    latest = std::max(latest, a.transitions);
  }
  PropertySet broken() const { return PropertySet::of_if(overlap, 0); }
  PropertySet witnessed() const { return PropertySet::of_if(latest > 0, 1); }
};
struct Protocol {
  struct Config {
    std::uint32_t n = 3, t = 0;
    Millis retry = 2s;
    Flaw flaw = Flaw::kNone;
  };
  struct State {
    Lease lease;
    Millis observed{}, leads_until{};
    std::uint64_t term = 0, renewals = 0;
  };
  struct Timer {};
  using Message = std::variant<Get, Current, Update, Updated>;
  using Output = Acted;
  using Problem = OneLeader;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "kube_lease";
  static constexpr bool kStandsLiars = false;
  static constexpr ProcessId kApi{0};
  static Millis now(Ctx& ctx) { return Millis(ctx.now().count); }
  static Millis duration(Ctx& ctx) { return ctx.self().value == 1 ? 30s : 15s; }

  static bool expired(const Config& c, const State& s, Ctx& ctx) {
    const Millis since = c.flaw == Flaw::kTrustsStamp ? s.lease.renewed : s.observed;
    return now(ctx) > since + (c.flaw == Flaw::kOwnDuration ? duration(ctx) : s.lease.duration);
  }
  static void try_acquire(const Config& c, State& s, const Lease& seen, Ctx& ctx) {
    if (seen.version < s.lease.version) return;
    if (seen.version > s.lease.version) {
      s.lease = seen;
      s.observed = now(ctx);
    }
    const std::string me = "pod-" + std::to_string(ctx.self().value);
    if (!seen.holder.empty() && seen.holder != me && !expired(c, s, ctx)) return;
    ctx.send(kApi, Update{{me, duration(ctx), now(ctx), seen.transitions + (seen.holder != me), seen.version}});
  }
  static void on_renewed(const Config& c, State& s, const Lease& lease, Ctx& ctx) {
    ++s.renewals;
    s.term = lease.transitions;
    s.leads_until = (c.flaw == Flaw::kCountsFromReply ? now(ctx) : lease.renewed) + lease.duration * 2 / 3;
  }
  static void on_start(const Config& c, State& s, Ctx& ctx) {
    if (ctx.self() != kApi) on_timer(c, s, {}, ctx);
  }
  static void on_timer(const Config& c, State& s, const Timer&, Ctx& ctx) {
    if (now(ctx) < s.leads_until) ctx.emit({s.term});
    ctx.send(kApi, Get{});
    ctx.set_timer({}, c.retry);
  }
  static void on_message(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    if (std::holds_alternative<Get>(m)) ctx.send(from, Current{s.lease});
    if (auto* u = std::get_if<Update>(&m); u && u->lease.version == s.lease.version) {
      s.lease = u->lease;
      ++s.lease.version;
      ctx.send(from, Updated{s.lease});
    }
    if (auto* current = std::get_if<Current>(&m)) try_acquire(c, s, current->lease, ctx);
    if (auto* updated = std::get_if<Updated>(&m)) on_renewed(c, s, updated->lease, ctx);
  }
};
}  // namespace parley::kube_lease
