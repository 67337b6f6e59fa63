// The operations of one key, prepared for checking: values are abstracted to what some guard can tell apart.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

#include "checker/history/kv_history.hpp"

namespace parley::history {

// A value, as the range of the sorted guard operands that it equals or can still become by appends. All values with an
// empty range behave alike and are represented by KeyValue{}.
struct KeyValue {
  std::uint32_t first = 0;
  std::uint32_t last = 0;  // exclusive
  std::uint32_t length = 0;

  bool is_unread() const { return first == last; }
  bool can_become(std::uint32_t operand) const { return first <= operand && operand < last; }
  // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy 14 misreads the generated comparison with 0
  friend auto operator<=>(const KeyValue&, const KeyValue&) = default;
};

struct KeyStep {
  Guard guard = Guard::kNone;
  Update update = Update::kNone;
  std::uint32_t operand = 0;     // of the guard
  KeyValue written = {};         // Update::kSet
  std::string_view suffix = {};  // Update::kAppend
  std::uint64_t invoked = 0;
  std::uint64_t returned = kNever;

  bool is_pending() const { return returned == kNever; }
  bool is_blind_write() const { return guard == Guard::kNone && update == Update::kSet; }
};

class KeyModel {
 public:
  // The operations must outlive the model.
  explicit KeyModel(const KeyOperations& operations);

  // In order of invocation, without operations that neither test nor change the value.
  const std::vector<KeyStep>& steps() const { return steps_; }
  std::size_t operand_count() const { return operands_.size(); }
  bool has_append() const { return has_append_; }
  bool has_mismatch() const { return has_mismatch_; }

  KeyValue value_of(std::string_view text) const;
  // A representative of every initial value that makes a difference.
  std::vector<KeyValue> initial_values() const;

  bool allows(const KeyStep& step, KeyValue value) const;
  KeyValue after(const KeyStep& step, KeyValue value) const;

 private:
  KeyValue extended(KeyValue value, std::string_view suffix) const;

  std::vector<std::string_view> operands_;  // sorted, distinct
  std::vector<KeyStep> steps_;
  bool has_append_ = false;
  bool has_mismatch_ = false;
};

}  // namespace parley::history
