#include "python/native/text.hpp"

#include <array>
#include <charconv>
#include <unordered_map>
#include <vector>

#include "python/native/package.hpp"

namespace parley::native {
namespace {

constexpr int kDeepestText = 32;  // a list may contain itself, and the pure code then raises the error

struct RecordText {
  std::string opening;
  std::vector<PyObject*> names;
};

std::string_view characters_in(PyObject* text) {
  Py_ssize_t size = 0;
  const char* data = PyUnicode_AsUTF8AndSize(text, &size);
  if (data == nullptr) throw Raised{};
  return {data, static_cast<std::size_t>(size)};
}

// Null until the pure code has met the class, and for one that it treats specially.
const RecordText* record_text_of(PyObject* cls) {
  static std::unordered_map<PyObject*, RecordText> known;
  if (const auto found = known.find(cls); found != known.end()) return &found->second;
  const Ref layout = find(package.text_layouts, cls);
  if (layout == nullptr || is_true(tuple_item(layout, 2)) ||
      checked(PySet_Contains(attribute(package.store, "recursive"_py), cls)) != 0)
    return nullptr;
  RecordText text{std::string(characters_in(tuple_item(layout, 0))), {}};
  const Ref names = tuple_item(layout, 1);
  for (Py_ssize_t at = 0; at < size_of(names); ++at) text.names.push_back(list_item(names, at).release());
  return &known.emplace(cls, std::move(text)).first->second;
}

// As ascii() does.
void write_bytes(std::string_view data, std::string& out) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const char quote = data.find('\'') != data.npos && data.find('"') == data.npos ? '"' : '\'';
  const std::size_t first = out.size();
  out.resize(first + 3 + 4 * data.size());
  char* next = &out[first];
  const auto write = [&](auto... characters) { ((*next++ = characters), ...); };
  write('b', quote);
  for (const char one : data) {
    const auto code = static_cast<std::uint8_t>(one);
    if (one == '\t' || one == '\n' || one == '\r') {
      write('\\', one == '\t' ? 't' : one == '\n' ? 'n' : 'r');
    } else if (code < ' ' || code > '~') {
      write('\\', 'x', kDigits[code / 16U], kDigits[code % 16U]);
    } else {
      one == quote || one == '\\' ? write('\\', one) : write(one);
    }
  }
  write(quote);
  out.resize(static_cast<std::size_t>(next - out.data()));
}

void write_text(PyObject* value, int depth, std::string& out);

// `part` returns the Ref of each.
void write_parts(Py_ssize_t count, const auto& part, int depth, std::string& out) {
  for (Py_ssize_t index = 0; index < count; ++index) {
    if (index > 0) out += ", ";
    write_text(part(index), depth + 1, out);
  }
}

bool write_compound(PyObject* value, int depth, std::string& out) {
  if (PyObject* cls = type_of(value); cls == &PyTuple_Type || cls == &PyList_Type) {
    const auto item = cls == &PyList_Type ? &list_item : &tuple_item;
    const Py_ssize_t size = size_of(value);
    out += '(';
    write_parts(
        size, [&](Py_ssize_t at) { return item(value, at); }, depth, out);
    return out += size == 1 ? ",)" : ")", true;
  }
  const RecordText* record = record_text_of(type_of(value));
  if (record == nullptr) return false;
  const auto field = [&](Py_ssize_t at) { return attribute(value, record->names[static_cast<std::size_t>(at)]); };
  out += record->opening;
  write_parts(std::ssize(record->names), field, depth, out);
  return out += "]}", true;
}

void write_text(PyObject* value, int depth, std::string& out) {
  if (std::int64_t number = 0; read_integer(value, number)) {
    std::array<char, 20> digits{};
    return void(out.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr));
  }
  if (type_of(value) == &PyBytes_Type) return write_bytes(bytes_in(value), out);
  if (value == none()) return void(out += "None");
  if (depth == kDeepestText || !write_compound(value, depth, out)) out += characters_in(call(package.pure_text, value));
}

}  // namespace

Ref digested_text(PyObject* value) {
  constexpr std::size_t kUsualBytes = 1000;
  std::string text;
  text.reserve(kUsualBytes);
  write_text(value, 0, text);
  return bytes(text);
}

}  // namespace parley::native
