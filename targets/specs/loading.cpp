#include "targets/specs/loading.hpp"

#include <fmt/ranges.h>

#include "models/finite/launch.hpp"
#include "models/finite/readers.hpp"
#include "models/finite/tla/embedded_config.hpp"
#include "models/finite/tla/word_order.hpp"
#include "modules/build_cache.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"
#include "targets/specs/algorithms.hpp"
#include "targets/specs/front_ends.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

constexpr std::pair<const char*, std::string FiniteCommand::*> kNamingOptions[] = {
    {"main", &FiniteCommand::main},
    {"init", &FiniteCommand::init},
    {"next", &FiniteCommand::next},
    {"cinit", &FiniteCommand::cinit},
    {"inductive", &FiniteCommand::inductive}};
constexpr std::size_t kMostSourceMib = 64;

void refuse_other_options(const Command& command, bool is_quint) {
  const FiniteCommand& given = command.own<FiniteCommand>();
  const auto refuse = [](bool is_given, const char* option, const char* what) {
    if (is_given) throw InputError(option, "", fmt::format("applies only to {}", what));
  };
  if (command.files.size() > 1)
    throw InputError(command.files[1].string(), "",
                     "expected one finite specification; a .cfg file goes after --config");
  const verbs::VerifyCommand& wanted = command.own<verbs::VerifyCommand>();
  refuse(wanted.infer, "--infer", ".pyv models");
  refuse(wanted.vacuity, "--vacuity", "threshold automata and .pyv models");
  refuse(!wanted.certificate.empty(), "--certificate", "threshold automata and .pyv models");
  refuse(!wanted.resilience.empty(), "--resilience", "threshold automata");
  refuse(wanted.tightest, "--tightest", "threshold automata");
  refuse(!command.engine.empty() && command.engine != "auto" && command.engine != "bfs", "--engine",
         "threshold automata and protocols");
  const verbs::ExploreCommand& asked = command.own<verbs::ExploreCommand>();
  refuse(asked.symmetry, "--symmetry", "protocols; a .cfg file names a SYMMETRY");
  refuse(asked.reduction, "--reduction", "protocols");
  refuse(asked.partial_order, "--partial-order", "protocols");
  refuse(asked.walks > 0U, "--walks", "protocols; attack makes random runs");
  refuse(command.own<verbs::AttackCommand>().conform, "--conform", "protocols");
  refuse(!command.own<verbs::AttackCommand>().from.empty(), "--from", "protocols");
  refuse(!given.inductive.empty() && command.verb_has(verbs::VerbRow::kMakesRuns), "--inductive", "verify and tour");
  refuse(is_quint && !given.config.empty(), "--config", "TLA+");
  refuse(is_quint && !given.cinit.empty(), "--cinit", "TLA+");
  refuse(is_quint && !command.settings.empty(), "--set", "TLA+");
  refuse(is_quint && given.writes_translation, "--write-translation", "TLA+");
  refuse(is_quint && given.uses_stored_translation, "--stored-translation", "TLA+");
  refuse(!is_quint && !given.main.empty(), "--main", "Quint");
}

// At the commas outside strings and brackets, since a property of Quint may be an expression.
std::vector<std::string> split_properties(const std::vector<std::string>& given) {
  std::vector<std::string> parts(1);
  int depth = 0;
  bool is_quoted = false;
  for (const char c : fmt::to_string(fmt::join(given, ","))) {
    is_quoted ^= c == '"';
    if (!is_quoted && (c == '(' || c == '[' || c == '{')) ++depth;
    if (!is_quoted && (c == ')' || c == ']' || c == '}')) --depth;
    if (c == ',' && depth == 0 && !is_quoted)
      parts.emplace_back();
    else
      parts.back() += c;
  }
  std::erase(parts, "");
  return parts;
}

// The .cfg file, and over it the options. Properties named in the options replace all of the file's.
finite::TlcConfig configuration(const Command& command, bool is_quint, finite::pluscal::Modules& algorithms,
                                finite::Spec& spec, std::string& text) {
  const FiniteCommand& given = command.own<FiniteCommand>();
  const std::filesystem::path beside = std::filesystem::path(command.files[0]).replace_extension(".cfg");
  const std::filesystem::path file = given.config.empty() && !is_quint && exists(beside) ? beside : given.config;
  finite::TlcConfig config;
  if (!file.empty()) text = support::read_text_file(file, kMostSourceMib);
  if (file.extension() == ".tla") text = finite::embedded_config(text, file.native());
  const bool is_launch = file.extension() == ".launch";
  if (!is_quint)
    rank_words(fmt::format("{}\n{}", is_launch ? "" : text, fmt::join(command.settings, " ")), command.files[0],
               algorithms, spec.values);
  if (is_launch) config = read_launch(text, file.native(), command.files[0].stem().native(), spec);
  if (!file.empty() && !is_launch) config = read_tlc_config(text, file.native(), spec);
  if (file.empty() && !is_quint) config = default_configuration(command, algorithms, spec);
  config.is_for_tlc = command.verb_has(verbs::VerbRow::kOwnWords);
  config.needs_property = !config.is_for_tlc || file.empty();
  for (const std::string& setting : command.settings) try {
      for (const finite::Override& one : read_tlc_config("CONSTANT " + setting, "--set " + setting, spec).overrides)
        config.overrides.emplace_back(one).reaches_instances = true;
    } catch (const InputError&) {
      throw InputError("--set", setting, "expected a constant and its value, as in N=3 or 'Nodes={a, b}'");
    }
  const auto replace = [&](const char* section, const char* option, const std::vector<std::string>& names) {
    config.sections[section].clear();
    for (const std::string& name : names)
      config.sections[section].push_back({std::string(support::trim(name)), spec.place(option, 0)});
  };
  const verbs::VerifyCommand& asked = command.own<verbs::VerifyCommand>();
  if (!given.invariants.empty() || !given.temporal.empty() || !given.inductive.empty() || !asked.specs.empty()) {
    std::vector<std::string> invariants = given.invariants;
    invariants.insert(invariants.end(), asked.specs.begin(), asked.specs.end());
    replace("INVARIANT", "--inv", split_properties(invariants));
    replace("PROPERTY", "--temporal", split_properties(given.temporal));
    for (const char* section : {"POSTCONDITION", "_POSSIBLE"}) config.sections[section].clear();
    config.checks_deadlock = false;
  }
  if (!given.inductive.empty()) replace("INDUCTIVE", "--inductive", {given.inductive});
  if (!given.init.empty()) replace("INIT", "--init", {given.init});
  if (!given.next.empty()) replace("NEXT", is_quint ? "--step" : "--next", {given.next});
  if (!given.cinit.empty()) replace("CINIT", "--cinit", {given.cinit});
  config.checks_deadlock = given.deadlock.value_or(config.checks_deadlock);
  return config;
}

