#include "cli/words.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/campaign/mistakes.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

// "--symmetry off" as "--symmetry=off": a flag with an optional value must not swallow the file behind it.
void join_flag_values(std::vector<std::string>& words) {
  const auto is_switch = [](const std::string& word) {
    return word == "on" || word == "off" || word == "true" || word == "false";
  };
  // A word that can but be meant as the value.
  const auto is_no_file = [&](const std::string& word) {
    return !is_switch(word) && word.find_first_of("-./") == std::string::npos && !std::filesystem::exists(word);
  };
  for (std::size_t index = 0; index < words.size(); ++index) {
    std::string& word = words[index];
    for (const std::string flag : {"--symmetry", "--reduction", "--partial-order"}) {
      if (word.starts_with(flag + "=") && !is_switch(word.substr(flag.size() + 1)))
        throw CLI::ValidationError(flag, "expected on or off, found " + word.substr(flag.size() + 1));
      if (word != flag || index + 1 == words.size()) continue;
      if (is_no_file(words[index + 1]))
        throw CLI::ValidationError(flag, "expected on or off, found " + words[index + 1]);
      if (!is_switch(words[index + 1])) continue;
      word += "=" + words[index + 1];
      words.erase(words.begin() + static_cast<std::ptrdiff_t>(index) + 1);
    }
  }
}

std::vector<std::string> verbs_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* verb : app.get_subcommands({})) names.push_back(verb->get_name());
  return names;
}

}  // namespace

std::vector<std::string> prepare_words(int argc, char** argv, const CLI::App& app) {
  std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  const std::vector<std::string> verbs = verbs_of(app);
  const std::string known = fmt::format("expected a verb: {}", fmt::join(verbs, ", "));
  if (words.empty()) throw CLI::ValidationError(known);
  if (!words.front().starts_with("-") && std::find(verbs.begin(), verbs.end(), words.front()) == verbs.end())
    throw CLI::ValidationError(fmt::format("{}; found {}", known, words.front()));
  join_flag_values(words);
  std::reverse(words.begin(), words.end());
  return words;
}

void check_words(const CLI::App& verb, const Command& command) {
  for (const std::string& word : verb.remaining())
    throw CLI::ValidationError(fmt::format("{} has no option {}", verb.get_name(), word));
  const auto positionals = verb.get_options([](const CLI::Option* option) { return option->get_positional(); });
  if (positionals.empty()) return;
  const std::string name = positionals.front()->get_name();
  if (std::find(command.files.begin(), command.files.end(), "") != command.files.end())
    throw CLI::ValidationError(name, "expected a name, found an empty one");
  if (verb.get_name() == "attack" && verb.count("--bin") + verb.count("--servers") > 0) return;
  if (verb.get_option_no_throw("--servers") != nullptr && verb.count("--servers") == 0 && name != "EXPERIMENT")
    for (const std::filesystem::path& file : command.files)
      if (file.string().ends_with(".faults.json"))
        throw CLI::ValidationError(file.string(), "a finding never names a program to run; add --servers FILE");
  if (command.files.empty() && !command.from.empty()) return;
  if (command.files.empty() && command.resume)
    throw CLI::ValidationError("--resume", "a journal never names what to run; repeat the campaign's whole command");
  // The store of these two may be given by an option instead.
  if (command.files.empty() && (!command.cluster.empty() || !command.store.judge.empty())) return;
  const bool many =
      verb.get_name() == "verify" || name == "SCENARIO" || name == "TRACE" || name == "HISTORY" || name == "ACTION";
  if (!command.files.empty() && (many || command.files.size() == 1)) return;
  std::vector<std::string> found;
  found.reserve(command.files.size());
  for (const std::filesystem::path& file : command.files) found.push_back(file.string());
  throw CLI::ValidationError(fmt::format("{} takes {} {}, found {}", verb.get_name(), many ? "at least one" : "one",
                                         name, found.empty() ? "none" : fmt::format("{}", fmt::join(found, " and "))));
}

void interpret_attack_words(const CLI::App& verb, ForeignCommand& foreign, Command& command) {
  const bool attacks = command.verb == "attack";
  if (attacks && verb.count("--time-limit") > 0) {
    if (!(foreign.time_limit > 0)) throw InputError("command line", "--time-limit", "expected a positive number");
    command.time_limit = foreign.time_limit;
  }
  if (attacks && !foreign.bin.empty()) {
    if (foreign.nemesis == std::vector<std::string>{"none"}) foreign.nemesis.clear();
    std::set<std::string> options;
    for (const CLI::Option* option : verb.get_options())
      options.insert(option->get_lnames().begin(), option->get_lnames().end());
    for (const std::filesystem::path& word : command.files) warn_of_stray_word(word, options);
    return;
  }
  if (attacks && verb.count("--servers") > 0) return;
  if (verb.get_option_no_throw("EXPERIMENT") != nullptr && !command.files.empty())
    command.files.front() = example_or_file(command.files.front());
  const std::vector<std::string> faults = settings_of_nemesis(foreign.nemesis, command);
  command.settings.insert(command.settings.begin(), faults.begin(), faults.end());
}

}  // namespace parley::cli
