#include "checker/scenario/effects.hpp"

#include "checker/scenario/player.hpp"
#include "checker/scenario/values.hpp"

namespace parley::scenario {
namespace {

Term named_effect(std::string_view name, const Term& value) {
  return {Term::Shape::kBraces, "", {value}, {Term::word(name)}};
}

Term send_effect(const Erased::Message& message, reflect::ConstRef to) {
  return {Term::Shape::kBraces, "", {message_term(message.ref()), term_of(to)}, {Term::word("send"), Term::word("to")}};
}

std::string effect_misfit(const Term& effect, const ProtocolTable& table) {
  if (effect.is_wildcard()) return "";
  const Term* to = effect.field("send") == nullptr ? nullptr : effect.field("to");
  if (to != nullptr && !misfit(*to, *reflect::const_ref(ProcessId{}).type).empty() &&
      !misfit(*to, *reflect::const_ref(ProcessSet{}).type).empty())
    return "expected a receiver or a set of them, found " + format_term(*to);
  for (const auto& [name, slot] : {std::pair{"send", value_slot::kMessage},
                                   {"broadcast", value_slot::kMessage},
                                   {"set", value_slot::kTimer},
                                   {"cancel", value_slot::kTimer},
                                   {"persist", value_slot::kRecord},
                                   {"emit", value_slot::kOutput}}) {
    const Term* value = effect.field(name);
    if (value == nullptr || !effect.text.empty() || effect.keys.size() != (to == nullptr ? 1U : 2U)) continue;
    const reflect::Type& type = *table.values[slot].type;
    return slot == value_slot::kMessage && may_have_json_body(type) ? "" : misfit(*value, type);
  }
  return "expected one send, broadcast, set, cancel, persist or emit, as in {emit: _}, found " + format_term(effect);
}

}  // namespace

Term effect_term(const Effect<faults::campaign::Faulty>& effect) {
  using P = faults::campaign::Faulty;
  if (const auto* one = std::get_if<Send<P>>(&effect)) return send_effect(one->message, reflect::const_ref(one->to));
  if (const auto* some = std::get_if<Multicast<P>>(&effect))
    return send_effect(some->message, reflect::const_ref(some->to));
  if (const auto* all = std::get_if<Broadcast<P>>(&effect))
    return named_effect("broadcast", message_term(all->message.ref()));
  if (const auto* set = std::get_if<SetTimer<P>>(&effect)) return named_effect("set", timer_term(set->timer));
  if (const auto* cancel = std::get_if<CancelTimer<P>>(&effect))
    return named_effect("cancel", timer_term(cancel->timer));
  if (const auto* write = std::get_if<Persist<P>>(&effect))
    return named_effect("persist", term_of(write->record.ref()));
  return named_effect("emit", term_of(std::get<Emit<P>>(effect).output.ref()));
}

std::string effects_misfit(const Term& pattern, const ProtocolTable& table) {
  if (pattern.shape != Term::Shape::kList) return "expected a list of effects, or [] for none";
  for (const Term& effect : pattern.items)
    if (std::string why = effect_misfit(effect, table); !why.empty()) return why;
  return "";
}

}  // namespace parley::scenario
