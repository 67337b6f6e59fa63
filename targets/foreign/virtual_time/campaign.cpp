#include "targets/foreign/virtual_time/campaign.hpp"

#include <fmt/format.h>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/run_campaign.hpp"
#include "modules/instance.hpp"
#include "net/foreign/json_scan.hpp"
#include "targets/foreign/figures/history_edn.hpp"
#include "targets/foreign/idle_faults.hpp"
#include "targets/foreign/reason.hpp"
#include "targets/foreign/virtual_time/clients.hpp"
#include "targets/foreign/virtual_time/pruning.hpp"
#include "tracer/unmodelled.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/driver/crash_report.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::foreign {
namespace {

std::string type_of_message(const void* message) {
  return excerpt(string_of(member_of(static_cast<const Message*>(message)->body, "type")).value_or(""), 40);
}

// Moves aim at kinds of message. Types that the first runs did not show share the last kind.
void use_types_as_kinds(const std::set<std::string>& types, faults::CampaignOptions& options) {
  constexpr std::size_t kMostKinds = 63;
  options.kinds.assign(types.begin(), types.end());
  options.kinds.resize(std::min(types.size(), kMostKinds));
  options.kind_of = [known = options.kinds](const void* message) {
    return static_cast<std::size_t>(std::ranges::find(known, type_of_message(message)) - known.begin());
  };
  options.kinds.emplace_back();
}

// The report knows the protocol's one kind.
void merge_kinds(const ErasedConfig& config, faults::CampaignResult& found) {
  found.message_kinds = {std::string(config.table().facts.message_kinds.front())};
  found.coverage.delivered_kinds = {found.coverage.deliveries};
  found.counted = {found.coverage.deliveries > 0};
}

double virtual_seconds(const Instance& instance, std::uint64_t ticks) {
  return static_cast<double>(ticks) * std::max(instance.settings.latency, 1.0) / 1000;
}

// Makes the first runs twice, in different processes, so that the pool compares all their steps.
void survey_own_steps(faults::CampaignOptions options, const ErasedConfig& config, NodePool& pool) {
  options.runs = 4;
  options.threads = 1;
  options.shrink_budget = 0;
  options.watcher = {};
  for (const bool keep_logs : {true, false}) {
    pool.renew(keep_logs);
    faults::run_campaign(options, config);
  }
}

// The same with one run without faults. Returns its steps per virtual second, which are many if the nodes poll.
double survey_traced(const faults::CampaignOptions& options, const ErasedConfig& config, const Instance& instance,
                     NodePool& pool) {
  constexpr double kSeconds = 5;
  constexpr std::uint32_t kMostSteps = 5000;
  const faults::SwarmSpace space = faults::swarm_space<Erased>(options, config);
  double pace = 0;
  for (const bool keep_logs : {true, false}) {
    pool.renew(keep_logs);
    faults::campaign::Execution run(config, space, {});
    const auto seconds = [&] { return virtual_seconds(instance, 1 + run.world.now / faults::campaign::kTick); };
    const auto work = [&] {
      run.reset({});
      run.start_all();
      while (seconds() < kSeconds && run.world.steps < kMostSteps && (options.stop == nullptr || !*options.stop)) {
        run.world.now += faults::campaign::kTick;
        for (const auto& packet : std::exchange(run.world.in_flight, {})) run.deliver(packet);
        run.fire_due_timers();
      }
    };
    contain(work, run.world.steps);  // the campaign reports a node that exits
    pace = run.world.steps / seconds();
  }
  return pace;
}

// Checks that the nodes are deterministic, and fits the options to what they do. Clients wait for their replies and so
// fall short of a high rate; a heavy run lasts longer to make up for that.
void survey(faults::CampaignOptions& options, const ErasedConfig& config, const Instance& instance, NodePool& pool,
            bool is_heavy = false) {
  std::set<std::string> types;
  options.kind_of = [&types](const void* message) { return types.insert(type_of_message(message)), std::size_t{0}; };
  if (instance.settings.traced) {
    constexpr double kLeastSteps = 100;
    constexpr double kMostSteps = 20'000;
    constexpr double kMostRequests = 1000;
    const double rate = requests_per_tick(typed_config<Protocol>(config)) / virtual_seconds(instance, 1);
    const double stretch = is_heavy ? instance.settings.rate / rate : 1;
    const double faulty_seconds = std::min((instance.converges() ? 10 : 30) * stretch, kMostRequests / rate);
    const double pace = survey_traced(options, config, instance, pool);
    if (options.max_steps == 0)
      options.max_steps = static_cast<std::uint32_t>(std::clamp(faulty_seconds * pace, kLeastSteps, kMostSteps));
    // A stall takes a hundred times as many steps, which makes four recovery times.
    options.healthy_steps = 1 + static_cast<std::uint32_t>(pace * instance.settings.recovery_time / 25);
  } else {
    survey_own_steps(options, config, pool);
  }
  use_types_as_kinds(types, options);
}

void correct_verdicts(const faults::Coverage& coverage, VerbResult& result) {
  const auto is = [](const PropertyVerdict& verdict, std::size_t index) {
    return verdict.property == WorkloadMonitor::kProperties[index].name;
  };
  const std::uint64_t undecided = coverage.witnessed[property::kUndecided];
  for (PropertyVerdict& verdict : result.verdicts)
    if (undecided > 0 && (is(verdict, property::kLinearizability) || is(verdict, property::kIsolation)) &&
        verdict.verdict == Verdict::kHolds)
      verdict = {
          verdict.property, Verdict::kUnknown, verdict.seconds,
          fmt::format("the search reached its limit{} in {} runs",
                      is(verdict, property::kIsolation) ? ", or the model is checked only in part," : "", undecided)};
  if (coverage.witnessed[property::kClaimed] == 0)
    std::erase_if(result.verdicts, [&](const auto& verdict) { return is(verdict, property::kAgreement); });
  std::erase_if(result.metrics,
                [](const auto& metric) { return metric.first.starts_with("runs_with_") && metric.second == 0; });
  result.metrics.erase("effort");
  std::erase_if(result.lines, [](const std::string& line) { return line.starts_with("line coverage"); });
}

std::set<std::string_view> faults_that_struck(const faults::Coverage& coverage) {
  std::set<std::string_view> struck{"delay", "reorder", "pause"};  // part of every schedule
  if (coverage.witnessed[property::kRestarted] > 0) struck.insert("kill");
  if (coverage.withheld > 0) struck.insert({"loss", "partition"});
  if (coverage.duplicated > 0) struck.insert("duplicate");
  if (coverage.byzantine_steps > 0) struck.insert({"twins", "mutate"});
  return struck;
}

void add_tracer_scope(const Instance& instance, world::Scope& scope) {
  scope.fault("power", instance.has_fault("power"), "power cuts", "power cuts");
  scope.limit("names", instance.reorders_names(),
              "power cuts reorder unsynced changes of different names, but not those of one name or moves of folders");
  scope.limit("races", true,
              "threads switch at system calls, pthread mutexes and drawn instructions of Go; other races on memory are "
              "out of reach");
}

VerbResult undecided_result(const Experiment& experiment, const VerbOptions& verb, const std::string& why) {
  VerbResult result;
  result.verb = "attack";
  result.file = experiment.file.string();
  result.seed = verb.seed;
  result.facts["time"] = "virtual";
  const PropertySet others =
      WorkloadMonitor::of(instance_of(experiment)).unpromised() | PropertySet::of(property::kAgreement);
  for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
    if (!others.contains(index))
      result.verdicts.push_back({std::string(WorkloadMonitor::kProperties[index].name), Verdict::kUnknown, 0, why});
  return result;
}

// A step of another program costs about a hundred times as much as a handler, so there are fewer of them.
void adapt_campaign(faults::CampaignOptions& options, const Instance& instance, const VerbOptions& verb,
                    NodePool& pool) {
  // With a given plan, faults spread over the whole run instead of its beginning. Clients keep these runs busy.
  options.plan = byzantine_plan(instance);
  options.copies_worlds = false;
  options.runs_programs = true;
  options.reboots = false;  // a node also takes the time of day from its clock
  options.has_lulls = true;
  std::erase(options.properties, WorkloadMonitor::kProperties[property::kReread].name);  // --keep-going lists all
  options.effort = 0;
  if (!options.clock) options.planned_seconds = verb.runs ? 0 : instance.settings.time_limit;
  options.shrink_budget = 1500;
  options.healthy_steps = 2 * options.max_steps;
  if (!instance.settings.traced) return;
  // Unchanged nodes rely on what Maelstrom promises: true clocks, and no fault that was not asked for.
  options.timed = options.spares_clients = options.finishes_runs = true;
  options.clock_drift = false;
  options.network.withholding = options.network.loss || instance.has_fault("delay") || instance.has_fault("pause");
  if (!options.network.withholding) options.delta = 2;
  options.shrink_budget = 300;
  options.shrink_steps = 0;
  options.prune = [settings = instance.settings, &pool](const auto& campaign, const auto& recorded,
                                                        faults::Cutoff& cutoff) {
    return pruned_case(settings, campaign, recorded, cutoff, pool);
  };
}

void add_runs(faults::CampaignResult later, std::optional<faults::CampaignResult>& sum) {
  if (!sum) return void(sum = std::move(later));
  faults::CampaignResult& all = *sum;
  all.finding = std::move(later.finding);
  if (all.finding) all.finding->run += all.runs;
  all.runs += later.runs;
  all.seconds += later.seconds;
  all.shrink_seconds += later.shrink_seconds;
  all.out_of_time = later.out_of_time;
  all.coverage.merge(later.coverage);
  // The first limit begins with the number of runs, and says what ended them.
  world::Scope::Item& ending = all.scope.limits.front() = later.scope.limits.front();
  ending.text.replace(0, ending.text.find(' '), std::to_string(all.coverage.runs));
  for (const world::Scope::Item& limit : later.scope.limits) {
    const auto known = std::ranges::find(all.scope.limits, limit.name, &world::Scope::Item::name);
    if (known == all.scope.limits.end()) {
      all.scope.limit(limit.name, limit.name != "odds", limit.text);  // the user has not changed them
    } else if (limit.name == "steps" && later.runs > 0) {
      *known = limit;
    }
  }
}

// The variants differ in their Byzantine node and in their rate. Those need other plans and other numbers of steps, so
// each variant is a campaign of its own.
class VariantCampaigns {
 public:
  VariantCampaigns(const ErasedConfig& first, const std::vector<faults::Variant>& others, NodePool& pool)
      : configs_{first}, pool_(pool) {
    for (const faults::Variant& variant : others) configs_.push_back(*variant.config);
    while (turns_ < configs_.size() && instance(turns_).settings.rate == instance(0).settings.rate) ++turns_;
  }

