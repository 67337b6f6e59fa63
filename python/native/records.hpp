// Native versions of the methods of values that handlers call most.
#pragma once

#include "python/native/object.hpp"

namespace parley::native {

// `signers` is the cache of values.py.
void replace_certificate_methods(PyObject* cls, PyObject* signers);
// REQUIRES: the `__init__` of this frozen dataclass only assigns its arguments to the fields with these names.
Ref replace_init(PyObject* cls, PyObject* names);

}  // namespace parley::native
