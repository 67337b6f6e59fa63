#include "modules/hosted/calls.hpp"

#include <fmt/format.h>
#include <map>

#include "modules/hosted/parts.hpp"
#include "modules/hosted/signatures.hpp"
#include "protocols/core/coin.hpp"
#include "protocols/core/hash_watch.hpp"
#include "protocols/core/own_secret.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/vrf.hpp"

namespace parley::hosted {
namespace {

// The number of a kToss. The interface fixes them.
enum KeyQuestion : std::uint8_t { kAsksCoin, kAsksVrf, kAsksSecret };

void require_of_reply(bool condition, std::string_view expectation) {
  if (!condition) throw Refusal(fmt::format("a reply breaks the interface: expected {}", expectation));
}

bool is_of_monitor(const Call& call) {
  return call.kind == CallKind::kMonitor || call.kind == CallKind::kObserve;
}

bool is_handler(const Call& call) {
  return (call.kind >= CallKind::kStart && call.kind <= CallKind::kTimer) || call.kind == CallKind::kSeal;
}

// Null if the item's data is no value.
const reflect::Type* type_of_data(const Schema& schema, const Call& call, const Item& item) {
  if (item.kind > ItemKind::kEmit) return nullptr;
  if (item.kind == ItemKind::kWrite) {
    const auto fields = schema.slots[is_of_monitor(call) ? value_slot::kProblem : value_slot::kState]->parts;
    require_of_reply(item.number < fields.size() - (is_of_monitor(call) ? std::size_t{monitor_field::kCount} : 0) &&
                         call.kind >= CallKind::kInitial && call.kind <= CallKind::kObserve,
                     "a field that this call may write");
    return fields[item.number];
  }
  require_of_reply(is_handler(call) || (call.kind == CallKind::kAlphabet && item.kind == ItemKind::kBroadcast),
                   "effects only of a handler");
  if (item.kind <= ItemKind::kBroadcast) return schema.slots[value_slot::kMessage];
  if (item.kind == ItemKind::kEmit) return schema.slots[value_slot::kOutput];
  if (item.kind == ItemKind::kPersist) {
    require_of_reply(schema.facts.has_durable || schema.has_journal, "a durable type in the schema");
    return schema.slots[value_slot::kRecord];
  }
  require_of_reply(schema.facts.has_timers && item.number <= item.other, "a declared timer, with a range of ticks");
  return schema.slots[value_slot::kTimer];
}

// Of distinct servers, for one coin; else none.
std::vector<CoinShare> shares_in(const Item& question, const Call& call) {
  const std::string versioned = char{kCodecVersion} + question.data;
  std::vector<CoinShare> shares;
  if (decode_into(reflect::ref(shares), std::as_bytes(std::span(versioned)), {}) != CodecReject::kNone) return {};
  ProcessSet signers;
  for (const CoinShare& share : shares)
    if (share.signer().value >= call.n || !signers.insert(share.signer()) || share.statement() != shares[0].statement())
      return {};
  return shares;
}

// One more than the coin, or 0.
std::uint64_t toss(const Item& question, const Call& call) {
  const std::vector<CoinShare> shares = shares_in(question, call);
  std::uint64_t weight = 0;
  for (const CoinShare& share : shares) weight += call.stake.empty() ? 1 : call.stake[share.signer().value];
  if (weight <= call.t) return 0;
  if (call.sink->choices.is_real() && shares[0].signature().empty())
    throw Refusal("a real node cannot toss the coin with shares that lack their signatures");
  const auto value = coin_detail::value_of({call.stake, call.t}, shares, 0, call.sink->choices);
  return value ? std::uint64_t{*value} + 1 : 0;
}

// The signed type is the question's second number.
std::uint64_t vrf_output_in(const Item& question, const Schema& schema, Choices& choices) {
  const Box proof = *value_from(*schema.types[question.other], question.data);
  if (choices.is_real() && reflect::as<std::vector<std::uint8_t>>(reflect::Fields(proof.view())[2]).empty())
    throw Refusal("a real node cannot read the output of a proof that lacks its signature");
  return vrf_detail::output_of(proof.view(), choices);
}

std::string answer_of_keys(const Item& question, const Schema& schema, const Call& call) {
  EffectSink& sink = *call.sink;
  if (question.number == kAsksCoin) return encoding_of(reflect::const_ref(toss(question, call)));
  if (question.number == kAsksVrf)
    return encoding_of(reflect::const_ref(vrf_output_in(question, schema, sink.choices)));
  const OwnSecret secret = secret_detail::secret_of(schema.facts.name, sink.self, sink.choices, sink.key);
  return {secret.begin(), secret.end()};
}

bool is_signed_value(const Schema& schema, std::uint64_t type, const std::string& data) {
  return type < schema.types.size() && schema.types[type]->kind == reflect::Kind::kSigned &&
         value_from(*schema.types[type], data);
}

void check_question(const Schema& schema, const Call& call, const Item& item) {
  if (item.kind == ItemKind::kRead) return require_of_reply(item.number < call.fields.size(), "a field of the request");
  require_of_reply(is_handler(call), "draws, clocks and signatures only in a handler");
  if (item.kind == ItemKind::kChoose) require_of_reply(item.number > 0, "a positive bound");
  if (item.kind == ItemKind::kSign)
    require_of_reply(is_signed_value(schema, item.number, item.data), "a value of a signed type");
  if (item.kind != ItemKind::kToss) return;
  require_of_reply(item.number <= kAsksSecret, "a question for a coin, an output of the VRF or the secret");
  if (item.number == kAsksVrf)
    require_of_reply(is_signed_value(schema, item.other, item.data) &&
                         schema.types[item.other]->parts[0]->name == vrf_detail::kDomain,
                     "a proof of the VRF");
}

faults::Comparison comparison_in(const Item& item) {
  WireReader reader(item.data);
  faults::Comparison made{item.number,
                          static_cast<faults::Comparison::Sort>(item.other >> 3),
                          (item.other & 1) != 0,
                          {},
                          {(item.other & 2) != 0, (item.other & 4) != 0}};
  for (std::string& operand : made.operands) operand = reader.blob();
  require_of_reply(reader.is_done() && item.other >> 3 <= 2, "two operands of a known sort");
  return made;
}

// Most sites have not run, so it skips whole words.
PooledVector<std::uint32_t> sites_in(std::string_view marks) {
  constexpr std::size_t kUsualSites = 16;
  require_of_reply(marks.size() <= kMostSites, "at most a million sites");
  PooledVector<std::uint32_t> sites;
  sites.reserve(kUsualSites);
  for (std::size_t first = 0; first < marks.size(); first += 8) {
    std::uint64_t word = 0;
    marks.size() - first >= 8 ? std::memcpy(&word, &marks[first], 8)
                              : std::memcpy(&word, &marks[first], marks.size() - first);
    if constexpr (std::endian::native == std::endian::big) word = __builtin_bswap64(word);
    while (word != 0) {
      const auto at = static_cast<std::uint32_t>(std::countr_zero(word) / 8);
      sites.push_back(static_cast<std::uint32_t>(first) + at);
      word &= ~(std::uint64_t{0xff} << 8 * at);
    }
  }
  return sites;
}

// Its item keeps no copy of the blob.
bool is_parsed_at_once(ItemKind kind) {
  return kind <= ItemKind::kEmit || kind == ItemKind::kState || (kind >= ItemKind::kDefine && kind <= ItemKind::kRan);
}

class ReplyReader {
 public:
  ReplyReader(const Schema& schema, const Call& call, Slots* slots) : schema_(schema), call_(call), slots_(slots) {}

