// Native versions of the package's most frequent methods.
#pragma once

#include <span>

#include "python/native/package.hpp"

namespace parley::native {

using Arguments = std::span<PyObject* const>;

// `kQuick` takes the object and the positional arguments. It returns null to have the pure method run instead.
template <Ref (*kQuick)(PyObject*, Arguments)>
void replace_method(PyObject* cls, const char* name) {
  static PyObject* const key = Ref::steal(PyUnicode_InternFromString(name)).release();
  static PyObject* const pure = attribute(cls, key).release();
  const auto method = [](PyObject* self, PyObject* const* given, Py_ssize_t count, PyObject* keywords) {
    const auto size = static_cast<std::size_t>(count);
    const auto quickly = [&] { return keywords == nullptr ? kQuick(self, {given, size}) : Ref(); };
    const auto purely = [&] {
      return Ref::steal(PyObject_Vectorcall(call_method(pure, "__get__"_py, self), given, size, keywords));
    };
    return for_python([&] { return or_else(quickly, purely); });
  };
  static PyMethodDef definition{name, reinterpret_cast<void*>(+method), METH_FASTCALL | METH_KEYWORDS, nullptr};
  assign(cls, key, Ref::steal(PyDescr_NewMethod(cls, &definition)));
}

// Of the class Node. Methods that call handlers stay pure, since a deep recursion through native code would crash.
void replace_effects(PyObject* cls);

}  // namespace parley::native
