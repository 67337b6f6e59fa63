#include "deploy/cluster/local_cluster.hpp"

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <fstream>
#include <poll.h>
#include <thread>
#include <unistd.h>
#include <utility>

#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/node/cue.hpp"
#include "deploy/node/process_groups.hpp"
#include "deploy/node/tick_zero.hpp"
#include "experiment/kept_files.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/privacy.hpp"
#include "verbs/core/kill_outputs.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

support::PathLock lock_folder(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (!std::filesystem::is_directory(folder, error))
    throw EnvironmentError("cannot make " + folder.string() + ": choose another folder with --out");
  return {folder, "another cluster runs in " + folder.string() + ": choose another folder with --out"};
}

LocalCluster::LocalCluster(const Experiment& experiment, std::uint32_t processes, std::filesystem::path folder,
                           std::uint64_t seed, const LocalClusterOptions& options)
    : experiment_(experiment),
      folder_(std::move(folder)),
      lock_(lock_folder(std::filesystem::absolute(folder_).parent_path())),
      seed_(seed),
      options_(options),
      processes_(processes),
      kill_armed_(experiment.deploy.kills.size(), true) {
  if (!options_.clients && !process_groups(experiment).empty())
    experiment.place().require("deploy").fail_at("peers_per_process", "expected 1: only `up` runs groups of nodes");
  support::keep_outputs_private();  // all that follows comes from the nodes' traces
  raise_open_file_limit();
  if (options_.netns) namespaces_ = std::make_unique<cluster::Namespaces>(processes);
  const tcp::Cluster cluster = [&] {
    if (options_.share) return tcp::read_cluster((folder_ / "cluster.json").string());
    if (options_.reopens) return reopen_cluster_folder(experiment_, addresses(), folder_);
    return make_cluster_folder(experiment_, processes, addresses(), folder_, seed_);
  }();
  for (std::uint32_t id = 1; id < processes; ++id) processes_[id].is_hosted = id < cluster.group_end(id - 1);
}

std::vector<tcp::Address> LocalCluster::addresses() const {
  if (!namespaces_) return loopback_addresses(experiment_.n);
  constexpr std::uint16_t kPort = 7000;
  std::vector<tcp::Address> result;
  for (std::uint32_t id = 0; id < experiment_.n; ++id) result.push_back({namespaces_->host(id), kPort});
  return result;
}

LocalCluster::Clock::time_point LocalCluster::at(Ticks tick) const {
  return begin_ + std::chrono::milliseconds(tick.count * experiment_.deploy.tick_ms);
}

void LocalCluster::plan_crashes() {
  for (const faults::CrashFault& crash : experiment_.faults.crashes) {
    const bool killed = crash.by == faults::CrashCause::kKill;
    due_.push_back({at(crash.at_tick), crash.process.value, killed ? Act::kKill : Act::kExpectDown, {}});
    if (crash.restart_at_tick) due_.push_back({at(*crash.restart_at_tick), crash.process.value, Act::kRestart, {}});
  }
  for (const sim::Join& join : experiment_.joins)
    due_.push_back({at(Ticks{join.at_tick}), join.process.value, Act::kJoin, {}});
  plan_pauses();
  if (experiment_.churn) churn_.emplace(*experiment_.churn, experiment_.joins, Rng::stream(seed_, 2));
}

void LocalCluster::plan_pauses() {
  for (const faults::PauseFault& pause : experiment_.faults.pauses) {
    if (pause.by == faults::PauseCause::kFullDisk) continue;
    due_.push_back({at(pause.from_tick), pause.process.value, Act::kStop, {}});
    due_.push_back({at(pause.until_tick), pause.process.value, Act::kContinue, {}});
  }
}

// For as long as the cluster runs; who comes and goes keeps no cluster up.
void LocalCluster::carry_out_churn() {
  const auto now = static_cast<std::uint64_t>(seconds() * 1000) / experiment_.deploy.tick_ms;
  while (churn_ && churn_->next_tick() <= now) {
    const sim::Agenda::Plan plan = churn_->take();
    if (!is_here(plan.process.value)) continue;
    const bool restart = plan.kind == sim::Agenda::Kind::kRestart;
    processes_[plan.process.value].is_churned = true;
    carry_out({at(Ticks{plan.tick}), plan.process.value, restart ? Act::kRestart : Act::kKill, {}});
  }
}

bool LocalCluster::is_here(std::uint32_t id) const {
  return !options_.share || options_.share->contains(ProcessId{id});
}

void LocalCluster::launch() {
  const std::size_t own = options_.clients ? processes_.size() : experiment_.n;
  for (std::uint32_t id = 0; id < own; ++id)
    if (!processes_[id].is_hosted && is_here(id)) spawn(id);
}

