// The messages and states of other programs, which a protocol's values hold as JSON text.
#include <algorithm>
#include <fmt/format.h>

#include "checker/scenario/json_terms.hpp"
#include "checker/scenario/scenario.hpp"
#include "checker/scenario/values.hpp"

namespace parley::scenario {
namespace {

using reflect::Kind;
using reflect::Type;
using Shape = Term::Shape;

bool has_string_field(const Type& type, std::string_view name) {
  if (type.kind != Kind::kStruct) return false;
  const auto index = static_cast<std::size_t>(std::ranges::find(type.names, name) - type.names.begin());
  return index < type.parts.size() && type.parts[index]->kind == Kind::kString;
}

}  // namespace

bool may_have_json_body(const Type& message) {
  return has_string_field(message, "body");
}

bool reports_json_state(const ProtocolTable& table) {
  const Type& state = *table.values[value_slot::kState].type;
  return may_have_json_body(*table.values[value_slot::kMessage].type) && state.kind == Kind::kVariant &&
         has_string_field(*state.parts[0], "state");
}

bool is_json_body(const Term& term, const ProtocolTable& table) {
  return reports_json_state(table) && !term.text.empty() && !term.is_wildcard() && !term.is_exact() &&
         term.signers.empty() && term.text != table.values[value_slot::kMessage].type->name;
}

Term json_message(Term body, ProcessId from, ProcessId to, std::uint32_t nodes) {
  const auto name = [&](ProcessId id) {
    return Term::word(id.value < nodes ? fmt::format("n{}", id.value) : fmt::format("c{}", id.value - nodes + 1));
  };
  body.shape = Shape::kBraces;
  body.keys.insert(body.keys.begin(), Term::word("type"));
  body.items.insert(body.items.begin(), Term{Shape::kString, std::exchange(body.text, "")});
  return {Shape::kBraces,
          "",
          {Term{Shape::kString, json_of(body)}, name(from), name(to)},
          {Term::word("body"), Term::word("src"), Term::word("dest")}};
}

Term state_term(reflect::ConstRef state, const ProtocolTable& table) {
  Term whole = term_of(state);
  const Term* text = reports_json_state(table) ? whole.field("state") : nullptr;
  return text == nullptr ? whole : parse_term(text->text).value_or(whole);
}

Term message_term(reflect::ConstRef message) {
  const auto is_plain = [](const Term& name) {
    return !name.text.empty() && std::ranges::all_of(name.text, is_word_character);
  };
  Term whole = term_of(message);
  const Term* text = may_have_json_body(*message.type) ? whole.field("body") : nullptr;
  const Term body = text == nullptr ? Term{} : parse_term(text->text).value_or(Term{});
  const Term* kind = body.field("type");
  if (kind == nullptr || !is_plain(*kind)) return whole;
  Term named{.shape = Shape::kBraces, .text = kind->text, .sort = Term::Sort::kBody};
  for (std::size_t at = 0; at < body.keys.size(); ++at) {
    if (&body.items[at] == kind) continue;
    named.keys.push_back(is_plain(body.keys[at]) ? Term::word(body.keys[at].text) : body.keys[at]);
    named.items.push_back(body.items[at]);
  }
  return named;
}

}  // namespace parley::scenario
