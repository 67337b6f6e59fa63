// The protocol table whose functions call the hosted program.
#pragma once

#include "checker/campaign/probe/reported_code.hpp"
#include "modules/module.hpp"

namespace parley::hosted {

// REQUIRES: start_host() has returned.
const modules::ProtocolModule& build_module();
// Null unless the program reports the lines that it runs. REQUIRES: the module is built.
const faults::ReportedCode* build_reported_code(const std::filesystem::path& folder);

}  // namespace parley::hosted
