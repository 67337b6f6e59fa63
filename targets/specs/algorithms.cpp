#include "targets/specs/algorithms.hpp"

#include <fmt/format.h>
#include <fstream>

#include "experiment/kept_files.hpp"
#include "experiment/ranks.hpp"
#include "support/replace.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"
#include "targets/specs/front_ends.hpp"

namespace parley::targets {
namespace {

constexpr std::size_t kMostModuleMib = 64;

// The file keeps its links, its permissions and its kind of line ends.
void write_translation(const std::string& file, const std::string& text) {
  if (!experiment::is_first_rank()) return;
  const std::filesystem::path target = std::filesystem::canonical(file);
  const std::filesystem::perms permissions = status(target).permissions();
  if ((permissions & std::filesystem::perms::owner_write) == std::filesystem::perms::none)
    throw EnvironmentError(fmt::format("cannot write the translation to {}: it is read-only", file));
  std::string first_line;
  std::ifstream former(target, std::ios::binary);
  std::getline(former, first_line);
  std::string bytes = text;
  if (first_line.ends_with('\r')) replace_all(bytes, "\n", "\r\n");
  experiment::write_atomically(target, bytes, true);
  std::filesystem::permissions(target, permissions);
  support::complain("wrote the translation to " + file);
}

}  // namespace

finite::pluscal::Modules algorithms_for(const FiniteCommand& given) {
  return finite::pluscal::Modules(given.uses_stored_translation,
                                  given.writes_translation ? write_translation : nullptr);
}

finite::TlcConfig default_configuration(const Command& command, const finite::pluscal::Modules& algorithms,
                                        finite::Spec& spec) {
  const FiniteCommand& given = command.own<FiniteCommand>();
  const auto root = algorithms.all().find(command.files[0]);
  finite::TlcConfig config;
  if (root == algorithms.all().end() || !root->second.is_translated) return config;
  if (!given.init.empty() || !given.next.empty() || !given.inductive.empty()) return config;
  const finite::Place place = spec.place(root->first, 0);
  config.sections["SPECIFICATION"].push_back({"Spec", place});
  if (root->second.checks_termination) config.sections["PROPERTY"].push_back({"Termination", place});
  config.checks_deadlock = true;
  return config;
}

std::string tree_with_algorithms(const Command& command, finite::pluscal::Modules& algorithms,
                                 finite::TlcConfig& config, finite::Spec& spec, const std::atomic<bool>& stop) {
  std::string tree;
  try {
    tree =
        config.model_module.empty()
            ? tree_of_tla(command.files[0], command.own<FiniteCommand>().tlc, algorithms, stop)
            : tree_of_model(config.model_module, command.files[0], command.own<FiniteCommand>().tlc, algorithms, spec);
  } catch (const InputError& error) {
    throw algorithms.explained(error);
  }
  const std::string name = finite::pluscal::kDefaultValue;
  const auto is_for_default = [&](const finite::Override& one) { return one.target.name == name; };
  const bool checks_properties = !config.sections["PROPERTY"].empty();
  const bool names_properties =
      !command.own<FiniteCommand>().invariants.empty() || !command.own<FiniteCommand>().inductive.empty();
  for (const auto& [file, module] : algorithms.all()) {
    if (!module.warning.empty()) spec.warnings.push_back(module.warning);
    if (module.checks_termination && !checks_properties && !names_properties)
      spec.warnings.push_back(file + ": the option termination needs PROPERTY Termination in the .cfg file");
    if (module.has_default_value && command.own<FiniteCommand>().cinit.empty() &&
        std::ranges::none_of(config.overrides, is_for_default))
      config.overrides.push_back({{name, spec.place(file, 0)}, "", spec.values.model_value(name)});
  }
  return tree;
}

void read_algorithms_in(const std::filesystem::path& folder, std::string_view tree,
                        finite::pluscal::Modules& algorithms) {
  std::error_code no_folder;
  for (const auto& entry : std::filesystem::directory_iterator(folder, no_folder))
    if (const std::filesystem::path& file = entry.path();
        file.extension() == ".tla" &&
        tree.find(fmt::format("<filename>{}</filename>", file.stem().native())) != std::string_view::npos)
      algorithms.read(support::read_text_file(file, kMostModuleMib), file);
}

}  // namespace parley::targets
