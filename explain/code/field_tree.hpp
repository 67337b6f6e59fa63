// The fields of a state as source code names them, without indexes: `slots.proposal` stands for that of every slot.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "protocols/core/reflect/type.hpp"

namespace parley::explain {

using FieldId = std::size_t;  // 0 is the whole state
using FieldIds = std::set<FieldId>;

// By field. 0 for one that is absent, zero or empty, so a table that grows changes none of its entries' fields.
using FieldHashes = std::vector<std::uint64_t>;

// With the fields that contain them.
FieldIds differing_fields(const FieldHashes& before, const FieldHashes& after);

class FieldTree {
 public:
  // Learns the fields that it meets.
  FieldHashes hash(reflect::ConstRef state);

  // What an expression such as `step.replica.locked.view` may mean: the outermost fields that its names fit.
  FieldIds named_by(std::span<const std::string> names) const;

  bool is_within(FieldId inner, FieldId outer) const;
  bool is_leaf(FieldId field) const { return nodes_[field].parts.empty(); }
  // From the outermost.
  std::vector<std::string> names_of(FieldId field) const;

 private:
  struct Node {
    FieldId whole = 0;
    std::string_view name = {};
    std::vector<FieldId> parts = {};
  };

  FieldId find_part(FieldId whole, std::string_view name) const;  // 0: none
  std::uint64_t hash_parts(reflect::ConstRef value, FieldId field, FieldHashes& hashes);

  std::vector<Node> nodes_{1};
};

}  // namespace parley::explain
