#include "targets/protocol/options/store.hpp"

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/store/store_command.hpp"
#include "targets/core/option_checks.hpp"

namespace parley::targets {
namespace {

// What they have in common: the store is a cluster that runs, or one that they start.
void add_common_options(CLI::App& verb, Command& command) {
  verb.add_option("--cluster", command.own<deploy::ClusterCommand>().cluster,
                  "connect to this running cluster instead of starting an experiment")
      ->check(path_name());
  deploy::StoreCommand& store = command.own<deploy::StoreCommand>();
  verb.add_option("--id", store.first, "the first client process to run here (default: the cluster's first)")
      ->check(whole_number());
  verb.add_option("--sessions", store.sessions, "how many client processes to run here (default: all)")
      ->check(CLI::Range(1U, 10'000U));
  verb.add_option("--time-limit,--seconds", command.own<deploy::ClusterCommand>().seconds,
                  "stop after this many seconds")
      ->check(seconds_within(0.1, 1e9));
  verb.add_flag("--traces", store.traces, "keep traces, and check them if the cluster was started here");
}

}  // namespace

void add_gateway_options(CLI::App& verb, Command& command) {
  add_common_options(verb, command);
  verb.add_option("--http", command.own<deploy::GatewayCommand>().http, "serve HTTP with JSON at HOST:PORT")
      ->check(not_empty("an address"));
  verb.add_option("--lines", command.own<deploy::GatewayCommand>().lines, "serve the line protocol at HOST:PORT")
      ->check(not_empty("an address"));
  verb.add_option("--allow-host", command.own<deploy::StoreCommand>().allowed_hosts,
                  "accept this name in Host and Origin; repeatable")
      ->allow_extra_args(false);
  verb.add_option("--token-file", command.own<deploy::StoreCommand>().token_file,
                  "require the token in this file from clients")
      ->check(path_name());
}

void add_load_options(CLI::App& verb, Command& command) {
  add_common_options(verb, command);
  deploy::StoreCommand& store = command.own<deploy::StoreCommand>();
  verb.add_option("--rate", store.rate, "requests per second in an open loop (default: 0, a closed loop)")
      ->check(number_within(0, 1e7));
  verb.add_option("--warm-up", store.warm_up, "seconds before latencies count (default: 1)")
      ->check(seconds_within(0, 1e6));
  verb.add_option("--mix", store.mix, "shares of GET:SET:CAS (default: 50:40:10)");
  verb.add_option("--keys", store.keys, "number of keys (default: 1000)")->check(CLI::Range(1U, 10'000'000U));
  verb.add_option("--skew", store.skew, "Zipf exponent of the key distribution (default: 0, uniform)")
      ->check(number_within(0, 10.0));
  verb.add_option("--value-bytes", store.value_bytes, "length of values (default: 100)")
      ->check(CLI::Range(1U, 1'000'000U));
  verb.add_option("--history", store.history, "write the history of requests and replies to this file")
      ->check(path_name());
  verb.add_option("--judge", store.judge, "check the history in this file instead of generating load")
      ->check(path_name());
}

void add_member_options(CLI::App& verb, Command& command) {
  verb.get_option("ACTION")->description(
      "list, add SERVER, promote SERVER, remove SERVER, replace-key PROCESS PUBLIC_KEY, revoke-keys PROCESS, "
      "deal-coin, or found SERVER with that server's --out");
  verb.add_option("--cluster", command.own<deploy::ClusterCommand>().cluster, "the cluster file")
      ->check(path_name())
      ->required();
  verb.add_option("--id", command.own<deploy::StoreCommand>().first,
                  "the client process to act as; no gateway may be using it")
      ->check(whole_number());
}

}  // namespace parley::targets
