#include "targets/servers/finding.hpp"

#include "net/foreign/json_scan.hpp"
#include "support/json_text.hpp"

namespace parley::servers {
namespace {

constexpr std::uint64_t kFindingVersion = 4;
constexpr std::uint64_t kLastOfFirstEdition = 3;

}  // namespace

std::string finding_text(const Finding& finding) {
  const bool is_first_edition = finding.plan.edition == foreign::Edition::kFirst;
  return support::write_json({{"parley_servers", is_first_edition ? kLastOfFirstEdition : kFindingVersion},
                              {"time", finding.is_virtual ? "virtual" : "real"},
                              {"settings", finding.description.settings.to_json()},
                              {"plan", plan_to_json(finding.plan)},
                              {"property", finding.property},
                              {"digest", finding.digest},
                              {"programs", finding.fingerprints}},
                             2) +
         '\n';
}

Finding read_finding(const support::Place& file, const support::Place& description,
                     const std::vector<std::string>& assignments) {
  if (!file.json().contains("parley_servers")) file.fail("expected a .faults.json file of attack --servers");
  const std::uint64_t version = file.require("parley_servers").whole(1);
  if (version > kFindingVersion) file.fail_at("parley_servers", "expected version 1 to 4; use a newer Parley");
  file.only({"parley_servers", "time", "settings", "plan", "property", "digest", "programs"});
  file.require("settings")
      .only({"node_count", "workload", "concurrency", "rate", "warm_up", "recovery_time", "consistency_models",
             "max_outage", "quorum"});
  Finding finding;
  finding.description = parse_description(description, file.require("settings"), assignments);
  finding.is_virtual = file.require("time").one_of({"real", "virtual"}) == 1;
  finding.plan = read_plan(file.require("plan"), finding.description, finding.is_virtual);
  if (const auto given = file.find("property")) finding.property = foreign::excerpt(given->text());
  if (const auto given = file.find("digest")) finding.digest = given->text();
  // Without a digest it is a plan, and not the record of a run.
  if (version <= kLastOfFirstEdition && !finding.digest.empty()) finding.plan.edition = foreign::Edition::kFirst;
  if (const auto given = file.find("programs"))
    for (const auto& [name, digest] : given->members()) finding.fingerprints[name] = digest.text();
  return finding;
}

// After a longer fault, the first edition could hold a segment back for much of the recovery time.
Plan plan_to_test(const Finding& finding, const std::map<std::string, std::string>& fingerprints, bool is_first) {
  constexpr double kLongestSoundFault = 64;
  Plan plan = finding.plan;
  const bool has_changed = std::ranges::any_of(finding.fingerprints, [&](const auto& one) {
    return one.first != kEnvironmentFingerprint && std::ranges::count(fingerprints, one) == 0;
  });
  const bool can_repeat = is_first && !has_changed;
  if (!can_repeat && !finding.digest.empty()) plan.date.reset();
  if (!can_repeat ||
      std::ranges::any_of(plan.faults, [](const Fault& one) { return one.seconds > kLongestSoundFault; }))
    plan.edition = foreign::Edition::kSecond;
  return plan;
}

}  // namespace parley::servers
