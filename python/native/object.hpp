// Python's objects with owners, and its errors as an exception.
#pragma once

#include <array>
#include <cstdint>
#include <new>
#include <string_view>
#include <utility>

#include "python/native/stable_abi.hpp"

namespace parley::native {

// Python's error indicator is set.
struct Raised {};

template <class Number>
Number checked(Number result) {
  if (result < 0) throw Raised{};
  return result;
}

class Ref {
 public:
  Ref() = default;
  // Takes the result of a function that returns a new reference, or null at an error.
  static Ref steal(PyObject* object) {
    if (object == nullptr) throw Raised{};
    Ref made;
    made.object_ = object;
    return made;
  }
  static Ref share(PyObject* object) {
    Py_IncRef(object);
    return steal(object);
  }
  Ref(Ref&& other) noexcept : object_(other.release()) {}
  Ref& operator=(Ref&& other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }
  ~Ref() {
    if (object_ != nullptr) Py_DecRef(object_);
  }

  operator PyObject*() const { return object_; }  // NOLINT(google-explicit-constructor): it is lent to every call
  PyObject* release() { return std::exchange(object_, nullptr); }

 private:
  PyObject* object_ = nullptr;
};

inline PyObject* none() {
  return &_Py_NoneStruct;
}
inline PyObject* truth(bool value) {
  return value ? &_Py_TrueStruct : &_Py_FalseStruct;
}
inline PyObject* type_of(PyObject* object) {
  return object->ob_type;
}
inline bool is_true(PyObject* object) {
  return checked(PyObject_IsTrue(object)) != 0;
}

[[noreturn]] inline void raise(PyObject* type, const char* text) {
  PyErr_SetString(type, text);
  throw Raised{};
}

// Clears Python's error indicator.
inline Ref take_error() {
  PyObject* type = nullptr;
  PyObject* error = nullptr;
  PyObject* traceback = nullptr;
  PyErr_Fetch(&type, &error, &traceback);
  PyErr_NormalizeException(&type, &error, &traceback);
  if (traceback != nullptr) PyException_SetTraceback(error, traceback);
  Py_DecRef(type);
  Py_DecRef(traceback);
  return Ref::steal(error);
}

// The name of an attribute, as in "items"_py. It is interned at its first use.
template <std::size_t kSize>
struct Spelling {
  char text[kSize]{};
  constexpr Spelling(const char (&given)[kSize]) {  // NOLINT(google-explicit-constructor): from the literal
    for (std::size_t at = 0; at < kSize; ++at) text[at] = given[at];
  }
};
template <Spelling kName>
PyObject* operator""_py() {
  static PyObject* const interned = Ref::steal(PyUnicode_InternFromString(kName.text)).release();
  return interned;
}

inline Ref attribute(PyObject* object, PyObject* name) {
  return Ref::steal(PyObject_GetAttr(object, name));
}
inline void assign(PyObject* object, PyObject* name, PyObject* value) {
  checked(PyObject_SetAttr(object, name, value));
}
Ref call(PyObject* function, const auto&... arguments) {
  const std::array<PyObject*, sizeof...(arguments)> all{static_cast<PyObject*>(arguments)...};
  return Ref::steal(PyObject_Vectorcall(function, all.data(), all.size(), nullptr));
}
Ref call_method(PyObject* object, PyObject* name, const auto&... arguments) {
  const std::array<PyObject*, 1 + sizeof...(arguments)> all{object, static_cast<PyObject*>(arguments)...};
  return Ref::steal(PyObject_VectorcallMethod(name, all.data(), all.size(), nullptr));
}

// One of the __slots__ of a class. It is reached without a look-up. REQUIRES: each owner is of that class.
class Member {
 public:
  Member() = default;
  Member(PyObject* cls, std::string_view name) {
    const auto* member = static_cast<const PyMemberDef*>(PyType_GetSlot(cls, Py_tp_members));
    while (member != nullptr && member->name != nullptr && member->name != name) ++member;
    if (member == nullptr || member->name == nullptr) raise(PyExc_AttributeError, "the package lacks a member");
    offset_ = member->offset;
  }

  // Null until it is assigned.
  PyObject*& in(PyObject* owner) const {
    return *reinterpret_cast<PyObject**>(reinterpret_cast<char*>(owner) + offset_);
  }
  Ref of(PyObject* owner) const {
    if (in(owner) == nullptr) raise(PyExc_AttributeError, "a member is not assigned");
    return Ref::share(in(owner));
  }
  void set(PyObject* owner, PyObject* value) const { Py_DecRef(std::exchange(in(owner), Ref::share(value).release())); }

