#include "explain/code/breaking_fields.hpp"

#include "explain/code/state_fields.hpp"
#include "net/world/invariant_watch.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

struct FieldValue {
  const reflect::Type* type = nullptr;
  Bytes bytes;
  const reflect::Type* role = nullptr;  // of a variant at the top
};
using FieldValues = std::map<std::string, FieldValue>;

FieldValues field_values(reflect::Ref state) {
  FieldValues values;
  for_each_field(state, "", [&](const std::string& path, reflect::Ref value) {
    const bool is_role = value.type->kind == reflect::Kind::kVariant && path.find('.') == std::string::npos;
    values[path] = {value.type, reflect::bytes_of(reflect::to_const(value)),
                    is_role ? reflect::active_alternative(value).type : nullptr};
  });
  return values;
}

// Returns the text of the field's new value.
std::string set_field(reflect::Ref state, const std::string& wanted, const Bytes& bytes) {
  std::string text;
  for_each_field(state, "", [&](const std::string& path, reflect::Ref value) {
    if (path != wanted) return;
    reflect::assign_bytes(value, bytes);
    text = reflect::text_of(reflect::to_const(value));
  });
  return text;
}

// Adds the fields for which `holds` becomes true if they are as `before`.
void undo_each_change(reflect::Ref before, reflect::Ref state, FunctionRef<bool()> holds, BlockingField field,
                      std::vector<BlockingField>& found) {
  const FieldValues earlier = field_values(before);
  for (const auto& [path, value] : field_values(state)) {
    const auto old = earlier.find(path);
    if (old == earlier.end() || old->second.type != value.type || old->second.bytes == value.bytes) continue;
    if (value.role != nullptr && value.role == old->second.role) continue;  // that would show the whole state
    field.path = path;
    field.before = set_field(state, path, old->second.bytes);
    const bool is_mended = holds();
    field.after = set_field(state, path, value.bytes);
    if (!is_mended) continue;
    std::erase_if(found, [&](const BlockingField& outer) {
      return field.path.starts_with(outer.path + '.') || field.path.starts_with(outer.path + '[');
    });
    found.push_back(field);
  }
}

}  // namespace

std::vector<BlockingField> find_breaking_fields(const Script& script, PropertySet wanted) {
  std::vector<BlockingField> found;
  auto run = std::make_unique<ScriptWorld>(script.config, script.correct);
  std::uint32_t step = 0;
  const auto work = [&] {
    for (world::InvariantWatch<Scripted> watch(script.config, wanted); step < script.events.size() && !watch.is_idle();
         ++step) {
      const ScriptEvent& event = script.events[step];
      world::LocalState<Scripted> before = run->local(event.process);
      Choices choices = Choices::lenient(event.choices);
      watch.apply(*run, event, choices);
      if (watch.broken().empty()) continue;
      const auto holds = [&] {
        world::InvariantWatch<Scripted> again(script.config, watch.broken());
        again.before(before);
        again.inspect(event.process, run->locals(), run->correct());
        return again.broken() != watch.broken();
      };
      // A rule on signatures is about messages, and holds in any state.
      if (before.up && !holds())
        undo_each_change(before.state.honest.ref(), run->state_to_alter(event.process).honest.ref(), holds,
                         {step, event.process.value}, found);
      return;
    }
  };
  // An invariant may fail on a state that no run reaches.
  if (const std::optional<Failure> failure = contain(work, step, kHangSeconds / 8)) discard(run, *failure);
  return found;
}

}  // namespace parley::explain
