// "Holds" needs evidence: a property that no output put to the test is unknown (protocols/core/property.hpp).
#pragma once

#include <string>
#include <vector>

#include "experiment/result.hpp"
#include "protocols/core/property.hpp"

namespace parley::experiment {

// Turns `holds` into `unknown`, with the reason, if the property needs evidence and no run had any.
void require_evidence(const PropertyInfo& property, bool is_tested, PropertyVerdict& verdict);

// Whether require_evidence() has withdrawn this verdict.
bool is_untested(const PropertyVerdict& verdict);

// For a campaign whose length the user has not chosen: a handful of runs is no evidence.
void require_enough_runs(VerbResult& result);

// A pass of few runs is shallow. Adds `fair_effort`, with which the campaign would make enough.
void note_shallow_pass(VerbResult& result);
// For a result that is merged from several: the highest `fair_effort`.
void merge_shallow_pass(const VerbResult& one, VerbResult& all);
// What the verdict line says of it; empty if the JSON object has no such member.
std::string shallow_pass_in(const nlohmann::json& result);

// Gaps are what a result leaves out without changing its exit status. Each is a line and a member of the JSON object.

// Moves the property's verdict to `not_checked`. REQUIRES: it has one.
void set_aside(const std::string& property, VerbResult& result);
bool is_set_aside(const VerbResult& result, const std::string& property);
// For a result merged from several, of which only some had the gap.
void forget_gaps_with_verdicts(VerbResult& result);

// Adds these sentences to `missed_faults`.
void add_missed_faults(const std::vector<std::string>& sentences, VerbResult& result);

// Adds the sentence to `ignored_settings`.
void add_ignored_setting(const std::string& sentence, VerbResult& result);
// For a step of a tour, where another step has used the settings whose paths begin with `section`.
void forget_ignored_settings(std::string_view section, VerbResult& result);
// Adds both lists of a part, without their lines.
void merge_gaps(const VerbResult& one, VerbResult& all);

std::vector<std::string> gap_lines(const VerbResult& result);
// The same for any JSON object.
std::vector<std::string> gap_lines_in(const nlohmann::json& result);

}  // namespace parley::experiment
