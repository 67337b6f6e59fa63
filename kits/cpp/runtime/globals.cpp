// Gives each node its own copy of the globals that Protocol::node_globals names. Their bytes are put in place for each
// step. The program's symbols say where they are, so this also reaches a static variable within a function.
// It also notes which other globals the steps change, to name them if a repeated step differs.
#include <algorithm>
#include <cstring>
#include <fstream>
#include <link.h>
#include <ranges>
#include <span>

#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

struct NodeGlobals {
  std::vector<std::span<char>> variables;
  std::string first_values;
};

// Null unless there are any.
constinit NodeGlobals* node_globals = nullptr;

struct Watch {
  std::span<const volatile std::uint64_t> words;  // a sanitizer would report memcmp between the variables
  std::vector<std::uint64_t> last_seen;
  std::vector<std::uint64_t> changed_bits;
};

// Null until the program serves, and if its data is too large.
constinit Watch* global_watch = nullptr;
constinit unsigned first_uses = 0;  // that are under way

struct Variable {
  std::string symbol;
  std::span<char> bytes;
};

template <class T>
std::vector<T> read_table(std::ifstream& file, std::uint64_t offset, std::uint64_t bytes) {
  std::vector<T> all(bytes / sizeof(T));
  file.seekg(static_cast<std::streamoff>(offset));
  if (!file.read(reinterpret_cast<char*>(all.data()), static_cast<std::streamsize>(all.size() * sizeof(T))))
    refuse("node_globals: cannot read the symbols of " + own_file());
  return all;
}

// Empty for the kit's own. The guard that says whether a static variable has been initialised has the same name.
std::string name_of_variable(const std::string& symbol) {
  std::string name = symbol.substr(0, symbol.find('.'));  // in C, a number follows the name of a static variable
  if (name.starts_with("_Z")) name = demangled(name.c_str());
  if (name.ends_with(']')) name.resize(name.rfind('['));
  if (name.starts_with("guard variable for ")) name.erase(0, std::strlen("guard variable for "));
  return name.starts_with("parley::kit::") ? "" : name;
}

bool is_named(const std::string& symbol, const std::string& wanted) {
  if (symbol.find(wanted.substr(wanted.rfind(':') + 1)) == std::string::npos) return false;
  const std::string name = name_of_variable(symbol);
  return !name.empty() && (name == wanted || name.ends_with("::" + wanted));
}

// None if the program is stripped.
std::vector<Variable> all_variables() {
  std::ifstream file(own_file(), std::ios::binary);
  const auto header = read_table<ElfW(Ehdr)>(file, 0, sizeof(ElfW(Ehdr))).front();
  const auto sections = read_table<ElfW(Shdr)>(file, header.e_shoff, header.e_shnum * sizeof(ElfW(Shdr)));
  const auto text_of = [&](std::size_t at) {
    return read_table<char>(file, sections[at].sh_offset, sections[at].sh_size);
  };
  const auto table = std::ranges::find(sections, ElfW(Word){SHT_SYMTAB}, &ElfW(Shdr)::sh_type);
  if (table == sections.end()) return {};
  const std::vector<char> names = text_of(table->sh_link);
  const std::vector<char> titles = text_of(header.e_shstrndx);
  std::vector<Variable> all;
  for (const auto& symbol : read_table<ElfW(Sym)>(file, table->sh_offset, table->sh_size)) {
    if (ELF64_ST_TYPE(symbol.st_info) != STT_OBJECT || symbol.st_shndx >= sections.size()) continue;
    const std::string_view title = &titles[sections[symbol.st_shndx].sh_name];
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the symbol gives the address as a number
    const std::span bytes(reinterpret_cast<char*>(own_code.base + symbol.st_value), symbol.st_size);
    if (title == ".data" || title == ".bss") all.push_back({&names[symbol.st_name], bytes});
  }
  return all;
}

