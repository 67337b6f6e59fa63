#include "models/finite/tlc_config.hpp"

#include <algorithm>

#include "models/readers/tla/cfg_reader.hpp"

namespace parley::finite {
namespace {

Value configured_value(const CfgValue& given, Values& values) {
  using enum CfgValue::Form;
  if (given.form == kNumber) return values.integer(given.number);
  if (given.form == kBoolean) return values.boolean(given.number != 0);
  if (given.form != kSet) return given.form == kName ? values.model_value(given.text) : values.string(given.text);
  std::vector<Value> elements;
  elements.reserve(given.elements.size());
  for (const CfgValue& element : given.elements) elements.push_back(configured_value(element, values));
  return values.set(elements);
}

}  // namespace

TlcConfig read_tlc_config(std::string_view text, std::string_view file, Spec& spec) {
  TlcConfig config{{}, {}, true};
  for (const CfgEntry& entry : read_cfg(text, file)) {
    const Reference named{entry.name, spec.place(file, static_cast<std::uint32_t>(entry.start.line))};
    if (entry.keyword == "CHECK_DEADLOCK") {
      config.checks_deadlock = entry.name == "TRUE";
    } else if (entry.keyword == "CONSTANT") {
      Value value = entry.replacement.empty() ? configured_value(entry.value, spec.values) : nullptr;
      if (entry.replacement == "TRUE" || entry.replacement == "FALSE")
        value = spec.values.boolean(entry.replacement == "TRUE");
      config.overrides.push_back({named, entry.module, value, entry.replacement, !entry.module.empty()});
    } else {
      config.sections[entry.keyword].push_back(named);
    }
  }
  // The last one for a name counts. As in TLC, a replacement prevails over a value, wherever it stands.
  std::ranges::stable_partition(config.overrides, [](const Override& one) { return one.replacement.empty(); });
  return config;
}

}  // namespace parley::finite
