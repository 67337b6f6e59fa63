// The set and lock workloads. Their verdicts are those of `parley check` on the history.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/history/objects/objects.hpp"
#include "net/foreign/json_scan.hpp"
#include "targets/foreign/workloads/client.hpp"
#include "targets/servers/workload.hpp"

namespace parley::servers {
namespace {

class ObjectWorkload : public Workload {
 public:
  bool receive(std::uint32_t client, std::string_view body, Time now) override {
    const std::int64_t id = foreign::integer_of(foreign::member_of(body, "in_reply_to")).value_or(0);
    Call call = calls_.at(static_cast<std::size_t>(id - 1));
    const std::optional<std::int64_t> error = error_in_reply(body, call.function);
    const bool is_served = complete(client, call, error, body, now);
    record(call, completion_of(error), now);
    if (!error && (call.function == "add" || call.function == "acquire"))
      last_update_ = std::max(last_update_, call.asked);
    return is_served;
  }

  bool has_asked_for_update() const override { return calls_.back().function != "read"; }
  bool has_updated() const override { return last_update_ >= 0; }
  bool has_updated_after_faults() const override { return last_update_ >= faults_end_; }
  void end_faults(Time now) override { faults_end_ = now; }
  std::string history() const override { return history_; }
  std::set<CallId> evidence() const override { return evidence_; }

 protected:
  struct Call {
    std::string function;
    std::size_t process = 0;
    std::uint32_t node = 0;
    Time asked = 0;
    std::string value = "nil";
  };

  // Returns whether the node has served it.
  virtual bool complete(std::uint32_t client, Call& call, std::optional<std::int64_t> error, std::string_view body,
                        Time now) = 0;

  std::size_t next_id() const { return calls_.size() + 1; }

  std::string invoke(std::uint32_t client, const Call& call, const std::string& members) {
    record(calls_.emplace_back(call), "invoke", call.asked);
    invocations_[lines_] = {client, std::ssize(calls_)};
    return fmt::format(R"({{"type":"{}","msg_id":{}{}}})", call.function, calls_.size(), members);
  }

  std::vector<PropertyVerdict> check_history(bool is_of_lock) {
    std::vector<PropertyVerdict> all;
    const auto parsed = objects::parse_objects(history_, "the history");
    for (const objects::Result& found : objects::check_object(parsed.value_or(objects::HistoryFile{is_of_lock, {}}))) {
      for (const std::size_t line : found.lines) evidence_.insert(invocations_.at(line));
      if (found.is_untested && found.verdict == Verdict::kUnknown) {
        all.push_back(experiment::unknown_verdict(found.property, experiment::VerdictReason::kNeverTested, found.note));
      } else {
        all.push_back({found.property, found.verdict, 0, found.verdict == Verdict::kHolds ? "" : found.note});
      }
    }
    return all;
  }

  Time faults_end_ = kNever;

 private:
  void record(const Call& call, std::string_view type, Time now) {
    ++lines_;
    history_ += fmt::format("{{:time {}, :type :{}, :process {}, :f :{}, :value {}, :node \"n{}\"}}\n", now, type,
                            call.process, call.function, call.value, call.node);
  }

  std::vector<Call> calls_;
  std::string history_;
  std::size_t lines_ = 0;
  std::map<std::size_t, CallId> invocations_;  // by line
  std::set<CallId> evidence_;
  Time last_update_ = -1;  // when it was asked
};

// After the faults, each node is read until it returns every acknowledged element.
class SetWorkload : public ObjectWorkload {
 public:
  explicit SetWorkload(const TestSettings& settings)
      : recovery_(time_of(settings.recovery_time)), next_reads_(settings.nodes) {}

  std::string ask(std::uint32_t client, Time now) override {
    constexpr Time kReadsPerRecovery = 10;
    const auto node = static_cast<std::uint32_t>(client % next_reads_.size());
    if (now < faults_end_ || has_ended_reads_)
      return invoke(client, {"add", next_id(), node, now, std::to_string(next_id())},
                    fmt::format(",\"element\":{}", next_id()));
    if (now < next_reads_[node]) return {};
    next_reads_[node] = now + recovery_ / kReadsPerRecovery;
    return invoke(client, {"read", next_id(), node, now}, "");
  }

  bool has_final_replies() const override { return std::ranges::min(next_reads_) == kNever; }
  void leave_out(std::uint32_t node) override { next_reads_[node] = kNever; }
  void end_final_reads() override { has_ended_reads_ = true; }

