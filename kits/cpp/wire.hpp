// Numbers, blobs and the list of types, as docs/hosted.md defines them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <typeindex>
#include <vector>

namespace parley::kit::detail {

// Makes Parley exit 2.
[[noreturn]] void refuse(const std::string& why);

// While one lives, the thread keeps its turn and sees no time pass. It is for code that runs only on a first use.
struct Quiet {
  Quiet();
  ~Quiet();
  Quiet(const Quiet&) = delete;
  Quiet& operator=(const Quiet&) = delete;
};

void put_number(std::string& out, std::uint64_t number);
void put_blob(std::string& out, std::string_view blob);

// After an error, everything reads as zero or empty.
struct Reader {
  std::string_view rest;
  bool has_failed = false;
  bool is_impossible = false;  // no encoder would give a value that was read, but the rest can still be read

  std::string_view take(std::uint64_t size);
  std::uint8_t byte();
  std::uint64_t number();
  std::uint64_t below(std::uint64_t bound);
  std::uint64_t count() { return below((1 << 20) + 1); }  // the interface's limit on elements
  std::string_view blob() { return take(number()); }
};

struct Declared {
  std::string kind;
  std::vector<std::size_t> parts = {};
  std::string name = {};
  std::vector<std::string> names = {};

  friend bool operator==(const Declared&, const Declared&) = default;
};

struct Types {
  std::vector<Declared> all;
  std::map<std::type_index, std::optional<std::size_t>> known;  // none while its parts are declared

  // Equal types share an index, since the adversary moves values between places of one type.
  std::size_t add(Declared type);
};

std::string demangled(const char* name);
// Without namespaces and arguments of templates or functions.
std::string plain_name(std::string_view name);

}  // namespace parley::kit::detail
