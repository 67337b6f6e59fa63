// The quick part of the check for changed globals in _purity.py.
#pragma once

#include "python/native/object.hpp"

namespace parley::native {

// Takes a list of dicts, in place of the earlier ones.
Ref watch_namespaces(PyObject* dicts);
// True only if each of them still holds the very same objects.
Ref are_namespaces_untouched();

}  // namespace parley::native
