#include "deploy/fleet/ansible_files.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>

#include "deploy/fleet/yaml_tree.hpp"
#include "support/environment.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr std::array<std::string_view, 4> kVariableExtensions{"", ".yml", ".yaml", ".json"};

struct AnsibleDefault {
  const char* key;
  const char* environment;
  const char* variable;
};
constexpr std::array<AnsibleDefault, 3> kAnsibleDefaults{
    {{"remote_user", "ANSIBLE_REMOTE_USER", "ansible_user"},
     {"remote_port", "ANSIBLE_REMOTE_PORT", "ansible_port"},
     {"private_key_file", "ANSIBLE_PRIVATE_KEY_FILE", "ansible_private_key_file"}}};

const std::vector<YamlNode>& mapping_at(const YamlNode& node, const std::string& file) {
  if (node.kind != YamlNode::Kind::kMapping && node.kind != YamlNode::Kind::kNull)
    Origin{file, node.line}.fail("a mapping of NAME: VALUE", node.kind == YamlNode::Kind::kList ? "-" : node.text);
  return node.children;
}

void add_yaml_variables(const YamlNode& node, const std::string& file, Variables& variables) {
  for (const YamlNode& one : mapping_at(node, file))
    variables[one.key] = {one.kind == YamlNode::Kind::kScalar ? std::optional(one.text) : std::nullopt,
                          {file, one.line}};
}

void add_yaml_group(const YamlNode& node, const std::string& file, Inventory& inventory) {
  Inventory::Group& group = inventory.group(node.key, {file, node.line});
  group.is_defined = true;
  for (const YamlNode& part : mapping_at(node, file)) {
    if (part.key == "vars") {
      add_yaml_variables(part, file, group.variables);
      continue;
    }
    if (part.key != "hosts" && part.key != "children")
      Origin{file, part.line}.fail("hosts, children or vars", part.key);
    const std::vector<YamlNode> single{{.line = part.line, .key = part.text}};
    for (const YamlNode& member : part.kind == YamlNode::Kind::kScalar ? single : mapping_at(part, file)) {
      if (part.key == "hosts") {
        Variables variables;
        add_yaml_variables(member, file, variables);
        inventory.add_hosts(member.key, node.key, variables, {file, member.line});
      } else {
        add_yaml_group(member, file, inventory);
        inventory.group(member.key, {}).parents.insert(node.key);
      }
    }
  }
}

// The files of a folder apply in the order of their names.
void add_variable_files(const std::filesystem::path& path, const Warn& warn, Variables& variables) {
  constexpr std::size_t kMostMib = 16;
  if (!is_directory(path)) {
    const std::string text = support::read_text_file(path, kMostMib);
    if (text.starts_with("$ANSIBLE_VAULT"))
      return warn(path.string() + " is encrypted; a user or port in it is not used");
    return add_yaml_variables(parse_yaml(text, path.string()), path.string(), variables);
  }
  for (const auto& inner : std::set<std::filesystem::path>(std::filesystem::directory_iterator(path), {})) {
    const std::string name = inner.filename().string();
    const bool is_yaml =
        is_regular_file(inner) && std::ranges::count(kVariableExtensions, inner.extension().string()) > 0;
    if (!name.starts_with('.') && !name.ends_with('~') && (is_yaml || (is_directory(inner) && !inner.has_extension())))
      add_variable_files(inner, warn, variables);
  }
}

// Ansible does not trust a working folder that anybody can write to.
std::optional<std::filesystem::path> find_ansible_config() {
  using std::filesystem::perms;
  const std::string named = variable_or("ANSIBLE_CONFIG");
  const bool is_public = (std::filesystem::status(".").permissions() & perms::others_write) != perms::none;
  std::error_code unreadable;
  for (const std::string& file :
       {named, named.empty() ? "" : named + "/ansible.cfg", std::string(is_public ? "" : "ansible.cfg"),
        variable_or("HOME") + "/.ansible.cfg", std::string("/etc/ansible/ansible.cfg")})
    if (std::filesystem::is_regular_file(file, unreadable)) return file;
  return std::nullopt;
}

// Ansible expands $NAME and ${NAME}, and starts a relative path at the file's folder.
std::string path_in_config(std::string path, const std::filesystem::path& file) {
  for (std::size_t at = path.find('$'); at != std::string::npos; at = path.find('$', at)) {
    const std::size_t braces = path[at + 1] == '{' ? 1 : 0;
    const std::size_t first = at + 1 + braces;
    std::size_t end = first;
    while (std::isalnum(static_cast<unsigned char>(path[end])) != 0 || path[end] == '_') ++end;
    const std::string value = variable_or(path.substr(first, end - first).c_str());
    if (!value.empty()) path.replace(at, end + braces - at, value);
    at += std::max<std::size_t>(value.size(), 1);
  }
  return path.starts_with('~') ? path : (file.parent_path() / path).string();
}

}  // namespace

Inventory parse_yaml_inventory(std::string_view text, const std::string& file) {
  const YamlNode root = parse_yaml(text, file);
  Inventory inventory(file, true);
  for (const YamlNode& group : mapping_at(root, file)) {
    if (group.key == "plugin")
      Origin{file, group.line}.fail("hosts, as ansible-inventory --list --yaml prints them", "plugin");
    add_yaml_group(group, file, inventory);
  }
  return inventory;
}

Variables read_ansible_variables(const std::filesystem::path& stem, const Warn& warn) {
  Variables variables;
  for (const std::string_view extension : kVariableExtensions)
    if (const std::filesystem::path path = stem.string().append(extension); exists(path)) {
      add_variable_files(path, warn, variables);
      break;
    }
  return variables;
}

Variables parse_ansible_config(std::string_view text, const std::filesystem::path& file, const Warn& warn) {
  Variables variables;
  Variables inherited;
  bool has_defaults = false;
  std::string_view section;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = support::trim(support::take_line(text));
    line = line.substr(0, std::min(line.find(" ;"), line.find("\t;")));
    if (line.starts_with('[')) section = line.substr(1, line.find(']') - 1);
    has_defaults = has_defaults || section == "defaults";
    const std::size_t equals = line.find_first_of("=:");
    if (equals == std::string_view::npos) continue;
    const std::string key = support::folded_label(support::trim(line.substr(0, equals)));
    std::string value(support::trim(line.substr(equals + 1)));
    if (value.size() > 1 && (value.front() == '"' || value.front() == '\'') && value.back() == value.front())
      value = value.substr(1, value.size() - 2);
    if (value.empty()) continue;
    if (section == "ssh_connection" && key.starts_with("ssh_"))
      warn(fmt::format("{}: line {}: {} is not used; put such options in ~/.ssh/config", file.string(), number, key));
    if (key == "private_key_file") value = path_in_config(value, file);
    for (const AnsibleDefault& known : kAnsibleDefaults)
      if (key == known.key && (section == "defaults" || section == "DEFAULT"))
        (section == "defaults" ? variables : inherited)[known.variable] = {value, {file.string(), number}};
  }
  if (has_defaults) variables.merge(inherited);
  return variables;
}

Variables ansible_defaults(const Warn& warn) {
  const std::optional<std::filesystem::path> file = find_ansible_config();
  Variables variables = file ? parse_ansible_config(support::read_text_file(*file, 1), *file, warn) : Variables();
  for (const AnsibleDefault& known : kAnsibleDefaults)
    if (const std::string value = variable_or(known.environment); !value.empty())
      variables[known.variable] = {value, {known.environment}};
  return variables;
}

}  // namespace parley::deploy::hosts
