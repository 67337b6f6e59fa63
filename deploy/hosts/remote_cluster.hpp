// A cluster on the hosts of a fleet, as LocalCluster is one on this machine.
#pragma once

#include <string>
#include <vector>

#include "deploy/cluster/run_figures.hpp"
#include "deploy/hosts/job.hpp"
#include "net/tcp/cluster.hpp"

namespace parley::deploy::hosts {

class RemoteCluster : public RunningCluster {
 public:
  // Gives each host the cluster file and the keys of its own processes. No key stays on the controller, but
  // those of a finding's faulty processes, in memory, and those of a job that runs alone.
  RemoteCluster(Fleet& fleet, const Job& job);

  void launch() override;
  bool is_linked() const override { return total("linked") >= static_cast<double>(fleet_.size()); }
  void begin() override;
  // Waits briefly, and lets the first process that triggers an entry of deploy/kills be killed.
  void pump() override;
  void end_load();
  std::uint32_t generators() const { return job_.has_generators() ? job_.load->generators : 0; }
  std::size_t generator_host(std::uint32_t index) const { return client_host_ - index % fleet_.size(); }
  // Stops the nodes, and returns `faults`, `nodes` and `clocks` with times in seconds from tick 0.
  nlohmann::json stop();
  void finish(FinishedRun& run) override;
  nlohmann::json take_details() { return std::move(details_); }  // what stop() returned in finish()

  double seconds() const override;
  double start_error() const { return start_error_; }  // seconds by which a host's tick 0 may be off
  double total(const char* member) const;              // of the hosts' statuses; true counts 1
  std::vector<nlohmann::json> statuses() const override;
  bool has_plans() const override;
  bool is_recovering() const override { return total("recovering") > 0; }
  std::uint64_t operations() const override { return static_cast<std::uint64_t>(total("operations")); }
  std::uint32_t kills() const override { return static_cast<std::uint32_t>(total("kills")); }
  HostDistances distances() const;
  // The entries of deploy/kills that nothing triggered.
  std::vector<std::size_t> armed_kills() const;
  const FinalKills& final_kills() const override { return final_kills_; }
  std::string failure() const override;  // with its host; empty: none
  std::size_t host_of(std::uint32_t process) const { return host_of_.at(process); }

  void give_cue(const std::string& cue) override;
  std::string report_of(std::uint32_t number) const override;
  FaultyKeys take_faulty_keys() { return std::move(faulty_keys_); }

  // Copies the nodes' traces, or all their files, into the job's folder.
  void fetch(bool traces_only);
  void fetch_traces() override { fetch(true); }
  RunFolder files() const override { return {job_.folder, static_cast<std::uint32_t>(host_of_.size())}; }
  // The fetched traces as one, on the clock of the clients' host. `begin` is set to the seconds of its first step.
  tcp::MergedTrace merged(double& begin) const;

 private:
  std::vector<tcp::Address> reserve_addresses();
  nlohmann::json preparation(std::size_t host, tcp::Cluster cluster) const;
  nlohmann::json order_of_generator(std::uint32_t index) const;
  std::uint32_t first_client_of(std::uint32_t generator) const;
  std::vector<std::uint32_t> processes_on(std::size_t host) const;
  nlohmann::json timed_fault(std::size_t host, const nlohmann::json& fault) const;

  Fleet& fleet_;
  const Job& job_;
  std::vector<std::size_t> host_of_;  // by process
  std::size_t client_host_;
  std::vector<bool> is_armed_;  // by entry of deploy/kills
  std::vector<std::string> dropped_faults_;
  FinalKills final_kills_;  // as of the last pump()
  Clock::time_point tick_zero_ = Clock::time_point::max();
  FaultyKeys faulty_keys_;
  nlohmann::json details_;
  double start_error_ = 0;
  bool has_load_begun_ = false;
};

}  // namespace parley::deploy::hosts
