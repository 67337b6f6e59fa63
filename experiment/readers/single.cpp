#include "experiment/readers/single.hpp"

namespace parley::experiment {

bool is_quantas(const nlohmann::json& document) {
  return document.is_object() && document.contains("experiments") && !document.contains("protocol") &&
         !document.contains("system");
}

std::optional<nlohmann::json::json_pointer> first_sweep(const nlohmann::json& value) {
  if (!value.is_structured()) return std::nullopt;
  if (value.contains("sweep")) return nlohmann::json::json_pointer();
  for (const auto& [name, member] : value.items())
    if (const auto path = first_sweep(member)) return nlohmann::json::json_pointer() / name / *path;
  return std::nullopt;
}

void refuse_sweep(const Place& root) {
  if (is_quantas(root.json()))
    root.require("experiments").fail("expected one experiment of Parley; documents of QUANTAS are for simulate and up");
  if (const auto path = first_sweep(root.json()))
    throw InputError(root.file(), path->to_string(),
                     "expected one value; sweeps are for simulate, attack, up and load");
}

}  // namespace parley::experiment
