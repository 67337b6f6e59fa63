#include "faults/story.hpp"

#include <algorithm>
#include <bit>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "faults/value_parts.hpp"

namespace parley::faults {
namespace {

constexpr std::size_t kShortestDigest = 4;  // bytes; fewer would match by chance

bool is_string(const reflect::Type& type) {
  return type.kind == reflect::Kind::kString || type.kind == reflect::Kind::kBytes;
}

// A small number means something only under its name. A text or a digest is the same under any.
bool is_distinctive(const reflect::Type& type) {
  return is_opaque(type) || is_string(type);
}

bool replace_prefix(void* bytes, std::size_t size, const auto& before, const auto& after) {
  if (size < kShortestDigest || size > before.size() || std::memcmp(bytes, before.data(), size) != 0) return false;
  std::memcpy(bytes, after.data(), size);
  return true;
}

// A blob holds the beginning of the digest, or all of it among other bytes.
bool replace_in_blob(auto& blob, const auto& before, const auto& after) {
  if (blob.size() <= before.size()) return replace_prefix(blob.data(), blob.size(), before, after);
  void* found = memmem(blob.data(), blob.size(), before.data(), before.size());
  return found != nullptr && replace_prefix(found, before.size(), before, after);
}

crypto::HashValue with_reversed_words(crypto::HashValue value, std::size_t width) {
  for (std::size_t at = 0; at < value.size(); at += width) std::ranges::reverse(std::span(value).subspan(at, width));
  return value;
}

std::string lower_hex(const crypto::HashValue& digest) {
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

std::string upper_hex(const crypto::HashValue& digest) {
  return fmt::format("{:02X}", fmt::join(digest, ""));
}

std::uint64_t leading_number(const crypto::HashValue& digest, std::size_t bytes, std::endian order) {
  std::uint64_t number = 0;
  for (std::size_t at = 0; at < bytes; ++at)
    number = number << 8 | digest[order == std::endian::big ? at : bytes - 1 - at];
  return number;
}

// The integer may be wider than the part of the digest that it holds.
bool replace_in_wide_integer(reflect::Ref atom, const DigestChange& change) {
  for (std::size_t bytes = kShortestDigest; bytes < atom.type->size; ++bytes)
    for (const std::endian order : {std::endian::little, std::endian::big})
      if (reflect::load(reflect::to_const(atom)) == leading_number(change.before, bytes, order))
        return reflect::store(atom, leading_number(change.after, bytes, order)), true;
  return false;
}

// Calls `is_chosen` for each form in which an integer or a blob may hold the digest, and writes the chosen one.
bool plant_in_leaf(reflect::Ref atom, const crypto::HashValue& digest, FunctionRef<bool()> is_chosen) {
  const reflect::Type& type = *atom.type;
  if (type.kind == reflect::Kind::kInteger)
    for (std::size_t bytes = kShortestDigest; bytes <= type.size; bytes *= 2)
      for (const std::endian order : {std::endian::little, std::endian::big})
        if (is_chosen()) return reflect::store(atom, leading_number(digest, bytes, order)), true;
  if (!is_string(type)) return false;
  for (const std::string& form : {std::string(digest.begin(), digest.end()), lower_hex(digest), upper_hex(digest)})
    if (is_chosen()) return reflect::with_blob(atom, [&](auto& blob) { blob.assign(form.begin(), form.end()); }), true;
  return false;
}

bool replace_in_atom(reflect::Ref atom, const DigestChange& change) {
  const reflect::Type& type = *atom.type;
  if (type.kind == reflect::Kind::kInteger && replace_in_wide_integer(atom, change)) return true;
  if (type.kind == reflect::Kind::kArray || type.kind == reflect::Kind::kInteger) {
    const std::size_t width = type.is_leaf() ? type.size : type.parts[0]->size;
    return replace_prefix(atom.data, type.size, change.before, change.after) ||
           replace_prefix(atom.data, type.size, with_reversed_words(change.before, width),
                          with_reversed_words(change.after, width));
  }
  if (!is_string(type)) return false;
  bool changed = false;
  reflect::with_blob(atom, [&](auto& blob) {
    const auto digits = std::ranges::count_if(blob, [](unsigned char digit) { return std::isxdigit(digit) != 0; });
    const auto in_hex = [&](const auto& hex) { return replace_in_blob(blob, hex(change.before), hex(change.after)); };
    changed = replace_in_blob(blob, change.before, change.after) ||
              (std::cmp_greater_equal(digits, 2 * kShortestDigest) && (in_hex(lower_hex) || in_hex(upper_hex)));
  });
  return changed;
}

}  // namespace

bool change_atoms(ValueEditor& editor, reflect::Ref value, bool takes_over, FunctionRef<bool(reflect::Ref)> change) {
  const reflect::Type& type = *value.type;
  if (type.is_leaf()) return change(value);
  if (type.kind == reflect::Kind::kArray && type.parts[0]->is_number() && change(value)) return true;
  const bool is_signed = type.kind == reflect::Kind::kSigned;
  if (is_signed && !takes_over && !editor.is_ours(value)) return false;
  bool changed = false;
  for_each_named(value, {}, [&](reflect::Ref part, std::string_view) {
    changed |= change_atoms(editor, part, takes_over, change);
  });
  if (changed && is_signed) editor.sign(value);
  return changed;
}

void Story::add_differences(reflect::ConstRef truth, reflect::ConstRef lie, std::string_view field) {
  if (reflect::equal_values(truth, lie)) return;
  const reflect::Type& type = *truth.type;
  if (is_atom(type) || (type.count != nullptr && type.count(truth.data) != type.count(lie.data))) {
    values.push_back(
        {&type, is_distinctive(type) ? "" : field, reflect::bytes_of(truth), reflect::bytes_of(lie), {}, takes_over});
    if (type.kind == reflect::Kind::kInteger) shift = reflect::load(lie) - reflect::load(truth);
    return;
  }
  if (type.kind == reflect::Kind::kStruct && type.parts.size() > 1)
    records.push_back({&type, {}, reflect::bytes_of(truth), reflect::bytes_of(lie)});
  Donors false_parts;
  for_each_named(lie, field, [&](reflect::ConstRef part, std::string_view) { false_parts.push_back(part); });
  std::size_t next = 0;
  for_each_named(truth, field, [&](reflect::ConstRef part, std::string_view name) {
    add_differences(part, false_parts[next++], name);
  });
}

bool Story::apply(ValueEditor& editor, reflect::Ref message) const {
  bool changed = false;
  for (const Replacement& value : values) changed |= editor.replace_everywhere(message, {}, value);
  for (const DigestChange& change : digests) changed |= replace_digest(editor, message, change, takes_over);
  return changed;
}

// Handlers follow the digests that link records, and expect no cycle. So a digest may only get a new name. Zero is no
// name: it ends a chain.
bool Story::apply_to_state(ValueEditor& editor, reflect::Ref state) const {
  const Bytes known = reflect::bytes_of(reflect::to_const(state));
  const auto is_known = [&](const auto& name) {
    return memmem(known.data(), known.size(), name.data(), name.size()) != nullptr;
  };
  if (std::ranges::any_of(digests, is_known, &DigestChange::after)) return false;
  Story whole{records, digests};
  for (const Replacement& value : values) {
    if (is_opaque(*value.type) && (is_known(value.after) || value.before == Bytes(value.before.size()))) return false;
    if (is_distinctive(*value.type)) whole.values.push_back({value.type, {}, value.before, value.after});
  }
  return whole.apply(editor, state);
}

bool replace_digest(ValueEditor& editor, reflect::Ref message, const DigestChange& change, bool takes_over) {
  return change_atoms(editor, message, takes_over, [&](reflect::Ref atom) { return replace_in_atom(atom, change); });
}

bool plant_digest(ValueEditor& editor, reflect::Ref message, const crypto::HashValue& digest, std::size_t place) {
  std::size_t arrays = 0;
  change_atoms(editor, message, false, [&](reflect::Ref atom) {
    const std::size_t size = atom.type->size;
    if (atom.type->kind != reflect::Kind::kArray || atom.type->parts[0]->kind != reflect::Kind::kInteger) return false;
    if (size < kShortestDigest || size > digest.size() || arrays++ != place) return false;
    std::memcpy(atom.data, digest.data(), size);
    return true;
  });
  if (arrays > 0) return place < arrays;
  std::size_t forms = 0;
  const auto plant = [&](std::size_t chosen) {
    forms = 0;
    return change_atoms(editor, message, false, [&](reflect::Ref atom) {
      return plant_in_leaf(atom, digest, [&] { return forms++ == chosen; });
    });
  };
  plant(SIZE_MAX);
  // A caller tries only a few places, so each digest begins with another.
  return place < forms && plant((place + digest.front()) % forms);
}

void shift_numbers(ValueEditor& editor, reflect::Ref message, std::uint64_t shift, Rng& rng) {
  change_atoms(editor, message, false, [&](reflect::Ref atom) {
    if (atom.type->kind == reflect::Kind::kArray) return atom.type->parts[0]->size == 1;  // a digest stays whole
    if (atom.type->kind != reflect::Kind::kInteger) return false;
    reflect::store(atom, reflect::load(reflect::to_const(atom)) + shift * (rng.below(3) - 1));
    return true;
  });
}

bool shift_number(ValueEditor& editor, reflect::Ref message, std::uint64_t shift, std::size_t place) {
  std::size_t numbers = 0;
  change_atoms(editor, message, false, [&](reflect::Ref atom) {
    if (atom.type->kind != reflect::Kind::kInteger || numbers++ != place) return is_opaque(*atom.type);
    reflect::store(atom, reflect::load(reflect::to_const(atom)) + shift);
    return true;
  });
  return place < numbers;
}

bool resize_string(ValueEditor& editor, reflect::Ref message, Rng& rng) {
  constexpr std::size_t kLongest = 4096;
  std::uint64_t strings = 0;
  change_atoms(editor, message, false,
               [&](reflect::Ref atom) { return strings += is_string(*atom.type) ? 1U : 0U, false; });
  if (strings == 0) return false;
  std::uint64_t left = rng.below(strings);
  return change_atoms(editor, message, false, [&](reflect::Ref atom) {
    if (!is_string(*atom.type) || left-- != 0) return false;
    reflect::with_blob(atom, [&](auto& blob) {
      const std::size_t near = blob.empty() || rng.below(2) == 0 ? blob.size() + 1 : blob.size() - 1;
      const auto doublings = static_cast<std::uint64_t>(std::bit_width(kLongest / 2 / std::bit_ceil(near)));
      blob.resize(doublings == 0 || rng.below(4) == 0 ? near : kLongest >> rng.below(doublings), '0');
    });
    return true;
  });
}

void advance_names(ValueEditor& editor, reflect::Ref message, Rng& rng) {
  // In the last places, and in digits, so that a text stays a text.
  const auto count_up = [](auto&& name) {
    for (auto digit = name.rbegin(); digit != name.rend(); ++digit) {
      if (*digit >= '0' && *digit < '9') return void(++*digit);
      if (std::exchange(*digit, '0') != '9') return;
    }
  };
  change_atoms(editor, message, false, [&](reflect::Ref atom) {
    const bool is_blob = is_string(*atom.type);
    if ((!is_blob && !is_opaque(*atom.type)) || rng.below(3) != 0) return false;
    if (!is_blob) return count_up(std::span(static_cast<std::uint8_t*>(atom.data), atom.type->size)), true;
    constexpr std::size_t kLeastDigits = 8;
    reflect::with_blob(atom, [&](auto& blob) {
      blob.resize(std::max(blob.size(), kLeastDigits), '0');
      count_up(blob);
    });
    return true;
  });
}

}  // namespace parley::faults
