#include "targets/hosted/signatures.hpp"

#include "targets/hosted/parts.hpp"

namespace parley::hosted {

void UnseenSignatures::add(reflect::ConstRef value, std::optional<ProcessId> own) {
  if (!holds_kind(*value.type, reflect::Kind::kSigned)) return;
  if (value.type->kind == reflect::Kind::kSigned)
    if (const ProcessId signer = reflect::as<ProcessId>(reflect::Fields(value)[1]); signer != own)
      all_.emplace_back(hash_of(value), signer);
  for_each_own_part(value, [&](reflect::ConstRef part) { add(part, own); });
}

void UnseenSignatures::remove(reflect::ConstRef value) {
  if (all_.empty() || !holds_kind(*value.type, reflect::Kind::kSigned)) return;
  if (value.type->kind == reflect::Kind::kSigned)
    std::erase_if(all_, [hash = hash_of(value)](const auto& one) { return one.first == hash; });
  const auto visit = [this](reflect::ConstRef part) { remove(part); };
  if (!is_container(*value.type)) return for_each_inline_part(value, visit);
  const std::span<const Element> elements = elements_at(value.data);
  for (std::size_t at = elements.size(); at-- > 0 && !all_.empty();) for_each_box(elements[at], visit);
}

}  // namespace parley::hosted
