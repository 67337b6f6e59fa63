#include "cli/symbolic/verify_finite.hpp"

#include <chrono>
#include <fmt/ranges.h>

#include "cli/output.hpp"
#include "cli/result/ending.hpp"
#include "cli/symbolic/front_ends.hpp"
#include "cli/symbolic/run_views.hpp"
#include "experiment/engines/scope.hpp"
#include "experiment/kept_files.hpp"
#include "experiment/machine.hpp"
#include "experiment/modules/tool.hpp"
#include "models/finite/readers.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::cli {
namespace {

constexpr std::size_t kDefaultSteps = 10;  // as in Apalache
constexpr std::size_t kMostSourceMib = 64;

void refuse_other_options(const Command& command, bool is_quint) {
  const FiniteCommand& given = command.finite;
  const auto refuse = [](bool is_given, const char* option, const char* what) {
    if (is_given) throw InputError(option, "", fmt::format("applies only to {}", what));
  };
  if (command.files.size() > 1)
    throw InputError(command.files[1].string(), "",
                     "expected one finite specification; a .cfg file goes after --config");
  refuse(command.infer, "--infer", ".pyv models");
  refuse(command.vacuity, "--vacuity", "threshold automata and .pyv models");
  refuse(!command.certificate.empty(), "--certificate", "threshold automata and .pyv models");
  refuse(!command.resilience.empty(), "--resilience", "threshold automata");
  refuse(command.tightest, "--tightest", "threshold automata");
  refuse(!command.engine.empty() && command.engine != "auto", "--engine", "threshold automata");
  refuse(is_quint && !given.config.empty(), "--config", "TLA+");
  refuse(is_quint && !given.cinit.empty(), "--cinit", "TLA+");
  refuse(is_quint && !command.settings.empty(), "--set", "TLA+");
  refuse(!is_quint && !given.main.empty(), "--main", "Quint");
}

// The .cfg file, and over it the options. Properties named in the options replace all of the file's.
finite::TlcConfig configuration(const Command& command, bool is_quint, finite::Spec& spec) {
  const FiniteCommand& given = command.finite;
  const std::filesystem::path beside = std::filesystem::path(command.files[0]).replace_extension(".cfg");
  const std::filesystem::path file = given.config.empty() && !is_quint && exists(beside) ? beside : given.config;
  finite::TlcConfig config;
  if (!file.empty()) config = read_tlc_config(support::read_text_file(file, kMostSourceMib), file.native(), spec);
  for (const std::string& setting : command.settings)
    for (const finite::Override& one : read_tlc_config("CONSTANT " + setting, "--set " + setting, spec).overrides)
      config.overrides.emplace_back(one).reaches_instances = true;
  const auto replace = [&](const char* section, const char* option, const std::vector<std::string>& names) {
    config.sections[section].clear();
    for (const std::string& name : names)
      config.sections[section].push_back({std::string(support::trim(name)), spec.place(option, 0)});
  };
  if (!given.invariants.empty() || !given.temporal.empty() || !given.inductive.empty() || !command.specs.empty()) {
    std::vector<std::string> invariants = given.invariants;
    invariants.insert(invariants.end(), command.specs.begin(), command.specs.end());
    replace("INVARIANT", "--inv", invariants);
    replace("PROPERTY", "--temporal", given.temporal);
    config.checks_deadlock = false;
  }
  if (!given.inductive.empty()) replace("INDUCTIVE", "--inductive", {given.inductive});
  if (!given.init.empty()) replace("INIT", "--init", {given.init});
  if (!given.next.empty()) replace("NEXT", is_quint ? "--step" : "--next", {given.next});
  if (!given.cinit.empty()) replace("CINIT", "--cinit", {given.cinit});
  config.checks_deadlock = given.deadlock.value_or(config.checks_deadlock);
  return config;
}

finite::Problem read_problem(const Command& command, finite::Spec& spec, const std::atomic<bool>& stop) {
  const std::filesystem::path& file = command.files[0];
  const bool is_quint = file.extension() == ".qnt";
  if (!is_quint && file.extension() != ".tla")
    throw InputError(file.string(), "", "expected a .tla or .qnt file, since the options describe a finite instance");
  refuse_other_options(command, is_quint);
  support::read_text_file(file, kMostSourceMib);  // for its errors, which are plainer than the parsers'
  const finite::TlcConfig config = configuration(command, is_quint, spec);
  std::unique_ptr<finite::Definitions> definitions;
  if (is_quint) {
    const QuintOutput output = parse_with_quint(file, command.finite.quint, stop);
    definitions = read_quint(output.tree, output.source_map, file, command.finite.main, spec);
  } else {
    definitions = read_sany(parse_with_sany(file, command.finite.tlc, stop), file, config.overrides, spec);
  }
  return pose_problem(config, spec.place(file.native(), 0), *definitions, spec);
}

// Only a run from an initial state is a test for an implementation, so only that is named as evidence.
void store_run(const Command& command, const finite::Spec& spec, const finite::Report& report, std::size_t at,
               VerbResult& result) {
  const finite::Finding& finding = report.findings[at];
  std::string name = command.files[0].stem().string() + "-" + finding.property;
  std::ranges::replace_if(
      name, [](char c) { return c == ':' || c == '!'; }, '_');
  const std::filesystem::path trace = command.out / (name + ".itf.json");
  const std::filesystem::path page = command.out / (name + ".html");
  move_aside({trace, page});
  if (finding.run.empty()) return;
  write_atomically(trace, run_itf(spec, finding, command.files[0]), false);
  write_atomically(page, run_page(spec, finding, report.instance), false);
  if (finding.verdict == Verdict::kViolated) result.verdicts[at].evidence = trace;
  if (!command.quiet) say("run: {} and {}\n", page.string(), trace.string());
}

void add_finite_verdicts(const finite::Spec& spec, const finite::Report& report, VerbResult& result) {
  for (const finite::Finding& finding : report.findings) {
    result.verdicts.push_back({finding.property, finding.verdict, result.seconds, finding.note, finding.engine});
    result.verdicts.back().strength = finding.engine == "bounded" ? Strength::kBounded : Strength::kExhaustive;
  }
  world::Scope scope;
  scope.limit("instance", true, "one instance of the model" + (report.instance.empty() ? "" : ", " + report.instance));
  scope.limit("length", strength_of(result) == Strength::kBounded,
              fmt::format("only runs of up to {} steps (--length)", report.steps));
  scope.limit("cut_sets", !spec.cut_sets.empty(),
              fmt::format("only a part of the infinite {}", fmt::join(spec.cut_sets, " and ")));
  for (PropertyVerdict& verdict : result.verdicts)
    if (!spec.cut_sets.empty()) verdict.strength = Strength::kBounded;
  add_scope(scope, result);
}

void print_report(const finite::Spec& spec, const finite::Report& report, const VerbResult& result) {
  if (!report.instance.empty()) say("instance: {}\n", report.instance);
  std::set<std::string> shown;
  for (const finite::Finding& finding : report.findings) {
    say("{} {} {} {:.3f}  # {}\n", result.file, finding.property, to_string(finding.verdict), result.seconds,
        finding.note);
    if (shown.insert(finding.note).second) say_text(run_text(spec, finding));
  }
}

}  // namespace

