#include "targets/foreign/process.hpp"

#include <cmath>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/mutation.hpp"
#include "support/error.hpp"
#include "targets/foreign/virtual_time/clients.hpp"

namespace parley::foreign {
namespace {

constexpr std::uint64_t kMillisecondsPerStart = 1'000'000'000;  // so that a restart does not turn a clock back
constexpr std::uint64_t kRestartMilliseconds = 20;              // the same for traced nodes
constexpr std::int64_t kMaxTimerMilliseconds = 86'400'000;

Attachment* current_attachment = nullptr;

// Traced nodes share one clock. The extension's nodes have clocks of their own.
void read_common_clock(const Config& config, Node& node, Context<Protocol>& context) {
  if (!config.instance.settings.traced) return;
  const double now = static_cast<double>(context.now().count) * std::max(config.instance.settings.latency, 1.0);
  node.now = std::max(node.now, static_cast<std::uint64_t>(now));
}

std::string disk_key(const Config& config) {
  return "disk" + std::to_string(config.face);
}

// One step of a node that is another program.
class NodeStep {
 public:
  NodeStep(const Config& config, Node& node, Context<Protocol>& context)
      : config_(config), roster_(config.instance.roster), node_(node), context_(context) {}

  void run(const Message& input) {
    if (!config_.instance.settings.deterministic) throw EnvironmentError("nodes that own their clocks have no steps");
    if (current_attachment == nullptr) throw EnvironmentError("name the nodes' program with --bin");
    read_common_clock(config_, node_, context_);
    StepOutput output = current_attachment->pool.step(context_.self(), config_.face, node_.inputs, input, node_.now,
                                                      [this](std::string_view done) { return finish(done); });
    std::size_t sent = 0;
    for (Message& message : output.messages) {
      persist_disk_events(sent++);
      time_request(message.dest, message, "in_reply_to");
      if (message.dest == kSetupClient && config_.instance.is_thorough())
        if (const std::string problem = check_setup_reply(message.body, false); !problem.empty())
          throw EnvironmentError(fmt::format("node {} {}", roster_.name_of(context_.self()), problem));
      if (const std::optional<ProcessId> to = roster_.id_of(message.dest)) context_.send(*to, std::move(message));
    }
    persist_disk_events(sent);
  }

  void time_request(std::string_view client, const Message& message, std::string_view member) {
    const auto id = config_.instance.settings.availability > 0 ? roster_.id_of(client) : std::nullopt;
    if (!id || !roster_.is_client(*id)) return;
    read_common_clock(config_, node_, context_);
    const std::int64_t number = integer_of(member_of(message.body, member)).value_or(0);
    publish(context_, Timed{Numbering::of(config_.instance).id(id->value - roster_.nodes, number), node_.now});
  }

  void command(const std::string& members) {
    run({"{" + members + "}", std::string(kRuntime), roster_.name_of(context_.self())});
  }

 private:
  // The bytes stay in the tracer. Each event is a write of its number, so a crash can fall between any two of them and
  // the messages.
  void persist_disk_events(std::size_t before_message) {
    if (before_message + 1 >= disk_events_.size()) return;
    for (std::int64_t done = disk_events_[before_message]; done < disk_events_[before_message + 1];)
      context_.persist(Write{disk_key(config_), std::to_string(++done)});
  }

  // Returns what is wrong with the body.
  std::string finish(std::string_view done) {
    std::string type;
    for_each_member(done, [&](std::string_view name, std::string_view value) {
      if (name == "type") {
        type = string_of(value).value_or("");
      } else if (name == "state") {
        node_.state = value;
      } else if (name == "disk" && config_.instance.has_disk()) {
        disk_events_.clear();
        for_each_element(value, [&](std::string_view count) { disk_events_.push_back(integer_of(count).value_or(0)); });
      } else if (name != "timers" && name != "writes" && name != "claims") {
        problem_ = "expected only type, timers, writes, claims and state";
      } else if (!for_each_member(value, [&](std::string_view key, std::string_view part) { add(name, key, part); })) {
        problem_ = fmt::format("expected an object for {}", name);
      }
    });
    // After the writes, whatever the order of the members: no crash may come between a claim and what it rests on.
    for (Claim& claim : std::exchange(claims_, {})) publish(context_, std::move(claim));
    return type == "done" ? problem_ : "expected the type done";
  }

