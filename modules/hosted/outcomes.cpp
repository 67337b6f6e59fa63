#include "modules/hosted/outcomes.hpp"

#include <fmt/format.h>

#include "checker/campaign/search/hosted_calls.hpp"
#include "modules/hosted/container.hpp"

namespace parley::hosted {
namespace {

constexpr std::size_t kMostAnswers = 256;   // each costs another execution
constexpr std::size_t kPartsPerAnswer = 8;  // so it counts as a usual call does
constexpr std::size_t kBytesPerBranch = 64;

Hash128 after_read(const Hash128& key, const Hash128& value) {
  return chained(key, value.low, value.high);
}

}  // namespace

// An invariant sees how many states it is given without reading any.
CallHashes::CallHashes(const Call& call)
    : call_(call), input_(call.input.type != nullptr ? hash_of(call.input) : Hash128{}), fields_(call.fields.size()) {
  const Hash128 head{call.ignores_number ? 0 : call.number, call.fields.size() << 16 |
                                                                std::size_t{call.own_flags()} << 8 |
                                                                static_cast<std::size_t>(call.kind)};
  head_ = hash_of_bytes(combine(head, input_), call.config);
}

const Outcome* Outcomes::outcome_at(Hash128 key, const Node& node, CallHashes& hashes, std::size_t parts) const {
  for (const Read& read : std::span(reads_).subspan(node.first_read, node.reads)) {
    if (read.value != hashes.of_field(read.field)) return nullptr;
    key = after_read(key, read.value);
  }
  const Outcome& outcome = outcomes_[node.index];
  faults::note_hosted_call({key.low, static_cast<std::uint32_t>(parts + node.reads + outcome.actions.size())});
  return &outcome;
}

const Outcome* Outcomes::recall(const Schema& schema, Call& call, CallHashes& hashes, std::vector<Item>& drawn) {
  drawn.clear();
  std::size_t parts = 0;
  for (auto at = tree_.find(hashes.of_head()); at != tree_.end();) {
    const Node& node = at->second;
    if (node.kind == Node::Kind::kOutcome) return outcome_at(at->first, node, hashes, parts);
    parts += node.kind == Node::Kind::kRead ? 1 : kPartsPerAnswer;
    if (node.kind == Node::Kind::kRead) {
      at = tree_.find(after_read(at->first, hashes.of_field(node.index)));
      continue;
    }
    drawn.push_back(questions_[node.index]);
    if (drawn.size() > kMostAnswers)
      throw Refusal(fmt::format("{} draws, signs or reads the clock, its secret or a VRF output over {} times",
                                call.text(), kMostAnswers));
    if (drawn.size() > call.answers.size()) call.answers.push_back(answer_to(drawn.back(), schema, call));
    at = tree_.find(hash_of_bytes(at->first, call.answers[drawn.size() - 1]));
  }
  return nullptr;
}

Outcomes::Node Outcomes::branch_at(const Hash128& key, Node fresh) {
  const auto [at, is_new] = tree_.try_emplace(key, fresh);
  const Node old = at->second;
  if (is_new || old.reads > 0) bytes_ += kBytesPerBranch;
  if (old.reads == 0) return old;
  const Read& first = reads_[old.first_read];
  const Node branch = at->second = {Node::Kind::kRead, first.field};
  tree_.emplace(after_read(key, first.value), Node{Node::Kind::kOutcome, old.index, old.first_read + 1, old.reads - 1});
  return branch;
}

bool Outcomes::remember(const Call& call, CallHashes& hashes, Reply& reply) {
  const auto index_of_next = [](const auto& all) { return static_cast<std::uint32_t>(all.size()); };
  const auto is_read = [](const Item& question) { return question.kind == ItemKind::kRead; };
  Hash128 key = hashes.of_head();
  std::size_t answered = 0;
  std::span<const Item> left(reply.questions);
  const auto last_reads = std::find_if_not(left.rbegin(), left.rend(), is_read) - left.rbegin();
  for (; std::ssize(left) > last_reads || tree_.contains(key); left = left.subspan(1)) {
    if (left.empty()) return false;
    if (const Item& question = left.front(); is_read(question)) {
      const Node node = branch_at(key, {Node::Kind::kRead, static_cast<std::uint32_t>(question.number)});
      if (node.kind != Node::Kind::kRead || node.index != question.number) return false;
      key = after_read(key, hashes.of_field(node.index));
    } else {
      const Node node = branch_at(key, {Node::Kind::kAsk, index_of_next(questions_)});
      if (node.kind != Node::Kind::kAsk) return false;
      if (node.index == questions_.size()) questions_.push_back(question);
      if (questions_[node.index] != question) return false;
      if (answered == call.answers.size()) return true;
      key = hash_of_bytes(key, call.answers[answered++]);
    }
  }
  const Node leaf{Node::Kind::kOutcome, index_of_next(outcomes_), index_of_next(reads_), index_of_next(left)};
  for (const Item& read : left)
    reads_.push_back({static_cast<std::uint32_t>(read.number), hashes.of_field(read.number)});
  outcomes_.push_back(*std::move(reply.outcome));
  tree_.emplace(key, leaf);
  bytes_ += kBytesPerNode + kBytesPerBranch + sizeof(Read) * left.size();
  return true;
}

void Outcomes::clear() {
  tree_.clear();
  questions_.clear();
  reads_.clear();
  outcomes_.clear();
  bytes_ = 0;
}

}  // namespace parley::hosted
