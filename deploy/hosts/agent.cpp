// `agent`: runs one host's share of each cluster that the controller asks for, over standard input and output. It
// carries out the fault plan itself, by its own clock. It ends, and with it its nodes, when the controller falls
// silent.
#include <csignal>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/cluster/local_cluster.hpp"
#include "deploy/fleet/bundle.hpp"
#include "deploy/fleet/channel.hpp"
#include "deploy/fleet/host_facts.hpp"
#include "deploy/fleet/probe.hpp"
#include "deploy/fleet/requests.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/hosts/verbs.hpp"
#include "deploy/node/node_options.hpp"
#include "deploy/simulated/costs.hpp"
#include "experiment/interrupt.hpp"
#include "modules/loaded.hpp"
#include "support/error.hpp"
#include "support/privacy.hpp"

namespace parley::deploy {
namespace hosts {
namespace {

class Agent {
 public:
  explicit Agent(const std::filesystem::path& out)
      : channel_(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0), fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0)),
        folder_(std::filesystem::absolute(out) / "cluster") {}

  ~Agent() { clear(); }

  int serve(const std::atomic<bool>& stop) {
    channel_.send({{"agent_ready", true}});
    try {
      // Between runs the controller may check traces for long.
      while (!stop && !channel_.is_closed() && channel_.silence() < (cluster_ ? 1 : 1000) * kMaxSilence) serve_once();
      return experiment::kExitHolds;
    } catch (const std::exception& error) {
      clear();
      channel_.send({{"error", error.what()}});
      return experiment::kExitUnusable;
    }
  }

 private:
  using Json = nlohmann::json;

  void serve_once() {
    constexpr std::chrono::milliseconds kPause{50};
    std::vector<pollfd> watched;
    channel_.watch(watched);
    if (cluster_) {
      cluster_->pump(kPause, watched);
      for (const KillTrigger& trigger : cluster_->take_triggers())
        channel_.send(
            {{"trigger", request::write(request::Kill{trigger.kill, trigger.process, to_micros(trigger.at)})}});
    } else {
      poll(watched.data(), watched.size(), static_cast<int>(kPause.count()));
    }
    const auto reply_to = [this](const auto& order) { return carry_out(order); };
    for (const Json& message : channel_.exchange()) {
      Json answer;
      if (message.contains("ping"))
        answer = {{"pong", message["ping"]}, {"clock", to_micros(Clock::now())}};
      else
        answer["reply"] = std::visit(reply_to, request::read(message));
      answer["status"] = status();
      channel_.send(answer);
    }
  }

  LocalCluster& prepared() {
    if (!cluster_) throw EnvironmentError("the controller has prepared no cluster");
    return *cluster_;
  }

  Json carry_out(const request::Describe& order) const {
    Json facts = describe_host(order.files);
    facts["hardware"] = describe_hardware(folder_);
    return facts;
  }

  Json carry_out(request::MeasureCosts) const { return measure_costs(folder_.parent_path()); }
  static Json carry_out(const request::Probe& order) { return probe_hosts(order.targets); }

  Json carry_out(const request::Listen& order) {
    const std::string listen = order.listen.empty() ? listening_address(order.address) : order.listen;
    return {{"listen", listen}, {"port", listener_.emplace(tcp::Address{listen, order.port}, order.token).port()}};
  }

  Json carry_out(const request::Reserve& order) {
    listener_.reset();
    return reserve_ports(order.address, order.port, order.count);
  }

  Json carry_out(request::BeginLoad) const {
    experiment::write_text(folder_ / kLoadBegins, "");
    return {};
  }

  Json carry_out(const request::Kill& order) {
    prepared().plan_kill({order.kill, order.process, from_micros(order.at)});
    return {};
  }

  Json carry_out(const request::GiveCue& order) {
    prepared().give_cue(order.cue);
    return {};
  }

  Json carry_out(request::EndLoad) {
    for (const auto& [index, driver] : drivers_) driver.send_signal(SIGTERM);
    return {};
  }

  void clear() {
    drivers_.clear();
    cluster_.reset();
    std::error_code ignored;
    if (std::exchange(has_folder_, false)) std::filesystem::remove_all(folder_, ignored);
  }

