#include "targets/specs/tlc/arguments.hpp"

#include <charconv>
#include <fmt/format.h>

#include "experiment/glance.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/resources.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets::tlc {
namespace {

// These tune TLC's own storage and debugging, or turn off what Parley never does.
constexpr std::string_view kIdleFlags =
    "-modelcheck -cleanup -gzip -terse -debug -nogeneratespecte -note -nogeneratespectebin -notebin";
constexpr std::string_view kIdleOptions = "-fp -fpmem -fpbits -metadir -lncheck -maxsetsize -tespecoutdir";

// With what to do instead.
constexpr std::pair<std::string_view, std::string_view> kRefusedOptions[] = {
    {"-dfid", "the search is breadth first"},
    {"-generate", "use -simulate"},
    {"-recover", "parley explore --checkpoint FILE saves and resumes a search"},
    {"-loadtrace", "parley replay executes a stored run again"},
    {"-debugger", "parley explore --serve steps through the states"},
    {"-inv", "name a definition after INVARIANT in the .cfg file"},
    {"-invlevel", "name a definition after INVARIANT in the .cfg file"},
    {"-postcondition", "name a definition after POSTCONDITION in the .cfg file"},
    {"-view", "states are printed whole"},
    {"-userfile", "redirect the output"},
    {"-messagesaserrors", "warnings do not change the exit status"}};

std::vector<std::string> comma_separated(std::string_view text) {
  std::vector<std::string> all(1);
  for (const char byte : text)
    if (byte == ',')
      all.emplace_back();
    else
      all.back() += byte;
  return all;
}

std::filesystem::path with_ending(const std::string& name, std::string_view ending) {
  return name.ends_with(ending) ? name : name + std::string(ending);
}

class ArgumentReader {
 public:
  explicit ArgumentReader(std::span<const std::string> words) : rest_(words) {}

  Arguments read() && {
    Command& command = made_.command;
    command.verb = "tlc";
    command.threads = 1;
    command.own<FiniteCommand>().tlc = variable_or("PARLEY_TLC");
    while (!rest_.empty()) {
      option_ = value();
      if (option_.starts_with('-'))
        read_option();
      else if (command.files.empty())
        command.files.push_back(with_ending(option_, ".tla"));
      else
        refuse("expected one module, found also " + command.files[0].string());
    }
    if (made_.wants_help) return std::move(made_);
    if (command.files.empty()) throw InputError("command line", "", "expected a module; see parley tlc -help");
    const std::filesystem::path beside = command.files[0].parent_path() / command.own<FiniteCommand>().config;
    if (std::error_code absent;
        !command.own<FiniteCommand>().config.empty() && !exists(command.own<FiniteCommand>().config, absent))
      command.own<FiniteCommand>().config = beside;
    settle_mode();
    return std::move(made_);
  }

 private:
  [[noreturn]] void refuse(std::string_view expectation) const {
    throw InputError("command line", option_, expectation);
  }

  std::string value() {
    if (rest_.empty()) refuse("its value is missing");
    return std::exchange(rest_, rest_.subspan(1)).front();
  }

