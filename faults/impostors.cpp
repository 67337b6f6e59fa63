#include "faults/impostors.hpp"

#include <map>

#include "faults/value_parts.hpp"

namespace parley::faults {

bool may_pose(const reflect::Type& signed_type) {
  using reflect::Kind;
  if (signed_type.kind != Kind::kSigned) return false;
  const reflect::Type& statement = *signed_type.parts[0];
  return statement.kind == Kind::kStruct && !statement.names.empty() && statement.names.back() == "posing_as" &&
         statement.parts.back()->kind == Kind::kOptional && statement.parts.back()->parts[0]->kind == Kind::kProcess;
}

void fill_with_impostors(ValueEditor& editor, reflect::Ref votes, std::uint32_t servers) {
  std::map<ProcessId, Bytes> by_name;
  reflect::for_each_part(votes, [&](reflect::Ref vote) {
    by_name.emplace(reflect::as<ProcessId>(reflect::Fields(vote)[1]), encoding(vote));
  });
  const reflect::Ref last = reflect::Elements(votes)[count_of(votes) - 1];
  editor.sign(last, editor.some_liar());
  for (ProcessId name; name.value < servers; ++name.value)
    if (pose_as(editor, last, name)) by_name.emplace(name, encoding(last));
  votes.type->reset(votes.data, std::min(by_name.size(), votes.type->capacity));
  auto next = by_name.begin();
  reflect::for_each_part(votes, [&](reflect::Ref vote) { reflect::assign_bytes(vote, next++->second); });
}

bool pose_as(ValueEditor& editor, reflect::Ref message, ProcessId name) {
  using reflect::Kind;
  if (const Kind kind = message.type->kind;
      kind == Kind::kStruct || kind == Kind::kVariant || kind == Kind::kOptional) {
    bool has_posed = false;
    reflect::for_each_part(message, [&](reflect::Ref part) { has_posed |= pose_as(editor, part, name); });
    return has_posed;
  }
  if (!may_pose(*message.type) || !editor.is_ours(message)) return false;
  const reflect::Fields parts(message);
  const reflect::Fields statement(parts[0]);
  const reflect::Ref claim = statement[statement.size() - 1];
  claim.type->reset(claim.data, 1);
  reflect::as<ProcessId>(reflect::Elements(claim)[0]) = name;
  editor.sign(message);
  return true;
}

}  // namespace parley::faults
