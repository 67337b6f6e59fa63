// The functions of context.hpp.
#include <algorithm>
#include <cstring>

#include "../context.hpp"
#include "places.hpp"
#include "threads.hpp"

namespace parley::kit {
namespace detail {
namespace {

// The encoding of a whole value, from that of one of its alternatives.
std::string whole_of(const Role& role, const char* call, const std::type_info& type, const std::string& value) {
  if (type == *role.whole) return value;
  const auto at = std::ranges::find(role.alternatives, std::type_index(type));
  if (at == role.alternatives.end())
    refuse(std::string(call) + " expects " + demangled(role.whole->name()) + ", found " + demangled(type.name()));
  return encoding_of(static_cast<std::uint64_t>(at - role.alternatives.begin())) + value;
}

Node& acting_node() {
  if (step.node == nullptr || step.is_viewing)
    refuse("a view, a monitor or main has an effect, draws or reads the clock, at " + places_in(stack_here()));
  return *step.node;
}

void require_durable(const char* call, const std::type_info& type) {
  if (!program->durable) refuse(std::string(call) + " needs the node's type Durable");
  whole_of(*program->durable, call, type, {});
}

// A repetition that lacks an answer has diverged, and its checksum shows that.
std::uint64_t ask(Item kind, std::uint64_t number) {
  act(kind, number, 0, {});
  if (step.answered < step.answers->size()) return load<std::uint64_t>((*step.answers)[step.answered++]);
  if (!step.is_new || is_debugged) return 0;
  send_question();
  return load<std::uint64_t>(receive_frame());
}

// It may have fired while the handler was busy.
void forget_timer(const std::string& name) {
  const std::string input = encoding_of(name);
  std::erase_if(step.node->inbox, [&](const Request& one) { return one.call == Call::kTimer && one.input == input; });
}

}  // namespace

void act(Item kind, std::uint64_t number, std::uint64_t other, std::string_view blob) {
  acting_node();
  step.checksum = checksum_of(mixed(mixed(step.checksum + static_cast<std::uint64_t>(kind)) + number) + other, blob);
  if (step.is_new) add_item(kind, number, other, blob);
}

void arm_timer(const std::string& name, Nanoseconds delay) {
  const auto ticks =
      static_cast<std::uint64_t>(std::min<Nanoseconds>((delay - 1) / program->tick.count() + 1, INT64_MAX));
  act(Item::kSetTimer, ticks, ticks, encoding_of(name));
}

void disarm_timer(const std::string& name) {
  act(Item::kCancelTimer, 0, 0, encoding_of(name));
}

// The client's values must differ from those before a restart.
void persist_with_starts() {
  const Node& node = *step.node;
  const bool has_client = program->write_every.count() > 0;
  act(Item::kPersist, 0, 0, node.durable + (has_client ? encoding_of(node.earlier_starts + 1) : ""));
}

void explain(const char* topic, const std::string& text) {
  if (is_explained && step.is_new) add_item(Item::kLog, 0, 0, topic + (": " + text));
}

void send(std::optional<Id> to, const std::type_info& type, const std::string& value) {
  acting_node();
  act(to ? Item::kSend : Item::kBroadcast, to ? to->value : 0, 0, whole_of(program->message, "send", type, value));
  point_after_effect();
}

void emit(const std::type_info& type, const std::string& value) {
  acting_node();
  act(Item::kEmit, 0, 0, whole_of(program->output, "emit", type, value));
}

void persist(const std::type_info& type, const std::string& value) {
  acting_node().durable = value;
  require_durable("persist", type);
  persist_with_starts();
  point_after_effect();
}

std::string saved(const std::type_info& type) {
  const Node& node = acting_node();
  require_durable("saved", type);
  return node.durable;
}

Digest digest_of(std::string_view bytes) {
  Digest digest{};
  for (std::size_t at = 0; at < digest.size(); at += sizeof(std::uint64_t)) {
    const std::uint64_t word = checksum_of(at, bytes);
    std::memcpy(&digest[at], &word, sizeof word);
  }
  return digest;
}

}  // namespace detail

Id self() {
  return (detail::step.node != nullptr ? *detail::step.node : detail::acting_node()).id;
}

void set_timer_between(const std::string& name, std::uint64_t least_ticks, std::uint64_t most_ticks) {
  if (name.starts_with(detail::kOwnTimer) || least_ticks > most_ticks)
    detail::refuse("the timer \"" + name + R"(" needs least <= most, and a name that does not begin with "kit: ")");
  detail::act(detail::Item::kSetTimer, least_ticks, most_ticks, detail::encoding_of(name));
  detail::forget_timer(name);
}

void cancel_timer(const std::string& name) {
  detail::disarm_timer(name);
  detail::forget_timer(name);
}

std::uint64_t choose(std::uint64_t bound) {
  if (bound == 0) fail("choose needs a positive bound");
  return detail::ask(detail::Item::kChoose, bound) % bound;
}

std::uint64_t now() {
  detail::acting_node();
  if (!detail::step.now) detail::step.now = detail::ask(detail::Item::kClock, 0);
  return *detail::step.now;
}

bool is_explaining() {
  return detail::is_explained;
}

Digest computed(const Digest& digest) {
  if (detail::step.is_new && !detail::step.is_viewing)
    detail::add_item(detail::Item::kDigest, 0, 0, detail::encoding_of(digest));
  return digest;
}

}  // namespace parley::kit
