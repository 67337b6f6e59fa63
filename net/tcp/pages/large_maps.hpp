// Takes the large PagedMaps out of a message or a log entry, and puts them back. Such a value is stored and sent as
//   kReference u8 | count u32 | count times (position u32, root digest 32) | the value's encoding, with those maps
//   empty
// where a position counts all PagedMaps of the value in the order of the field walk.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "net/wire/bytes.hpp"
#include "protocols/core/pages/paged_map.hpp"

namespace parley::tcp {

// The first byte of a payload. None of them is a codec version, so earlier releases refuse such payloads.
enum class PageTag : std::uint8_t { kReference = 0x81, kRequest, kPages, kDone };

inline bool has_page_tag(ByteView payload) {
  return !payload.empty() && payload.front() >= static_cast<std::byte>(PageTag::kReference);
}

struct LargeMap {
  std::uint32_t position = 0;
  PagedMap map;
};
using LargeMaps = std::vector<LargeMap>;

struct PageReference {
  struct Root {
    std::uint32_t position = 0;
    pages::Digest digest;
  };
  std::vector<Root> roots;
  ByteView rest;  // within the parsed bytes
};

Bytes encode_reference(const LargeMaps& maps, ByteView rest);
std::optional<PageReference> parse_reference(ByteView payload);  // untrusted bytes

void append_digest(Bytes& to, const pages::Digest& digest);
pages::Digest load_digest(ByteView bytes);  // REQUIRES: at least 32 bytes

// Remembers which types can hold a PagedMap, so that other values cost a few lookups. Thread safety: none.
class MapFinder {
 public:
  bool has_large(reflect::ConstRef value);
  LargeMaps detach(reflect::Ref value);
  // False if the value has no map at one of the positions.
  bool attach(reflect::Ref value, const LargeMaps& maps);

 private:
  bool may_hold(const reflect::Type& type);
  template <class Void, class Visit>
  void for_each_map(reflect::BasicRef<Void> value, const Visit& visit);

  std::unordered_map<const reflect::Type*, bool> may_hold_;
};

}  // namespace parley::tcp
