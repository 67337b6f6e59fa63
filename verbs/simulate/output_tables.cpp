#include "verbs/simulate/output_tables.hpp"

#include <map>
#include <string>

#include "experiment/readers/channels/uniform_balances.hpp"
#include "modules/instance.hpp"
#include "net/sim/simulation.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contain.hpp"
#include "verbs/simulate/runs.hpp"

namespace parley::verbs {
namespace {

std::string table_cell(reflect::ConstRef value) {
  if (value.type->kind == reflect::Kind::kProcess) return std::to_string(reflect::as<ProcessId>(value).value);
  std::string text =
      value.type->kind == reflect::Kind::kString ? reflect::as<std::string>(value) : reflect::text_of(value);
  if (text.find_first_of(",\"\r\n") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

class RowCollector : public sim::Driver<faults::Mixed<Erased>> {
 public:
  bool holds(ProcessId /*self*/, const TimerType<faults::Mixed<Erased>>& /*timer*/) override { return false; }
  void hear(ProcessId /*self*/, const Erased::Output& output, std::uint64_t /*time*/) override { add(output.ref()); }
  std::uint64_t act(std::uint64_t /*now*/) override { return sim::Queue::kNever; }
  bool is_done() const override { return false; }

  void move_to(std::vector<experiment::KeptFile>& files) {
    for (auto& [kind, text] : tables_) {
      const std::string_view subject = kind.substr(0, kind.size() - kSuffix.size());
      files.push_back({experiment::parameters_detail::enumerator_word(subject) + "s.csv", std::move(text)});
    }
  }

 private:
  static constexpr std::string_view kSuffix = "Row";

  void add(reflect::ConstRef output) {
    const reflect::Type& type = *output.type;
    if (type.kind == reflect::Kind::kVariant)
      return reflect::for_each_part(output, [&](reflect::ConstRef alternative) { add(alternative); });
    if (type.kind != reflect::Kind::kStruct || type.names.empty() || !type.name.ends_with(kSuffix)) return;
    std::string& text = tables_[type.name];
    if (text.empty()) {
      for (const std::string_view column : type.names) text.append(column) += ',';
      text.back() = '\n';
    }
    reflect::for_each_part(output, [&](reflect::ConstRef field) { text += table_cell(field) + ','; });
    text.back() = '\n';
  }

  std::map<std::string_view, std::string> tables_;
};

}  // namespace

void add_output_tables(const Experiment& experiment, const VerbOptions& verb, VerbResult& result) {
  const auto wanted = experiment.parameters().find("tables");
  if (!wanted || wanted->json() != true) return;
  if (std::ranges::count(result.verdicts, kHandlersReturn.name, &PropertyVerdict::property) > 0) return;
  const std::optional<Experiment> drawn = experiment::experiment_of_run(experiment, verb.seed);
  const faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(drawn ? *drawn : experiment);
  sim::Options options = environment_of(experiment);
  options.seed = verb.seed;
  options.correct = faults::Mixed<Erased>::correct(config);
  options.judged = {};
  options.max_ticks = experiment.max_ticks;
  options.stop = verb.stop;
  RowCollector rows;
  auto simulation = std::make_unique<sim::Simulation<faults::Mixed<Erased>>>(config, options);
  const auto run = [&] {
    if (simulation->run(rows).ending != sim::Ending::kStopped) rows.move_to(result.files);
  };
  // This run goes on after a violation, where a handler may yet fail.
  if (const std::optional<Failure> failure = contain(run, simulation->progress(), kAnyResources)) {
    result.lines.push_back("note: there are no tables, because later in the run a handler " + failure->text);
    discard(simulation, *failure);
  }
}

}  // namespace parley::verbs
