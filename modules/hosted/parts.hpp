// As reflect::for_each_part, but without its indirect calls for the types that a schema has declared.
#pragma once

#include "modules/hosted/container.hpp"

namespace parley::hosted {

bool has_described_fields(const reflect::Type& type);

// At any depth. REQUIRES: a schema has declared the type.
inline bool holds_kind(const reflect::Type& type, reflect::Kind kind) {
  if (type.is_leaf() || type.kind == reflect::Kind::kArray) return type.kind == kind;
  return (static_cast<const RuntimeType&>(type).kinds >> static_cast<unsigned>(kind) & 1) != 0;
}

template <class Visit>
void for_each_box(const Element& element, Visit visit) {
  visit(element.get()->value.view());
  if (element.get()->mapped.data() != nullptr) visit(element.get()->mapped.view());
}

template <class Void, class Visit>
void for_each_inline_part(reflect::BasicRef<Void> value, Visit visit) {
  if (!has_described_fields(*value.type)) return for_each_part(value, visit);
  const auto& type = static_cast<const RuntimeType&>(*value.type);
  for (std::size_t part = 0; part < type.parts.size(); ++part)
    visit(reflect::at_offset(type.parts[part], value.data, type.own_offsets[part]));
}

template <class Visit>
void for_each_own_part(reflect::ConstRef value, Visit visit) {
  if (!is_described_container(*value.type)) return for_each_inline_part(value, visit);
  for (const Element& element : elements_at(value.data)) for_each_box(element, visit);
}

}  // namespace parley::hosted
