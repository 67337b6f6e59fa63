#include "python/native/calls.hpp"

#include "python/native/codec.hpp"
#include "python/native/fields.hpp"

namespace parley::native {
namespace {

enum CallKind : std::uint8_t { kStart = 2, kMessage, kTimer };  // as in _wire.py

std::int64_t read_word(Reader& reader) {
  std::int64_t word = 0;
  for (int shift = 0; const char byte : reader.take(4))
    word |= std::int64_t{static_cast<std::uint8_t>(byte)} << std::exchange(shift, shift + 8);
  return word;
}

void read_blobs(Reader& reader, PyObject* list) {
  for (std::int64_t left = reader.number(); left > 0; --left) append(list, bytes(reader.blob()));
}

// Null if a Byzantine process has garbled it.
Ref message_at(std::int64_t slot) try {
  return copy_of(*package.message, value_at(*package.message, slot));
} catch (const Raised&) {
  if (PyErr_ExceptionMatches(package.garbled) == 0) throw;
  PyErr_Clear();
  return {};
}

void deliver(const Layout& role, PyObject* node, PyObject* sender, PyObject* message) {
  const std::optional<Py_ssize_t> index = alternative_of(*package.message, message);
  PyObject* handler = index && !role.handlers.empty() ? role.handlers[static_cast<std::size_t>(*index)] : nullptr;
  handler != nullptr ? call(handler, node, sender, message) : call_method(node, "receive"_py, sender, message);
}

void handle(PyObject* instance, std::uint8_t kind, PyObject* sender, std::int64_t slot, PyObject* fields) {
  const Ref zero = integer(0);
  Ref pure_role = attribute(instance, "only"_py);
  if (pure_role == none()) pure_role = call_method(instance, "role_in"_py, fields, zero);
  const Layout& role = layout_of(pure_role);
  const Ref constants = attribute(instance, "constants"_py);
  const Ref node = build_from_slots(role, constants, fields, zero);
  package.may_act.set(package.reply, truth(true));
  if (kind == kMessage) {
    const Ref message = message_at(slot);
    if (message == nullptr) return;
    deliver(role, node, sender, message);
  } else if (kind == kTimer) {
    call_method(pure_role, "on_timer"_py, node, copy_of(*package.timer, value_at(*package.timer, slot)));
  } else {
    call_method(node, "on_start"_py);
  }
  add_changes(role, node, constants);
}

}  // namespace

Ref run_shared(PyObject* calls, PyObject* request) {
  Reader reader(Ref::share(request), 0);
  const std::uint8_t kind = reader.byte();
  package.is_on.set(package.store, truth(true));
  package.flags.set(package.reply, integer(reader.byte()));
  const Ref number = integer(read_word(reader));
  const std::int64_t config = read_word(reader);
  const std::int64_t input = read_word(reader);
  const Ref fields = tuple_of(read_word(reader), [&](Py_ssize_t) { return integer(read_word(reader)); });
  read_blobs(reader, package.definitions);
  const Ref answers = Ref::steal(PyList_New(0));
  read_blobs(reader, answers);
  package.answers.set(package.reply, answers);
  package.may_act.set(package.reply, truth(false));
  const Ref instance = call_method(calls, "_instance_of"_py, list_item(package.definitions, config));
  if (kind >= kStart && kind <= kTimer) {
    handle(instance, kind, number, input, fields);
  } else {
    call_method(calls, "_ask"_py, instance, integer(kind), number, integer(input), fields);
  }
  if (is_true(attribute(instance, "mutable"_py))) call_method(instance, "require_unchanged"_py);
  return Ref::share(none());
}

}  // namespace parley::native
