// Faults of disks as words of the command line, for `node --disk-fault`: KIND:FROM:UNTIL, in milliseconds from the
// start.
#pragma once

#include <string>

#include "net/tcp/disk_faults.hpp"

namespace parley::cluster {

// Throws InputError.
tcp::DiskFault parse_disk_fault(const std::string& text);
std::string to_text(const tcp::DiskFault& fault);

}  // namespace parley::cluster
