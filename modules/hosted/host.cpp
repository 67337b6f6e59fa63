#include "modules/hosted/host.hpp"

#include <mutex>

#include "modules/hosted/merges.hpp"
#include "modules/hosted/schedule.hpp"
#include "modules/installation.hpp"
#include "protocols/core/scratch.hpp"
#include "protocols/core/step_log.hpp"
#include "support/error.hpp"
#include "support/failure_place.hpp"

namespace parley::hosted {
namespace {

struct Workers {
  explicit Workers(const Program& program, std::unique_ptr<Child> greeted = nullptr)
      : stateless(program, std::move(greeted)), kept(program) {}

  Worker stateless;
  Replayer kept;
};

struct Host {
  std::string shown_file;
  Program program;
  std::atomic<Rechecks> rechecks = Rechecks::kSample;
  std::atomic<bool> is_refused = false;
  bool debugs_next_step = false;
  Merges merges;

  std::mutex mutex;
  std::string refusal;
  std::vector<std::unique_ptr<Workers>> idle;
};

// Never destroyed: values in other static objects refer to its types.
Host& host() {
  static const auto kept = std::make_unique<Host>().release();
  return *kept;
}

// Engines start threads anew for each phase, so a worker outlives its thread.
class Lease {
 public:
  Lease() {
    const std::lock_guard lock(host().mutex);
    if (host().idle.empty()) host().idle.push_back(std::make_unique<Workers>(host().program));
    worker_ = std::move(host().idle.back());
    host().idle.pop_back();
  }
  ~Lease() {
    const std::lock_guard lock(host().mutex);
    host().idle.push_back(std::move(worker_));
  }
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  Workers& worker() const { return *worker_; }

 private:
  std::unique_ptr<Workers> worker_;
};

std::unique_ptr<Workers>& fresh_worker() {
  return thread_scratch<std::unique_ptr<Workers>>();
}

const Outcome& outcome_of(Call& call) try {
  if (fresh_worker() != nullptr) return fresh_worker()->stateless.carry_out(call, Rechecks::kNone);
  const Lease& lease = thread_scratch<Lease>();
  const Outcome& outcome = lease.worker().stateless.carry_out(call, host().rechecks);
  if (call.sink != nullptr && host().debugs_next_step) debug_request(host().program.file, call.request(), false);
  if (call.sink != nullptr && step_log_detail::listeners.load(std::memory_order_relaxed) != 0)
    for (const std::string& line : lease.worker().stateless.explain(call)) step_log_detail::add_line("{}", {line});
  return outcome;
} catch (const Refusal& refusal) {
  refuse_program(refusal.what());
}

const Outcome& outcome_of(KeptCall& kept) try {
  if (fresh_worker() != nullptr) return fresh_worker()->kept.carry_out(kept, Rechecks::kNone, nullptr);
  const History* before = kept.history.get();
  const bool explains = step_log_detail::listeners.load(std::memory_order_relaxed) != 0;
  std::vector<std::string> printed;
  const Outcome& outcome =
      thread_scratch<Lease>().worker().kept.carry_out(kept, host().rechecks, explains ? &printed : nullptr);
  if (host().debugs_next_step)
    debug_request(host().program.file, steps_request(0, steps_of(before), &kept.call, kExplains), true);
  for (const Action& action : outcome.actions)
    if (explains && action.item.kind == ItemKind::kLog) step_log_detail::add_line("{}", {action.item.data});
  for (const std::string& line : printed) step_log_detail::add_line("{}", {line});
  if (!outcome.failure) host().merges.add(kept, host().rechecks);
  return outcome;
} catch (const Refusal& refusal) {
  refuse_program(refusal.what());
}

const Outcome& unless_failed(const Call& call, const Outcome& outcome) {
  if (!outcome.failure) return outcome;
  const bool has_thrown = outcome.failure->kind == ItemKind::kThrow;
  const std::string_view text = outcome.failure->data.empty() ? kHangs : outcome.failure->data;
  if (call.kind == CallKind::kValidate || call.kind == CallKind::kMonitor || call.kind == CallKind::kObserve ||
      call.kind > CallKind::kSteps)
    refuse_program(call.text().append(has_thrown ? " threw " : " ").append(text));
  if (!has_thrown && note_failure(text, {})) leave_if_failed();
  throw std::runtime_error(std::string(text));
}

void end_idle_workers() {
  const std::lock_guard lock(host().mutex);
  host().idle.clear();
}

}  // namespace

void start_host(const std::filesystem::path& file) try {
  Program& program = host().program;
  if (program.schema != nullptr) throw InputError(file.string(), "", "this process hosts another protocol already");
  host().shown_file = file.lexically_normal();
  program.file = absolute(file).lexically_normal();
  program.identity = modules::file_identity(program.file);
  auto child = std::make_unique<Child>(program.file, 0);
  program.greeting = greeting_of(*child);
  program.schema = read_schema(program.greeting, host().shown_file);
  host().idle.push_back(std::make_unique<Workers>(program, std::move(child)));
  std::atexit(&end_idle_workers);
} catch (const Refusal& refusal) {
  throw InputError(file.string(), "", refusal.what());
}

const Schema& hosted_schema() {
  return *host().program.schema;
}

const Outcome& call_host(Call call) {
  require_no_refusal();
  return unless_failed(call, outcome_of(call));
}

const Outcome& call_host(KeptCall& kept) {
  require_no_refusal();
  const StepSchedule schedule(kept, hosted_schema());
  const Outcome& outcome = outcome_of(kept);
  schedule.record(outcome);
  return unless_failed(kept.call, outcome);
}

bool check_merges() try {
  host().merges.check(host().program, host().rechecks);
  return host().merges.are_trusted();
} catch (const Refusal& refusal) {
  refuse_program(refusal.what());
}

void refuse_program(const std::string& why) {
  const std::lock_guard lock(host().mutex);
  if (!host().is_refused.exchange(true)) host().refusal = why;
  throw InputError(host().shown_file, "", host().refusal);
}

void require_no_refusal() {
  if (host().is_refused) refuse_program({});
}

void set_rechecks(Rechecks rechecks) {
  host().rechecks = rechecks;
}

void debug_next_step() {
  host().debugs_next_step = true;
}

void in_fresh_process(FunctionRef<void()> work) try {
  fresh_worker() = std::make_unique<Workers>(host().program);
  work();
  fresh_worker().reset();
} catch (...) {
  fresh_worker().reset();
  throw;
}

}  // namespace parley::hosted
