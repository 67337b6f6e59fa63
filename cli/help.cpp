#include "cli/help.hpp"

#include <fmt/format.h>
#include <map>
#include <set>
#include <sstream>

#include "support/replace.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::cli {
namespace {

// Help only names these.
constexpr std::string_view kBriefOptions =
    "--seed --threads --json --out --timeout --quiet --junit --require --scope --source --optimize --debug --sanitize "
    "--compile-commands --bin --servers --nodes --key-count --max-txn-length --max-writes-per-key --log-net-send "
    "--log-net-recv --log-stderr --test-count --ignore-unwritten-reads --latency-dist --byzantine-nodes --topology "
    "--nemesis-interval --hosts-folder --with-parent";

// CLI11 describes a value by its C++ type and its checks, such as "UINT:UINT in [1 - 1024]".
std::string placeholder_of(const CLI::Option& option) {
  std::string type = option.get_type_name();
  if (const std::size_t brace = type.find('{'); brace != std::string::npos) {
    replace_all(type, ",", "|");
    return type.substr(brace + 1, type.find('}') - brace - 1);
  }
  for (const char* name : {"PATH", "SECONDS"})
    if (type.ends_with(name)) return name;
  if (type.find("INT") != std::string::npos) return "N";
  return type.starts_with("FLOAT") ? "NUMBER" : "TEXT";
}

// `text` follows `head`, and is wrapped to the column after it.
std::string help_entry(std::string head, const std::string& text) {
  constexpr std::size_t kIndent = 33;
  constexpr std::size_t kWidth = 120;
  head.resize(std::max(head.size(), kIndent), ' ');
  std::istringstream words(text);
  for (std::string word; words >> word; head += ' ' + word)
    if (head.size() - (head.rfind('\n') + 1) + word.size() >= kWidth) head += '\n' + std::string(kIndent, ' ');
  return head + '\n';
}

std::string description_of(const CLI::Option& option) {
  std::string text = option.get_description();
  if (!option.get_default_str().empty()) text += " (default: " + option.get_default_str() + ")";
  if (option.get_required()) text += " (required)";
  if (!option.get_envname().empty()) text += "; also read from " + option.get_envname();
  for (const CLI::Option* needed : option.get_needs())
    if (needed->get_name() != "--bin") text += "; needs " + needed->get_name();
  return text;
}

}  // namespace

// An option's group is the name of the target that owns it.
void add_options_of_targets(CLI::App& app, Command& command) {
  const auto all_options = [&] {
    std::set<CLI::Option*> all;
    for (CLI::App* verb : app.get_subcommands({}))
      for (CLI::Option* option : verb->get_options()) all.insert(option);
    return all;
  };
  for (const targets::TargetType* type : targets::target_types()) {
    if (type->declare == nullptr) continue;
    const std::set<CLI::Option*> earlier = all_options();
    type->declare(app, command);
    for (CLI::Option* option : all_options())
      if (!earlier.contains(option) && !type->name.empty() && option->get_group() != targets::kCommonOptions)
        option->group(std::string(type->name));
  }
}

bool is_option_for(const targets::TargetType& target, const CLI::Option& option) {
  const auto has_it = [&](const targets::TargetType* type) {
    return (!type->name.empty() && option.get_group() == type->name) ||
           experiment::lists_word(type->shares, option.get_name());
  };
  return has_it(&target) || std::ranges::none_of(targets::target_types(), has_it);
}

std::string help_of(const CLI::App& verb, const targets::InputKind* kind, bool is_whole) {
  const targets::TargetType& target = kind == nullptr ? targets::usual_target(verb.get_name()) : *kind->target;
  std::string usage = "Usage: parley " + verb.get_name();
  std::string described;
  std::map<std::string, std::string> named;
  for (const CLI::Option* option : verb.get_options()) {
    if (option->get_positional()) usage += " " + option->get_name();
    if (option->get_group().empty() || option->get_description().empty() || option == verb.get_help_ptr()) continue;
    const std::string names = option->get_name(option->get_positional(), true);
    const bool has_value = !option->get_positional() && option->get_items_expected_max() > 0;
    const std::string head = "  " + names.substr(0, names.find('{')) + (has_value ? " " + placeholder_of(*option) : "");
    const bool applies = is_option_for(target, *option);
    if (is_whole || (applies && !experiment::lists_word(kBriefOptions, option->get_name())))
      described += help_entry(head, description_of(*option));
    else if (applies)
      named["Also:"] += head;
    for (const targets::TargetType* other : targets::target_types())
      if (!is_whole && !applies && kind == nullptr && is_option_for(*other, *option))
        named[fmt::format("For {}:", other->name)] += " " + names.substr(0, names.find('{'));
  }
  for (const auto& [heading, names] : named) described += help_entry(heading, names);
  if (!named.empty()) described += "\nAfter a file, --help shows the options for its kind. --help-all describes all.";
  return fmt::format("{}\n{} [options]{}\n\n{}\nExample: parley {} {}\n", verb.get_description(), usage,
                     kind == nullptr ? "" : fmt::format(", for {}", kind->name), described, verb.get_name(),
                     verbs::verb_row(verb.get_name()).example);
}

void simplify_help(CLI::App& app) {
  for (CLI::App* verb : app.get_subcommands({})) {
    std::istringstream unused(verbs::verb_row(verb->get_name()).unused);
    for (std::string name; unused >> name;) verb->get_option(name)->group("");
  }
}

}  // namespace parley::cli