// Gives each property that is an expression a name, and returns the definitions.
std::string name_expressions(std::vector<finite::Reference>& properties, std::string_view qualifier,
                             std::string_view stem) {
  std::string definitions;
  for (std::size_t at = 0; at < properties.size(); ++at) {
    std::string& name = properties[at].name;
    const auto is_of_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == ':'; };
    if (std::ranges::all_of(name, is_of_name) && name != "true" && name != "false") continue;
    const std::string expression = std::exchange(name, fmt::format("{}_{}", stem, at + 1));
    definitions += fmt::format(" {} {} = ({}) ", qualifier, name, expression);
  }
  return definitions;
}

}  // namespace

finite::Problem read_problem(const Command& command, finite::Spec& spec, std::string& digest,
                             const std::atomic<bool>& stop) {
  const std::filesystem::path& file = command.files[0];
  const bool is_quint = file.extension() == ".qnt";
  if (!is_quint && file.extension() != ".tla")
    throw InputError(file.string(), "",
                     "this model is checked for all sizes; leave out --set, --config, --inv and the other options of "
                     "an instance, which need a .tla or .qnt file");
  refuse_other_options(command, is_quint);
  support::read_text_file(file, kMostSourceMib);  // for its errors, which are plainer than the parsers'
  nlohmann::json options = posing_options(command);
  options.erase("stored_translation");  // the tree shows it, and so checkpoints from before this option resume with it
  std::vector<std::string> read{"", support::write_json(options)};
  finite::pluscal::Modules algorithms = algorithms_for(command.own<FiniteCommand>());
  finite::TlcConfig config = configuration(command, is_quint, algorithms, spec, read[0]);
  std::unique_ptr<finite::Definitions> definitions;
  if (is_quint) {
    const std::string added = name_expressions(config.sections["INVARIANT"], "val", "invariant") +
                              name_expressions(config.sections["PROPERTY"], "temporal", "temporal");
    const QuintOutput output = parse_with_quint(file, command.own<FiniteCommand>(), added, stop);
    definitions =
        read_quint(read.emplace_back(output.tree), output.source_map, file, command.own<FiniteCommand>().main, spec);
  } else {
    read.push_back(tree_with_algorithms(command, algorithms, config, spec, stop));
    definitions = read_sany(read.back(), file, config.overrides, spec);
  }
  digest = modules::digest_of(read);
  try {
    return pose_problem(config, spec.place(file.native(), 0), *definitions, spec);
  } catch (const InputError& error) {
    throw algorithms.explained(error);  // a definition may be missing because only the stored translation has it
  }
}

nlohmann::json posing_options(const Command& command) {
  const FiniteCommand& given = command.own<FiniteCommand>();
  nlohmann::json options{{"set", command.settings},
                         {"inv", given.invariants},
                         {"spec", command.own<verbs::VerifyCommand>().specs},
                         {"temporal", given.temporal}};
  for (const auto& [name, member] : kNamingOptions) options[name] = given.*member;
  if (!given.config.empty()) options["config"] = absolute(given.config).string();
  if (given.deadlock) options["deadlock"] = *given.deadlock;
  if (given.uses_stored_translation) options["stored_translation"] = true;
  return options;
}

void adopt_posing_options(const nlohmann::json& stored, Command& command) {
  FiniteCommand& given = command.own<FiniteCommand>();
  const auto settings = stored.at("set").get<std::vector<std::string>>();
  command.settings.insert(command.settings.begin(), settings.begin(), settings.end());
  if (given.invariants.empty()) stored.at("inv").get_to(given.invariants);
  if (given.temporal.empty()) stored.at("temporal").get_to(given.temporal);
  stored.at("spec").get_to(command.own<verbs::VerifyCommand>().specs);
  for (const auto& [name, member] : kNamingOptions)
    if ((given.*member).empty()) stored.at(name).get_to(given.*member);
  if (given.config.empty()) given.config = stored.value("config", "");
  given.uses_stored_translation |= stored.value("stored_translation", false);
  if (!given.deadlock && stored.contains("deadlock")) given.deadlock = stored.at("deadlock").get<bool>();
}

}  // namespace parley::targets
