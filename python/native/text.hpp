// What digest() hashes, as _text in values.py.
#pragma once

#include "python/native/object.hpp"

namespace parley::native {

Ref digested_text(PyObject* value);

}  // namespace parley::native
