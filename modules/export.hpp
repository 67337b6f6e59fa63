// The one symbol that a module exports, `parley_module`.
#pragma once

#include <cstdint>

namespace parley::modules {

struct Catalog;
struct ProtocolModule;
struct StudyEntry;

// Modules share C++ types with the program, so they load only into the release that they were built for. Raise this
// when one of those types changes between releases.
inline constexpr std::uint32_t kModuleInterface = 11;

// `release` and `interface` keep their places in every version. Exactly one of the other members is set.
struct ModuleExport {
  const char* release = "";
  std::uint32_t interface = kModuleInterface;
  const ProtocolModule* protocol = nullptr;
  StudyEntry (*study)() = nullptr;
  const Catalog* catalog = nullptr;
};

}  // namespace parley::modules
