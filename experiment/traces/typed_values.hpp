// The structure of a run's values, taken from their types. Display text is ambiguous: a string may contain quotes and
// brackets, and a pair has none around it.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "protocols/core/reflect/value.hpp"

namespace parley::traces {

// One level of a value's text.
struct ValueLayout {
  struct Part {
    std::string_view key;  // empty in a list or a set
    std::string_view text;
  };

  bool is_leaf = true;
  std::string_view open = {};
  std::string_view close = {};
  std::vector<Part> parts = {};
};

class TypedValues {
 public:
  // Also adds all parts of the value. Does nothing once the texts fill 32 MiB, which bounds the cost of a long run.
  void add(reflect::ConstRef value);

  // Null unless an added value, or a part of one, has this text.
  const ValueLayout* find(std::string_view text) const;

 private:
  const ValueLayout& add(reflect::ConstRef value, std::string_view text);
  ValueLayout layout_of(reflect::ConstRef value, std::string_view text);
  std::vector<ValueLayout::Part> parts_of(reflect::ConstRef value, std::string_view inside);

  std::deque<std::string> texts_;  // which all views point into
  std::size_t bytes_ = 0;
  std::unordered_map<std::string_view, ValueLayout> layouts_;
};

}  // namespace parley::traces
