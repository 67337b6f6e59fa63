#include "faults/value_editor.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include "faults/value_parts.hpp"
#include "protocols/core/mutate.hpp"
#include "protocols/core/scratch.hpp"

namespace parley::faults {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Ref;
using reflect::Type;

constexpr std::size_t kLongestCraftedList = 64;

// Whether a value of type `outer` can hold one of type `inner`. Types are static, so the answers are kept.
bool can_hold(const Type* outer, const Type* inner) {
  using Answers = boost::unordered_flat_map<std::pair<const Type*, const Type*>, bool>;
  const auto [answer, is_new] = thread_scratch<Answers>().try_emplace({outer, inner});
  if (!is_new) return answer->second;
  std::vector<const Type*> reached{outer};
  for (std::size_t next = 0; next < reached.size(); ++next)
    for (const Type* part : reached[next]->parts)
      if (std::ranges::count(reached, part) == 0) reached.push_back(part);
  return answer->second = std::ranges::count(reached, inner) > 0;
}

void collect_donors(ConstRef value, std::string_view field, const Type* type, std::string_view wanted, Donors& found) {
  if (value.type == type && (wanted.empty() || wanted == field)) found.push_back(value);
  const Type* holder = type;  // the elements of a container need only one lookup
  for_each_named(value, field, [&](ConstRef part, std::string_view name) {
    if (part.type != type && part.type != holder && (is_atom(*part.type) || !can_hold(part.type, type))) return;
    holder = part.type;
    collect_donors(part, name, type, wanted, found);
  });
}

}  // namespace

ValueEditor::ValueEditor(const Scene& scene, std::span<const ConstRef> known, Rng& rng)
    : scene_(scene), known_(known), rng_(rng) {
  ProcessSet liars = scene.liars == nullptr ? ProcessSet{} : *scene.liars;
  liars.insert(scene.self);
  liars.for_each([&](ProcessId id) { liars_.push_back(id); });
}

void ValueEditor::edit(Ref value) {
  last_ = {};
  change(value, {});
  if (last_.type == nullptr || one_in(2)) return;
  if (one_in(4)) last_.field = {};
  replace_everywhere(value, {}, last_);
}

void ValueEditor::fill(Ref value, std::string_view field) {
  if (one_in(8) || !splice(value, field)) build(value, field);
}

// Prefers a value that stood in a field of the same name, and one that differs from the present one.
bool ValueEditor::splice(Ref value, std::string_view field) {
  Rng rng(rng_.next());  // what is known must not shift later draws, or a habit would not last
  const std::size_t first = known_.empty() ? 0 : rng.below(known_.size());
  const bool wants_change = rng.below(8) != 0;
  for (std::string_view wanted = rng.below(4) == 0 ? std::string_view() : field;; wanted = {}) {
    bool is_known = false;
    for (std::size_t passed = 0; passed < known_.size(); ++passed) {
      Donors donors;
      collect_donors(known_[(first + passed) % known_.size()], {}, value.type, wanted, donors);
      if (donors.empty()) continue;
      const ConstRef donor = donors[rng.below(donors.size())];
      is_known = true;
      // Only atoms are compared: signatures differ between a real run and its replay.
      if (wants_change && is_atom(*value.type) && reflect::equal_values(donor, reflect::to_const(value))) continue;
      reflect::assign_bytes(value, reflect::bytes_of(donor));
      return true;
    }
    if (is_known || wanted.empty()) return is_known;
  }
}

Donors ValueEditor::known_values(const Type* type) const {
  Donors donors;
  for (const ConstRef message : known_) collect_donors(message, {}, type, {}, donors);
  return donors;
}

void ValueEditor::build(Ref value, std::string_view field) {
  const Type& type = *value.type;
  if (type.kind == Kind::kEnum) return change_leaf(value, field);  // 0 need not be an enumerator
  if (is_atom(type)) return one_in(2) ? change_leaf(value, field) : void();
  if (type.kind == Kind::kVariant) {
    type.reset(value.data, rng_.below(drawn_alternatives(type)));
  } else if (type.reset != nullptr) {
    const std::size_t most = type.kind == Kind::kOptional ? 1 : scene_.n;
    const std::size_t drawn = type.kind == Kind::kPerProcess || one_in(4) ? most : rng_.below(most + 1);
    const std::size_t count = std::min({drawn, std::size_t{room_}, type.capacity});
    room_ -= static_cast<std::uint32_t>(count);
    type.reset(value.data, type.kind == Kind::kOrdered ? 0 : count);
    if (type.kind == Kind::kOrdered) return count > 0 ? change_entries(value, field) : void();
  }
  for_each_named(value, field, [&](Ref part, std::string_view name) { fill(part, name); });
  if (type.kind == Kind::kSigned) sign(value, some_liar());
}

