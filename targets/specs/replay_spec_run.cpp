// `replay` of a run in ITF: its steps, and whether the specification still has that run and that violation.
#include "checker/finite/explicit/searches.hpp"
#include "checker/finite/explicit/temporal.hpp"
#include "checker/finite/symbolic/culprits.hpp"
#include "experiment/scope.hpp"
#include "models/finite/builder.hpp"
#include "models/finite/notation.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/lenient_json.hpp"
#include "support/text_file.hpp"
#include "targets/specs/loading.hpp"
#include "targets/specs/run_views.hpp"
#include "targets/specs/spec_job.hpp"

namespace parley::targets {
namespace {

std::vector<finite::Step> stored_steps(finite::Spec& spec, const nlohmann::json& trace) {
  std::vector<finite::Step> run;
  for (const nlohmann::json& state : trace.at("states")) {
    finite::Step& step = run.emplace_back(finite::Step{support::text_or_empty(state, "mbt::actionTaken")});
    for (const auto& [name, pick] : support::member_or_null(state, "mbt::nondetPicks").items())
      if (pick.at("tag") == "Some") step.picks.emplace_back(name, from_itf(spec, pick.at("value")));
    for (const finite::Variable& variable : spec.variables)
      step.state.push_back(from_itf(spec, state.at(spec.symbols[variable.now].name)));
  }
  return run;
}

// Release 0.6 wrote only the description, and the property in the file's name.
finite::Finding stored_finding(const std::filesystem::path& file, const nlohmann::json& trace) {
  const nlohmann::json& meta = support::member_or_null(trace, "#meta");
  const std::string stem = file.stem().stem();
  finite::Finding finding{stem.substr(stem.rfind('-') + 1), Verdict::kUnknown,
                          support::text_or_empty(meta, "description"), "random"};
  if (trace.contains("loop")) finding.loop = trace.at("loop").get<std::size_t>();
  if (!trace.at("states").is_array() || finding.loop.value_or(0) >= trace.at("states").size())
    throw InputError(file.string(), "/states", "expected a list of states, with the one that a loop returns to");
  bool is_violation = support::text_or_empty(meta, "status") == "violation";
  for (const char* words : {") is false ", "no step is possible", "the assertion fails"})
    is_violation |= finding.note.find(words) != std::string::npos && !finding.note.starts_with("starting from");
  if (meta.contains("parley")) {
    const nlohmann::json& own = meta.at("parley");
    if (own.at("version") != 1)
      throw InputError(file.string(), "/#meta/parley/version", "expected 1; a later Parley wrote this file");
    finding.property = own.at("property");
    is_violation = own.at("verdict") == "violated";
  }
  if (is_violation) finding.verdict = Verdict::kViolated;
  return finding;
}

Command posing_command(Command command, const nlohmann::json& meta, const finite::Finding& stored) {
  const nlohmann::json& own = support::member_or_null(meta, "parley");
  const std::filesystem::path source = support::text_or_empty(meta, "source");
  const std::filesystem::path beside = command.files[0].parent_path() / source.filename();
  command.files.clear();
  std::error_code ignored;
  for (const std::filesystem::path& file : {std::filesystem::path(support::text_or_empty(own, "file")), source, beside})
    if (command.files.empty() && is_regular_file(file, ignored)) command.files = {file};
  if (command.files.empty()) throw EnvironmentError("cannot find its specification " + source.string());
  if (own.contains("seed")) command.seed = own.at("seed").get<std::uint64_t>();
  if (!own.is_null())
    adopt_posing_options(own.at("options"), command);
  else if (stored.property == "no_deadlock" || stored.property == "assertions")
    command.own<FiniteCommand>().deadlock = true;
  else if (command.own<FiniteCommand>().invariants.empty())
    command.own<FiniteCommand>().invariants = {stored.property};
  return command;
}

class RunCheck {
 public:
  RunCheck(SpecJob& job, finite::Finding& finding)
      : job_(job), problem_(job.problem), finding_(finding), run_(finding.run) {}