  // The higher rate is for bugs that need much data. It comes last, because a light run costs less to make and shrink.
  faults::CampaignResult run(faults::CampaignOptions light) {
    const bool has_heavy = turns_ < configs_.size();
    faults::CampaignOptions heavy = light;
    light.runs -= heavy.runs = has_heavy ? light.runs / 5 : 0;
    light.planned_seconds -= heavy.planned_seconds = has_heavy ? light.planned_seconds / 3 : 0;
    run_turns(light, 0);
    const bool adds_heavy = goes_on() && heavy.runs > 0;
    if (adds_heavy) {  // there are few such runs, so each gets its full length
      auto odds = std::make_shared<faults::campaign::Odds>(faults::campaign::odds_of(heavy));
      odds->run.long_run = 1;
      odds->run.end_when_done = 0;
      heavy.odds = std::move(odds);
      run_turns(heavy, turns_);
    }
    all_->scope.limit("rate", has_heavy,
                      fmt::format("up to {} requests per second", instance(adds_heavy ? turns_ : 0).settings.rate));
    add_byzantine_scope({byzantine_.begin(), byzantine_.end()}, all_->scope);
    return *std::move(all_);
  }

 private:
  const Instance& instance(std::size_t index) const { return typed_config<Protocol>(configs_[index]).instance; }
  bool goes_on() const { return !all_ || (!all_->finding && !all_->out_of_time); }

