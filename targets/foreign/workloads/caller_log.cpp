#include "targets/foreign/workloads/caller_log.hpp"

namespace parley::foreign {

CallerLog::CallerLog(const Instance& instance, WorkloadMonitor& monitor, RunRecord& record, PropertySet& tested)
    : instance_(instance), monitor_(monitor), record_(record), tested_(tested) {
  record.has_registers = instance.workload == Workload::kLinKv;
  for (std::uint32_t index = 0; index < instance.settings.concurrency; ++index) clients_.push_back({index});
}

Request CallerLog::draw(std::uint32_t client, bool is_final, Choices& choices) {
  return clients_[client].next(instance_, key_clock_ / requests_per_key(instance_), is_final, choices);
}

void CallerLog::aim_at(std::int64_t key, Request& request) const {
  const bool has_logs = instance_.workload == Workload::kKafka;
  make_reread(instance_, key, has_logs ? monitor_.logs[key].reread[request.node] : 0, request);
}

void CallerLog::use_fresh_keys() {
  key_clock_ += requests_per_key(instance_) * instance_.settings.key_count;
}

std::string CallerLog::invoke(std::uint32_t client, const Request& request, Microseconds now) {
  record_.ask(now, client, request);
  monitor_.invoke({instance_.roster.nodes + client}, request);
  return body_of(instance_.workload, monitor_.numbering, request);
}

std::int64_t CallerLog::request_of(std::uint32_t client, const Reply& reply) const {
  return monitor_.numbering.id(client, reply.in_reply_to.value_or(0));
}

bool CallerLog::complete(std::uint32_t client, const Reply& reply, std::string_view body, Microseconds now) {
  const ProcessId self{instance_.roster.nodes + client};
  if (!tests_all(monitor_, tested_)) tested_ = tested_ | monitor_.tested_by_reply(self, reply);
  monitor_.complete(self, reply, body);
  record_.answer(now, request_of(client, reply), reply);
  return clients_[client].accept(reply);
}

bool tests_all(const WorkloadMonitor& monitor, PropertySet tested) {
  const PropertySet settled = tested | monitor.unpromised() | PropertySet::of(property::kProgress);
  return settled.bits + 1 == PropertySet::of(WorkloadMonitor::kProperties.size()).bits;
}

}  // namespace parley::foreign