std::vector<std::span<char>> variables_named(const std::string& wanted) {
  const std::vector<Variable> all = all_variables();
  if (all.empty()) refuse("node_globals needs the program's symbols; do not strip it");
  std::vector<std::span<char>> found;
  for (const Variable& variable : all)
    if (is_named(variable.symbol, wanted)) found.push_back(variable.bytes);
  if (found.empty()) refuse("node_globals names " + wanted + ", which is no global or static variable of the program");
  return found;
}

void look_at_globals(bool counts_changes) {
  if (global_watch == nullptr) return;
  auto& [words, last_seen, changed_bits] = *global_watch;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const std::uint64_t word = words[at];
    if (counts_changes) changed_bits[at] |= word ^ last_seen[at];
    last_seen[at] = word;
  }
}

bool has_changed(std::span<char> variable) {
  const auto bits = std::as_bytes(std::span(global_watch->changed_bits));
  const std::size_t offset =
      reinterpret_cast<std::uintptr_t>(variable.data()) - reinterpret_cast<std::uintptr_t>(global_watch->words.data());
  return offset < bits.size() && variable.size() <= bits.size() - offset &&
         std::ranges::any_of(bits.subspan(offset, variable.size()), [](std::byte one) { return one != std::byte{}; });
}

}  // namespace

void watch_globals() {
  constexpr std::size_t kMostWords = 1 << 20;  // each first use of a static variable reads them all twice
  constexpr std::size_t kWord = sizeof(std::uint64_t);
  const auto [begin, end] = segment_of(&global_watch);
  const std::size_t count = (end + kWord - 1) / kWord - begin / kWord;
  if (count > kMostWords) return;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives the address as a number
  static Watch kept{{reinterpret_cast<const std::uint64_t*>(begin - begin % kWord), count},
                    std::vector<std::uint64_t>(count),
                    std::vector<std::uint64_t>(count)};
  global_watch = &kept;
  look_at_globals(false);
}

void begin_first_use() {
  ++quiet_depth;
  if (first_uses++ == 0) look_at_globals(true);
}

void end_first_use() {
  if (--first_uses == 0) look_at_globals(false);
  --quiet_depth;
}

void explain_changed_globals() {
  constexpr std::size_t kMostNames = 12;
  if (global_watch == nullptr) return;
  look_at_globals(true);
  std::set<std::string> names;
  for (const auto& [symbol, bytes] : all_variables()) {
    const bool is_imported = symbol.find('@') != std::string::npos;  // as std::cout is
    if (is_imported || !has_changed(bytes) || is_node_global(bytes.data())) continue;
    if (const std::string name = name_of_variable(symbol); !name.empty())
      names.insert(name.substr(name.rfind(':') + 1));
  }
  if (names.empty()) return;
  std::string list;
  for (const std::string& name : names | std::views::take(kMostNames)) list += (list.empty() ? "" : ", ") + name;
  if (names.size() > kMostNames) list += " and " + std::to_string(names.size() - kMostNames) + " more";
  add_item(Item::kLog, 0, 0,
           "steps have changed these globals, which nodes share unless Protocol::node_globals names them: " + list);
}

void find_node_globals(const std::vector<std::string>& names) {
  static NodeGlobals found;
  for (const std::string& name : names) std::ranges::copy(variables_named(name), std::back_inserter(found.variables));
  if (found.variables.empty()) return;
  node_globals = &found;
  save_globals(found.first_values);
}

void save_globals(std::string& saved) {
  if (node_globals == nullptr) return;
  saved.clear();
  for (const std::span<char> variable : node_globals->variables) saved.append(variable.data(), variable.size());
}

void restore_globals(std::string_view saved) {
  if (node_globals == nullptr) return;
  if (saved.empty()) saved = node_globals->first_values;
  for (const std::span<char> variable : node_globals->variables)
    saved.remove_prefix(saved.copy(variable.data(), variable.size()));
}

bool is_node_global(const void* address) {
  return node_globals != nullptr &&
         std::ranges::any_of(node_globals->variables, [&](std::span<char> one) { return lies_within(address, one); });
}

}  // namespace parley::kit::detail
