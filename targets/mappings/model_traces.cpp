// `test --mapping`: each trace of a model becomes a scripted scenario, and is run as any other.
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/scenario/typed.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "targets/mappings/context.hpp"
#include "targets/mappings/script.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kDepartureName = "test-departure";

// What comes before the steps, so that the scenario of a departure stands alone.
std::string preamble_of(const verbs::LoadedScenario& loaded) {
  using scenario::Action;
  scenario::Scenario whole{"", verbs::settings_for(loaded.experiment.document, {})};
  if (const auto plan = loaded.experiment.document.find("faults"); plan != loaded.experiment.document.end())
    whole.steps.push_back({.action = Action::kSet, .text = "faults=" + plan->dump(-1, ' ', true)});
  whole.steps.push_back({Action::kScripted});
  for (const scenario::Step& step : loaded.scenario.steps)
    if (step.action > Action::kSet && step.action != Action::kScripted) whole.steps.push_back(step);
  return format_scenario(whole);
}

// As `_`, `State` and `{view: _}` do.
bool fits_every_state(const scenario::Term& pattern, bool is_whole = true) {
  if (pattern.keys.empty())
    return pattern.is_wildcard() || (is_whole && pattern.items.empty() &&
                                     (pattern.shape == scenario::Term::Shape::kBraces || pattern.is_word("State")));
  return !pattern.is_exact() &&
         std::ranges::all_of(pattern.items, [](const scenario::Term& item) { return fits_every_state(item, false); });
}

struct Departure {
  std::string trace_file;
  mappings::ScriptLine line;
  std::string scenario;  // up to that line
  VerbResult result;
  Experiment experiment;
};

class ModelTraceTest {
 public:
  explicit ModelTraceTest(const SpecContext& context)
      : context_(context),
        mapping_(mappings::parse_mapping(support::read_text_file(context.given.mapping, 16), context.given.mapping)) {
    declare(mapping_.declarations);
  }

  VerbOutcome run(const std::vector<std::filesystem::path>& files) {
    constexpr std::size_t kMostMib = 64;
    const auto begin = std::chrono::steady_clock::now();
    for (const std::filesystem::path& file : files) {
      if (context_.stop.load() || (departure_ && is_violation(*departure_))) break;
      play(mappings::parse_itf(support::read_text_file(file, kMostMib), file.string()));
    }
    VerbResult result = context_.empty_result();
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    result.metrics = {
        {"traces", files.size()}, {"followed_traces", followed_}, {"departing_traces", departed_}, {"states", states_},
        {"steps", steps_},        {"comparisons", comparisons_}};
    for (const auto& [action, lines] : mapping_.on)
      result.metrics["taken_" + action] = static_cast<double>(use_.actions[action]);
    if (departure_) return outcome_of(*departure_, result);
    tell_gaps(result);
    result.verdicts = {summary(files.size(), result.seconds)};
    return {result};
  }

 private:
  static bool is_violation(const Departure& departure) { return departure.result.traces.front().counterexample; }

  void declare(const scenario::Scenario& declarations) {
    const std::string text = format_scenario(declarations);
    if (std::exchange(declared_, text) == text) return;
    loaded_ = verbs::load_scenario(declarations, {}, context_.command.settings);
    options_ = verbs::verb_options(context_.command, loaded_.experiment, context_.stop);
    options_.seed = context_.command.seed.value_or(1);
    preamble_ = preamble_of(loaded_);
    preamble_lines_ = static_cast<std::size_t>(std::ranges::count(preamble_, '\n'));
    verbs::refuse_missing_links(verbs::find_protocol(loaded_.experiment), loaded_.experiment);
    adapt_ = context_.prepare(loaded_.experiment);
    // So that an error in a declaration names its own line.
    loaded_.scenario.steps.push_back({scenario::Action::kScripted});
    verbs::test_scenario(loaded_, options_, true, adapt_);
  }

