#include "explain/code/field_tree.hpp"

#include <algorithm>
#include <map>

#include "protocols/core/reflect/access.hpp"

namespace parley::explain {
namespace {

void mix_into(std::uint64_t& hash, std::uint64_t part) {
  constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15;
  if (part != 0) hash = (hash ^ hash >> 29) * kOdd + part;
}

std::uint64_t hash_of_leaf(reflect::ConstRef leaf) {
  if (leaf.type->kind <= reflect::Kind::kProcess) return reflect::load(leaf);
  std::uint64_t hash = 0;
  for (const std::byte one : reflect::bytes_of(leaf)) mix_into(hash, static_cast<std::uint64_t>(one));
  return hash;
}

}  // namespace

FieldIds differing_fields(const FieldHashes& before, const FieldHashes& after) {
  const auto at = [](const FieldHashes& hashes, FieldId field) { return field < hashes.size() ? hashes[field] : 0; };
  FieldIds fields;
  for (FieldId field = 1; field < std::max(before.size(), after.size()); ++field)
    if (at(before, field) != at(after, field)) fields.insert(field);
  return fields;
}

FieldId FieldTree::find_part(FieldId whole, std::string_view name) const {
  for (const FieldId part : nodes_[whole].parts)
    if (nodes_[part].name == name) return part;
  return 0;
}

std::uint64_t FieldTree::hash_parts(reflect::ConstRef value, FieldId field, FieldHashes& hashes) {
  if (value.type->is_leaf()) return hash_of_leaf(value);
  std::uint64_t hash = 0;
  if (value.type->kind != reflect::Kind::kStruct) {
    const bool has_size = value.type->count != nullptr && value.type->kind != reflect::Kind::kArray;
    if (has_size) hash = value.type->count(value.data);
    reflect::for_each_part(value, [&](reflect::ConstRef part) { mix_into(hash, hash_parts(part, field, hashes)); });
    return hash;
  }
  const reflect::Fields parts(value);
  for (std::size_t at = 0; at < parts.size(); ++at) {
    FieldId part = find_part(field, value.type->names[at]);
    if (part == 0) {
      part = nodes_.size();
      nodes_[field].parts.push_back(part);
      nodes_.push_back({field, value.type->names[at]});
      hashes.resize(nodes_.size());
    }
    const std::uint64_t inner = hash_parts(parts[at], part, hashes);
    mix_into(hashes[part], inner);
    mix_into(hash, inner * (2 * at + 1));
  }
  return hash;
}

FieldHashes FieldTree::hash(reflect::ConstRef state) {
  FieldHashes hashes(nodes_.size());
  hash_parts(state, 0, hashes);
  return hashes;
}

// Leading names may be variables, and trailing ones member functions.
FieldIds FieldTree::named_by(std::span<const std::string> names) const {
  const auto is_field = [&](const std::string& name) { return std::ranges::count(nodes_, name, &Node::name) > 0; };
  auto first = std::ranges::find_if(names, is_field);
  for (const auto last = std::find_if_not(first, names.end(), is_field); first != last; ++first) {
    std::map<std::size_t, FieldIds> by_depth;
    for (FieldId start = 1; start < nodes_.size(); ++start) {
      FieldId field = nodes_[start].name == *first ? start : 0;
      for (auto name = first + 1; name != last && field != 0; ++name) field = find_part(field, *name);
      if (field != 0) by_depth[names_of(field).size()].insert(field);
    }
    if (!by_depth.empty()) return by_depth.begin()->second;
  }
  return {};
}

bool FieldTree::is_within(FieldId inner, FieldId outer) const {
  while (inner > outer) inner = nodes_[inner].whole;
  return inner == outer;
}

std::vector<std::string> FieldTree::names_of(FieldId field) const {
  std::vector<std::string> names;
  for (; field != 0; field = nodes_[field].whole) names.emplace(names.begin(), nodes_[field].name);
  return names;
}

}  // namespace parley::explain
