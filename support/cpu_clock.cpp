#include "support/cpu_clock.hpp"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <unistd.h>

namespace parley::support {
namespace {

// Fields 14 to 17 of proc_pid_stat(5) include the children that the process has waited for.
double cpu_ticks_of(const std::string& process) {
  constexpr int kFieldsAfterName = 11;
  std::string text;
  std::getline(std::ifstream("/proc/" + process + "/stat"), text);
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  for (int field = 0; field < kFieldsAfterName; ++field) fields >> text;
  double ticks = 0;
  for (int field = 0; field < 4; ++field)
    if (double part = 0; fields >> part) ticks += part;
  std::error_code error;  // threads end at any time
  std::filesystem::directory_iterator thread("/proc/" + process + "/task", error);
  for (; !error && thread != end(thread); thread.increment(error)) {
    std::ifstream children(thread->path() / "children");
    for (std::string child; children >> child;) ticks += cpu_ticks_of(child);
  }
  return ticks;
}

}  // namespace

double cpu_seconds_with_children() {
  return cpu_ticks_of("self") / static_cast<double>(sysconf(_SC_CLK_TCK));
}

double steady_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace parley::support
