#include "checker/scenario/values.hpp"

#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/scenario/typed.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/reflect/access.hpp"
#include "protocols/core/reflect/numbers.hpp"

namespace parley::scenario {
namespace {

using reflect::Kind;
using reflect::Type;
using Shape = Term::Shape;

const Type& process_type() {
  return *reflect::const_ref(ProcessId{}).type;
}

bool is_hex(const Type& type) {
  return type.kind == Kind::kBytes || (type.kind == Kind::kArray && type.parts[0]->name == "unsigned char");
}

std::optional<Bytes> hex_in(const Term& term) {
  if (term.shape != Shape::kWord) return std::nullopt;
  return term.text == "empty" ? Bytes{} : world::from_hex(term.text.substr(term.text.starts_with("0x") ? 2 : 0));
}

// Whether the term gives all the bytes in one word.
bool is_hex(const Term& term, const Type& type) {
  return type.kind == Kind::kBytes || ((is_hex(type) || reflect::is_byte_table(type)) && term.shape == Shape::kWord);
}

// Whether explanations may print the value otherwise than term_of() does.
bool is_abbreviated(const Type& type) {
  return type.kind == Kind::kString || type.kind == Kind::kBytes || type.kind == Kind::kArray ||
         reflect::is_byte_table(type);
}

// Only the spelling that term_of() gives, as patterns are compared by their text.
std::optional<std::uint64_t> scalar_in(const Term& term, const Type& type) {
  std::string_view digits = term.text;
  if (digits.starts_with('p') || digits.starts_with('-')) digits.remove_prefix(1);
  std::uint64_t value = term.text == "true" ? 1 : 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (term.text.starts_with('-')) value = -value;
  if (type.kind == Kind::kInteger) value = parse_number(term.text, type).value_or(value);
  if (const auto name = std::ranges::find(type.names, term.text); type.kind == Kind::kEnum && name != type.names.end())
    value = type.values[static_cast<std::size_t>(name - type.names.begin())];
  std::uint64_t storage = 0;
  reflect::store({&type, &storage}, value);
  return term.is_word(term_of({&type, &storage}).text) ? std::optional(value) : std::nullopt;
}

std::size_t field_index(const Type& type, const Term& key) {
  return static_cast<std::size_t>(std::ranges::find(type.names, key.text) - type.names.begin());
}

Term without_signer(Term term) {
  if (!term.signers.empty()) term.signers.pop_back();
  return term;
}

// Also if it is signed; empty for other types.
std::string_view struct_name(const Type& type) {
  if (type.kind == Kind::kSigned) return struct_name(*type.parts[0]);
  return type.kind == Kind::kStruct ? type.name : "";
}

// Names lack template arguments and namespaces, so namesakes are numbered: Vote_1, Vote_2. Empty if there are none.
std::string numbered_name(const Type& variant, std::size_t index) {
  const std::string_view name = struct_name(*variant.parts[index]);
  const auto is_namesake = [&](const Type* part) { return struct_name(*part) == name; };
  if (name.empty() || std::ranges::count_if(variant.parts, is_namesake) == 1) return {};
  return fmt::format("{}_{}", name, std::ranges::count_if(variant.parts.first(index + 1), is_namesake));
}

// Takes the number off the term's name if it is that of this alternative.
Term as_alternative(Term term, const Type& variant, std::size_t index) {
  if (!term.text.empty() && term.text == numbered_name(variant, index)) term.text = struct_name(*variant.parts[index]);
  return term;
}

// What a value of the type looks like; several for a variant or an enumeration.
std::vector<std::string> forms_of(const Type& type) {
  std::vector<std::string> forms;
  switch (type.kind) {
    case Kind::kBool:
      return {"true or false"};
    case Kind::kInteger:
      if (&type == &reflect::float_type()) return {"a number in its shortest form, such as 1 or 0.5"};
      if (is_unbounded(type)) return {type.is_signed ? "a whole number" : "a whole number from 0"};
      return {fmt::format("a whole number up to {}", reflect::max_of(type))};
    case Kind::kProcess:
      return {"a process, such as p0"};
    case Kind::kString:
      return {"a string"};
    case Kind::kStruct:
      return {std::string(type.name)};
    case Kind::kSigned:
      return forms_of(*type.parts[0]);
    case Kind::kProcessSet:
    case Kind::kOrdered:
      return {type.parts.size() == 2 ? "a map, as in {key: value}" : "a set in braces"};
    case Kind::kEnum:
      for (const std::string_view name : type.names)
        if (!name.empty()) forms.emplace_back(name);
      return forms;
    case Kind::kVariant:
      for (std::size_t index = 0; index < type.parts.size(); ++index) {
        std::ranges::move(forms_of(*type.parts[index]), std::back_inserter(forms));
        if (std::string name = numbered_name(type, index); !name.empty()) forms.back() = std::move(name);
      }
      return forms;
    default:
      return {(is_hex(type) ? "bytes, as in 0x01ff" : "a list in brackets") +
              (type.capacity == SIZE_MAX
                   ? ""
                   : fmt::format(", of length {}{}", type.kind == Kind::kArray ? "" : "at most ", type.capacity))};
  }
}

std::string wrong_form(const Term& term, const Type& type) {
  const std::vector<std::string> forms = forms_of(type);
  return fmt::format("expected {}{}, found {:.60}", forms.size() > 1 ? "one of " : "", fmt::join(forms, ", "),
                     format_term(term));
}

bool has_form(const Term& term, const Type& type) {
  const auto has_room = [&](std::size_t size) {
    if (type.kind == Kind::kPair) return size == type.parts.size();
    return type.kind == Kind::kArray ? size == type.capacity : size <= type.capacity;
  };
  if (type.kind <= Kind::kProcess) return scalar_in(term, type).has_value();
  if (type.kind == Kind::kString) return term.shape <= Shape::kString;
  if (is_hex(term, type)) {
    const std::optional<Bytes> bytes = hex_in(term);
    return term.shape == Shape::kWord && bytes && has_room(bytes->size());
  }
  const bool has_keys = term.keys.size() == term.items.size();
  const bool is_unnamed = term.shape == Shape::kBraces && (term.text.empty() || term.is_exact());
  if (type.kind == Kind::kStruct) return has_keys && (is_unnamed || term.text == type.name);
  if (type.kind == Kind::kOrdered || type.kind == Kind::kProcessSet)
    return is_unnamed && (type.parts.size() == 2 ? has_keys : term.keys.empty());
  return term.shape == Shape::kList && has_room(term.items.size());
}

// Whether only an ordinary pattern could match. What is built may leave out a payload.
bool is_of_other_sort(const Term& term, const Type& type, bool is_built) {
  using enum Term::Sort;
  if (type.kind == Kind::kString) return term.sort == kLeaf && term.is_none();
  if (type.kind != Kind::kStruct) return false;
  return term.sort == kSet || (!is_built && term.sort != kUnknown && term.items.empty() && !type.parts.empty());
}

// What an optional holds; nothing if it is empty.
std::optional<Term> content_of(Term term) {
  if (term.is_word("none") && term.optionals == 0) return std::nullopt;
  if (term.optionals > 0) --term.optionals;
  return term;
}

// Null unless the type is a struct of one field, or an optional one.
const Type* wrapper_in(const Type& type) {
  if (type.kind == Kind::kOptional) return wrapper_in(*type.parts[0]);
  return type.kind == Kind::kStruct && type.parts.size() == 1 ? &type : nullptr;
}

// Puts back the wrapper that an explanation has left out.
Term rewrapped(const Term& item, const Type& type) {
  const Type* wrapper = wrapper_in(type);
  if (wrapper == nullptr || misfit(item, type, false).empty()) return item;
  const Term whole{Shape::kBraces, "", {item}, {Term::word(wrapper->names[0])}};
  return misfit(whole, type, false).empty() ? whole : item;
}

std::string item_misfit(const Term& term, std::size_t at, const Type& type, bool is_built) {
  constexpr std::uint64_t kMostMembers = 1 << 21;  // a set takes a bit for each lower id
  const Term& item = term.items[at];
  if (type.kind == Kind::kProcessSet)
    return scalar_in(item, process_type()).value_or(kMostMembers) < kMostMembers ? ""
                                                                                 : wrong_form(item, process_type());
  if (type.kind != Kind::kStruct) {
    const std::string why = term.keys.empty() ? "" : misfit(term.keys[at], *type.parts[0], is_built);
    const Type& part = type.kind == Kind::kPair ? *type.parts[at] : *type.parts.back();
    return why.empty() ? misfit(rewrapped(item, part), part, is_built) : why;
  }
  const std::size_t index = field_index(type, term.keys[at]);
  if (index >= type.parts.size())
    return fmt::format("{} has no field {}; it has {}{}", type.name, format_term(term.keys[at]),
                       fmt::join(type.names, ", "), type.names.empty() ? "none" : "");
  if (term.field(type.names[index]) != &item) return fmt::format("the field {} is given twice", type.names[index]);
  const std::string why = misfit(rewrapped(item, *type.parts[index]), *type.parts[index], is_built);
  return why.empty() ? why : fmt::format("in {}: {}", type.names[index], why);
}

std::string variant_misfit(const Term& term, const Type& type, bool is_built) {
  if (term.sort == Term::Sort::kRecord && type.parts.size() > 1 && !is_built)
    return wrong_form(term, type) + ", a record without a tag";
  std::string nearest;
  for (std::size_t index = 0; index < type.parts.size(); ++index) {
    const Term plain = as_alternative(term, type, index);
    std::string why = misfit(plain, *type.parts[index], is_built);
    if (why.empty()) return why;
    if (std::ranges::count(forms_of(*type.parts[index]), plain.text) > 0) nearest = std::move(why);
  }
  return nearest.empty() ? wrong_form(term, type) : nearest;
}

void build_bytes(const Bytes& bytes, reflect::Ref value) {
  std::vector<std::uint8_t> numbers;
  for (const std::byte byte : bytes) numbers.push_back(static_cast<std::uint8_t>(byte));
  if (value.type->kind == Kind::kBytes) return reflect::as<std::vector<std::uint8_t>>(value).swap(numbers);
  if (value.type->kind == Kind::kPerProcess) value.type->reset(value.data, numbers.size());
  for (std::size_t at = 0; at < numbers.size(); ++at) reflect::store(reflect::Elements(value)[at], numbers[at]);
}

void build_items(const Term& term, reflect::Ref value, Quote quote) {
  const Type& type = *value.type;
  const auto build = [&](const Term& item, reflect::Ref part) {
    build_value(rewrapped(item, *part.type), part, quote);
  };
  if (type.kind == Kind::kProcessSet) reflect::as<ProcessSet>(value) = {};
  if (type.kind == Kind::kOrdered) type.reset(value.data, 0);
  if (type.kind == Kind::kSequence || type.kind == Kind::kPerProcess) type.reset(value.data, term.items.size());
  for (std::size_t at = 0; at < term.items.size(); ++at) {
    const Term& item = term.items[at];
    if (type.kind == Kind::kProcessSet) {
      reflect::as<ProcessSet>(value).insert({static_cast<std::uint32_t>(scalar_in(item, process_type()).value_or(0))});
    } else if (type.kind == Kind::kOrdered) {
      type.insert(value.data, [&](void* key, void* mapped) {
        build(mapped == nullptr ? item : term.keys[at], {type.parts[0], key});
        if (mapped != nullptr) build(item, {type.parts[1], mapped});
      });
    } else if (type.elements != nullptr) {
      build(item, reflect::Elements(value)[at]);
    } else {
      build(item, reflect::Fields(value)[term.keys.empty() ? at : field_index(type, term.keys[at])]);
    }
  }
}

Term hex_term(reflect::ConstRef value) {
  std::vector<std::uint8_t> bytes;
  if (value.type->kind == Kind::kBytes) bytes = reflect::as<std::vector<std::uint8_t>>(value);
  reflect::for_each_part(value, [&](reflect::ConstRef byte) { bytes.push_back(reflect::as<std::uint8_t>(byte)); });
  return Term::word(fmt::format("0x{:02x}", fmt::join(bytes, "")));
}

Term full_term(reflect::ConstRef value) {
  const Type& type = *value.type;
  if (type.kind <= Kind::kProcess) {
    const std::string text = reflect::text_of(value);
    return Term::word(text == "?" ? std::to_string(reflect::load(value)) : text);
  }
  if (type.kind == Kind::kString) return {Shape::kString, reflect::as<std::string>(value)};
  if (is_hex(type)) return hex_term(value);
  Term term{Shape::kBraces};
  if (type.kind == Kind::kProcessSet)
    reflect::as<ProcessSet>(value).for_each([&](ProcessId id) { term.items.push_back(Term::word(to_text(id))); });
  const bool is_map = type.kind == Kind::kOrdered && type.parts.size() == 2;
  if (type.kind == Kind::kOrdered || type.kind == Kind::kProcessSet)
    term.sort = is_map ? Term::Sort::kMap : Term::Sort::kSet;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    Term& item = (is_map && term.keys.size() == term.items.size() ? term.keys : term.items).emplace_back(term_of(part));
    item.is_wrapper = type.kind != Kind::kVariant && type.kind < Kind::kSigned && wrapper_in(*part.type) != nullptr &&
                      item.items.size() == 1;
    if (type.kind == Kind::kOptional) ++item.optionals;
    if (type.kind == Kind::kVariant && type.parts.size() > 1 && !struct_name(*part.type).empty())
      item.sort = Term::Sort::kAlternative;
  });
  if (type.kind == Kind::kSigned)
    term.items[0].signers.push_back(reflect::as<ProcessId>(reflect::Fields(value)[1]).value);
  if (std::string name = type.kind == Kind::kVariant ? numbered_name(type, type.count(value.data)) : ""; !name.empty())
    term.items[0].alias = std::exchange(term.items[0].text, std::move(name));
  if (type.kind == Kind::kOptional || type.kind == Kind::kVariant || type.kind >= Kind::kSigned)
    return term.items.empty() ? Term::word("none") : std::move(term.items[0]);
  if (type.kind == Kind::kStruct) {
    term.text = type.name;
    for (const std::string_view name : type.names) term.keys.push_back(Term::word(name));
  }
  if (type.elements != nullptr || type.kind == Kind::kPair) term.shape = Shape::kList;
  return term;
}

}  // namespace

