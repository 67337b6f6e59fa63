#include "faults/site_editor.hpp"

#include <algorithm>
#include <map>

#include "faults/impostors.hpp"
#include "faults/value_parts.hpp"
#include "protocols/core/hash.hpp"

namespace parley::faults {
namespace {

using reflect::ConstRef;
using reflect::Kind;
using reflect::Ref;
using reflect::Type;

bool is_list_of_votes(const Type& type) {
  return type.kind == Kind::kSequence && type.parts[0]->kind == Kind::kSigned;
}

// The first atom of each name and type in `value`: what a certificate is about, such as its round and digest.
void collect_atoms(Ref value, std::string_view field, std::vector<Replacement>& atoms) {
  const auto is_same = [&](const Replacement& atom) { return atom.type == value.type && atom.field == field; };
  if (is_atom(*value.type)) {
    if (std::ranges::none_of(atoms, is_same)) atoms.push_back({value.type, field, {}, encoding(value)});
    return;
  }
  std::size_t visited = 0;
  for_each_named(value, field, [&](Ref part, std::string_view name) {
    if (value.type->kind == Kind::kStruct || visited++ == 0) collect_atoms(part, name, atoms);
  });
}

// `loose` is a field that may differ.
bool say_the_same(ConstRef first, ConstRef second, std::size_t loose) {
  if (first.type->kind != Kind::kStruct) return reflect::equal_values(first, second);
  const reflect::Fields ours(first);
  const reflect::Fields theirs(second);
  for (std::size_t index = 0; index < ours.size(); ++index)
    if (index != loose && !reflect::equal_values(ours[index], theirs[index])) return false;
  return true;
}

// As a view change that reports no lock.
void drop_claims(Ref statement) {
  const Kind kind = statement.type->kind;
  if (kind == Kind::kStruct) reflect::for_each_part(statement, [](Ref part) { drop_claims(part); });
  if (kind == Kind::kOptional || kind == Kind::kSequence || kind == Kind::kOrdered)
    statement.type->reset(statement.data, 0);
}

}  // namespace

void SiteEditor::edit(Ref message) {
  edit_one(message, false);
}

void SiteEditor::invent(Ref message, std::optional<ConstRef> latest) {
  const bool answers = latest && one_in(3);
  if (answers) {
    ValueEditor(scene_, {&*latest, 1}, rng_).build(message, {});
  } else {
    editor_.fill(message);
    if (one_in(2)) edit_one(message, true);
  }
  if (answers != one_in(4)) endorse(message);
  if (one_in(answers ? 4 : 2)) edit(message);
}

bool SiteEditor::rejustify(Ref message) {
  Sites sites;
  collect({message, {}, 0, 0}, false, sites);
  const auto site = std::ranges::find_if(
      sites, [](const Site& any) { return is_list_of_votes(*any.value.type) && count_of(any.value) > 1; });
  if (site == sites.end()) return false;
  const Donors heard = editor_.known_values(site->value.type->parts[0]);
  if (!heard.empty() && one_in(2)) {
    assemble(site->value, heard[rng_.below(heard.size())], heard);
  } else {
    reflect::for_each_part(site->value, [&](Ref vote) {
      drop_claims(reflect::Fields(vote)[0]);
      editor_.sign(vote, editor_.some_liar());
    });
    if (may_pose(*site->value.type->parts[0]) && one_in(2)) fill_with_impostors(editor_, site->value, scene_.n);
  }
  sign_around(sites, static_cast<std::size_t>(site - sites.begin()));
  return true;
}

// The entries of a map move when one is edited, so a map is one site.
void SiteEditor::collect(const Site& site, bool enters_foreign, Sites& sites) const {
  const Type& type = *site.value.type;
  if (!has_choice(type)) return;
  const std::size_t index = sites.size();
  sites.push_back(site);
  if (type.kind == Kind::kOrdered) return;
  if (type.kind == Kind::kSigned && !enters_foreign && !editor_.is_ours(site.value)) return;
  std::uint64_t part_number = type.kind == Kind::kVariant ? count_of(site.value) : 0;
  for_each_named(site.value, site.field, [&](Ref part, std::string_view name) {
    collect({part, name, index, hash64(std::pair(site.path, part_number))}, enters_foreign, sites);
    part_number += type.elements == nullptr ? 1 : 0;
  });
}

void SiteEditor::edit_one(Ref root, bool certificates_only) {
  Sites sites;
  const bool enters_foreign = one_in(2);
  collect({root, {}, 0, rng_.next()}, enters_foreign, sites);
  // Paths are hashed from a drawn start, so the least one is a uniform choice.
  std::optional<std::size_t> chosen;
  std::uint64_t ties = 0;
  Rng tie_breaker(rng_.next());
  for (std::size_t index = 0; index < sites.size(); ++index) {
    if (certificates_only && !is_list_of_votes(*sites[index].value.type)) continue;
    if (chosen && sites[index].path > sites[*chosen].path) continue;
    ties = chosen && sites[index].path == sites[*chosen].path ? ties + 1 : 1;
    if (tie_breaker.below(ties) == 0) chosen = index;
  }
  if (!chosen) return;
  const Site& site = sites[*chosen];
  if (is_atom(*site.value.type)) return change_atom(sites, *chosen);

  const bool certifies = is_list_of_votes(*site.value.type) && (certificates_only || one_in(3));
  const std::size_t whole = certifies && sites[site.parent].value.type->kind == Kind::kStruct ? site.parent : *chosen;
  const Site& changed = sites[whole];
  std::vector<Replacement> before;
  std::vector<Replacement> after;
  collect_atoms(changed.value, changed.field, before);
  certifies ? certify(site.value, changed.value) : change_whole(site);
  sign_around(sites, whole);
  if (whole == 0 || one_in(4)) return;
  collect_atoms(changed.value, changed.field, after);
  for (Replacement& atom : after) {
    const auto old = std::ranges::find_if(
        before, [&](const Replacement& known) { return known.type == atom.type && known.field == atom.field; });
    if (old == before.end() ? one_in(2) : old->after == atom.after) continue;
    if (old != before.end()) atom.before = old->after;
    atom.except = changed.value;
    if (editor_.replace_everywhere(root, {}, atom) || atom.before.empty()) continue;
    atom.field = {};  // the same number under another name, as a block's parent is its certificate's block
    editor_.replace_everywhere(root, {}, atom);
  }
}

void SiteEditor::change_atom(const Sites& sites, std::size_t index) {
  const Site& site = sites[index];
  Replacement replacement{site.value.type, site.field, encoding(site.value), {}};
  if (site.value.type->kind == Kind::kInteger && one_in(10)) {
    reflect::store(site.value, reflect::max_of(*site.value.type));
  } else {
    editor_.change_leaf(site.value, site.field);
  }
  sign_around(sites, index);
  if (one_in(2)) return;
  replacement.after = encoding(site.value);
  if (one_in(4)) replacement.field = {};
  replacement.takes_over = one_in(2);
  editor_.replace_everywhere(sites.front().value, {}, replacement);
}

void SiteEditor::change_whole(const Site& site) {
  const Ref value = site.value;
  switch (value.type->kind) {
    case Kind::kSigned:
      if (one_in(3) || !editor_.splice(value, site.field) || one_in(2)) editor_.sign(value, editor_.some_liar());
      return;
    case Kind::kSequence:
    case Kind::kPerProcess:
      return editor_.change_list(value, site.field);
    case Kind::kOptional:
      value.type->reset(value.data, 1 - count_of(value));
      if (count_of(value) == 0) return;
      editor_.fill(reflect::Elements(value)[0], site.field);
      return one_in(2) ? edit_one(value, true) : void();
    case Kind::kVariant:
      return editor_.change_alternative(value);
    case Kind::kStruct:
      return one_in(3) ? editor_.splice_keeping_numbers(value, site.field) : editor_.fill(value, site.field);
    default:
      return editor_.change(value, site.field);
  }
}

void SiteEditor::sign_around(const Sites& sites, std::size_t index) {
  while (index != 0) {
    index = sites[index].parent;
    if (sites[index].value.type->kind == Kind::kSigned) editor_.sign(sites[index].value);
  }
}

// Fills `votes` with signatures on one statement, and gives the fields beside them the statement's values.
void SiteEditor::certify(Ref votes, Ref certificate) {
  const Donors heard = editor_.known_values(votes.type->parts[0]);
  if (heard.empty() || votes.type->capacity == 0) return editor_.change_list(votes, {});
  assemble(votes, heard[rng_.below(heard.size())], heard);
  std::vector<Replacement> atoms;
  collect_atoms(reflect::Elements(votes)[0], {}, atoms);
  for (Replacement& atom : atoms) {
    atom.except = votes;
    if (!atom.field.empty()) editor_.replace_everywhere(certificate, {}, atom);
  }
}

// All votes that agree with `example`, by ascending signer, whether or not they are enough.
void SiteEditor::assemble(Ref votes, ConstRef example, const Donors& heard) {
  votes.type->reset(votes.data, 1);
  const Ref own = reflect::Elements(votes)[0];
  reflect::assign_bytes(own, reflect::bytes_of(example));
  const Ref statement = reflect::Fields(own)[0];
  if (one_in(3)) edit_one(statement, false);
  const std::size_t loose = one_in(4) ? rng_.below(statement.type->parts.size() + 1) : SIZE_MAX;
  std::map<ProcessId, Bytes> by_signer;
  for (const ConstRef vote : heard)
    if (const reflect::Fields parts(vote); say_the_same(parts[0], reflect::to_const(statement), loose))
      by_signer.emplace(reflect::as<ProcessId>(parts[1]), reflect::bytes_of(vote));
  for (const ProcessId liar : editor_.liars()) {
    editor_.sign(own, liar);
    if (by_signer.empty() || !one_in(4)) by_signer[liar] = encoding(own);
  }
  const std::size_t repeats = one_in(3) ? scene_.n - std::min<std::size_t>(scene_.n, by_signer.size()) : 0;
  votes.type->reset(votes.data, std::min(by_signer.size() + repeats, votes.type->capacity));
  const reflect::Elements places(votes);
  auto next = by_signer.begin();
  for (std::size_t index = 0; index < places.size(); ++index) {
    reflect::assign_bytes(places[index], next->second);
    if (std::next(next) != by_signer.end()) ++next;
  }
  if (may_pose(*votes.type->parts[0]) && one_in(3)) fill_with_impostors(editor_, votes, scene_.n);
}

// Makes the outermost statements the sender's own.
void SiteEditor::endorse(Ref message) {
  if (message.type->kind == Kind::kSigned) return editor_.sign(message, scene_.self);
  if (message.type->kind == Kind::kStruct) reflect::for_each_part(message, [&](Ref part) { endorse(part); });
}

}  // namespace parley::faults
