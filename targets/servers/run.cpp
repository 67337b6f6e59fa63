#include "targets/servers/run.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "support/error.hpp"
#include "targets/servers/assertions.hpp"
#include "targets/servers/callers.hpp"
#include "targets/servers/outages.hpp"
#include "targets/servers/recovery.hpp"

namespace parley::servers {
namespace {

constexpr Time kCheckInterval = time_of(0.5);

Plan dated(Plan plan, const Testbed& testbed) {
  if (testbed.is_virtual && !plan.date && plan.edition != foreign::Edition::kFirst) plan.date = testbed.date;
  return plan;
}

class Runner {
 public:
  Runner(const Testbed& testbed, Run& run)
      : testbed_(testbed),
        description_(testbed.description),
        settings_(description_.settings),
        run_(run),
        cluster_(description_, testbed.is_virtual, run.plan),
        workload_(make_workload(description_, run.plan, *testbed.stop)),
        callers_(settings_, run.plan.seed, *workload_, cluster_, [this](Event event) { record(std::move(event)); }),
        nemesis_(run.plan, settings_.nodes, cluster_, operator_),
        patience_(time_of(std::max(settings_.recovery_time, 30.0))) {
    callers_.send_in_bursts(time_of(run.plan.burst), time_of(run.plan.latency / 1000));
  }

  void execute(bool only_starts) {
    if (set_up() && boot() && !only_starts && inject_faults()) recover();
    run_.nodes_served = callers_.serving_since(0).size();
    std::string traffic;
    std::string with_files;
    if (run_.gap.empty() && !run_.was_stopped)
      for (const auto& report : cluster_.exchange(Order::kFinish, 0, *testbed_.stop)) {
        if (report.kind == Report::kLog) take(report);
        if (report.kind == Report::kStopped) traffic = report.text;
        if (report.kind == Report::kWithFiles) with_files = report.text;
        if (report.kind == Report::kSent) run_.sends.push_back({report.value, {}, report.subject, report.text});
        if (report.kind == Report::kFile) run_.files[report.text] = report.value;
      }
    add_assertions();
    if (run_.violation() != nullptr) mark(workload_->evidence());
    run_.metrics["cpu_seconds"] = cluster_.end() + workload_->finish();
    run_.operations = callers_.operations();
    run_.faults = nemesis_.struck();
    mark(outages_.conclude(run_, now_));
    run_.metrics["faults"] = static_cast<double>(run_.faults.size());
    run_.metrics["cluster_seconds"] = seconds_of(now_);
    run_.metrics["runs"] = 1;
    if (std::ranges::count(run_.plan.faults, "power", &Fault::kind) > 0 &&
        (description_.has_journal || !testbed_.is_virtual))
      run_.notes.insert(
          "power cuts keep changes of names in order and tear appends only at multiples of 512 bytes, so a missing "
          "sync of a folder or a torn short record may go unnoticed; \"file_system\": \"posix\" is stricter in virtual "
          "time");
    run_.history = workload_->history();
    run_.digest = digest_with(traffic);
    run_.recorded_digest = digest_with(run_.plan.edition == foreign::Edition::kFirst ? with_files : traffic);
  }

 private:
  std::string digest_with(const std::string& text) const {
    foreign::RunDigest digest = digest_;
    digest.add(text);
    return fmt::format("{:016x}", digest.value);
  }

  bool goes_on() const {
    return run_.gap.empty() && !run_.was_stopped && run_.verdicts.empty() && !assertions_.is_violated();
  }

  bool has_ended_faults() const { return nemesis_.is_done() && operator_.is_done(); }

  bool fail_to_start(const std::string& why) {
    if (!goes_on()) return false;
    run_.gap = why;
    run_.has_failed_to_start = nemesis_.struck().empty();
    return false;
  }

  // A command that prepares the cluster is repeated, since the servers may not listen yet.
  bool complete(const Program& task) {
    for (const Time end = now_ + patience_;; run_for(kRetryPause)) {
      const Program& program = programs_[programs_.start(task, now_)];
      if (run_for(patience_, [&] { return program.end.has_value(); }) && program.end->empty()) return true;
      if (task.role == Role::kSetup || now_ >= end || !goes_on())
        return fail_to_start((program.end ? "" : "raise --recovery-time, or make it exit; ") + program.account());
    }
  }

  bool set_up() {
    cluster_.order(Order::kSetLatency, 0, time_of(run_.plan.latency / 1000));
    for (std::uint32_t node = 0; node < settings_.nodes; ++node) {
      if (!description_.has_journal) cluster_.order(Order::kDropJournal, node);
      operator_.write_files(node);
      for (const Words& command : description_.nodes[node].setup)
        if (!complete({Role::kSetup, node, command})) return false;
      operator_.note_setup_done(node);
    }
    cluster_.order(Order::kSetSyncTime, 0, time_of(run_.plan.sync_time / 1000));
    return true;
  }

