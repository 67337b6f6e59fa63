#include "python/native/fields.hpp"

#include <algorithm>
#include <unordered_map>

#include "python/native/codec.hpp"

namespace parley::native {

struct Field {
  PyObject* pure;
  PyObject* name;
  Py_ssize_t index;
  const Codec* codec;
  PyObject* read_item;
  std::string write_head;
  std::string edit_head;
};

namespace {

constexpr std::int64_t kSmallNumbers = 1024;  // as in _fields.py

const Field& field_of(PyObject* pure) {
  static std::unordered_map<PyObject*, Field> known;
  if (const auto found = known.find(pure); found != known.end()) return found->second;
  Field field{};
  field.pure = Ref::share(pure).release();
  field.name = attribute(pure, "name"_py).release();
  PyUnicode_InternInPlace(&field.name);  // as the names of attributes are
  field.index = integer_in(attribute(pure, "index"_py));
  field.codec = &codec_of(attribute(pure, "codec"_py));
  field.read_item = attribute(pure, "_read"_py).release();
  field.write_head = bytes_in(attribute(pure, "write_head"_py));
  field.edit_head = bytes_in(attribute(pure, "edit_head"_py));
  return known.emplace(pure, std::move(field)).first->second;
}

struct Descriptor {
  PyObject head;
  const Field* field;
};

bool is_built_from_slots(PyObject* owner) {
  if (PyType_IsSubtype(type_of(owner), package.stateful_class) == 0) return false;
  PyObject* read = package.read.in(owner);
  return read != nullptr && type_of(read) == &PyList_Type;
}

Ref read_field(const Field& field, PyObject* owner) {
  if (const std::int64_t first = integer_in(package.first.of(owner)); first == 0) {
    add_item(field.read_item);
  } else {
    std::string item(1, '\0');
    put(item, first + field.index);
    add_item(item_with(item + '\0', {}));
  }
  Ref original = value_at(*field.codec, integer_in(tuple_item(package.data.of(owner), field.index)));
  Ref value = lent_copy_of(*field.codec, original);
  checked(PyList_SetItem(package.read.of(owner), field.index, original.release()));
  insert(package.values.of(owner), field.name, value);
  return value;
}

PyObject* get_field(PyObject* descriptor, PyObject* owner, PyObject* cls) {
  return for_python([&] {
    const Field& field = *reinterpret_cast<Descriptor*>(descriptor)->field;
    if (owner == nullptr) return call_method(field.pure, "__get__"_py, none(), cls);
    return is_built_from_slots(owner) ? read_field(field, owner)
                                      : call_method(field.pure, "__get__"_py, owner, type_of(owner));
  });
}

// Null if it is unchanged. `original` is null if it was not read.
Ref item_for(const Field& field, PyObject* value, PyObject* original, std::int64_t slot, Encoder& encoder) {
  std::string data;
  std::int64_t number = 0;
  const bool is_small = read_integer(value, number) && number >= 0 && number < kSmallNumbers;
  const std::size_t claimed = encoder.claims.size();
  if (!is_small && original != nullptr && encoder.edit(*field.codec, value, original, slot, data))
    return data.empty() ? Ref() : item_with(field.edit_head, data);
  encoder.claims.resize(claimed);
  encoder.encode(*field.codec, value, data);
  return item_with(field.write_head, data);
}

bool has_one_owner_each(std::vector<PyObject*>& claims) {
  if (claims.empty()) return true;
  std::ranges::sort(claims);
  if (std::ranges::adjacent_find(claims) != claims.end()) return false;
  const Ref globals = package.global_objects.of(package.store);
  const Ref parameters = package.parameter_parts.of(package.store);
  const Ref results = package.computed_parts.of(package.store);
  return std::ranges::none_of(claims, [&](PyObject* claim) {
    const Ref address = integer(address_of(claim));
    return checked(PySet_Contains(globals, address)) != 0 || find(parameters, address) != nullptr ||
           find(results, address) != nullptr;
  });
}

using Writes = std::vector<std::pair<const Field*, Ref>>;

// False where the pure code may have to refuse the step.
bool find_usual_changes(const Layout& layout, PyObject* built, PyObject* constants, Writes& writes) {
  constexpr std::size_t kUsualClaims = 32;
  if (type_of(built) != layout.cls || !is_built_from_slots(built) || !shares_values()) return false;
  if (PyList_Size(package.claims) > 0)
    checked(PyList_SetSlice(package.claims, 0, PyList_Size(package.claims), nullptr));
  const Ref slots = package.data.of(built);
  const Ref read = package.read.of(built);
  const Ref values = package.values.of(built);
  Entries entries(values);
  for (Entries given(constants); given.next();)
    if (!entries.next() || entries.key != given.key || entries.value != given.value) return false;
  Encoder encoder;
  encoder.claims.reserve(kUsualClaims);
  while (entries.next()) {
    const auto at = std::ranges::find(layout.fields, static_cast<PyObject*>(entries.key), &Field::name);
    if (at == layout.fields.end()) return false;
    const Field& field = **at;
    const std::int64_t slot = integer_in(tuple_item(slots, field.index));
    PyObject* original = PyList_GetItem(read, field.index);
    if (original == entries.value) continue;
    if (field.index == 0) return false;
    if (Ref item = item_for(field, entries.value, original, slot, encoder))
      writes.emplace_back(&field, std::move(item));
  }
  return has_one_owner_each(encoder.claims);
}

Ref pure_changes(const Layout& layout, PyObject* built, PyObject* constants) {
  if (is_built_from_slots(built)) {
    const Ref by_name = Ref::steal(PyDict_Copy(constants));
    const Ref read = package.read.of(built);
    for (const Field* field : layout.fields)
      if (PyObject* original = PyList_GetItem(read, field->index)) insert(by_name, field->name, original);
    package.read.set(built, by_name);
  }
  return call_method(package.pure_layout, "changes"_py, layout.pure, built, constants);
}

// Calls `take` with the name of each changed field, and its item.
void for_each_change(const Layout& layout, PyObject* built, PyObject* constants, const auto& take) {
  Writes writes;
  const auto usual = [&] { return find_usual_changes(layout, built, constants, writes) ? Ref::share(none()) : Ref(); };
  if (const Ref changed = or_else(usual, [&] { return pure_changes(layout, built, constants); }); changed != none()) {
    for (Entries entries(changed); entries.next();) take(entries.key, entries.value);
  } else {
    for (const auto& [field, item] : writes) take(field->name, item);
  }
}

std::vector<PyObject*> handlers_of(PyObject* role, PyObject* cls) {
  std::vector<PyObject*> all;
  if (role == attribute(package.schema, "monitor"_py) || attribute(cls, "receive"_py) != package.pure_receive)
    return all;
  const Ref handlers = attribute(role, "handlers"_py);
  for (const Codec* part : package.message->parts)
    all.push_back(find(handlers, attribute(part->pure, "tag"_py)).release());
  return all;
}

}  // namespace

const Layout& layout_of(PyObject* pure) {
  static std::unordered_map<PyObject*, Layout> known;
  if (const auto found = known.find(pure); found != known.end()) return found->second;
  Layout layout{Ref::share(pure).release(), attribute(pure, "cls"_py).release(), {}, {}};
  const Ref fields = attribute(pure, "fields"_py);
  for (Entries entries(fields); entries.next();) layout.fields.push_back(&field_of(entries.value));
  layout.handlers = handlers_of(pure, layout.cls);
  return known.emplace(pure, std::move(layout)).first->second;
}

Ref new_descriptor(PyObject* pure_field) {
  static PyType_Slot slots[] = {{Py_tp_descr_get, reinterpret_cast<void*>(&get_field)}, {}};
  static PyType_Spec spec{"parley._native.Field", sizeof(Descriptor), 0,
                          Py_TPFLAGS_DISALLOW_INSTANTIATION | Py_TPFLAGS_IMMUTABLETYPE, slots};
  static PyObject* const type = Ref::steal(PyType_FromSpec(&spec)).release();
  const Field& field = field_of(pure_field);
  Ref made = Ref::steal(PyType_GenericAlloc(type, 0));
  reinterpret_cast<Descriptor*>(static_cast<PyObject*>(made))->field = &field;
  return made;
}

Ref build_from_slots(const Layout& layout, PyObject* constants, PyObject* slots, PyObject* first) {
  const Ref values = Ref::steal(PyDict_Copy(constants));
  Ref built = object_with(layout.cls, values);
  package.values.set(built, values);
  package.data.set(built, slots);
  package.first.set(built, first);
  package.read.set(built, Ref::steal(PyList_New(checked(PyTuple_Size(slots)))));
  return built;
}

void add_changes(const Layout& layout, PyObject* built, PyObject* constants) {
  for_each_change(layout, built, constants, [](PyObject*, PyObject* item) { add_item(item); });
}

Ref build(PyObject* layout, PyObject* constants, PyObject* data, PyObject* first) {
  if (shares_values() && type_of(data) == &PyTuple_Type)
    return build_from_slots(layout_of(layout), constants, data, first);
  return call_method(package.pure_layout, "build"_py, layout, constants, data, first);
}

Ref changes(PyObject* layout, PyObject* built, PyObject* constants) {
  Ref changed = Ref::steal(PyDict_New());
  for_each_change(layout_of(layout), built, constants,
                  [&](PyObject* name, PyObject* item) { insert(changed, name, item); });
  return changed;
}

}  // namespace parley::native
