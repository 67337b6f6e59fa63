#include "cli/input/arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fstream>

#include "modules/installation.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/streams.hpp"
#include "targets/foreign/options.hpp"
#include "targets/protocol/nemesis.hpp"
#include "targets/protocol/options.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::cli {
namespace {

// The shipped experiment of a protocol, if `word` is its name and no file; else `word`.
std::filesystem::path example_or_file(const std::filesystem::path& word) {
  std::error_code error;
  if (word.has_parent_path() || word.has_extension() || exists(word, error)) return word;
  const std::filesystem::path example = modules::installation().data / "examples" / (word.string() + ".json");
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

std::string advice_on(const targets::InputKind& kind, const std::string& file, const CLI::App& verb) {
  if (file.ends_with(".py") && experiment::file_mentions(file, "def test_"))
    return file + " holds unit tests; run it with pytest";
  const std::string what = fmt::format("{} is {}, whose verbs are {}", file, kind.name,
                                       fmt::join(CLI::detail::split(std::string(kind.verbs), ' '), ", "));
  const bool goes_beside = !kind.option.empty() && verbs::verb_row(verb.get_name()).has(verbs::VerbRow::kTakesRuns);
  return what +
         (goes_beside ? fmt::format("; {} takes a recorded run, and this file after {}", verb.get_name(), kind.option)
                      : "") +
         (kind.target == &targets::kNodesTarget && !file.ends_with(".py")
              ? "; a program that speaks docs/hosted.md goes after --source"
              : "") +
         "; try: " + command_for(kind, file);
}

// For the verbs that need more than a file of their kind.
std::string advice_on_need(const targets::InputKind& kind, const std::string& file, const std::string& verb) {
  constexpr std::pair<std::string_view, const char*> kNeeds[] = {
      {"load", "a replicated store; up measures any protocol"},
      {"gateway", "a replicated store"},
      {"synthesize", "unknowns or --threshold"},
      {"report", "--run"},
      {"conform", "a model or --tla"},
      {"test", "--mapping or --bin"}};
  for (const auto& [name, need] : kNeeds)
    if (name == verb && verb != kind.first_verb())
      return fmt::format("{} takes {} only with {}; otherwise try: {}", verb, kind.name, need, command_for(kind, file));
  return "";
}

// For a file of no kind. Other verbs than those for code also read files that the table does not know.
std::string advice_on_unknown(const std::filesystem::path& file, bool runs_code) {
  if (char first = 0; file.extension() == ".json" || (std::ifstream(file) >> first && first == '{')) return "";
  for (const targets::InputKind& kind : targets::input_kinds()) {
    if (!experiment::lists_word(kind.parts, file.extension().native())) continue;
    const std::string_view ending = kind.endings.substr(kind.endings.rfind(' ') + 1);
    const std::filesystem::path whole = std::filesystem::path(file).replace_extension(ending);
    const std::string what = fmt::format("for {}, name its {} file", kind.name, ending);
    if (targets::kind_of_input(whole) != nullptr) return what + "; try: " + command_for(kind, whole);
    if (!kind.starter.empty()) return what + ", or write a starter with parley new";
  }
  return runs_code ? "it is of no kind that Parley knows; see parley list --kinds" : "";
}

// The first file in the folder that the verb takes, or else any input.
std::string advice_on_folder(const std::filesystem::path& folder, const std::string& verb) {
  std::string other;
  for (const std::filesystem::path& file : experiment::files_named(folder, "*")) {
    const targets::InputKind* kind = targets::kind_of_input(file);
    if (kind == nullptr || kind->option == "--source") continue;  // with a protocol, the folder would have a kind
    if (kind->first_verb() == verb) return "name a file in it; try: " + command_for(*kind, file);
    if (other.empty()) other = "name a file in it; try: " + command_for(*kind, file);
  }
  return other.empty() ? "it holds nothing that Parley knows; write a starter with parley new" : other;
}

std::string advice_on_missing(const std::filesystem::path& word) {
  if (targets::is_name_of_fault(word.native()))
    return "a fault is given as in --nemesis " + word.native() + ", and several with commas alone";
  const std::string name = word.filename();
  if (name == "..." || name.find('*') != std::string::npos) return "name one file or folder, and no pattern";
  for (const std::filesystem::path& file :
       experiment::files_named(word.has_parent_path() ? word.parent_path() : ".", "*")) {
    const std::string own = file.filename();
    if ((name.starts_with(own) || name == file.stem() || has_like_letters(own, name, 1)) &&
        targets::kind_of_input(file) != nullptr)
      return "did you mean " + (word.parent_path() / own).native() + "?";
  }
  return "";
}

// For values that the shell may have split or stripped of their quotes.
std::string advice_on_values(const std::vector<std::string>& words, const CLI::App& verb) {
  for (std::size_t at = 1; at + 1 < words.size(); ++at) {
    const std::string value = words[at + 1].substr(words[at + 1].find('=') + 1);
    if (words[at] == "--set" && value.find(':') != std::string::npos && value.find('"') == std::string::npos &&
        value.find("sweep") != std::string::npos)
      return R"(a value is JSON, in quotes for the shell, as in --set 'n={"sweep": [4, 7]}')";
    if (words[at] == "--bin" && words[at + 1].find(' ') != std::string::npos &&
        targets::kind_of_input(words[at + 1]) == nullptr)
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

// For an argument of no kind.
std::string advice_on_stray(const std::string& word, const std::string& verb, bool runs_code) {
  std::error_code absent;
  if (std::filesystem::is_directory(word, absent))
    return verbs::verb_row(verb).has(verbs::VerbRow::kFolders) ? "" : advice_on_folder(word, verb);
  if (std::filesystem::is_regular_file(word, absent)) return advice_on_unknown(word, runs_code);
  return advice_on_missing(word);
}

const targets::InputKind* kind_of_option(const std::vector<std::string>& words) {
  for (const targets::InputKind& kind : targets::input_kinds())
    if (kind.target != &targets::kProtocolTarget && !kind.option.empty() && has_word_starting(words, kind.option))
      return &kind;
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
    if (experiment::file_mentions(node, request)) return workload;
  return "lin-kv";
}

bool names_workload(const std::vector<std::string>& words) {
  return has_word_starting(words, "-w") || has_word_starting(words, "--workload");
}

void warn_of_workload(const std::vector<std::string>& words, const std::string& node) {
  if (!verbs::verb_row(words.front()).has(verbs::VerbRow::kCampaign) || has_word_starting(words, "--from")) return;
  if (names_workload(words) && !has_word_starting(words, "lin-kv")) return;
  if (const std::string likely = likely_workload(node);
      likely != "lin-kv" && !experiment::file_mentions(node, "write_ok"))
    support::complain(
        fmt::format("warning: the workload is lin-kv, but {} seems to be written for --workload {}", node, likely));
}

class Placement {
 public:
  Placement(std::vector<std::string>& words, const CLI::App& app) : words_(words), app_(app) {}

  NamedInput run() {
    for (std::size_t at = 1; at < words_.size() && words_[at] != "--" && !is_over_; ++at) {
      if (expects_value(app_, words_[at - 1])) {
        if (experiment::lists_word("--source --bin --servers", words_[at - 1])) take_value(words_[at - 1], words_[at]);
      } else if (!has_program_ && !words_[at].starts_with('-') && take_argument(at)) {
        ++at;
      }
    }
    input_.wants_report =
        !is_over_ && words_.front() == "tour" && input_.kind != nullptr && !input_.kind->target->has_own_tour;
    if (input_.wants_report) words_.front() = input_.kind->first_verb();
    return input_;
  }

 private:
  void take_value(const std::string& option, const std::string& file) {
    const targets::InputKind* kind = targets::kind_of_input(file);
    if (kind == nullptr) return;
    if (kind->option != option && !input_.is_refused) input_.advice = advice_on(*kind, file, verb_);
    if (kind->option == option && runs_code_) accept(*kind, file);
  }

  // Returns whether an option has been put before it.
  bool take_argument(std::size_t at) {
    const std::string file = words_[at] = runs_code_ ? example_or_file(words_[at]).native() : words_[at];
    const targets::InputKind* kind = targets::kind_of_input(file);
    const bool leads = std::exchange(is_first_, false);
    if (kind == nullptr && (runs_code_ || leads) && input_.advice.empty())
      input_.advice = advice_on_stray(file, verb_.get_name(), runs_code_);
    if (kind == nullptr) return false;
    const bool lacks_workload =
        kind->target == &targets::kNodesTarget && !names_workload(words_) && !has_word_starting(words_, "--from");
    if (!kind->takes(verb_.get_name()) || lacks_workload) {
      if (!input_.is_refused) input_.advice = advice_on(*kind, file, verb_);
      input_.is_refused |= !std::filesystem::is_directory(file);  // a folder may also hold findings
      if (lacks_workload) input_.advice.insert(0, "a node needs --workload, which says what its clients ask for; ");
    }
    if (!kind->takes(verb_.get_name()) || !accept(*kind, file, lacks_workload)) return false;
    if (words_.size() == 2 && !lacks_workload) input_.advice = advice_on_need(*kind, file, verb_.get_name());
    has_program_ = kind->target == &targets::kNodesTarget;
    const auto word = words_.begin() + static_cast<std::ptrdiff_t>(at);
    if (!kind->option.empty()) words_.insert(word, std::string(kind->option));
    // Otherwise an option with several values, such as --set, would take the file for one more.
    if (kind->option.empty() && (leads || runs_code_)) std::rotate(words_.begin() + 1, word, word + 1);
    return !kind->option.empty();
  }

  // False if it is a second thing to check.
  bool accept(const targets::InputKind& kind, const std::string& file, bool lacks_workload = false) {
    std::string found;
    if (!kind.option.empty() && std::exchange(has_code_, true)) found = "also " + file + "; give each its own command";
    if (runs_code_ && input_.kind != nullptr && input_.kind->target != kind.target)
      found = fmt::format("{} and {}", input_.kind->name, kind.name);
    is_over_ = !found.empty();
    if (is_over_) input_ = {&kind, "expected one thing to check, found " + found, true};
    if (input_.kind == nullptr) input_.kind = &kind;
    if (!is_over_ && kind.target == &targets::kNodesTarget && !lacks_workload) warn_of_workload(words_, file);
    return !is_over_;
  }

  std::vector<std::string>& words_;
  const CLI::App& app_;
  const CLI::App& verb_ = *app_.get_subcommand(words_.front());
  bool runs_code_ = verb_.get_option_no_throw("EXPERIMENT") != nullptr;
  NamedInput input_{runs_code_ ? kind_of_option(words_) : nullptr, advice_on_values(words_, verb_)};
  bool has_program_ = input_.kind != nullptr;  // further arguments are its own
  bool is_first_ = true;
  bool has_code_ = false;
  bool is_over_ = false;
};

}  // namespace

NamedInput place_arguments(std::vector<std::string>& words, const CLI::App& app) {
  return verbs::verb_row(words.front()).has(verbs::VerbRow::kWritesFile) ? NamedInput() : Placement(words, app).run();
}

bool has_like_letters(const std::string& one, const std::string& other, std::size_t most_differing) {
  std::string differing;
  std::ranges::set_symmetric_difference(std::multiset(one.begin(), one.end()),
                                        std::multiset(other.begin(), other.end()), std::back_inserter(differing));
  return differing.size() <= most_differing;
}

std::string command_for(const targets::InputKind& kind, const std::filesystem::path& file) {
  const std::string command = cluster::shell_line({"parley", std::string(kind.first_verb()), file});
  return kind.target == &targets::kNodesTarget ? command + " --workload " + likely_workload(file) : command;
}

}  // namespace parley::cli