  std::vector<PropertyVerdict> verdicts(bool has_ended) override {
    if (!has_ended) return {};
    std::vector<PropertyVerdict> all = check_history(false);
    if (all.back().verdict == Verdict::kViolated && last_read_ < faults_end_ + recovery_ / 2)
      all.back() = {all.back().property, Verdict::kUnknown, 0,
                    "a read lacked elements, but no later one showed that they are lost"};
    // The history's last read speaks only for its own node.
    for (const std::uint32_t node : read_nodes_)
      if (all.back().verdict == Verdict::kHolds && next_reads_[node] != kNever)
        all.back() = {all.back().property, Verdict::kUnknown, 0,
                      fmt::format("every read at n{} lacked acknowledged elements", node)};
    return all;
  }

 private:
  bool complete(std::uint32_t /*client*/, Call& call, std::optional<std::int64_t> error, std::string_view body,
                Time /*now*/) override {
    if (error) return false;
    if (call.function == "add") return acknowledged_.insert(static_cast<std::int64_t>(call.process)), true;
    std::set<std::int64_t> elements;
    const std::string_view list = foreign::member_of(body, "value");
    const auto take = [&](std::string_view element) {
      if (!foreign::integer_of(element)) refuse_reply(body, "integers as elements");
      elements.insert(*foreign::integer_of(element));
    };
    if (list != "null" && !foreign::for_each_element(list, take)) refuse_reply(body, "a list as its value");
    call.value = fmt::format("[{}]", fmt::join(elements, " "));
    read_nodes_.insert(call.node);
    last_read_ = std::max(last_read_, call.asked);
    if (std::ranges::includes(elements, acknowledged_)) next_reads_[call.node] = kNever;
    return true;
  }

  Time recovery_;
  std::vector<Time> next_reads_;  // by node
  std::set<std::int64_t> acknowledged_;
  std::set<std::uint32_t> read_nodes_;
  Time last_read_ = 0;
  bool has_ended_reads_ = false;
};

// Each attempt has a new owner. It releases whatever it may have got.
class LockWorkload : public ObjectWorkload {
 public:
  LockWorkload(const TestSettings& settings, std::uint64_t seed)
      : nodes_(settings.nodes), rng_(Rng::stream(seed, 1)), releases_(settings.clients()) {}

  std::string ask(std::uint32_t client, Time now) override {
    auto& due = releases_[client];
    if (!due.empty() && due.begin()->first > now) return {};
    const Call call = due.empty() ? Call{"acquire", next_id(), client % nodes_, now}
                                  : Call{"release", due.extract(due.begin()).mapped(), client % nodes_, now};
    return invoke(client, call, fmt::format(",\"owner\":{}", call.process));
  }

  bool has_final_replies() const override { return last_grant_ > faults_end_; }
  // Owners may wait in a queue, so it does not matter when this one asked.
  bool has_updated_after_faults() const override { return has_final_replies(); }

  std::vector<PropertyVerdict> verdicts(bool has_ended) override {
    return std::exchange(is_unchecked_, false) || has_ended ? check_history(true) : std::vector<PropertyVerdict>();
  }

 private:
  bool complete(std::uint32_t client, Call& call, std::optional<std::int64_t> error, std::string_view /*body*/,
                Time now) override {
    constexpr std::int64_t kHeld = 22;
    constexpr double kLongestHold = 6;  // longer than short leases
    if (call.function == "release") {
      if (error && error != kHeld) releases_[client].emplace(now, call.process);
    } else if (!error) {
      releases_[client].emplace(now + time_of(kLongestHold * rng_.unit()), call.process);
      last_grant_ = now;
      is_unchecked_ = true;
    } else if (!foreign::is_definite_error(*error)) {
      releases_[client].emplace(now, call.process);
    }
    return !error || error == kHeld;
  }

  std::uint32_t nodes_;
  Rng rng_;
  std::vector<std::multimap<Time, std::size_t>> releases_;  // by client: when, and the owner
  Time last_grant_ = 0;
  bool is_unchecked_ = false;
};

}  // namespace

std::unique_ptr<Workload> make_object_workload(const TestSettings& settings, const Plan& plan) {
  if (settings.workload == "set") return std::make_unique<SetWorkload>(settings);
  return std::make_unique<LockWorkload>(settings, plan.seed);
}

}  // namespace parley::servers
