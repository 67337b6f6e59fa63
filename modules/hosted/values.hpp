// Types that are described at run time, and their values.
//
// The accessors of reflect::Type are not told their type. So every value with parts begins with a pointer to it.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "modules/hosted/pool.hpp"
#include "protocols/core/hash.hpp"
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

// Lets copies share its containers (container.hpp). REQUIRES: nobody keeps a pointer into them for writing.
void freeze_value(reflect::Ref value);
// Of the value and its type, valid within this process. A frozen container costs no more than a number.
Hash128 hash_of(reflect::ConstRef value);
Hash128 hash_of_bytes(Hash128 chain, std::string_view bytes);

struct RuntimeType : reflect::Type {
  // A container, text, blob or variant.
  struct Owner {
    std::uint32_t offset;
    const reflect::Type* type;
  };

  std::vector<const reflect::Type*> own_parts;
  std::vector<std::string_view> own_names;
  std::vector<std::uint64_t> own_values;
  std::vector<std::uint32_t> own_offsets;
  // Of a type with fields, through all that are nested in it. These spare a walk for each copy and hash.
  std::vector<Owner> owners;
  std::vector<std::uint32_t> words;  // the offsets of its numbers and digests, which zeros pad to whole words
  std::vector<char> blank;           // its default value, but for the owners
  std::uint32_t kinds = 0;           // of it and its parts at any depth, a bit each
  bool is_shared = false;            // it travels as the number of its slot (wire.hpp)
};

inline constexpr std::size_t kMostSignedTypes = 32;

// Only the latest store's signed types can lend temporaries.
class TypeStore {
 public:
  // The texts must outlive the store. REQUIRES: the parts suit the kind; a signed type lists only its statement.
  RuntimeType* add(reflect::Kind kind, std::string_view name, std::vector<const reflect::Type*> parts,
                   std::vector<std::string_view> names = {});
  // A string or blob that engines tell from other ones. `words` are values that mean something to the handlers.
  const reflect::Type* add_leaf(const reflect::Type& like, std::vector<std::string_view> words = {});
  std::size_t signed_count() const { return signed_count_; }

 private:
  std::deque<RuntimeType> types_;
  std::size_t signed_count_ = 0;
};

}  // namespace parley::hosted
