#include "targets/load_source.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <set>
#include <unistd.h>

#include "modules/compiled/compile.hpp"
#include "modules/compiled/source_folder.hpp"
#include "modules/installation.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "modules/probes.hpp"
#include "modules/source/cargo.hpp"
#include "modules/source/python_folder.hpp"
#include "modules/tool.hpp"
#include "support/error.hpp"
#include "support/resources.hpp"
#include "targets/kinds.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::targets {
namespace {

std::filesystem::path built_by_go(const std::filesystem::path& folder) {
  constexpr const char* kProgram = ".parley_protocol";  // beside the sources, where findings look for them
  modules::tool_output({"env", "-C", folder, "go", "run", "parley/kit/build", "-o", kProgram},
                       "cannot build " + folder.string());
  return folder / kProgram;
}

// CMake refuses a build folder that was moved or copied with its project.
bool was_configured_elsewhere(const std::filesystem::path& build) {
  constexpr std::string_view kKey = "CMAKE_CACHEFILE_DIR:INTERNAL=";
  std::ifstream cache(build / "CMakeCache.txt");
  for (std::string line; std::getline(cache, line);)
    if (std::error_code absent; line.starts_with(kKey)) return !equivalent(build, line.substr(kKey.size()), absent);
  return false;
}

// parley_adapter puts its programs into one folder. Of several, a file chooses the one with its name.
std::filesystem::path built_by_cmake(const std::filesystem::path& folder, const std::filesystem::path& source) {
  const std::filesystem::path build = folder / ".parley_build";
  const std::string failure = "cannot build " + folder.string();
  if (was_configured_elsewhere(build)) remove_all(build);
  modules::tool_output({"cmake", "-S", folder, "-B", build}, failure);
  modules::tool_output({"cmake", "--build", build, "--parallel", std::to_string(support::usable_cores())}, failure);
  std::set<std::string> programs;
  std::ifstream listed(build / "adapters.txt");
  for (std::string name; listed >> name;) programs.insert(name);
  if (programs.size() == 1) return build / "adapters" / *programs.begin();
  if (programs.contains(source.stem())) return build / "adapters" / source.stem();
  throw InputError(folder.string(), "",
                   fmt::format("expected one adapter, found [{}]; name its file", fmt::join(programs, ", ")));
}

// The Python file or the program; none for C++.
std::optional<std::filesystem::path> hosted_source(const std::filesystem::path& source) {
  if (!exists(source)) throw InputError(source.string(), "", "cannot open it: no such file");
  if (is_cpp_source(source)) return std::nullopt;
  const std::filesystem::path folder = is_directory(source) ? source : absolute(source).parent_path();
  if (const InputKind* kind = kind_of_input(source); kind != nullptr && kind->kit == "kits/cpp")
    return built_by_cmake(folder, source);
  if (is_directory(source))
    if (auto file = modules::python_protocol_in(source)) return file;
  if (source.extension() == ".go" || exists(source / "go.mod")) return built_by_go(folder);
  if (source.extension() == ".rs" || exists(source / "Cargo.toml")) return modules::built_by_cargo(folder, source);
  return is_directory(source) ? std::nullopt : std::optional(source);
}

}  // namespace

bool is_cpp_source(const std::filesystem::path& source) {
  const InputKind* kind = kind_of_input(source);
  if (kind != nullptr && experiment::lists_word(kind->endings, "/"))
    return experiment::lists_word(kind->endings, ".hpp");
  if (is_directory(source)) return !modules::python_protocol_in(source);
  // A module may have any name, and is executable too.
  return source.extension() != ".py" && (source.extension() == ".so" || access(source.c_str(), X_OK) != 0 ||
                                         experiment::file_mentions(source, "parley_module"));
}

void load_user_source(const std::filesystem::path& source, const modules::BuildOptions& options) {
  if (const auto hosted = hosted_source(source))
    return verbs::keep_hosted(modules::plugin<verbs::HostedPlugin>().host(*hosted), *hosted);
  const std::filesystem::path file = modules::module_of_source(source, options);
  std::vector<std::filesystem::path> files;
  if (std::filesystem::is_directory(source)) {
    const modules::SourceFolder folder = modules::read_source_folder(source, modules::installation().includes);
    files = folder.headers;
    files.insert(files.end(), folder.sources.begin(), folder.sources.end());
  }
  modules::offer_probe(*modules::keep_user_module(file, files).table,
                       [source, options] { return modules::probe_of_source(source, options); });
}

}  // namespace parley::targets
