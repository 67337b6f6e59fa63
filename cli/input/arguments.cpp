#include "cli/input/arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>

#include "cli/input/nemesis.hpp"
#include "cli/verb_table.hpp"
#include "experiment/modules/installation.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/streams.hpp"

namespace parley::cli {
namespace {

// The shipped experiment of a protocol, if `word` is its name and no file; else `word`.
std::filesystem::path example_or_file(const std::filesystem::path& word) {
  std::error_code error;
  if (word.has_parent_path() || word.has_extension() || exists(word, error)) return word;
  const std::filesystem::path example = installation().data / "examples" / (word.string() + ".json");
  return exists(example, error) ? example : word;
}

bool has_word_starting(const std::vector<std::string>& words, std::string_view start) {
  return std::ranges::any_of(words, [&](const std::string& word) { return word.starts_with(start); });
}

// An option of any verb, since `tour` may yet become another.
bool expects_value(const CLI::App& app, const std::string& word) {
  return word.starts_with('-') && std::ranges::any_of(app.get_subcommands({}), [&](const CLI::App* verb) {
           const CLI::Option* option = verb->get_option_no_throw(word);
           return option != nullptr && option->get_items_expected_max() > 0;
         });
}

std::string advice_on(const InputKind& kind, const std::string& file, const CLI::App& verb) {
  if (file.ends_with(".py") && file_mentions(file, "def test_")) return file + " holds unit tests; run it with pytest";
  const std::string what = fmt::format("{} is {}, whose verbs are {}", file, kind.name,
                                       fmt::join(CLI::detail::split(std::string(kind.verbs), ' '), ", "));
  const bool goes_beside = !kind.option.empty() && lists_word("replay test conform export", verb.get_name());
  return what +
         (goes_beside ? fmt::format("; {} takes a recorded run, and this file after {}", verb.get_name(), kind.option)
                      : "") +
         "; try: " + command_for(kind, file);
}

// For the verbs that need more than a file of their kind.
std::string advice_on_need(const InputKind& kind, const std::string& file, const std::string& verb) {
  constexpr std::pair<std::string_view, const char*> kNeeds[] = {{"load gateway", "a replicated store"},
                                                                 {"synthesize", "unknowns or --threshold"},
                                                                 {"report", "--run"},
                                                                 {"conform", "a model or --tla"},
                                                                 {"test", "--mapping or --bin"}};
  for (const auto& [verbs, need] : kNeeds)
    if (lists_word(verbs, verb) && verb != kind.first_verb())
      return fmt::format("{} takes {} only with {}; {}otherwise try: {}", verb, kind.name, need,
                         verb == "load" ? "up measures any protocol; " : "", command_for(kind, file));
  return "";
}

// For a file of no kind that is not meant to be JSON.
std::string advice_on_unknown(const std::filesystem::path& file) {
  if (char first = 0; file.extension() == ".json" || (std::ifstream(file) >> first && first == '{')) return "";
  if (file.extension() != ".cfg") return "it is of no kind that Parley knows; see parley list --kinds";
  const std::filesystem::path module = std::filesystem::path(file).replace_extension(".tla");
  return "name the module, and this file after --config; try: " +
         shell_line({"parley", "verify", module, "--config", file});
}

// For values that the shell may have split or stripped of their quotes.
std::string advice_on_values(const std::vector<std::string>& words, const CLI::App& verb) {
  for (std::size_t at = 1; at + 1 < words.size(); ++at) {
    const std::string value = words[at + 1].substr(words[at + 1].find('=') + 1);
    if (words[at] == "--set" && value.find(':') != std::string::npos && value.find('"') == std::string::npos &&
        value.find("sweep") != std::string::npos)
      return R"(a value is JSON, in quotes for the shell, as in --set 'n={"sweep": [4, 7]}')";
    if (words[at] == "--bin" && words[at + 1].find(' ') != std::string::npos && kind_of_input(words[at + 1]) == nullptr)
      return "--bin takes one path; give each argument of the program with --arg";
    const std::string key = words[at + 1].substr(0, words[at + 1].size() - value.size());
    if (words[at] == "--set" && !key.empty() && at + 2 < words.size() && words[at + 2].starts_with(key))
      return fmt::format("the shell has expanded your braces; quote them, as in --set '{}{{a, b}}'", key);
    const CLI::Option* option = words[at].starts_with('-') ? verb.get_option_no_throw(words[at]) : nullptr;
    if (std::error_code absent; option != nullptr && option->get_delimiter() == ',' && at + 2 < words.size() &&
                                !words[at + 2].starts_with('-') && !exists(example_or_file(words[at + 2]), absent))
      return fmt::format("separate the values of {} with commas alone", words[at]);
  }
  return "";
}

// For an argument of no kind, where the verb expects code or an experiment.
std::string advice_on_stray(const std::string& word) {
  if (is_name_of_fault(word)) return "a fault is given as in --nemesis " + word + ", and several with commas alone";
  std::error_code no_folder;
  if (std::filesystem::is_regular_file(word, no_folder)) return advice_on_unknown(word);
  for (const char* ending : {".py", ".json", ".go", ".rs", ".tla", ".qnt"})
    if (kind_of_input(word + ending) != nullptr) return "did you mean " + word + ending + "?";
  const std::set<std::filesystem::path> files(std::filesystem::directory_iterator(word, no_folder), {});
  for (const std::filesystem::path& file : files)
    if (const InputKind* kind = kind_of_input(file); kind != nullptr && kind->target != Target::kProtocol)
      return word + " holds no protocol; try: " + command_for(*kind, file);
  return no_folder ? "" : word + " holds no protocol; name a file in it, or write one with parley new";
}

const InputKind* kind_of_option(const std::vector<std::string>& words) {
  for (const InputKind& kind : input_kinds())
    if (kind.target != Target::kProtocol && !kind.option.empty() && has_word_starting(words, kind.option)) return &kind;
  return nullptr;
}

// By the requests that a node's text mentions.
std::string likely_workload(const std::filesystem::path& node) {
  constexpr std::pair<const char*, const char*> kRequests[] = {{"list_committed_offsets", "kafka"},
                                                               {"txn_ok", "txn-list-append"},
                                                               {"topology", "broadcast"},
                                                               {"generate_ok", "unique-ids"},
                                                               {"echo_ok", "echo"}};
  for (const auto& [request, workload] : kRequests)
    if (file_mentions(node, request)) return workload;
  return "lin-kv";
}

void warn_of_workload(const std::vector<std::string>& words, const std::string& node) {
  const bool is_default = !has_word_starting(words, "-w") && !has_word_starting(words, "--workload");
  if (words.front() != "attack" || (!is_default && !has_word_starting(words, "lin-kv"))) return;
  if (const std::string likely = likely_workload(node); likely != "lin-kv" && !file_mentions(node, "write_ok"))
    complain(
        fmt::format("warning: the workload is lin-kv, but {} seems to be written for --workload {}", node, likely));
}

}  // namespace

NamedInput place_arguments(std::vector<std::string>& words, const CLI::App& app) {
  const CLI::App& verb = *app.get_subcommand(words.front());
  if (verb_row(words.front()).has(VerbRow::kWritesFile)) return {};
  const bool runs_code = verb.get_option_no_throw("EXPERIMENT") != nullptr;
  NamedInput input{runs_code ? kind_of_option(words) : nullptr, advice_on_values(words, verb)};
  bool has_program = input.kind != nullptr;  // further arguments are its own
  bool is_first = true;
  bool has_code = false;
  for (auto word = words.begin() + 1; word != words.end() && *word != "--"; ++word) {
    const bool is_value = expects_value(app, word[-1]);
    if (is_value ? !lists_word("--source --bin --servers", word[-1]) : has_program || word->starts_with('-')) continue;
    if (runs_code && !is_value) *word = example_or_file(*word);
    const InputKind* kind = kind_of_input(*word);
    const bool leads = !is_value && std::exchange(is_first, false);
    if (kind == nullptr && runs_code && !is_value && input.advice.empty()) input.advice = advice_on_stray(*word);
    if (kind == nullptr) continue;
    const bool lacks_workload = !is_value && kind->target == Target::kNodes && !has_word_starting(words, "-w") &&
                                !has_word_starting(words, "--workload");
    if (is_value ? kind->option != word[-1] : !kind->takes(verb.get_name()) || lacks_workload) {
      if (!input.is_refused) input.advice = advice_on(*kind, *word, verb);
      input.is_refused |= !is_value && !std::filesystem::is_directory(*word);  // a folder may also hold findings
      if (lacks_workload) input.advice.insert(0, "a node needs --workload, which says what its clients ask for; ");
    }
    if (is_value ? !runs_code || kind->option != word[-1] : !kind->takes(verb.get_name())) continue;
    if (runs_code && input.kind != nullptr && input.kind->target != kind->target)
      return {kind, fmt::format("expected one thing to check, found {} and {}", input.kind->name, kind->name), true};
    if (!kind->option.empty() && std::exchange(has_code, true))
      return {kind, fmt::format("expected one thing to check, found also {}; give each its own command", *word), true};
    if (input.kind == nullptr) input.kind = kind;
    if (kind->target == Target::kNodes && !lacks_workload && !has_word_starting(words, "--from"))
      warn_of_workload(words, *word);
    if (is_value) continue;
    if (words.size() == 2 && !lacks_workload) input.advice = advice_on_need(*kind, *word, verb.get_name());
    if (!kind->option.empty()) word = words.insert(word, std::string(kind->option)) + 1;
    has_program = kind->target == Target::kNodes;
    // Otherwise an option with several values, such as --set, would take the file for one more.
    if (kind->option.empty() && (leads || runs_code)) std::rotate(words.begin() + 1, word, word + 1);
  }
  input.wants_report = words.front() == "tour" && input.kind != nullptr && !input.kind->takes("explore");
  if (input.wants_report) words.front() = input.kind->first_verb();
  return input;
}

std::string command_for(const InputKind& kind, const std::filesystem::path& file) {
  const std::string command = shell_line({"parley", std::string(kind.first_verb()), file});
  return kind.target == Target::kNodes ? command + " --workload " + likely_workload(file) : command;
}

}  // namespace parley::cli
