// Recorded transactions over lists or registers, independent of the file format (docs/transactions.md).
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

namespace parley::txn {

using Id = std::uint32_t;
inline constexpr Id kNoId = UINT32_MAX;

enum class Status : std::uint8_t { kCommitted, kAborted, kUnknown };

// One value of one key.
struct Item {
  Id key = 0;
  Id text = 0;
};

// A write or append has one item. A read has those that it returned, so none for an absent key.
struct Step {
  bool writes = false;
  Id key = 0;
  Id first_item = 0;
  Id items = 0;
};

struct Transaction {
  Status status = Status::kUnknown;  // only a committed transaction's reads have results
  Id session = 0;                    // its transactions do not overlap
  Id first_step = 0;
  Id steps = 0;
  std::uint64_t invoked = 0;
  std::uint64_t completed = UINT64_MAX;  // equal times overlap
  std::uint64_t number = 0;              // it is called T<number>
  std::size_t line = 0;                  // 0 if not read from a file
};

// Numbers distinct texts from 0.
class Names {
 public:
  Id id_of(const std::string& text);
  const std::string& operator[](Id id) const { return texts_[id]; }
  Id size() const { return static_cast<Id>(texts_.size()); }

 private:
  boost::unordered_flat_map<std::string, Id> ids_;
  std::vector<std::string> texts_;
};

// The checker REQUIRES that transactions are in order of invocation, and that no item is written twice, except by
// aborted transactions.
class History {
 public:
  bool has_lists = false;
  std::vector<Transaction> transactions;
  std::vector<Item> items;
  Names keys;
  Names values;
  Names sessions;
  bool has_invocations = true;  // otherwise the times only repeat the order of the file

  // A transaction's steps are added together, each followed by its values.
  void add_step(Transaction& transaction, bool writes, const std::string& key);
  void add_value(const std::string& value);

  Id size() const { return static_cast<Id>(transactions.size()); }
  std::span<const Step> steps_of(const Transaction& of) const { return {steps_.data() + of.first_step, of.steps}; }
  std::span<const Id> items_of(const Step& step) const { return {step_items_.data() + step.first_item, step.items}; }

  // For people: shortened, and safe to print.
  std::string name_of(Id transaction) const;
  std::string origin_of(Id transaction) const;
  std::string key_text(Id key) const;
  std::string value_text(Id item) const;
  std::string result_text(const Step& read) const;
  std::string step_text(const Transaction& transaction, const Step& step) const;

 private:
  std::vector<Step> steps_;
  std::vector<Id> step_items_;
  std::vector<boost::unordered_flat_map<Id, Id>> item_ids_;  // by key, so that the keys in use stay in the cache
};

}  // namespace parley::txn
