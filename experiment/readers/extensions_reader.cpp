#include "experiment/readers/extensions_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/campaign/model/fault_model.hpp"

namespace parley::experiment {

faults::ModelExtensions read_model_extensions(const Place& attack) {
  faults::ModelExtensions extensions;
  if (const auto pause = attack.find("pause")) extensions.pause = pause->whole(0, faults::campaign::kLongestWait);
  if (const auto gossip = attack.find("gossip")) extensions.gossip = gossip->flag();
  if (const auto event = attack.find("corrupt_after")) extensions.corrupt_after = event->text();
  extensions.adaptive_corruption = !extensions.corrupt_after.empty();
  if (const auto corruption = attack.find("corruption")) {
    extensions.adaptive_corruption = corruption->one_of({"static", "adaptive"}) == 1;
    if (!extensions.adaptive_corruption && !extensions.corrupt_after.empty())
      corruption->fail("expected adaptive beside corrupt_after");
  }
  if (extensions.adaptive_corruption && attack.has("twins_scenes"))
    attack.fail_at("twins_scenes", "expected none beside adaptive corruption, because twins are faulty from the start");
  if (extensions.adaptive_corruption && attack.has("strategies"))
    attack.fail_at("strategies", "expected none beside adaptive corruption, because a strategy acts from the start");
  return extensions;
}

void check_corruption_event(const Experiment& experiment, std::span<const PropertyInfo> properties) {
  const std::string& event = experiment.attack.extensions.corrupt_after;
  std::vector<std::string_view> known;
  for (const PropertyInfo& property : properties)
    if (property.kind == PropertyKind::kSometimes) known.push_back(property.name);
  if (event.empty() || std::ranges::count(known, event) > 0) return;
  throw InputError(experiment.file.string(), "/attack/corrupt_after",
                   known.empty() ? "expected a `sometimes` property, but the protocol has none"
                                 : fmt::format("expected a `sometimes` property: {}", fmt::join(known, ", ")));
}

}  // namespace parley::experiment
