#include "net/tcp/layout_change.hpp"

#include <algorithm>
#include <ranges>

#include "net/tcp/layout_reader.hpp"
#include "protocols/core/codec.hpp"

namespace parley::tcp {
namespace {

using Parts = std::span<const LayoutPart>;

// Several parts may have one name, and are then matched in their order. Null if `to` has none for it.
const LayoutPart* counterpart(Parts from, std::size_t index, Parts to) {
  auto earlier = std::ranges::count(from.first(index), from[index].name, &LayoutPart::name);
  for (const LayoutPart& part : to)
    if (part.name == from[index].name && earlier-- == 0) return &part;
  return nullptr;
}

std::optional<std::uint64_t> new_enumerator(const LayoutType& from, std::uint64_t value, const LayoutType& to) {
  if (from.enumerators.empty()) return value;
  const auto old = std::ranges::find(from.enumerators, value, &LayoutEnumerator::value);
  if (old == from.enumerators.end()) return std::nullopt;
  const auto found = std::ranges::find(to.enumerators, old->name, &LayoutEnumerator::name);
  return found == to.enumerators.end() ? std::nullopt : std::optional(found->value);
}

bool has_same_form(const LayoutType& from, const LayoutType& to) {
  using enum reflect::Kind;
  const auto kind_of = [](const LayoutType& type) { return type.kind == kString ? kBytes : type.kind; };
  const bool is_matched_by_name = from.kind == kStruct || from.kind == kVariant;
  return kind_of(from) == kind_of(to) && from.is_signed == to.is_signed && from.is_byte == to.is_byte &&
         from.is_added == to.is_added && from.length == to.length &&
         from.digested.has_value() == to.digested.has_value() &&
         (from.is_protobuf == to.is_protobuf || from.parts.empty() || to.parts.empty()) &&
         (is_matched_by_name || from.parts.size() == to.parts.size());
}

// With those of its oneofs.
std::vector<const LayoutPart*> protobuf_fields(const Layout& layout, const LayoutType& message) {
  std::vector<const LayoutPart*> fields;
  for (const LayoutPart& part : message.parts)
    for (const LayoutPart& field : part.number != 0 ? Parts(&part, 1) : Parts(layout[part.type].parts))
      if (field.number != 0) fields.push_back(&field);
  return fields;
}

// Protobuf would give such a field another one's value, or none. Null if there is no such field.
const LayoutPart* renumbered_field(const Layout& old_layout, const LayoutType& from, const Layout& new_layout,
                                   const LayoutType& to) {
  const std::vector<const LayoutPart*> fields = protobuf_fields(new_layout, to);
  for (const LayoutPart* old : protobuf_fields(old_layout, from))
    for (const LayoutPart* field : fields)
      if (field->name == old->name && field->number != old->number) return old;
  return nullptr;
}

}  // namespace

// Adds the pairs of types that must be alike too.
bool LayoutChange::is_alike(const LayoutType& from, const LayoutType& to, Pairs& of_parts) const {
  const auto keeps_value = [&](const LayoutEnumerator& old) {
    return new_enumerator(from, old.value, to) == old.value;
  };
  if (!has_same_form(from, to) || !std::ranges::all_of(from.enumerators, keeps_value)) return false;
  if (from.is_protobuf && renumbered_field(from_, from, to_, to) != nullptr) return false;
  if (from.digested) of_parts.emplace(*from.digested, *to.digested);
  auto old = from.parts.begin();
  for (const LayoutPart& part : to.parts) {
    if (old == from.parts.end() && to.kind == reflect::Kind::kVariant) break;
    if (old != from.parts.end() && old->number == part.number && old->is_floating == part.is_floating &&
        (from.is_protobuf || old->name == part.name)) {
      of_parts.emplace((old++)->type, part.type);
    } else if (to.kind != reflect::Kind::kStruct || !to_[part.type].is_added) {
      return false;
    }
  }
  return old == from.parts.end();
}

bool LayoutChange::keeps_encoding(std::uint32_t from, std::uint32_t to) {
  const auto [known, is_new] = keeps_encoding_.try_emplace({from, to}, true);
  Pairs seen;
  for (Pairs open{{from, to}}; is_new && known->second && !open.empty();) {
    const auto pair = open.extract(open.begin()).value();
    if (seen.insert(pair).second) known->second = is_alike(from_[pair.first], to_[pair.second], open);
  }
  return known->second;
}

class LayoutChange::Conversion {
 public:
  explicit Conversion(LayoutChange& change) : change_(change), from_(change.from_), to_(change.to_) {}

