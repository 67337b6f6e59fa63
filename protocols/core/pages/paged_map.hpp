// An ordered map of strings for large states. Copies share their pages (page.hpp) until one is written, so a snapshot
// costs constant time and memory. It encodes, hashes and prints like std::map<std::string, std::string>.
//
// A real node stores and sends a large one page by page, and only the pages that are missing (net/tcp/pages/).
#pragma once

#include <array>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>

#include "protocols/core/pages/page.hpp"
#include "protocols/core/reflect/describe.hpp"

namespace parley {

class PagedMap {
 public:
  using key_type = std::string;
  using mapped_type = std::string;
  using value_type = pages::Entry;

  // Any write to the map invalidates it.
  class const_iterator {  // NOLINT(readability-identifier-naming): as in std::map
   public:
    using iterator_category = std::forward_iterator_tag;
    using value_type = pages::Entry;
    using difference_type = std::ptrdiff_t;
    using pointer = const value_type*;
    using reference = const value_type&;

    reference operator*() const { return pages_[0]->entries[indexes_[0]]; }
    pointer operator->() const { return &**this; }
    const_iterator& operator++();
    const_iterator operator++(int) {
      const_iterator before = *this;
      ++*this;
      return before;
    }
    friend bool operator==(const const_iterator& a, const const_iterator& b) {
      return a.pages_[0] == b.pages_[0] && a.indexes_[0] == b.indexes_[0];
    }

   private:
    friend class PagedMap;
    void descend_from(std::size_t height);

    // The path to the entry, by height; null at the end.
    std::array<const pages::Page*, pages::kRootHeight + 1> pages_{};
    std::array<std::size_t, pages::kRootHeight + 1> indexes_{};
  };

  // Part of the stored format: the digests of replicated states depend on it.
  static constexpr std::size_t kLargeBytes = std::size_t{4} << 20U;

  PagedMap() = default;
  // REQUIRES: `root` has height kRootHeight.
  explicit PagedMap(pages::PagePtr root) : root_(std::move(root)) {}

  bool empty() const { return root_ == nullptr; }
  std::size_t size() const { return root_ ? root_->count : 0; }
  std::size_t bytes() const { return root_ ? root_->bytes : 0; }  // of keys and values
  bool is_large() const { return bytes() >= kLargeBytes; }
  const pages::PagePtr& root() const { return root_; }

  const_iterator begin() const { return root_ ? first() : end(); }
  const_iterator end() const { return {}; }
  const_iterator find(const std::string& key) const;
  bool contains(const std::string& key) const { return find(key) != end(); }

  void insert_or_assign(const std::string& key, std::string value);
  void erase(const std::string& key);
  void erase(const const_iterator& place) { erase(std::string(place->first)); }
  void clear() { root_.reset(); }

 private:
  const_iterator first() const;

  pages::PagePtr root_;  // null when empty
};

template <>
inline constexpr bool walk_detail::kIsOrdered<PagedMap> = true;

namespace reflect::detail {
template <>
void OrderedAccess<PagedMap>::rewrite(void* value, WriteEntry visit);
template <>
bool OrderedAccess<PagedMap>::insert(void* value, WriteEntry fill);
}  // namespace reflect::detail

}  // namespace parley
