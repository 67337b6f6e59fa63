#include "protocols/core/pages/page.hpp"

#include <algorithm>

#include "protocols/core/codec.hpp"
#include "protocols/core/hash.hpp"

namespace parley::pages {
namespace {

bool is_canonical(const Page& page) {
  for (std::size_t at = 0; at + 1 < page.width(); ++at) {
    const std::uint8_t rank = page.rank_at(at);
    if (rank != page.height) return false;  // it ends the page below, and not this one
    const bool ascends = page.height == 0 ? page.entries[at].first < page.entries[at + 1].first
                                          : page.children[at]->last_key() < page.children[at + 1]->first_key();
    if (!ascends) return false;
  }
  return page.width() > 0;
}

}  // namespace

std::uint8_t rank_of(const std::string& key, const std::string& value) {
  constexpr std::uint64_t kLeafBytes = 4096;
  constexpr std::uint64_t kEntryOverhead = 32;
  const std::uint64_t weight = std::min<std::uint64_t>(key.size() + value.size() + kEntryOverhead, kLeafBytes);
  const std::uint64_t draw = hash64(key) >> 24U;  // below 2^40 = kLeafBytes << 28
  std::uint8_t rank = 0;
  while (rank < kRootHeight && draw < weight << (28U - 4U * rank)) ++rank;
  return rank;
}

std::uint8_t Page::rank_at(std::size_t index) const {
  return height == 0 ? rank_of(entries[index].first, entries[index].second) : children[index]->rank;
}

void Page::summarize() {
  count = entries.size();
  bytes = 0;
  for (const auto& [key, value] : entries) bytes += key.size() + value.size();
  for (const PagePtr& child : children) {
    count += child->count;
    bytes += child->bytes;
  }
  rank = width() == 0 ? std::uint8_t{0} : rank_at(width() - 1);
}

const Digest& Page::digest() const {
  if (has_digest()) return digest_;
  std::call_once(once_, [this] {
    digest_ = digest_of_bytes(encode_page(*this));
    has_digest_ = true;
  });
  return digest_;
}

void Page::assume_digest(const Digest& known) {
  digest_ = known;
  has_digest_ = true;
}

// As encode(PageBody), without a copy of the entries.
Bytes encode_page(const Page& page) {
  std::vector<Digest> children;
  children.reserve(page.children.size());
  for (const PagePtr& child : page.children) children.push_back(child->digest());
  Bytes bytes;
  bytes.reserve(16 + (page.height == 0 ? page.bytes + 8 * page.count : children.size() * sizeof(Digest)));
  encode_to(page.height, bytes);
  encode_part(page.entries, bytes);
  encode_part(children, bytes);
  return bytes;
}

Digest digest_of_bytes(std::span<const std::byte> bytes) {
  return crypto::sha256(std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size()));
}

std::optional<PageBody> decode_page(std::span<const std::byte> bytes) {
  std::optional<PageBody> body = decode<PageBody>(bytes, {.max_bytes = bytes.size()}).value;
  if (!body || body->height > kRootHeight) return std::nullopt;
  if (body->height == 0 ? !body->children.empty() : !body->entries.empty()) return std::nullopt;
  return body;
}

PagePtr make_page(PageBody body, std::vector<PagePtr> children, const Digest& digest) {
  if (!std::ranges::all_of(children, [&](const PagePtr& child) { return child && child->height + 1 == body.height; }))
    return nullptr;
  auto page = std::make_shared<Page>();
  page->height = body.height;
  page->entries = std::move(body.entries);
  page->children = std::move(children);
  if (!is_canonical(*page)) return nullptr;
  page->summarize();
  page->assume_digest(digest);
  return page;
}

}  // namespace parley::pages
