#include "python/native/records.hpp"

#include <unordered_map>

#include "python/native/methods.hpp"

namespace parley::native {
namespace {

const Table* known_signers = nullptr;

Ref has_votes(PyObject* certificate, Arguments given) {
  return given.empty() ? Ref::share(truth(size_of(attribute(certificate, "votes"_py)) > 0)) : Ref();
}

Ref has_quorum(PyObject* certificate, Arguments given) {
  std::int64_t quorum = 0;
  std::int64_t bound = 0;
  if (given.size() != 2 || !read_integer(given[0], quorum) || !read_integer(given[1], bound)) return {};
  if (size_of(attribute(certificate, "votes"_py)) < quorum) return Ref::share(truth(false));
  PyObject* known = known_signers->find(address_of(certificate));
  if (known == nullptr || !is_true(tuple_item(known, 0))) return {};
  return Ref::share(truth(integer_in(tuple_item(known, 1)) < bound));
}

PyObject* body_of(PyObject* certificate, void*) {
  return for_python([&] {
    return attribute(Ref::steal(PyObject_GetItem(attribute(certificate, "votes"_py), integer(0))), "body"_py);
  });
}

struct Init {
  PyObject* pure;
  PyObject* names;
};

std::unordered_map<PyObject*, Init> inits;

PyObject* init_record(PyObject* self, PyObject* cls, PyObject* const* given, std::size_t count, PyObject* keywords) {
  return for_python([&] {
    const Init& init = inits.at(cls);
    const Arguments arguments = positional({given, count}, keywords, init.names);
    if (std::ssize(arguments) != PyTuple_Size(init.names)) return call_bound(init.pure, self, {given, count}, keywords);
    for (Py_ssize_t at = 0; PyObject * value : arguments)
      checked(PyObject_GenericSetAttr(self, PyTuple_GetItem(init.names, at++), value));
    return Ref::share(none());
  });
}

}  // namespace

void replace_certificate_methods(PyObject* cls, PyObject* signers) {
  static PyGetSetDef body{"body", &body_of, nullptr, nullptr, nullptr};
  known_signers = &table_in(signers);
  replace_method<&has_votes>(cls, "__bool__");
  replace_method<&has_quorum>(cls, "has");
  assign(cls, "body"_py, Ref::steal(PyDescr_NewGetSet(cls, &body)));
}

Ref replace_init(PyObject* cls, PyObject* names) {
  static PyMethodDef definition{"__init__", reinterpret_cast<void*>(&init_record),
                                METH_METHOD | METH_FASTCALL | METH_KEYWORDS, nullptr};
  checked(PyTuple_Size(names));
  inits.emplace(cls, Init{attribute(cls, "__init__"_py).release(), Ref::share(names).release()});
  assign(cls, "__init__"_py, Ref::steal(PyDescr_NewMethod(cls, &definition)));
  return Ref::share(none());
}

}  // namespace parley::native
