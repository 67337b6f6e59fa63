#include "targets/servers/description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>
#include <sstream>
#include <unistd.h>

#include <climits>

#include "checker/history/transactions/models.hpp"
#include "support/error.hpp"
#include "targets/servers/plan.hpp"
#include "tracer/cluster/orders.hpp"

namespace parley::servers {
namespace {

using support::Place;

std::vector<std::pair<std::string, Place>> members_of(const Place& document, std::string_view name) {
  return document.has(name) ? document.require(name).members() : std::vector<std::pair<std::string, Place>>();
}

std::vector<std::string> read_nemesis(const Place& list, const Place& document) {
  std::vector<std::string> known = built_in_kinds();
  for (const auto& [name, command] : members_of(document, "actions")) known.push_back(name);
  std::vector<std::string> kinds;
  for (const Place& kind : list.elements()) {
    if (kind.text() == "none") continue;
    if (std::ranges::count(known, kinds.emplace_back(kind.text())) == 0)
      list.fail(fmt::format("expected {} or none, found {}", fmt::join(known, ", "), kind.text()));
  }
  return kinds;
}

bool names_workload_file(const Place& document) {
  return document.has("workload") && document.require("workload").text().ends_with(".py");
}

// Only the description can name a file, so that a finding runs no code of its own.
std::string read_workload(const Place& given, const Place& document) {
  if (names_workload_file(document) &&
      (given.text() == kOwnWorkload || given.text() == document.require("workload").text()))
    return kOwnWorkload;
  if (given.text() == kOwnWorkload || given.text().ends_with(".py"))
    given.fail("expected the description to name that Python file as its workload");
  given.one_of({"lin-kv", "set", "lock", "unique-ids", "kafka", "txn-list-append", "txn-rw-register"});
  return given.text();
}

void read_checks(const Place& document, Description& description) {
  if (description.settings.workload == kOwnWorkload)
    description.workload_file = description.folder() / document.require("workload").text();
  for (const bool forbids : {true, false})
    for (const auto& [name, pattern] : members_of(document, forbids ? "never" : "sometimes"))
      description.log_rules.emplace_back(forbids, name, pattern);
  description.reads_assertions = document.has("antithesis") && document.require("antithesis").flag();
}

void read_settings(const Place& from, const Place& document, TestSettings& settings) {
  if (const auto given = from.find("node_count")) settings.nodes = static_cast<std::uint32_t>(given->whole(1, 15));
  if (const auto given = from.find("concurrency"))
    settings.concurrency = static_cast<std::uint32_t>(given->whole(1, 100));
  if (const auto given = from.find("max_faults"))
    settings.max_faults = static_cast<std::uint32_t>(given->whole(1, 100));
  settings.limits_faults |= from.find("max_faults").has_value();
  if (const auto given = from.find("max_fault_seconds")) settings.max_fault_seconds = given->number(0.01, 3600);
  if (const auto given = from.find("rate")) settings.rate = given->number(0.1, 10'000);
  if (const auto given = from.find("warm_up")) settings.warm_up = given->number(0, 3600);
  if (const auto given = from.find("recovery_time")) settings.recovery_time = given->number(1, 3600);
  if (const auto given = from.find("max_outage")) settings.max_outage = given->number(1, 1800);
  if (const auto given = from.find("quorum")) settings.quorum = static_cast<std::uint32_t>(given->whole(1, 15));
  if (const auto given = from.find("latency")) settings.latency = given->number(0, 1000);
  if (const auto given = from.find("nemesis")) settings.nemesis = read_nemesis(*given, document);
  if (const auto given = from.find("workload")) settings.workload = read_workload(*given, document);
  if (const auto given = from.find("consistency_models")) {
    settings.consistency_models.clear();
    for (const Place& model : given->elements())
      if (txn::find_model(settings.consistency_models.emplace_back(model.text())) == nullptr)
        given->fail(txn::check_model_name(model.text()));
    if (settings.consistency_models.empty()) given->fail("expected at least one model");
  }
}

std::map<std::string, std::string> read_variables(const Place& document, const std::vector<std::string>& assignments) {
  std::map<std::string, std::string> variables;
  std::vector<std::string> names;
  for (const auto& [name, value] : members_of(document, "variables")) {
    if (is_built_in_placeholder(name)) value.fail("expected a name that is not a placeholder already");
    if (value.text().find('\0') != std::string::npos) value.fail("expected no zero byte");
    variables[names.emplace_back(name)] = value.text();
  }
  for (const std::string& assignment : assignments) {
    const std::size_t sign = assignment.find('=');
    if (sign == std::string::npos || !variables.contains(assignment.substr(0, sign)))
      throw InputError("--set", assignment,
                       fmt::format("expected NAME=VALUE for one of the description's variables ({}{})",
                                   fmt::join(names, ", "), names.empty() ? "it has none" : ""));
    variables[assignment.substr(0, sign)] = assignment.substr(sign + 1);
  }
  return variables;
}

// A command runs in the node's folder, so a program's relative path is made one of the description's.
Words read_command(const Place& command, const Scope& scope) {
  Words words = expand_command(command, scope);
  if (words.empty() || words[0].starts_with('/') || words[0].find('/') == std::string::npos) return words;
  const std::filesystem::path path = std::filesystem::path(words[0]).lexically_normal();
  words[0] = *path.begin() == ".." ? (std::filesystem::absolute(command.file()).parent_path() / path).lexically_normal()
                                   : foreign::kDescriptionFolder / path;
  return words;
}

std::vector<Words> read_commands(const std::optional<Place>& list, const Scope& scope) {
  std::vector<Words> commands;
  if (!list) return commands;
  for (const Place& command : list->json().is_array() ? list->elements() : std::vector{*list})
    if (Words words = read_command(command, scope); !words.empty()) commands.push_back(std::move(words));
  return commands;
}

NodeDescription read_node(const Place& document, const Scope& scope) {
  NodeDescription node{{},
                       read_commands(document.find("setup"), scope),
                       read_commands(document.require("start"), scope),
                       read_command(document.require("client"), scope),
                       {}};
  if (node.start.empty() || node.client.empty())
    document.fail_at(node.start.empty() ? "start" : "client", "expected a command for each node");
  for (const auto& [name, text] : members_of(document, "files")) {
    const std::filesystem::path path = std::filesystem::path(name).lexically_normal();
    if (!path.has_filename() || path.is_absolute() || path == "." || *path.begin() == ".." ||
        name.find('\0') != std::string::npos)
      text.fail("expected the name of a file within the node's folder");
    for (const std::filesystem::path& part : path)
      if (part.native().size() > NAME_MAX) text.fail(fmt::format("expected a name of at most {} bytes", NAME_MAX));
    for (const auto& [other, contents] : node.files)
      if ((other + '/').starts_with(path.native() + '/') || path.native().starts_with(other + '/'))
        text.fail("expected a name that does not clash with the file " + other);
    node.files[path] = expand_text(text, scope);
  }
  for (const auto& [name, command] : members_of(document, "actions")) {
    if (name == "none" || std::ranges::count(kFaultKinds, name) > 0) command.fail("expected a name that no fault has");
    if ((node.actions[name] = read_command(command, scope)).empty()) command.fail("expected a command for each node");
  }
  for (const auto& [key, words] : {std::pair("join", &node.join), std::pair("leave", &node.leave)})
    if (document.has(key) && (*words = read_command(document.require(key), scope)).empty())
      document.fail_at(key, "expected a command for each node");
  return node;
}

Roles read_roles(const Place& document, std::uint32_t nodes) {
  Roles roles{{kJoiner, {}}};
  for (const auto& [role, list] : members_of(document, "roles")) {
    if (role.empty() || role == "first" || role == kJoiner ||
        role.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-0123456789") != std::string::npos)
      list.fail("expected a name in lower case, other than first and joiner");
    std::set<std::uint32_t>& holders = roles[role];
    for (const Place& name : list.elements()) {
      std::uint32_t node = 0;
      while (node < nodes && foreign::host_name(node, nodes) != name.text()) ++node;
      if (node == nodes) name.fail(fmt::format("expected one of the nodes n0 to n{}", nodes - 1));
      holders.insert(node);
    }
  }
  return roles;
}

void read_operations(const Place& document, Description& description) {
  Scope& scope = description.scope;
  scope.roles = read_roles(document, scope.nodes);
  const std::uint64_t spares = document.has("spares") ? document.require("spares").whole(0, scope.nodes - 1) : 0;
  if (spares > 0 && !document.has("join")) document.fail_at("spares", "expected a join command too");
  for (std::uint32_t node = 0; node + spares < scope.nodes; ++node) scope.members.push_back(node);
  if (const auto given = document.find("damaged_files")) description.damaged_files = expand_text(*given, scope);
}

std::map<std::string, std::string> read_environment(const Place& document, const Scope& scope) {
  std::map<std::string, std::string> environment;
  environment["PATH"] = secure_getenv("PATH") == nullptr ? "/usr/bin:/bin" : secure_getenv("PATH");
  for (const auto& [name, value] : members_of(document, "environment")) {
    if (name.empty() || name.find_first_of(std::string_view("=\0", 2)) != std::string::npos)
      value.fail("expected the name of a variable");
    if ((environment[name] = expand_text(value, scope)) !=
        expand_text(value, {1, scope.nodes, scope.variables, scope.members, scope.roles}))
      value.fail("expected the same value on each node; for others, begin the command with env NAME=VALUE");
  }
  return environment;
}

void read_upgrade(const Place& document, Description& description) {
  Scope upgraded = description.scope;
  for (const auto& [name, value] : members_of(document, "upgrade")) {
    if (!upgraded.variables.contains(name)) value.fail("expected the name of one of the description's variables");
    upgraded.variables[name] = expand_text(value, description.scope);
  }
  description.upgraded_variables = upgraded.variables;
  description.upgraded_environment = read_environment(document, upgraded);
  if (upgraded.variables == description.scope.variables || description.upgraded_environment != description.environment)
    return;
  for (const NodeDescription& before : description.nodes) {
    const NodeDescription after = read_node(document, upgraded);
    if (after.start != before.start || after.files != before.files) return;
    ++upgraded.node;
  }
  document.fail_at("upgrade", "expected a variable that start, files or environment uses; setup does not run again");
}

std::string outside_path(const Description& description, std::string path) {
  if (path.starts_with(foreign::kDescriptionFolder))
    path.replace(0, foreign::kDescriptionFolder.size(), description.folder());
  return path;
}

std::string digest_of(std::istream&& input) {
  foreign::RunDigest digest;
  for (std::string block(1 << 16, '\0'); input.read(block.data(), std::ssize(block)).gcount() > 0;)
    digest.add({block.data(), static_cast<std::size_t>(input.gcount())});
  return fmt::format("{:016x}", digest.value);
}

}  // namespace

nlohmann::json TestSettings::to_json() const {
  nlohmann::json object{{"node_count", nodes}, {"workload", workload}, {"concurrency", clients()},
                        {"rate", rate},        {"warm_up", warm_up},   {"recovery_time", recovery_time}};
  if (workload.starts_with("txn-")) object["consistency_models"] = consistency_models;
  if (max_outage) object["max_outage"] = *max_outage;
  if (quorum) object["quorum"] = *quorum;
  return object;
}

NodeDescription Description::describe(const Scope& situation) const {
  return read_node({*document, file}, situation);
}

std::vector<NodeDescription> Description::variants() const {
  std::vector<NodeDescription> all = nodes;
  std::vector<Scope> situations;
  if (has("join")) situations.emplace_back(scope).members.clear();
  if (upgraded_variables) situations.emplace_back(scope).variables = *upgraded_variables;
  for (Scope& situation : situations)
    for (; situation.node < situation.nodes; ++situation.node) {
      if (situation.members.empty()) situation.roles[kJoiner] = {situation.node};
      all.push_back(describe(situation));
    }
  return all;
}

std::vector<Words> Description::commands() const {
  std::vector<Words> all = prepare;
  for (const NodeDescription& node : variants()) {
    for (const auto* list : {&node.setup, &node.start}) all.insert(all.end(), list->begin(), list->end());
    for (const Words* command : {&node.client, &node.join, &node.leave})
      if (!command->empty()) all.push_back(*command);
    for (const auto& [name, command] : node.actions) all.push_back(command);
  }
  return all;
}

Description parse_description(const Place& document, const Place& overrides,
                              const std::vector<std::string>& assignments) {
  document.only({"about",         "start",         "client",
                 "files",         "setup",         "prepare",
                 "actions",       "variables",     "environment",
                 "supervised",    "node_count",    "workload",
                 "concurrency",   "rate",          "latency",
                 "nemesis",       "max_faults",    "max_fault_seconds",
                 "warm_up",       "recovery_time", "consistency_models",
                 "file_system",   "never",         "sometimes",
                 "antithesis",    "roles",         "spares",
                 "join",          "leave",         "upgrade",
                 "damaged_files", "max_outage",    "quorum"});
  Description description;
  description.file = document.file();
  for (const Place& from : {document, overrides}) read_settings(from, document, description.settings);
  if (description.settings.clients() < description.settings.nodes)
    (overrides.has("concurrency") ? overrides : document)
        .fail_at("concurrency", "expected at least one client for each node");
  if (description.settings.quorum > description.settings.nodes)
    (overrides.has("quorum") ? overrides : document).fail_at("quorum", "expected at most the number of nodes");
  if (description.settings.max_outage && description.settings.workload == "lock")
    (overrides.has("max_outage") ? overrides : document)
        .fail_at("max_outage", "expected a workload other than lock, whose callers wait for each other");
  read_checks(document, description);
  description.document = std::make_shared<const nlohmann::json>(document.json());
  description.scope = {0, description.settings.nodes, read_variables(document, assignments)};
  read_operations(document, description);
  Scope scope = description.scope;
  description.prepare = read_commands(document.find("prepare"), scope);
  description.is_supervised = document.has("supervised") && document.require("supervised").flag();
  if (const auto given = document.find("file_system"))
    description.has_journal = given->one_of({"journalling", "posix"}) == 0;
  description.environment = description.upgraded_environment = read_environment(document, scope);
  for (; scope.node < scope.nodes; ++scope.node) description.nodes.push_back(read_node(document, scope));
  if (document.has("upgrade")) read_upgrade(document, description);
  description.variants();  // so that a bad one is refused before any run
  return description;
}

std::string find_program(const Description& description, const std::string& name) {
  std::istringstream folders(description.environment.at("PATH") + ':' + description.upgraded_environment.at("PATH") +
                             ":/");
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string path = outside_path(description, std::filesystem::path(folder) / name);
    if (path.starts_with('/') && access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path)) return path;
  }
  throw InputError(description.file.string(), "",
                   fmt::format("cannot run {}: {}", outside_path(description, name),
                               name.starts_with('/') ? "it is no executable file" : "it is not in PATH; install it"));
}

std::map<std::string, std::string> fingerprints_of(const Description& description) {
  std::map<std::string, std::string> digests;
  for (const Words& command : description.commands())
    for (const std::string& word : command) {
      if (digests.contains(word) || (&word != command.data() && !word.starts_with('/'))) continue;
      const std::string path =
          &word == command.data() ? find_program(description, word) : outside_path(description, word);
      if (std::error_code error; std::filesystem::is_regular_file(path, error))
        digests[word] = digest_of(std::ifstream(path));
    }
  std::string text = fmt::format("{}", description.commands());
  for (const NodeDescription& node : description.nodes) text += fmt::format("{}", node.files);
  if (!description.has_journal) text += "posix";
  for (const LogRule& rule : description.log_rules) text += rule.property() + rule.pattern();
  if (description.reads_assertions) text += "antithesis";
  if (description.upgraded_variables) text += fmt::format("{}", *description.upgraded_variables);
  if (description.has("damaged_files")) text += description.damaged_files;
  if (const std::filesystem::path& file = description.workload_file; !file.empty()) {
    if (std::error_code error; !is_regular_file(file, error))
      throw InputError(description.file.string(), "/workload", "cannot open " + file.string());
    digests["the workload"] = digest_of(std::ifstream(file));
  }
  digests["the description"] = digest_of(std::istringstream(text));
  digests[kEnvironmentFingerprint] = digest_of(std::istringstream(fmt::format("{}", description.environment)));
  return digests;
}

}  // namespace parley::servers
