#include "deploy/cluster/conductor.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "deploy/node/cue.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "experiment/settings.hpp"
#include "modules/instance.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/replay/replay_summary.hpp"

namespace parley::deploy {
namespace {

using world::EventKind;

constexpr const char* kFollowed = "followed";

// The explorer runs the protocol alone, and nodes run it inside the wrapper of Byzantine processes.
void wrap_timer(const ErasedConfig& config, world::TraceStep& step) {
  const std::optional<Bytes> bytes = world::from_hex(step.timer);
  if (step.kind != EventKind::kTimer || !bytes) return;
  if (const auto timer = decode<TimerType<Erased>>(*bytes, {}, value_ops_of<Erased>(config)).value)
    step.timer = world::to_hex(encode(faults::Mixed<Erased>::timer_of(*timer)));
}

Experiment without_clocks(const Experiment& experiment) {
  nlohmann::json document = experiment.document;
  for (const char* section : {"churn", "joins", "network"}) document.erase(section);
  for (const auto& [section, member] : {std::pair("faults", "crashes"),
                                        {"faults", "pauses"},
                                        {"deploy", "kills"},
                                        {"deploy", "shape"},
                                        {"deploy", "peers_per_process"}})
    if (document.contains(section)) document[section].erase(member);
  return experiment::parse_experiment(std::move(document), experiment.file);
}

std::string describe_cued(const world::TraceStep& step) {
  const bool receives = step.kind == EventKind::kDeliver || step.kind == EventKind::kInject;
  return fmt::format("{} at p{}{}{}{:.80}", world::name_of(step.kind), step.process,
                     receives ? fmt::format(" from p{}", step.from) : "", step.text.empty() ? "" : ": ", step.text);
}

class Conductor {
 public:
  Conductor(RunningCluster& cluster, const StagedFinding& finding, FaultyKeys keys, double seconds,
            const std::atomic<bool>& stop)
      : cluster_(cluster),
        finding_(finding),
        life_(cluster, finding.cluster, stop),
        adversary_(modules::honest_config<Erased>(finding.experiment), std::move(keys)),
        seconds_(seconds) {
    const world::Trace& given = finding.trace;
    taken_ = {given.protocol, "node", given.seed, finding.experiment.document, "", given.faulty, std::nullopt, {}};
    taken_.stopped = given.stopped;
  }

  // Returns why a step was not taken; empty if all were.
  std::string conduct() {
    life_.start();
    std::vector<world::TraceStep> steps = finding_.trace.steps;
    if (finding_.trace.failure) steps.push_back(finding_.trace.failure->step);
    for (const world::TraceStep& step : steps) {
      const std::size_t number = taken_.steps.size();
      if (const std::string obstacle = take(step); !obstacle.empty())
        return fmt::format("step {} of {} ({}): {}", number, steps.size(), describe_cued(step), obstacle);
      if (taken_.failure) break;
    }
    return "";
  }

  world::Trace& taken() { return taken_; }

 private:
  struct Held {
    world::TraceSend send;
    std::string payload;
  };

  // These return an obstacle, or nothing.
  std::string take(const world::TraceStep& step) {
    std::vector<Held>& own = held_[step.process];
    Cue cue{++number_,
            {step.tick,
             step.kind,
             step.process,
             step.from,
             step.sequence,
             step.message,
             step.timer,
             "",
             step.choices,
             {},
             {},
             "",
             ""},
            static_cast<std::uint32_t>(own.size())};
    cue.step.cut = step.cut;
    if (std::string obstacle = attach_payload(step, cue); !obstacle.empty()) return obstacle;
    CueReport report;
    if (std::string obstacle = await_report(cue, report); !obstacle.empty()) return obstacle;
    world::TraceStep& made = report.step;
    made.tick = static_cast<std::uint64_t>(cluster_.seconds() * 1e6);
    made.kind = step.kind;  // a node that recovers cannot tell whether it ran before
    made.message = step.message;
    made.cut = step.cut;
    if (!report.failure.empty()) {
      taken_.failure = {std::move(made), report.failure};
      return "";
    }
    if (made.choices != step.choices) return "the handler asks for other random choices";
    for (std::size_t at = 0; at < report.payloads.size(); ++at) {
      adversary_.overhear(report.payloads[at]);
      own.push_back({made.sends.at(at), report.payloads[at]});
    }
    taken_.steps.push_back(std::move(made));
    return "";
  }

