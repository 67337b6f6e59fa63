// A node of the Merkle tree behind PagedMap. Entries decide by their hash where pages end, so a map's tree, and with it
// the root's digest, depends on its contents alone, and a write changes about one page per height.
//
// Thread safety: a page that is shared or has a digest never changes, and may be read by any thread.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "protocols/core/crypto.hpp"

namespace parley::pages {

using crypto::Digest;
using Entry = std::pair<std::string, std::string>;

// Leaves have height 0 and about 4 KiB; other pages but the root have about 16 children.
inline constexpr std::uint8_t kRootHeight = 4;

// An entry ends the pages that hold it at all heights below its rank. Part of the stored format.
std::uint8_t rank_of(const std::string& key, const std::string& value);

class Page;
using PagePtr = std::shared_ptr<Page>;

class Page {
 public:
  std::uint8_t height = 0;
  std::vector<Entry> entries;     // of a leaf, by ascending key
  std::vector<PagePtr> children;  // of any other page
  // Set by summarize():
  std::size_t count = 0;  // entries below this page
  std::size_t bytes = 0;  // of their keys and values
  std::uint8_t rank = 0;  // of the last of them

  void summarize();

  // Entries or children.
  std::size_t width() const { return height == 0 ? entries.size() : children.size(); }
  std::uint8_t rank_at(std::size_t index) const;
  // REQUIRES: width() > 0.
  const std::string& first_key() const { return height == 0 ? entries.front().first : children.front()->first_key(); }
  const std::string& last_key() const { return height == 0 ? entries.back().first : children.back()->last_key(); }

  // SHA-256 of encode_page(), computed once.
  const Digest& digest() const;
  bool has_digest() const { return has_digest_.load(); }
  // For a page that was read from bytes with this digest.
  void assume_digest(const Digest& known);

 private:
  mutable std::once_flag once_;
  mutable std::atomic<bool> has_digest_ = false;
  mutable Digest digest_;
};

// What is stored and sent of a page, in the canonical codec.
struct PageBody {
  std::uint8_t height = 0;
  std::vector<Entry> entries;
  std::vector<Digest> children;
};

std::vector<std::byte> encode_page(const Page& page);
Digest digest_of_bytes(std::span<const std::byte> bytes);

// Both take untrusted input. `children` are the pages that `body` names, and `digest` is that of its bytes. The result
// is null unless a PagedMap could hold such a page.
std::optional<PageBody> decode_page(std::span<const std::byte> bytes);
PagePtr make_page(PageBody body, std::vector<PagePtr> children, const Digest& digest);

struct DigestHash {
  std::size_t operator()(const Digest& digest) const noexcept {
    std::size_t word = 0;
    std::memcpy(&word, digest.bytes.data(), sizeof word);
    return word;
  }
};
template <class T>
using ByDigest = std::unordered_map<Digest, T, DigestHash>;

}  // namespace parley::pages
