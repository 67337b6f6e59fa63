#include "targets/first_order/first_order_run.hpp"

#include "checker/inductive/verify.hpp"
#include "models/first_order/reader.hpp"
#include "models/first_order/run_drawing.hpp"
#include "models/first_order/run_text.hpp"
#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"
#include "support/text_file.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kFirstOrderRunFormat = "parley-pyv-run-2";
constexpr std::string_view kFirstOrderLassoFormat = "parley-pyv-run-3";  // adds "loop"

first_order::Table read_first_order_values(const support::Place& list) {
  first_order::Table values;
  for (const support::Place& entry : list.elements()) {
    const bool negative = entry.json().is_number_integer() && !entry.json().is_number_unsigned();
    values.push_back(negative ? entry.json().get<first_order::Value>()
                              : static_cast<first_order::Value>(entry.whole(0)));
  }
  return values;
}

first_order::Run read_first_order_run(const support::Place& root) {
  first_order::Run run;
  for (const support::Place& size : root.require("universe").elements()) run.universe.push_back(size.whole(0, 100'000));
  for (const support::Place& state : root.require("states").elements()) {
    run.states.emplace_back();
    for (const support::Place& table : state.elements()) run.states.back().push_back(read_first_order_values(table));
  }
  for (const support::Place& step : root.require("steps").elements()) {
    step.only({"transition", "arguments"});
    run.steps.push_back({step.require("transition").whole(0), read_first_order_values(step.require("arguments"))});
  }
  if (root.require("format").text() == kFirstOrderLassoFormat) run.loop = root.require("loop").whole(0);
  return run;
}

}  // namespace

std::string first_order_run_text(const std::string& model, const std::string& property, const first_order::Run& run) {
  nlohmann::json steps = nlohmann::json::array();
  for (const first_order::Step& step : run.steps)
    steps.push_back({{"transition", step.transition}, {"arguments", step.arguments}});
  nlohmann::json document{{"format", kFirstOrderRunFormat}, {"model", model},       {"property", property},
                          {"universe", run.universe},       {"states", run.states}, {"steps", steps}};
  if (run.loop) document.update({{"format", kFirstOrderLassoFormat}, {"loop", *run.loop}});
  return support::write_json(document) + "\n";
}

VerbOutcome replay_first_order_run(const VerbCall& call) {
  const std::filesystem::path& file = file_to_replay(call.command, "counterexample");
  VerbResult result = verbs::empty_result("replay", file);
  const nlohmann::json document = support::read_json_file(result.file);
  const support::Place root(document, result.file);
  const bool is_run_1 =
      root.require("format").one_of({"parley-pyv-run-1", kFirstOrderRunFormat, kFirstOrderLassoFormat}) == 0;
  const auto read_model = is_run_1 ? first_order::read_pyv_of_run_1 : first_order::read_pyv;
  root.only({"format", "model", "property", "universe", "states", "steps", "loop"});
  // Releases up to 0.8 stored the model with its byte order mark.
  const std::string text = support::normalize_text(std::string(root.require("model").text()));
  const first_order::Model model = read_model(text, result.file + ": /model");
  const std::string property = root.require("property").text();
  const first_order::Run run = read_first_order_run(root);
  if (!first_order::violates(model, property, run))
    root.fail_at("states", "expected a run of the model that violates the property");
  call.listener.tell(first_order::to_table(model, run));
  result.verdicts.push_back({property, Verdict::kViolated});
  result.metrics["steps"] = static_cast<double>(run.steps.size());
  result.files.push_back({file.stem().stem().string() + ".svg", first_order::to_svg(model, run)});
  return {std::move(result)};
}

}  // namespace parley::targets
