// The caches of _store.py whose keys are slots or addresses. The pure code uses one as it would a dict.
#pragma once

#include <vector>

#include "python/native/object.hpp"

namespace parley::native {

// It lives as long as the process.
class Table {
 public:
  // Most slots are in one table only, and were defined lately. So tables of slots share a column, which holds the
  // entry that came first for each slot. They must be cleared together.
  using Column = std::vector<std::pair<const Table*, PyObject*>>;

  explicit Table(Column* column) : column_(column) {}

  // Lent; null if the key is missing.
  PyObject* find(std::int64_t key) const {
    if (column_ != nullptr) {
      if (key < 0 || key >= std::ssize(*column_)) return nullptr;
      const auto& [owner, value] = (*column_)[static_cast<std::size_t>(key)];
      if (owner == this || owner == nullptr) return value;
    }
    return entries_.empty() ? nullptr : entries_[place_of(key)].value;
  }
  void insert(std::int64_t key, PyObject* value);
  void clear();
  bool is_empty() const { return owned_.empty(); }

 private:
  struct Entry {
    std::int64_t key = 0;
    PyObject* value = nullptr;
  };

  // Neighbouring addresses get neighbouring places, which spares misses of the cache.
  std::size_t place_of(std::int64_t key) const {
    constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
    constexpr std::uint64_t kNeighbours = 16;
    const auto number = static_cast<std::uint64_t>(key);
    std::size_t place = (number / kNeighbours * kGoldenRatio >> shift_) ^ (number % kNeighbours / 2);
    while (entries_[place].value != nullptr && entries_[place].key != key) place = (place + 1) & (entries_.size() - 1);
    return place;
  }

  Column* column_;
  std::vector<Entry> entries_;
  int shift_ = 0;  // leaves the bits of a place
  std::size_t size_ = 0;
  std::vector<Ref> owned_;  // in the order of their making, in which freeing them is quickest
};

// Takes a kind of keys, as in _store.py.
Ref new_table(PyObject* keys);
// Raises TypeError unless it is one.
Table& table_in(PyObject* object);

}  // namespace parley::native
