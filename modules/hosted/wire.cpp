#include "modules/hosted/wire.hpp"

#include <algorithm>

#include "modules/hosted/parts.hpp"
#include "protocols/core/reflect/numbers.hpp"

namespace parley::hosted {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Type;

constexpr std::size_t kBytesPerSlot = 300;
constexpr std::size_t kBytesPerElement = 48;
constexpr std::size_t kGroupsPerWord = 10;

bool is_shared(const Type& type) {
  return has_described_fields(type) && static_cast<const RuntimeType&>(type).is_shared;
}

void append_scalar(std::string& out, ConstRef value) {
  const bool is_signed = value.type->is_signed;
  const std::uint64_t word = load(value);
  if (word >> 56 != 0 && is_unbounded(*value.type))
    if (const std::string_view encoding = reflect::long_encoding_of(word, is_signed); !encoding.empty())
      return void(out += encoding);
  append_number(out, is_signed ? (word << 1) ^ (0 - (word >> 63)) : word);
}

// Without slots, these are the bytes of the canonical codec.
void append_encoding(std::string& out, ConstRef value, Slots* slots, bool is_definition = false) {
  const Type& type = *value.type;
  if (type.kind == Kind::kArray || type.size == 1)
    return void(out.append(static_cast<const char*>(value.data), type.size));
  if (type.kind <= Kind::kProcess) return append_scalar(out, value);
  if (type.is_leaf())
    return with_blob(value, [&](const auto& blob) {
      append_blob(out, {reinterpret_cast<const char*>(blob.data()), blob.size()});
    });
  if (slots != nullptr && !is_definition && is_shared(type)) return append_number(out, slots->slot_of(value));
  if (type.count != nullptr) append_number(out, type.count(value.data));
  for_each_own_part(value, [&](ConstRef part) { append_encoding(out, part, slots); });
}

}  // namespace

std::uint32_t Slots::add(Hash128 hash, std::string_view definition, Box value) {
  append_blob(unsent_, definition);
  ++unsent_count_;
  bytes_ += kBytesPerSlot + 8 * definition.size();
  values_.push_back(std::move(value));
  return by_hash_[hash] = static_cast<std::uint32_t>(values_.size() - 1);
}

std::uint32_t Slots::slot_of(ConstRef value, const Hash128& hash) {
  if (const auto known = by_hash_.find(hash); known != by_hash_.end()) return known->second;
  std::string definition(1, '\0');
  append_encoding(definition, value, this, true);
  return add(hash, definition, is_shared(*value.type) ? Box(*value.type, value.data) : Box());
}

std::uint32_t Slots::slot_of_config(std::string_view encoding) {
  const Hash128 hash = hash_of_bytes({}, encoding);
  const auto known = by_hash_.find(hash);
  return known != by_hash_.end() ? known->second : add(hash, encoding, {});
}

void Slots::add_edited(ConstRef before, ConstRef after) {
  const std::span<const Element> old = elements_at(before.data);
  const std::span<const Element> now = elements_at(after.data);
  bytes_ += kBytesPerElement * now.size();
  const Hash128 hash = hash_of(after);
  if (by_hash_.contains(hash)) return;
  const std::size_t most = std::min(old.size(), now.size());
  std::size_t front = 0;
  std::size_t back = 0;
  while (front < most && old[front].get() == now[front].get()) ++front;
  while (front + back < most && old[old.size() - 1 - back].get() == now[now.size() - 1 - back].get()) ++back;
  std::string definition;
  for (const std::size_t number : {std::size_t{slot_of(before)} + 1, front, back, now.size() - front - back})
    append_number(definition, number);
  for (const Element& element : now.subspan(front, now.size() - front - back))
    for_each_box(element, [&](ConstRef part) { append_encoding(definition, part, this); });
  add(hash, definition, {});
}

// A program may list a set in any order, and its handlers could see that order. So it is sent such a value anew.
void Slots::add_of_program(Box value) {
  if (!holds_kind(*value.ref().type, Kind::kOrdered))
    by_hash_.try_emplace(hash_of(value.view()), static_cast<std::uint32_t>(values_.size()));
  bytes_ += kBytesPerSlot;
  values_.push_back(std::move(value));
}

const void* Slots::find(std::uint64_t slot, const Type& type) const {
  return slot < values_.size() && values_[slot].ref().type == &type ? values_[slot].data() : nullptr;
}

