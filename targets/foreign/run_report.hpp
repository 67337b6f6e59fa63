// What a test of a foreign program leaves for people: its figures, its history and its page.
#pragma once

#include "experiment/result.hpp"
#include "targets/foreign/figures/record.hpp"

namespace parley::targets {

// Adds run.html and, unless the record is empty, the figures and history.edn.
void add_run_report(const foreign::RunRecord& record, const foreign::Instance& instance, VerbResult& result,
                    const std::vector<std::string>& saved_files = {});

}  // namespace parley::targets
