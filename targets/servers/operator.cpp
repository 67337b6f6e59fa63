#include "targets/servers/operator.hpp"

namespace parley::servers {
namespace {

constexpr Time kOperatorPatience = time_of(10);  // for a server to stop, and for a node to serve

}  // namespace

Operator::Operator(Parts parts) : run_(parts), members_(parts.description.scope.members) {
  for (Scope scope = run_.description.scope; scope.node < scope.nodes; ++scope.node) {
    nodes_.push_back({scope, run_.description.nodes[scope.node], is_member(scope.node) ? State::kUp : State::kDown});
    run_.callers.set_absent(scope.node, !is_member(scope.node));
  }
}

void Operator::write_files(std::uint32_t node) {
  for (const auto& [name, text] : nodes_[node].commands.files)
    run_.cluster.order(Order::kWriteFile, node, 0, {name, text});
  run_.cluster.order(Order::kSyncDisk, node);
}

void Operator::note_setup_done(std::uint32_t node) {
  const auto empties = [](const Fault& fault) {
    return fault.task.id == OperatorKind::kWipe || fault.task.id == OperatorKind::kJoin;
  };
  run_.cluster.order(Order::kSyncDisk, node);
  if (std::ranges::any_of(run_.plan.faults, empties)) run_.cluster.order(Order::kSaveDisk, node);
}

// Set-up may have moved or changed a file, so one is written again only if its text differs by now.
void Operator::rewrite_files(std::uint32_t node, const NodeDescription& before) {
  for (const auto& [name, text] : nodes_[node].commands.files)
    if (text != before.files.at(name)) run_.cluster.order(Order::kRewriteFile, node, 0, {name, text});
  run_.cluster.order(Order::kSyncDisk, node);
}

void Operator::empty_disk(std::uint32_t node) {
  run_.cluster.order(Order::kRestoreDisk, node);
  rewrite_files(node, run_.description.nodes[node]);
}

void Operator::install_upgrade(std::uint32_t node) {
  Node& upgraded = nodes_[node];
  upgraded.situation.variables = *run_.description.upgraded_variables;
  const NodeDescription before = std::exchange(upgraded.commands, run_.description.describe(upgraded.situation));
  if (upgraded.commands.files != before.files) rewrite_files(node, before);
  run_.programs.note_upgrade(node);
}

void Operator::start_servers(std::uint32_t node) {
  if (nodes_[node].state == State::kDown || run_.nemesis.is_down(node) || !run_.programs.running_servers(node).empty())
    return;
  for (const Words& command : nodes_[node].commands.start)
    run_.programs.start({Role::kServer, node, command}, run_.now);
}

void Operator::run_action(std::uint32_t node, const std::string& name) {
  if (nodes_[node].state != State::kDown)
    run_.programs.start({Role::kAction, node, nodes_[node].commands.actions.at(name)}, run_.now);
}

void Operator::note_crash(std::uint32_t node) {
  run_.workload.note_crash();
  run_.programs.note_crash(node);
}

void Operator::kill(std::uint32_t node) {
  run_.cluster.order(Order::kKill, node);
  note_crash(node);
}

void Operator::set_state(std::uint32_t node, State state) {
  const bool was_down = std::exchange(nodes_[node].state, state) == State::kDown;
  if (was_down) return start_servers(node);
  if (state == State::kDown) kill(node);
}

bool Operator::is_free_for(const Fault& fault) const {
  return fault.task.fails_calls || is_done();
}

// The members that never lost data stay a majority, and at least two. One that has joined again may not have caught up.
bool Operator::fits(OperatorKind::Id task, std::uint32_t node) const {
  if (task == OperatorKind::kJoin) return !is_member(node);
  const auto others = std::ranges::count_if(
      members_, [&](std::uint32_t other) { return other != node && !nodes_[other].was_ever_harmed; });
  return is_member(node) && others >= 2 && 2 * others > std::ssize(members_) - (task == OperatorKind::kLeave ? 1 : 0);
}

std::set<std::uint32_t> Operator::choose(const Fault& fault, const std::set<std::uint32_t>& wanted) const {
  if (fault.task.fails_calls || fault.task.id == OperatorKind::kUpgrade) return wanted;
  for (std::size_t step = 0; step < nodes_.size(); ++step)
    if (const auto node = static_cast<std::uint32_t>((*wanted.begin() + step) % nodes_.size());
        fits(fault.task.id, node))
      return {node};
  return {};
}

void Operator::begin(const Fault& fault, std::uint32_t node) {
  if (is_done()) step_began_ = run_.now;
  if (fault.task.fails_calls)
    nodes_[node].disk_mended = std::max(nodes_[node].disk_mended, run_.now + time_of(fault.seconds));
  if (fault.task.id == OperatorKind::kFullDisk) run_.cluster.order(Order::kFillDisk, node, 1);
  if (fault.task.id == OperatorKind::kSyncError) run_.cluster.order(Order::kFailSync, node, fault.file);
  if (fault.task.loses_data) harm(fault, node);
  if (fault.task.id == OperatorKind::kJoin) join(node);
  if (fault.task.id == OperatorKind::kLeave) leave(node);
  if (fault.task.id == OperatorKind::kUpgrade) upgrade(node);
}

// What a failed sync has lost shows only once the cache is gone, so the disk is mounted anew.
void Operator::end(const Fault& fault, std::uint32_t node) {
  if (fault.task.id == OperatorKind::kFullDisk) run_.cluster.order(Order::kFillDisk, node, -1);
  if (fault.task.id != OperatorKind::kSyncError) return;
  kill(node);
  run_.cluster.order(Order::kFailSync, node, 0);
  run_.cluster.order(Order::kDropCache, node);
  start_servers(node);
}

void Operator::harm(const Fault& fault, std::uint32_t node) {
  set_state(node, State::kDown);
  if (fault.task.id == OperatorKind::kWipe) {
    note_lost_data(node);
    empty_disk(node);
  } else {
    Words items{run_.description.damaged_files};
    for (const auto& [name, text] : nodes_[node].commands.files) items.push_back(name);
    run_.cluster.order(Order::kFlipBit, node, static_cast<std::int64_t>(run_.plan.seed + run_.nemesis.struck().size()),
                       items);
    run_.cluster.order(Order::kSyncDisk, node);
  }
  steps_.emplace_back([length = time_of(fault.seconds)](Time waited) { return waited >= length; });
  if (fault.task.id != OperatorKind::kWipe || !run_.description.has("join") || !run_.description.has("leave"))
    return then([this, node] { set_state(node, State::kUp); });
  leave(node);
  join(node);
}

// Some systems add a node before it starts and others after, so both are repeated side by side.
void Operator::join(std::uint32_t node) {
  then([this, node] {
    Node& joiner = nodes_[node];
    members_.push_back(node);
    joiner.situation.members = members_;
    joiner.situation.roles[kJoiner] = {node};
    joiner.commands = run_.description.describe(joiner.situation);
    joiner.is_harmed = false;
    empty_disk(node);
    set_state(node, State::kJoining);
  });
  then_repeat(node, &NodeDescription::join);
  then([this, node] { run_.callers.set_absent(node, false); });
  then_await_service(node);
  then([this, node] { set_state(node, State::kUp); });
}

void Operator::leave(std::uint32_t node) {
  then([this, node] {
    std::erase(members_, node);
    leaving_ = 1U << node;
    run_.callers.set_absent(node, true);
    if (nodes_[node].state != State::kDown) set_state(node, State::kStopping);
  });
  then_repeat(node, &NodeDescription::leave);
  then([this, node] {
    leaving_ = 0;
    set_state(node, State::kDown);
  });
}

// A spare only gets the new version.
void Operator::upgrade(std::uint32_t node) {
  if (!is_member(node)) return install_upgrade(node);
  then([this, node] {
    set_state(node, State::kStopping);
    for (const std::uint32_t server : run_.programs.running_servers(node))
      run_.cluster.order(Order::kTerminate, node, server);
  });
  steps_.emplace_back(
      [this, node](Time waited) { return run_.programs.running_servers(node).empty() || waited >= kOperatorPatience; });
  then([this, node] {
    set_state(node, State::kDown);
    install_upgrade(node);
    set_state(node, State::kUp);
  });
  then_await_service(node);
}

void Operator::then(std::function<void()> action) {
  steps_.emplace_back([action = std::move(action)](Time) { return action(), true; });
}

void Operator::then_repeat(std::uint32_t node, Words NodeDescription::*command) {
  steps_.emplace_back([this, node, command](Time) {
    if (command_) {
      const Program& attempt = run_.programs[*command_];
      if (attempt.end && attempt.end->empty()) return true;
      if (!attempt.end || run_.now < attempt.started + kRetryPause) return false;
      last_failure_ = attempt.account();
    }
    Scope situation = nodes_[node].situation;
    situation.members = members_;
    command_ = run_.programs.start({Role::kPrepare, node, run_.description.describe(situation).*command}, run_.now);
    return false;
  });
}

// A follower may never serve.
void Operator::then_await_service(std::uint32_t node) {
  steps_.emplace_back([this, node](Time waited) {
    return run_.callers.serving_since(step_began_).contains(node) ||
           std::min(waited, run_.now - disturbed_) >= kOperatorPatience;
  });
}

void Operator::act() {
  if (run_.nemesis.has_lasting_fault()) disturbed_ = run_.now;
  const Time passed = run_.now - std::exchange(acted_, run_.now);
  for (std::uint32_t node = 0; node < nodes_.size(); ++node)
    if (!run_.nemesis.has_lasting_fault_at(node)) nodes_[node].calm_time += passed;
  while (!steps_.empty() && steps_.front()(run_.now - step_began_)) {
    steps_.pop_front();
    step_began_ = run_.now;
    command_.reset();
    last_failure_.clear();
  }
}

Health Operator::health() const {
  Health health{leaving_, run_.nemesis.impaired_at(run_.now)};
  if (leaving_ != 0) health.impaired.insert(leaving_);
  for (const std::uint32_t node : members_) {
    health.members |= 1U << node;
    if (nodes_[node].state != State::kUp || nodes_[node].is_harmed) health.impaired.insert(1U << node);
  }
  return health;
}

std::string Operator::stuck_command(Time patience) const {
  if (!command_ || run_.now < std::max(step_began_, disturbed_) + patience) return {};
  return last_failure_.empty() ? run_.programs[*command_].account() : last_failure_;
}

void Operator::note_disk_error(std::uint32_t node) {
  for (const std::uint32_t server : run_.programs.running_servers(node))
    run_.programs[server].may_exit_until = nodes_[node].calm_time + kOperatorPatience;
}

// To stop is safer than to go on with data that may be wrong.
std::optional<Time> Operator::excuse_exit(const Program& server) const {
  const Node& node = nodes_[server.node];
  if (node.is_harmed || (node.state == State::kStopping && !server.has_crashed())) return kNever;
  if (node.state != State::kJoining && node.calm_time >= server.may_exit_until) return std::nullopt;
  return std::max(run_.now + kRetryPause, node.disk_mended);
}

}  // namespace parley::servers