void ValueEditor::change(Ref value, std::string_view field) {
  const Type& type = *value.type;
  if (is_atom(type)) {
    Bytes before = encoding(value);
    change_leaf(value, field);
    last_ = {&type, field, std::move(before), encoding(value)};
    return;
  }
  switch (type.kind) {
    case Kind::kSigned:
      if (one_in(is_ours(value) ? 6 : 2) && splice(value, field)) return;
      if (one_in(8)) return sign(value, some_liar());
      change(reflect::Fields(value)[0], field);
      return sign(value);
    case Kind::kSequence:
    case Kind::kPerProcess:
      return count_of(value) > 0 && one_in(3) ? change_part(value, field) : change_list(value, field);
    case Kind::kOrdered:
      return count_of(value) > 0 && one_in(3) ? change_part(value, field) : change_entries(value, field);
    case Kind::kOptional:
      if (count_of(value) > 0) return one_in(3) ? type.reset(value.data, 0) : change_part(value, field);
      type.reset(value.data, 1);
      return fill(reflect::Elements(value)[0], field);
    case Kind::kVariant:
      return one_in(12) ? change_alternative(value) : change_part(value, field);
    default:
      if (!one_in(5)) return change_part(value, field);
      return one_in(2) ? splice_keeping_numbers(value, field) : fill(value, field);
  }
}

void ValueEditor::change_part(Ref value, std::string_view field) {
  std::size_t parts = 0;
  for_each_named(value, field, [&](Ref part, std::string_view) { parts += has_choice(*part.type) ? 1U : 0U; });
  if (parts == 0) return;
  std::size_t left = rng_.below(parts);
  for_each_named(value, field, [&](Ref part, std::string_view name) {
    if (has_choice(*part.type) && left-- == 0) change(part, name);
  });
}

void ValueEditor::change_leaf(Ref value, std::string_view field) {
  const Kind kind = value.type->kind;
  if (kind == Kind::kInteger) return change_integer(value, field);
  if (kind == Kind::kProcess) {
    const std::array<std::uint64_t, 4> ids{scene_.self.value, rng_.below(scene_.n), rng_.below(scene_.processes),
                                           scene_.processes + 64 * rng_.below(2)};
    return reflect::store(value, ids[one_in(12) ? 3 : rng_.below(3)]);
  }
  if (kind > Kind::kProcess && !one_in(3) && splice(value, field)) return;
  if (kind == Kind::kProcessSet && one_in(2)) {
    reflect::as<ProcessSet>(value) = ProcessSet::first(one_in(2) ? scene_.n : 0);
  } else if ((kind == Kind::kString || kind == Kind::kBytes) && one_in(4)) {
    reflect::with_blob(value, [](auto& blob) { blob.clear(); });
  } else if (kind == Kind::kArray && one_in(2)) {
    reflect::for_each_part(value, [](Ref part) { reflect::store(part, 0); });
  } else {
    const Palette palette{scene_.processes + 1, {}, {}};
    Choices choices(rng_);
    if (const std::size_t leaves = reflect::count_leaves(value, palette); leaves > 0)
      reflect::change_leaf(value, rng_.below(leaves), palette, choices);
  }
}

void ValueEditor::change_integer(Ref value, std::string_view field) {
  const std::uint64_t how = rng_.below(12);
  if (how < 4) splice(value, field);
  const std::uint64_t now = reflect::load(reflect::to_const(value));
  const std::uint64_t max = reflect::max_of(*value.type);
  // Rounds of one leader lie n apart.
  const std::array<std::uint64_t, 4> near{now + scene_.n, now - scene_.n, now + 2 + rng_.below(8), rng_.below(4)};
  const std::array<std::uint64_t, 6> far{max, max, max - rng_.below(4), max / 2 + 1, max + 1, now + (1U << 20)};
  const std::array<std::uint64_t, 12> results{now,
                                              now,
                                              now,
                                              now + 1,
                                              now + 1,
                                              now + 1,
                                              now - 1,
                                              now - 1,
                                              0,
                                              near[rng_.below(4)],
                                              near[rng_.below(4)],
                                              far[rng_.below(far.size())]};
  reflect::store(value, results[how]);
}

void ValueEditor::change_list(Ref list, std::string_view field) {
  const std::uint64_t how = count_of(list) == 0 ? rng_.below(2) : rng_.below(9);
  if (how == 0) return fill(list, field);
  if (how == 8 && list.type->parts[0]->kind == Kind::kSigned) return cosign(list);
  std::vector<std::optional<Bytes>> elements;
  reflect::for_each_part(list, [&](Ref element) { elements.emplace_back(encoding(element)); });
  const auto any = [&] { return elements.begin() + static_cast<std::ptrdiff_t>(rng_.below(elements.size())); };
  if (how == 1) {
    elements.emplace(elements.empty() || one_in(2) ? elements.end() : any());
  } else {
    const auto first = any();
    const auto second = any();
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): it may be erased
    const std::optional<Bytes> chosen = *first;
    if (how == 2 || how == 8) elements.erase(first);
    if (how == 3) elements.erase(one_in(2) ? elements.begin() : first, elements.end());
    if (how == 4) elements.insert(second, chosen);
    if (how == 5) *second = chosen;
    if (how == 6) std::iter_swap(first, second);
    if (how == 7) elements.assign(one_in(2) ? elements.size() : scene_.n, chosen);
  }
  elements.resize(std::min({elements.size(), list.type->capacity, std::max(count_of(list), kLongestCraftedList)}));
  list.type->reset(list.data, elements.size());
  const reflect::Elements places(list);
  for (std::size_t index = 0; index < places.size(); ++index)
    elements[index] ? reflect::assign_bytes(places[index], *elements[index]) : fill(places[index], field);
}

