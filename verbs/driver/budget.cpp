#include "verbs/driver/budget.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <unistd.h>

namespace parley::driver {
namespace {

// In the order of Ending. A limit that is not given has a negative share.
std::array<double, 3> shares_of(const Budget& budget, const Spent& spent) {
  return {budget.runs ? static_cast<double>(spent.runs) / static_cast<double>(*budget.runs) : -1,
          budget.effort ? spent.effort / *budget.effort : -1, budget.seconds ? spent.seconds / *budget.seconds : -1};
}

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

Ending Budget::nearest_limit(const Spent& spent) const {
  const std::array<double, 3> shares = shares_of(*this, spent);
  return static_cast<Ending>(std::ranges::max_element(shares) - shares.begin());
}

double Budget::share_of(const Spent& spent) const {
  return std::ranges::max(shares_of(*this, spent));
}

Budget Budget::left_after(const Spent& spent, double most_share) const {
  Budget left;
  if (runs)
    left.runs = std::min(*runs - std::min(*runs, spent.runs),
                         static_cast<std::uint64_t>(std::ceil(most_share * static_cast<double>(*runs))));
  if (effort) left.effort = std::clamp(*effort - spent.effort, 0.0, most_share * *effort);
  if (seconds) left.seconds = std::clamp(*seconds - spent.seconds, 0.0, most_share * *seconds);
  return left;
}

double cpu_seconds_with_children() {
  return cpu_ticks_of("self") / static_cast<double>(sysconf(_SC_CLK_TCK));
}

double steady_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace parley::driver
