#include "modules/installation.hpp"

#include <atomic>
#include <dlfcn.h>
#include <fmt/format.h>

#include "experiment/document.hpp"
#include "modules/tool.hpp"
#include "modules/toolchain.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

std::atomic<bool> build_notes_silenced{false};

std::vector<std::string> texts_of(const Place& list) {
  std::vector<std::string> texts;
  for (const Place& element : list.elements()) texts.push_back(element.text());
  return texts;
}

Installation read_installation() {
  Dl_info self{};
  if (dladdr(&build_notes_silenced, &self) == 0) throw EnvironmentError("cannot locate Parley's library");
  Installation found;
  found.library = std::filesystem::canonical(self.dli_fname);
  const std::filesystem::path folder = found.library.parent_path();
  const nlohmann::json document = support::read_json_file(folder / "parley.json");
  const Place root(document, folder / "parley.json");
  found.modules = folder / "modules";
  found.data = (folder / root.require("data").text()).lexically_normal();
  for (const std::string& path : texts_of(root.require("includes")))
    found.includes.push_back((folder / path).lexically_normal());
  found.compiler = texts_of(root.require("compiler"));
  // A package names the compiler of the machine that has built it.
  if (std::error_code absent; !found.compiler.empty() && !std::filesystem::exists(found.compiler.front(), absent))
    found.compiler.front() = kIsBuiltWithGcc ? "g++" : "clang++";
  found.build = texts_of(root.require("build"));
  found.protocols = texts_of(root.require("protocols"));
  found.studies = texts_of(root.require("studies"));
  found.builds_studies = root.require("builds_studies").json() == true;
  for (const auto& [name, list] : root.require("libraries").members()) found.libraries[name] = texts_of(list);
  return found;
}

// Building the program touches `epoch` if any source changed; building a target touches its stamp.
bool is_current(const std::filesystem::path& file) {
  std::error_code missing;
  const auto stamp = std::filesystem::last_write_time(file.string() + ".stamp", missing);
  return !missing && std::filesystem::exists(file) &&
         stamp >= std::filesystem::last_write_time(installation().modules / "epoch", missing);
}

std::filesystem::path built(const std::string& file_name, const std::string& target, const std::string& what) {
  const Installation& self = installation();
  std::filesystem::path file = self.modules / file_name;
  if (self.build.empty() || is_current(file)) return file;
  note_build("building " + what + " on first use");
  const std::string library = file_identity(self.library);
  // Two builds in one tree would corrupt it.
  std::vector<std::string> words{"flock", self.modules / "lock"};
  words.insert(words.end(), self.build.begin(), self.build.end());
  words.push_back(target);
  run_tools({words}, "cannot build " + what);
  if (file_identity(self.library) != library)
    throw EnvironmentError("Parley's sources had changed, so the program was rebuilt too; run the command again");
  return file;
}

}  // namespace

const Installation& installation() {
  static const Installation found = read_installation();
  return found;
}

std::filesystem::path built_in_module(const std::string& name) {
  return built(name + ".so", "module_" + name, "the module " + name);
}

bool has_study(const std::string& name) {
  const Installation& self = installation();
  return self.build.empty() ? std::filesystem::exists(self.modules / ("study_" + name + ".so")) : self.builds_studies;
}

std::filesystem::path built_in_probe(const std::string& name) {
  return built(name + ".probe.so", "probe_" + name, "the instrumented handlers of " + name);
}

std::filesystem::path built_in_library(const std::string& name) {
  return built("lib" + name + ".a", "library_" + name, "the library " + name);
}

std::string file_identity(const std::filesystem::path& file) {
  std::error_code ignored;
  return fmt::format("{} {} {}", file.string(), std::filesystem::file_size(file, ignored),
                     std::filesystem::last_write_time(file, ignored).time_since_epoch().count());
}

void note_build(const std::string& text) {
  if (!build_notes_silenced) fmt::print(stderr, "parley: {}\n", text);
}

void silence_build_notes() {
  build_notes_silenced = true;
}

}  // namespace parley::modules
