#include "verbs/conform/proof.hpp"

#include <fmt/format.h>
#include <set>
#include <sstream>

#include "models/readers/ta_reader.hpp"
#include "modules/installation.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "verbs/conform/first_order/plugin.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::verbs {
namespace {

// The rest of all lines that begin with `label`, joined by spaces.
std::string labelled_text(const std::string& text, std::string_view label) {
  std::istringstream lines(text);
  std::string joined;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(label)) continue;
    std::istringstream words(line.substr(label.size()));
    for (std::string word; words >> word;) joined.append(joined.empty() ? "" : " ").append(word);
  }
  return joined;
}

}  // namespace

std::optional<Proof> proof_of(std::string_view protocol, const std::filesystem::path& source) {
  std::filesystem::path folder = source.empty() ? modules::installation().data / "models/first_order" : source;
  if (std::filesystem::is_regular_file(folder)) folder = std::filesystem::absolute(folder).parent_path();
  std::set<std::filesystem::path> files;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing))
    if (entry.path().extension() == ".pyv" && entry.is_regular_file()) files.insert(entry.path());
  std::optional<Proof> found;
  for (const std::filesystem::path& file : files) {
    const std::string text = read_model_text(file);
    if (labelled_text(text, "# Protocol:") != protocol) continue;
    if (found)
      throw InputError(file.string(), "",
                       fmt::format("expected one model of {}, but {} is one too", protocol, found->file.string()));
    found = {file, labelled_text(text, "# Scope:")};
  }
  return found;
}

const Refinement* refinement_of(std::string_view protocol) {
  return modules::loaded_module(protocol).refinement;
}

std::string advice_on_mapping(std::string_view protocol) {
  const modules::ProtocolModule& loaded = modules::loaded_module(protocol);
  if (const HostedProtocol* hosted = hosted_protocol(); hosted != nullptr && hosted->module == &loaded)
    return "such mappings are written in C++. To check this code against a TLA+ specification, run parley conform "
           "EXPERIMENT.json --source FILE --tla SPEC.tla, which writes a mapping to complete; see docs/tla.md";
  if (!loaded.models.empty())
    return "its mapping is to a threshold automaton, so check one run at a time with parley conform TRACE; see "
           "docs/conform.md";
  return "to write one, see docs/conform.md for an automaton, or docs/models/conformance.md for a first-order model";
}

MappedModel read_mapped_model(std::string_view protocol, std::filesystem::path file,
                              const std::filesystem::path& source) {
  const Refinement* refinement = refinement_of(protocol);
  if (refinement == nullptr)
    throw InputError(protocol, "",
                     "expected a protocol with a mapping to a first-order model; " + advice_on_mapping(protocol));
  if (file.empty()) file = proof_of(protocol, source).value_or(Proof{}).file;
  if (file.empty())
    throw InputError("--model", "",
                     fmt::format("expected a model; no .pyv file has the line `# Protocol: {}`", protocol));
  return {refinement, modules::plugin<FirstOrderEngines>().executable(
                          modules::plugin<FirstOrderEngines>().read(read_model_text(file), file.string()),
                          file.string(), refinement->orders)};
}

}  // namespace parley::verbs