  bool boot() {
    has_booted_ = true;
    nemesis_.act(now_);  // a fault at boot counts from the first sync
    for (std::uint32_t node = 0; node < settings_.nodes; ++node) operator_.start_servers(node);
    for (const Words& command : description_.prepare)
      if (!complete({Role::kPrepare, 0, command})) return false;
    run_for(time_of(settings_.warm_up));
    for (std::uint32_t node = 0; node < settings_.nodes; ++node)
      callers_.attach(node, programs_.start({Role::kClient, node, description_.nodes[node].client}, now_));
    if (!run_for(patience_, [this] { return workload_->has_updated(); }))
      return fail_to_start(
          fmt::format("no update succeeded within {} s; at n0, {}", seconds_of(patience_), callers_.last_error(0)));
    find_serving_nodes();
    // As if the cluster had been up for long enough that the kernel has written back its first files.
    if (description_.has_journal)
      for (std::uint32_t node = 0; node < settings_.nodes; ++node) cluster_.order(Order::kSyncDisk, node);
    return goes_on();
  }

  void find_serving_nodes() {
    const std::size_t members = description_.scope.members.size();
    const bool all_serve = run_for(kStragglers, [&] { return callers_.serving_since(0).size() >= members; });
    if (!goes_on()) return;
    has_started_ = true;
    run_.notes.merge(recovery_.choose_nodes(all_serve, nemesis_.struck()));
  }

  bool inject_faults() {
    constexpr Time kAftermath = time_of(1);
    constexpr Time kWithoutFaults = time_of(15);
    constexpr double kPreloadSpeed = 10;
    const auto preload = static_cast<double>(run_.plan.preload);
    outages_.begin(now_);
    callers_.set_rate(kPreloadSpeed * settings_.rate);
    run_for(time_of(preload / settings_.rate), [&] { return run_.metrics["successes"] >= preload; });
    callers_.set_rate(settings_.rate);
    nemesis_.begin(now_);
    run_for(kNever, [this] { return has_ended_faults(); });
    run_for(run_.plan.faults.empty() ? kWithoutFaults : kAftermath);
    // A node that reconnects may begin an outage, and one that has begun is followed to its end or past the bound.
    if (const Time reconnected = now_ + backoff(); settings_.max_outage)
      run_for(backoff() + time_of(*settings_.max_outage) + kLostRequest,
              [&] { return outages_.has_updated_since(reconnected); });
    if (goes_on()) outages_.end(now_);
    return goes_on();
  }

  // The time that TCP may yet take is not the servers'.
  Time backoff() const { return run_.plan.edition == foreign::Edition::kFirst ? 0 : nemesis_.backoff().left_at(now_); }

  void recover() {
    const Time healed = now_;
    const Time limit = time_of(settings_.recovery_time);
    workload_->set_deadline(healed + backoff() + limit);
    workload_->end_faults(healed);
    for (std::uint32_t node = 0; node < settings_.nodes; ++node)
      if (!operator_.is_sound(node) && programs_.running_servers(node).empty()) workload_->leave_out(node);
    constexpr Time kLeastRequests = 8;  // so that a node is not blamed for a silence of its callers
    callers_.set_probing(false, now_);
    callers_.limit_pauses(now_, limit / kLeastRequests);
    const auto all_serve = [&] { return recovery_.idle_since(healed).empty(); };
    run_for(backoff() + limit, [&] { return all_serve() && workload_->has_final_replies() && now_ >= settled_; });
    for (const Time end = now_ + limit; goes_on() && now_ < end && all_serve() && workload_->awaits_last_round();)
      run_for(time_of(1));
    if (!goes_on()) return;
    std::vector<PropertyVerdict> verdicts = workload_->verdicts(true);
    const bool is_violated = std::ranges::count(verdicts, Verdict::kViolated, &PropertyVerdict::verdict) > 0;
    // A cluster that only reads has not recovered. Updates come last, since they could cover up a loss.
    const bool all_served = all_serve();
    const bool awaits_update = all_served ? !workload_->has_updated_after_faults() : !recovery_.failing_node(healed);
    if (awaits_update && !is_violated) {
      workload_->end_final_reads();
      outages_.resume(now_);
      run_for(backoff() + limit,
              [&] { return all_serve() && workload_->has_updated_after_faults() && now_ >= settled_; });
      outages_.end(now_);
      if (!goes_on()) return;
      verdicts = workload_->verdicts(true);
    }
    run_.verdicts = std::move(verdicts);
    run_.verdicts.push_back({kStaysUp, Verdict::kHolds});
    if (now_ < settled_)
      run_.verdicts.back() = {kStaysUp, Verdict::kUnknown, 0,
                              "a supervised server had just exited when the recovery time ended"};
    if (is_violated && awaits_update) return;
    Verdict& verdict = run_.verdicts.emplace_back(recovery_.verdict(healed, all_served)).verdict;
    // A server that its supervisor is just starting again has not had its time.
    if (verdict == Verdict::kViolated && now_ < settled_) verdict = Verdict::kUnknown;
    if (verdict == Verdict::kViolated) mark(recovery_.evidence(run_.events, healed));
  }

