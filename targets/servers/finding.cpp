#include "targets/servers/finding.hpp"

#include "net/foreign/json_scan.hpp"
#include "support/json_text.hpp"

namespace parley::servers {
namespace {

// The earliest that can hold it.
int version_of(const Finding& finding) {
  if (finding.description.settings.workload == kOwnWorkload ||
      std::ranges::any_of(finding.plan.faults, &Fault::is_for_operator))
    return 3;
  return finding.plan.preload > 0 ? 2 : 1;
}

}  // namespace

std::string finding_text(const Finding& finding) {
  return faults::write_json({{"parley_servers", version_of(finding)},
                             {"time", finding.is_virtual ? "virtual" : "real"},
                             {"settings", finding.description.settings.to_json()},
                             {"plan", plan_to_json(finding.plan)},
                             {"property", finding.property},
                             {"digest", finding.digest},
                             {"programs", finding.fingerprints}},
                            2) +
         '\n';
}

Finding read_finding(const faults::Place& file, const faults::Place& description,
                     const std::vector<std::string>& assignments) {
  if (!file.json().contains("parley_servers")) file.fail("expected a .faults.json file of attack --servers");
  if (file.require("parley_servers").whole(1) > 3)
    file.fail_at("parley_servers", "expected version 1, 2 or 3; use a newer Parley");
  file.only({"parley_servers", "time", "settings", "plan", "property", "digest", "programs"});
  file.require("settings")
      .only({"node_count", "workload", "concurrency", "rate", "warm_up", "recovery_time", "consistency_models"});
  Finding finding;
  finding.description = parse_description(description, file.require("settings"), assignments);
  finding.is_virtual = file.require("time").one_of({"real", "virtual"}) == 1;
  finding.plan = read_plan(file.require("plan"), finding.description, finding.is_virtual);
  if (const auto given = file.find("property")) finding.property = foreign::excerpt(given->text());
  if (const auto given = file.find("digest")) finding.digest = given->text();
  if (const auto given = file.find("programs"))
    for (const auto& [name, digest] : given->members()) finding.fingerprints[name] = digest.text();
  return finding;
}

}  // namespace parley::servers
