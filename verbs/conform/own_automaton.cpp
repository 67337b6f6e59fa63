#include "verbs/conform/own_automaton.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

#include "models/readers/ta_reader.hpp"
#include "modules/installation.hpp"
#include "support/error.hpp"
#include "verbs/conform/proof.hpp"
#include "verbs/verify/model_file.hpp"

namespace parley::verbs {
namespace {

std::set<std::string> mapped_automata_in(const std::filesystem::path& folder, const ProtocolEntry& entry) {
  std::set<std::string> files;
  std::error_code missing;
  for (const std::filesystem::path& file : std::filesystem::directory_iterator(folder, missing)) {
    if (file.extension() != ".ta" && file.extension() != ".eta" && file.extension() != ".tla") continue;
    // A file without the name is not parsed, so that its errors do not matter.
    const std::string text = read_model_text(file);
    for (const std::string_view name : entry.models)
      if (text.find(name) != std::string::npos && read_model_file(file).name == name) files.insert(file.string());
  }
  return files;
}

}  // namespace

std::filesystem::path own_automaton(const ProtocolEntry& entry, const std::filesystem::path& source) {
  if (entry.models.empty())
    throw InputError(entry.name, "", "expected a protocol with a mapping to a model; " + advice_on_mapping(entry.name));
  std::set<std::string> files = mapped_automata_in(
      std::filesystem::is_regular_file(source) ? std::filesystem::absolute(source).parent_path() : source, entry);
  if (files.empty()) files = mapped_automata_in(modules::installation().data / "models", entry);
  if (files.size() == 1) return *files.begin();
  throw InputError("command line", "--model",
                   files.empty()
                       ? fmt::format("is required: found no automaton named {}", fmt::join(entry.models, " or "))
                       : fmt::format("is required: {} is mapped to {}", entry.name, fmt::join(files, " and ")));
}

}  // namespace parley::verbs