  std::expected<Bytes, std::string> run(std::uint32_t root, ByteView value) {
    try {
      LayoutReader reader(from_, value);
      convert(root, reader.value(root), root);
      if (!reader.is_at_end()) throw LayoutReader::Malformed();
      return std::move(out_);
    } catch (const std::runtime_error& error) {
      std::string place;
      for (const std::string_view name : path_)
        if (!name.empty()) place.append(place.empty() ? "" : ".").append(name);
      return std::unexpected(place + (place.empty() ? "" : ": ") + error.what());
    }
  }

 private:
  struct SetField {
    const LayoutPart* field = nullptr;
    std::uint32_t type = 0;  // without the optional around it
    ByteView value;
  };
  using SetFields = std::map<std::uint32_t, SetField>;  // by number

  [[noreturn]] void refuse(std::string_view name, const std::string& why) {
    path_.push_back(name);
    throw std::runtime_error(why);
  }

  void number(std::uint64_t value) { codec_detail::Encoder(out_).number(value); }

  void convert_part(std::string_view name, std::uint32_t from, ByteView value, std::uint32_t to) {
    path_.push_back(name);
    convert(from, value, to);
    path_.pop_back();
  }

  void convert(std::uint32_t old_index, ByteView value, std::uint32_t new_index) {
    using enum reflect::Kind;
    if (change_.keeps_encoding(old_index, new_index)) return append(out_, value);
    const LayoutType& from = from_[old_index];
    const LayoutType& to = to_[new_index];
    LayoutReader reader(from_, value);
    if (!has_same_form(from, to)) refuse("", "its type has changed");
    if (from.kind == kSigned) refuse("", "the type of a signed value has changed, which voids its signature");
    if (from.digested) refuse("", "the type of a digested value has changed, which voids its digest");
    if (from.kind == kEnum) return convert_enumerator(from, reader.number(), to);
    if (from.kind == kVariant) return convert_variant(from, reader, to);
    if (from.kind == kStruct && to.is_protobuf) return convert_message(from, reader, to);
    if (from.kind == kStruct) return convert_struct(from, reader, to);
    const std::uint64_t count = reader.repetitions(from);
    if (from.kind == kOrdered && count > 1 && !change_.keeps_encoding(from.parts[0].type, to.parts[0].type))
      refuse("", "the type of its keys has changed, and with it perhaps their order");
    if (from.is_added && count > 0) append(out_, std::as_bytes(std::span(kAddedMarker)));
    if (!from.is_added && from.kind != kArray && from.kind != kPair) number(count);
    for (std::uint64_t done = 0; done < count && !from.parts.empty(); ++done)
      for (const auto [old, part] : std::views::zip(from.parts, to.parts))
        convert(old.type, reader.value(old.type), part.type);
  }

  void convert_enumerator(const LayoutType& from, std::uint64_t value, const LayoutType& to) {
    const std::optional<std::uint64_t> converted = new_enumerator(from, value, to);
    if (!converted) refuse("", "the enumerator that had the value " + std::to_string(value) + " is gone");
    number(*converted);
  }

  void convert_variant(const LayoutType& from, LayoutReader& reader, const LayoutType& to) {
    const std::size_t index = reader.alternative(from);
    const LayoutPart& old = from.parts[index];
    const LayoutPart* part = counterpart(from.parts, index, to.parts);
    if (part == nullptr) refuse(old.name, "this alternative is gone");
    const auto has_namesakes = [&](const LayoutType& variant) {
      return std::ranges::count(variant.parts, old.name, &LayoutPart::name) > 1;
    };
    if ((has_namesakes(from) || has_namesakes(to)) && !change_.keeps_encoding(old.type, part->type))
      refuse(old.name, "several alternatives have this name, and the one in its place has changed");
    number(static_cast<std::uint64_t>(part - to.parts.data()));
    convert_part(old.name, old.type, reader.value(old.type), part->type);
  }