  // The initial state may choose the instance. Takes such lines out of the script.
  void declare_initial_state(std::vector<mappings::ScriptLine>& script) {
    scenario::Scenario all = mapping_.declarations;
    std::erase_if(script, [&](const mappings::ScriptLine& line) {
      if (line.state > 0 || !(line.text.starts_with("set ") || line.text.starts_with("byzantine "))) return false;
      const std::string in_its_line = std::string(line.mapping_line - 1, '\n') + line.text;
      all.steps.push_back(scenario::parse_scenario(in_its_line, all.file).steps.front());
      return true;
    });
    declare(all);
  }

  std::string text_of(std::span<const mappings::ScriptLine> script) const {
    std::string text = preamble_;
    for (const mappings::ScriptLine& line : script) {
      text += line.text;
      if (&line == script.data() || (&line - 1)->state != line.state)
        text += fmt::format("  # state {}: {}", line.state, name_of(line));
      text += '\n';
    }
    return text;
  }

  // The initial state needs no section, so its action may be any text.
  static std::string name_of(const mappings::ScriptLine& line) { return line.state == 0 ? "initial" : line.action; }

  VerbResult test_script(const mappings::ItfTrace& trace, std::span<const mappings::ScriptLine> script) try {
    loaded_.scenario = scenario::parse_scenario(text_of(script), trace.file);
    for (const scenario::Step& step : loaded_.scenario.steps)
      if (step.line > preamble_lines_ && (step.is_declaration() || step.action == scenario::Action::kExpectProperty))
        loaded_.scenario.refuse(step, "expected this line before the first section, because it is about the whole run");
    return verbs::test_scenario(loaded_, options_, true, adapt_);
  } catch (const InputError& error) {
    if (error.file() != trace.file || !error.place().starts_with("line ") || script.empty()) throw;
    const std::size_t number = std::max<std::size_t>(std::stoull(error.place().substr(5)), preamble_lines_ + 1);
    const mappings::ScriptLine& line = script[std::min(number - preamble_lines_, script.size()) - 1];
    throw InputError(
        mapping_.declarations.file, fmt::format("line {}", line.mapping_line),
        fmt::format("{} (state {} of {} makes it: {:.200})", error.expectation(), line.state, trace.file, line.text));
  }

  void play(const mappings::ItfTrace& trace) {
    std::vector<mappings::ScriptLine> script = mappings::script_of(mapping_, trace, use_);
    declare_initial_state(script);
    states_ += trace.states.size();
    VerbResult one = test_script(trace, script);
    const std::size_t last = one.details.at("last_line");
    const std::size_t played = last > preamble_lines_ ? last - preamble_lines_ : 0;
    if (one.verdicts.front().verdict == Verdict::kHolds && played == script.size()) {
      ++followed_;
      count_checks(script);
    } else if (one.traces.empty()) {
      undecided_ = fmt::format("{} ended early: {}", trace.file, one.verdicts.front().note);
    } else {
      ++departed_;
      Departure found{trace.file, played == 0 ? mappings::ScriptLine{} : script[played - 1],
                      text_of(std::span(script).first(played)), std::move(one), loaded_.experiment};
      if (!departure_ || is_violation(found) || found.line.state < departure_->line.state)
        departure_ = std::move(found);
    }
  }

  // A comparison counts only once an action of the model has driven the code.
  void count_checks(std::span<const mappings::ScriptLine> script) {
    using scenario::Action;
    const std::size_t steps_before = steps_;
    for (const scenario::Step& step : loaded_.scenario.steps) {
      if (step.line <= preamble_lines_) continue;
      const mappings::ScriptLine& line = script[step.line - preamble_lines_ - 1];
      const bool drives = step.action <= Action::kStop || step.action == Action::kRun || step.action == Action::kAt;
      if (drives && line.state > 0) ++steps_;
      forbids_others_ = forbids_others_ || step.action == Action::kExpectOther;
      const bool can_fail = step.action != Action::kExpectState || !fits_every_state(lowered(step.term));
      if (step.is_expectation() && can_fail && line.depends_on_model && steps_ > steps_before) ++comparisons_;
    }
  }

