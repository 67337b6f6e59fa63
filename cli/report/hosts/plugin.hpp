// What the command line needs of runs on hosts, beside their verbs.
#pragma once

#include "cli/report/hosts/report.hpp"
#include "deploy/hosts/verbs.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::cli {

struct HostsPlugin : targets::HostsVerbs {
  decltype(&deploy::run_agent) agent = deploy::run_agent;
  decltype(&hosts::write_report) write_page = hosts::write_report;
};

}  // namespace parley::cli
