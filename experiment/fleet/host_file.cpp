// Reads the host files of MPI and Slurm, and Ansible's inventories.
#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "experiment/fleet/host_list.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::cli::hosts {
namespace {

struct HostLine {
  std::vector<std::string> words;
  bool has_open_quote = false;
};

// Split at blanks outside quotes, up to a comment.
HostLine split_host_line(std::string_view line) {
  if (support::trim(line).starts_with(';')) return {};
  std::vector<std::string> words(1);
  char quote = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (quote == 0 && c == '#') break;
    if (c == '\\' && quote != '\'' && line.find_first_of(" \"'#\\", at + 1) == at + 1) {
      words.back() += line[++at];
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote == 0 && (c == ' ' || c == '\t' || c == '\r')) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  std::erase(words, "");
  return {words, quote != 0};
}

class HostFile {
 public:
  HostFile(std::string_view text, const std::string& file) : file_(file) {
    std::vector<HostLine> lines;
    while (!text.empty())
      for (const std::string& word : lines.emplace_back(split_host_line(support::take_line(text))).words)
        is_inventory_ = is_inventory_ || word.starts_with('[') || word.starts_with("ansible_");
    for (std::size_t at = 0; at < lines.size(); ++at) {
      place_ = fmt::format("line {}", at + 1);
      if (lines[at].words.empty()) continue;
      if (lines[at].has_open_quote && section_ != ":vars]") fail("a closing quote", lines[at].words.back());
      read_line(lines[at].words);
    }
    for (const auto& [group, place] : mentioned_) {
      place_ = place;
      if (!defined_.contains(group)) fail("a group that has a section of hosts or children", group);
      depth_of(group);
    }
  }

  std::vector<Host> hosts() {
    std::vector<Host> all;
    for (Entry& entry : entries_) {
      for (const std::string& group : by_precedence(entry.groups))
        entry.variables.insert(of_group_[group].begin(), of_group_[group].end());
      for (const auto& [name, variable] : entry.variables) {
        place_ = variable.place;
        apply(name, variable.value, entry.host);
      }
      all.push_back(entry.host);
    }
    if (all.empty()) throw InputError(file_, "", "expected at least one host");
    return all;
  }

 private:
  struct Variable {
    std::string value;
    std::string place;
  };
  using Variables = std::map<std::string, Variable>;
  struct Entry {
    Host host;
    std::vector<std::string> groups = {};
    Variables variables = {};
  };

  [[noreturn]] void fail(std::string_view expected, std::string_view found) const {
    throw InputError(file_, place_, fmt::format("expected {}, found {}", expected, faults::write_json(found)));
  }

  // The longest way up to "all".
  int depth_of(const std::string& group, int below = 0) {
    constexpr int kDeepest = 100;
    if (const auto known = depths_.find(group); known != depths_.end()) return known->second;
    if (below > kDeepest) fail("groups that are not their own children", group);
    int depth = 1;
    for (const std::string& parent : parents_[group]) depth = std::max(depth, depth_of(parent, below + 1) + 1);
    return depths_[group] = depth;
  }

  double priority_of(const std::string& group) {
    const auto given = of_group_[group].find("ansible_group_priority");
    if (given == of_group_[group].end()) return 1;
    place_ = given->second.place;
    if (const auto priority = support::parse_number(given->second.value)) return *priority;
    fail("a number", given->second.value);
  }

  // These groups and those above them. As in Ansible, the deepest wins, then the highest priority, then the last name.
  std::vector<std::string> by_precedence(std::vector<std::string> groups) {
    std::erase_if(groups, [](const std::string& group) { return group == "all" || group == "ungrouped"; });
    if (groups.empty()) groups.emplace_back("ungrouped");
    for (std::size_t at = 0; at < groups.size(); ++at)
      for (const std::string& parent : parents_[groups[at]])
        if (std::ranges::count(groups, parent) == 0) groups.push_back(parent);
    groups.emplace_back("all");
    std::ranges::sort(groups, std::greater(),
                      [&](const std::string& group) { return std::tuple(depth_of(group), priority_of(group), group); });
    return groups;
  }

