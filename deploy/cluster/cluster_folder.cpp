#include "deploy/cluster/cluster_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <future>
#include <sys/file.h>
#include <system_error>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "deploy/node/link_shape.hpp"
#include "deploy/node/process_groups.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/result.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "net/tcp/coin_keys.hpp"
#include "net/tcp/file.hpp"
#include "net/tcp/identity.hpp"
#include "net/tcp/listen.hpp"
#include "net/tcp/random_seed.hpp"
#include "net/tcp/signed_types.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "support/error.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

std::vector<std::uint16_t> reserve_ports(const std::string& address, std::uint16_t first, std::size_t count) {
  using Tcp = boost::asio::ip::tcp;
  constexpr std::size_t kLastPort = 65'535;
  if (first + count > kLastPort + 1) throw EnvironmentError(fmt::format("there are no {} ports from {}", count, first));
  boost::asio::io_context io;
  std::vector<std::uint16_t> ports;
  for (std::size_t index = 0; index < count; ++index) {
    tcp::Acceptor holder(io);
    holder.open({address, static_cast<std::uint16_t>(first == 0 ? 0 : first + index)});
    ports.push_back(holder.endpoint().port());
    // Closing a connection first leaves the port in TIME_WAIT. For a minute the kernel then gives it to nobody who asks
    // for any port, while a listener that names it, with SO_REUSEADDR, gets it.
    Tcp::socket caller(io);
    caller.connect(holder.endpoint());
    holder.start([&](Tcp::socket) { return holder.close(), tcp::Duration::zero(); });
    io.restart();
    io.run();
  }
  return ports;
}

std::vector<tcp::Address> loopback_addresses(std::uint32_t nodes) {
  std::vector<tcp::Address> addresses;
  for (const std::uint16_t port : reserve_ports("127.0.0.1", 0, nodes)) addresses.push_back({"127.0.0.1", port});
  return addresses;
}

namespace {

// Only what an earlier run made is removed: a folder with this file in it.
constexpr const char* kMark = ".made-by-parley-up";

void make_anew(const std::filesystem::path& folder) {
  std::error_code error;
  if (std::filesystem::exists(folder, error) && !std::filesystem::is_empty(folder, error) &&
      !std::filesystem::exists(folder / kMark, error))
    throw EnvironmentError(folder.string() + " holds files that `up` did not make: choose another folder with --out");
  retire_cluster_folder(folder, folder.parent_path());
  std::filesystem::remove_all(folder, error);
  std::filesystem::create_directories(folder / "keys", error);
  if (error) throw EnvironmentError("cannot make " + folder.string() + ": choose another folder with --out");
  experiment::write_text(folder / kMark, "");
}

// Logs are kept apart by this name (WalIdentity), also those of clusters that were made from one experiment.
std::string new_name(const Experiment& experiment, std::uint64_t seed) {
  constexpr std::uint64_t kSixDigits = std::uint64_t{1} << 24;
  return fmt::format("{}-{}-{:06x}", experiment.protocol, seed, tcp::random_seed() % kSixDigits);
}

bool uses_coin(const std::string& protocol) {
  if (verbs::protocol_named(protocol) == nullptr) return false;
  const auto example = Erased::Message::default_of(*modules::loaded_module(protocol).table);
  return tcp::may_hold_coin_shares(example.ref());
}

// A connection's queue must hold a request or an answer of each of its sessions.
std::vector<std::uint32_t> client_groups(const tcp::Cluster& cluster, std::uint32_t clients, std::uint32_t generators) {
  const std::size_t bytes = 3 * cluster.parameters.value("text_bytes", std::size_t{0}) + 256;
  const auto most = static_cast<std::uint32_t>(std::max<std::size_t>(1, cluster.limits.queue_bytes / bytes));
  std::vector<std::uint32_t> groups;
  for (std::uint32_t index = 0, next = 0; index < generators; ++index)
    for (const std::uint32_t end = first_of_generator(clients, index + 1, generators); next < end;)
      next += groups.emplace_back(std::min(most, end - next));
  return groups;
}

// All of a cluster file that the experiment alone decides.
void describe_cluster(const Experiment& experiment, tcp::Cluster& cluster) {
  if (experiment.deploy.shape) check_shape(experiment);
  cluster.protocol = experiment.protocol;
  cluster.parameters = experiment.parameters().json();
  cluster.parameters["t"] = experiment.t;
  cluster.beyond_resilience = experiment.beyond_resilience;
  cluster.topology =
      experiment.network.topology.is_complete() ? nlohmann::json() : experiment::topology_as_list(experiment);
  cluster.faults = experiment.document.value("faults", nlohmann::json());
  cluster.network = {};
  if (experiment.deploy.shape) cluster.network = experiment.document.value("network", nlohmann::json::object());
  cluster.tick = std::chrono::milliseconds(experiment.deploy.tick_ms);
  cluster.node_count = experiment.n;
  cluster.kernels = {};
  if (const auto deploy = experiment.place().find("deploy"); deploy && deploy->has("kernels"))
    cluster.kernels = tcp::read_kernel_settings(deploy->require("kernels"));
}

// The servers of a command that was killed take a moment to stop.
void wait_for_logs(const std::filesystem::path& folder) {
  std::packaged_task<void()> lock_each([folder] {
    for (const auto& entry : std::filesystem::directory_iterator(folder)) {
      const tcp::File log(::open(entry.path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
      if (log.is_open()) ::flock(log.descriptor(), LOCK_EX);
    }
  });
  const std::future<void> freed = lock_each.get_future();
  std::thread(std::move(lock_each)).detach();
  if (freed.wait_for(std::chrono::seconds(10)) != std::future_status::ready)
    throw InputError(folder.string(), "", "another process uses its logs");
}

}  // namespace

void retire_cluster_folder(const std::filesystem::path& folder, const std::filesystem::path& out) {
  std::error_code error;
  if (!exists(folder / kMark, error)) return;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error))
    if (const std::string name = entry.path().filename(); name == "keys" || name.starts_with("data-"))
      remove_all(entry.path(), error);
  std::vector<std::filesystem::path> paths;
  if (const std::filesystem::path merged = folder.string() + ".trace.jsonl"; is_regular_file(merged, error))
    paths = experiment::files_of_trace(merged);
  paths.push_back(folder);
  experiment::move_aside_within(out, paths);
}

