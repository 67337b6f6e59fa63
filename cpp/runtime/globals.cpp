// Gives each node its own copy of the globals that Protocol::node_globals names. Their bytes are put in place for each
// step. The program's symbols say where they are, so this also reaches a static variable within a function.
#include <algorithm>
#include <cstring>
#include <fstream>
#include <link.h>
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

template <class T>
std::vector<T> read_table(std::ifstream& file, std::uint64_t offset, std::uint64_t bytes) {
  std::vector<T> all(bytes / sizeof(T));
  file.seekg(static_cast<std::streamoff>(offset));
  if (!file.read(reinterpret_cast<char*>(all.data()), static_cast<std::streamsize>(all.size() * sizeof(T))))
    refuse("node_globals: cannot read the symbols of " + own_file());
  return all;
}

// The guard that says whether a static variable has been initialised ends with the same name.
bool is_named(const char* symbol, const std::string& wanted) {
  std::string name(symbol, std::strcspn(symbol, "."));  // in C, a number follows the name of a static variable
  if (name.find(wanted.substr(wanted.rfind(':') + 1)) == std::string::npos) return false;
  if (name.starts_with("_Z")) name = demangled(name.c_str());
  if (name.ends_with(']')) name.resize(name.rfind('['));
  if (name.starts_with("guard variable for ")) name.erase(0, std::strlen("guard variable for "));
  return !name.starts_with("parley::kit::") && (name == wanted || name.ends_with("::" + wanted));
}

std::vector<std::span<char>> variables_named(const std::string& wanted) {
  std::ifstream file(own_file(), std::ios::binary);
  const auto header = read_table<ElfW(Ehdr)>(file, 0, sizeof(ElfW(Ehdr))).front();
  const auto sections = read_table<ElfW(Shdr)>(file, header.e_shoff, header.e_shnum * sizeof(ElfW(Shdr)));
  const auto text_of = [&](std::size_t at) {
    return read_table<char>(file, sections[at].sh_offset, sections[at].sh_size);
  };
  const auto table = std::ranges::find(sections, ElfW(Word){SHT_SYMTAB}, &ElfW(Shdr)::sh_type);
  if (table == sections.end()) refuse("node_globals needs the program's symbols; do not strip it");
  const std::vector<char> names = text_of(table->sh_link);
  const std::vector<char> titles = text_of(header.e_shstrndx);
  std::vector<std::span<char>> found;
  for (const auto& symbol : read_table<ElfW(Sym)>(file, table->sh_offset, table->sh_size)) {
    if (ELF64_ST_TYPE(symbol.st_info) != STT_OBJECT || symbol.st_shndx >= sections.size()) continue;
    const std::string_view title = &titles[sections[symbol.st_shndx].sh_name];
    if ((title == ".data" || title == ".bss") && is_named(&names[symbol.st_name], wanted))
      // NOLINTNEXTLINE(performance-no-int-to-ptr): the symbol gives the address as a number
      found.emplace_back(reinterpret_cast<char*>(own_code.base + symbol.st_value), symbol.st_size);
  }
  if (found.empty()) refuse("node_globals names " + wanted + ", which is no global or static variable of the program");
  return found;
}

}  // namespace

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