  void read_line(const std::vector<std::string>& words) {
    const std::string& first = words.front();
    if (first == "---" || (first.ends_with(':') && !first.ends_with("::")))
      fail("an inventory in INI form, not YAML", first);
    if (first.starts_with('[')) {
      group_ = first.substr(1, first.find_first_of(":]") - 1);
      section_ = first.substr(1 + group_.size());
      if (section_ != "]" && section_ != ":vars]" && section_ != ":children]")
        fail("[GROUP], [GROUP:vars] or [GROUP:children]", first);
      if (words.size() > 1 && !words[1].starts_with(';')) fail("nothing after the group's name", words[1]);
      mentioned_.emplace(group_, place_);
      if (section_ != ":vars]") defined_.insert(group_);
    } else if (section_ == ":children]") {
      if (words.size() > 1 && !words[1].starts_with(';')) fail("one group per line", words[1]);
      mentioned_.emplace(first, place_);
      parents_[first].insert(group_);
    } else if (section_ == ":vars]") {
      read_variable(fmt::to_string(fmt::join(words, " ")), of_group_[group_]);
    } else {
      for (const std::string& text : expand_hosts(first, file_, place_)) {
        Entry& entry = add(text);
        for (std::size_t at = 1; at < words.size(); ++at) read_variable(words[at], entry.variables);
      }
    }
  }

  // After a single colon, Ansible has ssh's port and MPICH a number of processes. An inventory may repeat a host.
  Entry& add(const std::string& text) {
    const bool has_number = std::ranges::count(text, ':') == 1 && text.find('=') == std::string::npos;
    const tcp::Address split = has_number ? tcp::parse_address(text, file_, place_) : tcp::Address{text};
    const auto [known, is_new] = positions_.emplace(split.host, entries_.size());
    Entry& entry = is_new || !is_inventory_ ? entries_.emplace_back(Entry{parse_host(split.host, file_, place_)})
                                            : entries_[known->second];
    if (has_number && is_inventory_) entry.variables["ansible_port"] = {std::to_string(split.port), place_};
    entry.groups.push_back(group_);
    return entry;
  }

  void read_variable(std::string_view text, Variables& variables) const {
    constexpr std::string_view kOldPrefix = "ansible_ssh_";
    const std::size_t equals = text.find('=');
    if (equals == std::string_view::npos) fail("NAME=VALUE", text);
    std::string name(support::trim(text.substr(0, equals)));
    if (name.starts_with(kOldPrefix)) name.replace(0, kOldPrefix.size(), "ansible_");
    variables[name] = {std::string(support::trim(text.substr(equals + 1))), place_};
  }

  // Other variables of an inventory are for its playbooks.
  void apply(const std::string& name, const std::string& value, Host& host) const {
    static const std::map<std::string_view, std::string Host::*> names{{"ansible_host", &Host::name},
                                                                       {"ansible_user", &Host::user},
                                                                       {"parley_address", &Host::address},
                                                                       {"parley_listen", &Host::listen}};
    static const std::set<std::string_view> of_ssh{"ansible_args", "ansible_common_args", "ansible_extra_args",
                                                   "ansible_pass", "ansible_password"};
    static const std::set<std::string_view> by_ssh{"ssh", "smart", "ansible.builtin.ssh"};
    static const std::set<std::string_view> of_mpi{"slots", "max_slots", "max-slots", "cpu", "count"};
    if (names.contains(name)) {
      if (!is_host_name(value)) fail("a name or an address", value);
      host.*names.at(name) = value;
    } else if (name == "ansible_port" || name == "parley_port") {
      (name == "parley_port" ? host.port : host.ssh_port) = tcp::parse_address("host:" + value, file_, place_).port;
    } else if (name == "ansible_private_key_file") {
      if (value.find("{{") != std::string::npos) fail("a path without a template", value);
      host.identity_file = value;
    } else if (of_ssh.contains(name) || (name == "ansible_connection" && !by_ssh.contains(value))) {
      fail("a login by ssh with a key, and its options in ~/.ssh/config", name);
    } else if (is_inventory_ ? name.starts_with("parley_") : !of_mpi.contains(name)) {
      fail("slots, parley_address, parley_listen or parley_port", name);
    }
  }

  const std::string& file_;
  bool is_inventory_ = false;
  std::string place_;
  std::string group_ = "ungrouped";
  std::string section_;  // what follows the group's name
  std::vector<Entry> entries_;
  std::map<std::string, std::size_t> positions_;
  std::map<std::string, Variables> of_group_;
  std::map<std::string, std::set<std::string>> parents_;
  std::map<std::string, std::string> mentioned_;  // groups, and where first
  std::set<std::string> defined_{"all", "ungrouped"};
  std::map<std::string, int> depths_{{"all", 0}};
};

}  // namespace

std::vector<Host> parse_host_file(std::string_view text, const std::string& file) {
  return HostFile(text, file).hosts();
}

}  // namespace parley::cli::hosts
