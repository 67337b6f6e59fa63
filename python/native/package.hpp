// What the native code shares with the pure package: its objects, and the numbers and items of _wire.py.
//
// The native code only does the usual work of calls that share values. It keeps the pure code's caches, and gives the
// same bytes. Whatever is unusual or wrong, it hands to the pure code, so each rule and refusal is written once.
#pragma once

#include <string>

#include "python/native/table.hpp"

namespace parley::native {

struct Codec;

// These live as long as the process.
struct Package {
  PyObject* store = nullptr;
  PyObject* reply = nullptr;
  PyObject* schema = nullptr;
  PyObject* shape_of = nullptr;
  PyObject* stop = nullptr;
  PyObject* garbled = nullptr;
  PyObject* signed_class = nullptr;
  PyObject* stateful_class = nullptr;
  PyObject* text_layouts = nullptr;
  PyObject* ran = nullptr;
  PyObject* comparisons = nullptr;
  PyObject* require_unchanged_results = nullptr;
  PyObject* pure_layout = nullptr;
  PyObject* pure_encoded = nullptr;
  PyObject* pure_receive = nullptr;
  PyObject* pure_text = nullptr;
  // Of the store:
  PyObject* definitions = nullptr;
  Table* frozen = nullptr;
  PyObject* claims = nullptr;
  Member is_on, defined, computed, conversions, global_objects, parameter_parts, computed_parts;
  // Of the reply:
  Member items, flags, answers, may_act, is_open, settled, refusal, ticks;
  // Of a node or monitor:
  Member data, first, read, values;
  // Of the schema:
  PyObject* statements = nullptr;
  const Codec* message = nullptr;
  const Codec* timer = nullptr;
  const Codec* output = nullptr;
};

inline Package package;

inline bool shares_values() {
  return package.is_on.in(package.store) == truth(true);
}

inline void add_item(PyObject* item) {
  append(package.items.of(package.reply), item);
}

// Returns the result of `quick`, unless that is null or raises an error. Only the end of the call passes through.
Ref or_else(const auto& quick, const auto& pure) {
  try {
    if (Ref result = quick()) return result;
  } catch (const Raised&) {
    if (PyErr_ExceptionMatches(package.stop) != 0) throw;
    PyErr_Clear();
  }
  return pure();
}

inline void put(std::string& out, std::int64_t number) {
  auto left = static_cast<std::uint64_t>(number);
  for (; left >= 0x80; left >>= 7) out += static_cast<char>(left | 0x80);
  out += static_cast<char>(left);
}

inline void put_blob(std::string& out, std::string_view blob) {
  put(out, std::ssize(blob));
  out += blob;
}

// `head` is an item up to its blob.
inline Ref item_with(std::string_view head, std::string_view blob) {
  std::string item(head);
  put_blob(item, blob);
  return bytes(item);
}

class Reader {
 public:
  Reader(Ref data, std::size_t at) : data_(std::move(data)), view_(bytes_in(data_)), at_(at) {}

  PyObject* data() const { return data_; }
  std::size_t at() const { return at_; }
  void move_to(std::size_t at) { at_ = at; }

  std::string_view take(std::int64_t size) {
    if (at_ > view_.size() || static_cast<std::size_t>(size) > view_.size() - at_) fail();
    return view_.substr(std::exchange(at_, at_ + static_cast<std::size_t>(size)), static_cast<std::size_t>(size));
  }
  std::uint8_t byte() { return static_cast<std::uint8_t>(take(1)[0]); }
  std::string_view blob() { return take(number()); }

  // False, without advancing, if it has more than 63 bits.
  bool read_number(std::int64_t& number) {
    const std::size_t first = at_;
    number = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      const std::uint8_t group = byte();
      number |= std::int64_t{group & 0x7f} << shift;
      if (group < 0x80) return true;
    }
    at_ = first;
    return false;
  }
  std::int64_t number() {
    std::int64_t found = 0;
    if (!read_number(found)) fail();
    return found;
  }

  [[noreturn]] static void fail() { raise(PyExc_IndexError, "an encoding does not fit its type"); }

 private:
  Ref data_;
  std::string_view view_;
  std::size_t at_;
};

}  // namespace parley::native