  Reply read(std::string_view frame) {
    WireReader reader(frame);
    std::uint64_t left = reader.number();
    require_of_reply(left <= std::min<std::size_t>(frame.size(), 1 << 20), "a list of at most a million items");
    reply_.questions.reserve(std::min<std::size_t>(left, call_.fields.size()));
    for (std::size_t asked = 0; left > 0; --left) {
      const std::uint64_t kind = reader.number();
      Item item{static_cast<ItemKind>(kind), reader.number(), reader.number()};
      const std::string_view data = reader.blob();
      require_of_reply(!reader.has_failed() && kind <= static_cast<std::uint64_t>(ItemKind::kCompared), "an item");
      if (item.kind > ItemKind::kSign && item.kind != ItemKind::kToss) {
        add(std::move(item), data);
        continue;
      }
      if (!data.empty()) item.data = data;
      check_question(schema_, call_, item);
      if (reply_.questions.emplace_back(std::move(item)).kind != ItemKind::kRead && ++asked > call_.answers.size())
        return std::move(reply_);
    }
    require_of_reply(reader.is_done(), "nothing after the last item");
    const bool is_of_node = is_handler(call_) || call_.kind == CallKind::kInitial;
    require_of_reply(outcome_.result || outcome_.failure || is_of_node, "a result");
    if (is_of_node && !schema_.keeps_nodes && !schema_.packs_signatures) find_new_signers();
    for (const Edit& edit : edits_) {
      const Action& action = outcome_.actions[edit.action];
      slots_->add_edited(call_.fields[action.item.number], action.value.view());
    }
    reply_.outcome = std::move(outcome_);
    return std::move(reply_);
  }

