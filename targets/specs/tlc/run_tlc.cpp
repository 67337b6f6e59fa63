#include "targets/specs/tlc/run_tlc.hpp"

#include "checker/finite/explicit/random_runs.hpp"
#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/explicit/spec_system.hpp"
#include "experiment/kept_files.hpp"
#include "targets/specs/spec_job.hpp"
#include "targets/specs/tlc/loading_errors.hpp"
#include "targets/specs/tlc/state_dump.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace tlc {
namespace {

// As in TLC.
constexpr double kSecondsBetweenReports = 60;

class Check final : finite::CensusObserver {
 public:
  Check(const Arguments& given, const Messages& messages, SpecJob& job)
      : given_(given),
        messages_(messages),
        job_(job),
        workshop_(job.workshop),
        runs_(workshop_.result),
        notation_(job.spec, job.problem),
        dump_(given.dump, notation_, actions_of(job.problem)) {}

  Status run() {
    {
      const finite::Turn turn(workshop_);
      if (given_.simulates && job_.problem.has_behavior)
        simulate();
      else
        search();
      conclude(workshop_);
    }
    dump_.close();
    complete_report(job_.spec, job_.problem, runs_, job_.command.threads, job_.budget, job_.report);
    for (const std::string& warning : job_.report.warnings) messages_.warn(warning);
    const Status status = tell_outcome();
    if (given_.has_coverage && !coverage_.empty()) tell_coverage();
    if (given_.simulates)
      tell_runs();
    else
      tell_counts();
    return status;
  }

 private:
  void on_state(std::size_t number, const finite::State& state, bool is_initial) override {
    dump_.add_state(number, state, is_initial);
  }

  void on_step(std::size_t from, std::size_t to, std::size_t action) override { dump_.add_step(from, to, action); }

  bool goes_on_after(std::size_t property, const finite::Counterexample& violation) override {
    if (!given_.continues) return false;
    tell_violation(property, violation);
    passed_over_.insert(job_.problem.properties[property].name);
    return true;
  }

  // The search that follows meets the same flaws and obstacles again.
  void count_initial_states() {
    messages_.tell(Message::kComputingInitial, "Computing initial states...");
    finite::obstacle_of([&] {
      workshop_.with_model([](finite::Model&) {});  // constants have their effects now
      const finite::Scoped muted(job_.spec.surroundings.is_muted, true);
      finite::SpecSystem system(workshop_, true, false);
      system.begin();
      explore::StateList all;
      system.initial(all);
      std::vector<std::span<const finite::Word>> keys;
      keys.reserve(all.size());
      for (std::size_t at = 0; at < all.size(); ++at) keys.emplace_back(all[at], system.key_width());
      std::ranges::sort(keys, std::ranges::lexicographical_compare);
      initial_ = all.size();
      distinct_initial_ = keys.size() - std::ranges::unique(keys, std::ranges::equal).size();
    });
    messages_.tell(Message::kInitialStates,
                   fmt::format("Finished computing initial states: {} distinct state{} generated at {}.",
                               distinct_initial_, distinct_initial_ == 1 ? "" : "s", time_stamp()));
  }

  bool is_time_to_report() {
    if (job_.seconds() < reported_at_ + kSecondsBetweenReports) return false;
    reported_at_ = job_.seconds();
    return true;
  }

  void search() {
    count_initial_states();
    explore::Limits limits;
    limits.max_bytes = workshop_.max_bytes - workshop_.max_bytes / 8;  // the rest is for memos
    limits.progress = [this](const explore::Progress& so_far) {
      if (is_time_to_report())
        tell_progress(so_far.depth + 1, counts_text(initial_ + so_far.transitions, so_far.states, false));
    };
    const bool wants_census = given_.continues || given_.has_coverage || !given_.dump.file.empty();
    if (wants_census && job_.problem.is_stateful)
      messages_.warn("-continue, -coverage and -dump have no effect where steps use registers, statistics or files");
    if (wants_census && !job_.problem.is_stateful && job_.problem.has_behavior)
      coverage_ = take_census(workshop_, *this);
    else
      search_states(workshop_, with_early_lassos(workshop_, limits));
    const auto is_temporal = [](const finite::Property& one) { return !one.temporal.empty(); };
    const bool has_ended = runs_.is_exhaustive || (job_.spec.surroundings.wants_exit && runs_.cut_short.empty());
    if (!has_ended || std::ranges::none_of(job_.problem.properties, is_temporal)) return;
    messages_.tell(Message::kCheckingTemporal,
                   fmt::format("Checking temporal properties for the complete state space with {} total distinct "
                               "states at ({})",
                               runs_.distinct, time_stamp()));
    limits.progress = nullptr;
    search_lassos(workshop_, limits);
  }