  // A run without any verdict was stopped, or has met a gap.
  void add_assertions() {
    if (run_.verdicts.empty() && !assertions_.is_violated()) return;
    for (const PropertyVerdict& found : assertions_.verdicts())
      if (testbed_.demands_witnesses || found.reason != experiment::VerdictReason::kNotWitnessed)
        run_.verdicts.push_back(found);
  }

  void mark(const std::set<CallId>& calls) {
    for (Event& event : run_.events) event.is_evidence |= calls.contains(event.call);
  }

  // Returns whether the condition came true while the run went on.
  bool run_for(
      Time duration, const std::function<bool()>& is_reached = [] { return false; }) {
    for (const Time end = now_ + duration; goes_on() && !is_reached() && now_ < end;) step(end);
    return goes_on() && is_reached();
  }

  void step(Time until) {
    until = std::min(
        {until, next_check_, callers_.next_due(), has_booted_ ? nemesis_.next_due() : kNever, programs_.next_due()});
    for (const auto& report : cluster_.exchange(Order::kRun, std::max(until, now_), *testbed_.stop)) take(report);
    run_.was_stopped = *testbed_.stop;
    if (now_ >= next_check_ && goes_on()) {
      next_check_ = now_ + kCheckInterval;
      run_.verdicts = workload_->verdicts(false);
      std::erase_if(run_.verdicts, [](const auto& found) { return found.verdict != Verdict::kViolated; });
    }
    if (!goes_on()) return;
    if (has_booted_) nemesis_.act(now_);
    operator_.act();
    if (const std::string account = operator_.stuck_command(patience_); !account.empty())
      run_.gap = fmt::format("a change of members did not succeed within {} s without faults; {}",
                             seconds_of(patience_), account);
    programs_.act(now_);
    workload_->note_faults(nemesis_.struck(), nemesis_.unfinished(), now_);
    outages_.note(operator_.health(), now_);
    callers_.set_probing(outages_.needs_probes(now_), now_);
    callers_.act(now_);
  }

  void take(const foreign::Frame<Report>& report) {
    now_ = std::max(now_, report.value);
    if (report.kind == Report::kStopped) return nemesis_.note_traffic(now_, report.text);
    if (report.kind == Report::kSeen) return nemesis_.note_seen(now_);
    if (report.kind == Report::kDisturbed) return nemesis_.note_disturbed_datagram(report.subject);
    if (report.kind == Report::kNote) return void(run_.notes.insert(report.text));
    if (report.kind == Report::kUnmodelled) return void(run_.gap = report.text);
    if (report.kind == Report::kDiskError || report.kind == Report::kDamage) return note_disk_error(report);
    Program& program = programs_[report.subject];
    if (report.kind == Report::kDoubt) return void(program.doubt = report.text);
    if (report.kind == Report::kLimit) return void(program.refusals.try_emplace(report.text, now_));
    if (report.kind == Report::kExit) return program.end = report.text, note_exit(program);
    if (report.kind == Report::kOutput && program.role == Role::kClient)
      return callers_.receive(program.node, report.text, now_);
    const bool is_from_sdk = report.kind == Report::kAssertion;
    const std::string line = is_from_sdk ? report.text : program.note_line(report.text);
    const bool violates =
        is_from_sdk ? assertions_.take_sdk_output(program.node, line) : assertions_.take_log(program.node, line);
    record({now_, program.role >= Role::kPrepare ? Event::Kind::kClientLog : Event::Kind::kLog, program.node, line,
            violates});
  }

  void note_disk_error(const foreign::Frame<Report>& report) {
    const bool is_damage = report.kind == Report::kDamage;
    nemesis_.note_disk_error(report.subject, is_damage);
    if (is_damage)
      operator_.note_lost_data(report.subject);
    else
      operator_.note_disk_error(report.subject);
    record({now_, Event::Kind::kProcess, report.subject, report.text});
  }

