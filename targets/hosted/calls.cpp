#include "targets/hosted/calls.hpp"

#include <fmt/format.h>
#include <map>

#include "protocols/core/hash_watch.hpp"
#include "protocols/core/print.hpp"

namespace parley::hosted {
namespace {

void require_of_reply(bool condition, std::string_view expectation) {
  if (!condition) throw Refusal(fmt::format("a reply breaks the interface: expected {}", expectation));
}

bool is_of_monitor(const Call& call) {
  return call.kind == CallKind::kMonitor || call.kind == CallKind::kObserve;
}

bool is_handler(const Call& call) {
  return call.kind >= CallKind::kStart && call.kind <= CallKind::kTimer;
}

// Null if the item's data is no value.
const reflect::Type* type_of_data(const Schema& schema, const Call& call, const Item& item) {
  if (item.kind > ItemKind::kEmit) return nullptr;
  if (item.kind == ItemKind::kWrite) {
    const auto fields = schema.slots[is_of_monitor(call) ? value_slot::kProblem : value_slot::kState]->parts;
    require_of_reply(item.number < fields.size() - (is_of_monitor(call) ? std::size_t{monitor_field::kCount} : 0) &&
                         call.kind != CallKind::kValidate && call.kind != CallKind::kInvariant,
                     "a field that this call may write");
    return fields[item.number];
  }
  require_of_reply(is_handler(call), "effects only of a handler");
  if (item.kind <= ItemKind::kBroadcast) return schema.slots[value_slot::kMessage];
  if (item.kind == ItemKind::kEmit) return schema.slots[value_slot::kOutput];
  if (item.kind == ItemKind::kPersist) {
    require_of_reply(schema.facts.has_durable, "a durable type in the schema");
    return schema.slots[value_slot::kRecord];
  }
  require_of_reply(schema.facts.has_timers && item.number <= item.other, "a declared timer, with a range of ticks");
  return schema.slots[value_slot::kTimer];
}

void check_question(const Schema& schema, const Call& call, const Item& item) {
  if (item.kind == ItemKind::kRead) return require_of_reply(item.number < call.fields.size(), "a field of the request");
  require_of_reply(is_handler(call), "draws, clocks and signatures only in a handler");
  if (item.kind == ItemKind::kChoose) require_of_reply(item.number > 0, "a positive bound");
  if (item.kind == ItemKind::kSign)
    require_of_reply(item.number < schema.types.size() && schema.types[item.number]->kind == reflect::Kind::kSigned &&
                         value_from(*schema.types[item.number], item.data),
                     "a value of a signed type");
}

Action action_of(const Schema& schema, const Call& call, Item item) {
  if (item.kind == ItemKind::kHash) require_of_reply(item.data.size() == sizeof(crypto::HashValue), "a digest");
  const reflect::Type* type = type_of_data(schema, call, item);
  if (type == nullptr) return {std::move(item)};
  std::optional<Box> value = value_from(*type, std::exchange(item.data, {}));
  require_of_reply(value.has_value(), "a value of the declared type, with at most a million elements");
  return {std::move(item), *std::move(value)};
}

// Only fields that were read count as seen, since the outcome stands for every state that agrees in those.
ProcessSet new_signers(const Call& call, const std::vector<Item>& questions, const Outcome& outcome) {
  std::map<std::pair<const reflect::Type*, std::string>, ProcessId> made;
  const auto add = [&](const reflect::SignedView& one) { made[{one.whole.type, encoding_of(one.whole)}] = one.signer; };
  const auto forget = [&](const reflect::SignedView& one) { made.erase({one.whole.type, encoding_of(one.whole)}); };
  for (const Action& action : outcome.actions)
    if (action.value.data() != nullptr) for_each_signed(action.value.view(), add);
  if (!made.empty() && call.input.type != nullptr) for_each_signed(call.input, forget);
  for (const Item& question : questions)
    if (!made.empty() && question.kind == ItemKind::kRead) for_each_signed(call.fields[question.number], forget);
  ProcessSet signers;
  for (const auto& [value, signer] : made) {
    require_of_reply(signer.value < kMostHostedProcesses, "a signer that is a process");
    signers.insert(signer);
  }
  return signers;
}

// The effects in order, then the fields that have changed.
std::vector<Item> visible_items(const Call& call, const Outcome& outcome) {
  std::vector<Item> items;
  std::map<std::uint64_t, std::string> written;
  for (const auto& [item, value] : outcome.actions) {
    if (item.kind == ItemKind::kWrite) {
      written[item.number] = encoding_of(value.view());
    } else if (item.kind <= ItemKind::kEmit) {
      items.push_back({item.kind, item.number, item.other, encoding_of(value.view())});
    }
  }
  for (const auto& [field, data] : written)
    if (call.fields.empty() || data != encoding_of(call.fields[field]))
      items.push_back({ItemKind::kWrite, field, 0, data});
  return items;
}

}  // namespace

std::string Call::head(std::uint8_t flags) const {
  if (sink != nullptr && sink->key.sign != nullptr) flags |= kSigns;
  std::string out{static_cast<char>(kind), static_cast<char>(flags)};
  append_number(out, number);
  append_blob(out, config);
  append_blob(out, input.type != nullptr ? encoding_of(input) : "");
  return out;
}

std::string Call::request(std::uint8_t flags) const {
  std::string out = head(flags);
  append_number(out, fields.size());
  for (const reflect::ConstRef field : fields) append_blob(out, encoding_of(field));
  append_number(out, answers.size());
  for (const std::string& answer : answers) append_blob(out, answer);
  return out;
}

std::string Call::text() const {
  constexpr std::array kNames{"validate",
                              "the initial state",
                              "on_start",
                              "the step on",
                              "the timer",
                              "the initial monitor",
                              "the monitor's step on",
                              "an invariant"};
  const char* name = kNames[static_cast<std::size_t>(kind)];
  const bool has_event = kind == CallKind::kMessage || kind == CallKind::kTimer || kind == CallKind::kObserve;
  return has_event ? fmt::format("{} {}", name, reflect::text_of(input).substr(0, 200)) : name;
}

Reply read_reply(const Schema& schema, const Call& call, std::string_view frame) {
  const std::string versioned = std::string(1, char{kCodecVersion}).append(frame);
  std::vector<Item> items;
  const CodecReject reject =
      decode_into(reflect::ref(items), std::as_bytes(std::span(versioned)), {.max_bytes = SIZE_MAX});
  require_of_reply(reject == CodecReject::kNone, "a list of at most a million items");
  Reply reply;
  Outcome outcome;
  std::size_t asked = 0;
  for (Item& item : items) {
    if (item.kind == ItemKind::kRefuse) throw Refusal(item.data);
    if (item.kind <= ItemKind::kSign) {
      check_question(schema, call, item);
      reply.questions.push_back(item);
      if (item.kind != ItemKind::kRead && ++asked > call.answers.size()) return reply;
    } else if (item.kind == ItemKind::kResult) {
      outcome.result = std::move(item);
    } else if (item.kind == ItemKind::kChecksums) {
      outcome.checksums.emplace_back(item.number, item.other);
    } else if (item.kind == ItemKind::kState) {
      outcome.state = value_from(*schema.slots[value_slot::kState], item.data).value_or(Box());
      require_of_reply(schema.keeps_nodes && outcome.state.data() != nullptr, "the state of a kept node");
    } else if (item.kind >= ItemKind::kThrow) {
      outcome.failure = std::move(item);
    } else {
      outcome.actions.push_back(action_of(schema, call, std::move(item)));
    }
  }
  require_of_reply(outcome.result || outcome.failure || is_handler(call) || call.kind == CallKind::kInitial,
                   "a result");
  if (!is_of_monitor(call) && !schema.keeps_nodes) outcome.signers = new_signers(call, reply.questions, outcome);
  reply.outcome = std::move(outcome);
  return reply;
}

void sign_value(reflect::Ref value, const Schema& schema, const EffectSink& sink) {
  const reflect::Fields parts(value);
  auto& signature = reflect::as<std::vector<std::uint8_t>>(parts[2]);
  const reflect::SignedView view{to_const(value), to_const(parts[0]), sink.self, signature};
  if (sink.key.sign != nullptr)
    signature = sink.key.sign(sink.key.key, covered_bytes(schema.facts.name, view, sink.key.signed_types));
}

std::string answer_to(const Item& question, const Schema& schema, EffectSink& sink) {
  if (question.kind != ItemKind::kSign) {
    const std::uint64_t number =
        question.kind == ItemKind::kChoose ? sink.choices.choose(question.number) : sink.choices.read_clock();
    return encoding_of(reflect::const_ref(number));
  }
  const Box value = *value_from(*schema.types[question.number], question.data);
  sign_value(value.ref(), schema, sink);
  return encoding_of(value.view());
}

bool same_outcome(const Call& call, const Outcome& a, const Outcome& b) {
  if (a.failure || b.failure) return a.failure && b.failure;  // a text may hold an address
  return a.result == b.result && visible_items(call, a) == visible_items(call, b);
}

}  // namespace parley::hosted
