#include "modules/hosted/signatures.hpp"

#include <algorithm>

#include "modules/hosted/parts.hpp"

namespace parley::hosted {
namespace {

bool may_be_signed(reflect::ConstRef value) {
  return holds_kind(*value.type, reflect::Kind::kSigned);
}

ProcessId signer_of(reflect::ConstRef value) {
  const std::uint32_t offset = static_cast<const RuntimeType&>(*value.type).own_offsets[1];
  return reflect::as<ProcessId>(reflect::at_offset(nullptr, value.data, offset));
}

}  // namespace

void UnseenSignatures::give(reflect::ConstRef value) {
  if (!may_be_signed(value)) return;
  given_.push_back(value);
  note_containers(value);
}

void UnseenSignatures::note_containers(reflect::ConstRef value) {
  if (!may_be_signed(value)) return;
  if (is_container(*value.type)) return given_containers_.push_back(reflect::as<Container>(value).list.hash());
  for_each_inline_part(value, [this](reflect::ConstRef part) { note_containers(part); });
}

void UnseenSignatures::add(reflect::ConstRef value, const void* before, std::size_t first) {
  const reflect::Type& type = *value.type;
  if (!may_be_signed(value)) return;
  if (is_container(type))
    return add_elements(reflect::as<Container>(value), static_cast<const Container*>(before), first);
  if (type.kind == reflect::Kind::kSigned && signer_of(value) != own_)
    unseen_.push_back({&type, signer_of(value), hash_of(value)});
  const bool has_same_parts =
      before != nullptr && (type.kind != reflect::Kind::kVariant || type.count(before) == type.count(value.data));
  for_each_inline_part(value, [&](reflect::ConstRef part) {
    const std::ptrdiff_t offset = static_cast<const char*>(part.data) - static_cast<const char*>(value.data);
    add(part, has_same_parts ? static_cast<const char*>(before) + offset : nullptr);
  });
}

void UnseenSignatures::add_elements(const Container& container, const Container* before, std::size_t first) {
  const std::span<const Element> now = elements_at(&container);
  if (now.empty()) return;
  const Hash128 hash = container.list.hash();
  if ((before != nullptr && before->list.hash() == hash) || std::ranges::count(given_containers_, hash) > 0) return;
  const std::span<const Element> old = before != nullptr ? elements_at(before) : std::span<const Element>();
  std::size_t next = first;
  for (const Element& element : now) {
    if (next < old.size() && old[next].hash() == element.hash()) {
      ++next;
      continue;
    }
    // In a container that has grown, it was probably inserted. Otherwise it has replaced an element.
    const Entry* like = next < old.size() ? old[next].get() : nullptr;
    next += now.size() > old.size() ? 0U : 1U;
    const Entry& entry = *element.get();
    add(entry.value.view(), like != nullptr ? like->value.data() : nullptr);
    if (entry.mapped.data() != nullptr) add(entry.mapped.view(), like != nullptr ? like->mapped.data() : nullptr);
  }
}

// Stops as soon as none is left. It begins with the last elements, since most were received lately.
void UnseenSignatures::remove(reflect::ConstRef value) {
  if (unseen_.empty() || !may_be_signed(value)) return;
  const auto is_alike = [&](const Signature& one) { return one.type == value.type && one.signer == signer_of(value); };
  if (value.type->kind == reflect::Kind::kSigned && std::ranges::any_of(unseen_, is_alike))
    std::erase_if(unseen_, [hash = hash_of(value)](const Signature& one) { return one.hash == hash; });
  const auto visit = [this](reflect::ConstRef part) { remove(part); };
  if (!is_container(*value.type)) return for_each_inline_part(value, visit);
  const std::span<const Element> elements = elements_at(value.data);
  for (std::size_t at = elements.size(); at-- > 0 && !unseen_.empty();) for_each_box(elements[at], visit);
}

PooledVector<ProcessId> UnseenSignatures::signers() {
  for (const reflect::ConstRef value : given_) remove(value);
  PooledVector<ProcessId> all;
  for (const Signature& one : unseen_) all.push_back(one.signer);
  return all;
}

}  // namespace parley::hosted