  // Why the run is none of the specification; empty if it is, and then the finding is up to date.
  std::string check() {
    for (std::size_t step = 0; step < run_.size(); ++step)
      if (!is_step(step) && !reread(step))
        return step == 0 ? "its first state is no initial state"
                         : fmt::format("step {} is no step of the specification", step);
    const bool is_named = std::ranges::count(problem_.properties, finding_.property, &finite::Property::name) > 0;
    const bool is_assertion = finding_.property == "assertions";
    if (!is_named && !is_assertion) throw EnvironmentError("the specification no longer checks " + finding_.property);
    const Verdict stored = std::exchange(finding_.verdict, Verdict::kHolds);
    for (const finite::Property& property : problem_.properties)
      if (!is_named || property.name == finding_.property) check(property);
    // A step may have infinitely many cases, so those are tried only if the finding may lie there.
    if (is_assertion || stored == Verdict::kUnknown || !problem_.next->needs_witness[1]) check_way_on();
    if (finding_.verdict == Verdict::kHolds)
      finding_.note = stored == Verdict::kViolated ? "this run no longer violates it" : "in this run";
    return "";
  }

 private:
  void check_way_on() {
    const auto check_defined = [&](finite::Expr formula, const finite::State& now, const finite::State& next) {
      if (finding_.verdict != Verdict::kHolds) return;
      interpreter_.load(now, next, {});
      doubt(interpreter_.find_undefined(formula, true, formula == problem_.next));
    };
    check_defined(problem_.constraint, run_.back().state, {});
    if (run_.size() > 1) check_defined(problem_.action_constraint, run_[run_.size() - 2].state, run_.back().state);
    check_defined(problem_.next, run_.back().state, {});
  }

  bool is_step(std::size_t step) {
    finite::Witnesses witnesses;
    for (finite::ExprNode& node : job_.spec.nodes)
      if (node.op == finite::Op::kExists)
        for (const auto& [name, value] : run_[step].picks)
          if (name == job_.spec.symbols[node.binds[0]].name) witnesses[&node].push_back(value);
    interpreter_.load(step == 0 ? finite::State() : run_[step - 1].state, run_[step].state, witnesses);
    return interpreter_.confirm(step == 0 ? problem_.init : problem_.next, true).has_value();
  }

  // ITF writes a model value as a string, so another state may be written in the same way.
  bool reread(std::size_t step) {
    bool is_found = false;
    job_.workshop.with_model([&](finite::Model& model) {
      finite::Row before;
      for (std::size_t at = 0; step > 0 && at < model.machine.width(); ++at)
        before.push_back(model.machine.from(run_[step - 1].state[at]));
      if (step == 0)
        model.begin();
      else
        model.expand(before.data());
      for (std::size_t at = 0; at < model.reached.size() && !is_found; ++at) {
        finite::State state;
        for (const finite::Word word : finite::Words(model.reached[at], model.machine.width()))
          state.push_back(model.machine.plain(word));
        is_found = std::ranges::equal(state, run_[step].state, {},
                                      [&](finite::Value one) { return from_itf(job_.spec, to_itf(job_.spec, one)); });
        if (is_found) run_[step].state = state;
      }
    });
    return is_found;
  }

  void doubt(finite::Value undefined) {
    if (undefined == nullptr || finding_.verdict == Verdict::kViolated) return;
    finding_.verdict = undefined->number != 0 ? Verdict::kViolated : Verdict::kUnknown;
    finding_.note = undefined->text;
  }

