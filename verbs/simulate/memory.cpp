#include "verbs/simulate/memory.hpp"

namespace parley::verbs {
namespace {

// How many process sets a value holds if each list has one element. The depth ends types that contain themselves.
std::uint64_t process_sets_in(const reflect::Type& type, int depth = 0) {
  using reflect::Kind;
  if (depth > 8 || type.kind == Kind::kPerProcess || type.kind == Kind::kSigned) return 0;
  std::uint64_t sets = type.kind == Kind::kProcessSet ? 1 : 0;
  for (const reflect::Type* part : type.parts) {
    const std::uint64_t within = process_sets_in(*part, depth + 1);
    sets = type.kind == Kind::kVariant ? std::max(sets, within) : sets + within;
  }
  return sets;
}

}  // namespace

std::uint64_t process_bytes(const ErasedConfig& config) {
  constexpr std::uint64_t kBookkeeping = 36;        // the fault wrapper, the up flag, the count of payloads sent
  constexpr std::uint64_t kTimerBookkeeping = 104;  // sim::Timers without its two inline timers
  const ProtocolTable& table = config.table();
  const auto type = [&](std::size_t slot) -> const reflect::Type& { return *table.values[slot].type; };
  std::uint64_t bytes = kBookkeeping + type(value_slot::kState).size + type(value_slot::kDurable).size;
  if (table.facts.has_timers) bytes += kTimerBookkeeping + 2 * type(value_slot::kTimer).size;
  if (table.state_bytes != nullptr) return bytes + table.state_bytes(config.value.get());
  return bytes + process_sets_in(type(value_slot::kState)) * (process_count(config) / 8);
}

}  // namespace parley::verbs