  Json carry_out(const request::Prepare& order) {
    clear();
    support::keep_outputs_private();
    std::filesystem::remove_all(folder_);  // of an agent that was killed
    std::filesystem::create_directories(folder_ / "keys");
    has_folder_ = true;
    std::filesystem::permissions(folder_, std::filesystem::perms::owner_all);
    require_disk_space(folder_);
    experiment::write_text(folder_ / "cluster.json", order.cluster);
    for (const auto& [process, key] : order.keys) {
      const auto file = folder_ / "keys" / fmt::format("{}.key", process);
      experiment::write_text(file, key);
      std::filesystem::permissions(file, std::filesystem::perms::owner_read);
    }
    experiment_ = experiment::parse_experiment(order.experiment, "the controller's experiment");
    own_ = order.own;
    load_ = order.load;
    LocalClusterOptions options;
    options.share.emplace();
    for (const std::uint32_t id : own_) options.share->insert(ProcessId{id});
    options.status = true;
    options.trace = order.traces;
    options.follows = order.follows;
    options.offer = order.offer;
    options.log_level = order.log_level;
    cluster_.emplace(experiment_, order.processes, folder_, order.seed, options);
    return {};
  }

  Json carry_out(request::Launch) {
    prepared().launch();
    return {};
  }

  Json carry_out(request::Start order) {
    const Clock::time_point tick_zero = from_micros(order.tick_zero);
    prepared().begin_at(tick_zero);
    for (Json& load : load_) {
      const std::uint32_t index = load.at("generator");
      const std::filesystem::path file = folder_ / generator_file(index, "drive.json");
      load["tick_zero"] = to_micros(tick_zero);
      experiment::write_text(file, load.dump());
      std::vector<std::string> words = modules::user_module_arguments(experiment_.protocol);
      words.insert(words.begin(),
                   {"agent", "--out", folder_, "--drive", file, "--with-parent", std::to_string(getpid())});
      drivers_.try_emplace(index, words, std::vector<std::string>{}, folder_ / generator_file(index, kLoadErrors));
    }
    return {};
  }

  Json status() {
    if (!cluster_) return Json::object();
    require_disk_space(folder_);
    int ended = 0;
    int ready = 0;
    for (auto& [index, driver] : drivers_) {
      ended += driver.poll_exit() ? 1 : 0;
      ready += driver.poll_exit() || exists(folder_ / generator_file(index, kLoadReady)) ? 1 : 0;
    }
    return {{"nodes", cluster_->statuses()},
            {"linked", cluster_->is_linked()},
            {"has_plans", cluster_->has_plans()},
            {"operations", cluster_->operations()},
            {"kills", cluster_->kills()},
            {"final_kills", cluster_->final_kills()},
            {"failure", cluster_->failure()},
            {"report", cluster_->last_report()},
            {"load_ended", ended},
            {"load_ready", ready},
            {"cpu", host_cpu_time()},
            {"recovering", cluster_->is_recovering()}};
  }

  Json carry_out(request::Stop) {
    for (auto& [index, driver] : drivers_) driver.end();
    prepared().stop();
    Json report{{"faults", Json::array()}, {"usage", Json::array()}, {"kills", cluster_->kills()}};
    report["dropped_faults"] = cluster_->dropped_faults();
    for (const InjectedFault& fault : cluster_->injected())
      report["faults"].push_back({{"kind", fault.kind},
                                  {"process", fault.process},
                                  {"planned", to_micros(fault.planned)},
                                  {"happened", to_micros(fault.happened)}});
    for (const std::uint32_t id : own_) {
      Json usage = cluster_->usage(id);
      usage["node"] = std::to_string(id);
      if (usage.size() > 1) report["usage"].push_back(std::move(usage));
    }
    for (const auto& [index, driver] : drivers_)
      report["usage"].push_back({{"node", generator_name(index)}, {"cpu_seconds", driver.cpu_seconds()}});
    drivers_.clear();
    cluster_.reset();
    return report;
  }

  Json carry_out(const request::Fetch& order) const {
    Json texts = Json::array();
    for (const std::string& name : order.files)
      texts.push_back(std::filesystem::exists(folder_ / name) ? Json(read_bytes(folder_ / name)) : Json());
    return texts;
  }

  Channel channel_;
  std::filesystem::path folder_;
  bool has_folder_ = false;
  Experiment experiment_;
  std::vector<std::uint32_t> own_;
  Json load_;  // what each driver is to do; null: there is none on this host
  std::optional<LocalCluster> cluster_;
  std::map<std::uint32_t, cluster::Child> drivers_;  // by generator
  std::optional<ProbeListener> listener_;
};

}  // namespace
}  // namespace hosts

int run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop) {
  if (command.own<NodeCommand>().parent > 0) experiment::end_with_parent(command.own<NodeCommand>().parent);
  if (!given.drive.empty()) return hosts::drive_load(given.drive, stop);
  if (isatty(STDIN_FILENO) != 0)
    throw InputError("command line", "agent", "expected to be started by up or load; see their option --hosts");
  return hosts::Agent(command.out).serve(stop);
}

}  // namespace parley::deploy
