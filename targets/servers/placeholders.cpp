#include "targets/servers/placeholders.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tracer/cluster/orders.hpp"

namespace parley::servers {
namespace {

constexpr std::array<std::string_view, 7> kValueNames{"name", "host", "index", "id", "count", "data", "here"};
constexpr std::array<std::string_view, 7> kFormNames{"each", "peers", "words", "lines", "first", "if", "unless"};
constexpr char kVerbatim = '\0';  // in a command: the next character has no meaning

class Expander {
 public:
  Expander(const support::Place& place, const Scope& scope, bool is_command)
      : place_(place), scope_(scope), is_command_(is_command) {}

  std::string expand() const {
    std::string text;
    if (!place_.json().is_array()) text = place_.text();
    if (place_.json().is_array())
      for (const support::Place& line : place_.elements()) text += line.text() + '\n';
    if (text.find('\0') != std::string::npos) place_.fail("expected no zero byte");
    std::string_view rest = text;
    return expand_part(rest, scope_.node, 0);
  }

 private:
  // Takes text up to the end, or in a form up to its closing brace.
  std::string expand_part(std::string_view& rest, std::uint32_t node, int depth) const {
    constexpr int kDeepest = 3;
    constexpr std::size_t kLongest = 1 << 20;
    if (depth > kDeepest) place_.fail("expected placeholders to nest at most three deep");
    std::string text;
    for (int open = 0; !rest.empty();) {
      if (text.size() > kLongest) place_.fail("expected at most 1 MiB after placeholders are replaced");
      const std::size_t end = rest[0] == '{' ? rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-0123456789", 1) : 0;
      if (end > 1 && end < rest.size() && rest[1] >= 'a' && (rest[end] == '}' || rest[end] == ':')) {
        const std::string name(rest.substr(1, end - 1));
        const bool is_form = rest[end] == ':';
        rest.remove_prefix(end + 1);
        text += is_form ? expand_form(name, rest, node, depth + 1) : value_of(name, node);
        continue;
      }
      const char next = rest[0];
      rest.remove_prefix(rest.starts_with("{{") ? 2 : 1);
      open += next == '{' ? 1 : next == '}' ? -1 : 0;
      if (open < 0 && depth > 0) return text;
      text += next;
    }
    if (depth > 0) place_.fail("expected a closing brace");
    return text;
  }

  std::string expand_form(const std::string& name, std::string_view& rest, std::uint32_t node, int depth) const {
    const std::string form = name.substr(0, name.find('-'));
    const bool is_condition = form == "if" || form == "unless";
    if (std::ranges::count(kFormNames, form) == 0 || (is_condition && form == name))
      place_.fail(
          fmt::format("expected each, peers, words, lines, first, if-ROLE or unless-ROLE before a colon, "
                      "found {}; {{{{ is a plain brace",
                      name));
    const std::vector<std::uint32_t> chosen = form == name ? members() : holders_of(name.substr(form.size() + 1));
    const std::string_view body = rest;
    std::string once = expand_part(rest, form == "first" && !chosen.empty() ? chosen[0] : node, depth);
    if (form == "first") return chosen.empty() ? "" : once;
    if (is_condition) return has_role(node, name.substr(form.size() + 1)) == (form == "if") ? once : "";
    std::vector<std::string> items;
    for (const std::uint32_t other : chosen)
      if (std::string_view again = body; form != "peers" || other != node)
        items.push_back(expand_part(again, other, depth));
    return fmt::format("{}", fmt::join(items, form == "lines" ? "\n" : form == "words" ? " " : ","));
  }

  std::vector<std::uint32_t> members() const {
    std::vector<std::uint32_t> all = scope_.members;
    for (std::uint32_t node = 0; node < scope_.nodes && scope_.members.empty(); ++node) all.push_back(node);
    return all;
  }

  bool has_role(std::uint32_t node, const std::string& role) const {
    if (role == "first") return node == members()[0];
    if (!scope_.roles.contains(role))
      place_.fail("expected first, joiner or one of the description's roles, found " + role);
    return scope_.roles.at(role).contains(node);
  }

  std::vector<std::uint32_t> holders_of(const std::string& role) const {
    std::vector<std::uint32_t> nodes = members();
    std::erase_if(nodes, [&](std::uint32_t node) { return !has_role(node, role); });
    return nodes;
  }

  std::string value_of(const std::string& name, std::uint32_t node) const {
    if (name == "name") return foreign::host_name(node, scope_.nodes);
    if (name == "host") return foreign::host_address(node);
    if (name == "index" || name == "id") return std::to_string(name == "id" ? node + 1 : node);
    if (name == "count") return std::to_string(members().size());
    if (name == "data") return foreign::host_folder(node);
    if (name == "here") return std::string(foreign::kDescriptionFolder);
    if (!scope_.variables.contains(name))
      place_.fail(fmt::format("expected a variable or one of {} in braces, found {}; {{{{ is a plain brace",
                              fmt::join(kValueNames, ", "), name));
    std::string value;
    for (const char character : scope_.variables.at(name)) value.append(is_command_ ? 1 : 0, kVerbatim) += character;
    return value;
  }

  const support::Place& place_;
  const Scope& scope_;
  bool is_command_;
};

}  // namespace

bool is_built_in_placeholder(std::string_view name) {
  return std::ranges::count(kValueNames, name) > 0;
}

std::string expand_text(const support::Place& text, const Scope& scope) {
  return Expander(text, scope, false).expand();
}

Words expand_command(const support::Place& command, const Scope& scope) {
  const std::string text = Expander(command, scope, true).expand();
  Words words;
  std::optional<char> quote;
  bool is_in_word = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char next = text[at];
    const bool was_in_word = std::exchange(is_in_word, quote || (next != ' ' && next != '\n' && next != '\t'));
    if (!is_in_word) continue;
    if (!was_in_word) words.emplace_back();
    if (quote ? next == *quote : next == '\'' || next == '"') {
      quote = quote ? std::nullopt : std::optional(next);
    } else {
      words.back() += next == kVerbatim ? text[++at] : next;
    }
  }
  if (quote) command.fail("expected a closing quote");
  return words;
}

}  // namespace parley::servers
