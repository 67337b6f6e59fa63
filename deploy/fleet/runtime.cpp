#include "deploy/fleet/runtime.hpp"

#include <cstring>
#include <link.h>

#include "support/error.hpp"

namespace parley::deploy::hosts {

std::map<std::string, std::filesystem::path> loaded_libraries() {
  std::map<std::string, std::filesystem::path> all;
  const auto add = [](dl_phdr_info* library, std::size_t, void* found) {
    // The program and the kernel's vDSO have no path.
    if (const std::filesystem::path file = library->dlpi_name; file.has_parent_path())
      static_cast<decltype(all)*>(found)->emplace(file.filename(), file);
    return 0;
  };
  dl_iterate_phdr(add, &all);
  return all;
}

std::string with_own_loader(std::string program) {
  if (!program.starts_with(ELFMAG)) return program;
  ElfW(Ehdr) header{};
  program.copy(reinterpret_cast<char*>(&header), sizeof header);
  for (std::size_t index = 0; index < header.e_phnum; ++index) {
    ElfW(Phdr) segment{};
    program.copy(reinterpret_cast<char*>(&segment), sizeof segment, header.e_phoff + index * header.e_phentsize);
    if (segment.p_type != PT_INTERP) continue;
    std::string loader = "./" + std::filesystem::path(&program.at(segment.p_offset)).filename().string();
    if (loader.size() >= segment.p_filesz) throw EnvironmentError("cannot ship a program whose loader is " + loader);
    loader.resize(segment.p_filesz);
    return program.replace(segment.p_offset, loader.size(), loader);
  }
  return program;  // it is linked statically
}

}  // namespace parley::deploy::hosts
