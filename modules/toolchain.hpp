// What decides a compiler's output besides its command line and the files that it reads.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace parley::modules {

#ifdef __clang__
inline constexpr bool kIsBuiltWithGcc = false;
#else
inline constexpr bool kIsBuiltWithGcc = true;
#endif

// Installation::compiler, with the program that PARLEY_CXX names, if any.
std::vector<std::string> compiler_command();

struct Toolchain {
  std::string identity;                  // changes with the programs, their hidden options and the environment
  std::string macros;                    // a digest of the predefined ones; the same on another machine
  std::vector<std::string> search_path;  // for headers
};

// Asks the compiler itself, which also sees through wrapper scripts. Throws as run_tools does.
Toolchain describe_toolchain(std::vector<std::string> command);

// A compiler lists the headers that it read, but not where it looked in vain. A file that appears in such a place
// shadows a header, or changes a __has_include.
class HeaderLookups {
 public:
  explicit HeaderLookups(const std::vector<std::string>& search_path) : search_path_(search_path) {}

  void add(const std::string& file, std::string_view text);
  // Every file that a header name in the added files could stand for.
  std::vector<std::string> candidates() const;

 private:
  const std::vector<std::string>& search_path_;
  std::set<std::string> searched_;  // names
  std::set<std::string> direct_;    // paths: absolute, or beside the including file
};

}  // namespace parley::modules
