#include "deploy/hosts/remote_cluster.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/cluster/timed_faults.hpp"
#include "deploy/hosts/driver.hpp"
#include "deploy/node/cue.hpp"
#include "deploy/node/process_groups.hpp"
#include "deploy/node/tick_zero.hpp"
#include "deploy/store/load.hpp"
#include "deploy/store/store_command.hpp"
#include "support/privacy.hpp"

namespace parley::deploy::hosts {
namespace {

// An agent needs the plan only. The rest may name files that its host does not have.
nlohmann::json plan_of(const Experiment& experiment) {
  nlohmann::json plan;
  for (const char* key : {"protocol", "n", "t", "parameters", "faults", "churn", "joins", "deploy"})
    if (experiment.document.contains(key)) plan[key] = experiment.document[key];
  return plan;
}

}  // namespace

std::vector<std::size_t> place_processes(const Experiment& experiment, std::uint32_t processes, std::size_t hosts) {
  std::vector<std::uint32_t> groups = process_groups(experiment);
  if (groups.empty()) groups.assign(experiment.n, 1);
  std::vector<std::size_t> host_of;
  for (std::size_t group = 0; group < groups.size(); ++group)
    host_of.insert(host_of.end(), groups[group], group % hosts);
  host_of.resize(processes, hosts - 1);
  return host_of;
}

RemoteCluster::RemoteCluster(Fleet& fleet, const Job& job)
    : fleet_(fleet),
      job_(job),
      host_of_(place_processes(job.experiment(), verbs::find_protocol(job.experiment()).processes(job.experiment()),
                               fleet.size())),
      client_host_(host_of_.back()),
      is_armed_(job.experiment().deploy.kills.size(), true) {
  for (std::uint32_t index = 0; index < generators(); ++index)
    std::fill(host_of_.begin() + first_client_of(index), host_of_.end(), generator_host(index));
  support::keep_outputs_private();  // all that follows comes from the nodes' traces
  const tcp::Cluster cluster =
      make_cluster_folder(job.experiment(), files().processes, reserve_addresses(), job.folder, job.seed, generators());
  std::vector<nlohmann::json> requests;
  requests.reserve(fleet.size());
  for (std::size_t host = 0; host < fleet.size(); ++host) requests.push_back(preparation(host, cluster));
  if (job.finding != nullptr) faulty_keys_ = load_faulty_keys(job.folder, job.finding->faulty);
  if (!job.alone) std::filesystem::remove_all(job.folder / "keys");
  fleet.ask(requests);
}

std::uint32_t RemoteCluster::first_client_of(std::uint32_t generator) const {
  const std::uint32_t servers = job_.experiment().n;
  return servers + first_of_generator(files().processes - servers, generator, generators());
}

std::vector<std::uint32_t> RemoteCluster::processes_on(std::size_t host) const {
  std::vector<std::uint32_t> ids;
  for (std::uint32_t id = 0; id < host_of_.size(); ++id)
    if (host_of_[id] == host) ids.push_back(id);
  return ids;
}

std::vector<tcp::Address> RemoteCluster::reserve_addresses() {
  const std::uint32_t servers = job_.experiment().n;
  std::vector<nlohmann::json> requests;
  requests.reserve(fleet_.size());
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    requests.push_back(request::write(
        request::Reserve{fleet_[host].host.listen, fleet_[host].host.port,
                         static_cast<std::size_t>(std::count(host_of_.begin(), host_of_.begin() + servers, host))}));
  const std::vector<nlohmann::json> ports = fleet_.ask(requests);
  std::vector<std::size_t> used(fleet_.size());
  std::vector<tcp::Address> addresses;
  for (std::uint32_t id = 0; id < servers; ++id) {
    const std::size_t host = host_of_[id];
    addresses.push_back({fleet_[host].host.address, ports[host].at(used[host]++).get<std::uint16_t>()});
  }
  return addresses;
}

// A host knows its own nodes by where they listen. Behind address translation it may not reach its public address.
nlohmann::json RemoteCluster::preparation(std::size_t host, tcp::Cluster cluster) const {
  const Experiment& experiment = job_.experiment();
  for (std::uint32_t id = 0; id < experiment.n; ++id)
    if (host_of_[id] == host) cluster.addresses[id].host = fleet_[host].host.listen;
  request::Prepare order{.experiment = plan_of(experiment),
                         .cluster = tcp::to_json(cluster).dump(),
                         .processes = static_cast<std::uint32_t>(host_of_.size()),
                         .seed = job_.seed,
                         .traces = job_.traces,
                         .log_level = job_.point->log_level,
                         .follows = job_.finding != nullptr};
  if (job_.offer) order.offer = write_offer(*job_.offer);
  for (const std::uint32_t id : processes_on(host)) {
    order.keys[id] = read_bytes(job_.folder / "keys" / fmt::format("{}.key", id));
    if (id < experiment.n || !job_.has_generators()) order.own.push_back(id);
  }
  for (std::uint32_t index = 0; index < generators(); ++index)
    if (generator_host(index) == host) order.load.push_back(order_of_generator(index));
  return request::write(order);
}

nlohmann::json RemoteCluster::order_of_generator(std::uint32_t index) const {
  const Experiment& experiment = job_.experiment();
  const StoreCommand given = job_.alone.value_or(StoreCommand());
  const std::uint32_t first = given.first.value_or(first_client_of(index));
  const std::uint32_t sessions = given.sessions.value_or(std::max(first_client_of(index + 1), first) - first);
  nlohmann::json order{{"load", experiment.document.value("load", nlohmann::json::object())},
                       {"generator", index},
                       {"first", first},
                       {"sessions", sessions},
                       {"seed", job_.seed},
                       {"traces", job_.traces},
                       {"history", !given.history.empty()}};
  // Planned faults do not wait for the first election, and must happen under load.
  if (job_.alone) order["patience"] = opening_patience(sessions, !has_timed_faults(experiment)).count();
  return order;
}

void RemoteCluster::launch() {
  fleet_.synchronise();
  fleet_.ask_all(request::write(request::Launch{}));
}

void RemoteCluster::begin() {
  double farthest = 0;  // half a round trip, in microseconds
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    farthest = std::max(farthest, fleet_[host].clock.latest().error);
  tick_zero_ = Clock::now() + 3 * kTickZeroPoll + std::chrono::microseconds(std::llround(2 * farthest));
  std::vector<nlohmann::json> requests;
  for (std::size_t host = 0; host < fleet_.size(); ++host) {
    const HostClock& clock = fleet_[host].clock;
    const HostClock::Offset offset = clock.at(to_micros(tick_zero_) + clock.latest().ahead);
    start_error_ = std::max(start_error_, offset.error / 1e6);
    requests.push_back(request::write(request::Start{to_micros(tick_zero_) + offset.ahead}));
  }
  fleet_.ask(requests);
}

void RemoteCluster::pump() {
  fleet_.pump();
  final_kills_.clear();
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    final_kills_.merge(fleet_[host].status.value("final_kills", FinalKills{}));
  if (generators() > 1 && total("load_ready") >= generators() && !std::exchange(has_load_begun_, true))
    fleet_.ask_all(request::write(request::BeginLoad{}));
  for (auto& [host, trigger] : fleet_.take_triggers()) {
    // The agent does not know which entries other hosts have used up.
    auto order = std::get<request::Kill>(request::read(trigger));
    const std::vector<experiment::Kill>& kills = job_.experiment().deploy.kills;
    const std::string& output = kills.at(order.kill).on_output;
    while (order.kill < kills.size() && (!is_armed_[order.kill] || kills[order.kill].on_output != output)) ++order.kill;
    if (order.kill == kills.size()) continue;
    is_armed_[order.kill] = false;
    fleet_.ask_one(host, request::write(order));
  }
}

void RemoteCluster::give_cue(const std::string& cue) {
  fleet_.ask_all(request::write(request::GiveCue{cue}));
}

std::string RemoteCluster::report_of(std::uint32_t number) const {
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    if (std::string report = fleet_[host].status.value("report", ""); is_report_of(report, number)) return report;
  return "";
}

void RemoteCluster::end_load() {
  fleet_.ask_all(request::write(request::EndLoad{}));
}

double RemoteCluster::seconds() const {
  return std::chrono::duration<double>(std::max(Clock::now(), tick_zero_) - tick_zero_).count();
}

// Nobody has probed a host without servers, so its own probes stand for both directions.
HostDistances RemoteCluster::distances() const {
  HostDistances all{{}, std::vector(fleet_.size(), std::vector<double>(fleet_.size()))};
  for (const std::size_t host : host_of_) all.host_of.push_back(static_cast<std::uint32_t>(host));
  for (std::size_t from = 0; from < fleet_.size(); ++from)
    for (const auto& [to, milliseconds] : fleet_[from].round_trips)
      all.one_way_ms[from][to] = all.one_way_ms[to][from] = milliseconds / 2;
  return all;
}

double RemoteCluster::total(const char* member) const {
  double sum = 0;
  for (std::size_t host = 0; host < fleet_.size(); ++host) {
    const nlohmann::json& value = fleet_[host].status.at(member);
    sum += value.is_boolean() ? static_cast<double>(value.get<bool>()) : value.get<double>();
  }
  return sum;
}

// Every host lists all processes, with null for those of others.
std::vector<nlohmann::json> RemoteCluster::statuses() const {
  std::vector<nlohmann::json> all(fleet_[0].status.at("nodes").size());
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    for (std::size_t at = 0; at < all.size(); ++at)
      if (const nlohmann::json& status = fleet_[host].status.at("nodes").at(at); !status.is_null()) all[at] = status;
  if (job_.has_generators()) all.resize(job_.experiment().n);
  return all;
}

std::vector<std::size_t> RemoteCluster::armed_kills() const {
  std::vector<std::size_t> armed;
  for (std::size_t kill = 0; kill < is_armed_.size(); ++kill)
    if (is_armed_[kill]) armed.push_back(kill);
  return armed;
}

bool RemoteCluster::has_plans() const {
  return total("has_plans") > 0 || !armed_kills().empty();
}

std::string RemoteCluster::failure() const {
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    if (const std::string what = fleet_[host].status.value("failure", ""); !what.empty())
      return fmt::format("host {}: {}", fleet_[host].host.label(), what);
  return "";
}

nlohmann::json RemoteCluster::timed_fault(std::size_t host, const nlohmann::json& fault) const {
  const HostClock::Offset offset = fleet_[host].clock.at(fault.at("happened"));
  const auto seconds_of = [&](const char* member) {
    return static_cast<double>(fault.at(member).get<std::int64_t>() - offset.ahead - to_micros(tick_zero_)) / 1e6;
  };
  return {{"kind", fault.at("kind")},         {"process", fault.at("process")},     {"host", fleet_[host].host.label()},
          {"planned", seconds_of("planned")}, {"happened", seconds_of("happened")}, {"error", offset.error / 1e6}};
}

nlohmann::json RemoteCluster::stop() {
  const std::vector<nlohmann::json> reports = fleet_.ask_all(request::write(request::Stop{}));
  const nlohmann::json none = nlohmann::json::array();
  nlohmann::json details{{"faults", none}, {"nodes", none}, {"clocks", none}};
  for (std::size_t host = 0; host < fleet_.size(); ++host) {
    const std::string name = fleet_[host].host.label();
    for (const nlohmann::json& fault : reports[host].at("faults"))
      details["faults"].push_back(timed_fault(host, fault));
    dropped_faults_.append_range(reports[host].value("dropped_faults", std::vector<std::string>()));
    for (nlohmann::json usage : reports[host].at("usage")) {
      usage["host"] = name;
      details["nodes"].push_back(std::move(usage));
    }
    const HostClock::Offset offset = fleet_[host].clock.latest();
    details["clocks"].push_back(
        {{"host", name}, {"offset", static_cast<double>(offset.ahead) / 1e6}, {"error", offset.error / 1e6}});
  }
  std::ranges::sort(details["nodes"].get_ref<nlohmann::json::array_t&>(), {}, [](const nlohmann::json& usage) {
    const std::string node = usage.at("node");
    return std::tuple(node.starts_with("load"), node.size(), node);
  });
  return details;
}

void RemoteCluster::finish(FinishedRun& run) {
  details_ = stop();
  for (const nlohmann::json& fault : details_["faults"])
    run.faults.push_back({fault.at("kind"), fault.at("process"), fault.at("happened")});
  fetch(false);
  run.armed_kills = armed_kills();
  run.dropped_faults = dropped_faults_;
  run.has_load = job_.load.has_value();
  run.has_generators = job_.has_generators();
}

void RemoteCluster::fetch(bool traces_only) {
  std::vector<nlohmann::json> requests;
  for (std::size_t host = 0; host < fleet_.size(); ++host) {
    std::vector<std::string> names;
    for (const std::uint32_t id : processes_on(host))
      for (const std::string_view ending : {"trace.jsonl", "result", "tally", "err"})
        if (!traces_only || ending == "trace.jsonl") names.push_back(fmt::format("node-{}.{}", id, ending));
    for (std::uint32_t index = 0; index < generators(); ++index)
      for (const char* name : {kLoadResult, kLoadErrors, kLoadHistory, kLoadCounterexample, kLoadCounterexamplePage})
        if (generator_host(index) == host) names.push_back(generator_file(index, name));
    requests.push_back(request::write(request::Fetch{names}));
  }
  const std::vector<nlohmann::json> texts = fleet_.ask(requests);
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    for (std::size_t at = 0; at < requests[host]["files"].size(); ++at)
      if (const nlohmann::json& text = texts[host].at(at); !text.is_null())
        experiment::write_text(job_.folder / requests[host]["files"][at].get<std::string>(), text);
}

tcp::MergedTrace RemoteCluster::merged(double& begin) const {
  constexpr std::int64_t kLead = 1'000'000'000;  // keeps ticks positive, whatever the error of an offset
  std::vector<std::int64_t> shifts;
  shifts.reserve(fleet_.size());
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    shifts.push_back(kLead - fleet_[host].clock.latest().ahead - to_micros(tick_zero_));
  std::vector<world::Trace> traces = files().traces(job_.experiment());
  std::uint64_t first = ~std::uint64_t{0};
  for (world::Trace& trace : traces) {
    for (world::TraceStep& step : trace.steps) {
      step.tick += static_cast<std::uint64_t>(shifts[host_of_.at(step.process)]);
      first = std::min(first, step.tick);
    }
  }
  tcp::MergedTrace all = merge_run(traces, job_.experiment(), job_.seed, final_kills_);
  begin = all.trace.steps.empty() ? 0 : (static_cast<double>(first) - kLead) / 1e6;
  verbs::align_steps(all.trace, [&](std::uint32_t id) { return host_of_[id] == client_host_; });
  return all;
}

}  // namespace parley::deploy::hosts
