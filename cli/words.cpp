#include "cli/words.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/help.hpp"
#include "cli/input/arguments.hpp"
#include "cli/junit.hpp"
#include "deploy/cluster/cluster_command.hpp"
#include "deploy/store/store_command.hpp"
#include "experiment/settings.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "targets/core/option_checks.hpp"
#include "targets/protocol/nemesis.hpp"
#include "targets/protocol/options.hpp"
#include "targets/specs/options.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/command/verb_table.hpp"
#include "verbs/conform/conform_command.hpp"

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

// "90s" and "2m" as seconds.
std::string without_unit(const std::string& text) {
  char* unit = nullptr;
  const double count = std::strtod(text.c_str(), &unit);
  for (const auto& [name, seconds] : {std::pair{"ms", 1e-3}, {"s", 1}, {"m", 60}, {"min", 60}, {"h", 3600}})
    if (unit != text.c_str() && std::string_view(unit) == name) return fmt::to_string(count * seconds);
  if (*unit != 0) throw CLI::ValidationError("expected seconds, or a number with ms, s, m or h; found " + text);
  return text;
}

// What may have been meant by an option that the verb does not have.
std::string hint_for_option(const CLI::App& verb, const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  const std::string bare = name.substr(std::min(name.size(), name.find_first_not_of('-')));
  if (experiment::lists_word("n t f faulty byzantine", bare)) return "; a size is given as in --set n=7 --set t=2";
  if (name == "-deadlock" && verb.get_option_no_throw("--no-deadlock") != nullptr)
    return "; TLC's -deadlock turns the check off, which is --no-deadlock";
  constexpr std::pair<const char*, std::string_view> kGuesses[] = {
      {"--time-limit", "duration time for minutes"},
      {"--threads", "workers jobs j parallel"},
      {"--spec", "property properties prop k run"},
      {"--consistency-models", "isolation model level consistency"}};
  for (const auto& [own, guesses] : kGuesses)
    if (experiment::lists_word(guesses, bare) && verb.get_option_no_throw(own) != nullptr)
      return fmt::format("; it has {}", own);
  if (experiment::lists_word("property properties prop k run", bare) &&
      verb.get_option_no_throw("EXPERIMENT") != nullptr)
    return R"(; properties are chosen as in --set 'properties=["agreement"]')";
  if (targets::is_name_of_fault(bare)) return "; a fault is given as in --nemesis " + bare;
  std::vector<std::string> others;
  for (const CLI::App* other : verb.get_parent()->get_subcommands({}))
    if (other->get_option_no_throw(name) != nullptr) others.push_back(other->get_name());
  if (!others.empty()) return fmt::format("; it is for {}", fmt::join(others, ", "));
  for (const CLI::Option* option : verb.get_options())
    for (const std::string& own : option->get_lnames())
      if (has_like_letters(own, bare, 2) || own.starts_with(bare)) others.push_back("--" + own);
  return others.empty() ? "" : fmt::format("; it has {}", fmt::join(others, ", "));
}

void warn_of_stray_word(const std::string& word, const CLI::App& verb) {
  const std::string bare = word.substr(std::min(word.find_first_not_of("-,"), word.size()));
  const std::string name = bare.substr(0, bare.find_first_of("=,"));
  if (targets::is_name_of_fault(name))
    support::complain("warning: " + word +
                      " is not injected as a fault, but goes to the program; separate the faults of " +
                      "--nemesis with commas alone, or pass it with --arg");
  else if (verb.get_option_no_throw("--" + name) != nullptr)
    support::complain("warning: " + word + " is not taken as the option --" + name +
                      ", but goes to the program; if that is " + "right, pass it with --arg");
}

// Empty if it does not look like an input. A history in JSON may have any name.
std::string_view name_as_input(const std::filesystem::path& file) {
  if (const targets::InputKind* kind = targets::kind_of_input(file)) return kind->name;
  if (file.extension() == ".cfg") return "a configuration";
  return experiment::file_mentions(file, "\"invoke\"") ? "a history" : "";
}

