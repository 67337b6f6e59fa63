#include "python/native/methods.hpp"

#include "python/native/codec.hpp"

namespace parley::native {
namespace {

enum Effect : std::uint8_t { kSend = 5, kBroadcast, kSetTimer, kCancelTimer, kPersist, kEmit };  // as in _wire.py
constexpr std::int64_t kSignsFlag = 1;

bool may_act(PyObject* node) {
  return shares_values() && package.may_act.in(package.reply) == truth(true) &&
         attribute(node, "_parley_schema"_py) == package.schema;
}

Ref act(PyObject* node, Effect effect, std::int64_t number, const Codec& codec, PyObject* value) {
  if (!may_act(node)) return {};
  std::string data;
  Encoder().encode(codec, value, data);
  std::string head(1, static_cast<char>(effect));
  put(head, number);
  put(head, effect == kSetTimer ? number : 0);
  add_item(item_with(head, data));
  return Ref::share(none());
}

Ref send_to(PyObject* node, Arguments given) {
  std::int64_t to = 0;
  if (given.size() != 2 || !read_integer(given[0], to) || to < 0 || to >= integer_in(attribute(node, "n"_py)))
    return {};
  return act(node, kSend, to, *package.message, given[1]);
}

Ref broadcast(PyObject* node, Arguments given) {
  return given.size() == 1 ? act(node, kBroadcast, 0, *package.message, given[0]) : Ref();
}

Ref emit(PyObject* node, Arguments given) {
  return given.size() == 1 ? act(node, kEmit, 0, *package.output, given[0]) : Ref();
}

Ref act_on_timer(PyObject* node, Effect effect, std::int64_t ticks, Arguments timer) {
  if (timer.size() > 1) return {};
  return act(node, effect, ticks, *package.timer, timer.empty() ? Ref::steal(PyTuple_New(0)) : Ref::share(timer[0]));
}

Ref set_timer(PyObject* node, Arguments given) {
  std::int64_t ticks = 0;
  if (given.empty() || !read_integer(given[0], ticks) || ticks < 0) return {};
  return act_on_timer(node, kSetTimer, ticks, given.subspan(1));
}

Ref cancel_timer(PyObject* node, Arguments given) {
  return act_on_timer(node, kCancelTimer, 0, given);
}

Ref sign(PyObject* node, Arguments given) {
  if (given.size() != 1 || !may_act(node) || (integer_in(package.flags.of(package.reply)) & kSignsFlag) != 0 ||
      find(package.statements, type_of(given[0])) == nullptr)
    return {};
  Ref made = new_object(package.signed_class);
  checked(PyObject_GenericSetAttr(made, "body"_py, given[0]));
  checked(PyObject_GenericSetAttr(made, "signer"_py, attribute(node, "id"_py)));
  checked(PyObject_GenericSetAttr(made, "signature"_py, bytes("")));
  return made;
}

}  // namespace

Arguments positional(Arguments given, PyObject* keywords, PyObject* names) {
  if (keywords == nullptr) return given;
  const Py_ssize_t count = PyTuple_Size(keywords);
  if (std::ssize(given) + count > PyTuple_Size(names)) return {};
  for (Py_ssize_t at = 0; at < count; ++at)
    if (PyTuple_GetItem(keywords, at) != PyTuple_GetItem(names, std::ssize(given) + at)) return {};
  return {given.data(), given.size() + static_cast<std::size_t>(count)};
}

Ref call_bound(PyObject* function, PyObject* self, Arguments given, PyObject* keywords) {
  std::vector<PyObject*> all{self};
  const Py_ssize_t count = std::ssize(given) + (keywords != nullptr ? PyTuple_Size(keywords) : 0);
  all.insert(all.end(), given.data(), given.data() + count);
  return Ref::steal(PyObject_Vectorcall(function, all.data(), 1 + given.size(), keywords));
}

Ref parameters_of(PyObject* function) {
  const Ref code = attribute(function, "__code__"_py);
  const Ref names = attribute(code, "co_varnames"_py);
  return tuple_of(integer_in(attribute(code, "co_argcount"_py)) - 1,
                  [&](Py_ssize_t at) { return tuple_item(names, at + 1); });
}

void replace_effects(PyObject* cls) {
  replace_method<&send_to>(cls, "send");
  replace_method<&broadcast>(cls, "broadcast");
  replace_method<&emit>(cls, "emit");
  replace_method<&set_timer>(cls, "set_timer");
  replace_method<&cancel_timer>(cls, "cancel_timer");
  replace_method<&sign>(cls, "sign");
}

}  // namespace parley::native
