// The functions that _native.py puts in the place of pure ones.
#include "python/native/calls.hpp"
#include "python/native/codec.hpp"
#include "python/native/fields.hpp"
#include "python/native/methods.hpp"
#include "python/native/namespaces.hpp"
#include "python/native/records.hpp"
#include "python/native/serve.hpp"
#include "python/native/text.hpp"

namespace parley::native {
namespace {

void find_members() {
  PyObject* store = type_of(package.store);
  package.is_on = {store, "is_on"};
  package.defined = {store, "defined"};
  package.computed = {store, "computed"};
  package.conversions = {store, "conversions"};
  package.global_objects = {store, "global_objects"};
  package.parameter_parts = {store, "parameter_parts"};
  package.computed_parts = {store, "computed_parts"};
  PyObject* reply = type_of(package.reply);
  package.items = {reply, "items"};
  package.flags = {reply, "flags"};
  package.answers = {reply, "answers"};
  package.may_act = {reply, "may_act"};
  package.is_open = {reply, "is_open"};
  package.settled = {reply, "settled"};
  package.refusal = {reply, "refusal"};
  package.ticks = {reply, "ticks"};
  package.data = {package.stateful_class, "_parley_data"};
  package.first = {package.stateful_class, "_parley_first"};
  package.read = {package.stateful_class, "_parley_read"};
  package.values = {package.stateful_class, "_parley_values"};
}

// Takes an object with the first members of Package, and the classes whose methods are replaced.
Ref bind_package(PyObject* given) {
  const auto kept = [](PyObject* owner, PyObject* name) { return attribute(owner, name).release(); };
  package.store = kept(given, "store"_py);
  package.reply = kept(given, "reply"_py);
  package.schema = kept(given, "schema"_py);
  package.shape_of = kept(given, "shape_of"_py);
  package.stop = kept(given, "stop"_py);
  package.garbled = kept(given, "garbled"_py);
  package.signed_class = kept(given, "signed_class"_py);
  package.stateful_class = kept(given, "stateful_class"_py);
  package.text_layouts = kept(given, "text_layouts"_py);
  package.pure_layout = kept(given, "pure_layout"_py);
  package.pure_encoded = kept(given, "pure_encoded"_py);
  package.pure_text = kept(given, "pure_text"_py);
  package.ran = kept(given, "ran"_py);
  package.comparisons = kept(given, "comparisons"_py);
  package.require_unchanged_results = kept(given, "require_unchanged_results"_py);
  package.pure_receive = kept(given, "pure_receive"_py);
  package.definitions = kept(package.store, "definitions"_py);
  package.frozen = &table_in(kept(package.store, "frozen"_py));
  package.claims = kept(package.store, "claims"_py);
  find_members();
  package.statements = kept(attribute(package.schema, "types"_py), "statements"_py);
  package.message = &codec_of(attribute(package.schema, "message"_py));
  package.timer = &codec_of(attribute(package.schema, "timer"_py));
  package.output = &codec_of(attribute(package.schema, "output"_py));
  replace_effects(attribute(given, "node_class"_py));
  replace_certificate_methods(attribute(given, "certificate_class"_py), kept(given, "known_signers"_py));
  return Ref::share(none());
}

Ref encoded(PyObject* codec, PyObject* value) {
  const auto quick = [&] {
    if (!shares_values()) return Ref();
    std::string data;
    Encoder().encode(codec_of(codec), value, data);
    return bytes(data);
  };
  return or_else(quick, [&] { return call(package.pure_encoded, codec, value); });
}

template <auto kWork, std::size_t... kIndex>
PyObject* called(PyObject*, [[maybe_unused]] PyObject* const* given, Py_ssize_t count) {
  return for_python([&] {
    if (count != Py_ssize_t{sizeof...(kIndex)}) raise(PyExc_TypeError, "wrong number of arguments");
    return kWork(given[kIndex]...);
  });
}

PyMethodDef exported(const char* name, PyObject* (*function)(PyObject*, PyObject* const*, Py_ssize_t)) {
  return {name, reinterpret_cast<void*>(function), METH_FASTCALL, nullptr};
}

PyObject* new_module() {
  static PyMethodDef functions[] = {exported("bind", &called<&bind_package, 0>),
                                    exported("new_table", &called<&new_table, 0>),
                                    exported("replace_init", &called<&replace_init, 0, 1>),
                                    exported("encoded", &called<&encoded, 0, 1>),
                                    exported("descriptor", &called<&new_descriptor, 0>),
                                    exported("build", &called<&build, 0, 1, 2, 3>),
                                    exported("changes", &called<&changes, 0, 1, 2>),
                                    exported("run_shared", &called<&run_shared, 0, 1>),
                                    exported("digested_text", &called<&digested_text, 0>),
                                    exported("watch_namespaces", &called<&watch_namespaces, 0>),
                                    exported("are_namespaces_untouched", &called<&are_namespaces_untouched>),
                                    exported("open_mailboxes", &called<&open_mailboxes, 0>),
                                    exported("relay", &called<&relay, 0, 1>),
                                    exported("answer", &called<&answer, 0, 1>),
                                    {}};
  static PyModuleDef definition{};
  definition.ob_base.ob_refcnt = 1;
  definition.m_name = "parley_native";
  definition.m_size = -1;
  definition.m_methods = functions;
  return PyModule_Create2(&definition, PYTHON_ABI_VERSION);
}

}  // namespace
}  // namespace parley::native

// NOLINTNEXTLINE(readability-identifier-naming): Python looks for this name
extern "C" [[gnu::visibility("default")]] PyObject* PyInit_parley_native() {
  return parley::native::new_module();
}
