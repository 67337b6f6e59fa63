#include "checker/campaign/run_campaign.hpp"

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/campaign/search/search.hpp"
#include "checker/campaign/shrink/finding.hpp"
#include "protocols/core/problems/routed_payments.hpp"

namespace parley::faults {

namespace {

CampaignResult search_instances(const CampaignOptions& options, const ErasedConfig& config) {
  const std::vector<CampaignInstance> instances = instances_of(options, config);
  const auto explain = [&](const campaign::Route& route, Cutoff& cutoff) {
    CampaignOptions of_route = options;
    if (options.watcher.found)
      of_route.watcher.found = [&](Finding& finding) {
        finding.instance = route.instance;
        options.watcher.found(finding);
      };
    return campaign::finding_of(of_route, instances[route.instance], route, cutoff);
  };
  return campaign::search(options, {instances, explain});
}

// The invariants, and those properties of built-in problems that a fault often breaks before it does worse harm.
PropertySet early_signs(const ProtocolFacts& facts) {
  PropertySet signs = facts.invariants();
  for (std::size_t index = 0; index < facts.properties.size(); ++index)
    if (facts.properties[index].name == problems::RoutedPayments::kEarlySign.name) signs.insert(index);
  return signs;
}

// After an early sign of a fault, a further search without those properties may show what harm it does to safety.
// A liveness failure would explain less than the sign.
void seek_consequence(CampaignOptions options, const ErasedConfig& config, CampaignResult& result) {
  const ProtocolFacts& facts = config.table().facts;
  const PropertySet found = judged_properties(facts.properties, {result.finding->property});
  const PropertySet judged = judged_properties(facts.properties, std::exchange(options.properties, {}));
  const PropertySet signs = early_signs(facts);
  if ((found & signs).empty()) return;
  for (std::size_t index = 0; index < facts.properties.size(); ++index)
    if (judged.without(signs).contains(index) && facts.properties[index].kind == PropertyKind::kAlways)
      options.properties.emplace_back(facts.properties[index].name);
  if (options.properties.empty()) return;
  // An invariant names the fault already. Another sign may hide a different run, so that search gets all that is left.
  const double left = (found & facts.invariants()).empty() ? options.effort - effort_of(result.coverage) : 0;
  if (options.effort > 0 || options.planned_seconds > 0) options.effort = std::max(left, patience_with(config.table()));
  options.watcher = {};
  CampaignResult further = search_instances(options, config);
  result.shrink_seconds += further.seconds + further.shrink_seconds;
  if (!further.finding) return;
  further.seconds += result.seconds;
  for (std::size_t index = 0; index < facts.properties.size(); ++index)
    if (signs.contains(index)) further.coverage.violations[index] = result.coverage.violations[index];
  result = std::move(further);
}

}  // namespace

CampaignResult run_campaign(const CampaignOptions& options, const ErasedConfig& config) {
  CampaignResult result = search_instances(options, config);
  if (result.finding) seek_consequence(options, config, result);
  return result;
}

}  // namespace parley::faults
