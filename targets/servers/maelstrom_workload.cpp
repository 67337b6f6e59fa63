// The clients and the monitor of `attack --bin`, for servers.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/error.hpp"
#include "targets/foreign/figures/history_edn.hpp"
#include "targets/foreign/workloads/caller_log.hpp"
#include "targets/foreign/workloads/registers.hpp"
#include "targets/servers/workload.hpp"

namespace parley::servers {
namespace {

namespace property = foreign::property;

constexpr double kReadsOfSilentNode = 0.8;

foreign::Instance instance_for(const TestSettings& given) {
  foreign::Settings settings;
  settings.workload = given.workload;
  settings.concurrency = given.clients();
  settings.ids_per_client = true;
  settings.client_version = foreign::kClientVersion;
  settings.key_count = given.workload == "lin-kv" ? 2 : 4;
  settings.consistency_models = given.consistency_models;
  return foreign::instance_of(settings, given.nodes);
}

bool is_update(const foreign::Request& request) {
  using enum foreign::Function;
  if (request.function != txn) return std::ranges::count(std::array{write, cas, send, generate}, request.function) > 0;
  const auto has_step = [&](const char* name) { return request.argument->find(name) != std::string::npos; };
  return has_step(R"("append")") || has_step(R"("w")");
}

class MaelstromWorkload : public Workload {
 public:
  MaelstromWorkload(const TestSettings& settings, const Plan& plan)
      : instance_(instance_for(settings)),
        monitor_(foreign::WorkloadMonitor::of(instance_)),
        rng_(Rng::stream(plan.seed, 1)),
        extra_reads_(plan.extra_reads),
        recovery_(time_of(settings.recovery_time)) {}

  std::string ask(std::uint32_t client, Time now) override {
    const bool is_unanswered = log_[client].awaited != 0;
    Choices choices(rng_);
    foreign::Request request = log_.draw(client, faults_end_ <= now, choices);
    log_.count_request();
    request.node = log_[client].node = client % instance_.roster.nodes;
    const std::int64_t drawn_key = request.key;
    // A node that is silent may be cut off, and the latest write is the one that it most likely lacks.
    if (prefers_reads_ && record_.has_registers && has_updated() &&
        rng_.chance(is_unanswered ? kReadsOfSilentNode : extra_reads_))
      request.make_read_of(last_written_);
    if (prefers_reads_ && !monitor_.unread.empty()) {
      const std::int64_t key =
          std::next(monitor_.unread.begin(), static_cast<long>(rng_.below(monitor_.unread.size())))->first;
      log_.aim_at(key, request);
    }
    if (prefers_updates_ && record_.has_registers) {
      request.make_read_of(drawn_key);
      request.function = foreign::Function::write;
    }
    has_asked_for_update_ = is_update(request);
    set_clock(now);
    std::string body = log_.invoke(client, request, static_cast<foreign::Microseconds>(now / 1000));
    invocations_[monitor_.time] = id_of(client, request);
    return body;
  }

  bool receive(std::uint32_t client, std::string_view body, Time now) override {
    const foreign::Reply reply = read_reply(instance_.workload, body);
    if (now < faults_end_ + recovery_ / 2) monitor_.recovery.fruitless_polls = 0;  // a replica may still lag
    const foreign::Request& request = monitor_.open.at(log_.request_of(client, reply)).request;
    if (reply.type == "\"write_ok\"") last_written_ = request.key;
    has_updated_after_faults_ |= request.is_final && reply.code.empty() && is_update(request);
    set_clock(now);
    const CallId call = id_of(client, request);
    log_.complete(client, reply, body, static_cast<foreign::Microseconds>(now / 1000));
    if (!rejected_ && !monitor_.reason.empty()) rejected_ = call;
    if (monitor_.broken().contains(property::kWellFormed))
      throw EnvironmentError("the client is at fault: " + monitor_.reason);
    return reply.is_served();
  }

  bool has_asked_for_update() const override { return has_asked_for_update_; }
  void prefer_updates(bool prefers) override { prefers_updates_ = prefers; }
  bool has_updated() const override { return monitor_.seen.contains(property::kProgress); }

  void note_crash() override { log_.use_fresh_keys(); }

  void end_faults(Time now) override {
    faults_end_ = now;
    monitor_.note_fault_end();
  }

  bool has_final_replies() const override { return monitor_.unread.empty(); }
  void end_final_reads() override { prefers_reads_ = false; }
  bool has_updated_after_faults() const override { return has_updated_after_faults_; }

  std::vector<PropertyVerdict> verdicts(bool has_ended) override {
    monitor_.check_registers();
    if (has_ended || 2 * monitor_.transactions.unchecked > monitor_.transactions.all.size())
      monitor_.check_transactions();
    std::vector<PropertyVerdict> all;
    for (std::size_t index = property::kEcho; index < foreign::WorkloadMonitor::kProperties.size(); ++index)
      if (!monitor_.unpromised().contains(index) && index != property::kAvailability && index != property::kProgress)
        all.push_back(verdict_on(index, has_ended));
    return all;
  }