bool LocalCluster::is_linked() const {
  return std::ranges::none_of(processes_, [](const Process& one) { return one.is_before(Stage::kLinked); });
}

void LocalCluster::begin() {
  begin_at(Clock::now() + 2 * kTickZeroPoll);
}

void LocalCluster::begin_at(Clock::time_point tick_zero) {
  begin_ = tick_zero;
  plan_crashes();
  std::erase_if(due_, [&](const Due& due) { return !is_here(due.process); });
  carry_out_due(begin_);  // a fault at tick 0 precedes the first step
  experiment::write_atomically(folder_ / kTickZeroFile,
                               std::to_string(begin_.time_since_epoch() / std::chrono::microseconds(1)), false);
}

// A node counts from its own start, so the usage of a process is the sum over its lives.
void LocalCluster::retire(std::uint32_t id) {
  Process& process = processes_[id];
  if (!process.child) return;
  process.child->end();
  record_crash(id);
  read_outputs(id);
  process.usage["cpu_seconds"] += process.child->cpu_seconds();
  for (const char* name : {"bytes_in", "bytes_out", "syncs", "sync_seconds", "signatures", "signatures_off_loop",
                           "signatures_on_cuda", "signature_batches"})
    process.usage[name] += process.status.is_object() ? process.status.value(name, 0.0) : 0;
  double& largest = process.usage["signature_batch_max"];
  if (process.status.is_object()) largest = std::max(largest, process.status.value("signature_batch_max", 0.0));
  if (process.status.is_object()) process.status = {{"operations", process.status.value("operations", 0)}};
  process.child.reset();
}

void LocalCluster::record_crash(std::uint32_t id) {
  if (const auto time = std::exchange(processes_[id].crashed_at, std::nullopt))
    tcp::record_crash(files().trace_path(id), ProcessId{id},
                      static_cast<std::uint64_t>(time->time_since_epoch() / std::chrono::microseconds(1)));
}

void LocalCluster::pump(std::chrono::milliseconds limit, std::vector<pollfd> watched) {
  for (const Due& due : due_)
    if (!processes_[due.process].delayed_since)
      limit = std::clamp(std::chrono::ceil<std::chrono::milliseconds>(due.at + due.delay - Clock::now()), {}, limit);
  for (const Process& process : processes_)
    if (process.child && process.child->output() >= 0) watched.push_back({process.child->output(), POLLIN, 0});
  ::poll(watched.data(), watched.size(), static_cast<int>(limit.count()));
  for (std::uint32_t id = 0; id < processes_.size(); ++id) read_outputs(id);
  carry_out_due(Clock::now());
  carry_out_churn();
  watch_exits();
}

// On a busy machine a kill could come before the first step of a process, and its restart would recover nothing. So
// the kill waits for that step, and the later plans for the process wait as long.
void LocalCluster::carry_out_due(Clock::time_point now) {
  std::vector<Due> all = std::exchange(due_, {});
  std::ranges::stable_sort(all, {}, &Due::at);
  for (const Due& due : all) {
    Process& process = processes_[due.process];
    const bool is_due = due.at + due.delay <= now;
    const bool is_early =
        due.act == Act::kKill && due.at > begin_ && process.is_before(Stage::kStarted) && !process.is_paused;
    if (is_due && is_early && !process.delayed_since) process.delayed_since = now;
    if (!process.is_before(Stage::kStarted)) process.delayed_since.reset();
    const bool strikes = due.act == Act::kKill || due.act == Act::kStop;
    if (is_due && strikes && process.child && !process.child->running()) drop(due, "its process was down");
    is_due && !process.delayed_since ? carry_out(due) : due_.push_back(due);
  }
}

void LocalCluster::drop(const Due& due, std::string_view why) {
  const char* const planned = due.act == Act::kStop ? "pause" : "crash";
  dropped_.push_back(fmt::format("the {} of process {} at {:.3f} s did not happen: {}",
                                 due.is_triggered_kill() ? "kill" : planned, due.process,
                                 std::chrono::duration<double>(due.at - begin_).count(), why));
}

void LocalCluster::on_started(std::uint32_t id) {
  processes_[id].stage = Stage::kStarted;
  const auto since = std::exchange(processes_[id].delayed_since, std::nullopt);
  for (Due& due : due_)
    if (since && due.process == id) due.delay += Clock::now() - *since;
}

