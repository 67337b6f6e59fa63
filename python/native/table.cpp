#include "python/native/table.hpp"

#include <algorithm>
#include <bit>
#include <memory>

namespace parley::native {
namespace {

struct TableObject {
  PyObject head;
  Table* table;
};

Table& own_table(PyObject* self) {
  return *reinterpret_cast<TableObject*>(self)->table;
}

PyObject* found_in(PyObject* self, PyObject* key) {
  std::int64_t number = 0;
  return read_integer(key, number) ? own_table(self).find(number) : nullptr;
}

PyObject* get_or_default(PyObject* self, PyObject* const* given, Py_ssize_t count) {
  PyObject* found = count > 0 ? found_in(self, given[0]) : nullptr;
  return Ref::share(found != nullptr ? found : count > 1 ? given[1] : none()).release();
}

PyObject* get_entry(PyObject* self, PyObject* key) {
  return for_python([&] {
    if (found_in(self, key) == nullptr) raise(PyExc_KeyError, "a cache lacks this key");
    return Ref::share(found_in(self, key));
  });
}

int set_entry(PyObject* self, PyObject* key, PyObject* value) {
  PyObject* done = for_python([&] {
    if (value == nullptr) raise(PyExc_TypeError, "a cache drops its entries only all at once");
    own_table(self).insert(integer_in(key), value);
    return Ref::share(none());
  });
  Py_DecRef(done);
  return done != nullptr ? 0 : -1;
}

int has_entry(PyObject* self, PyObject* key) {
  return found_in(self, key) != nullptr ? 1 : 0;
}

int has_entries(PyObject* self) {
  return own_table(self).is_empty() ? 0 : 1;
}

PyObject* clear_entries(PyObject* self, PyObject* const*, Py_ssize_t) {
  own_table(self).clear();
  return Ref::share(none()).release();
}

PyObject* table_type() {
  static PyMethodDef methods[] = {{"get", reinterpret_cast<void*>(&get_or_default), METH_FASTCALL, nullptr},
                                  {"clear", reinterpret_cast<void*>(&clear_entries), METH_FASTCALL, nullptr},
                                  {}};
  static PyType_Slot slots[] = {{Py_mp_subscript, reinterpret_cast<void*>(&get_entry)},
                                {Py_mp_ass_subscript, reinterpret_cast<void*>(&set_entry)},
                                {Py_sq_contains, reinterpret_cast<void*>(&has_entry)},
                                {Py_nb_bool, reinterpret_cast<void*>(&has_entries)},
                                {Py_tp_methods, methods},
                                {}};
  static PyType_Spec spec{"parley._native.Table", sizeof(TableObject), 0,
                          Py_TPFLAGS_DISALLOW_INSTANTIATION | Py_TPFLAGS_IMMUTABLETYPE, slots};
  static PyObject* const type = Ref::steal(PyType_FromSpec(&spec)).release();
  return type;
}

}  // namespace

void Table::insert(std::int64_t key, PyObject* value) {
  constexpr std::size_t kLeastEntries = 16;
  owned_.push_back(Ref::share(value));
  if (column_ != nullptr) {
    const auto slot = static_cast<std::size_t>(key);
    if (slot > UINT32_MAX) raise(PyExc_IndexError, "expected a slot");
    if (slot >= column_->size()) column_->resize(slot + 1);
    if (auto& first = (*column_)[slot]; first.first == nullptr || first.first == this)
      return void(first = {this, value});
  }
  if (2 * size_ >= entries_.size()) {
    const std::vector<Entry> old =
        std::exchange(entries_, std::vector<Entry>(std::max(kLeastEntries, 2 * entries_.size())));
    shift_ = std::countl_zero(std::uint64_t{entries_.size() - 1});
    for (const Entry& entry : old)
      if (entry.value != nullptr) entries_[place_of(entry.key)] = entry;
  }
  Entry& entry = entries_[place_of(key)];
  size_ += entry.value == nullptr ? 1U : 0U;
  entry = {key, value};
}

// Freeing an object may run Python code, so the table is empty by then.
void Table::clear() {
  std::ranges::fill(entries_, Entry{});
  size_ = 0;
  if (column_ != nullptr) column_->clear();
  std::exchange(owned_, {}).clear();
}

Ref new_table(PyObject* keys) {
  static Table::Column values;
  static Table::Column entries;
  const std::array<Table::Column*, 3> columns{nullptr, &values, &entries};
  Table::Column* column = columns[static_cast<std::size_t>(integer_in(keys)) % columns.size()];
  Ref made = Ref::steal(PyType_GenericAlloc(table_type(), 0));
  reinterpret_cast<TableObject*>(static_cast<PyObject*>(made))->table = std::make_unique<Table>(column).release();
  return made;
}

Table& table_in(PyObject* object) {
  if (type_of(object) != table_type()) raise(PyExc_TypeError, "expected a native table");
  return own_table(object);
}

}  // namespace parley::native
