// The codecs of _codec.py, _records.py and _containers.py, as one tree that a few functions walk.
#pragma once

#include <optional>
#include <vector>

#include "python/native/package.hpp"

namespace parley::native {

// In the order of KINDS in _native.py. The pure codec does all the work of a kOther.
enum class Kind : std::uint8_t {
  kOther,
  kBool,
  kInt,
  kNat,
  kId,
  kBytes,
  kDigest,
  kChoice,
  kOptional,
  kUnion,
  kTuple,
  kNamedTuple,
  kRecord,
  kList,  // also a tuple of any length
  kSet,
  kDict
};

inline constexpr std::int64_t kDigestBytes = 32;

// Its objects live as long as the process.
struct Codec {
  PyObject* pure = nullptr;
  Kind kind = Kind::kOther;
  PyObject* cls = nullptr;
  std::vector<const Codec*> parts;
  // The names of a record's fields, the members of a choice, or the factories that a defaultdict may have.
  std::vector<PyObject*> details;
  bool is_claimed = false;  // the value itself is mutable, so it must have one owner
  bool is_copied = false;   // it or a part is
  Table* kept = nullptr;
  PyObject* body_class = nullptr;  // of a Signed
  Table* by_address = nullptr;     // these three are of a record that travels as its slot
  PyObject* by_definition = nullptr;
  std::string define_head;
  Table* entries = nullptr;  // these two are of a container
  PyObject* make = nullptr;

  bool is_container() const { return kind >= Kind::kList; }
  bool is_shared() const { return by_address != nullptr; }
  Py_ssize_t size() const { return std::ssize(parts); }
  const Codec& part(Py_ssize_t index) const { return *parts[static_cast<std::size_t>(index)]; }
  PyObject* detail(Py_ssize_t index) const { return details[static_cast<std::size_t>(index)]; }
};

const Codec& codec_of(PyObject* pure);

// Of a union; none unless the value's class tells it.
std::optional<Py_ssize_t> alternative_of(const Codec& codec, PyObject* value);
// A tuple of the fields of a record or tuple; null unless the value has just the declared ones.
Ref fields_of(const Codec& codec, PyObject* value);
// Whether a container is of the very class that was declared, and so has its usual factory.
bool is_usual_container(const Codec& codec, PyObject* value);

// The value of a slot. It is shared, so a handler may only get a copy.
Ref value_at(const Codec& codec, std::int64_t slot);
Ref copy_of(const Codec& codec, PyObject* value);
Ref lent_copy_of(const Codec& codec, PyObject* value);

// Encodes values, and finds how they differ from their originals.
class Encoder {
 public:
  void encode(const Codec& codec, PyObject* value, std::string& out);
  // Appends nothing if the value is unchanged. False if it must be written whole.
  bool edit(const Codec& codec, PyObject* value, PyObject* original, std::int64_t slot, std::string& out);

  // The mutable objects that it has met. They only serve as addresses.
  std::vector<PyObject*> claims;

 private:
  Ref ask_pure(const Codec& codec, PyObject* method, const auto&... arguments);
  bool encode_usual(const Codec& codec, PyObject* value, std::string& out);
  bool encode_fields(const Codec& codec, PyObject* value, std::string& out);
  bool refer(const Codec& codec, PyObject* value, std::string& out);
  bool encode_container(const Codec& codec, PyObject* value, std::string& out);
  void encode_set(const Codec& element, PyObject* set, std::string& out);

  bool is_intact(const Codec& codec, PyObject* value, PyObject* original);
  bool are_fields_intact(const Codec& codec, PyObject* fields, PyObject* original);
  bool are_entries_intact(const Codec& codec, PyObject* value, PyObject* original);
  Py_ssize_t count_intact(const Codec& part, PyObject* now, PyObject* before, Py_ssize_t most, bool from_back);
  bool edit_set(const Codec& codec, PyObject* value, PyObject* original, std::string& out);
  void edit_sequence(const Codec& codec, PyObject* value, PyObject* original, std::string& out);

  std::uint64_t conversions_ = 0;  // as in _store.py
};

// What the pure codec claims and converts counts as if this encoder had done it.
Ref Encoder::ask_pure(const Codec& codec, PyObject* method, const auto&... arguments) {
  const std::int64_t conversions = integer_in(package.conversions.of(package.store));
  const Py_ssize_t first = PyList_Size(package.claims);
  Ref result = call_method(codec.pure, method, arguments...);
  conversions_ += conversions != integer_in(package.conversions.of(package.store)) ? 1U : 0U;
  const Py_ssize_t last = PyList_Size(package.claims);
  for (Py_ssize_t at = first; at < last; ++at) claims.push_back(PyList_GetItem(package.claims, at));
  checked(PyList_SetSlice(package.claims, first, last, nullptr));
  return result;
}

}  // namespace parley::native
