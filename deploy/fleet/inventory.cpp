#include "deploy/fleet/inventory.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::deploy::hosts {
namespace {

// Of Jinja's templates, only {{ NAME }} is filled in.
std::string filled_in(const std::string& name, const Variables& variables) {
  constexpr int kMostTemplates = 32;
  const auto& [value, origin] = variables.at(name);
  if (!value) origin.fail("a text or a number that is not encrypted", name);
  std::string text = *value;
  for (int count = 0; text.find("{{") != std::string::npos || text.find("{%") != std::string::npos; ++count) {
    const std::size_t begin = text.find("{{");
    const std::size_t end = text.find("}}", begin);
    const auto named = end == std::string::npos
                           ? variables.end()
                           : variables.find(std::string(support::trim(text.substr(begin + 2, end - begin - 2))));
    if (named == variables.end() || !named->second.value || count == kMostTemplates)
      origin.fail("no template but {{ NAME }} with another variable of this host", *value);
    text.replace(begin, end + 2 - begin, *named->second.value);
  }
  return text;
}

// Other variables of an inventory are for its playbooks.
void refuse_unusable(const Variables& variables, bool is_ansible) {
  static const std::set<std::string_view> of_ssh{
      "ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_executable",
      "ansible_ssh_pass", "ansible_ssh_password",    "ansible_password"};
  static const std::set<std::string_view> by_ssh{"ssh", "smart", "ansible.builtin.ssh"};
  static const std::set<std::string_view> known{"parley_address", "parley_listen", "parley_port", "slots",
                                                "max_slots",      "max-slots",     "cpu",         "count"};
  for (const auto& [name, variable] : variables) {
    if ((of_ssh.contains(name) && variable.value != "") ||
        (name == "ansible_connection" && !by_ssh.contains(filled_in(name, variables))))
      variable.origin.fail("a login by ssh with a key, and its options in ~/.ssh/config", name);
    if ((!is_ansible || name.starts_with("parley_")) && !known.contains(name))
      variable.origin.fail("slots, parley_address, parley_listen or parley_port", name);
  }
}

// ansible_ssh_user and ansible_user are two variables. The first wins, even if it is set for a wider group.
void apply_variables(const Variables& variables, Host& host) {
  const auto of_ssh = [&](const std::string& option) {
    return (variables.contains("ansible_ssh_" + option) ? "ansible_ssh_" : "ansible_") + option;
  };
  const auto set_text = [&](const std::string& name, std::string& text, bool (*is_valid)(std::string_view)) {
    if (variables.contains(name) && !is_valid(text = filled_in(name, variables)))
      variables.at(name).origin.fail("a name or an address", text);
  };
  const auto set_port = [&](const std::string& name, std::uint16_t& port) {
    if (!variables.contains(name)) return;
    const Origin& origin = variables.at(name).origin;
    const std::string text = filled_in(name, variables);
    if (text.starts_with('0')) origin.fail("a port without a leading 0, which is octal in YAML", text);
    port = tcp::parse_address("host:" + text, origin.file, origin.place()).port;
  };
  set_text(of_ssh("host"), host.name, cluster::is_host_name);
  set_text(of_ssh("user"), host.user, is_user_name);
  set_text(of_ssh("private_key_file"), host.identity_file, [](std::string_view) { return true; });
  set_port(of_ssh("port"), host.ssh_port);
  set_text("parley_address", host.address, cluster::is_host_name);
  set_text("parley_listen", host.listen, cluster::is_host_name);
  set_port("parley_port", host.port);
}

double priority_of(const Inventory::Group& group) {
  const auto given = group.variables.find("ansible_group_priority");
  if (given == group.variables.end()) return 1;
  const std::string text = given->second.value.value_or("");
  if (const auto priority = support::parse_number(text)) return *priority;
  given->second.origin.fail("a number", text);
}

}  // namespace

void Origin::fail(std::string_view expected, std::string_view found) const {
  throw InputError(file, place(), fmt::format("expected {}, found {}", expected, support::write_json(found)));
}

