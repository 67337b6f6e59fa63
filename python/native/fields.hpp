// Nodes and monitors that are built from slots, as in _fields.py.
#pragma once

#include <vector>

#include "python/native/object.hpp"

namespace parley::native {

struct Field;

// Its objects live as long as the process.
struct Layout {
  PyObject* pure = nullptr;
  PyObject* cls = nullptr;
  std::vector<const Field*> fields;
  // By alternative of the message. It is empty if the class has its own `receive`, or is a monitor.
  std::vector<PyObject*> handlers;
};

const Layout& layout_of(PyObject* pure);

// Takes the place of a Field in its class.
Ref new_descriptor(PyObject* pure_field);

// `slots` is a tuple. Until the pure code needs the dict, `_parley_read` is a list, by the index of each field.
Ref build_from_slots(const Layout& layout, PyObject* constants, PyObject* slots, PyObject* first);
// Adds the items that write its changed fields to the reply.
void add_changes(const Layout& layout, PyObject* built, PyObject* constants);

// As the methods of Layout in _fields.py.
Ref build(PyObject* layout, PyObject* constants, PyObject* data, PyObject* first);
Ref changes(PyObject* layout, PyObject* built, PyObject* constants);

}  // namespace parley::native