  void add(std::string_view section, std::string_view key, std::string_view value) {
    if (section == "writes") context_.persist(Write{std::string(key), std::string(value)});
    if (section == "claims") claims_.push_back({std::string(key), canonical(value)});
    if (section == "timers") set_timer(std::string(key), value);
  }

  void set_timer(const std::string& name, std::string_view value) {
    if (value == "null") {
      node_.timers.erase(name);
      return context_.cancel_timer(Timer{name});
    }
    std::vector<std::int64_t> range;
    if (!for_each_element(value, [&](std::string_view end) { range.push_back(integer_of(end).value_or(-1)); }))
      range.assign(2, integer_of(value).value_or(-1));
    if (range.size() != 2 || range[0] < 0 || range[1] < range[0] || range[1] > kMaxTimerMilliseconds) {
      problem_ = "expected null, whole milliseconds or [least, most] for each timer, up to a day";
      return;
    }
    node_.timers[name] = node_.now + static_cast<std::uint64_t>(range[0]);
    context_.set_timer(Timer{name}, TickRange{ticks_of(config_, static_cast<double>(range[0])),
                                              ticks_of(config_, static_cast<double>(range[1]))});
  }

  const Config& config_;
  const Roster& roster_;
  Node& node_;
  Context<Protocol>& context_;
  std::string problem_;
  std::vector<Claim> claims_;
  std::vector<std::int64_t> disk_events_;
};

// What a crash has done to the disk is drawn at the restart. Choice 0 is a kill.
void recover_disk(const Config& config, Node& node, Context<Protocol>& context) {
  constexpr std::uint64_t kKillOneIn = 4;
  const std::string members = '{' + node.start + '}';
  const std::int64_t events = integer_of(member_of(member_of(members, "storage"), disk_key(config))).value_or(0);
  const std::uint64_t power = config.instance.has_fault("power") ? context.choose(std::uint64_t{1} << 32) : 0;
  const bool is_power_cut = events > 0 && power % kKillOneIn != 0;
  if (is_power_cut) publish(context, PowerCut{});
  node.start += fmt::format(R"(,"disk":{},"power":{})", events, is_power_cut ? power : 0);
  if (is_power_cut && config.instance.reorders_names()) node.start += R"(,"reorders":true)";
  if (events > 0 && current_attachment != nullptr)
    node.inputs = current_attachment->pool.latest_history(context.self(), config.face);
}

void start_node(const Config& config, Node& node, Context<Protocol>& context) {
  // Seeds differ between nodes and starts even when shrinking has set every choice to 0.
  const std::array<std::uint64_t, 4> source{context.choose(std::uint64_t{1} << 32), context.self().value, config.face,
                                            node.now};
  context.persist(Started{});
  if (node.now > 0 && config.instance.is_thorough()) publish(context, Restarted{});
  if (config.instance.has_disk()) recover_disk(config, node, context);
  if (config.instance.settings.traced) {
    const std::uint64_t earlier_starts = std::exchange(node.now, 0) / kMillisecondsPerStart;
    read_common_clock(config, node, context);
    node.now += earlier_starts * kRestartMilliseconds;
  }
  NodeStep step(config, node, context);
  step.command(fmt::format(R"("type":"start",{},"seed":{})", std::exchange(node.start, {}), hash64(source) >> 11));
  if (config.instance.workload == Workload::kBroadcast) step.run(topology_message(config.instance, context.self()));
}

// Maelstrom's clients never repeat a request, so nodes need not expect that.
bool is_repeated_request(const Config& config, Node& node, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
  if (!config.instance.roster.is_client(from) || !config.instance.has_fault("duplicate")) return false;
  const std::int64_t id = integer_of(member_of(message.body, "msg_id")).value_or(0);
  if (id <= node.requests[from.value]) return true;
  node.requests[from.value] = id;
  context.persist(Requested{from.value, id});
  return false;
}

// An input that is held reaches the node together with the next one, so that their handlers overlap.
void deliver_to_node(const Config& config, Node& node, const Message& message, Context<Protocol>& context) {
  NodeStep step(config, node, context);
  const bool is_held = config.instance.has_disk() && context.choose(2) == 1;
  step.time_request(message.src, message, "msg_id");
  if (!is_held) return step.run(message);
  step.command(fmt::format(R"("type":"hold","src":{},"body":{})", json_string(message.src), message.body));
}

}  // namespace

Ticks ticks_of(const Config& config, double milliseconds) {
  return {static_cast<std::uint64_t>(std::max(std::ceil(milliseconds / config.instance.tick_milliseconds()), 1.0))};
}

void publish(Context<Protocol>& context, Output output) {
  if (current_attachment != nullptr && current_attachment->observer)
    current_attachment->observer(context.self(), output);
  context.emit(std::move(output));
}

Attachment::Attachment(const Program& program, const Roster& roster) : pool(program, roster) {
  check(current_attachment == nullptr, "two foreign programs are attached at once");
  current_attachment = this;
}

Attachment::~Attachment() {
  current_attachment = nullptr;
}

void apply(Durable& durable, const Record& record) {
  if (const auto* write = std::get_if<Write>(&record)) {
    durable.storage[write->key] = write->value;
    if (write->value == "null") durable.storage.erase(write->key);
  }
  if (std::holds_alternative<Started>(record)) ++durable.starts;
  if (const auto* requested = std::get_if<Requested>(&record)) durable.requests[requested->client] = requested->number;
  if (const auto* services = std::get_if<Services>(&record)) durable.services = *services;
}

void MutateJson::rewrite(const Config& config, const State&, Effects<Protocol>& effects,
                         Context<Protocol>& context) const {
  const Instance& instance = config.instance;
  const std::uint64_t one_in = instance.mutates_any_value() ? 4 : 8;
  for (Effect<Protocol>& effect : effects) {
    auto* send = std::get_if<Send<Protocol>>(&effect);
    if (send == nullptr || !instance.roster.is_node(send->to) || context.choose(one_in) != one_in - 1) continue;
    instance.mutates_any_value() ? mutate_value(send->message.body, instance.roster, context.choices())
                                 : mutate_body(send->message.body, context.choices());
  }
}

// Campaigns restart clients and services too; they lose nothing.
State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  const Roster& roster = config.instance.roster;
  if (self == roster.services()) return durable.services;
  if (roster.is_client(self))
    return Client{self.value - config.n, durable.requests.empty() ? 0 : durable.requests.at(self.value)};
  std::string storage;
  for (const auto& [key, value] : durable.storage)
    storage += (storage.empty() ? "" : ",") + json_string(key) + ":" + value;
  Node node;
  node.now = durable.starts * kMillisecondsPerStart;
  node.requests = durable.requests;
  node.start = identity_members(roster, self) + ",\"storage\":{" + storage + "}";
  return node;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* node = std::get_if<Node>(&state)) start_node(config, *node, context);
  if (std::holds_alternative<Client>(state)) wait_for_next_request(config, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  const Instance& instance = config.instance;
  if (auto* node = std::get_if<Node>(&state)) {
    if (!is_repeated_request(config, *node, from, message, context)) deliver_to_node(config, *node, message, context);
  } else if (auto* client = std::get_if<Client>(&state)) {
    on_reply(config, *client, message, context);
  } else {
    Message reply = serve(std::get<Services>(state), message, context.choices());
    if (instance.has_fault("kill")) context.persist(std::get<Services>(state));
    const ProcessId to = instance.roster.id_of(reply.dest).value_or(from);
    if (to != context.self()) context.send(to, std::move(reply));
  }
}

// By a node's own clock no timer fires early, whatever the schedule.
void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) return on_client_timer(config, *client, context);
  Node& node = std::get<Node>(state);
  node.now = std::max(node.now, node.timers[timer.name]);
  node.timers.erase(timer.name);
  NodeStep(config, node, context).command(R"("type":"timer","name":)" + json_string(timer.name));
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  return check_settings(config.instance.settings, config.n);
}

WorkloadMonitor Protocol::problem(const Config& config, const ProcessSet&) {
  return WorkloadMonitor::of(config.instance);
}

std::vector<std::uint64_t> Protocol::features(const State& state) {
  std::vector<std::uint64_t> numbers;
  if (const auto* node = std::get_if<Node>(&state))
    for_each_member(node->state, [&](std::string_view, std::string_view value) {
      const std::optional<std::int64_t> number = integer_of(value);
      numbers.push_back(number ? static_cast<std::uint64_t>(*number) : hash64(std::string(value)));
    });
  return numbers;
}

Config Protocol::second_face(const Config& config) {
  Config second = config;
  second.face = 1;
  return second;
}

}  // namespace parley::foreign