  // The seed says whose turn is first, so that short campaigns do not all try the same nodes.
  void run_turns(faults::CampaignOptions options, std::size_t first) {
    survey(options, configs_[first], instance(first), pool_, first > 0);
    pool_.defer_known_steps();
    const std::uint64_t runs = options.runs;
    const std::uint64_t turns = std::clamp<std::uint64_t>(runs, 1, turns_);
    options.planned_seconds /= static_cast<double>(turns);
    for (std::uint64_t turn = 0; turn < turns && goes_on(); ++turn) {
      options.runs = runs / turns + (turn < runs % turns ? 1 : 0);
      run_variant(options, first + (options.seed - 1 + turn) % turns_);
    }
  }

  void run_variant(faults::CampaignOptions options, std::size_t index) {
    options.plan = byzantine_plan(instance(index));
    if (all_ && options.max_seconds > 0) options.max_seconds = std::max(options.max_seconds - all_->seconds, 1e-3);
    for (auto* report : {&options.watcher.found, &options.watcher.undecided})
      if (*report)
        *report = [index, of_any = *report](faults::Finding& finding) {
          finding.instance = index;
          of_any(finding);
        };
    faults::CampaignResult found = faults::run_campaign(options, configs_[index]);
    if (found.finding) found.finding->instance = index;
    if (const auto node = instance(index).byzantine; node && found.runs > 0)
      byzantine_.insert(instance(index).roster.node_name(*node));
    add_runs(std::move(found), all_);
  }