void ValueEditor::change_entries(Ref container, std::string_view field) {
  const Type& type = *container.type;
  if (count_of(container) > 0 && one_in(2))
    return one_in(3) ? type.reset(container.data, 0) : type.erase(container.data, rng_.below(count_of(container)));
  type.insert(container.data, [&](void* key, void* mapped) {
    fill({type.parts[0], key}, field);
    if (mapped != nullptr) fill({type.parts[1], mapped}, field);
  });
}

// The fields stay where the new alternative has the same ones: an echo becomes a ready.
void ValueEditor::change_alternative(Ref variant) {
  const Type& before = *reflect::active_alternative(variant).type;
  const Bytes fields = encoding(reflect::active_alternative(variant));
  variant.type->reset(variant.data, rng_.below(drawn_alternatives(*variant.type)));
  const Ref now = reflect::active_alternative(variant);
  const bool fits = before.kind == Kind::kStruct && now.type->kind == Kind::kStruct &&
                    std::ranges::equal(before.parts, now.type->parts);
  fits ? reflect::assign_bytes(now, fields) : fill(now);
}

// Old content under the present round and sequence numbers. A digest then still fits the content beside it.
void ValueEditor::splice_keeping_numbers(Ref value, std::string_view field) {
  std::vector<std::uint64_t> numbers;
  std::size_t next = 0;
  const auto visit = [&](const auto& self, Ref part, bool restores) -> bool {
    const Kind kind = part.type->kind;
    if (kind == Kind::kInteger) {
      const std::uint64_t number = reflect::load(reflect::to_const(part));
      if (!restores) return numbers.push_back(number), false;
      const std::uint64_t kept = numbers[next++];
      return kept < kLeastHash && kept != number && (reflect::store(part, kept), true);
    }
    bool changed = false;
    if (kind == Kind::kStruct || kind == Kind::kSigned)
      for_each_named(part, {}, [&](Ref inner, std::string_view) { changed |= self(self, inner, restores); });
    if (changed && kind == Kind::kSigned) sign(part);
    return changed;
  };
  visit(visit, value, false);
  splice(value, field);
  visit(visit, value, true);
}

// Keeps a lie consistent.
bool ValueEditor::replace_everywhere(Ref value, std::string_view field, const Replacement& replacement) {
  if (value.type == replacement.except.type && value.data == replacement.except.data) return false;
  if (value.type == replacement.type) {
    if (!replacement.field.empty() && field != replacement.field) return false;
    if (!replacement.before.empty() && encoding(value) != replacement.before) return false;
    reflect::assign_bytes(value, replacement.after);
    return true;
  }
  const bool is_signed = value.type->kind == Kind::kSigned;
  if (is_signed && !replacement.takes_over && !is_ours(value)) return false;
  bool changed = false;
  for_each_named(value, field,
                 [&](Ref part, std::string_view name) { changed |= replace_everywhere(part, name, replacement); });
  if (changed && is_signed) sign(value);
  return changed;
}

// A certificate of the faulty processes alone, for a statement of their own.
void ValueEditor::cosign(Ref list) {
  const Ref statement = reflect::Fields(reflect::Elements(list)[0])[0];
  change(statement, {});
  const Bytes agreed = encoding(statement);
  const bool keeps_signers = one_in(2);
  if (!keeps_signers) list.type->reset(list.data, std::min(liars_.size(), list.type->capacity));
  const reflect::Elements votes(list);
  for (std::size_t index = 0; index < votes.size(); ++index) {
    reflect::assign_bytes(reflect::Fields(votes[index])[0], agreed);
    keeps_signers ? sign(votes[index]) : sign(votes[index], liars_[index]);
  }
}

bool ValueEditor::is_ours(Ref value) const {
  return std::ranges::count(liars_, reflect::as<ProcessId>(reflect::Fields(value)[1])) > 0;
}

// A real node holds only its own key, so its receivers reject what it signs for an accomplice.
void ValueEditor::sign(Ref value, std::optional<ProcessId> signer) {
  const reflect::Fields parts(value);
  auto& named = reflect::as<ProcessId>(parts[1]);
  if (signer || !is_ours(value)) named = signer ? *signer : some_liar();
  auto& signature = reflect::as<std::vector<std::uint8_t>>(parts[2]);
  signature.clear();
  if (scene_.key.sign == nullptr) return;
  const reflect::SignedView view{reflect::to_const(value), reflect::to_const(parts[0]), named, signature};
  signature =
      scene_.key.sign(scene_.key.key, reflect::covered_bytes(scene_.facts->name, view, scene_.key.signed_types));
}

ProcessId ValueEditor::some_liar() {
  return one_in(2) ? scene_.self : liars_[rng_.below(liars_.size())];
}

}  // namespace parley::faults
