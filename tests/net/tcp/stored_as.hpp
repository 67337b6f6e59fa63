// A value that one program stores, as another with other types reads it.
#pragma once

#include "net/tcp/stored_types.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley::tcp::test {

template <class New, class Old>
std::expected<New, std::string> stored_as(const Old& value) {
  const reflect::Type& old_type = reflect::Description<Old>::kType;
  const reflect::Type& new_type = reflect::Description<New>::kType;
  Bytes record;
  StoredTypes(old_type, old_type, nullptr, {}).for_writing(StoredTypes::Root::kEntry, parley::encode(value), record);
  StoredTypes reader(new_type, new_type, nullptr, {});
  const auto bytes = reader.read_value(StoredTypes::Root::kEntry, reader.read_layout(record).value(), false);
  if (!bytes) return std::unexpected(bytes.error());
  std::optional<New> read = parley::decode<New>(*bytes).value;
  if (!read) return std::unexpected("it does not decode");
  return *std::move(read);
}

}  // namespace parley::tcp::test