  void tell_gaps(VerbResult& result) {
    std::vector<std::string> uncompared;
    std::ranges::set_difference(use_.variables, use_.compared, std::back_inserter(uncompared));
    if (!uncompared.empty())
      result.lines.push_back(fmt::format("no expectation refers to the variables {}", fmt::join(uncompared, ", ")));
    std::set<std::size_t> unused;
    const auto look_at = [&](const std::vector<mappings::MappingLine>& section) {
      for (const mappings::MappingLine& line : section)
        if (!use_.lines.contains(line.number)) unused.insert(line.number);
    };
    look_at(mapping_.compare);
    for (const auto& [action, section] : mapping_.on)
      if (use_.actions[action] > 0) look_at(section);
    if (!forbids_others_)
      result.lines.emplace_back("messages that only the code sends go unnoticed; add: expect no other * -> *");
    for (const std::size_t number : unused)
      result.lines.push_back(fmt::format("{}:{}: this line never applied", mapping_.declarations.file, number));
  }

  PropertyVerdict summary(std::size_t traces, double seconds) const {
    PropertyVerdict verdict{std::string(kConformanceVerdict), Verdict::kUnknown, seconds,
                            fmt::format("the code follows {} of {} traces", followed_, traces)};
    std::vector<std::string> untaken;
    for (const auto& [action, count] : use_.actions)
      if (count == 0) untaken.push_back(action);
    if (followed_ < traces) {
      verdict.note += "; " + (context_.stop.load() ? "stopped by --timeout or an interrupt" : undecided_);
    } else if (steps_ == 0) {
      verdict.note += ", but no action made it take a step; add steps under `on ACTION`";
    } else if (comparisons_ == 0) {
      verdict.note += ", but nothing was compared with the model; add expectations with $VARIABLE under `compare`";
    } else if (!untaken.empty()) {
      verdict.note += fmt::format(", but no trace takes the action {}", fmt::join(untaken, ", "));
    } else {
      verdict.verdict = Verdict::kHolds;
    }
    return verdict;
  }

  VerbOutcome outcome_of(Departure& departure, VerbResult& result) const {
    const mappings::ScriptLine& line = departure.line;
    const std::string place = fmt::format("state {} ({}) of {}", line.state, name_of(line), departure.trace_file);
    if (departure.experiment.document != loaded_.experiment.document) context_.prepare(departure.experiment);
    result.traces = std::move(departure.result.traces);
    result.files = {{std::string(scenario::kExtension), departure.scenario}};
    verbs::rename_finding(std::string(kDepartureName), result);
    result.metrics["first_departing_state"] = static_cast<double>(line.state);
    const experiment::KeptTrace& kept = result.traces.front();
    if (kept.counterexample) {
      result.verdicts = {{kept.trace.violation, Verdict::kViolated, result.seconds, "in " + place}};
      if (context_.explain_nodes) context_.explain_nodes(result);
      return {result};
    }
    const std::string found = departure.result.details.at("found");
    result.verdicts = {{std::string(kConformanceVerdict), Verdict::kViolated, result.seconds,
                        fmt::format("{} of {} traces depart; the earliest in {}: {}: {}", departed_,
                                    departed_ + followed_, place, line.text, found)}};
    return context_.departure(
        result, "the code follows each trace of the model",
        {"The first difference",
         {{{}, "the model is in " + place},
          {{}, fmt::format("{}:{} asks: {}", mapping_.declarations.file, line.mapping_line, line.text)},
          {{}, "but " + found}}});
  }

  const SpecContext& context_;
  mappings::ModelMapping mapping_;
  verbs::LoadedScenario loaded_;
  VerbOptions options_;
  std::string preamble_;
  std::size_t preamble_lines_ = 0;
  std::optional<std::string> declared_;
  bool forbids_others_ = false;
  verbs::AdaptCampaign adapt_;
  mappings::MappingUse use_;
  std::size_t states_ = 0;
  std::size_t steps_ = 0;
  std::size_t comparisons_ = 0;
  std::size_t followed_ = 0;
  std::size_t departed_ = 0;
  std::string undecided_;
  std::optional<Departure> departure_;  // the one at the earliest state
};

}  // namespace

VerbOutcome follow_model_traces(const SpecContext& context) {
  const std::vector<std::filesystem::path> files =
      verbs::scenario_files(context.command.files, mappings::kItfExtension);
  return ModelTraceTest(context).run(files);
}

}  // namespace parley::targets
