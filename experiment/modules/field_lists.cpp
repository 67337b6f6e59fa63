#include "experiment/modules/field_lists.hpp"

#include <fmt/format.h>

#include "net/tcp/signed_types.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

// Where the class has data that no listed field covers; empty if nowhere.
std::string unlisted_place(const reflect::Type& type) {
  std::vector<std::byte> mask(type.size);
  std::vector<std::uint32_t> offsets(type.parts.size());
  type.data_bytes(mask.data(), offsets.data());
  std::multimap<std::size_t, std::size_t> by_offset{{type.size, offsets.size()}};
  for (std::size_t index = 0; index < offsets.size(); ++index) by_offset.emplace(offsets[index], index);
  std::string place = "at its beginning";
  std::size_t end = 0;
  for (const auto& [offset, index] : by_offset) {
    // Without the compiler's help, only a gap that is too long for padding shows.
    if (offset >= end + type.alignment) return place;
    for (; end < offset; ++end)
      if (mask[end] != std::byte{0}) return place;
    if (index == offsets.size()) break;
    end = std::max(end, offset + type.parts[index]->size);
    place = fmt::format("after {}", type.names[index]);
  }
  return {};
}

}  // namespace

void check_field_lists(const ProtocolTable& table) {
  for (const reflect::ValueOps& value : table.values)
    for (const reflect::Type* type : tcp::types_within({value.type, nullptr}))
      if (const std::string place = type->data_bytes == nullptr ? "" : unlisted_place(*type); !place.empty())
        throw InputError(table.facts.name, fmt::format("class {}", type->name),
                         fmt::format("BOOST_DESCRIBE_CLASS leaves out a field or base {}", place));
}

}  // namespace parley::cli