  void simulate() {
    const finite::Sampling wanted{job_.command.seed.value_or(1), job_.command.own<verbs::VerifyCommand>().depth,
                                  job_.command.runs};
    sample_runs(workshop_, wanted, [this](const finite::RandomRuns& so_far) {
      if (is_time_to_report()) tell_sampled(so_far.runs, so_far.states);
    });
  }

  void tell_trace(const Trace& trace, bool is_temporal = false) {
    if (trace.steps.empty()) return;
    std::vector<finite::Step> shown = trace.steps;
    add_aliases(job_.spec, job_.problem, job_.budget, shown);
    if (is_temporal)
      messages_.error(Message::kLassoFollows, "The following behavior constitutes a counter-example:\n");
    else
      messages_.error(Message::kRunFollows, "The behavior up to this point is:");
    notation_.print({shown, trace.loop}, given_.shows_only_changes, messages_);
    store(trace);
  }

  // Under -continue, the files get the first.
  void store(const Trace& trace) {
    if (std::exchange(has_stored_, true)) return;
    for (const auto& [format, file] : given_.trace_files) {
      if (format == "tlc") {
        messages_.warn("-dumpTrace tlc has no effect; Parley writes the formats json and tla");
        continue;
      }
      const std::string text = format == "json" ? notation_.as_json(trace) : notation_.as_module(trace, file.stem());
      experiment::write_atomically(absolute(file), text, false);
      messages_.listener.answer(fmt::format("\"CounterExample written: {}\"\n", file.string()));
    }
  }

  Status tell_violation(std::size_t property, const finite::Counterexample& violation) {
    using enum finite::Lemma::When;
    const std::string& name = job_.problem.properties[property].name;
    if (violation.temporal != nullptr) {
      messages_.error(Message::kTemporalProperty, fmt::format("Temporal property {} was violated.\n", name));
      tell_trace(violation.is_final ? Trace{violation.run} : Trace{violation.run, violation.loop}, true);
      return violation.is_final ? Status::kSafety : Status::kLiveness;
    }
    const finite::Lemma::When when = violation.lemma->when;
    if (when == kWithinConstraints) {
      messages_.error(Message::kDeadlock, "Deadlock reached.");
    } else if (when == kEveryStep) {
      messages_.error(Message::kActionProperty, fmt::format("Action property {} is violated.", name));
    } else if (violation.run.size() > 1) {
      messages_.error(Message::kInvariant, fmt::format("Invariant {} is violated.", name));
    } else {
      messages_.error(
          when == kInitially ? Message::kPropertyInitially : Message::kInvariantInitially,
          fmt::format("{} {} is violated by the initial state:\n{}", when == kInitially ? "Property" : "Invariant",
                      name, notation_.state(violation.run.at(0).state)));
      store({violation.run});
      return when == kInitially ? Status::kLiveness : Status::kSafety;
    }
    tell_trace({violation.run});
    return when == kWithinConstraints ? Status::kDeadlock : when == kEveryStep ? Status::kLiveness : Status::kSafety;
  }

  // `property` is empty for a step. In an initial state, TLC has one status for every failure.
  Status tell_undefined(const std::string& property, const finite::Counterexample& doubt) {
    const std::string& reason = doubt.undefined->text;
    Status status = Status::kUndefinedStep;
    if (property.empty() && doubt.undefined->number != 0 && !doubt.run.empty()) {
      messages_.error(Message::kAssertion, "The first argument of Assert evaluated to FALSE:\n" + reason);
      status = Status::kAssertion;
    } else if (property.empty() || doubt.lemma->when == finite::Lemma::When::kWithinConstraints) {
      messages_.error(Message::kGeneral, "A term is undefined at " + reason);
    } else if (doubt.lemma->when == finite::Lemma::When::kEveryStep) {
      messages_.error(Message::kUndefinedActionProperty,
                      fmt::format("Evaluating action property {} failed.\n{}", property, reason));
      status = Status::kLiveness;
    } else {
      messages_.error(Message::kUndefinedInvariant,
                      fmt::format("Evaluating invariant {} failed.\n{}", property, reason));
      if (doubt.run.size() > 1) status = Status::kUndefinedInvariant;
    }
    tell_trace({doubt.run});
    return status;
  }

