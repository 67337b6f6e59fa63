#include "modules/loaded.hpp"

#include <algorithm>
#include <dlfcn.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <list>
#include <mutex>

#include "modules/catalog.hpp"
#include "modules/field_lists.hpp"
#include "modules/installation.hpp"
#include "modules/libraries.hpp"
#include "modules/module.hpp"
#include "modules/probes.hpp"
#include "modules/sanitizer.hpp"
#include "modules/signed_statements.hpp"
#include "modules/study_entry.hpp"
#include "modules/system_calls.hpp"
#include "support/error.hpp"

namespace parley::modules {
namespace {

struct LoadedProtocol {
  ProtocolModule described;
  std::filesystem::path file;  // empty if it is linked into the program
  bool is_users = false;

  std::string_view name() const { return described.table->facts.name; }
};

// Process-wide, as the loaded libraries are. Lists keep references valid.
std::recursive_mutex modules_mutex;
std::list<LoadedProtocol> loaded_protocols;
std::list<StudyEntry> loaded_studies;
std::vector<std::string> compared_protocols;
std::map<std::filesystem::path, std::string> user_source_identities;
std::optional<std::string> hosted_code;

template <class Part>
Part open_module(const std::filesystem::path& file, Part ModuleExport::*part) {
  const auto refuse = [&](const std::string& why) { return InputError(file.string(), "", why); };
  void* handle = dlopen(std::filesystem::absolute(file).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (handle == nullptr)  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
    throw refuse(fmt::format("expected a module built for Parley {}: {}", PARLEY_VERSION, dlerror()));
  const auto* exported = static_cast<const ModuleExport*>(dlsym(handle, "parley_module"));
  if (exported == nullptr) throw refuse("expected a Parley module; this library exports no parley_module");
  if (std::string_view(exported->release) != PARLEY_VERSION || exported->interface != kModuleInterface)
    throw refuse(fmt::format("the module was built for Parley {} (interface {}), not {} (interface {}); rebuild it",
                             exported->release, exported->interface, PARLEY_VERSION, kModuleInterface));
  if (exported->*part == nullptr) throw refuse("this is another kind of Parley module");
  return exported->*part;
}

// A refinement mapping is a separate source file of the module, so that it compiles without the protocol's table.
ProtocolModule open_protocol(const std::filesystem::path& file) {
  ProtocolModule described = *open_module(file, &ModuleExport::protocol);
  void* handle = dlopen(std::filesystem::absolute(file).c_str(), RTLD_NOW | RTLD_NOLOAD);
  described.refinement = static_cast<const Refinement*>(dlsym(handle, "parley_refinement"));
  return described;
}

const LoadedProtocol& keep_protocol(const ProtocolModule& described, const std::filesystem::path& file, bool is_users) {
  check_field_lists(*described.table);
  check_signed_statements(*described.table);
  const std::lock_guard lock(modules_mutex);
  return *loaded_protocols.insert(is_users ? loaded_protocols.begin() : loaded_protocols.end(),
                                  {described, file, is_users});
}

const LoadedProtocol* find_loaded(std::string_view name) {
  const std::lock_guard lock(modules_mutex);
  for (const LoadedProtocol& loaded : loaded_protocols)
    if (loaded.name() == name) return &loaded;
  return nullptr;
}

const Catalog& built_in_catalog() {
  static const Catalog* const catalog = open_module(built_in_module("catalog"), &ModuleExport::catalog);
  return *catalog;
}

void load_built_in(std::string_view name) {
  const std::filesystem::path file = built_in_module(std::string(name));
  const LoadedProtocol& loaded = keep_protocol(open_protocol(file), file, false);
  offer_probe(*loaded.described.table, [name = std::string(name)] { return built_in_probe(name); });
}

bool lists(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

const StudyEntry& load_study(const std::string& name) {
  const std::lock_guard lock(modules_mutex);
  for (const StudyEntry& entry : loaded_studies)
    if (entry.name == name) return entry;
  if (!has_study(name))
    throw EnvironmentError(
        "the study " + name +
        " is not installed; install the package parley-studies, or build with -DPARLEY_WITH_STUDIES=ON");
  return loaded_studies.emplace_back(open_module(built_in_module("study_" + name), &ModuleExport::study)());
}

}  // namespace

const ProtocolModule& keep_user_module(const std::filesystem::path& file,
                                       const std::vector<std::filesystem::path>& sources) {
  const std::lock_guard lock(modules_mutex);
  for (const std::filesystem::path& one : sources) user_source_identities[one] = file_identity(one);
  const ProtocolModule described = open_protocol(file);
  lend_system_to(described.table->facts.name);
  return keep_protocol(described, std::filesystem::absolute(file), true).described;
}

const ProtocolModule& keep_hosted_module(const ProtocolModule& described, const std::filesystem::path& file,
                                         std::string code) {
  const std::lock_guard lock(modules_mutex);
  hosted_code = std::move(code);
  return keep_protocol(described, std::filesystem::absolute(file), true).described;
}

std::string_view user_protocol() {
  return loaded_protocols.front().name();
}

bool has_user_source_changed() {
  const std::lock_guard lock(modules_mutex);
  return std::ranges::any_of(user_source_identities,
                             [](const auto& file) { return file_identity(file.first) != file.second; });
}

const ProtocolModule& keep_linked_module(const ProtocolModule& described) {
  return keep_protocol(described, {}, true).described;
}

const ProtocolModule* module_named(std::string_view name) {
  const std::lock_guard lock(modules_mutex);
  if (find_loaded(name) == nullptr && lists(installation().protocols, name)) load_built_in(name);
  if (find_loaded(name) == nullptr) {  // kName may differ from the name of the folder
    for (const ProtocolSummary& summary : built_in_catalog().protocols)
      if (summary.name == name) load_built_in(summary.file);
  }
  const LoadedProtocol* loaded = find_loaded(name);
  return loaded == nullptr ? nullptr : &loaded->described;
}

const ProtocolModule& loaded_module(std::string_view name) {
  const LoadedProtocol* loaded = find_loaded(name);
  check(loaded != nullptr, "an engine runs a protocol that find_protocol has not loaded");
  return loaded->described;
}

std::vector<std::string> user_module_arguments() {
  const std::lock_guard lock(modules_mutex);
  for (const LoadedProtocol& loaded : loaded_protocols) {
    if (!loaded.is_users || loaded.file.empty()) continue;
    if (is_sanitizing()) return {"--source", loaded.file, "--sanitize"};
    return {"--source", loaded.file};
  }
  return {};
}

std::vector<std::string> user_module_arguments(std::string_view protocol) {
  const LoadedProtocol* loaded = find_loaded(protocol);
  return loaded != nullptr && loaded->is_users ? user_module_arguments() : std::vector<std::string>();
}

void compare_protocols(std::vector<std::string> names) {
  const std::lock_guard lock(modules_mutex);
  compared_protocols = std::move(names);
}

std::string libraries_of_protocol(std::string_view protocol) {
  const LoadedProtocol* loaded = find_loaded(protocol);
  return loaded != nullptr && loaded->is_users ? digest_of_libraries(loaded->file) : "";
}

std::string code_identity(std::string_view protocol) {
  const LoadedProtocol* loaded = find_loaded(protocol);
  const bool has_file = loaded != nullptr && !loaded->file.empty();
  if (has_file && loaded->is_users && hosted_code) return file_identity(installation().library) + *hosted_code;
  return file_identity(installation().library) + file_identity(has_file ? loaded->file : "/proc/self/exe");
}

std::vector<ProtocolSummary> protocol_summaries() {
  const std::lock_guard lock(modules_mutex);
  std::vector<ProtocolSummary> all;
  for (const auto& [described, file, is_users] : loaded_protocols)
    if (is_users)
      all.push_back({described.table->facts.name, described.family, {}, described.models, described.no_model});
  for (const ProtocolSummary& summary : built_in_catalog().protocols)
    if (std::ranges::find(all, summary.name, &ProtocolSummary::name) == all.end()) all.push_back(summary);
  return all;
}

std::span<const StudySummary> study_summaries() {
  return built_in_catalog().studies;
}

const ProtocolModule& find_module(const Experiment& experiment) {
  if (experiment.is_plain)
    experiment.place().require("system").fail("expected a protocol; a plain model can be explored and replayed only");
  if (experiment.is_study)
    experiment.place().require("study").fail(
        "expected a protocol; a study is computed: it can be explored, simulated or attacked, see parley list");
  // Otherwise a verdict on a built-in protocol could be taken for one on the user's code.
  if (!user_module_arguments().empty()) {
    const std::lock_guard lock(modules_mutex);
    const std::string_view own = user_protocol();
    if (own != experiment.protocol &&
        !(lists(compared_protocols, own) && lists(compared_protocols, experiment.protocol)))
      experiment.place()
          .require("protocol")
          .fail(fmt::format("expected {}, the protocol of --source, found \"{}\"", own, experiment.protocol));
  }
  if (const ProtocolModule* found = module_named(experiment.protocol)) return *found;
  std::vector<std::string_view> known;
  for (const ProtocolSummary& summary : protocol_summaries()) known.push_back(summary.name);
  experiment.place()
      .require("protocol")
      .fail(fmt::format(R"(found "{}"; for your own protocol, add --source DIR; otherwise expected one of {})",
                        experiment.protocol, fmt::join(known, ", ")));
}

const StudyEntry& find_study(const Experiment& experiment) {
  const std::vector<std::string>& known = installation().studies;
  if (lists(known, experiment.protocol)) return load_study(experiment.protocol);
  experiment.place().require("study").fail(
      fmt::format("expected one of {}, found \"{}\"", fmt::join(known, ", "), experiment.protocol));
}

}  // namespace parley::modules