int verify_finite(const Command& command, const std::atomic<bool>& stop) {
  const auto begin = std::chrono::steady_clock::now();
  finite::Spec spec;
  finite::Report report;
  const std::uint64_t max_bytes = command.max_memory_mib ? *command.max_memory_mib << 20 : memory_bytes() / 2;
  finite::Budget budget(stop, max_bytes == 0 ? UINT64_MAX : max_bytes);
  finite::Budget::with_large_stack([&] {
    try {
      const finite::Problem problem = read_problem(command, spec, stop);
      const std::size_t steps = command.depth.value_or(problem.inductive == nullptr ? kDefaultSteps : 0);
      report = verify(spec, problem, {steps, command.threads}, budget);
    } catch (const BuildInterrupted&) {
      report.findings.push_back({"all_specifications", Verdict::kUnknown, "stopped while parsing"});
    }
  });
  VerbResult result;
  result.verb = "verify";
  result.file = command.files[0];
  result.seed = command.seed.value_or(1);
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  result.metrics = {{"specifications", report.findings.size()}, {"depth", report.steps}, {"gates", report.gates}};
  result.details = {{"instance", report.instance}, {"warnings", report.warnings}};
  add_finite_verdicts(spec, report, result);
  for (const std::string& warning : report.warnings) complain("warning: " + warning);
  if (!command.quiet) print_report(spec, report, result);
  return end_verb(command, result, [&] {
    for (std::size_t at = 0; at < report.findings.size(); ++at) store_run(command, spec, report, at, result);
  });
}

}  // namespace parley::cli
