#include "net/foreign/cpu_waits.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

namespace parley::foreign {

CpuWaits CpuWaits::sample() {
  CpuWaits waits;
  std::vector<std::string> processes{"self"};
  while (!processes.empty()) {
    std::error_code error;  // threads end at any time
    const std::string process = processes.back();
    std::filesystem::directory_iterator thread("/proc/" + process + "/task", error);
    processes.pop_back();
    for (; !error && thread != std::filesystem::directory_iterator(); thread.increment(error)) {
      std::int64_t running = 0;
      std::int64_t waiting = 0;
      std::ifstream(thread->path() / "schedstat") >> running >> waiting;
      if (!waits.by_thread_.emplace(thread->path().filename().string(), waiting).second) continue;
      waits.ran_[process] += std::chrono::nanoseconds(running);
      waits.process_of_[thread->path().filename().string()] = process;
      std::ifstream children(thread->path() / "children");
      for (std::string child; children >> child;) processes.push_back(child);
    }
  }
  return waits;
}

void CpuWaits::forget_processes_that_ran(const CpuWaits& earlier, std::chrono::nanoseconds least) {
  for (const auto& [thread, process] : process_of_)
    if (process != "self" && earlier.ran_.contains(process) && ran_[process] - earlier.ran_.at(process) >= least)
      by_thread_.erase(thread);
}

double CpuWaits::share_since(const CpuWaits& earlier, std::chrono::nanoseconds stalled) const {
  std::chrono::nanoseconds longest = stalled;
  for (const auto& [thread, waited] : by_thread_) {
    const auto before = earlier.by_thread_.find(thread);
    longest = std::max(longest, before == earlier.by_thread_.end() ? waited : waited - before->second);
  }
  return std::min(1.0, std::chrono::duration<double>(longest) / (taken_ - earlier.taken_));
}

}  // namespace parley::foreign
