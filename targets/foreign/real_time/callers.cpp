#include "targets/foreign/real_time/callers.hpp"

#include <fmt/format.h>

namespace parley::foreign {

Callers::Callers(const Instance& instance, Rng rng, Router& router, RealTimeRun& run)
    : instance_(instance),
      rng_(rng),
      choices_(rng_),
      router_(router),
      run_(run),
      least_timeout_(microseconds_of(least_timeout_milliseconds(instance.settings) / 1000)),
      log_(instance, run.monitor, run.record, run.tested),
      asked_at_(instance.settings.concurrency) {
  for (std::uint32_t index = 0; index < instance.settings.concurrency; ++index) idle_.push_back(index);
}

Request Callers::draw() {
  choices_.begin_step();
  return log_.draw(idle_.front(), is_final_, choices_);
}

// The newest keys come first, because they are about to be overwritten.
Request Callers::as_reread(Request request) {
  const auto& unread = run_.monitor.unread;
  const auto above = unread.lower_bound(last_reread_);
  last_reread_ = std::prev(above == unread.begin() ? unread.end() : above)->first;
  log_.aim_at(last_reread_, request);
  return request;
}

void Callers::send(const Request& request) {
  const Roster& roster = instance_.roster;
  const ProcessId self{roster.nodes + idle_.front()};
  asked_at_[idle_.front()] = last_activity_ = router_.now();
  std::string body = log_.invoke(idle_.front(), request, router_.now());
  idle_.pop_front();
  unanswered_[request.id] = {router_.now(), is_final_};
  ++run_.requests;
  asked_ += is_final_ ? 0 : 1;
  router_.send(self, {request.node}, {std::move(body), roster.name_of(self), roster.name_of({request.node})});
}

void Callers::ask() {
  if (run_.monitor.unread.empty()) last_reread_ = 0;
  if (!run_.monitor.unread.empty() && rng_.below(2) == 0) return reread();
  send(draw());
  log_.count_request();
}

void Callers::reread() {
  send(as_reread(draw()));
}

void Callers::probe(std::uint32_t rank) {
  const WorkloadMonitor& monitor = run_.monitor;
  Client& client = log_[idle_.front()];
  if (client.node != rank) client.positions.reset();
  Request request = draw();
  request.node = instance_.correct_node(rank);
  client.node = rank;
  if (instance_.has_keys() && !monitor.unfulfilled().contains(property::kAvailability)) {
    for (const Function function : {Function::read, Function::cas, Function::write})
      if (instance_.workload == Workload::kLinKv && !monitor.answered.contains(function)) request.function = function;
    if (!monitor.unread.empty()) request = as_reread(request);
  }
  send(request);
}

void Callers::receive(ProcessId client, const Message& message) {
  const Reply reply = read_reply(instance_.workload, message.body);
  const std::uint32_t index = client.value - instance_.roster.nodes;
  if (log_.complete(index, reply, message.body, router_.now())) idle_.push_back(index);
  const auto answered = unanswered_.extract(log_.request_of(index, reply));
  if (answered.empty()) return;
  last_activity_ = router_.now();
  // Clients that outpace a slow node would bury it in requests, so their timeout follows its replies.
  const Microseconds latency = router_.now() - answered.mapped().asked;
  slowest_ = std::max(latency, slowest_ - slowest_ / 16);
  if (answered.mapped().is_final) return;
  backlog_end_ = router_.now();
  ++answered_;
  if (reply.is_served() && latency <= least_timeout_) ++served_;
}

void Callers::time_out() {
  for (std::uint32_t client = 0; client < asked_at_.size(); ++client)
    if (asked_at_[client] + timeout() <= router_.now() && std::exchange(log_[client].awaited, 0) != 0)
      idle_.push_back(client);
}

void Callers::give_up() {
  unanswered_.clear();
  for (std::uint32_t client = 0; client < asked_at_.size(); ++client)
    if (std::exchange(log_[client].awaited, 0) != 0) idle_.push_back(client);
}

void Callers::end_faults() {
  is_final_ = true;
  log_.use_fresh_keys();
}

bool Callers::expects_reply() const {
  return !unanswered_.empty() && router_.now() < last_activity_ + std::max(kReplyPatience, timeout());
}

bool Callers::lacks_replies() const {
  return static_cast<double>(answered_) < instance_.settings.availability * static_cast<double>(asked_);
}

std::string Callers::shortfall() const {
  const double demanded = instance_.settings.availability;
  if (asked_ == 0 || static_cast<double>(served_) / static_cast<double>(asked_) >= demanded) return {};
  return fmt::format("{} of {} requests succeeded within {} s; --availability demands a share of {}", served_, asked_,
                     least_timeout_ / microseconds_of(1), demanded);
}

}  // namespace parley::foreign