  std::vector<ErasedConfig> configs_;
  NodePool& pool_;
  std::size_t turns_ = 0;  // variants of one rate
  std::optional<faults::CampaignResult> all_;
  std::set<std::string> byzantine_;
};

}  // namespace

void adapt_scenario(faults::CampaignOptions& options, const Experiment& experiment, const VerbOptions& verb,
                    Attachment& attachment) {
  const Instance instance = instance_of(experiment);
  adapt_campaign(options, instance, verb, attachment.pool);
  if (instance.settings.traced) survey(options, modules::honest_config<Erased>(experiment), instance, attachment.pool);
  options.kinds.clear();
  options.kind_of = nullptr;
  attachment.pool.defer_known_steps();
}

VerbResult attack_in_virtual_time(const Experiment& experiment, const VerbOptions& verb, Attachment& attachment) {
  const Instance instance = instance_of(experiment);
  const ErasedConfig config = modules::honest_config<Erased>(experiment);
  faults::Coverage coverage;
  const auto run = [&](const Experiment& asked, faults::CampaignOptions options) {
    // The pool's processes know the number of nodes, so a finding is not sought again with fewer.
    if (asked.n != experiment.n) return faults::CampaignResult{};
    adapt_campaign(options, instance, verb, attachment.pool);
    VariantCampaigns campaigns(config, std::exchange(options.variants, {}), attachment.pool);
    faults::CampaignResult found = campaigns.run(std::move(options));
    merge_kinds(config, found);
    if (instance.has_disk()) add_tracer_scope(instance, found.scope);
    coverage = found.coverage;
    return found;
  };
  VerbResult result;
  try {
    result = verbs::attack_with(experiment, verb, WorkloadMonitor::kProperties, run, &modules::honest_config<Erased>);
  } catch (const Unmodelled& gap) {
    return undecided_result(experiment, verb, gap.what());
  }
  correct_verdicts(coverage, result);
  report_idle_faults(instance, faults_that_struck(coverage), result);
  for (const experiment::KeptTrace& kept : result.traces)
    explain_trace(verbs::experiment_of(kept.trace, experiment.file), kept.trace, attachment, result);
  result.metrics["steps_compared"] = static_cast<double>(attachment.pool.compared_steps());
  if (instance.settings.traced) {
    result.metrics["virtual_seconds"] = virtual_seconds(instance, coverage.ticks);
    result.lines.push_back(fmt::format("the runs covered {:.0f} virtual seconds", result.metrics["virtual_seconds"]));
  }
  result.facts["time"] = "virtual";
  return result;
}

void explain_trace(const Experiment& experiment, const world::Trace& trace, Attachment& attachment,
                   VerbResult& result) {
  const Instance instance = instance_of(experiment);
  WorkloadMonitor monitor = WorkloadMonitor::of(instance);
  RunRecord record;
  record.has_registers = instance.workload == Workload::kLinKv;
  attachment.pool.renew(true);
  attachment.observer = [&](ProcessId who, const Output& output) {
    if (who.value != instance.byzantine) monitor.observe(who, output);
    const std::uint32_t client = who.value - instance.roster.nodes;
    if (const auto* request = std::get_if<Request>(&output)) record.ask(monitor.time, client, *request);
    if (const auto* response = std::get_if<Response>(&output)) {
      const Reply reply = read_reply(instance.workload, response->body);
      record.answer(monitor.time, monitor.numbering.id(client, reply.in_reply_to.value_or(0)), reply);
    }
  };
  verbs::find_protocol(experiment).replay(experiment, trace);
  attachment.observer = nullptr;
  result.files.push_back({"history.edn", history_edn(record, instance)});
  if (!attachment.pool.last_exit().empty()) {
    result.details["crash_report"] = driver::crash_report_in(attachment.pool.exit_log());
    return add_reason(monitor, {"node " + attachment.pool.last_exit()}, result);
  }
  if (!monitor.last_error.empty() && monitor.broken().empty()) result.details["last_error"] = monitor.last_error;
  for (std::size_t index = 0; index < WorkloadMonitor::kProperties.size(); ++index)
    if (WorkloadMonitor::kProperties[index].name == trace.violation)
      add_reason(monitor, monitor.explain(index), result);
}

}  // namespace parley::foreign
