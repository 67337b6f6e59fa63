#include "targets/histories/options.hpp"

#include "targets/core/option_checks.hpp"

namespace parley::targets {
namespace {

void declare_history_options(CLI::App& app, Command& command) {
  add_check_options(*app.get_subcommand("check"), command);
  add_isolation_options(*app.get_subcommand("check"), command.own<IsolationOptions>());
}

}  // namespace

const TargetType kHistoryTarget{"a history", open_in_plugin<HistoriesPlugin>, declare_history_options};

void add_check_options(CLI::App& verb, Command& command) {
  verb.add_option("--initial", command.own<CheckCommand>().initial,
                  "the value that every key starts with, or any (default: empty)");
  verb.add_option("--max-memory", command.max_memory_mib, "limit the search of one key to N MiB (default: 1024)")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 24));
}

std::vector<std::string> add_isolation_options(CLI::App& verb, IsolationOptions& given) {
  CLI::Option* models = verb.add_option("--consistency-models", given.models,
                                        "for transactions, separated by commas (default: strict-serializable)");
  CLI::Option* unwritten = verb.add_flag("--ignore-unwritten-reads", given.ignores_unwritten_reads,
                                         "for transactions: skip reads of values that nobody wrote");
  return {models->delimiter(',')->allow_extra_args(false)->get_name(), unwritten->get_name()};
}

}  // namespace parley::targets
