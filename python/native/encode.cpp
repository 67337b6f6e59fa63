// From values to encodings. A function that returns false has done nothing, and the pure codec takes over.
#include <algorithm>

#include "python/native/codec.hpp"

namespace parley::native {
namespace {

bool encode_leaf(const Codec& codec, PyObject* value, std::string& out) {
  std::int64_t number = 0;
  switch (codec.kind) {
    case Kind::kBool:
      if (value != truth(true) && value != truth(false)) return false;
      return put(out, value == truth(true) ? 1 : 0), true;
    case Kind::kInt:
      if (!read_integer(value, number)) return false;
      return put(out, (number << 1) ^ (number >> 63)), true;
    case Kind::kNat:
    case Kind::kId:
      if (!read_integer(value, number) || number < 0 || (codec.kind == Kind::kId && number > UINT32_MAX)) return false;
      return put(out, number), true;
    case Kind::kBytes:
      if (type_of(value) != &PyBytes_Type) return false;
      return put_blob(out, bytes_in(value)), true;
    case Kind::kDigest:
      if (type_of(value) != &PyBytes_Type || std::ssize(bytes_in(value)) != kDigestBytes) return false;
      return out += bytes_in(value), true;
    case Kind::kChoice:
      number = std::ranges::find(codec.details, value) - codec.details.begin();
      if (number == std::ssize(codec.details)) return false;
      return put(out, number), true;
    default:
      return false;
  }
}

}  // namespace

void Encoder::encode(const Codec& codec, PyObject* value, std::string& out) {
  if (!encode_usual(codec, value, out)) out += bytes_in(ask_pure(codec, "encode"_py, value));
}

bool Encoder::encode_usual(const Codec& codec, PyObject* value, std::string& out) {
  switch (codec.kind) {
    case Kind::kOptional:
      put(out, value == none() ? 0 : 1);
      if (value != none()) encode(codec.part(0), value, out);
      return true;
    case Kind::kUnion: {
      const std::optional<Py_ssize_t> index = alternative_of(codec, value);
      if (!index) return false;
      put(out, *index);
      return encode(codec.part(*index), value, out), true;
    }
    case Kind::kTuple:
    case Kind::kNamedTuple:
    case Kind::kRecord:
      return codec.is_shared() ? refer(codec, value, out) : encode_fields(codec, value, out);
    default:
      return codec.is_container() ? encode_container(codec, value, out) : encode_leaf(codec, value, out);
  }
}

bool Encoder::encode_fields(const Codec& codec, PyObject* value, std::string& out) {
  const Ref fields = fields_of(codec, value);
  if (fields == nullptr) return false;
  if (codec.is_claimed) claims.push_back(value);
  for (Py_ssize_t index = 0; index < codec.size(); ++index) encode(codec.part(index), tuple_item(fields, index), out);
  return true;
}

bool Encoder::refer(const Codec& codec, PyObject* value, std::string& out) {
  const std::int64_t address = address_of(value);
  if (PyObject* known = codec.by_address->find(address)) return out += bytes_in(known), true;
  const std::uint64_t conversions = conversions_;
  std::string data(1, '\0');
  if (!encode_fields(codec, value, data)) return false;
  const bool decodes_as_it_is = conversions == conversions_;
  const Ref definition = bytes(data);
  Ref reference = find(codec.by_definition, definition);
  if (reference == nullptr) {
    const Py_ssize_t slot = size_of(package.definitions);
    std::string number;
    put(number, slot);
    reference = bytes(number);
    insert(codec.by_definition, definition, reference);
    append(package.defined.of(package.store), item_with(codec.define_head, data));
    append(package.definitions, definition);
    if (decodes_as_it_is) codec.kept->insert(slot, value);
  }
  if (decodes_as_it_is) {
    package.frozen->insert(address, value);
    codec.by_address->insert(address, reference);
  }
  return out += bytes_in(reference), true;
}

bool Encoder::encode_container(const Codec& codec, PyObject* value, std::string& out) {
  if (!is_usual_container(codec, value)) return false;
  if (codec.is_claimed) claims.push_back(value);
  const Py_ssize_t size = size_of(value);
  if (size == 0) return put(out, 0), true;
  if (codec.kind == Kind::kSet) return encode_set(codec.part(0), value, out), true;
  put(out, size);
  if (codec.kind == Kind::kList) {
    const auto item = codec.cls == &PyList_Type ? &list_item : &tuple_item;
    for (Py_ssize_t index = 0; index < size; ++index) encode(codec.part(0), item(value, index), out);
    return true;
  }
  for (Entries entries(value); entries.next();) {
    encode(codec.part(0), entries.key, out);
    encode(codec.part(1), entries.value, out);
  }
  return true;
}

// The order of a set depends on its history.
void Encoder::encode_set(const Codec& element, PyObject* set, std::string& out) {
  const Ref elements = Ref::steal(PySequence_List(set));
  std::vector<std::string> parts(static_cast<std::size_t>(size_of(elements)));
  for (Py_ssize_t index = 0; std::string & part : parts) encode(element, list_item(elements, index++), part);
  std::ranges::sort(parts);
  ++conversions_;
  put(out, std::ssize(parts));
  for (const std::string& part : parts) out += part;
}

}  // namespace parley::native
