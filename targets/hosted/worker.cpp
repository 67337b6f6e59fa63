#include "targets/hosted/worker.hpp"

#include <fmt/format.h>

#include "experiment/modules/installation.hpp"
#include "protocols/core/hash.hpp"

namespace parley::hosted {
namespace {

constexpr std::size_t kMostAnswers = 256;  // each costs another execution
constexpr double kStartSeconds = 30;

std::string key_under(const void* parent, std::string_view answer) {
  return std::string(reinterpret_cast<const char*>(&parent), sizeof parent).append(answer);
}

// An invariant sees how many states it is given without reading any.
std::string root_key(const Call& call) {
  return key_under(nullptr, call.head()).append(std::to_string(call.fields.size()));
}

Refusal not_deterministic(const Call& call) {
  return Refusal{call.text() +
                 " gave another result when it ran again; look for state outside the declared fields, a changed "
                 "frozen value, the order of a set, hash(), id(), `is`, or the time of day"};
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
      (program.schema->code.empty() && cli::file_identity(program.file) != program.identity))
    throw Refusal("a new process declares other code or defaults; the source was edited, or is not deterministic");
  return child;
}

// A process that ends gives a failure, and `child` is then null.
Reply Worker::ask(std::unique_ptr<Child>& child, const Call& call, std::uint8_t flags) {
  std::unique_ptr<Child> busy = std::move(child);  // after an exception, its next reply would be to this request
  if (busy == nullptr) busy = greeted_child(program_, flags == kRechecks ? 1 : 0);
  busy->send(call.request(flags));
  const std::optional<std::string> frame = busy->receive();
  if (!frame) return {{}, Outcome{{}, {}, Item{ItemKind::kHang, 0, 0, busy->ending()}, {}}};
  child = std::move(busy);
  bytes_ += kBytesPerByteOfReply * frame->size();
  return read_reply(*program_.schema, call, *frame);
}

const Outcome* Worker::recall(Call& call) {
  drawn_.clear();
  for (auto at = tree_.find(root_key(call)); at != tree_.end();) {
    const Item* question = std::get_if<Item>(&at->second);
    if (question == nullptr) return &std::get<Outcome>(at->second);
    if (question->kind == ItemKind::kRead) {
      at = tree_.find(key_under(&at->second, encoding_of(call.fields[question->number])));
      continue;
    }
    drawn_.push_back(*question);
    if (drawn_.size() > kMostAnswers)
      throw Refusal(fmt::format("{} draws, signs or reads the clock over {} times", call.text(), kMostAnswers));
    if (drawn_.size() > call.answers.size()) call.answers.push_back(answer_to(*question, *program_.schema, *call.sink));
    at = tree_.find(key_under(&at->second, call.answers[drawn_.size() - 1]));
  }
  const auto fatal = fatal_.empty() ? fatal_.end() : fatal_.find(call.request());
  return fatal == fatal_.end() ? nullptr : &fatal->second;
}

void Worker::remember(const Call& call, Reply reply) {
  std::string key = root_key(call);
  std::size_t answered = 0;
  for (const Item& question : reply.questions) {
    const auto [at, is_new] = tree_.try_emplace(key, question);
    if (is_new) bytes_ += kBytesPerNode + key.size();
    if (const Item* known = std::get_if<Item>(&at->second); known == nullptr || *known != question)
      throw not_deterministic(call);
    const bool is_read = question.kind == ItemKind::kRead;
    if (!is_read && answered == call.answers.size()) return;
    key = key_under(&at->second, is_read ? encoding_of(call.fields[question.number]) : call.answers[answered++]);
  }
  bytes_ += kBytesPerNode + key.size();
  if (!tree_.try_emplace(std::move(key), *std::move(reply.outcome)).second) throw not_deterministic(call);
}

void Worker::recheck(const Call& call, const Outcome& outcome) {
  if (outcome.failure && outcome.failure->kind == ItemKind::kHang) return;  // too slow; a finding is replayed anyway
  Reply again = ask(second_, call, kRechecks);
  std::erase_if(again.questions, [](const Item& question) { return question.kind == ItemKind::kRead; });
  if (!again.outcome || again.questions != drawn_ || !same_outcome(call, outcome, *again.outcome))
    throw not_deterministic(call);
}

const Outcome& Worker::carry_out(Call& call, Rechecks rechecks) {
  if (bytes_ > kMostRememberedBytes || (rechecks == Rechecks::kAll && !are_all_rechecked_)) {
    are_all_rechecked_ = true;
    tree_.clear();
    fatal_.clear();
    bytes_ = 0;
  }
  const Outcome* outcome = recall(call);
  const bool is_new = outcome == nullptr;
  for (; outcome == nullptr; outcome = recall(call)) {
    Reply reply = ask(first_, call, 0);
    if (first_ == nullptr) return fatal_[call.request()] = *std::move(reply.outcome);
    remember(call, std::move(reply));
  }
  const std::uint64_t count = ++(is_new ? misses_ : hits_);
  const bool is_due = count <= kFirstRechecked || hash64(count) % (is_new ? kMissesPerRecheck : kHitsPerRecheck) == 0;
  if (rechecks != Rechecks::kNone && (is_due || (is_new && rechecks == Rechecks::kAll))) {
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
