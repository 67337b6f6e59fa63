// A run's history in Jepsen's notation, which `parley check` reads for lin-kv and for transactions.
#pragma once

#include "targets/foreign/figures/record.hpp"

namespace parley::foreign {

std::string history_edn(const RunRecord& record, const Instance& instance);

}  // namespace parley::foreign
