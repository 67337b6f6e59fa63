// Casper FFG. The chain is in memory; the epoch and the slashing protection are on disk.
#pragma once
#include "parley/protocol.hpp"

namespace parley::ffg {
enum class Flaw { kNone, kTargetAsSource, kDistantChild };
struct Checkpoint {
  std::vector<std::uint64_t> epochs;  // of its ancestors and itself; empty for genesis
  std::uint64_t epoch() const { return epochs.empty() ? 0 : epochs.back(); }
  bool extends(const Checkpoint& other) const {
    return other.epochs.size() <= epochs.size() && std::equal(other.epochs.begin(), other.epochs.end(), epochs.begin());
  }
  auto operator<=>(const Checkpoint&) const = default;
};
struct Propose {
  Checkpoint target;
};
struct Attest {
  Checkpoint source, target;
  auto operator<=>(const Attest&) const = default;
};
struct Span {
  std::uint64_t source = 0, target = 0;
};
struct NewEpoch {
  std::uint64_t epoch = 0;
};
struct Disk {
  std::uint64_t epoch = 0;
  std::vector<Span> history;
};
inline void apply(Disk& disk, const std::variant<Span, NewEpoch>& record) {
  if (auto* span = std::get_if<Span>(&record))
    disk.history.push_back(*span);
  else
    disk.epoch = std::get<NewEpoch>(record).epoch;
}
struct Finality {
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "final checkpoints lie on one chain"},
      PropertyInfo{"finality", PropertyKind::kSometimes, "two checkpoints are final"}};
  Checkpoint longest;
  bool forked = false;
  void observe(ProcessId, const Checkpoint& c) {
    if (c.extends(longest))
      longest = c;
    else
      forked |= !longest.extends(c);
  }
  PropertySet broken() const { return PropertySet::of_if(forked, 0); }
  PropertySet witnessed() const { return PropertySet::of_if(longest.epochs.size() >= 2, 1); }
};
struct Protocol {
  struct Config {
    std::uint32_t n = 4, t = 1;
    std::chrono::seconds epoch_length{384};
    Flaw flaw = Flaw::kNone;
  };
  struct State {
    std::uint64_t epoch = 0;
    std::vector<Span> history;
    std::map<Attest, ProcessSet> links;
    std::set<Checkpoint> justified{Checkpoint{}};
    Checkpoint best;
    std::uint64_t refused = 0;
  };
  struct Timer {};
  using Durable = Disk;
  using Record = std::variant<Span, NewEpoch>;
  using Message = std::variant<Propose, Attest>;
  using Output = Checkpoint;
  using Problem = Finality;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "ffg";
  static State initial(const Config&, ProcessId, const Disk& disk) { return {disk.epoch, disk.history}; }

  static bool check_and_insert(const Config& c, State& s, const Attest& a, Ctx& ctx) {
    const Span span{c.flaw == Flaw::kTargetAsSource ? a.target.epoch() : a.source.epoch(), a.target.epoch()};
    for (const Span& old : s.history)
      if (old.target == span.target || (span.source < old.source && old.target < span.target) ||
          (old.source < span.source && span.target < old.target))
        return false;
    s.history.push_back(span);
    ctx.persist(span);
    return true;
  }
  static void weigh_links(const Config& c, State& s, Ctx& ctx) {
    for (const auto& [link, voters] : s.links) {  // ancestors sort first
      if (3 * voters.size() <= 2 * c.n || !s.justified.contains(link.source) || !s.justified.insert(link.target).second)
        continue;
      if (link.target.epoch() > s.best.epoch()) s.best = link.target;
      if (link.target.epoch() == link.source.epoch() + 1 || c.flaw == Flaw::kDistantChild) ctx.emit(link.source);
    }
  }
  static void on_propose(const Config& c, State& s, const Checkpoint& target, Ctx& ctx) {
    if (target.epoch() != s.epoch || s.best.epoch() >= s.epoch || !target.extends(s.best)) return;
    const Attest attest{s.best, target};
    if (!check_and_insert(c, s, attest, ctx)) {
      ++s.refused;
      return;
    }
    ctx.broadcast(attest);
    s.links[attest].insert(ctx.self());
    weigh_links(c, s, ctx);
  }
  static void on_start(const Config& c, State&, Ctx& ctx) { ctx.set_timer({}, c.epoch_length); }
  static void on_timer(const Config& c, State& s, const Timer&, Ctx& ctx) {
    ctx.persist(NewEpoch{++s.epoch});
    ctx.set_timer({}, c.epoch_length);
    if (s.epoch % c.n != ctx.self().value) return;
    Checkpoint target = s.best;
    target.epochs.push_back(s.epoch);
    ctx.broadcast(Propose{target});
    on_propose(c, s, target, ctx);
  }
  static void on_message(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    if (auto* p = std::get_if<Propose>(&m)) {
      if (s.epoch % c.n == from.value) on_propose(c, s, p->target, ctx);
    } else if (s.links[std::get<Attest>(m)].insert(from)) {
      weigh_links(c, s, ctx);
    }
  }
};
}  // namespace parley::ffg
