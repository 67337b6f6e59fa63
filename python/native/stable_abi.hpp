// The part of CPython's stable ABI (PEP 384), as of 3.11, that this module uses. With these declarations it needs no
// Python at build time, and one binary serves every later release. The vectorcalls joined that ABI in 3.12, and 3.11
// exports them too.
#pragma once

#include <cstddef>

// NOLINTBEGIN(readability-identifier-naming, bugprone-reserved-identifier): the names are Python's
extern "C" {

using Py_ssize_t = std::ptrdiff_t;

// A type is an object too, so one pointer type serves both.
struct PyObject {
  Py_ssize_t ob_refcnt;
  PyObject* ob_type;
};

struct PyMethodDef {
  const char* ml_name;
  void* ml_meth;
  int ml_flags;
  const char* ml_doc;
};

struct PyMemberDef {
  const char* name;
  int type;
  Py_ssize_t offset;
  int flags;
  const char* doc;
};

struct PyGetSetDef {
  const char* name;
  PyObject* (*get)(PyObject*, void*);
  void* set;
  const char* doc;
  void* closure;
};

struct PyModuleDef {
  PyObject ob_base;
  PyObject* (*m_init)();
  Py_ssize_t m_index;
  PyObject* m_copy;
  const char* m_name;
  const char* m_doc;
  Py_ssize_t m_size;
  PyMethodDef* m_methods;
  void* m_slots;
  void* m_traverse;
  void* m_clear;
  void* m_free;
};

struct PyType_Slot {
  int slot;
  void* pfunc;
};

struct PyType_Spec {
  const char* name;
  int basicsize;
  int itemsize;
  unsigned flags;
  PyType_Slot* slots;
};

inline constexpr int PYTHON_ABI_VERSION = 3;
inline constexpr int METH_KEYWORDS = 0x2;
inline constexpr int METH_FASTCALL = 0x80;
inline constexpr int METH_METHOD = 0x200;
inline constexpr int Py_mp_ass_subscript = 3;
inline constexpr int Py_mp_subscript = 5;
inline constexpr int Py_nb_bool = 9;
inline constexpr int Py_sq_contains = 41;
inline constexpr int Py_tp_descr_get = 54;
inline constexpr int Py_tp_hash = 59;
inline constexpr int Py_tp_methods = 64;
inline constexpr int Py_tp_new = 65;
inline constexpr int Py_tp_traverse = 71;
inline constexpr int Py_tp_members = 72;
inline constexpr unsigned Py_TPFLAGS_DISALLOW_INSTANTIATION = 1U << 7;
inline constexpr unsigned Py_TPFLAGS_IMMUTABLETYPE = 1U << 8;
inline constexpr int Py_EQ = 2;

extern PyObject _Py_NoneStruct, _Py_TrueStruct, _Py_FalseStruct;
extern PyObject PyBaseObject_Type, PyBytes_Type, PyDict_Type, PyList_Type, PyLong_Type, PyTuple_Type, PyUnicode_Type;
extern PyObject *PyExc_AttributeError, *PyExc_IndexError, *PyExc_KeyError, *PyExc_TypeError;
extern const unsigned long Py_Version;

void Py_IncRef(PyObject*);
void Py_DecRef(PyObject*);

PyObject* PyErr_Occurred();
int PyErr_ExceptionMatches(PyObject*);
void PyErr_Clear();
void PyErr_Fetch(PyObject**, PyObject**, PyObject**);
void PyErr_NormalizeException(PyObject**, PyObject**, PyObject**);
int PyException_SetTraceback(PyObject*, PyObject*);
void PyErr_SetString(PyObject*, const char*);
PyObject* PyErr_NoMemory();

PyObject* PyModule_Create2(PyModuleDef*, int);
PyObject* PyType_FromSpec(PyType_Spec*);
void* PyType_GetSlot(PyObject*, int);
PyObject* PyType_GenericAlloc(PyObject*, Py_ssize_t);
int PyType_IsSubtype(PyObject*, PyObject*);
PyObject* PyDescr_NewGetSet(PyObject*, PyGetSetDef*);
PyObject* PyDescr_NewMethod(PyObject*, PyMethodDef*);

PyObject* PyObject_GetAttr(PyObject*, PyObject*);
int PyObject_SetAttr(PyObject*, PyObject*, PyObject*);
int PyObject_GenericSetAttr(PyObject*, PyObject*, PyObject*);
PyObject* PyObject_GenericGetDict(PyObject*, void*);
int PyObject_GenericSetDict(PyObject*, PyObject*, void*);
PyObject* PyObject_Vectorcall(PyObject*, PyObject* const*, std::size_t, PyObject*);
PyObject* PyObject_VectorcallMethod(PyObject*, PyObject* const*, std::size_t, PyObject*);
PyObject* PyObject_GetItem(PyObject*, PyObject*);
int PyObject_IsTrue(PyObject*);
int PyObject_RichCompareBool(PyObject*, PyObject*, int);
Py_ssize_t PyObject_Size(PyObject*);
PyObject* PyNumber_Subtract(PyObject*, PyObject*);
PyObject* PySequence_List(PyObject*);

PyObject* PyLong_FromLongLong(long long);
long long PyLong_AsLongLongAndOverflow(PyObject*, int*);
PyObject* PyBytes_FromStringAndSize(const char*, Py_ssize_t);
int PyBytes_AsStringAndSize(PyObject*, char**, Py_ssize_t*);
char* PyByteArray_AsString(PyObject*);
PyObject* PyUnicode_InternFromString(const char*);
void PyUnicode_InternInPlace(PyObject**);
const char* PyUnicode_AsUTF8AndSize(PyObject*, Py_ssize_t*);

PyObject* PyTuple_New(Py_ssize_t);
Py_ssize_t PyTuple_Size(PyObject*);
PyObject* PyTuple_GetItem(PyObject*, Py_ssize_t);
int PyTuple_SetItem(PyObject*, Py_ssize_t, PyObject*);

PyObject* PyList_New(Py_ssize_t);
Py_ssize_t PyList_Size(PyObject*);
PyObject* PyList_GetItem(PyObject*, Py_ssize_t);
int PyList_SetItem(PyObject*, Py_ssize_t, PyObject*);
int PyList_Append(PyObject*, PyObject*);
PyObject* PyList_GetSlice(PyObject*, Py_ssize_t, Py_ssize_t);
int PyList_SetSlice(PyObject*, Py_ssize_t, Py_ssize_t, PyObject*);
PyObject* PyList_AsTuple(PyObject*);

PyObject* PyDict_New();
PyObject* PyDict_Copy(PyObject*);
Py_ssize_t PyDict_Size(PyObject*);
PyObject* PyDict_GetItemWithError(PyObject*, PyObject*);
int PyDict_SetItem(PyObject*, PyObject*, PyObject*);
int PyDict_Next(PyObject*, Py_ssize_t*, PyObject**, PyObject**);
PyObject* PyDict_Keys(PyObject*);
PyObject* PyDict_Values(PyObject*);

int PySet_Contains(PyObject*, PyObject*);
}
// NOLINTEND(readability-identifier-naming, bugprone-reserved-identifier)