void LocalCluster::read_outputs(std::uint32_t id) {
  if (!processes_[id].child) return;
  for (const std::string& line : processes_[id].child->read_lines()) {
    if (line.starts_with("output ")) on_output(id, line.substr(7));
    if (line.starts_with(kReportPrefix)) last_report_ = line.substr(kReportPrefix.size());
    if (line == "linked") processes_[id].stage = Stage::kLinked;
    if (line == "started") on_started(id);
    if (line == "connected") processes_[id].stage = Stage::kConnected;
    if (line == "connected" && processes_[id].has_returned && !processes_[id].is_churned) last_return_ = Clock::now();
    if (line.starts_with("status ")) processes_[id].status = nlohmann::json::parse(line.substr(7), nullptr, false);
  }
}

void LocalCluster::give_cue(const std::string& cue) {
  experiment::write_atomically(folder_ / kCueFile, cue, false);
  const Cue given = read_cue(cue);
  const std::uint32_t id = given.step.process;
  if (given.step.kind != world::EventKind::kCrash || id >= processes_.size() || !is_here(id)) return;
  injected_.push_back({"crash", id, Clock::now(), Clock::now()});
  processes_[id].crashed_at = Clock::now();
  retire(id);
  spawn(id);
  last_report_ = write_cue_report(given.number, {given.step});
}

std::string LocalCluster::report_of(std::uint32_t number) const {
  return is_report_of(last_report_, number) ? last_report_ : "";
}

std::vector<nlohmann::json> LocalCluster::statuses() const {
  std::vector<nlohmann::json> statuses;
  for (const Process& process : processes_) {
    if (process.is_hosted) continue;
    const bool up = process.child && process.child->running();
    statuses.push_back(up && process.status.is_object() ? process.status : nlohmann::json());
  }
  return statuses;
}

std::vector<TimedEvent> LocalCluster::timed_faults() const {
  std::vector<TimedEvent> events;
  for (const InjectedFault& fault : injected_)
    events.push_back({fault.kind, fault.process, std::chrono::duration<double>(fault.happened - begin_).count()});
  return events;
}

std::uint32_t LocalCluster::kills() const {
  const auto is_crash = [](const InjectedFault& fault) { return fault.kind.ends_with("crash"); };
  return static_cast<std::uint32_t>(std::ranges::count_if(injected_, is_crash));
}

std::uint64_t LocalCluster::operations() const {
  std::uint64_t total = 0;
  for (const Process& process : processes_)
    if (process.status.is_object()) total += process.status.value("operations", std::uint64_t{0});
  return total;
}

void LocalCluster::on_output(std::uint32_t id, const std::string& text) {
  const auto is_its_kill = [&](const Due& due) { return due.process == id && due.is_triggered_kill(); };
  if (processes_[id].expected_down || std::ranges::any_of(due_, is_its_kill)) return;  // a second would hit nothing
  for (std::size_t index = 0; index < kill_armed_.size(); ++index) {
    const experiment::Kill& kill = experiment_.deploy.kills[index];
    if (!kill_armed_[index] || !verbs::waits_for(kill, text)) continue;
    kill_armed_[index] = false;
    const KillTrigger trigger{index, id, Clock::now()};
    return options_.share ? triggers_.push_back(trigger) : plan_kill(trigger);
  }
}

void LocalCluster::plan_kill(const KillTrigger& trigger) {
  const experiment::Kill& kill = experiment_.deploy.kills.at(trigger.kill);
  due_.push_back(
      {trigger.at + std::chrono::milliseconds(kill.after_ms), trigger.process, Act::kKill, kill.restart_after_ms});
  due_.back().is_final = !kill.restart_after_ms;
}

void LocalCluster::carry_out(const Due& due) {
  Process& process = processes_[due.process];
  const bool runs = process.child && process.child->running();
  const auto now = std::max(Clock::now(), begin_);
  const auto record = [&](const char* kind) { injected_.push_back({kind, due.process, due.at, now}); };
  if (due.act == Act::kJoin) {
    process.has_returned = true;
    last_return_ = now;
    return record("join");
  }
  if (due.act == Act::kRestart) {
    if (runs && !process.expected_down) return;
    if (runs && process.failing_since) {
      record("crash");
      process.crashed_at = now;
    }
    record("restart");
    process.has_returned = true;
    final_kills_.erase(due.process);
    process.failing_since.reset();
    retire(due.process);  // a disk that nobody wrote to has ended nothing
    return spawn(due.process);
  }
  if (!runs) return;
  if (due.act != Act::kExpectDown) record(due.act == Act::kStop ? "pause" : due.act == Act::kKill ? "crash" : "resume");
  process.is_paused = due.act == Act::kStop;
  if (due.act == Act::kStop) return process.child->send_signal(SIGSTOP);
  if (due.act == Act::kContinue) {
    last_return_ = Clock::now();
    return process.child->send_signal(SIGCONT);
  }
  process.expected_down = true;
  if (due.act == Act::kExpectDown) {
    process.failing_since = due.at;
    return;
  }
  process.child->send_signal(SIGKILL);
  process.crashed_at = process.crashed_at.value_or(now);
  // Without durable state it is faulty either way, and the run may end before its restart.
  if (due.is_final || (due.restart_after_ms && !verbs::find_protocol(experiment_).has_durable))
    final_kills_[due.process] = static_cast<std::uint64_t>(seconds() * 1000) / experiment_.deploy.tick_ms;
  if (due.restart_after_ms)
    due_.push_back({Clock::now() + std::chrono::milliseconds(*due.restart_after_ms), due.process, Act::kRestart, {}});
}

