#include "verbs/driver/journal.hpp"

#include <sstream>

#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"

namespace parley::experiment {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PropertyVerdict, property, verdict, seconds, note, reason)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KeptFile, name, text)

}  // namespace parley::experiment

namespace parley::driver {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Spent, runs, effort, seconds)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Cause, property, needs)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Group, cause, is_violation, is_shrunk, is_known, violated, count, first_run,
                                   last_run, stem, lines, files, replay, explanation, is_missing)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Tally, violation, other, violations, undecided, holding_runs)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Journal, title, identity, next_job, batches, total, of_budget, is_complete, tallies,
                                   metrics, facts, lines, details, longest_batch, groups, ungrouped, feature_name,
                                   features, growth, verdicts)

namespace {

constexpr const char* kJournalMark = "parley_campaign";

// A journal may come from elsewhere, and a campaign writes and removes the files that it names.
void check_groups(const support::Place& groups) {
  for (const support::Place& group : groups.elements()) {
    std::vector<support::Place> names = group.require("files").elements();
    names.push_back(group.require("stem"));
    for (const support::Place& name : names)
      if (name.text().find('/') != std::string::npos) name.fail("expected the name of a file in this folder");
    if (const support::Place explanation = group.require("explanation"); !explanation.json().is_null())
      explanation.require("text").text();
  }
}

void check_results(const support::Place& journal) {
  for (const support::Place& tally : journal.require("tallies").elements())
    for (const char* name : {"violation", "other"}) {
      tally.require(name).require("verdict").whole(0, 2);
      tally.require(name).require("reason").whole(0, experiment::kReasonNames.size() - 1);
    }
  for (const support::Place& verdict : journal.require("verdicts").elements()) verdict.members();
  journal.require("details").members();
  if (const auto scope = journal.require("details").find("scope"))
    for (const char* part : {"faults_on", "faults_off", "limits"})
      for (const support::Place& item : scope->require(part).elements())
        for (const char* name : {"name", "text"}) item.require(name).text();
}

}  // namespace

void Journal::add_features(const Features& reached) {
  constexpr std::size_t kMostPoints = 200;
  const std::size_t before = features.size();
  for (const std::uint32_t feature : reached)
    if (features.size() < kMostFeatures) features.insert(feature);
  if (features.size() == before) return;
  if (growth.size() >= kMostPoints) {
    for (std::size_t at = 0; at < kMostPoints / 2; ++at) growth[at] = growth[2 * at];
    growth.resize(kMostPoints / 2);
  }
  growth.emplace_back(total.runs, features.size());
}

std::string journal_text(const Journal& journal) {
  nlohmann::json object = journal;
  object[kJournalMark] = 1;
  return support::write_json(object) + '\n';
}

Journal parse_journal(std::string_view text, const std::string& file) {
  const nlohmann::json object = support::parse_json(text, file);
  const support::Place place(object, file);
  if (place.require(kJournalMark).whole(1) != 1) place.fail_at(kJournalMark, "expected version 1; use a newer Parley");
  check_groups(place.require("groups"));
  check_results(place);
  try {
    return object.get<Journal>();
  } catch (const nlohmann::json::exception& error) {
    throw InputError(file, "", std::string("expected the journal of a campaign: ") + error.what());
  }
}

std::vector<experiment::KeptFile> files_of(const VerbResult& result) {
  std::vector<experiment::KeptFile> files;
  for (const experiment::KeptTrace& kept : result.traces) {
    std::ostringstream text;
    world::print_trace(kept.trace, text);
    files.push_back({kept.name, std::move(text).str()});
  }
  files.insert(files.end(), result.files.begin(), result.files.end());
  return files;
}

std::string encode_batches(const std::vector<Batch>& batches) {
  nlohmann::json list = nlohmann::json::array();
  for (const auto& [result, spent, features, example, ending] : batches) {
    nlohmann::json& object = list.emplace_back();
    object["verdicts"] = result.verdicts;
    object["metrics"] = result.metrics;
    object["facts"] = result.facts;
    object["lines"] = result.lines;
    object["details"] = result.details;
    object["files"] = files_of(result);
    object["spent"] = spent;
    object["features"] = features;
    if (ending) object["ending"] = *ending;
    if (example) object[example->is_violation ? "violation" : "undecided"] = example->cause;
  }
  return support::write_json(list);
}

std::vector<Batch> decode_batches(const std::string& text) {
  std::vector<Batch> batches;
  for (const nlohmann::json& object : nlohmann::json::parse(text)) {
    auto& [result, spent, features, example, ending] = batches.emplace_back();
    object["verdicts"].get_to(result.verdicts);
    object["metrics"].get_to(result.metrics);
    object["facts"].get_to(result.facts);
    object["lines"].get_to(result.lines);
    result.details = object["details"];
    object["files"].get_to(result.files);
    object["spent"].get_to(spent);
    object["features"].get_to(features);
    if (object.contains("ending")) ending = object["ending"].get<Ending>();
    if (object.contains("violation")) example = Example{object["violation"].get<Cause>(), true};
    if (object.contains("undecided")) example = Example{object["undecided"].get<Cause>(), false};
  }
  return batches;
}

}  // namespace parley::driver
