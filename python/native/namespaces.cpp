#include "python/native/namespaces.hpp"

#include <algorithm>
#include <cstring>
#include <memory>
#include <vector>

namespace parley::native {
namespace {

struct Namespace {
  Ref dict;
  std::uint64_t version = 0;
  std::vector<Ref> contents = {};
};

// Never destroyed, since the interpreter may be gone by then.
std::vector<Namespace>& watched = *std::make_unique<std::vector<Namespace>>().release();

// CPython 3.11 counts the changes of each dict (PEP 509), in the word after its size. Later, a change may not count.
bool has_versions() {
  return Py_Version >> 16 == 0x030b;
}

std::uint64_t version_of(PyObject* dict) {
  std::uint64_t version = 0;
  std::memcpy(&version, reinterpret_cast<const char*>(dict) + sizeof(PyObject) + sizeof(Py_ssize_t), sizeof version);
  return version;
}

bool is_untouched(const Namespace& space) {
  if (has_versions()) return version_of(space.dict) == space.version;
  std::size_t at = 0;
  const auto is_next = [&](PyObject* one) { return at < space.contents.size() && space.contents[at++] == one; };
  return all_referents(space.dict, is_next) && at == space.contents.size();
}

}  // namespace

Ref watch_namespaces(PyObject* dicts) {
  watched.clear();
  for (Py_ssize_t index = 0; index < size_of(dicts); ++index) {
    Namespace& space = watched.emplace_back(Namespace{list_item(dicts, index)});
    checked(PyDict_Size(space.dict));
    if (has_versions()) space.version = version_of(space.dict);
    all_referents(space.dict, [&](PyObject* one) { return space.contents.push_back(Ref::share(one)), true; });
  }
  return Ref::share(none());
}

Ref are_namespaces_untouched() {
  return Ref::share(truth(std::ranges::all_of(watched, is_untouched)));
}

}  // namespace parley::native
