#include "modules/hosted/container.hpp"

#include <algorithm>

#include "protocols/core/reflect/numbers.hpp"

namespace parley::hosted {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Type;

ElementList& own_elements(void* container) {
  return static_cast<Container*>(container)->list.thaw();
}

std::size_t count_elements(const void* container) {
  return elements_at(container).size();
}

// As Python and C++ order their own values: by number, and otherwise lexicographically.
std::strong_ordering compare(ConstRef a, ConstRef b) {
  using Octets = std::vector<std::uint8_t>;
  const Type& type = *a.type;
  if (type.kind <= Kind::kProcess) return compare_numbers(load(a), load(b), type);
  if (type.kind == Kind::kArray) return std::memcmp(a.data, b.data, type.size) <=> 0;
  if (type.kind == Kind::kString) return reflect::as<std::string>(a) <=> reflect::as<std::string>(b);
  if (type.kind == Kind::kBytes) return reflect::as<Octets>(a) <=> reflect::as<Octets>(b);
  if (type.kind == Kind::kVariant && type.count(a.data) != type.count(b.data))
    return type.count(a.data) <=> type.count(b.data);
  std::vector<ConstRef> left;
  std::vector<ConstRef> right;
  for_each_part(a, [&](ConstRef part) { left.push_back(part); });
  for_each_part(b, [&](ConstRef part) { right.push_back(part); });
  return std::lexicographical_compare_three_way(left.begin(), left.end(), right.begin(), right.end(), compare);
}

// Drops it if its key is there. Returns whether it has become the last.
bool insert_in_order(ElementList& entries, Element entry) {
  const auto order = [&](const Element& other) {
    return compare(other.get()->value.view(), entry.get()->value.view());
  };
  const auto is_less = [&](const Element& other) { return std::is_lt(order(other)); };
  const bool is_last = entries.empty() || is_less(entries.back());
  const auto place = is_last ? entries.end() : std::ranges::partition_point(entries, is_less);
  if (is_last || std::is_neq(order(*place))) entries.insert(place, std::move(entry));
  return is_last;
}

Element default_element(const void* container) {
  const auto parts = static_cast<const Container*>(container)->type->parts;
  Element element;
  element.thaw().value = Box(*parts[0]);
  if (parts.size() > 1) element.thaw().mapped = Box(*parts[1]);
  return element;
}

bool insert_filled(void* container, Element element, reflect::WriteEntry fill) {
  const Entry& entry = element.thaw();
  fill(entry.value.data(), entry.mapped.data());
  return insert_in_order(own_elements(container), std::move(element));
}

Hash128 chain_elements(Hash128 chain, std::span<const Element> elements) {
  for (const Element& element : elements) {
    const Hash128 next = element.hash();
    chain = chained(chain, next.low, next.high);
  }
  return chain;
}

void describe_entries(Type& type) {
  type.read_entries = [](const void* value, reflect::ReadEntry visit) {
    for (const Element& entry : elements_at(value)) visit(entry.get()->value.data(), entry.get()->mapped.data());
  };
  type.rewrite_entries = [](void* value, reflect::WriteEntry visit) {
    for (Element& entry : std::exchange(own_elements(value), {})) insert_filled(value, std::move(entry), visit);
  };
  type.insert = [](void* value, reflect::WriteEntry fill) {
    return insert_filled(value, default_element(value), fill);
  };
}

}  // namespace

void Entry::freeze() const {
  freeze_value(value.ref());
  if (mapped.data() != nullptr) freeze_value(mapped.ref());
}

Hash128 Entry::hash() const {
  return mapped.data() == nullptr ? hash_of(value.view()) : combine(hash_of(value.view()), hash_of(mapped.view()));
}

void ElementList::freeze() {
  for (Element& element : *this) element.freeze();
}

Hash128 ElementList::hash() const {
  return chain_elements({}, *this);
}

void* append_element(void* list) {
  return own_elements(list).emplace_back(default_element(list)).thaw().value.data();
}

void reserve_elements(void* container, std::size_t count) {
  own_elements(container).reserve(count);
}

void clear_elements(void* list) {
  static_cast<Container*>(list)->list = {};
}

void describe_container(Type& type) {
  type.size = sizeof(Container);
  type.count = &count_elements;
  type.reset = [](void* value, std::size_t count) {
    clear_elements(value);
    if (count > 0) own_elements(value).reserve(count);
    for (; count > 0; --count) append_element(value);
  };
  if (type.kind != Kind::kOptional)
    type.erase = [](void* value, std::size_t index) {
      ElementList& elements = own_elements(value);
      elements.erase(elements.begin() + static_cast<std::ptrdiff_t>(index));
    };
  if (type.kind == Kind::kOrdered) return describe_entries(type);
  type.elements = [](const void* value) -> const void* { return elements_at(value)[0].get()->value.data(); };
  type.mutable_elements = [](void* value) { return own_elements(value)[0].thaw().value.data(); };
  type.element_at = [](const void* value, std::size_t at) -> const void* {
    return elements_at(value)[at].get()->value.data();
  };
  type.mutable_element_at = [](void* value, std::size_t at) { return own_elements(value)[at].thaw().value.data(); };
}

bool is_described_container(const Type& type) {
  return type.count == &count_elements;
}

std::optional<Box> spliced(ConstRef base, std::size_t front, std::size_t back, ConstRef middle) {
  const std::span<const Element> old = elements_at(base.data);
  const std::span<const Element> added = elements_at(middle.data);
  if (front > old.size() || back > old.size() - front) return std::nullopt;
  Box result(*base.type);
  ElementList& elements = own_elements(result.data());
  elements.reserve(front + added.size() + back);
  const bool is_ordered = base.type->kind == Kind::kOrdered;
  for (const std::span<const Element> part :
       {old.first(front), added.first(is_ordered ? 0 : added.size()), old.last(back)})
    elements.insert(elements.end(), part.begin(), part.end());
  if (is_ordered)
    for (const Element& element : added) insert_in_order(elements, element);
  if (elements.size() != front + added.size() + back) return std::nullopt;
  // Copying has frozen the elements. The hash of a list that only grows continues the old one.
  Shared<ElementList>& list = reflect::as<Container>(result.ref()).list;
  const bool is_appended = !is_ordered && front == old.size();
  list.freeze_as(is_appended ? chain_elements(reflect::as<Container>(base).list.hash(), added) : elements.hash());
  return result;
}

}  // namespace parley::hosted
