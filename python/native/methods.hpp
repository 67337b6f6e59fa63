// Native versions of the package's most frequent methods.
#pragma once

#include <span>

#include "python/native/package.hpp"

namespace parley::native {

using Arguments = std::span<PyObject* const>;

// All arguments of a vectorcall, if its keywords are the next of the tuple `names`, in order. Otherwise none.
Arguments positional(Arguments given, PyObject* keywords, PyObject* names);
Ref call_bound(PyObject* function, PyObject* self, Arguments given, PyObject* keywords);
// A tuple of the names after `self`.
Ref parameters_of(PyObject* function);

// `kQuick` takes the object and the arguments. It returns null to have the pure method run instead.
template <Ref (*kQuick)(PyObject*, Arguments)>
void replace_method(PyObject* cls, const char* name) {
  static PyObject* const key = Ref::steal(PyUnicode_InternFromString(name)).release();
  static PyObject* const pure = attribute(cls, key).release();
  static PyObject* const names = parameters_of(pure).release();
  const auto method = [](PyObject* self, PyObject* const* first, Py_ssize_t count, PyObject* keywords) {
    const Arguments given(first, static_cast<std::size_t>(count));
    const auto quickly = [&] {
      const Arguments all = positional(given, keywords, names);
      return keywords == nullptr || !all.empty() ? kQuick(self, all) : Ref();
    };
    return for_python([&] { return or_else(quickly, [&] { return call_bound(pure, self, given, keywords); }); });
  };
  static PyMethodDef definition{name, reinterpret_cast<void*>(+method), METH_FASTCALL | METH_KEYWORDS, nullptr};
  assign(cls, key, Ref::steal(PyDescr_NewMethod(cls, &definition)));
}

// Of the class Node. Methods that call handlers stay pure, since a deep recursion through native code would crash.
void replace_effects(PyObject* cls);

}  // namespace parley::native