  void check(const finite::Property& property) {
    using enum finite::Lemma::When;
    for (std::size_t step = 0; step < run_.size(); ++step)
      for (const finite::Lemma& lemma : property.lemmas) {
        const bool is_last = step + 1 == run_.size();
        if (lemma.when == (step == 0 ? kEveryStep : kInitially) || (lemma.when == kWithinConstraints && !is_last))
          continue;
        if (lemma.when == kEveryStep)
          interpreter_.load(run_[step - 1].state, run_[step].state, {});
        else
          interpreter_.load(run_[step].state, {}, {});
        if (!interpreter_.confirm(lemma.formula, false)) {
          doubt(interpreter_.find_undefined(lemma.formula, false, false));
          continue;
        }
        finding_.verdict = Verdict::kViolated;
        if (lemma.when == kWithinConstraints) return;
        finding_.note = fmt::format("{} ({}) is false after step {}", lemma.name, lemma.formula->place.text(), step);
        finding_.broken = is_last ? lemma.formula : nullptr;
        return;
      }
    if (!finding_.loop || (problem_.view == nullptr && run_.back().state != run_[*finding_.loop].state)) return;
    finite::Formulas formulas(job_.spec, job_.budget);
    const auto holds = [&](finite::Expr formula) {
      return formulas.holds(formulas.add(formula, true), run_, *finding_.loop);
    };
    if (std::ranges::all_of(problem_.fairness, holds) && !std::ranges::all_of(property.temporal, holds))
      finding_.verdict = Verdict::kViolated;
  }

  SpecJob& job_;
  const finite::Problem& problem_;
  finite::Finding& finding_;
  std::vector<finite::Step>& run_;
  finite::Interpreter interpreter_{job_.spec, job_.budget};
};

// Returns the steps as text. Throws what keeps it from running them.
std::string execute_run(const VerbCall& call, const nlohmann::json& trace, finite::Finding& stored) {
  const nlohmann::json& meta = support::member_or_null(trace, "#meta");
  SpecJob job(call.with(posing_command(call.command, meta, stored)));
  const finite::Turn turn(job.workshop);
  finite::Finding finding = stored;
  finding.run = stored_steps(job.spec, trace);
  const std::string fault = RunCheck(job, finding).check();
  if (!meta.contains("parley") && (!fault.empty() || finding.verdict != stored.verdict))
    throw EnvironmentError("the file does not name its options, and without them " +
                           (fault.empty() ? "the verdict differs" : fault));
  stored.verdict = fault.empty() ? finding.verdict : Verdict::kUnknown;
  stored.note = fault.empty() ? finding.note : "the run diverges: " + fault;
  add_aliases(job.spec, job.problem, job.budget, finding.run);
  return run_text(job.spec, finding, culprits_of(job.spec, finding, job.budget));
}

std::string stored_run_text(const nlohmann::json& trace, finite::Finding finding) {
  finite::Spec spec;
  spec.is_quint = support::text_or_empty(support::member_or_null(trace, "#meta"), "source").ends_with(".qnt");
  for (const auto& [name, value] : trace.at("states").at(0).items())
    if (!name.starts_with('#') && !name.starts_with("mbt::")) finite::Builder(spec, {}).variable(name);
  finding.run = stored_steps(spec, trace);
  return run_text(spec, finding, {});
}

}  // namespace

VerbOutcome replay_spec_run(const VerbCall& call) try {
  constexpr std::size_t kMostMib = 1024;
  const Command& command = call.command;
  VerbResult result;
  result.verb = "replay";
  result.file = command.files[0];
  if (command.files.size() > 1) throw InputError(command.files[1].string(), "", "expected one run of a specification");
  const nlohmann::json trace = support::parse_json(support::read_text_file(result.file, kMostMib), result.file);
  finite::Finding finding = stored_finding(result.file, trace);
  std::string steps = stored_run_text(trace, finding);
  world::Scope scope{{}, {}, {{"run", "only the recorded run"}}};
  try {
    steps = execute_run(call, trace, finding);
  } catch (const std::exception& error) {
    scope.limit("not_executed", true,
                fmt::format("the verdict is as recorded, and the run was not executed again: {}", error.what()));
  }
  experiment::add_scope(scope, result);
  result.verdicts.push_back({finding.property, finding.verdict, 0, finding.note});
  result.metrics["steps"] = static_cast<double>(trace.at("states").size() - 1);
  call.tell("{}{} {}: {}\n", steps, finding.property, to_string(finding.verdict), finding.note);
  return told(std::move(result));
} catch (const nlohmann::json::exception& error) {
  throw InputError(call.command.files[0].string(), "",
                   fmt::format("expected a run in the Informal Trace Format: {}", error.what()));
}

}  // namespace parley::targets
