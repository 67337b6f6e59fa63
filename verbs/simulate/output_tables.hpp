// Tables from a simulated run. If a protocol's parameter `tables` is true, each kind of output that is named like
// PaymentRow becomes a file such as payments.csv, with a line for each output and a column for each field.
#pragma once

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Makes the first run of `result` again, and adds the tables of its correct processes to the files.
void add_output_tables(const Experiment& experiment, const VerbOptions& verb, VerbResult& result);

}  // namespace parley::verbs
