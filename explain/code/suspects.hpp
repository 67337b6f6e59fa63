// Ranks the functions of a counterexample, by how well they tell its failing neighbours from the passing ones and by
// the clues against them.
#pragma once

#include "explain/code/neighbours.hpp"
#include "explain/code/run_record.hpp"
#include "explain/code/source_functions.hpp"

namespace parley::explain {

// Fills in the suspects and the numbers of runs.
void rank_suspects(Script script, RunRecord record, Symptom symptom, std::size_t budget, LineCounter& counter,
                   CodeReport& report);

// After the handler of `step` has failed: the functions that it was in, from the innermost one.
std::vector<Suspect> unfinished_calls(LineCounter& counter, std::size_t step);
// Adds to those a function that has let the offending value through.
void add_earlier_check(CodeReport& report);

// Whether `function` is a rule of `caller`: a test there depends on its result.
bool is_rule_of(const FunctionWords& caller, const SourceFunction& function);
bool only_dispatches(const FunctionWords& words);

}  // namespace parley::explain
