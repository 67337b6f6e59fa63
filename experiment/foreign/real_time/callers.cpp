#include "experiment/foreign/real_time/callers.hpp"

#include <fmt/format.h>

namespace parley::foreign {

Callers::Callers(const Instance& instance, Rng rng, Router& router, RealTimeRun& run)
    : instance_(instance),
      rng_(rng),
      choices_(rng_),
      router_(router),
      run_(run),
      least_timeout_(microseconds_of(least_timeout_milliseconds(instance.settings) / 1000)) {
  for (std::uint32_t index = 0; index < instance.settings.concurrency; ++index) {
    callers_.push_back({{index}});
    idle_.push_back(index);
  }
}

Request Callers::draw() {
  choices_.begin_step();
  return callers_[idle_.front()].client.next(instance_, key_clock_ / requests_per_key(instance_), is_final_, choices_);
}

// The newest keys come first, because they are about to be overwritten.
Request Callers::as_reread(Request request) {
  const auto& unread = run_.monitor.unread;
  const auto above = unread.lower_bound(last_reread_);
  last_reread_ = std::prev(above == unread.begin() ? unread.end() : above)->first;
  const bool has_logs = instance_.workload == Workload::kKafka;
  make_reread(instance_, last_reread_, has_logs ? run_.monitor.logs[last_reread_].reread[request.node] : 0, request);
  return request;
}

void Callers::send(const Request& request) {
  const Roster& roster = instance_.roster;
  const ProcessId self{roster.nodes + idle_.front()};
  callers_[idle_.front()].asked = last_activity_ = router_.now();
  run_.record.ask(router_.now(), idle_.front(), request);
  idle_.pop_front();
  unanswered_[request.id] = {router_.now(), is_final_};
  ++run_.requests;
  asked_ += is_final_ ? 0 : 1;
  run_.monitor.invoke(self, request);
  router_.send(self, {request.node},
               {body_of(instance_.workload, run_.monitor.numbering, request), roster.name_of(self),
                roster.name_of({request.node})});
}

void Callers::ask() {
  if (run_.monitor.unread.empty()) last_reread_ = 0;
  if (!run_.monitor.unread.empty() && rng_.below(2) == 0) return reread();
  send(draw());
  ++key_clock_;
}

void Callers::reread() {
  send(as_reread(draw()));
}

void Callers::probe(std::uint32_t node) {
  const WorkloadMonitor& monitor = run_.monitor;
  Client& client = callers_[idle_.front()].client;
  if (instance_.first_correct + client.node != node) client.positions.reset();
  Request request = draw();
  request.node = node;
  client.node = node - instance_.first_correct;
  if (instance_.has_keys() && !monitor.unfulfilled().contains(property::kAvailability)) {
    for (const Function function : {Function::read, Function::cas, Function::write})
      if (instance_.workload == Workload::kLinKv && !monitor.answered.contains(function)) request.function = function;
    if (!monitor.unread.empty()) request = as_reread(request);
  }
  send(request);
}

void Callers::receive(ProcessId client, const Message& message) {
  const Reply reply = read_reply(instance_.workload, message.body);
  if (!run_.is_tested()) run_.tested = run_.tested | run_.monitor.tested_by_reply(client, reply);
  run_.monitor.complete(client, reply, message.body);
  const std::uint32_t index = client.value - instance_.roster.nodes;
  if (callers_[index].client.accept(reply)) idle_.push_back(index);
  const std::int64_t id = run_.monitor.numbering.id(index, reply.in_reply_to.value_or(0));
  run_.record.answer(router_.now(), id, reply);
  const auto answered = unanswered_.extract(id);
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
  for (Caller& caller : callers_)
    if (caller.asked + timeout() <= router_.now() && std::exchange(caller.client.awaited, 0) != 0)
      idle_.push_back(caller.client.index);
}

void Callers::give_up() {
  unanswered_.clear();
  for (Caller& caller : callers_)
    if (std::exchange(caller.client.awaited, 0) != 0) idle_.push_back(caller.client.index);
}

void Callers::end_faults() {
  is_final_ = true;
  key_clock_ += requests_per_key(instance_) * instance_.settings.key_count;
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
