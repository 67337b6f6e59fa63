// The outcomes that a worker remembers.
//
// A deterministic call depends only on its head and on the answers to its questions: the fields that it reads, its
// draws, its clock and its signatures. The memory is therefore a decision tree, and one outcome serves all states that
// agree in the fields that were read. Most paths never branch, so their last reads stay in a list until they do.
#pragma once

#include "modules/hosted/calls.hpp"

namespace parley::hosted {

inline constexpr std::size_t kBytesPerNode = 300;

// The hashes of one call's values, each computed when it is first needed.
class CallHashes {
 public:
  explicit CallHashes(const Call& call);

  Hash128 of_head() const { return head_; }
  Hash128 of_input() const { return input_; }
  Hash128 of_field(std::size_t index) {
    if (!fields_[index]) fields_[index] = hash_of(call_.fields[index]);
    return *fields_[index];
  }

 private:
  const Call& call_;
  Hash128 input_;
  Hash128 head_;
  PooledVector<std::optional<Hash128>> fields_;
};

class Outcomes {
 public:
  // Null if there is none. It answers the questions on its way, and lists those other than reads in `drawn`.
  // Throws Refusal.
  const Outcome* recall(const Schema& schema, Call& call, CallHashes& hashes, std::vector<Item>& drawn);
  // False if the reply contradicts an earlier one.
  bool remember(const Call& call, CallHashes& hashes, Reply& reply);
  void clear();
  // An estimate, without the values.
  std::size_t bytes() const { return bytes_; }

 private:
  struct Read {
    std::uint32_t field = 0;
    Hash128 value;
  };
  struct Node {
    enum class Kind : std::uint8_t { kRead, kAsk, kOutcome };
    Kind kind;
    std::uint32_t index;           // into the fields, `questions_` or `outcomes_`
    std::uint32_t first_read = 0;  // these of `reads_` come before the outcome
    std::uint32_t reads = 0;
  };

  const Outcome* outcome_at(Hash128 key, const Node& node, CallHashes& hashes, std::size_t parts) const;
  // The node at `key`, which is `fresh` if there was none. A list of reads there gives up its first.
  Node branch_at(const Hash128& key, Node fresh);

  boost::unordered_flat_map<Hash128, Node, LowWord> tree_;  // by the head and the answers so far
  std::vector<Item> questions_;
  std::vector<Read> reads_;
  std::deque<Outcome, Pooled<Outcome>> outcomes_;
  std::size_t bytes_ = 0;
};

}  // namespace parley::hosted