 private:
  struct Edit {
    std::size_t action;
    std::size_t front;
    Box added;
  };

  static Box last_value(WireReader& reader, const reflect::Type& type, bool is_definition = false) {
    Box value = reader.value(type, is_definition);
    require_of_reply(
        reader.is_done(),
        "a value of the declared type, with at most a million elements, and at most 512 MiB of long integers in all");
    return value;
  }

  bool has_read(std::uint64_t field) const {
    return std::ranges::any_of(reply_.questions,
                               [&](const Item& one) { return one.kind == ItemKind::kRead && one.number == field; });
  }

  void add(Item item, std::string_view data) {
    WireReader reader(data, slots_);
    if (!is_parsed_at_once(item.kind)) item.data = data;
    switch (item.kind) {
      case ItemKind::kRefuse:
        throw Refusal(item.data);
      case ItemKind::kResult:
        return void(outcome_.result = std::move(item));
      case ItemKind::kThrow:
      case ItemKind::kHang:
        return void(outcome_.failure = std::move(item));
      case ItemKind::kChecksums:
        return void(outcome_.checksums.emplace_back(item.number, item.other));
      case ItemKind::kRan:
        return void(outcome_.ran = sites_in(data));
      case ItemKind::kCompared:
        return outcome_.comparisons.push_back(comparison_in(item));
      case ItemKind::kState:
        require_of_reply(schema_.keeps_nodes, "a state only of a kept node");
        return void(outcome_.state = last_value(reader, *schema_.slots[value_slot::kState]));
      case ItemKind::kDefine:
        require_of_reply(slots_ != nullptr && item.number < schema_.types.size() && reader.number() == 0,
                         "a definition");
        return slots_->add_of_program(last_value(reader, *schema_.types[item.number], true));
      case ItemKind::kEdit:
        return add_edit({ItemKind::kWrite, item.number}, reader);
      default:
        require_of_reply(item.kind != ItemKind::kHash || item.data.size() == sizeof(crypto::HashValue), "a digest");
    }
    const reflect::Type* type = type_of_data(schema_, call_, item);
    if (type == nullptr) return outcome_.actions.push_back({std::move(item)});
    Box value = last_value(reader, *type);
    outcome_.actions.push_back({{item.kind, item.number, item.other}, std::move(value)});
  }

  void add_edit(const Item& write, WireReader& reader) {
    const reflect::Type& type = *type_of_data(schema_, call_, write);
    require_of_reply(slots_ != nullptr && type.erase != nullptr && has_read(write.number),
                     "an edit of a container that was read");
    const std::uint64_t front = reader.number();
    const std::uint64_t back = reader.number();
    Box added = last_value(reader, type);
    std::optional<Box> whole = spliced(call_.fields[write.number], front, back, added.view());
    require_of_reply(whole.has_value(), "an edit that fits its container");
    edits_.push_back({outcome_.actions.size(), front, std::move(added)});
    outcome_.actions.push_back({write, *std::move(whole)});
  }