tcp::Cluster make_cluster_folder(const Experiment& experiment, std::uint32_t processes,
                                 const std::vector<tcp::Address>& addresses, const std::filesystem::path& folder,
                                 std::uint64_t seed, std::uint32_t generators) {
  tcp::Cluster cluster;
  describe_cluster(experiment, cluster);
  make_anew(folder);
  cluster.file = (folder / "cluster.json").string();
  cluster.id = new_name(experiment, seed);
  cluster.groups = process_groups(experiment);
  cluster.client_groups = client_groups(cluster, processes - experiment.n, generators);
  for (std::uint32_t id = 0; id < processes; ++id) {
    const tcp::Identity identity = tcp::Identity::generate();
    identity.save((folder / "keys" / fmt::format("{}.key", id)).string(), generators == 0);
    cluster.keys.push_back(identity.public_key());
    cluster.addresses.push_back(id < addresses.size() ? addresses[id] : tcp::Address{});
  }
  if (uses_coin(cluster.protocol))
    cluster.coin = tcp::deal_coin(cluster, coin_scheme(modules::honest_config<Erased>(experiment)));
  experiment::write_atomically(cluster.file, tcp::to_json(cluster).dump(2) + "\n", generators == 0);
  return cluster;
}

bool holds_store(const std::filesystem::path& folder) {
  std::error_code missing;
  return std::ranges::any_of(std::filesystem::directory_iterator(folder, missing), [](const auto& entry) {
    const std::string name = entry.path().filename();
    return name.starts_with("data-") || (name.starts_with("node-") && name.ends_with(".result"));
  });
}

// The ports of the last time may be taken by now.
tcp::Cluster reopen_cluster_folder(const Experiment& experiment, const std::vector<tcp::Address>& addresses,
                                   const std::filesystem::path& folder) {
  tcp::Cluster cluster = tcp::read_cluster((folder / "cluster.json").string());
  const auto terms_of = [](const tcp::Cluster& some) {
    nlohmann::json terms = some.parameters;
    terms.erase("guard_folders");
    terms.update({{"protocol", some.protocol}, {"n", some.node_count}});
    return terms;
  };
  const nlohmann::json stored = terms_of(cluster);
  describe_cluster(experiment, cluster);
  const nlohmann::json wanted = terms_of(cluster);
  for (const nlohmann::json& terms : {nlohmann::json{{"protocol", {}}}, stored, wanted})
    for (const auto& [name, ignored] : terms.items())
      if (const auto had = stored.value(name, nlohmann::json()); had != wanted.value(name, nlohmann::json()))
        throw InputError(folder.string(), "",
                         fmt::format("it holds a store whose {} is {}; expected the same experiment and options, or "
                                     "another folder for a new store (--out)",
                                     name, had.is_null() ? "not set" : had.dump()));
  wait_for_logs(folder);
  std::ranges::copy(addresses, cluster.addresses.begin());
  experiment::write_atomically(cluster.file, tcp::to_json(cluster).dump(2) + "\n", true);
  return cluster;
}

}  // namespace parley::deploy
