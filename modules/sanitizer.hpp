// --sanitize: runs an instrumented module in the uninstrumented program, and makes each error a finding with its line.
#pragma once

#include <string>

namespace parley::modules {

// AddressSanitizer's runtime must be loaded first, so this starts the program again with `argv` unless it is. Errors
// are placed at the innermost line below `folder`. Call it before any thread starts. Throws EnvironmentError.
void start_sanitizer(char** argv, const std::string& folder);

bool is_sanitizing();

// `what` continues "the handler ...". Outside contain(), ends the program.
[[noreturn]] void fail_sanitized_code(const std::string& what);

}  // namespace parley::modules
