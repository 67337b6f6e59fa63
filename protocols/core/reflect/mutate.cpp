// Traces record the choices that a mutation drew, so the order of leaves and of candidates is part of their format.
#include "protocols/core/mutate.hpp"

#include "protocols/core/codec.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::reflect {
namespace {

using Candidates = InlineVector<std::uint64_t, 16>;

// Calls `visit` for each place that a faulty process may change and that lies in one of `fields`, outermost first.
// Signed values and the keys of maps and sets are never entered.
template <class Visit>
void for_each_place(Ref value, std::span<const std::string> fields, const Visit& visit) {
  const Type& type = *value.type;
  if (type.kind == Kind::kSigned) return;
  if (fields.empty()) visit(value);
  if (type.is_leaf()) return;
  std::size_t next = 0;
  for_each_part(value, [&](Ref part) {
    const std::size_t index = next++;
    if (type.kind == Kind::kOrdered && index % type.parts.size() == 0) return;
    const bool named =
        type.kind == Kind::kStruct && std::find(fields.begin(), fields.end(), type.names[index]) != fields.end();
    for_each_place(part, named ? std::span<const std::string>() : fields, visit);
  });
}

Candidates other_integers(Ref value, std::span<const std::uint64_t> in_play) {
  const std::uint64_t now = load(to_const(value));
  const std::uint64_t max = max_of(*value.type);
  Candidates others;
  const auto add = [&](std::uint64_t other) {
    if (other != now && std::find(others.begin(), others.end(), other) == others.end()) others.push_back(other);
  };
  if (now != max) add(now + 1);
  if (now != (value.type->is_signed ? ~max : 0)) add(now - 1);
  add(0);
  for (const std::uint64_t other : in_play)
    if (other <= max) add(other);
  return others;
}

Candidates other_enumerators(Ref value) {
  const std::uint64_t now = load(to_const(value));
  Candidates others;
  for (const std::uint64_t other : value.type->values)
    if (other != now) others.push_back(other);
  return others;
}

// The other alternatives whose fields have the same types as those of the active one.
Candidates same_shapes(Ref variant) {
  const auto has_fields = [](const Type* type) { return type->kind != Kind::kEnum && !type->names.empty(); };
  const Type* now = variant.type->parts[variant.type->count(variant.data)];
  Candidates others;
  for (std::size_t index = 0; index < variant.type->parts.size(); ++index) {
    const Type* other = variant.type->parts[index];
    if (other != now && has_fields(now) && has_fields(other) && std::ranges::equal(other->parts, now->parts))
      others.push_back(index);
  }
  return others;
}

std::uint32_t other_processes(ProcessId id, const Palette& palette) {
  return palette.processes - (id.value < palette.processes ? 1U : 0U);
}

bool can_change(Ref value, const Palette& palette) {
  switch (value.type->kind) {
    case Kind::kEnum:
      return value.type->is_number() || !other_enumerators(value).empty();
    case Kind::kProcess:
      return other_processes(as<ProcessId>(value), palette) > 0;
    case Kind::kProcessSet:
      return palette.processes > 0;
    case Kind::kSequence:
    case Kind::kOrdered:
    case Kind::kOptional:
      return value.type->count(value.data) > 0;
    case Kind::kVariant:
      return !same_shapes(value).empty();
    default:
      return value.type->is_leaf();
  }
}

template <class Blob>
void flip_last_bit(Blob& blob) {
  if (!blob.empty()) blob.back() = static_cast<typename Blob::value_type>(blob.back() ^ 1);
}

void change(Ref value, const Palette& palette, Choices& choices) {
  const Type& type = *value.type;
  const auto one_of = [&](const Candidates& candidates) { return candidates[choices.choose(candidates.size())]; };
  switch (type.is_number() ? Kind::kInteger : type.kind) {
    case Kind::kBool:
      return store(value, one_of({load(to_const(value)) ^ 1}));
    case Kind::kInteger:
      return store(value, one_of(other_integers(value, palette.values)));
    case Kind::kEnum:
      return store(value, one_of(other_enumerators(value)));
    case Kind::kProcess: {
      const std::uint64_t other = choices.choose(other_processes(as<ProcessId>(value), palette));
      return store(value, other >= as<ProcessId>(value).value ? other + 1 : other);
    }
    case Kind::kProcessSet: {
      const ProcessId id{static_cast<std::uint32_t>(choices.choose(palette.processes))};
      if (!as<ProcessSet>(value).insert(id)) as<ProcessSet>(value).erase(id);
      return;
    }
    case Kind::kString:
    case Kind::kBytes:
      return with_blob(value, [&](auto& blob) {
        const std::uint64_t edit = choices.choose(blob.empty() ? 1 : 3);
        if (edit == 0) blob.push_back(0);
        if (edit == 1) flip_last_bit(blob);
        if (edit == 2) blob.pop_back();
      });
    case Kind::kOptional:
      return type.reset(value.data, one_of({0}));
    case Kind::kVariant: {
      const Bytes fields = bytes_of(to_const(active_alternative(value)));
      type.reset(value.data, one_of(same_shapes(value)));
      return assign_bytes(active_alternative(value), fields);
    }
    default:
      return type.erase(value.data, choices.choose(type.count(value.data)));
  }
}

}  // namespace

std::size_t count_leaves(Ref value, const Palette& palette) {
  std::size_t leaves = 0;
  for_each_place(value, palette.fields, [&](Ref place) { leaves += can_change(place, palette) ? 1U : 0U; });
  return leaves;
}

void change_leaf(Ref value, std::size_t leaf, const Palette& palette, Choices& choices) {
  std::size_t next = 0;
  for_each_place(value, palette.fields, [&](Ref place) {
    if (next <= leaf && can_change(place, palette) && next++ == leaf) change(place, palette, choices);
  });
}

void flip_values(Ref value, std::span<const std::string> fields) {
  for_each_place(value, fields, [](Ref place) {
    const Kind kind = place.type->kind;
    if (kind == Kind::kBool || kind == Kind::kInteger) store(place, load(to_const(place)) ^ 1);
    if (kind == Kind::kString || kind == Kind::kBytes) with_blob(place, [](auto& blob) { flip_last_bit(blob); });
  });
}

}  // namespace parley::reflect
