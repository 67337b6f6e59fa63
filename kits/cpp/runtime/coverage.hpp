// Which lines of the code under test a step has run.
//
// parley_instrument makes the compiler call one function in each block. After linking, the program finds those calls in
// its own machine code, and writes their lines to a file beside itself.
#pragma once

#include <string>

namespace parley::kit::detail {

bool write_lines();
// Members of the schema, each after a comma; none without that file.
std::string declare_coverage();
void forget_coverage();
void report_coverage();

}  // namespace parley::kit::detail
