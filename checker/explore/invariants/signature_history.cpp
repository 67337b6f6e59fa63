#include "checker/explore/invariants/signature_history.hpp"

#include "protocols/core/rename.hpp"

namespace parley::explore {

PropertySet SignatureHistory::add(ProcessId self, reflect::ConstRef message, Log& log) {
  rules_.for_each(self, message, [&](const world::SentSignature& sent) {
    if (!log) log.emplace();
    if (!values_.contains(sent.content)) values_[sent.content] = {sent.value.type, reflect::bytes_of(sent.value)};
  });
  return log ? rules_.add(self, message, *log) : PropertySet{};
}

SignatureHistory::Log SignatureHistory::renamed(const Log& log, const Renaming& renaming, ProcessId target) {
  Log made;
  if (!log) return made;
  for (const auto& entry : *log) {
    const auto& known = values_.at(entry.second);
    known.first->with_temporary([&](void* data) {
      const reflect::Ref value{known.first, data};
      reflect::assign_bytes(value, known.second);
      reflect::rename_processes(value, renaming);
      add(target, reflect::to_const(value), made);
    });
  }
  return made;
}

}  // namespace parley::explore