  // TLC ends at one error. A search for loops may have found several, and TLC would meet a finite one first.
  std::optional<Status> tell_flaws() {
    std::optional<Status> status;
    if (runs_.undefined_step) status = tell_undefined("", *runs_.undefined_step);
    for (std::size_t at = 0; at < runs_.properties.size(); ++at) {
      const finite::SearchResult::OfProperty& known = runs_.properties[at];
      const std::string& name = job_.problem.properties[at].name;
      if (known.violation && !passed_over_.contains(name)) {
        const Status own = tell_violation(at, *known.violation);
        if (!status || known.violation->is_final) status = own;
      } else if (known.undefined) {
        status = status.value_or(tell_undefined(name, *known.undefined));
      }
    }
    return status;
  }

  void tell_finding(const finite::Finding& finding) const {
    messages_.error(Message::kGeneral,
                    fmt::format("{} is {}: {}", finding.property, to_string(finding.verdict), finding.note));
  }

  // A constant definition that the specification has as a conjunct of its own, and that is false. Or else null.
  finite::Expr false_conjunct(finite::Expr init) {
    if (init->op == finite::Op::kNamed && init->free.empty())
      return workshop_.value(init) == job_.spec.values.boolean(false) ? init : nullptr;
    for (std::size_t at = 0; init->op == finite::Op::kAnd && at < init->args.size(); ++at)
      if (finite::Expr found = false_conjunct(init->args[at])) return found;
    return nullptr;
  }

  // TLC takes these two ways to check nothing for mistakes.
  std::optional<Status> tell_vacuity(bool has_no_state) {
    if (finite::Expr culprit = has_no_state ? false_conjunct(job_.problem.init) : nullptr) {
      messages_.error(Message::kTrivialSpecification,
                      fmt::format("The spec is trivially false because {} is false.", culprit->text));
      return Status::kBadConfiguration;
    }
    const auto is_temporal = [](const finite::Property& one) { return !one.temporal.empty(); };
    const auto vacuous = std::ranges::count_if(runs_.properties, &finite::SearchResult::OfProperty::is_vacuous);
    if (vacuous == 0 || vacuous < std::ranges::count_if(job_.problem.properties, is_temporal)) return std::nullopt;
    messages_.error(Message::kTautology, "Temporal formula is a tautology (its negation is unsatisfiable).");
    return Status::kUndecidedLiveness;
  }

  // Only what the report says to hold is a success.
  Status tell_outcome() {
    if (const std::optional<Status> status = tell_flaws()) {
      for (const finite::Finding& finding : job_.report.findings)
        if (finding.verdict != Verdict::kHolds && runs_.conclusions.contains(finding.property)) tell_finding(finding);
      return *status;
    }
    const bool is_empty = runs_.is_exhaustive && runs_.distinct == 0 && !job_.spec.variables.empty();
    if (const std::optional<Status> status = tell_vacuity(is_empty)) return *status;
    if (is_empty) messages_.warn("no state satisfies the initial predicate and the constraints");
    for (const finite::Finding& finding : job_.report.findings) {
      // Without a run, a violation is about the whole search. So is a postcondition that has no value.
      const bool is_violated = finding.verdict == Verdict::kViolated || runs_.conclusions.contains(finding.property);
      if (finding.verdict == Verdict::kHolds || passed_over_.contains(finding.property) || (is_empty && !is_violated))
        continue;
      tell_finding(finding);
      if (is_violated) return Status::kAssumption;
      return runs_.is_exhaustive && !workshop_.stop ? Status::kUndecidedLiveness : Status::kOther;
    }
    if (!runs_.cut_short.empty()) {
      messages_.error(Message::kGeneral, "The search is incomplete: " + runs_.cut_short);
      return Status::kOther;
    }
    if (passed_over_.empty() && !given_.simulates)
      messages_.tell(Message::kSuccess,
                     fmt::format("Model checking completed. No error has been found.\n"
                                 "  An estimate of the probability that some reachable state was not checked\n"
                                 "  because two distinct states had the same fingerprint:\n"
                                 "  calculated (optimistic):  val = {:.1E}",
                                 runs_.metrics["collision_probability"]));
    return Status::kSuccess;
  }

  void tell_coverage() const {
    const finite::ExprNode* init = job_.problem.init;
    const auto named = std::ranges::find(init->args, finite::Op::kNamed, &finite::ExprNode::op);
    messages_.tell(Message::kCoverageStart, "The coverage statistics at " + time_stamp());
    messages_.tell(Message::kInitialCoverage,
                   fmt::format("<{} {}>: {}:{}", named == init->args.end() ? "Init" : (*named)->text,
                               notation_.range(init->place), distinct_initial_, initial_));
    for (const finite::ActionCount& action : coverage_)
      messages_.tell(Message::kActionCoverage, fmt::format("<{} {}>: {}:{}", action.name, notation_.range(action.place),
                                                           action.discoveries, action.steps));
    messages_.tell(Message::kCoverageEnd, "End of statistics.");
  }