  std::int64_t number(std::string_view text, std::int64_t least, std::int64_t most = INT64_MAX) const {
    std::int64_t found = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), found);
    if (error != std::errc() || end != text.data() + text.size() || found < least || found > most)
      refuse(least == INT64_MIN ? fmt::format("expected a number, found {}", text)
                                : fmt::format("expected a number from {} to {}, found {}", least, most, text));
    return found;
  }

  void read_option() {
    std::string name = option_;
    for (char& letter : name) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    for (const auto& [refused, advice] : kRefusedOptions)
      if (name == refused) refuse(fmt::format("Parley cannot honour this option; {}", advice));
    if (experiment::lists_word(kIdleOptions, name))
      value();
    else if (!experiment::lists_word(kIdleFlags, name) && !read_flag(name) && !read_search(name) && !read_output(name))
      refuse("expected an option of TLC; see parley tlc -help");
  }

  bool read_flag(std::string_view name) {
    if (name == "-deadlock")
      made_.command.own<FiniteCommand>().deadlock = false;
    else if (name == "-nowarning")
      made_.shows_warnings = false;
    const std::pair<std::string_view, bool*> flags[] = {
        {"-h -help --help --help-all", &made_.wants_help},
        {"-tool", &made_.is_tool},
        {"-continue", &made_.continues},
        {"-difftrace", &made_.shows_only_changes},
        {"--stored-translation", &made_.command.own<FiniteCommand>().uses_stored_translation}};
    for (const auto& [names, flag] : flags)
      if (experiment::lists_word(names, name)) return *flag = true;
    return experiment::lists_word("-deadlock -nowarning", name);
  }

  bool read_search(std::string_view name) {
    constexpr std::int64_t kMostThreads = 1024;  // as for --threads
    Command& command = made_.command;
    if (name == "-config") {
      const std::string file = value();
      command.own<FiniteCommand>().config = with_ending(file, file.ends_with(".tla") ? ".tla" : ".cfg");
    } else if (name == "-workers") {
      const std::string count = value();
      command.threads =
          count == "auto" ? support::usable_cores() : static_cast<unsigned>(number(count, 1, kMostThreads));
    } else if (name == "-simulate") {
      read_simulation();
    } else if (name == "-depth") {
      length_ = static_cast<std::size_t>(number(value(), 0, INT32_MAX));
    } else if (name == "-seed" || name == "-aril") {
      command.seed = command.seed.value_or(0) + static_cast<std::uint64_t>(number(value(), INT64_MIN));
    } else if (name == "-checkpoint") {
      if (number(value(), 0, INT32_MAX) > 0) not_followed("parley explore --checkpoint FILE saves a search");
    } else {
      return false;
    }
    return true;
  }

  void read_simulation() {
    made_.simulates = true;
    if (rest_.empty() || (rest_[0].find('=') == std::string::npos && !experiment::lists_word("stats sched", rest_[0])))
      return;
    for (const std::string& part : comma_separated(value())) {
      if (!part.starts_with("num=")) refuse("Parley cannot honour " + part + "; it takes num=N");
      made_.command.runs = static_cast<std::uint64_t>(number(part.substr(4), 1, INT64_MAX >> 10));
    }
  }

  bool read_output(std::string_view name) {
    if (name == "-coverage") {
      number(value(), 0, INT32_MAX);
      made_.has_coverage = true;
    } else if (name == "-dump") {
      read_dump();
    } else if (name == "-dumptrace") {
      const std::string format = value();
      if (!experiment::lists_word("json tla tlc", format))
        refuse("Parley cannot honour " + format + "; it writes json and tla");
      made_.trace_files.emplace_back(format, value());
    } else if (name == "-suppressmessages") {
      value();
      not_followed("-nowarning leaves out all warnings");
    } else if (name == "-generatespecte") {
      if (!rest_.empty() && rest_[0] == "nomonolith") value();
      made_.is_tool = true;
      not_followed("-dumpTrace tla FILE writes a counterexample as a module");
    } else {
      return false;
    }
    return true;
  }

  void read_dump() {
    const std::string first = value();
    if (first == "class") refuse("Parley cannot honour class, which names Java code");
    Dump& dump = made_.dump = {with_ending(first, ".dump"), first == "dot" || first.starts_with("dot,")};
    if (!dump.is_graph) return;
    for (const std::string& part : comma_separated(first)) {
      if (!experiment::lists_word("dot colorize actionlabels", part))
        refuse("Parley cannot honour " + part + "; it takes dot, colorize and actionlabels");
      dump.has_colors |= part == "colorize";
      dump.has_labels |= part == "actionlabels";
    }
    dump.file = with_ending(value(), ".dot");
  }

  void not_followed(std::string_view advice) {
    made_.warnings.push_back(fmt::format("{} has no effect; {}", option_, advice));
  }

  // As in TLC, each worker makes the given number of runs, and -depth says nothing about an exhaustive search.
  void settle_mode() {
    Command& command = made_.command;
    if (!made_.simulates) return;
    command.own<verbs::VerifyCommand>().depth = length_;
    if (command.runs) *command.runs *= command.threads;
    option_ = made_.continues ? "-continue" : "-dump";
    if (made_.continues || !made_.dump.file.empty()) refuse("Parley cannot honour this option with -simulate");
    option_ = "-coverage";
    if (std::exchange(made_.has_coverage, false)) not_followed("a warning lists the actions that no run takes");
  }

  std::span<const std::string> rest_;
  std::string option_;
  std::size_t length_ = 100;  // TLC's default
  Arguments made_;
};

}  // namespace

Arguments read_arguments(std::span<const std::string> words) {
  return ArgumentReader(words).read();
}

std::string_view usage() {
  return R"(check a TLA+ specification, with TLC's options, output and exit statuses
Usage: parley tlc [options] MODULE

  -config FILE                    the configuration (default: the .cfg file of the same name)
  -workers N|auto                 threads to use (default: 1)
  -deadlock                       do not check for deadlocks
  -continue                       report every state that violates an invariant; as in TLC, the status is then 0
  -simulate [num=N]               make N random runs for each worker (default: until interrupted)
  -depth N                        the most steps of a random run (default: 100)
  -seed N, -aril N                their sum is the random seed (default: 1)
  -tool                           mark each message with its code, for editors
  -coverage MINUTES               count the steps of each action, and print the counts at the end
  -dump FILE                      write all states
  -dump dot[,colorize][,actionlabels] FILE
                                  write the graph of states for Graphviz
  -dumpTrace json|tla FILE        write the counterexample
  -difftrace                      print only the variables that a step changes
  -nowarning                      print no warnings
  --stored-translation            check the translation that a module stores, and not its PlusCal algorithm

Options that tune TLC's storage are accepted. Any other is named in an error or a warning.

Example: parley tlc -workers auto examples/tla/Echo.tla
)";
}

}  // namespace parley::targets::tlc