// What it said on standard error, its last line without the program's name. Warnings are of what it outlived.
std::string LocalCluster::last_words(std::uint32_t id) const {
  std::ifstream in(folder_ / fmt::format("node-{}.err", id));
  std::string last;
  for (std::string line; std::getline(in, line);)
    if (!line.empty() && line.find(" warning node ") == std::string::npos) last = line;
  constexpr std::string_view kName = "parley: ";
  return last.starts_with(kName) ? last.substr(kName.size()) : last;
}

void LocalCluster::watch_exits() {
  for (std::uint32_t id = 0; id < processes_.size(); ++id) {
    Process& process = processes_[id];
    if (!failure_.empty()) return;  // one at a time
    if (!process.child || !process.child->running()) continue;
    const std::optional<int> status = process.child->poll_exit();
    if (!status) continue;
    if (process.failing_since) injected_.push_back({"disk crash", id, *process.failing_since, Clock::now()});
    if (process.failing_since && !process.crashed_at) process.crashed_at.emplace();  // in the write of its last step
    record_crash(id);
    if (process.expected_down) continue;
    failure_ = fmt::format("process {} ended by itself with status {}", id, *status);
    if (const std::string words = last_words(id); !words.empty()) failure_ += ": " + words;
  }
}

bool LocalCluster::any_runs() const {
  return std::any_of(processes_.begin(), processes_.end(),
                     [](const Process& process) { return process.child && process.child->running(); });
}

void LocalCluster::stop() {
  for (const Due& due : std::exchange(due_, {}))
    if (due.is_triggered_kill()) drop(due, "the run ended earlier");
  churn_.reset();
  std::fill(kill_armed_.begin(), kill_armed_.end(), false);
  std::ofstream(folder_ / kEndingFile).close();
  for (Process& process : processes_) {
    process.expected_down = true;
    process.failing_since.reset();
    if (!process.child) continue;
    process.child->send_signal(SIGTERM);
    process.child->send_signal(SIGCONT);  // it may be paused
  }
  const auto limit = Clock::now() + std::chrono::seconds(5);
  const auto any_running = [&] {
    return std::any_of(processes_.begin(), processes_.end(),
                       [](Process& process) { return process.child && !process.child->poll_exit(); });
  };
  while (any_running() && Clock::now() < limit) pump(std::chrono::milliseconds(10));
  for (std::uint32_t id = 0; id < processes_.size(); ++id) retire(id);
  for (const char* name : {kTickZeroFile, kEndingFile}) std::filesystem::remove(folder_ / name);
}

void LocalCluster::finish(FinishedRun& run) {
  run.armed_kills = armed_kills();  // stop() disarms them
  stop();
  run.faults = timed_faults();
  run.dropped_faults = dropped_;
}

double LocalCluster::seconds() const {
  return std::chrono::duration<double>(std::max(Clock::now(), begin_) - begin_).count();
}

bool LocalCluster::has_plans() const {
  const auto is_returning = [](const Process& one) { return one.has_returned && one.is_before(Stage::kStarted); };
  return !due_.empty() || (!options_.share && std::ranges::count(kill_armed_, true) > 0) ||
         std::ranges::any_of(processes_, is_returning);
}

bool LocalCluster::is_recovering() const {
  constexpr std::chrono::milliseconds kFirstExchanges{300};
  const auto is_starting = [](const Process& one) {
    return one.is_before(one.has_returned ? Stage::kConnected : Stage::kStarted);
  };
  return Clock::now() < last_return_ + kFirstExchanges || std::ranges::any_of(processes_, is_starting);
}

tcp::MergedTrace LocalCluster::merged() const {
  return merge_run(files().traces(experiment_), experiment_, seed_, final_kills_);
}

}  // namespace parley::deploy
