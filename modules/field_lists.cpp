#include "modules/field_lists.hpp"

#include <fmt/format.h>
#include <map>
#include <set>

#include "support/error.hpp"

namespace parley::modules {
namespace {

// Without the padding at its end, in which [[no_unique_address]] lets the next field lie.
std::size_t data_size(const reflect::Type& type) {
  if (type.data_bytes == nullptr || type.parts.empty()) return type.size;
  std::vector<std::byte> mask(type.size);
  std::vector<std::uint32_t> offsets(type.parts.size());
  type.data_bytes(mask.data(), offsets.data());
  const auto last = static_cast<std::size_t>(std::ranges::max_element(offsets) - offsets.begin());
  return offsets[last] + data_size(*type.parts[last]);
}

// Where the class has data that no listed field covers; empty if nowhere.
std::string unlisted_place(const reflect::Type& type) {
  std::vector<std::byte> mask(type.size);
  std::vector<std::uint32_t> offsets(type.parts.size());
  type.data_bytes(mask.data(), offsets.data());
  std::multimap<std::size_t, std::size_t> by_offset{{type.size, offsets.size()}};
  for (std::size_t index = 0; index < offsets.size(); ++index) by_offset.emplace(offsets[index], index);
  std::string place = "at its beginning";
  std::size_t end = 0;
  std::size_t padded_end = 0;
  for (const auto& [offset, index] : by_offset) {
    // Without the compiler's help, only a gap that is too long for padding shows.
    if (offset >= padded_end + type.alignment) return place;
    for (; end < offset; ++end)
      if (mask[end] != std::byte{0}) return place;
    if (index == offsets.size()) break;
    end = std::max(end, offset + data_size(*type.parts[index]));
    padded_end = std::max(padded_end, offset + type.parts[index]->size);
    place = fmt::format("after {}", type.names[index]);
  }
  return {};
}

// The innermost class first, because its forgotten field would also show as a gap in the outer one.
void check_within(const reflect::Type& type, std::string_view protocol, std::set<const reflect::Type*>& seen) {
  if (!seen.insert(&type).second) return;
  for (const reflect::Type* part : type.parts) check_within(*part, protocol, seen);
  if (type.digested != nullptr) check_within(*type.digested, protocol, seen);
  if (const std::string place = type.data_bytes == nullptr ? "" : unlisted_place(type); !place.empty())
    throw InputError(protocol, fmt::format("class {}", type.name),
                     fmt::format("BOOST_DESCRIBE_CLASS leaves out a field or base {}", place));
}

}  // namespace

void check_field_lists(const ProtocolTable& table) {
  std::set<const reflect::Type*> seen;
  for (const reflect::ValueOps& value : table.values) check_within(*value.type, table.facts.name, seen);
}

}  // namespace parley::modules
