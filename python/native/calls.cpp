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

// Of _roles.py. Most calls have the config of the one before.
struct Instance {
  PyObject* config = nullptr;
  PyObject* pure = nullptr;
  PyObject* constants = nullptr;  // which `pure` keeps alive
  const Layout* only = nullptr;
  bool has_mutable = false;
};

const Instance& instance_of(PyObject* calls, Ref config) {
  static Instance last;
  if (last.config == config) return last;
  Ref pure = call_method(calls, "_instance_of"_py, config);
  const Ref only = attribute(pure, "only"_py);
  Instance next{nullptr, nullptr, attribute(pure, "constants"_py), only != none() ? &layout_of(only) : nullptr,
                is_true(attribute(pure, "mutable"_py))};
  next.config = config.release();
  next.pure = pure.release();
  const Instance old = std::exchange(last, next);
  Py_DecRef(old.config);
  Py_DecRef(old.pure);
  return last;
}

void handle(const Instance& instance, std::uint8_t kind, PyObject* sender, std::int64_t slot, PyObject* fields) {
  const Ref zero = integer(0);
  const Layout& role =
      instance.only != nullptr ? *instance.only : layout_of(call_method(instance.pure, "role_in"_py, fields, zero));
  PyObject* constants = instance.constants;
  const Ref node = build_from_slots(role, constants, fields, zero);
  package.may_act.set(package.reply, truth(true));
  if (kind == kMessage) {
    const Ref message = message_at(slot);
    if (message == nullptr) return;
    deliver(role, node, sender, message);
  } else if (kind == kTimer) {
    call_method(role.pure, "on_timer"_py, node, copy_of(*package.timer, value_at(*package.timer, slot)));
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
  const Instance& instance = instance_of(calls, list_item(package.definitions, config));
  if (kind >= kStart && kind <= kTimer) {
    handle(instance, kind, number, input, fields);
  } else {
    call_method(calls, "_ask"_py, instance.pure, integer(kind), number, integer(input), fields);
  }
  if (instance.has_mutable) call_method(instance.pure, "require_unchanged"_py);
  return Ref::share(none());
}

}  // namespace parley::native
