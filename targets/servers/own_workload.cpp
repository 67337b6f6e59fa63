// A workload whose operations and checks are in the user's Python file.
#include <fmt/format.h>

#include "checker/history/linearizability.hpp"
#include "net/foreign/json_scan.hpp"
#include "targets/servers/workload.hpp"
#include "targets/servers/workload_process.hpp"

namespace parley::servers {
namespace {

// The file's Model. Python numbers its states, and says whether an operation's recorded result fits.
class PythonModel {
 public:
  using State = std::int64_t;
  using Call = std::size_t;  // the operation's number
  using Result = bool;

  explicit PythonModel(WorkloadProcess& python) : python_(python) {}

  static State initial() { return 0; }
  static std::uint64_t part(Call /*call*/) { return 0; }
  static std::uint64_t hash(State state) { return static_cast<std::uint64_t>(state); }
  bool apply(State& state, Call call) const {
    const auto [step, is_new] = steps_.try_emplace({state, call});
    if (is_new) step->second = python_.call({"step", state, call}).get<State>();
    return (state = step->second) >= 0;
  }

 private:
  WorkloadProcess& python_;
  mutable std::map<std::pair<State, Call>, State> steps_;
};

class OwnWorkload : public Workload {
 public:
  OwnWorkload(const Description& description, const Plan& plan, const std::atomic<bool>& stop)
      : python_(description.workload_file, stop),
        nodes_(description.settings.nodes),
        has_model_(python_.call({"load", plan.seed, description.settings.max_outage.has_value()}).get<bool>()) {}

  std::string ask(std::uint32_t client, Time now) override {
    const nlohmann::json made = python_.call({"ask", client, client % nodes_, seconds_of(now), reads_finally_});
    last_turns_[client % nodes_] = now;
    if (made.is_null()) return {};
    const Call& call = calls_.emplace_back(
        Call{made["name"], made["arguments"], made["part"], made["reads"], made["is_final"], client, now});
    record(calls_.size(), "invoke", call.arguments, now);
    return fmt::format(R"({{"type":"{}","msg_id":{},"arguments":{}}})", call.name, calls_.size(), call.arguments);
  }

  bool receive(std::uint32_t /*client*/, std::string_view body, Time now) override {
    const auto number = static_cast<std::size_t>(*foreign::integer_of(foreign::member_of(body, "in_reply_to")));
    Call& call = calls_.at(number - 1);
    const std::optional<std::int64_t> error = error_in_reply(body, call.name);
    if (error == kNotSupported) refuse_reply(body, "it to support each operation of the workload");
    call.outcome = completion_of(error);
    call.answered = now;
    call.result = foreign::member_of(body, error ? "text" : "value");
    if (call.result.empty()) call.result = "null";
    note_owed(python_.call({"receive", number, call.outcome, call.result, seconds_of(now)}));
    record(number, call.outcome, call.result, now);
    if (!error && !call.reads) last_update_ = std::max(last_update_, call.asked);
    return !error;
  }

  bool has_asked_for_update() const override { return !calls_.back().reads; }
  bool has_updated() const override { return last_update_ >= 0; }
  bool has_updated_after_faults() const override { return last_update_ >= faults_end_; }
  bool has_final_replies() const override { return final_calls_ == 0 && !awaits_checks_; }
  void end_final_reads() override { reads_finally_ = false; }
  std::string history() const override { return history_; }
  std::set<CallId> evidence() const override { return evidence_; }
  double finish() override { return python_.end(); }

  // Callers get no turn while too many requests are open. A final operation may be one that can never succeed.
  bool has_kept_asking(std::optional<std::uint32_t> node, Time time) const override {
    if ((node ? last_turns_[*node] : std::ranges::max(last_turns_)) < time) return true;
    return std::ranges::any_of(calls_, [&](const Call& call) {
      return call.asked >= faults_end_ && call.answered >= time && !call.is_final &&
             (node ? call.client % nodes_ == *node : !call.reads);
    });
  }

  void end_faults(Time now) override {
    faults_end_ = now;
    reads_finally_ = true;
    note_owed(python_.call({"end_faults", nodes_, seconds_of(deadline_)}));
  }

  void set_deadline(Time deadline) override { deadline_ = deadline; }

  bool awaits_last_round() override {
    if (!awaits_checks_ || final_calls_ > 0) return false;
    const nlohmann::json checks = python_.call({"check"});
    return std::ranges::none_of(checks, [](const nlohmann::json& one) { return one["verdict"] == "violated"; });
  }

  void leave_out(std::uint32_t node) override { python_.call({"leave_out", node}); }

  void note_faults(const std::vector<StruckFault>& faults, std::optional<std::size_t> unfinished, Time now) override {
    if (unfinished_ && unfinished_ != unfinished) python_.call({"finish_fault", seconds_of(now)});
    unfinished_ = unfinished;
    for (; faults_told_ < faults.size(); ++faults_told_)
      if (const StruckFault& one = faults[faults_told_]; !one.nodes.empty())
        python_.call({"note_fault", one.kind, one.nodes, one.others, seconds_of(one.from),
                      faults_told_ == unfinished ? nlohmann::json() : nlohmann::json(seconds_of(one.until))});
  }