  void restart_at(Time time, const Program& server, int failures) {
    if (time == kNever) return;
    settled_ = std::max(settled_, time + 3 * kRetryPause);
    programs_.restart_at(time, server, failures);
  }

  void note_exit(const Program& program) {
    constexpr int kMostFailedStarts = 5;
    const std::string account = program.account();
    record({now_, Event::Kind::kProcess, program.node, account.substr(0, account.find('\n'))});
    if (program.role == Role::kAction) ++run_.metrics[program.end->empty() ? "actions" : "actions_failed"];
    if (!goes_on() || (program.role != Role::kServer && program.role != Role::kClient)) return;
    const bool is_calm = nemesis_.struck().empty() || has_ended_faults();
    const bool predates_faults = !nemesis_.struck().empty() && program.started < nemesis_.struck()[0].from;
    const int failures = is_calm ? (predates_faults ? 0 : program.failed_starts) + 1 : 0;
    if (!program.doubt.empty()) {
      run_.gap = fmt::format("after {}, which virtual time does not model, {}", program.doubt, account);
    } else if (program.role == Role::kClient) {
      fail_to_start("the client " + account);
    } else if (const std::optional<Time> restart = operator_.excuse_exit(program)) {
      ++run_.metrics["excused_exits"];
      restart_at(*restart, program, 0);
    } else if (const std::string refusal = programs_.fatal_refusal(program, now_); !refusal.empty()) {
      fail_to_start(fmt::format("perhaps at a limit of the sandbox ({}), {}", foreign::excerpt(refusal), account));
    } else if (description_.is_supervised && failures < kMostFailedStarts) {
      ++run_.metrics["supervised_exits"];
      restart_at(now_ + kRetryPause, program, failures);
    } else if (nemesis_.struck().empty() && !has_started_ && !callers_.serving_since(0).contains(program.node)) {
      fail_to_start((program.end->empty() ? "a server must stay in the foreground, but " : "before any fault, ") +
                    account);
    } else {
      run_.events.back().is_evidence = true;
      run_.exit = *program.end;
      run_.exit_log = program.log_tail;
      if (!program.last_lines.empty()) run_.last_words = program.last_lines.back();
      run_.verdicts.push_back(
          {kStaysUp, Verdict::kViolated, 0,
           fmt::format("{:.3f} s after it started, {}", seconds_of(now_ - program.started), account)});
    }
  }

  void record(Event event) {
    constexpr std::size_t kMostLogBytes = 32 << 20;
    digest_.add(static_cast<std::uint64_t>(event.time));
    digest_.add(event.text);
    outages_.note(event);
    if (event.kind == Event::Kind::kRequest) ++run_.metrics["requests"];
    if (event.kind == Event::Kind::kServed) ++run_.metrics["successes"];
    if (event.kind <= Event::Kind::kClientLog && !event.is_evidence &&
        (log_bytes_ += sizeof event + event.text.size()) > kMostLogBytes)
      return void(run_.notes.insert("only the first 32 MiB of a run's logs are kept"));
    run_.events.push_back(std::move(event));
  }

  const Testbed& testbed_;
  const Description& description_;
  const TestSettings& settings_;
  Run& run_;
  ClusterProcess cluster_;
  std::unique_ptr<Workload> workload_;
  Callers callers_;
  Nemesis nemesis_;
  Time patience_;  // for each stage of the start
  Programs programs_{cluster_, description_, [this](Event event) { record(std::move(event)); }};
  Assertions assertions_{description_};
  foreign::RunDigest digest_;
  Time now_ = 0;
  Operator operator_{{description_, run_.plan, now_, cluster_, programs_, callers_, *workload_, nemesis_}};
  Recovery recovery_{settings_, now_, callers_, *workload_, operator_};
  Outages outages_{settings_};
  Time next_check_ = 0;
  Time settled_ = 0;  // from when the supervised servers count as staying up
  std::size_t log_bytes_ = 0;
  bool has_booted_ = false;
  bool has_started_ = false;  // to serve
};

}  // namespace

const PropertyVerdict* Run::violation(std::string_view property) const {
  for (const PropertyVerdict& found : verdicts)
    if (found.verdict == Verdict::kViolated && (property.empty() || property == found.property)) return &found;
  return nullptr;
}

Run run_plan(const Testbed& testbed, const Plan& plan) {
  Run run{dated(plan, testbed)};
  Runner(testbed, run).execute(/*only_starts=*/false);
  return run;
}

Run start_only(const Testbed& testbed, Plan plan) {
  plan.faults = {};
  Run run{dated(std::move(plan), testbed)};
  Runner(testbed, run).execute(/*only_starts=*/true);
  return run;
}

}  // namespace parley::servers