  void convert_struct(const LayoutType& from, LayoutReader& reader, const LayoutType& to) {
    std::vector<ByteView> values;
    for (std::size_t index = 0; index < from.parts.size(); ++index) {
      const LayoutPart& old = from.parts[index];
      values.push_back(reader.value(old.type));
      if (!from.is_protobuf && !values.back().empty() && counterpart(from.parts, index, to.parts) == nullptr)
        refuse(old.name, "this field is gone");
    }
    for (std::size_t index = 0; index < to.parts.size(); ++index) {
      const LayoutPart& part = to.parts[index];
      if (const LayoutPart* old = counterpart(to.parts, index, from.parts)) {
        convert_part(part.name, old->type, values[static_cast<std::size_t>(old - from.parts.data())], part.type);
      } else if (!to_[part.type].is_added) {
        refuse(part.name, "this field is new, and the log has no value for it");
      }
    }
  }

  // A field without presence counts as set unless it is zero or empty, as on Protobuf's own wire.
  SetFields read_message(const LayoutType& message, LayoutReader& reader) const {
    SetFields set;
    for (const LayoutPart& part : message.parts) {
      const LayoutType& type = from_[part.type];
      if (type.kind == reflect::Kind::kVariant) {
        const LayoutPart& field = type.parts[reader.alternative(type)];
        set[field.number] = {&field, field.type, reader.value(field.type)};
      } else if (type.kind == reflect::Kind::kOptional) {
        if (reader.number() != 0) set[part.number] = {&part, type.parts[0].type, reader.value(type.parts[0].type)};
      } else if (const ByteView value = reader.value(part.type); !value.empty() && value.front() != std::byte{0}) {
        set[part.number] = {&part, part.type, value};
      }
    }
    set.erase(0);
    return set;
  }

  void convert_field(const SetField& old, const LayoutPart& field, std::uint32_t type) {
    if (old.field->is_floating != field.is_floating) refuse(field.name, "its type has changed");
    convert_part(field.name, old.type, old.value, type);
  }

  void convert_oneof(const SetFields& set, const LayoutType& oneof) {
    const auto is_set = [&](const LayoutPart& field) { return set.contains(field.number); };
    const auto field = std::ranges::find_if(oneof.parts, is_set);
    if (field == oneof.parts.end()) return number(0);
    if (std::ranges::count_if(oneof.parts, is_set) > 1) refuse(field->name, "it now shares a oneof with a set field");
    number(static_cast<std::uint64_t>(field - oneof.parts.begin()));
    convert_field(set.at(field->number), *field, field->type);
  }

  // A field whose number is gone is dropped, which Protobuf counts as a compatible change.
  void convert_message(const LayoutType& from, LayoutReader& reader, const LayoutType& to) {
    if (const LayoutPart* field = renumbered_field(from_, from, to_, to))
      refuse(field->name, "it no longer has the number " + std::to_string(field->number));
    const SetFields set = read_message(from, reader);
    for (const LayoutPart& field : to.parts) {
      const LayoutType& type = to_[field.type];
      const auto old = set.find(field.number);
      if (type.kind == reflect::Kind::kVariant) {
        convert_oneof(set, type);
      } else if (old == set.end()) {
        if (type.kind != reflect::Kind::kStruct) number(0);  // an enumeration with one value has no bytes
      } else if (type.kind == reflect::Kind::kOptional) {
        number(1);
        convert_field(old->second, field, type.parts[0].type);
      } else {
        convert_field(old->second, field, field.type);
      }
    }
  }

  LayoutChange& change_;
  const Layout& from_;
  const Layout& to_;
  std::vector<std::string_view> path_;
  Bytes out_;
};

std::expected<Bytes, std::string> LayoutChange::convert(std::uint32_t root, ByteView value) {
  return Conversion(*this).run(root, value);
}

}  // namespace parley::tcp
