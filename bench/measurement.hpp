// How clusters are measured: their processes are forked, one of them takes the time, and what it found comes through a
// pipe: a first value when the time begins that counts, so that whoever started the processes can read how much
// processor time they had until then, and the whole when it is over.
#pragma once

#include <algorithm>
#include <array>
#include <benchmark/benchmark.h>
#include <chrono>
#include <cstdint>
#include <functional>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <type_traits>
#include <unistd.h>
#include <utility>
#include <vector>

#include "net/store/load/histogram.hpp"

namespace parley::bench {

using Clock = std::chrono::steady_clock;

inline constexpr std::chrono::milliseconds kWarmUp{500};
inline constexpr std::chrono::milliseconds kMeasured{3000};

// What the measuring process leaves for the one that started it.
struct Measurement {
  int pipe = -1;  // where it is written when the time begins that counts, and when it is over
  bool begun = false;
  bool done = false;
  double seconds = 0;
  double processor_seconds = 0;  // of all processes in that time
  store::Histogram latencies;    // microseconds
  std::uint64_t peak_bytes = 0;  // of the largest process
};
static_assert(std::is_trivially_copyable_v<Measurement>);

// The time that counts: so long after the first answer, for so long.
class Stopwatch {
 public:
  Stopwatch(Measurement& result, std::chrono::milliseconds warm_up, std::chrono::milliseconds length)
      : result_(result), warm_up_(warm_up), length_(length) {}

  void answered(Clock::time_point asked) {
    const Clock::time_point now = Clock::now();
    if (first_ == Clock::time_point{}) first_ = now;
    const auto since = now - first_ - warm_up_;
    if (since < Clock::duration::zero() || result_.done) return;
    if (!std::exchange(result_.begun, true)) tell();
    if (since < length_) return result_.latencies.record(microseconds(now - asked));
    result_.seconds = std::chrono::duration<double>(since).count();
    result_.done = true;
    tell();
  }

 private:
  void tell() const {
    if (::write(result_.pipe, &result_, sizeof result_) != sizeof result_) ::_exit(4);
  }

  static std::uint64_t microseconds(Clock::duration time) {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(time).count());
  }

  Measurement& result_;
  std::chrono::milliseconds warm_up_;
  std::chrono::milliseconds length_;
  Clock::time_point first_{};
};

// Processor time that those processes, which run, have used so far, in seconds.
inline double processor_seconds(const std::vector<pid_t>& processes) {
  double sum = 0;
  for (const pid_t process : processes) {
    clockid_t clock{};
    timespec used{};
    if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &used) != 0) continue;
    sum += static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) * 1e-9;
  }
  return sum;
}

// Runs each of `parts` in a process of its own until one has measured, or the time is up.
inline bool run_apart(const std::vector<std::function<void(Measurement&)>>& parts, Measurement& result,
                      std::chrono::milliseconds limit) {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return false;
  std::vector<pid_t> children;
  for (const auto& part : parts) {
    const pid_t child = fork();
    if (child == 0) {
      Measurement own;
      own.pipe = ends[1];
      part(own);
      ::_exit(0);
    }
    children.push_back(child);
  }
  pollfd told{ends[0], POLLIN, 0};
  double before = 0;
  while (!result.done && ::poll(&told, 1, static_cast<int>(limit.count())) == 1 &&
         ::read(ends[0], &result, sizeof result) == sizeof result) {
    result.processor_seconds = processor_seconds(children) - before;
    if (!result.done) before = result.processor_seconds;
  }
  for (const pid_t child : children) kill(child, SIGKILL);
  for (const pid_t child : children) {
    rusage usage{};
    wait4(child, nullptr, 0, &usage);
    result.peak_bytes = std::max(result.peak_bytes, static_cast<std::uint64_t>(usage.ru_maxrss) * 1024);
  }
  for (const int end : ends) ::close(end);
  return result.done;
}

inline void report(benchmark::State& state, const Measurement& result) {
  const auto answered = static_cast<double>(result.latencies.count());
  state.SetIterationTime(result.seconds);
  state.counters["operations/s"] = answered / result.seconds;
  state.counters["p50_us"] = static_cast<double>(result.latencies.quantile(0.5));
  state.counters["p99_us"] = static_cast<double>(result.latencies.quantile(0.99));
  state.counters["cpu_us"] = result.processor_seconds * 1e6 / std::max(1.0, answered);  // an operation, all processes
  state.counters["peak_mib"] = static_cast<double>(result.peak_bytes >> 20);
}

inline void once(benchmark::internal::Benchmark* benchmark) {
  benchmark->Iterations(1)->UseManualTime()->Unit(benchmark::kMillisecond);
}

}  // namespace parley::bench
