#include "net/tcp/pages/large_maps.hpp"

#include <algorithm>

#include "protocols/core/reflect/access.hpp"

namespace parley::tcp {
namespace {

// By name: each module has its own description of the type.
bool is_paged_map(const reflect::Type& type) {
  return type.kind == reflect::Kind::kOrdered && type.name == names::type_name<PagedMap>();
}

}  // namespace

void append_digest(Bytes& to, const pages::Digest& digest) {
  append(to, std::as_bytes(std::span(digest.bytes)));
}

pages::Digest load_digest(ByteView bytes) {
  pages::Digest digest;
  std::memcpy(digest.bytes.data(), bytes.data(), digest.bytes.size());
  return digest;
}

Bytes encode_reference(const LargeMaps& maps, ByteView rest) {
  Bytes bytes;
  bytes.reserve(8 + maps.size() * sizeof(PageReference::Root) + rest.size());
  bytes.push_back(static_cast<std::byte>(PageTag::kReference));
  append_le(bytes, static_cast<std::uint32_t>(maps.size()));
  for (const LargeMap& large : maps) {
    append_le(bytes, large.position);
    append_digest(bytes, large.map.root()->digest());
  }
  append(bytes, rest);
  return bytes;
}

std::optional<PageReference> parse_reference(ByteView payload) {
  constexpr std::size_t kHead = 5;
  constexpr std::size_t kRoot = 4 + sizeof(pages::Digest);
  if (payload.size() < kHead || payload.front() != static_cast<std::byte>(PageTag::kReference)) return std::nullopt;
  const auto count = load_le<std::uint32_t>(payload.subspan(1).data());
  PageReference reference{{}, payload.subspan(kHead)};
  if (count == 0 || count > reference.rest.size() / kRoot) return std::nullopt;
  for (; reference.roots.size() < count; reference.rest = reference.rest.subspan(kRoot))
    reference.roots.push_back({load_le<std::uint32_t>(reference.rest.data()), load_digest(reference.rest.subspan(4))});
  return reference;
}

bool MapFinder::may_hold(const reflect::Type& type) {
  if (type.is_leaf()) return false;
  // True meanwhile: the safe answer for a type that contains itself.
  if (const auto [known, is_new] = may_hold_.try_emplace(&type, true); !is_new) return known->second;
  const bool result = type.kind == reflect::Kind::kErased || is_paged_map(type) ||
                      std::ranges::any_of(type.parts, [this](const reflect::Type* part) { return may_hold(*part); });
  return may_hold_[&type] = result;
}

template <class Void, class Visit>
void MapFinder::for_each_map(reflect::BasicRef<Void> value, const Visit& visit) {
  if (!may_hold(*value.type)) return;
  if (is_paged_map(*value.type)) return visit(reflect::as<PagedMap>(value));
  reflect::for_each_part(value, [&](reflect::BasicRef<Void> part) { this->for_each_map(part, visit); });
}

bool MapFinder::has_large(reflect::ConstRef value) {
  bool found = false;
  for_each_map(value, [&](const PagedMap& map) { found = found || map.is_large(); });
  return found;
}

LargeMaps MapFinder::detach(reflect::Ref value) {
  LargeMaps maps;
  std::uint32_t position = 0;
  for_each_map(value, [&](PagedMap& map) {
    if (map.is_large()) maps.push_back({position, std::exchange(map, {})});
    ++position;
  });
  return maps;
}

bool MapFinder::attach(reflect::Ref value, const LargeMaps& maps) {
  auto next = maps.begin();
  std::uint32_t position = 0;
  for_each_map(value, [&](PagedMap& map) {
    if (next != maps.end() && next->position == position) map = (next++)->map;
    ++position;
  });
  return next == maps.end();
}

}  // namespace parley::tcp
