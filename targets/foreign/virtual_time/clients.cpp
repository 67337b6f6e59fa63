#include "targets/foreign/virtual_time/clients.hpp"

#include "checker/campaign/monitors/healthy_network.hpp"

namespace parley::foreign {
namespace {

constexpr std::int64_t kRequestsBeforeFinal = 6;  // of each client before version 3
constexpr std::uint64_t kRequestTimeoutTicks = 10;
constexpr std::uint32_t kMaxBackoff = 8;
constexpr std::int64_t kColdKeys = 3;  // beside those in use
constexpr std::uint64_t kColdWriteOneIn = 6;
constexpr std::int64_t kRequestsPerReread = 4;

// Keeps `value` among the step's choices, like a reading of the clock. When the step is repeated, it returns the kept
// value, so a request stays the same although earlier ones were left out.
std::int64_t pinned(Choices& choices, std::int64_t value) {
  if (choices.used() < choices.taken().size()) return static_cast<std::int64_t>(choices.choose(std::uint64_t{1} << 40));
  choices.set_clock(&value, [](const void* kept) { return *static_cast<const std::uint64_t*>(kept); });
  choices.read_clock();
  choices.set_clock(nullptr, nullptr);
  return value;
}

void pin_client(Client& client, Choices& choices) {
  client.issued = std::max(client.issued, pinned(choices, client.issued));
  client.node = static_cast<std::uint32_t>(pinned(choices, client.node));
  client.is_served = pinned(choices, client.is_served ? 1 : 0) != 0;
  client.last_value = pinned(choices, std::clamp<std::int64_t>(client.last_value, 0, INT32_MAX));
}

void pin_course(Course& course, Choices& choices) {
  constexpr std::int64_t kPhases = 4;
  course.phase = static_cast<Phase>(pinned(choices, static_cast<std::int64_t>(course.phase)) % kPhases);
  course.first_key = pinned(choices, course.first_key);
  if (course.phase != Phase::final) return;
  const Course before = course;
  course.rereads = pinned(choices, course.rereads);
  course.node = static_cast<std::uint32_t>(pinned(choices, course.node));
  if (course.rereads != before.rereads || course.node != before.node) course.offset = 0;
}

bool is_in(const Client& client, Phase phase) {
  return (client.course ? client.course->phase : Phase::faults) == phase;
}

Ticks longest_pause(const Config& config) {
  return ticks_of(config, 2 * 1000 * config.instance.settings.concurrency / config.instance.settings.rate);
}

// Clients before version 3 cannot see faults, so they read all keys in turn throughout the run. A few keys are seldom
// written, which leaves time to notice that one is lost.
void visit_all_keys(const Instance& instance, const Client& client, Request& request, Choices& choices) {
  const std::int64_t in_use = instance.settings.key_count;
  if (request.is_final && client.issued % kRequestsPerReread == 0) {
    const std::int64_t keys = in_use + kColdKeys;
    request.make_read_of((client.issued / kRequestsPerReread + keys * client.index / instance.roster.clients) % keys);
  } else if (request.function == Function::write && choices.choose(kColdWriteOneIn) == kColdWriteOneIn - 1) {
    request.key = in_use + static_cast<std::int64_t>(choices.choose(kColdKeys));
  }
}

std::uint32_t backoff_of(const Client& client) {
  return client.backoff ? *client.backoff : 0;
}

// A client that outpaces a slow node would bury it in requests. During faults, silence may mean a loss, so only replies
// that come after the next request has timed out too make the client wait longer.
void adapt_timeout(Client& client, const Reply& reply) {
  const std::uint32_t backoff = backoff_of(client);
  const bool is_final = is_in(client, Phase::final);
  if (reply.in_reply_to == client.awaited && backoff > 0 && !is_final) client.backoff = backoff - 1;
  if (reply.in_reply_to && *reply.in_reply_to < client.awaited - (is_final ? 0 : 1))
    client.backoff = std::min(backoff + 1, kMaxBackoff);
}

// Clients cannot count each other's requests. With a common clock they still move to fresh keys together.
void move_keys(const Config& config, Client& client, Context<Protocol>& context) {
  const Instance& instance = config.instance;
  if (!instance.has_keys() || !client.course) return;
  const std::int64_t requests =
      instance.settings.traced
          ? static_cast<std::int64_t>(static_cast<double>(context.now().count) * requests_per_tick(config))
          : client.issued * instance.roster.clients;
  // The clock is read in every phase, so that the later choices of the step keep their places.
  if (is_in(client, Phase::faults))
    client.course->first_key = std::max(client.course->first_key, requests / requests_per_key(instance));
}

// Final requests use fresh keys, so that no write covers up the loss of an earlier one.
std::int64_t first_final_key(const Instance& instance, const Course& course) {
  return course.first_key + instance.settings.key_count;
}

std::int64_t key_total(const Instance& instance, const Course& course) {
  return first_final_key(instance, course) + instance.settings.key_count;
}

std::int64_t key_to_reread(const Instance& instance, const Client& client) {
  const std::int64_t keys = key_total(instance, *client.course);
  return keys - 1 - (client.course->rereads + keys * client.index / instance.roster.clients) % keys;
}

// Each round of all keys goes to another node.
void reread_next_key(const Instance& instance, Course& course) {
  course.failures = 0;
  if (++course.rereads % key_total(instance, course) == 0) ++course.node;
}

// A log is polled to its end.
void finish_reread(const Instance& instance, Client& client, const Reply& reply) {
  Course& course = *client.course;
  course.awaits_reread = false;
  Offsets reached;
  if (reply.result_member == "msgs") advance_positions(reached, reply.result);
  course.offset = reached[key_to_reread(instance, client)];
  if (course.offset == 0) reread_next_key(instance, course);
}

// Only a leader may answer, and nobody for a key that was never written.
void retry_reread(const Instance& instance, Course& course) {
  course.offset = 0;
  ++course.node;
  if (++course.failures >= instance.correct_nodes()) reread_next_key(instance, course);
}

Request draw_request(const Instance& instance, Client& client, Choices& choices) {
  if (!client.course) {
    Request request = client.next(instance, 0, client.issued >= kRequestsBeforeFinal, choices);
    if (instance.workload == Workload::kLinKv && instance.is_thorough())
      visit_all_keys(instance, client, request, choices);
    return request;
  }
  Course& course = *client.course;
  if (course.phase != Phase::final) return client.next(instance, course.first_key, false, choices);
  Request request = client.next(instance, first_final_key(instance, course), true, choices);
  course.awaits_reread = instance.has_keys() && client.issued % 2 == 0;
  if (!course.awaits_reread) return request;
  request.node = instance.correct_node((client.index + course.node) % instance.correct_nodes());
  make_reread(instance, key_to_reread(instance, client), course.offset, request);
  return request;
}

void send_request(const Config& config, Client& client, Context<Protocol>& context) {
  const Instance& instance = config.instance;
  const Request request = draw_request(instance, client, context.choices());
  const ProcessId node{request.node};
  context.persist(Requested{context.self().value, client.issued});
  publish(context, request);
  context.send(node, Message{body_of(instance.workload, Numbering::of(instance), request),
                             instance.roster.name_of(context.self()), instance.roster.name_of(node)});
  const Ticks timeout = instance.has_disk() ? ticks_of(config, least_timeout_milliseconds(instance.settings))
                                            : Ticks{kRequestTimeoutTicks};
  context.set_timer(Timer{"request"}, Ticks{timeout.count << backoff_of(client)});
}

// Only a common clock can hold the nodes to a deadline.
void enter_phase(const Config& config, Client& client, Phase phase, Context<Protocol>& context) {
  const bool is_quiet = config.instance.converges() && config.instance.settings.traced;
  publish(context, Entered{phase});
  client.awaited = 0;
  *client.course = {is_quiet ? phase : Phase::final, client.course->first_key};
  context.set_timer(Timer{"request"},
                    ticks_of(config, is_quiet ? 1000 * config.instance.settings.recovery_time / 3 : 0));
}

}  // namespace

double requests_per_tick(const Config& config) {
  constexpr double kRoundTripTicks = 3;
  return config.instance.roster.clients / (kRoundTripTicks + static_cast<double>(longest_pause(config).count) / 2);
}

// Half of the requests to traced nodes wait for a common moment, since they would seldom meet by chance.
void wait_for_next_request(const Config& config, Context<Protocol>& context) {
  const Ticks longest = longest_pause(config);
  if (config.instance.has_disk() && context.choose(2) == 1) {
    const std::uint64_t period = (2 * longest.count + 2) / 3;
    return context.set_timer(Timer{"request"}, Ticks{period - context.now().count % period});
  }
  context.set_timer(Timer{"request"}, TickRange{Ticks{1}, longest});
}

void on_client_timer(const Config& config, Client& client, Context<Protocol>& context) {
  const Instance& instance = config.instance;
  const bool faults_end = context.choices().recall(faults::campaign::kFaultsEnd).has_value();
  if (instance.has_phases() && !client.course) client.course.emplace();
  move_keys(config, client, context);
  if (client.course && faults_end) return enter_phase(config, client, Phase::recovery, context);
  if (client.course && std::exchange(client.course->awaits_reread, false)) retry_reread(instance, *client.course);
  if (client.course && instance.settings.traced) pin_course(*client.course, context.choices());
  if (is_in(client, Phase::recovery)) return enter_phase(config, client, Phase::quiet, context);
  if (is_in(client, Phase::quiet)) client.course->phase = Phase::final;
  if (instance.settings.traced) pin_client(client, context.choices());
  send_request(config, client, context);
}

void on_reply(const Config& config, Client& client, const Message& message, Context<Protocol>& context) {
  publish(context, Response{message.body});
  const Reply reply = read_reply(config.instance.workload, message.body);
  if (config.instance.is_thorough()) adapt_timeout(client, reply);
  const bool is_reread = client.course && client.course->awaits_reread;
  Reply seen = reply;
  if (is_reread) seen.result_member = {};  // its offsets may be those of another node
  if (!client.accept(seen)) return;
  if (is_reread && reply.is_served()) finish_reread(config.instance, client, reply);
  wait_for_next_request(config, context);
}

}  // namespace parley::foreign