  std::string attach_payload(const world::TraceStep& step, Cue& cue) {
    if (step.kind == EventKind::kInject) {
      cue.payload = adversary_.sign(step.message).value_or("");
      return cue.payload.empty() ? "it is no message of this protocol, or has a signature that nobody has sent" : "";
    }
    if (step.kind != EventKind::kDeliver) return "";
    const std::vector<Held>& sent = held_[step.from];
    if (step.sequence >= sent.size()) return "no such message was sent";
    const auto& [send, payload] = sent[step.sequence];
    if (!step.text.empty() && send.text != step.text) return fmt::format("{:.80} was sent instead", send.text);
    const bool is_addressed = send.to ? std::ranges::count(*send.to, step.process) > 0
                                      : step.process != step.from && step.process < finding_.experiment.n;
    cue.payload = payload;
    return is_addressed ? "" : "the message was sent to others";
  }

  std::string await_report(const Cue& cue, CueReport& report) {
    constexpr double kPatience = 30;  // seconds: a killed node must start and dial again, perhaps on a busy machine
    cluster_.give_cue(write_cue(cue));
    const double limit = cluster_.seconds() + kPatience;
    // A node whose handler fails reports that before it ends.
    for (bool goes_on = true; cluster_.report_of(cue.number).empty(); goes_on = life_.pump()) {
      if (!goes_on) return cluster_.failure().empty() ? "interrupted" : cluster_.failure();
      if (seconds_ > 0 && cluster_.seconds() > seconds_) return "not within the time";
      if (cluster_.seconds() > limit)
        return cue.payload.empty() ? "the node does not answer" : "the message did not arrive, or was refused";
    }
    report = read_cue_report(cluster_.report_of(cue.number));
    return report.refusal;
  }

