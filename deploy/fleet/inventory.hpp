// Hosts, groups and variables, and the login that follows from them by the rules of ansible-core 2.14. A plain list of
// hosts is an inventory without groups.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "deploy/fleet/host_list.hpp"

namespace parley::deploy::hosts {

struct Origin {
  std::string file;
  std::size_t line = 0;  // 0: none

  std::string place() const { return line == 0 ? "" : "line " + std::to_string(line); }
  [[noreturn]] void fail(std::string_view expected, std::string_view found) const;
};

struct HostVariable {
  std::optional<std::string> value;  // none: null, a list, a mapping or a secret
  Origin origin;
};
using Variables = std::map<std::string, HostVariable>;

// All members throw InputError.
class Inventory {
 public:
  struct Group {
    Origin origin = {};  // of its first mention
    bool is_defined = false;
    std::set<std::string> parents = {};
    Variables variables = {};
    std::optional<int> depth = {};
  };
  // Reads "group_vars/NAME" or "host_vars/NAME".
  using ReadVariables = std::function<Variables(const std::string&)>;

  Inventory(std::string file, bool is_ansible) : file_(std::move(file)), is_ansible_(is_ansible) {}

  bool is_ansible() const { return is_ansible_; }
  bool has_process_counts() const { return has_process_counts_; }
  Group& group(const std::string& name, const Origin& origin);
  void add_hosts(const std::string& pattern, const std::string& group, const Variables& variables,
                 const Origin& origin);

  // In the file's order.
  std::vector<Host> hosts(const Variables& defaults = {}, const ReadVariables& read = {});

 private:
  struct Entry {
    std::string name;
    Origin origin;
    std::vector<std::string> groups = {};
    Variables variables = {};
  };

  int depth_of(const std::string& name, int below = 0);
  std::vector<std::string> by_precedence(std::vector<std::string> names);

  std::string file_;
  bool is_ansible_;
  bool has_process_counts_ = false;
  std::vector<Entry> entries_;
  std::map<std::string, std::size_t> positions_;
  std::map<std::string, Group> groups_{{"all", {.is_defined = true, .depth = 0}}, {"ungrouped", {.is_defined = true}}};
};

}  // namespace parley::deploy::hosts
