// `agent`: runs one host's share of each cluster that the controller asks for, over standard input and output. It
// carries out the fault plan itself, by its own clock. It ends, and with it its nodes, when the controller falls
// silent.
#include <csignal>
#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "cli/hosts/bundle.hpp"
#include "cli/hosts/channel.hpp"
#include "cli/hosts/costs.hpp"
#include "cli/hosts/driver.hpp"
#include "cli/hosts/host_facts.hpp"
#include "experiment/cluster/link_shape.hpp"
#include "experiment/cluster/local_cluster.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/modules/registry.hpp"
#include "support/error.hpp"

namespace parley::cli {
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
      return kExitHolds;
    } catch (const std::exception& error) {
      clear();
      channel_.send({{"error", error.what()}});
      return kExitUnusable;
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
            {{"trigger", {{"kill", trigger.kill}, {"process", trigger.process}, {"at", to_micros(trigger.at)}}}});
    } else {
      poll(watched.data(), watched.size(), static_cast<int>(kPause.count()));
    }
    for (const Json& request : channel_.exchange()) {
      Json answer = request.contains("ping") ? Json{{"pong", request["ping"]}, {"clock", to_micros(Clock::now())}}
                                             : Json{{"reply", carry_out(request)}};
      answer["status"] = status();
      channel_.send(answer);
    }
  }

  Json carry_out(const Json& request) {
    const std::string action = request.at("do");
    if (action == "describe") return describe_host(request.at("files"));
    if (action == "measure_costs") return measure_costs(folder_.parent_path());
    if (action == "reserve") return reserve_ports(request.at("address"), request.at("port"), request.at("count"));
    if (action == "fetch") return fetch(request.at("files"));
    if (action == "prepare") return prepare(request), true;
    if (!cluster_) throw EnvironmentError("the controller has prepared no cluster for " + action);
    if (action == "start") return start(from_micros(request.at("tick_zero"))), true;
    if (action == "stop") return stop_nodes();
    if (action == "kill") {
      cluster_->plan_kill({request.at("kill"), request.at("process"), from_micros(request.at("at"))});
    } else if (action == "end_load" && driver_) {
      driver_->send_signal(SIGTERM);
    }
    return true;
  }

  void clear() {
    driver_.reset();
    cluster_.reset();
    std::error_code ignored;
    if (std::exchange(has_folder_, false)) std::filesystem::remove_all(folder_, ignored);
  }

  void prepare(const Json& request) {
    clear();
    std::filesystem::remove_all(folder_);  // of an agent that was killed
    std::filesystem::create_directories(folder_ / "keys");
    has_folder_ = true;
    std::filesystem::permissions(folder_, std::filesystem::perms::owner_all);
    require_disk_space(folder_);
    write_text(folder_ / "cluster.json", request.at("cluster"));
    for (const Json& key : request.at("keys")) {
      const auto file = folder_ / "keys" / fmt::format("{}.key", key.at("process").get<std::uint32_t>());
      write_text(file, key.at("text"));
      std::filesystem::permissions(file, std::filesystem::perms::owner_read);
    }
    experiment_ = parse_experiment(request.at("experiment"), "the controller's experiment");
    request.at("own").get_to(own_);
    load_ = request.at("load");
    LocalClusterOptions options;
    options.share.emplace();
    for (const std::uint32_t id : own_) options.share->insert(ProcessId{id});
    options.status = true;
    options.trace = request.at("traces");
    options.log_level = request.at("log_level");
    if (!request.at("counts_outputs").get<bool>()) options.length.emplace();
    cluster_.emplace(experiment_, request.at("processes").get<std::uint32_t>(), folder_,
                     request.at("seed").get<std::uint64_t>(), options);
  }

  void start(Clock::time_point tick_zero) {
    cluster_->start(tick_zero);
    if (load_.is_null()) return;
    load_["tick_zero"] = to_micros(tick_zero);
    write_text(folder_ / "drive.json", load_.dump());
    std::vector<std::string> words = user_module_arguments();
    words.insert(words.begin(), {"agent", "--out", folder_, "--drive", folder_ / "drive.json", "--with-parent",
                                 std::to_string(getpid())});
    driver_.emplace(words, std::vector<std::string>{"env", tick_zero_setting(tick_zero)}, folder_ / kLoadErrors);
  }

  Json status() {
    if (!cluster_) return Json::object();
    require_disk_space(folder_);
    return {{"nodes", cluster_->statuses()},          {"started", cluster_->all_started()},
            {"has_plans", cluster_->has_plans()},     {"outputs", cluster_->outputs()},
            {"operations", cluster_->operations()},   {"kills", cluster_->kills()},
            {"failure", cluster_->failure()},         {"load_ended", driver_ && driver_->poll_exit()},
            {"recovering", cluster_->is_recovering()}};
  }

  Json stop_nodes() {
    if (driver_) driver_->end();
    cluster_->stop();
    Json report{{"faults", Json::array()}, {"usage", Json::array()}, {"kills", cluster_->kills()}};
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
    if (driver_) report["usage"].push_back({{"node", "load"}, {"cpu_seconds", driver_->cpu_seconds()}});
    driver_.reset();
    cluster_.reset();
    return report;
  }

  // Null for a file that does not exist.
  Json fetch(const std::vector<std::string>& names) const {
    Json texts = Json::array();
    for (const std::string& name : names)
      texts.push_back(std::filesystem::exists(folder_ / name) ? Json(read_bytes(folder_ / name)) : Json());
    return texts;
  }

  Channel channel_;
  std::filesystem::path folder_;
  bool has_folder_ = false;
  Experiment experiment_;
  std::vector<std::uint32_t> own_;
  Json load_;  // what the driver is to do; null: there is none on this host
  std::optional<LocalCluster> cluster_;
  std::optional<Child> driver_;
};

}  // namespace
}  // namespace hosts

int run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop) {
  if (command.parent > 0) end_with_parent(command.parent);
  if (!given.drive.empty()) return hosts::drive_load(given.drive, stop);
  if (isatty(STDIN_FILENO) != 0)
    throw InputError("command line", "agent", "expected to be started by up or load; see their option --hosts");
  return hosts::Agent(command.out).serve(stop);
}

}  // namespace parley::cli
