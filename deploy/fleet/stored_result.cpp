#include "deploy/fleet/stored_result.hpp"

namespace parley::deploy::hosts {

nlohmann::json pack_result(const VerbResult& result) {
  nlohmann::json packed = experiment::findings_to_json(result);
  packed.update(
      {{"details", result.details}, {"lines", result.lines}, {"seed", result.seed}, {"seconds", result.seconds}});
  return packed;
}

VerbResult unpack_result(const nlohmann::json& packed) {
  VerbResult result;
  for (const nlohmann::json& item : packed.at("verdicts")) {
    Verdict verdict = Verdict::kUnknown;
    for (const Verdict known : {Verdict::kHolds, Verdict::kViolated})
      if (item.at("verdict").get<std::string>() == to_string(known)) verdict = known;
    result.verdicts.push_back({item.at("property"), verdict, item.at("seconds"), item.value("note", "")});
  }
  packed.at("metrics").get_to(result.metrics);
  packed.at("lines").get_to(result.lines);
  result.details = packed.at("details");
  result.seed = packed.at("seed");
  result.seconds = packed.at("seconds");
  return result;
}

}  // namespace parley::deploy::hosts