Inventory::Group& Inventory::group(const std::string& name, const Origin& origin) {
  return groups_.try_emplace(name, Group{origin}).first->second;
}

// After a single colon, Ansible has ssh's port and MPICH a number of processes. An inventory may repeat a host, and
// then only the first such port counts.
void Inventory::add_hosts(const std::string& pattern, const std::string& group, const Variables& variables,
                          const Origin& origin) {
  const bool is_bracketed = pattern.starts_with('[');  // [IPV6]:PORT
  for (const std::string& text :
       is_bracketed ? std::vector{pattern} : expand_hosts(pattern, origin.file, origin.place())) {
    const bool has_number = is_bracketed || (std::ranges::count(text, ':') == 1 && text.find('=') == std::string::npos);
    const tcp::Address split = has_number ? tcp::parse_address(text, origin.file, origin.place()) : tcp::Address{text};
    const auto [known, is_new] = positions_.emplace(split.host, entries_.size());
    Entry& entry = is_new || !is_ansible_ ? entries_.emplace_back(Entry{split.host, origin}) : entries_[known->second];
    has_process_counts_ = has_process_counts_ || (has_number && !is_ansible_);
    if (has_number && is_ansible_ && is_new) entry.variables["ansible_port"] = {std::to_string(split.port), origin};
    for (const auto& [name, variable] : variables) entry.variables[name] = variable;
    entry.groups.push_back(group);
  }
}

// The longest way up to "all".
int Inventory::depth_of(const std::string& name, int below) {
  constexpr int kDeepest = 100;
  Group& one = groups_.at(name);
  if (one.depth) return *one.depth;
  if (below >= kDeepest) one.origin.fail("groups that are not their own children", name);
  int depth = 1;
  for (const std::string& parent : one.parents) depth = std::max(depth, depth_of(parent, below + 1) + 1);
  return one.depth.emplace(depth);
}

// These groups and those above them. The deepest wins, then the highest priority, then the last name.
std::vector<std::string> Inventory::by_precedence(std::vector<std::string> names) {
  std::erase_if(names, [](const std::string& name) { return name == "all" || name == "ungrouped"; });
  if (names.empty()) names.emplace_back("ungrouped");
  for (std::size_t at = 0; at < names.size(); ++at)
    for (const std::string& parent : groups_.at(names[at]).parents)
      if (std::ranges::count(names, parent) == 0) names.push_back(parent);
  names.emplace_back("all");
  std::ranges::sort(names, std::greater(), [&](const std::string& name) {
    return std::tuple(depth_of(name), priority_of(groups_.at(name)), name);
  });
  return names;
}

std::vector<Host> Inventory::hosts(const Variables& defaults, const ReadVariables& read) {
  groups_.at("ungrouped").origin.file = file_;
  for (const auto& [name, one] : groups_) {
    if (!one.is_defined) one.origin.fail("a group that has a section of hosts or children", name);
    depth_of(name);
  }
  std::map<std::string, Variables> files;
  std::vector<Host> all;
  for (const Entry& entry : entries_) {
    Host& host = all.emplace_back(parse_host(entry.name, entry.origin.file, entry.origin.place()));
    Variables variables;  // the first to set a name wins
    const auto add = [&](const Variables& more) { variables.insert(more.begin(), more.end()); };
    const auto add_file = [&](const std::string& stem) {
      if (read) add(files.contains(stem) ? files[stem] : files[stem] = read(stem));
    };
    if (is_ansible_)
      add({{"inventory_hostname", {entry.name, entry.origin}},
           {"inventory_dir", {std::filesystem::absolute(file_).parent_path().string(), entry.origin}}});
    const std::vector<std::string> names = by_precedence(entry.groups);
    add_file("host_vars/" + entry.name);
    add(entry.variables);
    for (const std::string& name : names) add_file("group_vars/" + name);
    for (const std::string& name : names) add(groups_.at(name).variables);
    add(defaults);
    refuse_unusable(variables, is_ansible_);
    apply_variables(variables, host);
  }
  if (all.empty()) throw InputError(file_, "", "expected at least one host");
  return all;
}

}  // namespace parley::deploy::hosts
