#include "protocols/core/rename.hpp"

#include "protocols/core/reflect/access.hpp"

namespace parley::reflect {
namespace {

ProcessId renamed(ProcessId id, const Renaming& target) {
  return id.value < target.size() ? target[id.value] : id;
}

// Moves entry i to target[i], one cycle of the permutation at a time.
void permute(Ref table, const Renaming& target) {
  InlineVector<std::uint32_t, 16> destination(table.type->count(table.data));
  for (std::uint32_t index = 0; index < destination.size(); ++index)
    destination[index] = renamed(ProcessId{index}, target).value;
  for (std::uint32_t index = 0; index < destination.size(); ++index) {
    for (std::uint32_t other = destination[index]; other != index; other = destination[index]) {
      check(other < destination.size() && destination[other] != other, "a renaming must permute a table's processes");
      table.type->swap(table.data, index, other);
      std::swap(destination[index], destination[other]);
    }
  }
}

}  // namespace

// Symbolic signatures follow their signer: a renamed world is one that could have happened.
void rename_processes(Ref value, const Renaming& target) {
  if (value.type->kind == Kind::kProcess) {
    as<ProcessId>(value) = renamed(as<ProcessId>(value), target);
  } else if (value.type->kind == Kind::kProcessSet) {
    ProcessSet set;
    as<ProcessSet>(value).for_each([&](ProcessId id) { set.insert(renamed(id, target)); });
    as<ProcessSet>(value) = std::move(set);
  } else {
    for_each_part(value, [&](Ref part) {
      if (part.type->kind >= Kind::kProcess) rename_processes(part, target);
    });
    if (value.type->kind == Kind::kPerProcess) permute(value, target);
  }
}

}  // namespace parley::reflect
