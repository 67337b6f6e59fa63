// Reports of runs on hosts, which the command line reaches through this plugin. report.hpp makes the page from the
// charts and tables of figures.hpp, and setting.hpp says what was measured on what.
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
