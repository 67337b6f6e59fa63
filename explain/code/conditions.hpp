// Simple facts about a step, such as "Vote.term < state.term". A missing guard leaves no branch that only failing runs
// take, but it lets an ordinary line run under a condition that it should have excluded.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/ids.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::explain {

// Within one Conditions, equal for the same fact about the same kind of event. Never 0.
using ConditionId = std::uint64_t;

class Conditions {
 public:
  // Before the handler runs. `event` is the message or timer, and has no type at a start.
  void begin(reflect::ConstRef event, ProcessId from, ProcessId self, reflect::ConstRef state);
  // Adds a fact that no value shows. `text` must outlive this object.
  void note(std::string_view text);
  // All that held in the step. The first only names the event.
  const std::vector<ConditionId>& end(reflect::ConstRef state);

  std::string text_of(ConditionId id) const;

 private:
  enum class Test : std::uint8_t {
    kHolds = 1,
    kIs,
    kSet,
    kHasSender,
    kLess,
    kEqual,
    kGreater,
    kUnequal,
    kFalls,
    kRises
  };

  struct Field {
    std::string path;
    std::string_view name = {};
    std::uint64_t unit = 0;  // only numbers of one unit are compared: `term` with `last_term`, or two process ids
    const reflect::Type* type = nullptr;
    std::vector<std::uint32_t> parts = {};
  };
  struct Number {
    std::uint32_t field = 0;
    std::int64_t value = 0;
  };

  std::uint32_t part_of(std::uint32_t whole, std::string_view name);
  void add(Test test, std::uint32_t field, std::uint64_t operand = 0);
  void read(reflect::ConstRef value, std::uint32_t field, int depth);
  void read_container(reflect::ConstRef value, std::uint32_t field, int depth);
  void compare(const Number& left, const Number& right);

  std::vector<Field> fields_{1};  // the first is the root of all paths
  std::uint32_t event_ = 0;
  ProcessId from_ = {};
  std::vector<Number> numbers_;
  std::vector<ConditionId> held_;
};

}  // namespace parley::explain