  std::string history() const override { return history_edn(record_, instance_); }

  std::set<CallId> evidence() const override {
    std::set<CallId> calls;
    if (monitor_.broken().contains(property::kLinearizability)) {
      for (auto key = monitor_.registers.begin(); key != monitor_.registers.end() && calls.empty(); ++key)
        for (const history::KvOperation& one : foreign::violating_operations(key->second))
          calls.insert(invocations_.at(one.invoked));
    } else if (monitor_.broken().contains(property::kIsolation)) {
      const foreign::TransactionLog& log = monitor_.transactions;
      for (const txn::Anomaly& anomaly : log.check(log.history()).anomalies)
        for (const txn::Id place : anomaly.transactions)
          if (place < log.all.size()) calls.insert(invocations_.at(log.all[place].invoked));
    } else if (rejected_) {
      calls = with_same_result(*rejected_);
    } else if (has_lost_message()) {
      const foreign::Log& log = monitor_.logs.at(monitor_.unread.begin()->first);
      for (const foreign::RecordedCall& one : record_.calls)
        if (one.request.id == log.entries.at(log.owed).message) calls.insert(id_of(one.client, one.request));
    }
    return calls;
  }

 private:
  CallId id_of(std::uint32_t client, const foreign::Request& request) const {
    return {client, monitor_.numbering.msg_id(request.id)};
  }

  // An id or an offset may have been given twice.
  std::set<CallId> with_same_result(CallId call) const {
    std::set<CallId> calls{call};
    const auto own =
        std::ranges::find(record_.calls, call, [this](const auto& one) { return id_of(one.client, one.request); });
    if (own == record_.calls.end() || !is_update(own->request)) return calls;
    const auto answer = [](const foreign::RecordedCall& one) {
      return std::tie(one.request.function, one.request.key, one.completion, one.result);
    };
    const auto first = std::ranges::find_if(
        record_.calls, [&](const auto& one) { return &one != &*own && answer(one) == answer(*own); });
    if (first != record_.calls.end()) calls.insert(id_of(first->client, first->request));
    return calls;
  }

  bool has_lost_message() const {
    return instance_.workload == foreign::Workload::kKafka && !has_final_replies() &&
           monitor_.recovery.fruitless_polls > 0;
  }

  // The monitor counts events. Counting on from the run's microsecond lets a reader find its operations in the logs.
  void set_clock(Time now) {
    const auto before = static_cast<std::uint64_t>(std::max<Time>(now / 1000 - 1, 0));
    if (record_.has_registers) monitor_.time = std::max(monitor_.time, before);
  }

  PropertyVerdict verdict_on(std::size_t index, bool has_ended) const {
    const PropertyInfo& info = foreign::WorkloadMonitor::kProperties[index];
    const std::string name(info.name);
    const bool is_lost = index == property::kDelivery && has_ended && has_lost_message();
    if (is_lost || monitor_.broken().contains(index))
      return {name, Verdict::kViolated, 0, fmt::format("{}", fmt::join(monitor_.explain(index), "\n"))};
    if (monitor_.seen.contains(property::kUndecided))
      return {name, Verdict::kUnknown, 0, "the search reached its limit; lower --concurrency"};
    if (!tested_.contains(index))
      return experiment::unknown_verdict(name, experiment::VerdictReason::kNeverTested,
                                         "never tested: no reply bore on it");
    if (has_final_replies()) return {name, Verdict::kHolds};
    return {name, Verdict::kUnknown, 0,
            fmt::format("no final read of key {} succeeded", monitor_.unread.begin()->first)};
  }

  foreign::Instance instance_;
  foreign::WorkloadMonitor monitor_;
  foreign::RunRecord record_;
  Rng rng_;
  double extra_reads_;
  Time recovery_;
  PropertySet tested_ = {};
  foreign::CallerLog log_{instance_, monitor_, record_, tested_};
  std::map<std::uint64_t, CallId> invocations_;  // by the monitor's time
  std::optional<CallId> rejected_;               // the first whose reply was wrong by itself
  std::int64_t last_written_ = 0;                // a key
  Time faults_end_ = kNever;
  bool prefers_reads_ = true;
  bool prefers_updates_ = false;
  bool has_asked_for_update_ = false;
  bool has_updated_after_faults_ = false;
};

}  // namespace

std::unique_ptr<Workload> make_maelstrom_workload(const TestSettings& settings, const Plan& plan) {
  return std::make_unique<MaelstromWorkload>(settings, plan);
}

}  // namespace parley::servers
