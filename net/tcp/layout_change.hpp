// Converts encoded values from the layout that wrote them to another (docs/stored-types.md has the rules for users).
//
// Fields are matched by name, or by number in a Protobuf message. Alternatives are matched by the names of their types,
// and enumerators by theirs. Whatever has no counterpart is refused, so that no value gets another meaning. Only what
// is known to start empty may be new: an Added field, and any field of a Protobuf message.
#pragma once

#include <expected>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "net/tcp/layout.hpp"

namespace parley::tcp {

class LayoutChange {
 public:
  LayoutChange(Layout from, Layout to) : from_(std::move(from)), to_(std::move(to)) {}

  // Whether every value of the one type has the same bytes in the other. The indexes are those of the two layouts.
  bool keeps_encoding(std::uint32_t from, std::uint32_t to);

  // Untrusted bytes of that root, without the codec's version. The error names the field and says what has changed.
  std::expected<Bytes, std::string> convert(std::uint32_t root, ByteView value);

 private:
  class Conversion;
  using Pairs = std::set<std::pair<std::uint32_t, std::uint32_t>>;

  bool is_alike(const LayoutType& from, const LayoutType& to, Pairs& of_parts) const;

  Layout from_;
  Layout to_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, bool> keeps_encoding_;
};

}  // namespace parley::tcp
