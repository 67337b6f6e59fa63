#include "experiment/interrupt.hpp"

#include <chrono>
#include <csignal>
#include <cstdio>
#include <sys/prctl.h>
#include <unistd.h>

#include "experiment/result.hpp"

namespace parley::experiment {

namespace {

// One a program, as signals are.
std::atomic<bool> stopped{false};
std::atomic<int> received{0};  // the first signal
std::atomic<int> at_once{0};   // living EndsAtOnce
std::atomic<std::chrono::steady_clock::time_point> deadline{std::chrono::steady_clock::time_point::max()};

// Of signals that come closer together the later ones are no wish of their own: timeout(1) ends its child and then the
// child's group.
constexpr std::chrono::milliseconds kOneWish{250};

constexpr int kParentEnded = SIGUSR1;  // one signal for each thread of the parent, so several of them are but one

void set_flag() {
  stopped = true;
  if (at_once == 0) return;
  std::fputs("parley: stopped while the experiment was read\n", stderr);
  _exit(kExitUndecided);
}

void set_deadline(double seconds) {
  const auto length = std::chrono::duration_cast<std::chrono::steady_clock::duration>(
      std::chrono::duration<double>(seconds));  // at most 1e9 s: the command line sees to that
  deadline = std::chrono::steady_clock::now() + length;
}

bool watch_signals() {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGXFSZ, SIG_IGN);  // a file at its limit is for whoever writes it: a full disk, say
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, kParentEnded}) sigaddset(&signals, number);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::thread([signals] {
    std::chrono::steady_clock::time_point first_at;
    for (int number = 0;;) {
      if (sigwait(&signals, &number) != 0) continue;
      const auto now = std::chrono::steady_clock::now();
      if (received.exchange(number) == 0) first_at = now;
      set_flag();
      if (now - first_at > kOneWish && number != kParentEnded) _exit(128 + number);
    }
  }).detach();
  return true;
}

}  // namespace

const std::atomic<bool>& stop_flag() {
  static const bool watched = watch_signals();
  static_cast<void>(watched);
  return stopped;
}

bool was_signalled() {
  return received != 0;
}

DeadlinePause::DeadlinePause() : seconds_left_(seconds_left()) {
  deadline = std::chrono::steady_clock::time_point::max();
}

DeadlinePause::~DeadlinePause() {
  if (seconds_left_) set_deadline(*seconds_left_);
}

StopRelay::StopRelay(const std::atomic<bool>& flag)
    : watcher_([&flag, source = source_](const std::stop_token& over) mutable {
        constexpr auto kPause = std::chrono::milliseconds(10);
        std::mutex mutex;
        std::condition_variable_any wake;
        std::unique_lock lock(mutex);
        while (!over.stop_requested() && !flag) wake.wait_for(lock, over, kPause, [] { return false; });
        if (flag) source.request_stop();
      }) {}

EndsAtOnce::EndsAtOnce() {
  ++at_once;
}

EndsAtOnce::~EndsAtOnce() {
  --at_once;
}

void end_with_parent(int parent) {
  prctl(PR_SET_PDEATHSIG, kParentEnded);
  if (getppid() != parent) stopped = true;
}

std::optional<double> seconds_left() {
  const auto end = deadline.load();
  if (end == std::chrono::steady_clock::time_point::max()) return std::nullopt;
  return std::chrono::duration<double>(end - std::chrono::steady_clock::now()).count();
}

Deadline::Deadline(double seconds) {
  if (seconds <= 0) return;
  set_deadline(seconds);
  watcher_ = std::thread([this] {
    constexpr double kPausedPoll = 0.02;
    std::unique_lock lock(mutex_);
    for (double left = 0; (left = seconds_left().value_or(kPausedPoll)) > 0;)
      if (condition_.wait_for(lock, std::chrono::duration<double>(left), [this] { return over_; })) return;
    set_flag();
  });
}

Deadline::~Deadline() {
  deadline = std::chrono::steady_clock::time_point::max();
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  condition_.notify_all();
  if (watcher_.joinable()) watcher_.join();
}

}  // namespace parley::experiment
