// A plugin is a shared library of whole folders that only some commands need (cmake/Library.cmake). It exports one
// table of functions, a struct that derives from Plugin and names the plugin in kName. Other code calls it only through
// that table, and a checkout builds it on first use. Callers in a lower folder know only a base of the table.
#pragma once

namespace parley::modules {

struct Plugin {};

// Throws EnvironmentError if it cannot be built or loaded.
const Plugin& load_plugin(const char* name);

template <class Table>
const Table& plugin() {
  static const auto& table = static_cast<const Table&>(load_plugin(Table::kName));
  return table;
}

}  // namespace parley::modules
