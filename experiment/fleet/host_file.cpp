// Reads the host files of MPI and Slurm, and Ansible's inventories.
#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>

#include "experiment/fleet/host_list.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::cli::hosts {
namespace {

// Split at blanks outside quotes, up to a comment.
std::vector<std::string> words_of_line(std::string_view line) {
  std::vector<std::string> words(1);
  char quote = 0;
  for (const char c : line) {
    if (quote == 0 && c == '#') break;
    if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote == 0 && (c == ' ' || c == '\t' || c == '\r')) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  std::erase(words, "");
  return words;
}

class HostFile {
 public:
  HostFile(std::string_view text, const std::string& file) : file_(file) {
    std::vector<std::vector<std::string>> lines;
    while (!text.empty())
      for (const std::string& word : lines.emplace_back(words_of_line(support::take_line(text))))
        is_inventory_ = is_inventory_ || word.starts_with('[') || word.starts_with("ansible_");
    for (std::size_t at = 0; at < lines.size(); ++at) {
      place_ = fmt::format("line {}", at + 1);
      if (!lines[at].empty() && !lines[at][0].starts_with(';')) read_line(lines[at]);
    }
  }

  std::vector<Host> hosts() {
    std::vector<Host> all;
    for (Entry& entry : entries_) {
      // The nearest group's value wins.
      for (std::size_t at = 0; at < entry.groups.size(); ++at)
        for (const std::string& parent : parents_[entry.groups[at]])
          if (std::ranges::count(entry.groups, parent) == 0) entry.groups.push_back(parent);
      std::erase(entry.groups, "all");
      entry.groups.emplace_back("all");
      for (const std::string& group : entry.groups)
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

  void read_line(const std::vector<std::string>& words) {
    const std::string& first = words.front();
    if (first == "---" || (first.ends_with(':') && !first.ends_with("::")))
      fail("an inventory in INI form, not YAML", first);
    if (first.starts_with('[')) {
      group_ = first.substr(1, first.find_first_of(":]") - 1);
      section_ = first.substr(1 + group_.size());
      if (section_ != "]" && section_ != ":vars]" && section_ != ":children]")
        fail("[GROUP], [GROUP:vars] or [GROUP:children]", first);
    } else if (section_ == ":children]") {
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
    static const std::set<std::string_view> of_mpi{"slots", "max_slots", "max-slots", "cpu", "count"};
    if (names.contains(name)) {
      if (!is_host_name(value)) fail("a name or an address", value);
      host.*names.at(name) = value;
    } else if (name == "ansible_port" || name == "parley_port") {
      (name == "parley_port" ? host.port : host.ssh_port) = tcp::parse_address("host:" + value, file_, place_).port;
    } else if (name == "ansible_private_key_file") {
      host.identity_file = value;
    } else if (of_ssh.contains(name) || (name == "ansible_connection" && value != "ssh")) {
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
};

}  // namespace

std::vector<Host> parse_host_file(std::string_view text, const std::string& file) {
  return HostFile(text, file).hosts();
}

}  // namespace parley::cli::hosts
