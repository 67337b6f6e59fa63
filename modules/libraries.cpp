#include "modules/libraries.hpp"

#include <algorithm>
#include <elf.h>
#include <fstream>
#include <sstream>
#include <unistd.h>
#include <vector>

#include "modules/build_cache.hpp"
#include "modules/installation.hpp"
#include "modules/tool.hpp"
#include "support/environment.hpp"

namespace parley::modules {
namespace {

// The system's libraries are large, and change only through packages, which keep a file's date. A user's own may be
// built again, or moved, without a change.
std::string identity_of_library(const std::filesystem::path& file) {
  const bool is_of_system = file.native().starts_with("/lib") || file.native().starts_with("/usr/lib");
  return is_of_system ? file_identity(file) : digest_of_file(file);
}

}  // namespace

std::filesystem::path program_on_path(const std::string& program) {
  if (program.contains('/')) return program;
  std::istringstream folders(variable_or("PATH"));
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const auto file = std::filesystem::path(folder) / program; access(file.c_str(), X_OK) == 0) return file;
  return {};
}

nlohmann::json with_digests_of_files(nlohmann::json document, FunctionRef<std::string(const std::string&)> digest) {
  if (!document.is_object()) return document;
  for (nlohmann::json& member : document) member = with_digests_of_files(std::move(member), digest);
  const auto file = document.find("file");
  if (file != document.end() && file->is_string() && std::filesystem::is_regular_file(file->get<std::string>()))
    *file = digest(file->get<std::string>());
  return document;
}

nlohmann::json with_digests_of_files(nlohmann::json document) {
  return with_digests_of_files(std::move(document), [](const std::string& file) { return digest_of_file(file); });
}

// A line of ldd reads: NAME => PATH (ADDRESS)
std::string digest_of_libraries(const std::filesystem::path& file) {
  std::string magic(SELFMAG, '\0');
  if (!std::ifstream(file, std::ios::binary).read(magic.data(), SELFMAG) || magic != ELFMAG) return {};
  std::istringstream lines(run_until_stopped({"ldd", absolute(file)}, nullptr).output);
  std::vector<std::string> identities;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find('/');
    const std::size_t end = line.rfind(" (0x");
    if (end == std::string::npos || begin > end) continue;
    const std::filesystem::path library = line.substr(begin, end - begin);
    if (library.filename() != installation().library.filename()) identities.push_back(identity_of_library(library));
  }
  std::ranges::sort(identities);
  return digest_of(identities);
}

}  // namespace parley::modules