void refuse_output_over_input(const Command& command) {
  std::vector<std::filesystem::path> inputs = command.files;
  inputs.insert(inputs.end(),
                {command.source, command.own<verbs::AttackCommand>().from, command.own<verbs::AttackCommand>().known,
                 command.own<verbs::ConformCommand>().model, command.own<deploy::ClusterCommand>().cluster});
  for (const std::filesystem::path& input : inputs)
    for (const std::filesystem::path& output : {command.json.value_or(""), command.own<JunitCommand>().junit})
      if (std::error_code absent; is_regular_file(input, absent) && equivalent(input, output, absent))
        throw InputError(input.string(), "", "it is an input; choose another file for --json or --junit");
  // Typed as a flag, either option takes the next file for its value.
  for (const std::filesystem::path& output : {command.json.value_or(""), command.own<JunitCommand>().junit}) {
    if (std::error_code absent; !is_regular_file(output, absent) || output.native().starts_with("/dev/")) continue;
    const std::string_view input = name_as_input(output);
    if (!input.empty() && std::filesystem::file_size(output) > 0 &&
        !experiment::file_mentions(output, "\"verdicts\"") && !experiment::file_mentions(output, "<testsuite"))
      throw InputError(output.string(), "", fmt::format("it is {}; choose another file for --json or --junit", input));
  }
}

bool takes_code_alone(const CLI::App& verb) {
  return std::ranges::any_of(targets::input_kinds(), [&](const targets::InputKind& kind) {
    return kind.option == "--source" && kind.takes(verb.get_name());
  });
}

// `verify` has rules of its own, since a threshold automaton may also be a finite instance.
void check_options_of_kind(const CLI::App& verb, const Command& command) {
  const bool is_specification = command.kind != nullptr && command.kind->target == &targets::kSpecificationTarget;
  for (const CLI::Option* option : verb.parse_order()) {
    const bool is_for_specification = is_option_for(targets::kSpecificationTarget, *option);
    const bool is_for_code = is_option_for(targets::kProtocolTarget, *option);
    if (is_specification ? !is_for_specification : is_for_specification && !is_for_code)
      throw CLI::ValidationError(fmt::format("{} has no option {} for {}", verb.get_name(), option->get_name(),
                                             command.kind == nullptr ? "this file" : command.kind->name));
  }
}

}  // namespace

void add_shared_words(CLI::App& app, Command& command, targets::ForeignCommand& foreign) {
  for (const char* name : {"tour", "explore", "simulate", "up", "load"}) {
    CLI::App& verb = *app.get_subcommand(name);
    verb.add_option("--nemesis", foreign.nemesis, "further faults: loss, duplicate, kill, reorder, delay, pause")
        ->delimiter(',')
        ->allow_extra_args(false);
    verb.add_option("--node-count", foreign.nodes, "the same as --set n=N")->check(targets::whole_number());
  }
  for (CLI::App* verb : app.get_subcommands({})) {
    if (verb->get_option_no_throw("--require") != nullptr && verb->get_option_no_throw("--time-limit") == nullptr)
      verb->add_option("--time-limit,--seconds", command.timeout_seconds, "stop after this time, such as 90 or 5m")
          ->check(targets::seconds_within(1e-6, 1e9))
          ->excludes("--timeout");
    for (CLI::Option* option : verb->get_options())
      if (option->get_type_name().ends_with("SECONDS")) option->transform(without_unit);
  }
}

std::vector<std::string> prepare_words(int argc, char** argv, const CLI::App& app) {
  std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  const std::vector<std::string> verbs = verbs_of(app);
  const std::string known = fmt::format("expected a verb: {}", fmt::join(verbs, ", "));
  if (words.empty()) throw CLI::ValidationError(known);
  if (!words.front().starts_with("-") && std::find(verbs.begin(), verbs.end(), words.front()) == verbs.end()) {
    const auto file = std::ranges::find_if(words, targets::kind_of_input);
    throw CLI::ValidationError(
        known + "; found " + words[0] +
        (file == words.end() ? "" : "; try: " + command_for(*targets::kind_of_input(*file), *file)));
  }
  // Maelstrom's --nodes takes names, but a lone number is surely a count.
  for (std::size_t at = 1; at < words.size() && std::ranges::count(words, "--node-count") == 0; ++at) {
    const std::string whole = words[at] == "--nodes" && at + 1 < words.size() ? "--nodes=" + words[at + 1] : words[at];
    if (whole.substr(0, whole.find_last_not_of("0123456789") + 1) == "--nodes=" && words[at - 1] != "--arg")
      words[at].replace(0, words[at].find('='), "--node-count");
  }
  for (const CLI::App* verb : app.get_subcommands([&](const CLI::App* one) { return one->check_name(words[0]); }))
    if (const CLI::Option* last = verb->get_option_no_throw(words.back());
        last != nullptr && last->nonpositional() && last->get_items_expected_min() > 0 && words.end()[-2] != "--arg" &&
        std::ranges::count(words, "--") == 0)
      throw CLI::ValidationError(words.back(), "its value is missing: " + last->get_description());
  join_flag_values(words);
  std::reverse(words.begin(), words.end());
  return words;
}