  // The length of the queue is not known. TLC writes -1 for such a number.
  static std::string counts_text(std::uint64_t generated, std::uint64_t distinct, bool is_complete) {
    return fmt::format("{} states generated, {} distinct states found, {} states left on queue.", generated, distinct,
                       is_complete ? 0 : -1);
  }

  void tell_progress(std::size_t depth, const std::string& counts) const {
    messages_.tell(Message::kProgress, fmt::format("Progress({}) at {}: {}", depth, time_stamp(), counts));
  }

  void tell_counts() {
    const std::string counts =
        counts_text(std::max(job_.spec.surroundings.statistics.generated, initial_),
                    std::max(runs_.distinct, distinct_initial_), runs_.is_exhaustive || !job_.problem.has_behavior);
    if (messages_.is_tool) tell_progress(std::max<std::size_t>(runs_.states, 1), counts);
    messages_.tell(Message::kCounts, counts);
    if (runs_.is_exhaustive)
      messages_.tell(Message::kDepth, fmt::format("The depth of the complete state graph search is {}.", runs_.states));
  }

  void tell_sampled(std::uint64_t runs, std::uint64_t states) const {
    messages_.tell(Message::kSimulationProgress,
                   messages_.is_tool ? fmt::format("Progress({}) at {}: {} states generated, -1 distinct states found, "
                                                   "-1 states left on queue.",
                                                   runs, time_stamp(), states)
                                     : fmt::format("Progress: {} states checked, {} traces generated", states, runs));
  }

  void tell_runs() {
    const auto states = static_cast<std::uint64_t>(runs_.metrics["steps"]);
    tell_sampled(runs_.sampled, states);
    messages_.tell(Message::kSimulationCounts,
                   fmt::format("The number of states generated: {}\nSimulation using seed {} and aril 0", states,
                               static_cast<std::int64_t>(job_.command.seed.value_or(1))));
  }

  const Arguments& given_;
  const Messages& messages_;
  SpecJob& job_;
  finite::Workshop& workshop_;
  finite::SearchResult& runs_;
  Notation notation_;
  StateDump dump_;
  std::vector<finite::ActionCount> coverage_;
  std::set<std::string> passed_over_;  // properties whose violations -continue has reported
  std::uint64_t initial_ = 0;
  std::uint64_t distinct_initial_ = 0;
  double reported_at_ = 0;
  bool has_stored_ = false;
};

Status load_and_check(const Arguments& given, const Messages& messages, const std::atomic<bool>& stop) {
  const Command& command = given.command;
  messages.tell(given.simulates ? Message::kSimulationMode : Message::kSearchMode,
                fmt::format("Running {} with {} worker{}.",
                            given.simulates ? "Random Simulation" : "breadth-first search Model-Checking",
                            command.threads, command.threads == 1 ? "" : "s"));
  std::optional<SpecJob> job;
  try {
    job.emplace(VerbCall{command, stop, messages.listener}, given.simulates);
  } catch (const InputError& error) {
    return tell_loading_error(error, command, messages, stop);
  }
  tell_modules(job->spec, messages);
  for (const std::string& warning : given.warnings) messages.warn(warning);
  return Check(given, messages, *job).run();
}

}  // namespace
}  // namespace tlc

VerbOutcome run_tlc(const VerbCall& call) {
  const std::vector<std::string>& words = call.command.own_words;
  tlc::Messages messages(call.listener);
  messages.is_tool = std::ranges::count(words, "-tool") > 0;
  tlc::Arguments given;
  try {
    given = tlc::read_arguments(words);
  } catch (const InputError& error) {
    messages.error(tlc::Message::kBadOption, error.what());
    return only_status(static_cast<int>(tlc::Status::kBadOption));
  }
  if (given.wants_help) {
    call.listener.answer(tlc::usage());
    return only_status(static_cast<int>(tlc::Status::kSuccess));
  }
  messages.is_tool = given.is_tool;
  messages.shows_warnings = given.shows_warnings;
  messages.tell(tlc::Message::kVersion, "Parley " PARLEY_VERSION);
  tlc::Status status = tlc::Status::kOther;
  try {
    finite::Budget::with_large_stack([&] { status = tlc::load_and_check(given, messages, call.stop); });
  } catch (const std::runtime_error& error) {
    messages.error(tlc::Message::kGeneral, error.what());
  } catch (const std::bad_alloc&) {
    messages.error(tlc::Message::kGeneral, "the memory is full");
  }
  messages.finish();
  return only_status(static_cast<int>(status));
}

}  // namespace parley::targets
