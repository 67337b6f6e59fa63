// Compares the copy that a handler got with its original. What still holds the very same objects is unchanged.
#include <algorithm>

#include "python/native/codec.hpp"

namespace parley::native {
namespace {

constexpr Py_ssize_t kLeastEdited = 4;  // as in _containers.py

}  // namespace

bool Encoder::is_intact(const Codec& codec, PyObject* value, PyObject* original) {
  if (!codec.is_copied) return value == original;
  if (codec.kind == Kind::kOptional)
    return value == none() || original == none() ? value == original : is_intact(codec.part(0), value, original);
  if (codec.kind == Kind::kRecord)
    if (const Ref fields = fields_of(codec, value)) {
      if (codec.is_claimed) claims.push_back(value);
      return are_fields_intact(codec, fields, original);
    }
  if (!codec.is_container() || !is_usual_container(codec, value))
    return is_true(ask_pure(codec, "is_intact"_py, value, original));
  if (codec.is_claimed) claims.push_back(value);
  const Py_ssize_t size = size_of(value);
  return size == size_of(original) && (size == 0 || are_entries_intact(codec, value, original));
}

bool Encoder::are_fields_intact(const Codec& codec, PyObject* fields, PyObject* original) {
  for (Py_ssize_t index = 0; index < codec.size(); ++index)
    if (!is_intact(codec.part(index), tuple_item(fields, index), attribute(original, codec.detail(index))))
      return false;
  return true;
}

// REQUIRES: their sizes are equal.
bool Encoder::are_entries_intact(const Codec& codec, PyObject* value, PyObject* original) {
  if (codec.kind == Kind::kDict) {
    for (Entries now(value), before(original); now.next() && before.next();)
      if (now.key != before.key || !is_intact(codec.part(1), now.value, before.value)) return false;
    return true;
  }
  const Ref now = Ref::steal(PySequence_List(value));
  const Ref before = Ref::steal(PySequence_List(original));
  for (Py_ssize_t index = 0, size = size_of(now); index < size; ++index)
    if (!is_intact(codec.part(0), list_item(now, index), list_item(before, index))) return false;
  return true;
}

// How many elements at one end of two lists are unchanged.
Py_ssize_t Encoder::count_intact(const Codec& part, PyObject* now, PyObject* before, Py_ssize_t most, bool from_back) {
  const Py_ssize_t last_now = size_of(now) - 1;
  const Py_ssize_t last_before = size_of(before) - 1;
  for (Py_ssize_t count = 0; count < most; ++count) {
    PyObject* value = PyList_GetItem(now, from_back ? last_now - count : count);
    PyObject* original = PyList_GetItem(before, from_back ? last_before - count : count);
    const std::size_t claimed = claims.size();
    if (value == original || is_intact(part, value, original)) continue;
    claims.resize(claimed);  // encoding claims them again
    return count;
  }
  return most;
}

// An equal element may differ in a field that is not compared, unless its codec is exact.
bool Encoder::edit_set(const Codec& codec, PyObject* value, PyObject* original, std::string& out) {
  const Ref added = Ref::steal(PyNumber_Subtract(value, original));
  if (size_of(value) != size_of(original) + size_of(added) || !is_true(attribute(codec.part(0).pure, "is_exact"_py)))
    return false;
  if (size_of(added) == 0) return true;
  put(out, size_of(original));
  put(out, 0);
  return encode_set(codec.part(0), added, out), true;
}

// Of a list or a dict: how many entries stay at the front and at the back, and those between them.
void Encoder::edit_sequence(const Codec& codec, PyObject* value, PyObject* original, std::string& out) {
  const bool is_dict = codec.kind == Kind::kDict;
  const auto column = [&](PyObject* container, Py_ssize_t part) {
    if (part == codec.size()) return Ref();
    return Ref::steal((!is_dict ? &PySequence_List : part == 0 ? &PyDict_Keys : &PyDict_Values)(container));
  };
  const Ref now[] = {column(value, 0), column(value, 1)};
  const Ref before[] = {column(original, 0), column(original, 1)};
  const auto count_at = [&](Py_ssize_t most, bool from_back) {
    for (Py_ssize_t part = 0; part < codec.size(); ++part)
      most = count_intact(codec.part(part), now[part], before[part], most, from_back);
    return most;
  };
  const Py_ssize_t size = size_of(now[0]);
  const Py_ssize_t most = std::min(size, size_of(before[0]));
  const Py_ssize_t front = count_at(most, false);
  if (front == size && front == size_of(before[0])) return;
  const Py_ssize_t back = count_at(most - front, true);
  for (const Py_ssize_t number : {front, back, size - front - back}) put(out, number);
  for (Py_ssize_t index = front; index < size - back; ++index)
    for (Py_ssize_t part = 0; part < codec.size(); ++part) encode(codec.part(part), list_item(now[part], index), out);
}

bool Encoder::edit(const Codec& codec, PyObject* value, PyObject* original, std::int64_t slot, std::string& out) {
  if (codec.kind == Kind::kOther || (codec.is_container() && !is_usual_container(codec, value))) {
    const Ref data = ask_pure(codec, "edit"_py, value, original, integer(slot));
    return data != none() && (out += bytes_in(data), true);
  }
  const Py_ssize_t size = codec.is_container() ? size_of(original) : 0;
  PyObject* entries = size >= kLeastEdited ? codec.entries->find(slot) : nullptr;
  // Python may have merged elements that Parley tells apart, and positions then differ.
  if (entries == nullptr || size_of(entries) != size) return is_intact(codec, value, original);
  if (codec.is_claimed) claims.push_back(value);
  if (codec.kind == Kind::kSet) return edit_set(codec, value, original, out);
  return edit_sequence(codec, value, original, out), true;
}

}  // namespace parley::native
