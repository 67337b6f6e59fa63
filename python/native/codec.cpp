#include "python/native/codec.hpp"

#include <algorithm>
#include <unordered_map>

namespace parley::native {
namespace {

Codec described(PyObject* pure) {
  const auto kept = [&](PyObject* name) { return attribute(pure, name).release(); };
  PyObject* shape = call(package.shape_of, pure).release();
  const Ref parts = attribute(shape, "parts"_py);
  const Ref details = attribute(shape, "details"_py);
  Codec codec;
  codec.pure = Ref::share(pure).release();
  codec.kind = static_cast<Kind>(integer_in(attribute(shape, "kind"_py)));
  codec.cls = attribute(shape, "cls"_py).release();
  for (Py_ssize_t at = 0; at < size_of(parts); ++at) codec.parts.push_back(&codec_of(tuple_item(parts, at)));
  for (Py_ssize_t at = 0; at < size_of(details); ++at) codec.details.push_back(tuple_item(details, at).release());
  codec.is_claimed = is_true(attribute(shape, "is_claimed"_py));
  codec.is_copied = attribute(pure, "copy"_py) != none();
  codec.kept = &table_in(kept("kept"_py));
  if (const Ref tag = attribute(pure, "tag"_py); type_of(tag) == &PyTuple_Type)
    codec.body_class = tuple_item(tag, 1).release();
  if ((codec.kind == Kind::kRecord || codec.kind == Kind::kNamedTuple) && !codec.is_copied) {
    codec.by_address = &table_in(kept("by_address"_py));
    codec.by_definition = kept("_by_definition"_py);
    codec.define_head = bytes_in(attribute(pure, "_head"_py));
  }
  if (codec.is_container()) {
    codec.entries = &table_in(kept("_entries"_py));
    codec.make = kept("_make"_py);
  }
  return codec;
}

// Asking for an object's dict makes one, and slows its attributes down. Null unless it has none yet, and holds as many
// values as it should, which is all that the pure code asks of a frozen one.
Ref inline_fields_of(const Codec& codec, PyObject* value) {
  Py_ssize_t count = 0;
  const auto is_no_dict = [&](PyObject* one) { return ++count, type_of(one) != &PyDict_Type; };
  if (!all_referents(value, is_no_dict) || count != codec.size() + 1) return {};  // the class is one of them
  return tuple_of(codec.size(), [&](Py_ssize_t index) { return attribute(value, codec.detail(index)); });
}

}  // namespace

const Codec& codec_of(PyObject* pure) {
  static std::unordered_map<PyObject*, Codec> known;
  if (const auto found = known.find(pure); found != known.end()) return found->second;
  return known.emplace(pure, described(pure)).first->second;
}

std::optional<Py_ssize_t> alternative_of(const Codec& codec, PyObject* value) {
  Ref body;
  for (Py_ssize_t index = 0; index < codec.size(); ++index) {
    const Codec& part = codec.part(index);
    if (part.cls != type_of(value)) continue;
    if (part.body_class != nullptr && body == nullptr) body = attribute(value, "body"_py);
    if (part.body_class == nullptr || part.body_class == type_of(body)) return index;
  }
  return std::nullopt;
}

Ref fields_of(const Codec& codec, PyObject* value) {
  if (type_of(value) != codec.cls) return {};
  if (codec.kind != Kind::kRecord) return PyTuple_Size(value) == codec.size() ? Ref::share(value) : Ref();
  if (!codec.is_claimed)
    if (Ref fields = inline_fields_of(codec, value)) return fields;
  const Ref dict = dict_of(value);
  if (type_of(dict) != &PyDict_Type || PyDict_Size(dict) != codec.size()) return {};
  bool has_all = true;
  Py_ssize_t at = 0;
  Ref fields = tuple_of(codec.size(), [&](Py_ssize_t index) {
    PyObject* name = nullptr;
    PyObject* field = nullptr;
    if (PyDict_Next(dict, &at, &name, &field) != 0 && name == codec.detail(index)) return Ref::share(field);
    Ref found = find(dict, codec.detail(index));
    has_all &= found != nullptr;
    return found != nullptr ? std::move(found) : Ref::share(none());
  });
  return has_all ? std::move(fields) : Ref();
}

bool is_usual_container(const Codec& codec, PyObject* value) {
  if (type_of(value) != codec.cls) return false;
  if (codec.details.empty()) return true;
  const Ref factory = attribute(value, "default_factory"_py);
  return std::ranges::count(codec.details, static_cast<PyObject*>(factory)) > 0;
}

}  // namespace parley::native
