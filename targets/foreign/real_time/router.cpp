#include "targets/foreign/real_time/router.hpp"

#include <algorithm>
#include <cmath>
#include <csignal>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/mutation.hpp"
#include "support/error.hpp"
#include "targets/foreign/workloads/client.hpp"

namespace parley::foreign {
namespace {

constexpr std::size_t kMaxQueuedMib = 64;  // in flight, and unread by each node
constexpr double kLinkFaultChance = 0.1;
constexpr Microseconds kSlowLinkDelay = 500'000;
constexpr Microseconds kStartupHold = 5'000'000;
constexpr Microseconds kLongestWait = 50'000;
constexpr Microseconds kLongestTurn = 250'000;  // of exchange(); the rest of a longer one is a stall
constexpr Microseconds kSecondReplyWait = 2'000'000;
// Deliveries that are due within this time share one wake-up, which costs more than a message does.
constexpr Microseconds kDeliveryGrain = 1000;

Microseconds draw_latency(const Settings& settings, Rng& rng) {
  constexpr std::uint64_t kSteps = 1 << 30;
  const Microseconds mean = microseconds_of(settings.latency / 1000);
  if (settings.latency_dist == "uniform") return rng.below(2 * mean + 1);
  if (settings.latency_dist == "constant") return mean;
  return microseconds_of(settings.latency / 1000 * std::log(kSteps / static_cast<double>(1 + rng.below(kSteps))));
}

void log_message(std::string_view event, const Message& message) {
  constexpr std::size_t kMaxBodyBytes = 4096;
  fmt::print(stderr, "{} {} -> {}: {}\n", event, message.src, message.dest, excerpt(message.body, kMaxBodyBytes));
}

}  // namespace

Router::Router(const Program& program, const Instance& instance, Rng rng, Journal& journal)
    : program_(program),
      instance_(instance),
      roster_(instance.roster),
      rng_(rng),
      choices_(rng_),
      journal_(journal),
      sent_bytes_(roster_.nodes) {
  for (std::uint32_t id = 0; id < roster_.nodes; ++id) replicas_.push_back({{id}, roster_.name_of({id})});
  if (instance.has_fault("twins"))
    replicas_.push_back({{*instance.byzantine}, roster_.node_name(*instance.byzantine) + "-twin"});
  for (std::uint32_t id = 0; id <= roster_.services().value; ++id) journal_.note(0, {id}, world::EventKind::kStart);
  std::string folder = std::filesystem::absolute(program.logs / "data-XXXXXX");
  if (mkdtemp(folder.data()) == nullptr) throw EnvironmentError("cannot make a folder in " + program.logs.string());
  data_.path = folder;
  for (Replica& replica : replicas_) launch(replica);
}

Router::Scratch::~Scratch() {
  std::error_code ignored;
  if (!path.empty()) std::filesystem::remove_all(path, ignored);
}

void Router::launch(Replica& replica) {
  std::filesystem::create_directory(data_.path / replica.name);
  replica.process = std::make_unique<NodeProcess>(program_, roster_, replica.name, program_.log_of(replica.name),
                                                  data_.path / replica.name);
  replica.started = now_;
  replica.setup_replies = 0;
  replica.is_paused = false;
  replica.ignored_reply.clear();
  append_line(replica.process->input(), init_message(roster_, replica.id), "id", next_serial_++);
}

bool Router::is_ready(const Replica& replica) const {
  return replica.setup_replies == (instance_.workload == Workload::kBroadcast ? 2 : 1);
}

bool Router::is_ready() const {
  return std::ranges::all_of(replicas_, [this](const Replica& replica) { return is_ready(replica); });
}

bool Router::is_later(const Flight& a, const Flight& b) {
  return std::tie(a.due, a.serial) > std::tie(b.due, b.serial);
}

void Router::wait(Microseconds until) {
  polled_.clear();
  for (Replica& replica : replicas_) {
    if (replica.process == nullptr) continue;
    replica.process->flush();
    for (const pollfd& descriptor : replica.process->descriptors()) polled_.push_back(descriptor);
  }
  if (!flights_.empty()) until = std::min(until, flights_.front().due);
  const Microseconds left = until <= now_ ? 0 : std::clamp(until - now_, kDeliveryGrain, kLongestWait);
  poll(polled_.data(), polled_.size(), static_cast<int>(left / 1000));
  const Microseconds elapsed =
      microseconds_of(std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count());
  now_ = std::min(elapsed - stalled_, now_ + kLongestTurn);
  stalled_ = elapsed - now_;
}

void Router::exchange(Microseconds until, Receive receive) {
  const auto deliver_due = [&] {
    while (!flights_.empty() && flights_.front().due <= now_) {
      std::pop_heap(flights_.begin(), flights_.end(), &is_later);
      const Flight flight = std::move(flights_.back());
      flights_.pop_back();
      flight_bytes_ -= sizeof flight + flight.message.body.size();
      deliver(flight, receive);
    }
  };
  deliver_due();
  wait(until);
  std::span<const pollfd> polled = polled_;
  for (Replica& replica : replicas_) {
    if (replica.process == nullptr) continue;
    if (!replica.process->read(polled, [&](Message& message) { take(replica, message); })) note_end(replica);
    polled = polled.subspan(std::tuple_size_v<NodeProcess::Descriptors>);
    if (replica.is_paused) replica.started = replica.ignored_at = now_;
    if (replica.process != nullptr && !is_ready(replica)) check_setup(replica);
  }
  deliver_due();
}

void Router::check_setup(Replica& replica) const {
  if (!replica.ignored_reply.empty() && now_ > replica.ignored_at + kSecondReplyWait)
    replica.process->fail(replica.ignored_reply);
  if (std::chrono::microseconds(now_ - replica.started) < kNodePatience) return;
  replica.setup_replies == 0 ? replica.process->fail_to_start() : replica.process->fail("did not answer topology");
}

bool Router::strikes(std::string_view fault, bool applies) {
  if (applies) counts_.struck.insert(fault);
  return applies;
}

void Router::note_end(Replica& replica) {
  const std::string end = replica.process->describe_end();
  if (!is_ready(replica) && !replica.has_restarted)
    throw EnvironmentError(fmt::format("node {} before it answered {}; {}", end,
                                       replica.setup_replies == 0 ? "init" : "topology",
                                       replica.process->last_words()));
  // A Byzantine node may stop at any time.
  if (exit_.empty() && replica.id.value != instance_.byzantine) {
    exit_ = end + "; " + replica.process->last_words();
    exit_log_ = replica.process->error_tail();
  }
  journal_.note(now_, replica.id, world::EventKind::kCrash);
  replica.process.reset();
}

void Router::take_setup_reply(Replica& replica, const Message& message) {
  const std::optional<std::string> type = string_of(member_of(message.body, "type"));
  // A handler and its client library may both answer init.
  if (is_ready(replica) || (replica.setup_replies > 0 && type == "init_ok")) return;
  const bool is_init = replica.setup_replies == 0;
  if (is_init && type != "init_ok") replica.process->fail_to_start(message.body);
  if (!is_init && type != "topology_ok") replica.process->fail("answered topology with " + excerpt(message.body));
  if (instance_.is_thorough()) replica.ignored_reply = check_setup_reply(message.body, is_init);
  replica.ignored_at = now_;
  if (!replica.ignored_reply.empty()) return;
  ++replica.setup_replies;
  if (!is_init) return;
  wants_extension_ = wants_extension_ || !extension_of(message.body).empty();
  if (!is_ready(replica) && !wants_extension_)
    append_line(replica.process->input(), topology_message(instance_, replica.id), "id", next_serial_++);
}

void Router::take(Replica& replica, Message& message) {
  replica.last_output = now_;
  if (message.dest == kSetupClient) return take_setup_reply(replica, message);
  const std::optional<ProcessId> to = roster_.id_of(message.dest);
  if (!to && wants_extension_) return;
  if (!to) replica.process->fail("sent a message to parley without asking for the extension in init_ok");
  sent_bytes_[replica.id.value] += message.body.size();
  if (replica.id.value == instance_.byzantine) {
    if (twin_side_.contains(*to) != is_second_twin(replica)) return;
    strikes("twins", is_second_twin(replica));
    choices_.begin_step();
    if (mutates_ && roster_.is_node(*to) && rng_.chance(kLinkFaultChance)) {
      const std::string original = message.body;
      instance_.mutates_any_value() ? mutate_value(message.body, roster_, choices_)
                                    : mutate_body(message.body, choices_);
      strikes("mutate", message.body != original);
    }
  }
  send(replica.id, *to, std::move(message));
}

// As in Maelstrom, links to clients are instant: latency there would hide anomalies.
void Router::send(ProcessId from, ProcessId to, Message message) {
  ++counts_.messages;
  if (!roster_.is_client(from) && !roster_.is_client(to)) ++counts_.between_servers;
  if (program_.logs_sends) log_message("send", message);
  const std::size_t record = journal_.send(now_, from, to, message);
  Flight flight{now_, 0, from, to, record, std::move(message)};
  if (roster_.is_node(from) && roster_.is_node(to)) {
    ++counts_.between_nodes;
    strikes("reorder", counts_.between_nodes == 2 && instance_.settings.latency > 0 &&
                           instance_.settings.latency_dist != "constant");
    if (strikes("loss", loses_ && rng_.chance(kLinkFaultChance))) return void(++counts_.dropped);
    if (strikes("delay", slow_node_ == from || slow_node_ == to)) flight.due += rng_.below(2 * kSlowLinkDelay);
    if (strikes("duplicate", duplicates_ && rng_.chance(kLinkFaultChance))) {
      Flight copy = flight;
      copy.due += rng_.below(kSlowLinkDelay);
      schedule(std::move(copy));
    }
  }
  schedule(std::move(flight));
}

void Router::schedule(Flight flight) {
  if (!roster_.is_client(flight.from) && !roster_.is_client(flight.to))
    flight.due += draw_latency(instance_.settings, rng_);
  flight.serial = next_serial_++;
  flight_bytes_ += sizeof flight + flight.message.body.size();
  flights_.push_back(std::move(flight));
  std::push_heap(flights_.begin(), flights_.end(), &is_later);
  if (flight_bytes_ > kMaxQueuedMib << 20) fail_busiest(fmt::format("more than {} MiB are in flight", kMaxQueuedMib));
}

void Router::fail_busiest(const std::string& symptom) {
  Replica& busiest = replicas_[static_cast<std::size_t>(std::ranges::max_element(sent_bytes_) - sent_bytes_.begin())];
  const std::string what = "floods the network: " + symptom;
  if (busiest.process != nullptr) busiest.process->fail(what);
  throw EnvironmentError("node " + busiest.name + " " + what);
}

void Router::deliver(const Flight& flight, Receive receive) {
  if (roster_.is_node(flight.to)) return deliver_to_node(flight);
  journal_.deliver(now_, flight.record);
  if (program_.logs_receipts) log_message("recv", flight.message);
  if (roster_.is_client(flight.to)) return receive(flight.to, flight.message);
  choices_.begin_step();
  Message reply = serve(services_, flight.message, choices_);
  const ProcessId to = roster_.id_of(reply.dest).value_or(flight.from);
  if (to != flight.to) send(flight.to, to, std::move(reply));
}

void Router::deliver_to_node(const Flight& flight) {
  const bool to_twin = flight.to.value == instance_.byzantine && twin_side_.contains(flight.from);
  Replica& replica = to_twin ? replicas_.back() : replicas_[flight.to.value];
  // Nodes start at different speeds, and few expect a peer before init. Those that wait for one get it later.
  const bool is_starting = !replica.starts_alone && !is_ready(replica) && now_ < replica.started + kStartupHold;
  if (is_starting && roster_.is_node(flight.from))
    return schedule({now_ + kLongestWait, 0, flight.from, flight.to, flight.record, flight.message});
  const bool is_cut = roster_.is_node(flight.from) && partition_.separates(flight.from, flight.to);
  // A restarting node hears only the services, which it may need before it can answer init.
  const bool is_restarting = replica.starts_alone && !is_ready(replica) && flight.from != roster_.services();
  if (strikes("partition", is_cut) || is_restarting || replica.process == nullptr) return void(++counts_.dropped);
  std::string& input = replica.process->input();
  if (input.size() > kMaxQueuedMib << 20) {
    if (replica.is_paused) return void(++counts_.dropped);
    fail_busiest(fmt::format("more than {} MiB wait for {} to read them", kMaxQueuedMib, replica.name));
  }
  journal_.deliver(now_, flight.record);
  strikes("twins", to_twin);
  if (program_.logs_receipts) log_message("recv", flight.message);
  append_line(input, flight.message, "id", flight.serial);
  if (roster_.is_client(flight.from) && replica.last_request <= replica.last_output) replica.last_request = now_ + 1;
}

void Router::apply(const FaultEvent& event) {
  counts_.faults += event.begins ? 1 : 0;
  Replica& replica = replicas_[event.node.value];
  if (strikes("kill", event.kind == FaultKind::kKill)) {
    journal_.note(now_, replica.id, event.begins ? world::EventKind::kCrash : world::EventKind::kRestart);
    replica.has_restarted = replica.starts_alone = true;
    replica.process.reset();
    if (!event.begins) launch(replica);
    return;
  }
  journal_.note(now_, event.kind == FaultKind::kPause ? replica.id : roster_.services(), world::EventKind::kTimer,
                describe(event, roster_));
  if (event.kind == FaultKind::kPartition) partition_ = event;
  if (event.kind == FaultKind::kTwins) twin_side_ = event.begins ? event.side : ProcessSet();
  if (event.kind == FaultKind::kDelay) slow_node_ = event.begins ? std::optional(event.node) : std::nullopt;
  if (strikes("pause", event.kind == FaultKind::kPause && replica.process != nullptr)) {
    replica.is_paused = event.begins;
    replica.process->send_signal(event.begins ? SIGSTOP : SIGCONT);
  }
}

void Router::restart_all() {
  ++counts_.faults;
  for (Replica& replica : replicas_) replica.process.reset();
  flights_.clear();
  flight_bytes_ = 0;
  for (const world::EventKind kind : {world::EventKind::kCrash, world::EventKind::kRestart})
    for (std::uint32_t id = 0; id < roster_.nodes; ++id) journal_.note(now_, {id}, kind);
  for (Replica& replica : replicas_) {
    replica.has_restarted = true;
    replica.starts_alone = false;
    launch(replica);
  }
}

void Router::set_link_faults(bool on) {
  loses_ = on && instance_.has_fault("loss");
  duplicates_ = on && instance_.has_fault("duplicate");
  mutates_ = on && instance_.has_fault("mutate");
}

std::vector<std::string> Router::silent_nodes(Microseconds patience) {
  std::vector<std::string> lines;
  for (Replica& replica : replicas_) {
    if (replica.process == nullptr || replica.last_request <= replica.last_output) continue;
    if (now_ < replica.last_request + patience) continue;
    lines.push_back(fmt::format("node {} has printed nothing for {:.1f} s since a request; {}", replica.name,
                                static_cast<double>(now_ - replica.last_request) / 1e6, replica.process->last_words()));
  }
  return lines;
}

}  // namespace parley::foreign