  std::vector<PropertyVerdict> verdicts(bool has_ended) override {
    std::vector<PropertyVerdict> all;
    if (!has_ended) return all;
    for (const nlohmann::json& found : python_.call({"check"})) {
      const std::string text = foreign::excerpt(found["text"].get<std::string>(), 1000);
      if (found["verdict"] == "holds") all.push_back({found["name"], Verdict::kHolds});
      if (found["verdict"] == "violated") all.push_back(violation(found["name"], text, found["operations"]));
      if (found["verdict"] == "unknown") all.push_back({found["name"], Verdict::kUnknown, 0, text});
      if (found["verdict"] == "untested")
        all.push_back(experiment::unknown_verdict(found["name"], experiment::VerdictReason::kNeverTested,
                                                  "never tested: " + text));
    }
    if (has_model_) {
      all.push_back(check_model());
      python_.call({"end_search"});
    }
    for (PropertyVerdict& found : all)
      if (found.verdict == Verdict::kHolds && final_calls_ > 0)
        found = {found.property, Verdict::kUnknown, 0,
                 fmt::format("{} final operation(s) never succeeded", final_calls_)};
    return all;
  }

 private:
  using History = history::HistoryOf<PythonModel>;
  struct Call {
    std::string name;
    std::string arguments;  // this and the result are JSON
    std::size_t part = 0;
    bool reads = false;
    bool is_final = false;
    std::uint32_t client = 0;
    Time asked = 0;
    Time answered = kNever;
    std::string outcome = "info";
    std::string result = {};
  };

  void note_owed(const nlohmann::json& owed) {
    final_calls_ = owed["finals"];
    awaits_checks_ = owed["checks"];
  }

  void record(std::size_t number, std::string_view type, const std::string& value, Time now) {
    const Call& call = calls_[number - 1];
    history_ += fmt::format("{{:time {}, :type :{}, :process {}, :f :{}, :value {}, :node \"n{}\"}}\n", now, type,
                            number, call.name, foreign::json_string(value), call.client % nodes_);
  }

  PropertyVerdict violation(const std::string& property, std::string note, const std::vector<std::size_t>& numbers) {
    for (const std::size_t number : numbers) {
      const Call& call = calls_.at(number - 1);
      evidence_.emplace(call.client, number);
      const bool is_open = call.outcome == "info";
      note += fmt::format("\n  [{}, {}] c{} {} {}: {}", call.asked / 1000,
                          is_open ? "..." : std::to_string(call.answered / 1000), call.client + 1, call.name,
                          foreign::excerpt(call.arguments),
                          is_open                ? "no definite reply"
                          : call.outcome == "ok" ? foreign::excerpt(call.result)
                                                 : "refused");
    }
    return {property, Verdict::kViolated, 0, note};
  }

  // What was refused, or only reads and has no result, constrains no order.
  std::map<std::size_t, History> histories_by_part() const {
    std::map<std::size_t, History> parts;
    for (std::size_t number = 1; number <= calls_.size(); ++number) {
      const Call& call = calls_[number - 1];
      if (call.outcome == "ok" || (call.outcome == "info" && !call.reads))
        parts[call.part].push_back(
            {call.client, number, true, static_cast<std::uint64_t>(call.asked),
             call.outcome == "ok" ? static_cast<std::uint64_t>(call.answered) : history::kNever});
    }
    return parts;
  }

  // The end of the longest order that the model allows, and the operation that had to come next.
  static std::vector<std::size_t> dead_end(History part, const std::vector<std::size_t>& order) {
    constexpr std::size_t kMostShown = 5;
    std::vector<std::size_t> numbers;
    for (const std::size_t place : std::span(order).last(std::min(order.size(), kMostShown)))
      numbers.push_back(part[place].call);
    for (const std::size_t place : order) part[place].returned = history::kNever;
    numbers.push_back(std::ranges::min_element(part, {}, &History::value_type::returned)->call);
    return numbers;
  }

  PropertyVerdict check_model() {
    constexpr std::uint64_t kMostSteps = 200'000;
    constexpr const char* kProperty = "linearizability";
    PropertyVerdict verdict{kProperty, Verdict::kHolds};
    for (const auto& [name, part] : histories_by_part()) {
      const PythonModel model(python_);
      const std::uint64_t limit = kMostSteps + part.size();
      // Each operation without a reply doubles the search, and often none has happened.
      History answered = part;
      if (std::erase_if(answered, [](const auto& one) { return one.returned == history::kNever; }) > 0 &&
          history::check_linearizability(model, answered, limit).verdict == Verdict::kHolds)
        continue;
      const history::HistoryVerdict found = history::check_linearizability(model, part, limit);
      if (found.verdict == Verdict::kViolated)
        return violation(kProperty,
                         "no order fits the model; the longest fails at the last of these [invoked, returned]:",
                         dead_end(part, found.order));
      if (found.verdict == Verdict::kUnknown)
        verdict = {kProperty, Verdict::kUnknown, 0,
                   fmt::format("the search reached {} steps; use smaller parts, or lower --concurrency", limit)};
    }
    return verdict;
  }

  WorkloadProcess python_;
  std::uint32_t nodes_;
  bool has_model_;
  std::vector<Time> last_turns_ = std::vector<Time>(nodes_);
  std::vector<Call> calls_;
  std::string history_;
  std::set<CallId> evidence_;
  Time last_update_ = -1;  // when it was asked
  Time faults_end_ = kNever;
  Time deadline_ = kNever;
  std::size_t final_calls_ = 0;  // that have yet to succeed
  bool reads_finally_ = false;
  bool awaits_checks_ = false;  // that must pass eventually
  std::size_t faults_told_ = 0;
  std::optional<std::size_t> unfinished_;
};

}  // namespace

std::unique_ptr<Workload> make_own_workload(const Description& description, const Plan& plan,
                                            const std::atomic<bool>& stop) {
  return std::make_unique<OwnWorkload>(description, plan, stop);
}

}  // namespace parley::servers
