#include "net/tcp/layout.hpp"

#include <algorithm>
#include <format>
#include <map>
#include <ranges>
#include <utility>

#include "protocols/core/codec.hpp"

namespace parley::tcp {
namespace {

// The name under which a Signed<T> is signed (protocols/core/signing.hpp).
std::string_view signed_name(const reflect::Type& type) {
  return type.statement.contains('<') ? type.statement_identity->name() : type.parts[0]->name;
}

// What tells an alternative from the others. Compilers spell most types differently, so this does it by their kinds.
std::string spelling_of(const reflect::Type& type) {
  using enum reflect::Kind;
  const auto with_parts = [&](std::string text) {
    for (char before = '<'; const reflect::Type* part : type.parts)
      text += std::exchange(before, ',') + spelling_of(*part);
    return text + '>';
  };
  switch (type.kind) {
    case kBool:
      return "bool";
    case kInteger:
      return std::format("{}int{}", type.is_signed ? "" : "u", 8 * type.size);
    case kString:
    case kBytes:
      return "bytes";
    case kSequence:
      return with_parts("list");
    case kArray:
      return with_parts(std::format("array{}", type.capacity));
    case kPerProcess:
      return with_parts("PerProcess");
    case kOptional:
      return with_parts("optional");
    case kVariant:
      return "variant";  // whose own alternatives may change
    case kOrdered:
      return with_parts(type.parts.size() == 1 ? "set" : "map");
    case kPair:
      return with_parts("tuple");
    case kSigned:
      return std::format("Signed<{}>", signed_name(type));
    default:
      return type.digested != nullptr ? std::format("DigestOf<{}>", spelling_of(*type.digested))
                                      : std::string(type.name);
  }
}

class LayoutBuilder {
 public:
  explicit LayoutBuilder(const reflect::ValueOps* erased) : erased_(erased) {}

  Layout build(std::span<const reflect::Type* const> roots) {
    found_.assign(roots.begin(), roots.end());
    Layout layout;
    while (layout.size() < found_.size()) layout.push_back(describe(*found_[layout.size()]));
    return layout;
  }

 private:
  std::uint32_t index_of(const reflect::Type* type) {
    if (type->kind == reflect::Kind::kErased) type = erased_[type->slot].type;
    const auto [known, is_new] = indexes_.try_emplace(type, static_cast<std::uint32_t>(found_.size()));
    if (is_new) found_.push_back(type);
    return known->second;
  }

  LayoutPart describe_part(const reflect::Type& whole, std::size_t index) {
    const reflect::Type* part = whole.parts[index];
    const bool is_alternative = whole.kind == reflect::Kind::kVariant;
    if (whole.kind == reflect::Kind::kSigned && index == 0) return {index_of(part), std::string(signed_name(whole))};
    if (whole.tags.empty() && is_alternative) return {index_of(part), spelling_of(*part)};
    if (whole.tags.empty()) return {index_of(part), std::string(index < whole.names.size() ? whole.names[index] : "")};
    // A oneof wraps some fields in a struct, depending on its other fields.
    if (is_alternative && part->kind == reflect::Kind::kStruct && part->tags.empty() && !part->parts.empty())
      part = part->parts[0];
    const reflect::FieldTag& tag = whole.tags[index];
    return {index_of(part), std::string(tag.name), tag.number, tag.is_floating};
  }

  LayoutType describe(const reflect::Type& type) {
    LayoutType described;
    described.kind = type.kind;
    described.is_signed = type.kind == reflect::Kind::kInteger && type.is_signed;
    described.is_byte = type.kind == reflect::Kind::kInteger && type.size == 1;
    described.is_added = type.is_added;
    described.is_protobuf = !type.tags.empty();
    if (type.kind == reflect::Kind::kArray) described.length = type.capacity;
    for (std::size_t index = 0; !type.is_leaf() && index < type.parts.size(); ++index)
      described.parts.push_back(describe_part(type, index));
    for (const auto [name, value] : std::views::zip(type.names, type.values))
      described.enumerators.push_back({std::string(name), value});
    if (type.digested != nullptr) described.digested = index_of(type.digested);
    return described;
  }

  const reflect::ValueOps* erased_;
  std::vector<const reflect::Type*> found_;
  std::map<const reflect::Type*, std::uint32_t> indexes_;
};

bool has_parts_of_its_kind(const LayoutType& type) {
  using enum reflect::Kind;
  switch (type.kind) {
    case kSequence:
    case kArray:
    case kPerProcess:
    case kOptional:
      return type.parts.size() == 1;
    case kOrdered:
      return type.parts.size() == 1 || type.parts.size() == 2;
    case kVariant:
    case kSigned:
      return !type.parts.empty();
    case kPair:
    case kStruct:
      return true;
    default:
      return type.kind != kErased && type.parts.empty();
  }
}

}  // namespace

Layout layout_of(std::span<const reflect::Type* const> roots, const reflect::ValueOps* erased) {
  return LayoutBuilder(erased).build(roots);
}

std::optional<Layout> parse_layout(ByteView bytes, std::size_t roots) {
  std::optional<Layout> layout = parley::decode<Layout>(bytes, {.max_bytes = bytes.size()}).value;
  if (!layout || layout->size() < roots) return std::nullopt;
  const auto is_sound = [&](const LayoutType& type) {
    return has_parts_of_its_kind(type) && type.digested.value_or(0) < layout->size() &&
           std::ranges::all_of(type.parts, [&](const LayoutPart& part) { return part.type < layout->size(); });
  };
  return std::ranges::all_of(*layout, is_sound) ? layout : std::nullopt;
}

}  // namespace parley::tcp
