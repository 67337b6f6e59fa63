// Reads why a program ended from its log. The last line alone does not tell: runtimes end every report alike.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace parley::driver {

// Needs for a cause: the messages of the log's last report of a failure, and the places in its first stack.
std::set<std::string> crash_report_in(std::string_view log);

// What two runs share if they crash alike: that report, or else the last line.
std::set<std::string> crash_symptom_in(std::string_view log);

}  // namespace parley::driver
