#include "modules/hosted/worker.hpp"

#include "modules/installation.hpp"
#include "protocols/core/hash.hpp"

namespace parley::hosted {
namespace {

constexpr double kStartSeconds = 30;

// A recheck decodes and encodes whole states. Each executed call pays for so many of their bytes.
constexpr std::uint64_t kRecheckedBytesPerMiss = 12;
constexpr std::uint64_t kFirstRecheckedBytes = 200'000;

Refusal not_deterministic(const Call& call) {
  return Refusal{call.text() +
                 " gave another result when it ran again; look for state outside the declared fields, a changed "
                 "frozen value, the order of a set, hash(), id(), `is`, or the time of day"};
}

std::string shared_request(const Call& call, CallHashes& hashes, Slots& slots, bool forgets) {
  constexpr std::size_t kUsualBytes = 256;
  const int flags = call.own_flags() | kShares | (forgets ? kForgets : 0);
  std::string out{static_cast<char>(call.kind), static_cast<char>(flags)};
  out.reserve(kUsualBytes);
  const auto append_word = [&](std::uint64_t word) {
    for (int shift = 0; shift < 32; shift += 8) out += static_cast<char>(word >> shift);
  };
  append_word(call.number);
  append_word(slots.slot_of_config(call.config));
  append_word(call.input.type != nullptr ? slots.slot_of(call.input, hashes.of_input()) : 0);
  append_word(call.fields.size());
  for (std::size_t at = 0; at < call.fields.size(); ++at)
    append_word(slots.slot_of(call.fields[at], hashes.of_field(at)));
  slots.take_definitions(out);
  append_number(out, call.answers.size());
  for (const std::string& answer : call.answers) append_blob(out, answer);
  return out;
}

}  // namespace

std::string greeting_of(Child& child) {
  std::optional<std::string> greeting = child.receive(kStartSeconds);
  if (greeting) return *std::move(greeting);
  std::string why = "expected a schema, but the program " + child.ending();
  for (const std::string& line : child.take_printed()) why += "\n  " + line;
  throw Refusal(why);
}

std::unique_ptr<Child> greeted_child(const Program& program, unsigned hash_seed) {
  auto child = std::make_unique<Child>(program.file, hash_seed);
  if (greeting_of(*child) != program.greeting ||
      (program.schema->code.empty() && modules::file_identity(program.file) != program.identity))
    throw Refusal("a new process declares other code or defaults; the source was edited, or is not deterministic");
  return child;
}

// A process that ends gives a failure, and `child` is then null.
Reply Worker::ask(std::unique_ptr<Child>& child, const Call& call, std::uint8_t flags, CallHashes* hashes) {
  std::unique_ptr<Child> busy = std::move(child);  // after an exception, its next reply would be to this request
  if (busy == nullptr && flags != kRechecks) slots_.reset();
  if (busy == nullptr) busy = greeted_child(program_, flags == kRechecks ? 1 : 0);
  const bool shares = program_.schema->shares_values && hashes != nullptr && !call.fields.empty();
  const bool is_first = shares && !slots_;
  if (is_first) slots_.emplace();
  const std::string request = shares ? shared_request(call, *hashes, *slots_, is_first) : call.request(flags);
  if (flags == kRechecks) rechecked_bytes_ += request.size();
  const std::optional<std::string> frame = busy->exchange(request);
  if (!frame) return {{}, Outcome{{}, {}, Item{ItemKind::kHang, 0, 0, busy->ending()}, {}}};
  if (flags == 0) bytes_ += (shares ? kBytesPerByteOfReply / 4 : kBytesPerByteOfReply) * frame->size();
  Reply reply = read_reply(*program_.schema, call, *frame, shares ? &*slots_ : nullptr);
  // It may have been stopped in the middle of a definition.
  if (shares && reply.outcome && reply.outcome->failure && reply.outcome->failure->kind == ItemKind::kHang)
    slots_.reset();
  child = std::move(busy);
  return reply;
}

const Outcome* Worker::recall(Call& call, CallHashes& hashes) {
  if (const Outcome* known = outcomes_.recall(*program_.schema, call, hashes, drawn_)) return known;
  const auto fatal = fatal_.empty() ? fatal_.end() : fatal_.find(call.request());
  return fatal == fatal_.end() ? nullptr : &fatal->second;
}

void Worker::forget() {
  are_all_rechecked_ = true;
  outcomes_.clear();
  fatal_.clear();
  slots_.reset();
  bytes_ = 0;
}

bool Worker::is_recheck_due(bool is_new) {
  const std::uint64_t count = ++(is_new ? misses_ : hits_);
  if (is_new && count <= kFirstRechecked) return true;
  if (rechecked_bytes_ > kFirstRecheckedBytes + kRecheckedBytesPerMiss * misses_ + hits_ / 4) return false;
  return count <= kFirstRechecked || hash64(count) % (is_new ? kMissesPerRecheck : kHitsPerRecheck) == 0;
}

void Worker::recheck(const Call& call, const Outcome& outcome) {
  if (outcome.failure && outcome.failure->kind == ItemKind::kHang) return;  // too slow; a finding is replayed anyway
  Reply again = ask(second_, call, kRechecks);
  std::erase_if(again.questions, [](const Item& question) { return question.kind == ItemKind::kRead; });
  if (!again.outcome || !std::ranges::equal(again.questions, drawn_) || !same_outcome(call, outcome, *again.outcome))
    throw not_deterministic(call);
}

const Outcome& Worker::carry_out(Call& call, Rechecks rechecks) {
  if (bytes_ + outcomes_.bytes() + (slots_ ? slots_->bytes() : 0) > kMostRememberedBytes ||
      (rechecks == Rechecks::kAll && !are_all_rechecked_))
    forget();
  CallHashes hashes(call);
  const Outcome* outcome = recall(call, hashes);
  const bool is_new = outcome == nullptr;
  for (; outcome == nullptr; outcome = recall(call, hashes)) {
    Reply reply = ask(first_, call, 0, &hashes);
    if (first_ == nullptr) return fatal_[call.request()] = *std::move(reply.outcome);
    if (!outcomes_.remember(call, hashes, reply)) throw not_deterministic(call);
  }
  if (rechecks != Rechecks::kNone && (is_recheck_due(is_new) || (is_new && rechecks == Rechecks::kAll))) {
    recheck(call, *outcome);
  } else if (is_new) {
    are_all_rechecked_ = false;
  }
  return *outcome;
}

std::vector<std::string> Worker::explain(const Call& call) {
  std::vector<std::string> lines;
  if (fatal_.contains(call.request())) return lines;
  if (const Reply reply = ask(first_, call, kExplains); reply.outcome)
    for (const Action& action : reply.outcome->actions)
      if (action.item.kind == ItemKind::kLog) lines.push_back(action.item.data);
  return lines;
}

}  // namespace parley::hosted