  RunningCluster& cluster_;
  const StagedFinding& finding_;
  LifeCycle life_;
  RealAdversary adversary_;
  double seconds_;
  std::uint32_t number_ = 0;
  std::map<std::uint32_t, std::vector<Held>> held_;  // by sender, in order of sequence
  world::Trace taken_;
};

// The run ends where the finding does, so what is still open by then says nothing about the protocol. But a run that
// has tested no safety property is no pass, and the finding's own property always keeps its verdict.
void set_aside_open(const ProtocolEntry& entry, const std::string& sought, VerbResult& result) {
  const auto is_safety = [&](const PropertyVerdict& verdict) {
    const auto property = std::ranges::find(entry.properties, verdict.property, &PropertyInfo::name);
    return property == entry.properties.end() || property->kind == PropertyKind::kAlways;
  };
  const bool has_evidence = std::ranges::any_of(result.verdicts, [&](const PropertyVerdict& verdict) {
    return is_safety(verdict) && verdict.verdict != Verdict::kUnknown;
  });
  std::vector<std::string> open;
  for (PropertyVerdict& verdict : result.verdicts) {
    if (verdict.verdict != Verdict::kUnknown || verdict.property == sought) continue;
    if (!is_safety(verdict)) verdict.note = "the run ends with the finding";
    if (!is_safety(verdict) || (has_evidence && experiment::is_untested(verdict))) open.push_back(verdict.property);
  }
  for (const std::string& property : open) experiment::set_aside(property, result);
}

// Only a safety property is decided by the finding's steps.
PropertyVerdict judge_following(const ProtocolEntry& entry, const std::string& sought, const std::string& obstacle,
                                const VerbResult& result) {
  if (!obstacle.empty()) return {kFollowed, Verdict::kUnknown, 0, "cannot follow " + obstacle};
  const std::string all = fmt::format("the nodes took all {} steps", result.metrics.at("steps"));
  const auto property = std::ranges::find(entry.properties, sought, &PropertyInfo::name);
  const bool is_decided = property != entry.properties.end() && property->kind == PropertyKind::kAlways &&
                          std::ranges::count(result.verdicts, sought, &PropertyVerdict::property) > 0;
  if (sought.empty() || is_decided || experiment::exit_status(result) == experiment::kExitViolated)
    return {kFollowed, Verdict::kHolds, 0, all};
  return {kFollowed, Verdict::kUnknown, 0, fmt::format("{}, but these alone do not decide {}", all, sought)};
}

}  // namespace

StagedFinding stage_finding(world::Trace trace, const std::filesystem::path& file,
                            const std::vector<std::string>& settings) {
  const bool is_alone = world::is_of_protocol_alone(trace);
  if (trace.experiment.is_object()) trace.experiment.erase("verify");
  if (trace.experiment.is_object() && is_alone) trace.experiment.erase("faults");  // its adversary is no strategy
  if (trace.experiment.contains("deploy") && trace.experiment["deploy"].is_object())
    trace.experiment["deploy"].erase("embedded");  // these nodes are Parley's own
  for (const std::string& setting : settings) experiment::apply_setting(trace.experiment, setting);
  if (!trace.experiment.contains("protocol"))
    throw InputError(file.string(), "line 1", "expected the trace of a protocol, which nodes can run");
  StagedFinding staged{{}, verbs::experiment_of(trace, file), {}, {}};
  staged.cluster = without_clocks(staged.experiment);
  const ErasedConfig config = modules::honest_config<Erased>(staged.experiment);
  const std::uint32_t processes = process_count(config);
  if (trace.failure && trace.violation.empty()) trace.violation = kHandlersReturn.name;
  if (trace.failure && is_alone) wrap_timer(config, trace.failure->step);
  for (world::TraceStep& step : trace.steps) {
    if (std::max(step.process, step.from) >= processes)
      throw InputError(file.string(), "", fmt::format("expected steps of the experiment's {} processes", processes));
    if (is_alone) wrap_timer(config, step);
    if (step.kind == EventKind::kInject) staged.faulty.insert(ProcessId{step.from});
  }
  for (const std::uint32_t id : trace.faulty)
    if (id < processes) staged.faulty.insert(ProcessId{id});
  staged.trace = std::move(trace);
  return staged;
}

VerbResult follow_finding(RunningCluster& cluster, const StagedFinding& finding, FaultyKeys keys, double seconds,
                          const std::atomic<bool>& stop) {
  Conductor conductor(cluster, finding, std::move(keys), seconds, stop);
  const std::string obstacle = conductor.conduct();
  world::Trace& taken = conductor.taken();
  const std::optional<world::FailedStep> failure = std::exchange(taken.failure, std::nullopt);
  const ProtocolEntry& entry = verbs::find_protocol(finding.experiment);
  entry.complete(finding.experiment, taken, SIZE_MAX);  // only the crashes lack a state
  VerbResult result = entry.replay(finding.experiment, taken);
  if (failure)
    result.verdicts.push_back({std::string(kHandlersReturn.name), Verdict::kViolated, 0,
                               fmt::format("at process {} the handler {}", failure->step.process, failure->what)});
  const std::string& sought = finding.trace.violation;
  set_aside_open(entry, sought, result);
  result.verdicts.push_back(judge_following(entry, sought, obstacle, result));
  experiment::add_scope({{}, {}, {{"finding", "only the steps of the finding, one at a time, on real nodes"}}}, result);
  result.verb = "up";
  result.seed = taken.seed;
  result.seconds = cluster.seconds();
  result.metrics["kills"] = cluster.kills();
  const auto own = std::ranges::find(result.verdicts, sought, &PropertyVerdict::property);
  if (failure || (own != result.verdicts.end() && own->verdict == Verdict::kViolated && result.traces.empty()))
    world::set_violation(taken, failure ? kHandlersReturn.name : sought, entry.properties);
  taken.failure = failure;
  verbs::keep_real_run("up.trace.jsonl", std::move(taken), entry.properties, result);
  return result;
}

}  // namespace parley::deploy
