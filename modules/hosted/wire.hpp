// The encoding of values in requests and replies (docs/hosted.md), plain or with references to slots.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "modules/hosted/values.hpp"

namespace parley::hosted {

struct LowWord {
  std::size_t operator()(const Hash128& hash) const { return hash.low; }
};

// The values that one process of a program has been told, or has defined itself.
class Slots {
 public:
  // Defines it first, if the program does not have it.
  std::uint32_t slot_of(reflect::ConstRef value) { return slot_of(value, hash_of(value)); }
  std::uint32_t slot_of(reflect::ConstRef value, const Hash128& hash);
  std::uint32_t slot_of_config(std::string_view encoding);
  // Defines a container as its difference from one that has a slot.
  void add_edited(reflect::ConstRef before, reflect::ConstRef after);
  void add_of_program(Box value);
  // Null unless the slot holds a shared value of that type.
  const void* find(std::uint64_t slot, const reflect::Type& type) const;

  // The list of those that the program has not been sent yet.
  void take_definitions(std::string& out);
  // An estimate, for both processes.
  std::size_t bytes() const { return bytes_; }

 private:
  std::uint32_t add(Hash128 hash, std::string_view definition, Box value);

  boost::unordered_flat_map<Hash128, std::uint32_t, LowWord> by_hash_;
  std::vector<Box> values_;
  std::string unsent_;
  std::size_t unsent_count_ = 0;
  std::size_t bytes_ = 0;
};

// After an error, everything reads as zero or empty.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes, const Slots* slots = nullptr) : rest_(bytes), slots_(slots) {}

  std::uint64_t number();
  std::string_view blob() { return take(number()); }
  // Frozen. A definition spells out a shared value where others refer to its slot.
  Box value(const reflect::Type& type, bool is_definition = false);
  bool has_failed() const { return has_failed_; }
  bool is_done() const { return !has_failed_ && rest_.empty(); }

 private:
  void require(bool condition);
  std::string_view take(std::uint64_t size);
  void read(reflect::Ref value, bool is_definition = false);
  void read_scalar(reflect::Ref value);
  void read_elements(reflect::Ref container);

  std::string_view rest_;
  const Slots* slots_;
  std::size_t room_ = std::size_t{1} << 26;  // for elements, in bytes
  bool has_failed_ = false;
};

void append_number(std::string& out, std::uint64_t number);
void append_blob(std::string& out, std::string_view blob);
// REQUIRES: a schema could declare its type.
std::string encoding_of(reflect::ConstRef value);
// Unlike the canonical codec, this takes the entries of a set or map in any order.
std::optional<Box> value_from(const reflect::Type& type, std::string_view bytes);

}  // namespace parley::hosted
