#include "modules/toolchain.hpp"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <sstream>
#include <unistd.h>

#include "modules/build_cache.hpp"
#include "modules/installation.hpp"
#include "modules/libraries.hpp"
#include "modules/tool.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

std::string identity_on_path(const std::string& program) {
  const std::filesystem::path file = program_on_path(program);
  return file.empty() ? "" : file_identity(file);
}

// The same bounds as in cmake/Toolchain.cmake. Clang also defines __GNUC__, as 4.
bool is_supported(const std::vector<std::string>& macros) {
  const auto is_at_least = [&](std::string_view definition, int least) {
    return std::ranges::any_of(macros, [&](const std::string& macro) {
      return macro.starts_with(definition) && std::stoi(macro.substr(definition.size())) >= least;
    });
  };
  return is_at_least("#define __GNUC__ ", 16) || is_at_least("#define __clang_major__ ", 22);
}

}  // namespace

std::vector<std::string> compiler_command() {
  std::vector<std::string> command = installation().compiler;
  const std::string program = variable_or("PARLEY_CXX");
  if (!program.empty() && !command.empty()) command.front() = program;
  return command;
}

Toolchain describe_toolchain(std::vector<std::string> command) {
  command.insert(command.end(), {"-E", "-dM", "-v", "-x", "c++", "/dev/null"});
  const std::string refusal = command.front() + " is not a supported compiler; use GCC 16 or Clang 22 (PARLEY_CXX)";
  std::istringstream lines(tool_output(command, refusal));
  std::vector<std::string> parts{identity_on_path(command.front()), identity_on_path("as"), identity_on_path("ld")};
  // The report shows the effect of CPATH, GCC_EXEC_PREFIX and the like, but not of these.
  for (const char* name : {"LIBRARY_PATH", "LD_RUN_PATH", "SOURCE_DATE_EPOCH"}) parts.push_back(variable_or(name));
  Toolchain toolchain;
  std::vector<std::string> macros;
  for (std::string line; std::getline(lines, line);) {
    (line.starts_with("#define ") ? macros : parts).push_back(line);
    // Headings may be translated. An indented line is a folder of the search path, or the compiler proper's command.
    if (!line.starts_with(' ')) continue;
    if (std::error_code too_long; std::filesystem::is_directory(line.substr(1), too_long)) {
      toolchain.search_path.push_back(line.substr(1));
    } else if (std::filesystem::path program; std::istringstream(line) >> program) {
      parts.push_back(file_identity(program));
    }
  }
  if (!is_supported(macros)) throw EnvironmentError(refusal);
  std::ranges::sort(macros);
  toolchain.macros = digest_of(macros);
  toolchain.identity = digest_of({digest_of(parts), toolchain.macros});
  return toolchain;
}

// Takes the name after every `include` and `include_next`, also in comments and skipped code: too many do no harm.
void HeaderLookups::add(const std::string& file, std::string_view text) {
  // A macro may have named this file.
  for (const std::string& folder : search_path_)
    if (file.starts_with(folder)) searched_.insert(file.substr(folder.size() + (file[folder.size()] == '/' ? 1 : 0)));
  constexpr std::string_view kWord = "include";
  constexpr std::string_view kNext = "_next";
  while (const void* word = memmem(text.data(), text.size(), kWord.data(), kWord.size())) {
    text.remove_prefix(static_cast<std::size_t>(static_cast<const char*>(word) - text.data()) + kWord.size());
    const std::size_t open = text.find_first_not_of(" \t(\\\r\n", text.starts_with(kNext) ? kNext.size() : 0);
    if (open == std::string_view::npos || (text[open] != '<' && text[open] != '"')) continue;
    const std::string name(text.substr(open + 1, text.find_first_of(">\"\n", open + 1) - open - 1));
    if (name.empty()) continue;
    (name.starts_with('/') ? direct_ : searched_).insert(name);
    if (text[open] == '"') direct_.insert(file.substr(0, file.rfind('/') + 1) + name);
  }
}

std::vector<std::string> HeaderLookups::candidates() const {
  const auto exists = [](const std::string& path) { return access(path.c_str(), F_OK) == 0; };
  std::vector<std::string> found;
  std::ranges::copy_if(direct_, std::back_inserter(found), exists);
  for (const std::string& folder : search_path_) {
    const std::string prefix = folder + "/";
    std::string parent;  // the names are sorted, so one lookup rules out all that are in a missing subfolder
    bool has_parent = true;
    for (const std::string& name : searched_) {
      if (parent.empty() || !name.starts_with(parent)) {
        parent = name.substr(0, name.find('/') + 1);
        has_parent = parent.empty() || exists(prefix + parent);
      }
      if (has_parent && exists(prefix + name)) found.push_back(prefix + name);
    }
  }
  return found;
}

}  // namespace parley::modules