void Slots::take_definitions(std::string& out) {
  append_number(out, std::exchange(unsent_count_, 0));
  out += unsent_;
  unsent_.clear();
}

void WireReader::require(bool condition) {
  if (condition) return;
  has_failed_ = true;
  rest_ = {};
}

std::string_view WireReader::take(std::uint64_t size) {
  require(size <= rest_.size());
  const std::string_view taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  return taken;
}

std::uint64_t WireReader::number() {
  std::uint64_t value = 0;
  for (int shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
    const auto group = static_cast<std::uint8_t>(rest_.front());
    rest_.remove_prefix(1);
    if ((shift == 63 && group > 1) || (shift > 0 && group == 0)) break;
    value |= static_cast<std::uint64_t>(group & 0x7f) << shift;
    if (group < 0x80) return value;
  }
  require(false);
  return 0;
}

void WireReader::read_scalar(reflect::Ref value) {
  const Type& type = *value.type;
  std::size_t size = 1;
  while (size < rest_.size() && (rest_[size - 1] & 0x80) != 0) ++size;
  if (size >= kGroupsPerWord && is_unbounded(type) &&
      static_cast<signed char>(rest_[size - 1]) > (size == kGroupsPerWord ? 1 : 0)) {
    const std::optional<std::uint64_t> word = reflect::word_of_long_number(take(size), type.is_signed);
    require(word.has_value());
    return reflect::store(value, word.value_or(0));
  }
  std::uint64_t word = number();
  if (type.is_signed) word = (word >> 1) ^ (0 - (word & 1));
  reflect::store(value, word);
  require(load(to_const(value)) == word && (type.kind != Kind::kEnum || word < type.values.size()));
}

void WireReader::read_elements(reflect::Ref container) {
  constexpr std::size_t kLeastCharge = 64;  // which allows a million elements
  const Type& type = *container.type;
  const std::uint64_t count = number();
  const std::size_t charge = std::max({kLeastCharge, type.parts.front()->size, type.parts.back()->size});
  require(count <= room_ / charge && (type.kind != Kind::kOptional || count <= 1));
  if (has_failed_) return;
  room_ -= count * charge;
  if (count > 1) reserve_elements(container.data, std::min<std::size_t>(count, rest_.size()));
  const auto fill = [&](void* key, void* mapped) {
    read({type.parts[0], key});
    if (mapped != nullptr) read({type.parts[1], mapped});
  };
  for (std::uint64_t made = 0; made < count && !has_failed_; ++made)
    type.kind == Kind::kOrdered ? void(type.insert(container.data, fill))
                                : fill(append_element(container.data), nullptr);
  require(type.count(container.data) == count);
}

void WireReader::read(reflect::Ref value, bool is_definition) {
  const Type& type = *value.type;
  if (type.kind == Kind::kArray || (type.kind == Kind::kInteger && type.size == 1))
    return void(std::ranges::copy(take(type.size), static_cast<char*>(value.data)));
  if (type.kind <= Kind::kProcess) return read_scalar(value);
  if (type.is_leaf()) return with_blob(value, [bytes = blob()](auto& own) { own.assign(bytes.begin(), bytes.end()); });
  if (is_container(type)) return read_elements(value);
  if (slots_ != nullptr && !is_definition && is_shared(type)) {
    const void* known = slots_->find(number(), type);
    require(known != nullptr);
    return assign_value(value, known);
  }
  if (type.kind == Kind::kVariant) {
    const std::uint64_t index = number();
    require(index < type.parts.size());
    type.reset(value.data, has_failed_ ? 0 : index);
  }
  for_each_inline_part(value, [this](reflect::Ref part) { read(part); });
}

Box WireReader::value(const Type& type, bool is_definition) {
  Box made(type);
  read(made.ref(), is_definition);
  freeze_value(made.ref());
  return made;
}

void append_number(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

void append_blob(std::string& out, std::string_view blob) {
  append_number(out, blob.size());
  out += blob;
}

std::string encoding_of(ConstRef value) {
  std::string out;
  append_encoding(out, value, nullptr);
  return out;
}

std::optional<Box> value_from(const Type& type, std::string_view bytes) {
  WireReader reader(bytes);
  Box value = reader.value(type);
  return reader.is_done() ? std::optional(std::move(value)) : std::nullopt;
}

}  // namespace parley::hosted
