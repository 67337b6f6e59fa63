// From slots to values, and from values to the copies that handlers get.
#include "python/native/codec.hpp"

namespace parley::native {
namespace {

constexpr Py_ssize_t kLeastLent = 8;  // as in _containers.py

Ref decode(const Codec& codec, Reader& reader);

Ref decode_purely(const Codec& codec, Reader& reader) {
  const Ref pair = call_method(codec.pure, "decode"_py, reader.data(), integer(static_cast<std::int64_t>(reader.at())));
  reader.move_to(static_cast<std::size_t>(integer_in(tuple_item(pair, 1))));
  return tuple_item(pair, 0);
}

// `make` returns the Ref of each field.
Ref record_of(const Codec& codec, const auto& make) {
  if (codec.kind == Kind::kTuple) return tuple_of(codec.size(), make);
  if (codec.kind == Kind::kNamedTuple)
    return call_method(&PyTuple_Type, "__new__"_py, codec.cls, tuple_of(codec.size(), make));
  Ref made = new_object(codec.cls);
  for (Py_ssize_t index = 0; index < codec.size(); ++index)
    checked(PyObject_GenericSetAttr(made, codec.detail(index), make(index)));
  return made;
}

Ref decode_fields(const Codec& codec, Reader& reader) {
  return record_of(codec, [&](Py_ssize_t index) { return decode(codec.part(index), reader); });
}

Ref read_entries(const Codec& codec, Reader& reader) {
  const auto read_part = [&](Py_ssize_t index) { return decode(codec.part(index), reader); };
  Ref entries = Ref::steal(PyList_New(0));
  for (std::int64_t left = reader.number(); left > 0; --left)
    append(entries, codec.kind == Kind::kDict ? tuple_of(2, read_part) : read_part(0));
  return entries;
}

Ref decode(const Codec& codec, Reader& reader) {
  std::int64_t number = 0;
  switch (codec.kind) {
    case Kind::kBool:
      return Ref::share(truth(reader.byte() == 1));
    case Kind::kInt:
      return reader.read_number(number) ? integer((number >> 1) ^ -(number & 1)) : decode_purely(codec, reader);
    case Kind::kNat:
    case Kind::kId:
      return reader.read_number(number) ? integer(number) : decode_purely(codec, reader);
    case Kind::kBytes:
      return bytes(reader.blob());
    case Kind::kDigest:
      return bytes(reader.take(kDigestBytes));
    case Kind::kChoice:
      if ((number = reader.number()) >= std::ssize(codec.details)) Reader::fail();
      return Ref::share(codec.detail(number));
    case Kind::kOptional:
      return reader.byte() != 0 ? decode(codec.part(0), reader) : Ref::share(none());
    case Kind::kUnion:
      if ((number = reader.number()) >= codec.size()) Reader::fail();
      return decode(codec.part(number), reader);
    case Kind::kTuple:
    case Kind::kNamedTuple:
    case Kind::kRecord:
      return codec.is_shared() ? value_at(codec, reader.number()) : decode_fields(codec, reader);
    case Kind::kList:
    case Kind::kSet:
    case Kind::kDict:
      return call(codec.make, read_entries(codec, reader));
    case Kind::kOther:
      break;
  }
  return decode_purely(codec, reader);
}

// A definition may be an edit of another slot, which may be an edit in turn.
Ref entries_at(const Codec& codec, std::int64_t slot) {
  std::vector<Reader> edits;
  Ref entries;
  for (std::int64_t at = slot; entries == nullptr;) {
    Reader reader(list_item(package.definitions, at), 0);
    at = reader.number() - 1;
    if (at < 0) entries = read_entries(codec, reader);
    if (PyObject* known = codec.entries->find(at)) entries = Ref::share(known);
    if (at >= 0) edits.push_back(std::move(reader));
  }
  for (; !edits.empty(); edits.pop_back()) {
    const std::int64_t front = edits.back().number();
    const std::int64_t back = edits.back().number();
    const Py_ssize_t size = size_of(entries);
    entries = Ref::steal(PyList_GetSlice(entries, 0, size));
    checked(PyList_SetSlice(entries, front, size - back, read_entries(codec, edits.back())));
  }
  return entries;
}

Ref decode_slot(const Codec& codec, std::int64_t slot) {
  if (codec.is_container()) {
    const Ref entries = entries_at(codec, slot);
    codec.entries->insert(slot, entries);
    return call(codec.make, entries);
  }
  Reader reader(list_item(package.definitions, slot), 1);
  if (!codec.is_shared()) return decode(codec, reader);
  Ref value = decode_fields(codec, reader);
  std::string number;
  put(number, slot);
  const Ref reference = bytes(number);
  package.frozen->insert(address_of(value), value);
  codec.by_address->insert(address_of(value), reference);
  insert(codec.by_definition, reader.data(), reference);
  return value;
}

Ref copy_of_dict(const Codec& codec, PyObject* value) {
  Ref other = codec.cls == &PyDict_Type ? Ref::steal(PyDict_Copy(value)) : call_method(value, "copy"_py);
  if (codec.part(1).is_copied)
    for (Entries entries(value); entries.next();) insert(other, entries.key, copy_of(codec.part(1), entries.value));
  return other;
}

// REQUIRES: it was decoded, so it has just the declared fields.
Ref copy_of_record(const Codec& codec, PyObject* value) {
  // Copying the dict is quicker. But CPython 3.13.0 would go on using the new object's inline values instead of it.
  if (Py_Version >> 16 >= 0x030d)
    return record_of(codec, [&](Py_ssize_t at) { return copy_of(codec.part(at), attribute(value, codec.detail(at))); });
  const Ref fields = Ref::steal(PyDict_Copy(dict_of(value)));
  for (Py_ssize_t index = 0; index < codec.size(); ++index)
    if (const Codec& part = codec.part(index); part.is_copied)
      insert(fields, codec.detail(index), copy_of(part, attribute(value, codec.detail(index))));
  return object_with(codec.cls, fields);
}

Ref copy_of_collection(const Codec& codec, PyObject* value) {
  if (!codec.part(0).is_copied)
    return codec.cls == &PyList_Type ? Ref::steal(PyList_GetSlice(value, 0, size_of(value))) : call(codec.cls, value);
  const Ref elements = Ref::steal(PySequence_List(value));
  return call(codec.cls, tuple_of(size_of(elements), [&](Py_ssize_t index) {
                return copy_of(codec.part(0), list_item(elements, index));
              }));
}

}  // namespace

Ref value_at(const Codec& codec, std::int64_t slot) {
  if (PyObject* known = codec.kept->find(slot)) return Ref::share(known);
  if (codec.kind == Kind::kOther) return call_method(codec.pure, "decode_slot"_py, integer(slot));
  Ref value = decode_slot(codec, slot);
  codec.kept->insert(slot, value);
  return value;
}

Ref copy_of(const Codec& codec, PyObject* value) {
  if (!codec.is_copied) return Ref::share(value);
  switch (codec.kind) {
    case Kind::kOptional:
      return value == none() ? Ref::share(value) : copy_of(codec.part(0), value);
    case Kind::kUnion:
      if (const auto index = alternative_of(codec, value)) return copy_of(codec.part(*index), value);
      break;
    case Kind::kRecord:
      return copy_of_record(codec, value);
    case Kind::kTuple:
    case Kind::kNamedTuple:
      if (const Ref fields = fields_of(codec, value))
        return record_of(codec, [&](Py_ssize_t at) { return copy_of(codec.part(at), tuple_item(fields, at)); });
      break;
    case Kind::kList:
    case Kind::kSet:
      return copy_of_collection(codec, value);
    case Kind::kDict:
      return copy_of_dict(codec, value);
    default:
      break;
  }
  return call_method(codec.pure, "copy"_py, value);
}

Ref lent_copy_of(const Codec& codec, PyObject* value) {
  const bool is_lazy = codec.kind == Kind::kDict && codec.part(1).is_copied && size_of(value) >= kLeastLent;
  if (is_lazy || (codec.kind == Kind::kOther && codec.is_copied)) return call_method(codec.pure, "lend"_py, value);
  return copy_of(codec, value);
}

}  // namespace parley::native
