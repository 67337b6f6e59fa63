// States in the order of discovery, numbered by the explorer's interner. The studies search with
// studies/common/state_search.hpp; this class remains for code written against release 0.1.0.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "checker/explore/interner.hpp"
#include "protocols/core/codec.hpp"

namespace parley::hypergraph {

template <class Key>
class KeySet {
 public:
  // The position of `key`, and whether it is new.
  std::pair<std::uint32_t, bool> insert(const Key& key) {
    Bytes bytes;
    encode_part(key, bytes);
    const auto place = positions_.intern(bytes);
    if (place.fresh) keys_.push_back(key);
    return {place.id, place.fresh};
  }

  const Key& operator[](std::uint64_t position) const { return keys_[position]; }
  std::uint64_t size() const { return keys_.size(); }

 private:
  std::vector<Key> keys_;
  explore::Interner<std::byte> positions_;
};

}  // namespace parley::hypergraph