void check_words(const CLI::App& verb, const Command& command) {
  for (const std::string& word : verb.remaining())
    throw CLI::ValidationError(verb.get_name() + " has no option " + word + hint_for_option(verb, word));
  refuse_output_over_input(command);
  if (std::error_code absent; experiment::lists_word(".json .html .xml .csv .txt", command.out.extension().native()) &&
                              !exists(command.out, absent))
    support::complain("warning: --out names a folder; --json FILE writes the result to a file");
  const auto positionals = verb.get_options([](const CLI::Option* option) { return option->get_positional(); });
  if (positionals.empty()) return;
  const std::string name = positionals.front()->get_name();
  if (std::find(command.files.begin(), command.files.end(), "") != command.files.end())
    throw CLI::ValidationError(name, "expected a name, found an empty one");
  if (name == "EXPERIMENT" || command.verb_has(verbs::VerbRow::kReplays)) check_options_of_kind(verb, command);
  if (takes_code_alone(verb) && command.files.empty() && !command.source.empty()) return;
  if (name == "EXPERIMENT" && (targets::was_given(verb, "--bin") || targets::was_given(verb, "--servers"))) return;
  for (const std::filesystem::path& file : command.files)
    if (std::error_code absent; file.native().find('=') != std::string::npos && !exists(file, absent))
      throw CLI::ValidationError(file.string(), "no such file; a setting is given as in --set " + file.string());
  if (verb.get_option_no_throw("--servers") != nullptr && verb.count("--servers") == 0 && name != "EXPERIMENT")
    for (const std::filesystem::path& file : command.files)
      if (file.string().ends_with(".faults.json"))
        throw CLI::ValidationError(file.string(), "a finding never names a program to run; add --servers FILE");
  if (command.files.empty() && !command.own<verbs::AttackCommand>().from.empty()) return;
  if (command.files.empty() && command.own<verbs::AttackCommand>().resume)
    throw CLI::ValidationError("--resume", "a journal never names what to run; repeat the campaign's whole command");
  // The store of these two may be given by an option instead.
  if (command.files.empty() &&
      (!command.own<deploy::ClusterCommand>().cluster.empty() || !command.own<deploy::StoreCommand>().judge.empty()))
    return;
  const bool many = verbs::verb_row(verb.get_name()).has(verbs::VerbRow::kManyFiles);
  if (!command.files.empty() && (many || command.files.size() == 1)) return;
  std::vector<std::string> found;
  found.reserve(command.files.size());
  for (const std::filesystem::path& file : command.files) found.push_back(file.string());
  throw CLI::ValidationError(fmt::format("{} takes {} {}, found {}", verb.get_name(), many ? "at least one" : "one",
                                         name, found.empty() ? "none" : fmt::format("{}", fmt::join(found, " and "))));
}

void interpret_attack_words(const CLI::App& verb, targets::ForeignCommand& foreign, Command& command) {
  const bool attacks = command.verb_has(verbs::VerbRow::kCampaign);
  verbs::AttackCommand& given = command.own<verbs::AttackCommand>();
  if (attacks && verb.count("--time-limit") > 0) {
    if (!(foreign.time_limit > 0)) throw InputError("command line", "--time-limit", "expected a positive number");
    given.time_limit = foreign.time_limit;
  }
  if (attacks && !foreign.bin.empty()) {
    if (foreign.nemesis == std::vector<std::string>{"none"}) foreign.nemesis.clear();
    for (const std::string name : {"--workload", "--nemesis", "--node-count", "--rate"})
      if (!given.from.empty() && verb.count(name) > 0)
        support::complain("warning: " + name + " has no effect with --from, since the scenario states its own");
    for (const std::filesystem::path& word : command.files) warn_of_stray_word(word, verb);
    return;
  }
  if (attacks && verb.count("--servers") > 0) return;
  given.nemesis = foreign.nemesis;
  if (targets::was_given(verb, "--node-count")) {
    if (std::ranges::count(command.settings, "n", experiment::path_of_setting) > 0)
      throw InputError("command line", "--node-count", "expected either this or --set n");
    command.settings.push_back(fmt::format("n={}", foreign.nodes));
  }
  if (command.source.extension() == ".hpp") command.source = (command.source / "..").lexically_normal();
  if (takes_code_alone(verb) && command.files.empty() && given.from.empty() &&
      command.own<deploy::ClusterCommand>().cluster.empty() && command.own<deploy::StoreCommand>().judge.empty())
    command.files = {command.source};
}

}  // namespace parley::cli
