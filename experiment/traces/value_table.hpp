// Compares and abbreviates values, such as Vote{term: 3, from: {p0, p2}}, as trees. Their structure comes from their
// types. JSON, and the values of a trace that is not re-executed, are parsed instead: what has no structure is a leaf.
#pragma once

#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace parley::traces {

class TypedValues;

using ValueId = std::uint32_t;

struct ValuePart {
  std::string_view key;  // empty in a list or a set
  ValueId value = 0;
};

struct ValueNode {
  std::string_view text;
  bool is_leaf = true;
  std::string_view open = {};   // as in "Vote{"
  std::string_view close = {};  // as in "} signed by p1"
  std::vector<ValuePart> parts = {};
  int height = 0;  // bounded, so that the tree can be walked by recursion
};

// `before` is empty for an added part, `after` for a removed one.
struct Difference {
  std::string path;
  std::string before;
  std::string after;

  friend bool operator==(const Difference&, const Difference&) = default;
};

// Equal texts share a node, so consecutive states cost only what changed between them.
class ValueTable {
 public:
  ValueTable() = default;
  // `typed` may be null, and must outlive the table.
  explicit ValueTable(const TypedValues* typed) : typed_(typed) {}

  // `text` must outlive the table.
  ValueId add(std::string_view text) { return add(text, 0); }
  // A process's own state, without the fault wrapper around it, and without the fingerprint of a kit's node.
  ValueId add_state(std::string_view text);

  const std::vector<ValueNode>& nodes() const { return nodes_; }

  // Omits inner type names, and folds the deepest parts until about `width` bytes are left.
  std::string brief(ValueId id, std::size_t width) const;

  // The innermost parts that differ, each abbreviated to `width`. Empty only for equal values.
  std::vector<Difference> compare(ValueId before, ValueId after, std::size_t width) const;

 private:
  ValueId add(std::string_view text, int depth);

  const TypedValues* typed_ = nullptr;
  std::vector<ValueNode> nodes_;
  std::unordered_map<std::string_view, ValueId> ids_;
  std::forward_list<std::string> own_texts_;
};

std::string brief(std::string_view text, std::size_t width, const TypedValues* typed = nullptr);

// The text of a struct without the named field and those after it, such as the fields that Parley has appended.
std::string without_fields_from(std::string_view text, std::string_view field);

// The name of the value's type; of a JSON message, its "type".
std::string_view kind_of(std::string_view text);

// As in "log[3]: added Entry{term: 2}" and "term: 1 -> 2", or for a contrast "term: 1 vs 2".
std::string to_line(const Difference& difference, bool is_contrast = false);

}  // namespace parley::traces
