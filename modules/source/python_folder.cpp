#include "modules/source/python_folder.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "support/error.hpp"
#include "support/lenient_json.hpp"

namespace parley::modules {
namespace {

using PythonNames = std::set<std::string>;

PythonNames python_words(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c != '_' && c < 128 && std::isalnum(c) == 0; }, ' ');
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

struct PythonFile {
  std::string text;
  std::map<std::string, PythonNames> bases = {};  // by class
  PythonNames nodes = {};                         // the classes that are known to derive from Node

  bool mentions(std::string_view words) const { return text.find(words) != std::string::npos; }
  bool imports(const std::string& module) const {
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
      if (const PythonNames words = python_words(line); words.contains("import") && words.contains(module)) return true;
    return false;
  }
  bool derives_from(const PythonNames& classes) const {
    return std::ranges::any_of(bases, [&](const auto& one) { return has_base_among(one.second, classes); });
  }
  // A variant of a protocol derives from that protocol, which is still the folder's.
  bool can_run_alone() const {
    return mentions("monitor") && mentions("def on_") && !mentions("abstractmethod") && !derives_from({"ABC"}) &&
           !mentions("NotImplementedError");
  }

  static bool has_base_among(const PythonNames& own, const PythonNames& classes) {
    return std::ranges::any_of(own, [&](const std::string& base) { return classes.contains(base); });
  }
};

PythonFile read_python_file(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return {text.str(), python_bases_in(text.str())};
}

// By the name of the module.
using PythonFiles = std::map<std::string, PythonFile>;

void find_node_classes(PythonFiles& files) {
  for (bool has_grown = true; std::exchange(has_grown, false);)
    for (auto& [module, file] : files) {
      PythonNames known = file.nodes;
      if (file.imports("parley")) known.insert("Node");
      for (const auto& [name, other] : files)
        if (!other.nodes.empty() && file.imports(name)) known.insert(other.nodes.begin(), other.nodes.end());
      for (const auto& [name, bases] : file.bases)
        if (PythonFile::has_base_among(bases, known)) has_grown |= file.nodes.insert(name).second;
    }
}

}  // namespace

std::map<std::string, std::set<std::string>> python_bases_in(const std::string& text) {
  constexpr std::string_view kKeyword = "class ";
  std::map<std::string, PythonNames> bases;
  for (std::size_t at = text.find(kKeyword); at != std::string::npos; at = text.find(kKeyword, at + 1)) {
    const std::size_t before = at == 0 ? std::string::npos : text.find_last_not_of(" \t", at - 1);
    const std::size_t name = at + kKeyword.size();
    const std::size_t end = text.find_first_of("([:\n", name);
    if ((before != std::string::npos && text[before] != '\n') || end == std::string::npos) continue;
    const std::size_t open = text.find_first_of("(:", text[end] == '[' ? text.find(']', end) : end);
    if (open == std::string::npos || text[open] != '(') continue;
    for (const std::string& word : python_words(text.substr(name, end - name)))
      bases[word].merge(python_words(text.substr(open, text.find(':', open) - open)));
  }
  return bases;
}

std::optional<std::filesystem::path> python_protocol_in(const std::filesystem::path& folder) {
  PythonFiles files;
  for (const std::filesystem::path& path : std::filesystem::directory_iterator(folder)) {
    const std::string name = path.filename();
    if (name.ends_with(".py") && !name.starts_with('.') && !name.starts_with("test_") && !name.ends_with("_test.py"))
      files.emplace(path.stem(), read_python_file(path));
  }
  find_node_classes(files);
  std::erase_if(files, [](const auto& one) { return one.second.nodes.empty(); });
  const std::string named = support::text_or_empty(
      nlohmann::json::parse(std::ifstream(folder / "experiment.json"), nullptr, false), "protocol");
  std::set<std::string> found;
  for (const auto& [name, file] : files) found.insert(name + ".py");
  for (const auto& [base_name, base] : files)
    for (const auto& [name, file] : files) {
      if (name == base_name || !file.imports(base_name) || !file.derives_from(base.nodes)) continue;
      const bool is_variant = name != named && (base_name == named || base.can_run_alone());
      found.erase((is_variant ? name : base_name) + ".py");
    }
  if (found.empty() && !files.empty())
    throw InputError(folder.string(), "", "expected one protocol, found only base classes; name the file");
  if (found.size() > 1)
    throw InputError(folder.string(), "",
                     fmt::format("expected one protocol, found {}; name the file", fmt::join(found, ", ")));
  return found.empty() ? std::nullopt : std::optional(folder / *found.begin());
}

}  // namespace parley::modules
