#include "targets/foreign/options.hpp"

#include "targets/core/option_checks.hpp"

namespace parley::targets {
namespace {

CLI::Option* add_program_options(CLI::App& verb, ForeignCommand& given, std::optional<std::uint32_t> least_reruns) {
  CLI::Option* bin = verb.add_option("--bin", given.bin, "run this program as each node, by Maelstrom's protocol");
  bin->check(path_name())->excludes("--source");
  verb.add_option("--arg", given.arguments, "an argument for the program; may be repeated")
      ->allow_extra_args(false)
      ->needs(bin);
  if (!least_reruns) return bin;
  verb.add_option("--reruns", given.reruns, "how often to rerun a finding made in real time (default: 3)")
      ->check(CLI::Range(*least_reruns, 1000U))
      ->needs(bin);
  return bin;
}

// So that Maelstrom's command lines work as they are.
void add_maelstrom_options(CLI::App& attack, CLI::Option* bin, ForeignCommand& given) {
  const auto name_nodes = [&given, &attack](const std::vector<std::string>& names) {
    if (attack.count("--node-count") > 0) return;
    given.node_names = names;
    given.nodes = static_cast<std::uint32_t>(names.size());
  };
  attack
      .add_option_function<std::vector<std::string>>("--nodes", name_nodes,
                                                     "the nodes' names, such as n1,n2; --node-count overrides it")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs(bin);
  attack.add_option("--key-count", given.key_count, "keys in use at a time (default: 2 for lin-kv, else 4)")
      ->needs(bin);
  attack.add_option("--max-txn-length", given.max_txn_length, "the most steps in a transaction (default: 4)")
      ->needs(bin);
  attack
      .add_option("--max-writes-per-key", given.max_writes_per_key,
                  "for kafka and txn: mean writes until a key is replaced (default: 16)")
      ->needs(bin);
  for (const std::string& name : add_isolation_options(attack, given.isolation)) attack.get_option(name)->needs(bin);
  attack.add_flag("--log-net-send", given.log_sends, "in real time: print each message that is sent")->needs(bin);
  attack.add_flag("--log-net-recv", given.log_receipts, "in real time: print each message that arrives")->needs(bin);
  attack.add_option("--test-count", given.test_count, "the same as --budget")
      ->check(CLI::Range(1U, 1'000'000'000U))
      ->needs(bin)
      ->excludes("--budget");
  attack.add_flag("--log-stderr", given.log_stderr, "print the nodes' standard error at the end")->needs(bin);
}

}  // namespace

void add_foreign_options(CLI::App& app, ForeignCommand& given) {
  CLI::App& attack = *app.get_subcommand("attack");
  CLI::Option* bin = add_program_options(attack, given, 0);
  const auto add = [&](const char* name, auto& value, const char* help) {
    return attack.add_option(name, value, help)->needs(bin);
  };
  add("-w,--workload", given.workload,
      "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv (default), kafka, "
      "txn-list-append or txn-rw-register; with --servers also set or lock");
  add("--node-count", given.nodes, "number of nodes (default for programs: 3)")->check(CLI::Range(1U, 100U));
  add("--concurrency", given.concurrency, "number of clients, or clients per node such as 2n");
  add("--time-limit,--seconds", given.time_limit,
      "of the campaign, such as 90 or 5m; with --bin in real time, of one run (default: 10 with --bin, 60 with "
      "--servers)");
  add("--rate", given.rate,
      "requests per second (default: 50, or 40 with --servers; --bin in virtual time tries 10 first)");
  add("--latency", given.latency, "mean message delay in ms (default: 5, or 20 in virtual time)");
  add("--latency-dist", given.latency_dist, "in real time: uniform (default), constant or exponential");
  add("--availability", given.availability, "the share of requests that must succeed, or total");
  add("--topology", given.topology, "for broadcast: grid (default), line, total, tree2, tree3 or tree4");
  add("--nemesis", given.nemesis,
      "faults, separated by commas: delay, loss, duplicate, partition, majorities-ring, "
      "pause, kill, kill-one, power, twins, mutate; with --servers: partition, delay, reset, pause, freeze, kill, "
      "power, boot, slow-disk, clock, one-way, loss, reorder, duplicate, full-disk, sync-error, damage, wipe, join, "
      "leave, upgrade, an action's name, or none; for a protocol, added to the experiment's: loss, "
      "duplicate, kill, kill-one, clock, reorder")
      ->delimiter(',')
      ->allow_extra_args(false);
  add("--byzantine-nodes", given.byzantine_nodes, "those that twins and mutate take in turn (default: all)")
      ->delimiter(',')
      ->allow_extra_args(false);
  add("--nemesis-interval", given.nemesis_interval, "mean seconds of a fault (default: a quarter of the time limit)");
  add("--recovery-time", given.recovery_time,
      "seconds that nodes get to recover after the faults (default: 15, or 30 with --servers)");
  for (const char* name : {"--time-limit", "--nemesis-interval", "--recovery-time"})
    attack.get_option(name)->type_name("SECONDS");
  attack.get_option("--time-limit")->group(kCommonOptions);
  const auto use_virtual_time = [&given, &attack] {
    given.virtual_time = true;
    if (attack.count("--rate") == 0) given.heavy_rate = std::exchange(given.rate, 10);
  };
  attack
      .add_flag_callback("--virtual-time", use_virtual_time,
                         "run unchanged nodes on Parley's clock: faster, with shrinking and exact replay")
      ->needs(bin);
  add_maelstrom_options(attack, bin, given);
  add_program_options(*app.get_subcommand("replay"), given, 1);
  for (const char* verb : {"test", "export", "conform"})
    add_program_options(*app.get_subcommand(verb), given, std::nullopt);
  app.get_subcommand("new")
      ->add_option("--language", given.language, "in DIR: a Maelstrom node in python or go, a protocol in c++ or rust")
      ->check(CLI::IsMember({"c++", "python", "go", "rust"}))
      ->group(kCommonOptions);
}

std::vector<std::string> program_words(const ForeignCommand& given) {
  if (given.bin.empty()) return {};
  std::vector<std::string> words{"--bin", given.bin.string()};
  for (const std::string& argument : given.arguments) words.push_back("--arg=" + argument);
  return words;
}

const TargetType kNodesTarget{
    "a Maelstrom node", open_in_plugin<NodesTarget>,
    [](CLI::App& app, Command& command) { add_foreign_options(app, command.own<ForeignCommand>()); },
    "--from --strict --nemesis --node-count",
    [](const Command& command) { return !command.own<ForeignCommand>().bin.empty(); }};

}  // namespace parley::targets