Term term_of(reflect::ConstRef value) {
  Term term = full_term(value);
  if (!is_abbreviated(*value.type)) return term;
  const std::string text = reflect::text_of(value);
  if (is_hex(*value.type) || (!text.starts_with('"') && !text.starts_with('[')))
    term.printed = text.substr(0, text.find(" ("));
  return term;
}

std::string misfit(const Term& term, const Type& type, bool is_built) {
  if (term.is_wildcard() && term.signers.empty()) return "";
  if (term.shape == Shape::kTyped) return misfit(lowered(term), type, is_built);
  if (type.kind == Kind::kOptional) {
    const std::optional<Term> content = content_of(term);
    return content ? misfit(*content, *type.parts[0], is_built) : "";
  }
  if (type.kind == Kind::kVariant) return variant_misfit(term, type, is_built);
  if (type.kind == Kind::kSigned) {
    if (is_built && term.signers.empty())
      return fmt::format("expected a signer, as in {:.60} signed by p0", format_term(term));
    return misfit(without_signer(term), *type.parts[0], is_built);
  }
  if (term.shape == Shape::kWord && term.text.starts_with('#') && is_abbreviated(type))
    return is_built ? term.text + " only abbreviates a value; to send it, write it in full" : "";
  if (!has_form(term, type)) return wrong_form(term, type);
  if (is_of_other_sort(term, type, is_built))
    return wrong_form(term, type) + (type.parts.empty() ? "" : ", which has none of its fields");
  if (!term.signers.empty()) return fmt::format("{} is not signed here", type.name);
  for (std::size_t at = 0; at < term.items.size(); ++at)
    if (std::string why = item_misfit(term, at, type, is_built); !why.empty()) return why;
  return "";
}

