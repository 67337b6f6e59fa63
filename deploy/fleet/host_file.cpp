// Reads the host files of MPI and Slurm, and Ansible's inventories.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

#include "deploy/fleet/ansible_files.hpp"
#include "support/text_file.hpp"

namespace parley::deploy::hosts {
namespace {

struct HostLine {
  std::vector<std::string> words;
  bool has_open_quote = false;
};

// Split at blanks outside quotes, up to a comment.
HostLine split_host_line(std::string_view line, bool escapes_anything) {
  if (support::trim(line).starts_with(';')) return {};
  std::vector<std::string> words(1);
  char quote = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (quote == 0 && c == '#') break;
    const bool may_escape =
        quote == 0 && escapes_anything ? at + 1 < line.size() : line.find_first_of(" \"'#\\", at + 1) == at + 1;
    if (c == '\\' && quote != '\'' && may_escape) {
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

// A list of hosts has no line that ends with a colon, or has a blank after one.
bool begins_yaml(const std::string& word) {
  return word == "---" || word.starts_with('{') || (word.ends_with(':') && !word.ends_with("::"));
}

class HostLines {
 public:
  explicit HostLines(Inventory& inventory) : inventory_(inventory) {}

  void read(const HostLine& line, const Origin& origin) {
    const std::vector<std::string>& words = line.words;
    const std::string& first = words.front();
    const bool has_more = words.size() > 1 && !words[1].starts_with(';');
    if (line.has_open_quote && section_ != ":vars]") origin.fail("a closing quote", words.back());
    if (first.starts_with('[') && first.find("]:") == std::string::npos) {
      group_ = first.substr(1, first.find_first_of(":]") - 1);
      section_ = first.substr(1 + group_.size());
      if (section_ != "]" && section_ != ":vars]" && section_ != ":children]")
        origin.fail("[GROUP], [GROUP:vars] or [GROUP:children]", first);
      if (has_more) origin.fail("nothing after the group's name", words[1]);
      inventory_.group(group_, origin).is_defined |= section_ != ":vars]";
    } else if (section_ == ":children]") {
      if (has_more) origin.fail("one group per line", words[1]);
      inventory_.group(first, origin).parents.insert(group_);
    } else if (section_ == ":vars]") {
      assign(fmt::to_string(fmt::join(words, " ")), origin, inventory_.group(group_, origin).variables);
    } else {
      Variables variables;
      for (std::size_t at = 1; at < words.size(); ++at) assign(words[at], origin, variables);
      inventory_.add_hosts(first, group_, variables, origin);
    }
  }

  // Ansible splits only the lines of hosts as a shell does.
  bool escapes_anything() const { return section_ != ":vars]"; }

 private:
  static void assign(std::string_view text, const Origin& origin, Variables& variables) {
    const std::size_t equals = text.find('=');
    if (equals == std::string_view::npos) origin.fail("NAME=VALUE", text);
    variables[std::string(support::trim(text.substr(0, equals)))] = {
        std::string(support::trim(text.substr(equals + 1))), origin};
  }

  Inventory& inventory_;
  std::string group_ = "ungrouped";
  std::string section_;  // what follows the group's name
};

Inventory parse_inventory(std::string_view text, const std::string& file, bool is_ansible) {
  bool is_first = true;
  for (std::string_view rest = text; !rest.empty();)
    for (const std::string& word : split_host_line(support::take_line(rest), false).words) {
      if (std::exchange(is_first, false) && begins_yaml(word)) return parse_yaml_inventory(text, file);
      is_ansible = is_ansible || word.starts_with('[') || word.starts_with("ansible_");
    }
  Inventory inventory(file, is_ansible);
  HostLines lines(inventory);
  for (std::size_t number = 1; !text.empty(); ++number)
    if (const HostLine line = split_host_line(support::take_line(text), lines.escapes_anything()); !line.words.empty())
      lines.read(line, {file, number});
  return inventory;
}

}  // namespace

std::vector<Host> parse_host_file(std::string_view text, const std::string& file) {
  return parse_inventory(text, file, false).hosts();
}

std::vector<Host> read_host_file(const std::filesystem::path& file, const Warn& warn) {
  const auto has_beside = [&](const char* name) { return exists(file.parent_path() / name); };
  const std::string text = support::read_text_file(file, 1);
  Inventory inventory = parse_inventory(
      text, file.string(), file.extension() == ".ini" || has_beside("group_vars") || has_beside("host_vars"));
  if (inventory.has_process_counts())
    warn(file.string() +
         ": in HOST:NUMBER, the number is taken for MPICH's processes; for ssh's port, put [all] in the first line");
  if (!inventory.is_ansible()) return inventory.hosts();
  return inventory.hosts(ansible_defaults(warn), [&](const std::string& stem) {
    return read_ansible_variables(file.parent_path() / stem, warn);
  });
}

}  // namespace parley::deploy::hosts
