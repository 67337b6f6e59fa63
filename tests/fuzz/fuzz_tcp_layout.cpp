// Any first record of a log, and any mark beside it: reading terminates, and what is converted is a value's bytes.
#include <map>
#include <variant>

#include "net/tcp/stored_types.hpp"
#include "net/tcp/wal_mark.hpp"
#include "protocols/core/added.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/reflect/describe.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

using namespace parley;
using tcp::StoredTypes;

enum class Colour : std::uint8_t { kRed, kGreen };
struct Leaf {
  std::string text;
  Colour colour = Colour::kGreen;
};
struct Old {
  Added<Leaf> extra;
  std::map<std::uint32_t, std::variant<Leaf, bool>> leaves;
  ProcessSet peers;
  std::vector<Old> more;
};
struct New {
  std::vector<New> more;
  ProcessSet peers;
  Added<Leaf> extra;
  std::map<std::uint32_t, std::variant<bool, Leaf>> leaves;
};

template <class T>
StoredTypes types_of() {
  return {reflect::Description<T>::kType, reflect::Description<T>::kType, nullptr, {{"n", "3"}}};
}

}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  Old value{Leaf{"extra"}, {{1, Leaf{"one"}}, {2, true}}, {ProcessId{3}}, {}};
  value.more = {value};
  Bytes record;
  types_of<Old>().for_writing(StoredTypes::Root::kEntry, encode(value), record);
  return {record, tcp::encode_wal_mark({7, {8, 9}})};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const ByteView input = fuzz::view(data, size);
  if (const auto mark = tcp::parse_wal_mark(input))
    check(std::ranges::equal(tcp::encode_wal_mark(*mark), input), "a mark has one encoding");
  StoredTypes types = types_of<New>();
  const auto record = types.read_layout(input);
  if (!record) return 0;
  check(record->size() <= size, "the record lies in the input");
  const auto value = types.read_value(StoredTypes::Root::kEntry, *record, false);
  if (const auto read = value ? decode<New>(*value).value : std::nullopt)
    check(std::ranges::equal(encode(*read), *value), "a converted value is canonical");
  return 0;
}
