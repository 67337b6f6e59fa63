// A run of servers as a file: settings and a plan, but no command, path or variable, so a stranger's file is safe to
// replay.
#pragma once

#include "targets/servers/run.hpp"

namespace parley::servers {

struct Finding {
  Description description;
  bool is_virtual = false;
  Plan plan;
  std::string property;  // empty if the run violated none
  std::string digest;
  std::map<std::string, std::string> fingerprints;
};

std::string finding_text(const Finding& finding);
// With the description that the user has named. Throws InputError.
Finding read_finding(const support::Place& file, const support::Place& description,
                     const std::vector<std::string>& assignments);
// The recorded date and edition serve only to repeat the recorded run: the first of a test, with unchanged programs.
Plan plan_to_test(const Finding& finding, const std::map<std::string, std::string>& fingerprints, bool is_first);

}  // namespace parley::servers