 private:
  Py_ssize_t offset_ = 0;
};

// Whether `holds` is true of each object that gc.get_referents lists. It must not throw.
template <class Holds>
bool all_referents(PyObject* object, Holds holds) {
  using Traverse = int (*)(PyObject*, int (*)(PyObject*, void*), void*);
  const auto visit = [](PyObject* one, void* test) { return (*static_cast<Holds*>(test))(one) ? 0 : 1; };
  const auto traverse = reinterpret_cast<Traverse>(PyType_GetSlot(type_of(object), Py_tp_traverse));
  return traverse != nullptr && traverse(object, visit, &holds) == 0;
}

inline Ref integer(std::int64_t number) {
  return Ref::steal(PyLong_FromLongLong(number));
}
// False for anything but an int of 64 bits. A bool is none.
inline bool read_integer(PyObject* object, std::int64_t& number) {
  if (type_of(object) != &PyLong_Type) return false;
  int overflow = 0;
  number = PyLong_AsLongLongAndOverflow(object, &overflow);
  return overflow == 0;
}
inline std::int64_t integer_in(PyObject* object) {
  std::int64_t number = 0;
  if (!read_integer(object, number)) raise(PyExc_TypeError, "expected an int of 64 bits");
  return number;
}

inline Ref bytes(std::string_view data) {
  return Ref::steal(PyBytes_FromStringAndSize(data.data(), std::ssize(data)));
}
inline std::string_view bytes_in(PyObject* object) {
  char* data = nullptr;
  Py_ssize_t size = 0;
  checked(PyBytes_AsStringAndSize(object, &data, &size));
  return {data, static_cast<std::size_t>(size)};
}

// Null if the key is missing.
inline Ref find(PyObject* dict, PyObject* key) {
  if (PyObject* found = PyDict_GetItemWithError(dict, key)) return Ref::share(found);
  if (PyErr_Occurred() != nullptr) throw Raised{};
  return {};
}
inline void insert(PyObject* dict, PyObject* key, PyObject* value) {
  checked(PyDict_SetItem(dict, key, value));
}
inline void append(PyObject* list, PyObject* value) {
  checked(PyList_Append(list, value));
}
inline Py_ssize_t size_of(PyObject* object) {
  return checked(PyObject_Size(object));
}
inline Ref list_item(PyObject* list, Py_ssize_t index) {
  return Ref::share(PyList_GetItem(list, index));
}
inline Ref tuple_item(PyObject* tuple, Py_ssize_t index) {
  return Ref::share(PyTuple_GetItem(tuple, index));
}
// `make` returns the Ref for each index.
Ref tuple_of(Py_ssize_t size, const auto& make) {
  Ref tuple = Ref::steal(PyTuple_New(size));
  for (Py_ssize_t index = 0; index < size; ++index) checked(PyTuple_SetItem(tuple, index, make(index).release()));
  return tuple;
}

// Walks a dict. It owns the present entry, so Python code that runs meanwhile cannot free it.
class Entries {
 public:
  explicit Entries(PyObject* dict) : dict_(dict) {}

  bool next() {
    PyObject* next_key = nullptr;
    PyObject* next_value = nullptr;
    if (PyDict_Next(dict_, &at_, &next_key, &next_value) == 0) return false;
    key = Ref::share(next_key);
    value = Ref::share(next_value);
    return true;
  }

  Ref key;
  Ref value;

 private:
  PyObject* dict_;
  Py_ssize_t at_ = 0;
};

// As address_of in _store.py.
inline std::int64_t address_of(PyObject* object) {
  static const auto hash = reinterpret_cast<Py_ssize_t (*)(PyObject*)>(PyType_GetSlot(&PyBaseObject_Type, Py_tp_hash));
  return hash(object);
}

// As object.__new__(cls).
inline Ref new_object(PyObject* cls) {
  using New = PyObject* (*)(PyObject*, PyObject*, PyObject*);
  static const auto make = reinterpret_cast<New>(PyType_GetSlot(&PyBaseObject_Type, Py_tp_new));
  static PyObject* const no_arguments = Ref::steal(PyTuple_New(0)).release();
  return Ref::steal(make(cls, no_arguments, nullptr));
}

inline Ref dict_of(PyObject* object) {
  return Ref::steal(PyObject_GenericGetDict(object, nullptr));
}
// REQUIRES: the class is not abstract, and keeps its attributes in a dict.
inline Ref object_with(PyObject* cls, PyObject* dict) {
  Ref made = Ref::steal(PyType_GenericAlloc(cls, 0));
  checked(PyObject_GenericSetDict(made, dict, nullptr));
  return made;
}

// Where Python calls in. `work` returns a Ref.
PyObject* for_python(const auto& work) noexcept {
  try {
    return work().release();
  } catch (const Raised&) {
    return nullptr;
  } catch (const std::bad_alloc&) {
    return PyErr_NoMemory();
  }
}

}  // namespace parley::native