  // Only fields that were read count as seen, since the outcome stands for every state that agrees in those.
  void find_new_signers() {
    const auto may_be_signed = [](const Action& action) {
      return action.value.data() != nullptr && holds_kind(*action.value.view().type, reflect::Kind::kSigned);
    };
    if (std::ranges::none_of(outcome_.actions, may_be_signed)) return;
    std::optional<ProcessId> own;
    if (call_.sink != nullptr && has_read(0) && call_.fields[0].type->kind == reflect::Kind::kProcess &&
        schema_.slots[value_slot::kState]->names[0] == "id" &&
        reflect::as<ProcessId>(call_.fields[0]) == call_.sink->self)
      own = call_.sink->self;
    UnseenSignatures unseen(own);
    if (call_.input.type != nullptr) unseen.give(call_.input);
    for (const Item& question : reply_.questions)
      if (question.kind == ItemKind::kRead) unseen.give(call_.fields[question.number]);
    for (std::size_t at = 0; at < outcome_.actions.size(); ++at) {
      const auto& [item, value] = outcome_.actions[at];
      const bool replaces = item.kind == ItemKind::kWrite && has_read(item.number);
      const void* before = replaces ? call_.fields[item.number].data : nullptr;
      const auto edit = std::ranges::find(edits_, at, &Edit::action);
      if (edit != edits_.end()) unseen.add(edit->added.view(), before, edit->front);
      if (edit == edits_.end() && value.data() != nullptr) unseen.add(value.view(), before);
    }
    for (const ProcessId signer : unseen.signers()) {
      require_of_reply(signer.value < kMostHostedProcesses, "a signer that is a process");
      outcome_.signers.insert(signer);
    }
  }

  const Schema& schema_;
  const Call& call_;
  Slots* slots_;
  Reply reply_;
  Outcome outcome_;
  PooledVector<Edit> edits_;
};

// The effects in order, then the fields that have changed.
std::vector<std::pair<Item, Hash128>> visible_items(const Call& call, const Outcome& outcome) {
  std::vector<std::pair<Item, Hash128>> items;
  std::map<std::uint64_t, Hash128> written;
  for (const auto& [item, value] : outcome.actions) {
    if (item.kind == ItemKind::kWrite) {
      written[item.number] = hash_of(value.view());
    } else if (item.kind <= ItemKind::kEmit) {
      items.emplace_back(item, hash_of(value.view()));
    }
  }
  for (const auto& [field, hash] : written)
    if (call.fields.empty() || hash != hash_of(call.fields[field]))
      items.emplace_back(Item{ItemKind::kWrite, field}, hash);
  return items;
}

}  // namespace

std::uint8_t Call::own_flags() const {
  if (sink == nullptr) return 0;
  return static_cast<std::uint8_t>((sink->key.sign != nullptr ? kSigns : 0) | (compares ? kCompares : 0));
}

std::string Call::head(std::uint8_t flags) const {
  std::string out{static_cast<char>(kind), static_cast<char>(flags | own_flags())};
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
                              "an invariant",
                              "a node's steps",
                              "fallible",
                              "within_bounds",
                              "the alphabet",
                              "operation_of",
                              "measures",
                              "seal_altered"};
  const char* name = kNames[static_cast<std::size_t>(kind)];
  const bool has_event = kind == CallKind::kMessage || kind == CallKind::kTimer || kind == CallKind::kObserve;
  return has_event ? fmt::format("{} {}", name, reflect::text_of(input).substr(0, 200)) : name;
}

Reply read_reply(const Schema& schema, const Call& call, std::string_view frame, Slots* slots) {
  return ReplyReader(schema, call, slots).read(frame);
}

void sign_value(reflect::Ref value, const Schema& schema, const EffectSink& sink) {
  const reflect::Fields parts(value);
  auto& signature = reflect::as<std::vector<std::uint8_t>>(parts[2]);
  const reflect::SignedView view{to_const(value), to_const(parts[0]), sink.self, signature};
  if (sink.key.sign != nullptr)
    signature = sink.key.sign(sink.key.key, covered_bytes(schema.facts.name, view, sink.key.signed_types));
}

std::string answer_to(const Item& question, const Schema& schema, const Call& call) {
  EffectSink& sink = *call.sink;
  if (question.kind == ItemKind::kToss) return answer_of_keys(question, schema, call);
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
