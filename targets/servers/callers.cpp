#include "targets/servers/callers.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/message.hpp"
#include "support/error.hpp"

namespace parley::servers {

Callers::Callers(const TestSettings& settings, std::uint64_t seed, Workload& workload, ClusterProcess& cluster,
                 std::function<void(Event)> record)
    : settings_(settings),
      rng_(Rng::stream(seed, 2)),
      workload_(workload),
      cluster_(cluster),
      record_(std::move(record)),
      callers_(settings.clients()),
      programs_(settings.nodes),
      served_(settings.nodes, -1),
      last_errors_(settings.nodes, "its client did not answer init") {}

void Callers::attach(std::uint32_t node, std::uint32_t program) {
  std::string line;
  foreign::append_line(line, foreign::init_message({settings_.nodes, settings_.clients()}, {node}), "id", 0);
  cluster_.feed(programs_[node] = program, line);
}

Time Callers::draw_pause() {
  return time_of(2 * rng_.unit() * settings_.clients() / rate_);
}

void Callers::limit_pauses(Time now, Time longest) {
  longest_pause_ = longest;
  for (Caller& caller : callers_) limit_pause(caller, now);
}

void Callers::set_probing(bool is_probing, Time now) {
  if (std::exchange(is_probing_, is_probing) == is_probing) return;
  workload_.prefer_updates(is_probing);
  limit_pauses(now, longest_pause_);
}

void Callers::limit_pause(Caller& caller, Time now) const {
  const Time longest = is_probing_ ? kCallerPatience : longest_pause_;
  if (caller.due != kNever && caller.due - now > longest) caller.due = now + longest;
}

Time Callers::due_in_burst(Caller& caller, Time now) {
  const Time began = now - now % burst_.period;
  caller.planned = std::max(caller.planned, began - burst_.period) + draw_pause();
  const Time release = caller.planned - caller.planned % burst_.period + burst_.period;
  return std::max(now, release) + static_cast<Time>(rng_.unit() * static_cast<double>(burst_.jitter));
}

Time Callers::next_due() const {
  return std::ranges::min_element(callers_, {}, &Caller::due)->due;
}

// A client soon asks again, so that a node that wakes finds recent requests. Replies count however late they are.
void Callers::act(Time now) {
  constexpr long kMostOpen = 8;
  for (std::uint32_t client = 0; client < callers_.size(); ++client) {
    Caller& caller = callers_[client];
    if (caller.due > now) continue;
    const long open =
        std::ranges::count_if(caller.open, [now](const auto& call) { return call.second.asked + kLostRequest > now; });
    const std::uint32_t node = client % settings_.nodes;
    const std::string body = open < kMostOpen && !absent_.contains(node) ? workload_.ask(client, now) : "";
    caller.due = now + draw_pause() + (body.empty() ? 0 : kCallerPatience);
    limit_pause(caller, now);
    if (body.empty()) continue;
    const bool is_update = workload_.has_asked_for_update();
    Outcomes& outcomes = operations_[*foreign::string_of(foreign::member_of(body, "type"))];
    caller.open[caller.awaited = *foreign::integer_of(foreign::member_of(body, "msg_id"))] = {now, &outcomes,
                                                                                              is_update};
    cluster_.feed(programs_[node],
                  fmt::format("{{\"src\":\"c{}\",\"dest\":\"n{}\",\"body\":{}}}\n", client + 1, node, body));
    record_({now,
             Event::Kind::kRequest,
             node,
             fmt::format("c{} {}", client + 1, body),
             false,
             {client, caller.awaited},
             is_update});
  }
}

void Callers::receive(std::uint32_t node, std::string_view line, Time now) {
  constexpr Time kBackoff = time_of(0.2);
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return;
  const std::string dest = foreign::string_of(foreign::member_of(line, "dest")).value_or("");
  const std::string_view body = foreign::member_of(line, "body");
  if (dest == foreign::kSetupClient) {
    for (std::size_t client = node; client < callers_.size(); client += settings_.nodes)
      callers_[client].due = now + draw_pause();
    last_errors_[node] = "its client reported no error";
    return;
  }
  const std::int64_t id = foreign::integer_of(foreign::member_of(body, "in_reply_to")).value_or(0);
  const auto client =
      static_cast<std::uint32_t>(dest.starts_with('c') ? foreign::integer_of(dest.substr(1)).value_or(0) : 0) - 1;
  if (client >= callers_.size() || !callers_[client].open.contains(id))
    throw EnvironmentError(
        fmt::format("the client of n{} printed {}, which answers no open request; log to standard error", node,
                    foreign::excerpt(line)));
  Caller& caller = callers_[client];
  const auto [asked, outcomes, is_update] = caller.open.extract(id).mapped();
  const bool is_served = workload_.receive(client, body, now);
  if (is_served) served_[node] = std::max(served_[node], asked);
  outcomes->served += is_served ? 1U : 0U;
  const std::optional<std::int64_t> code = foreign::integer_of(foreign::member_of(body, "code"));
  outcomes->unsupported += code == kNotSupported ? 1U : 0U;
  if (!is_served) outcomes->last_error = last_errors_[node] = "its last error was " + foreign::excerpt(body);
  const bool is_error = foreign::string_of(foreign::member_of(body, "type")) == "error";
  if (id == caller.awaited)
    caller.due = burst_.period > 0 ? due_in_burst(caller, now)
                                   : std::max(asked + draw_pause(), is_served ? now : now + kBackoff);
  limit_pause(caller, now);
  record_({now,
           is_served ? Event::Kind::kServed : Event::Kind::kError,
           node,
           fmt::format("{} {}", dest, body),
           false,
           {client, id},
           is_update && (is_served ? !is_error : code != kNotSupported)});
}

std::set<std::uint32_t> Callers::serving_since(Time time) const {
  std::set<std::uint32_t> nodes;
  for (std::uint32_t node = 0; node < served_.size(); ++node)
    if (served_[node] >= time) nodes.insert(node);
  return nodes;
}

}  // namespace parley::servers
