// `synthesize`: values of a model's unknowns for which all specifications hold, and the weakest of them.
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <string>
#include <string_view>

#include "checker/smt/synthesis/synthesis.hpp"
#include "experiment/interrupt.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"
#include "targets/automata/options.hpp"
#include "targets/core/stop_guard.hpp"
#include "verbs/verify/verify_command.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {
namespace {

std::optional<std::int64_t> bounded_number(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  constexpr std::int64_t kLargest = 1'000'000;
  if (error != std::errc() || end != text.data() + text.size() || value < -kLargest || value > kLargest)
    return std::nullopt;
  return value;
}

UnknownRange range_of(const std::string& text) {
  const std::size_t equals = text.find('=');
  const std::size_t dots = text.find("..", equals == std::string::npos ? 0 : equals);
  if (equals != std::string::npos && dots != std::string::npos) {
    const auto low = bounded_number(support::trim(std::string_view(text).substr(equals + 1, dots - equals - 1)));
    const auto high = bounded_number(support::trim(std::string_view(text).substr(dots + 2)));
    if (low && high) return {.name = std::string(support::trim(text.substr(0, equals))), .low = *low, .high = *high};
  }
  throw InputError("--range", "",
                   "expected NAME=LOW..HIGH with whole numbers from -1000000 to 1000000, found '" + text + "'");
}

std::map<std::string, std::string> thresholds_of(const std::vector<std::string>& texts) {
  std::map<std::string, std::string> result;
  for (const std::string& text : texts) {
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || support::trim(text.substr(0, equals)).empty())
      throw InputError("--threshold", "", "expected NAME=EXPRESSION, found '" + text + "'");
    result[std::string(support::trim(text.substr(0, equals)))] = text.substr(equals + 1);
  }
  return result;
}

std::string values_text(const std::vector<UnknownRange>& unknowns, const std::vector<std::int64_t>& values) {
  std::string text;
  for (std::size_t i = 0; i < values.size(); ++i)
    text += fmt::format("{}{}={}", i == 0 ? "" : " ", unknowns[i].name, values[i]);
  return text;
}

nlohmann::json values_json(const std::vector<UnknownRange>& unknowns, const std::vector<std::int64_t>& values) {
  nlohmann::json object = nlohmann::json::object();
  for (std::size_t i = 0; i < values.size(); ++i) object[unknowns[i].name] = values[i];
  return object;
}

VerbResult to_verb_result(const SynthesisResult& found, const std::string& file, double seconds) {
  VerbResult result = verbs::empty_result("synthesize", file);
  result.seconds = seconds;
  const bool complete = found.undecided.empty() && found.gap.empty();
  const Verdict none = complete ? Verdict::kViolated : Verdict::kUnknown;
  result.verdicts.push_back({.property = "some_values_satisfy_all",
                             .verdict = found.solutions.empty() ? none : Verdict::kHolds,
                             .seconds = seconds,
                             .note = found.gap.empty() ? "" : "incomplete search: " + found.gap,
                             .strength = Strength::kProved});
  const auto count = [](std::size_t number) { return static_cast<double>(number); };
  result.metrics = {{"candidates", count(found.candidates)},      {"inadmissible", count(found.inadmissible)},
                    {"verified", count(found.verified)},          {"counterexamples", count(found.counterexamples)},
                    {"undecided", count(found.undecided.size())}, {"not_looked_at", count(found.not_looked_at)},
                    {"solutions", count(found.solutions.size())}};
  return result;
}

nlohmann::json solutions_json(const SynthesisResult& found) {
  nlohmann::json list = nlohmann::json::array();
  for (const Solution& solution : found.solutions)
    list.push_back({{"values", values_json(found.ranges, solution.values)}, {"weakest", solution.weakest}});
  return list;
}

void tell_solutions(const VerbCall& call, const SynthesisResult& found) {
  for (const UnknownRange& range : found.ranges)
    call.tell("unknown {} from {} to {}\n", range.name, range.low, range.high);
  for (const Solution& solution : found.solutions)
    call.tell("{}{}\n", values_text(found.ranges, solution.values), solution.weakest ? "  (weakest)" : "");
  for (const auto& values : found.undecided) call.tell("{}  (undecided)\n", values_text(found.ranges, values));
  if (found.not_looked_at > 0) call.tell("up to {} candidates were not examined\n", found.not_looked_at);
}

}  // namespace

VerbOutcome synthesize_thresholds(const VerbCall& call) {
  const Command& command = call.command;
  const experiment::StopRelay relay(call.stop);
  verbs::keep_freed_memory();
  StopGuard guard(command, call.listener, "synthesize", "some_values_satisfy_all", relay.token());
  SynthesisOptions options;
  for (const std::string& text : command.own<SynthesizeCommand>().ranges) options.ranges.push_back(range_of(text));
  options.verify.specs = command.own<verbs::VerifyCommand>().specs;
  options.verify.threads = command.threads;
  if (!command.engine.empty()) options.verify.engine = command.engine;
  options.verify.stop = relay.token();  // which --timeout sets as well
  const ModelTemplate model =
      read_model_template(command.files.front(), thresholds_of(command.own<SynthesizeCommand>().thresholds));
  verbs::print_warnings(model.sample().source);
  std::vector<UnknownRange> unknowns;
  for (const std::string& name : model.unknowns()) unknowns.push_back({.name = name});
  options.on_solution = [&](const std::vector<std::int64_t>& values) {
    guard.update([&](VerbResult& partial) {
      partial.lines.push_back(values_text(unknowns, values));
      partial.verdicts.front().verdict = Verdict::kHolds;
      partial.verdicts.front().note = "incomplete search; one solution is " + partial.lines.front();
    });
  };
  const auto start = std::chrono::steady_clock::now();
  const SynthesisResult found = synthesize(model, options);
  guard.dismiss();
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
  VerbResult result = to_verb_result(found, command.files.front().string(), seconds);
  result.seed = command.seed.value_or(1);
  tell_solutions(call, found);
  result.details["solutions"] = solutions_json(found);
  return {std::move(result)};
}

}  // namespace parley::targets
