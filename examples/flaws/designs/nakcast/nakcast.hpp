// Ordered multicast with negative acknowledgements. The sender's periodic status reveals a lost tail.
#pragma once
#include "parley/protocol.hpp"

namespace parley::nakcast {
using namespace std::chrono_literals;
enum class Flaw { kNone, kIgnoresTail, kAsksOnce };
struct Data {
  std::uint64_t seq = 0;
  std::string body;
};
struct Status {
  std::uint64_t highest = 0;
};
struct Nak {
  std::uint64_t seq = 0;
};
struct Delivered {
  std::uint64_t seq = 0;
};
struct Stats {
  std::uint64_t packets_in = 0, naks_out = 0, resent = 0;
};
struct Complete {
  static constexpr std::array kProperties{
      PropertyInfo{"complete", PropertyKind::kEventually, "every receiver gets the last message"}};
  ProcessSet waiting;
  std::uint64_t last = 0;
  void observe(ProcessId who, const Delivered& d) {
    if (d.seq == last) waiting.erase(who);
  }
  PropertySet broken() const { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 0); }
};
struct Protocol {
  struct Config {
    std::uint32_t n = 3, t = 0;
    std::uint64_t messages = 3;
    bool statistics = true;
    Flaw flaw = Flaw::kNone;
  };
  struct State {
    std::map<std::uint64_t, std::string> window;
    std::uint64_t next = 1, highest = 0;
    std::set<std::uint64_t> asked;
    Stats stats;
  };
  struct Timer {};
  using Message = std::variant<Data, Status, Nak>;
  using Output = Delivered;
  using Problem = Complete;
  using Ctx = Context<Protocol>;
  static constexpr std::string_view kName = "nakcast";
  static void request_gaps(const Config& c, State& s, Ctx& ctx) {
    for (auto seq = s.next; seq <= s.highest; ++seq) {
      if (s.window.contains(seq) || (c.flaw == Flaw::kAsksOnce && !s.asked.insert(seq).second)) continue;
      s.stats.naks_out += c.statistics;
      ctx.send(ProcessId{0}, Nak{seq});
    }
  }
  static void on_status(const Config& c, State& s, const Status& m, Ctx& ctx) {
    if (c.flaw != Flaw::kIgnoresTail) s.highest = std::max(s.highest, m.highest);
    request_gaps(c, s, ctx);
  }
  static void on_data(State& s, const Data& m, Ctx& ctx) {
    s.window.emplace(m.seq, m.body);
    s.highest = std::max(s.highest, m.seq);
    while (s.window.contains(s.next)) ctx.emit({s.next++});
  }
  static void on_start(const Config& c, State& s, Ctx& ctx) {
    if (ctx.self().value != 0) return;
    for (std::uint64_t seq = 1; seq <= c.messages; ++seq) {
      const Data data{seq, "line " + std::to_string(seq)};
      ctx.broadcast(data);
      on_data(s, data, ctx);
    }
    ctx.set_timer({}, 500ms);
  }
  static void on_timer(const Config&, State& s, const Timer&, Ctx& ctx) {
    ctx.broadcast(Status{s.highest});
    ctx.set_timer({}, 500ms);
  }
  static void on_message(const Config& c, State& s, ProcessId from, const Message& m, Ctx& ctx) {
    s.stats.packets_in += c.statistics;
    if (auto* data = std::get_if<Data>(&m)) on_data(s, *data, ctx);
    if (auto* status = std::get_if<Status>(&m)) on_status(c, s, *status, ctx);
    if (auto* nak = std::get_if<Nak>(&m)) {
      s.stats.resent += c.statistics;
      ctx.send(from, Data{nak->seq, s.window.at(nak->seq)});
    }
  }
  static Problem problem(const Config& c, const ProcessSet& correct) { return {correct, c.messages}; }
};
}  // namespace parley::nakcast
