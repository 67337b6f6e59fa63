#include "modules/compiled/build_options.hpp"

#include "experiment/document.hpp"
#include "modules/tool.hpp"

namespace parley::modules {
namespace {

std::vector<Place> listed_words(const Place& root, std::string_view key) {
  if (!root.has(key)) return {};
  std::vector<Place> words = root.require(key).elements();
  for (const Place& word : words)
    if (word.text().empty()) word.fail("expected a text that is not empty");
  return words;
}

void add_library(const Place& library, const std::filesystem::path& folder, Dependencies& found) {
  const std::string name = library.text();
  if (name.starts_with('-')) library.fail("expected a name, such as z for -lz, or a file");
  if (name.find('/') == std::string::npos && !name.ends_with(".a") && !name.ends_with(".so")) {
    found.library_names.push_back(name);
    return found.link_flags.push_back("-l" + name);
  }
  const std::filesystem::path file = folder / name;
  if (!std::filesystem::is_regular_file(file)) library.fail("cannot open " + file.string() + ": no such file");
  found.library_files.push_back(file);
  found.link_flags.insert(found.link_flags.end(), {file, "-Xlinker", "-rpath=" + file.parent_path().string()});
}

}  // namespace

Dependencies read_dependencies(const std::filesystem::path& folder) {
  const std::filesystem::path file = folder / "parley_build.json";
  if (!std::filesystem::exists(file)) return {};
  const nlohmann::json document = support::read_json_file(file);
  const Place root(document, file);
  root.only({"includes", "libraries", "compile_options", "link_options"});
  Dependencies found;
  for (const Place& include : listed_words(root, "includes")) {
    const std::filesystem::path path = folder / include.text();
    if (!std::filesystem::is_directory(path)) include.fail("cannot open " + path.string() + ": no such folder");
    found.compile_flags.push_back("-I" + std::filesystem::canonical(path).string());
  }
  for (const Place& option : listed_words(root, "compile_options")) found.compile_flags.push_back(option.text());
  for (const Place& option : listed_words(root, "link_options")) found.link_flags.push_back(option.text());
  for (const Place& library : listed_words(root, "libraries")) add_library(library, folder, found);
  return found;
}

std::vector<std::filesystem::path> library_files_of(const Dependencies& dependencies, const std::string& compiler) {
  std::vector<std::filesystem::path> files = dependencies.library_files;
  for (const std::string& name : dependencies.library_names) {
    const std::string archive = "lib" + name + ".a";  // a shared library is read anew by every run
    const std::string found = tool_output({compiler, "-print-file-name=" + archive}, "cannot find " + name);
    files.emplace_back(found.substr(0, found.find('\n')));
    files.push_back(std::filesystem::path("/usr/local/lib") / archive);  // which only the linker searches
    for (const std::string& flag : dependencies.link_flags)
      if (flag.starts_with("-L")) files.push_back(std::filesystem::path(flag.substr(2)) / archive);
  }
  std::erase_if(files, [](const std::filesystem::path& file) { return !is_regular_file(file); });
  return files;
}

}  // namespace parley::modules
