// A module's specialised loops run on its own types and the generic loops on erased values. They must make the same
// runs, since a finding of one is shrunk and replayed by the other.
#include <gtest/gtest.h>

#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "tests/source_dir.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::cli {
namespace {

nlohmann::json untimed(VerbResult result) {
  std::erase_if(result.metrics, [](const auto& metric) { return metric.first.find("second") != std::string::npos; });
  return {result.metrics, result.facts};
}

nlohmann::json runs_of(const ProtocolEntry& entry, const Experiment& experiment) {
  VerbOptions options;
  options.runs = 1;
  options.sample_trace = false;
  const nlohmann::json simulated = untimed(entry.simulate(experiment, options));
  options.runs = 12;
  return {simulated, untimed(entry.attack(experiment, options))};
}

TEST(HotLoops, MakeTheSameRunsAsTheGenericLoops) {
  std::size_t compared = 0;
  for (const ProtocolEntry& entry : verbs::registry()) {
    const std::string file = source_dir() + "/examples/" + std::string(entry.name) + ".json";
    modules::ProtocolModule generic = modules::loaded_module(entry.name);
    if (std::exchange(generic.hot_loops, nullptr) == nullptr || !std::filesystem::exists(file)) continue;
    Experiment experiment = experiment::read_experiment(file, {});
    entry.validate(experiment);
    const nlohmann::json specialized = runs_of(entry, experiment);
    EXPECT_EQ(runs_of(verbs::register_module(generic), experiment), specialized) << entry.name;
    ++compared;
  }
  EXPECT_GT(compared, 4U);
}

}  // namespace
}  // namespace parley::cli
