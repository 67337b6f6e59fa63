// Types that are described at run time, and their values.
//
// The accessors of reflect::Type are not told their type. So every value with parts begins with a pointer to it.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/reflect/access.hpp"

namespace parley::hosted {

// Owns one value. A default Box has none.
class Box {
 public:
  Box() = default;
  // A copy of `source`, or the default value.
  explicit Box(const reflect::Type& type, const void* source = nullptr);
  Box(const Box& other);
  Box(Box&& other) noexcept : type_(other.type_), data_(std::exchange(other.data_, nullptr)) {}
  Box& operator=(Box other) noexcept {
    std::swap(type_, other.type_);
    std::swap(data_, other.data_);
    return *this;
  }
  ~Box();

  void* data() const { return data_; }
  reflect::Ref ref() const { return {type_, data_}; }
  reflect::ConstRef view() const { return {type_, data_}; }

 private:
  const reflect::Type* type_ = nullptr;
  void* data_ = nullptr;
};

// The caller may use `spare` bytes after the value.
void* create_value(const reflect::Type& type, const void* source, std::size_t spare = 0);
void destroy_value(const reflect::Type& type, void* value, std::size_t spare = 0);
void assign_value(reflect::Ref target, const void* source);
// Appends a default element to a list.
void* append_element(void* list);
void clear_elements(void* list);

void append_number(std::string& out, std::uint64_t number);
void append_blob(std::string& out, std::string_view blob);
// REQUIRES: a schema could declare its type.
std::string encoding_of(reflect::ConstRef value);
// Unlike the canonical codec, this takes the entries of a set or map in any order.
std::optional<Box> value_from(const reflect::Type& type, std::string_view bytes);

struct RuntimeType : reflect::Type {
  std::vector<const reflect::Type*> own_parts;
  std::vector<std::string_view> own_names;
  std::vector<std::uint64_t> own_values;
  std::vector<std::uint32_t> own_offsets;
};

inline constexpr std::size_t kMostSignedTypes = 32;

// Only the latest store's signed types can lend temporaries.
class TypeStore {
 public:
  // The texts must outlive the store. REQUIRES: the parts suit the kind; a signed type lists only its statement.
  const reflect::Type* add(reflect::Kind kind, std::string_view name, std::vector<const reflect::Type*> parts,
                           std::vector<std::string_view> names = {});
  std::size_t signed_count() const { return signed_count_; }

 private:
  std::deque<RuntimeType> types_;
  std::size_t signed_count_ = 0;
};

}  // namespace parley::hosted