void build_value(const Term& term, reflect::Ref value, Quote quote) {
  const Type& type = *value.type;
  if (term.is_wildcard() && term.signers.empty()) return;
  if (term.shape == Shape::kTyped) return build_value(lowered(term), value, quote);
  if (type.kind <= Kind::kProcess) return reflect::store(value, scalar_in(term, type).value_or(0));
  if (is_hex(term, type)) return build_bytes(hex_in(term).value_or(Bytes{}), value);
  if (type.kind == Kind::kString) {
    reflect::as<std::string>(value) = term.text;
  } else if (type.kind == Kind::kOptional) {
    const std::optional<Term> content = content_of(term);
    type.reset(value.data, content ? 1 : 0);
    reflect::for_each_part(value, [&](reflect::Ref part) { build_value(*content, part, quote); });
  } else if (type.kind == Kind::kVariant) {
    std::size_t index = 0;
    while (!misfit(as_alternative(term, type, index), *type.parts[index], true).empty()) ++index;
    type.reset(value.data, index);
    build_value(as_alternative(term, type, index), reflect::active_alternative(value), quote);
  } else if (type.kind != Kind::kSigned) {
    build_items(term, value, quote);
  } else if (!quote(term, value)) {
    build_value(without_signer(term), reflect::Fields(value)[0], quote);
    reflect::store(reflect::Fields(value)[1], term.signers.back());
  }
}

}  // namespace parley::scenario
