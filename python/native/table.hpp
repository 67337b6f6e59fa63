// The caches of _store.py whose keys are slots or addresses. The pure code uses one as it would a dict.
#pragma once

#include <vector>

#include "python/native/object.hpp"

namespace parley::native {

// It lives as long as the process.
class Table {
 public:
  // Lent; null if the key is missing.
  PyObject* find(std::int64_t key) const { return entries_.empty() ? nullptr : entries_[place_of(key)].value; }
  void insert(std::int64_t key, PyObject* value);
  void clear();
  std::size_t size() const { return size_; }

 private:
  struct Entry {
    std::int64_t key = 0;
    PyObject* value = nullptr;
  };

  std::size_t place_of(std::int64_t key) const {
    constexpr std::uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
    std::size_t place = static_cast<std::uint64_t>(key) * kGoldenRatio >> shift_;
    while (entries_[place].value != nullptr && entries_[place].key != key) place = (place + 1) & (entries_.size() - 1);
    return place;
  }

  std::vector<Entry> entries_;
  int shift_ = 0;  // leaves the bits of a place
  std::size_t size_ = 0;
  std::vector<Ref> owned_;  // in the order of their making, in which freeing them is quickest
};

Ref new_table();
// Raises TypeError unless it is one.
Table& table_in(PyObject* object);

}  // namespace parley::native
