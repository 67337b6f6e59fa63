// Takes the place of eventfd, timerfd and epoll, with which Asio and other event loops wait for timers and posted work.
// The descriptors exist only in their node.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
#include <cerrno>
#include <cstring>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "places.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

using Kind = Descriptor::Kind;

int open_descriptor(const char* call, Descriptor made) {
  if (step.thread == nullptr || quiet_depth > 0) refuse_call(call + std::string(" outside a node"));
  int number = kFirstDescriptor;
  while (step.node->descriptors.contains(number)) ++number;
  step.node->descriptors.emplace(number, std::move(made));
  return number;
}

Descriptor* find_descriptor(int number) {
  if (number < kFirstDescriptor || step.node == nullptr) return nullptr;
  const auto found = step.node->descriptors.find(number);
  return found == step.node->descriptors.end() ? nullptr : &found->second;
}

int fails_with(int error) {
  errno = error;
  return -1;
}

std::string timer_of_descriptor(int number) {
  return std::string(kOwnTimer) + "timerfd " + std::to_string(number - kFirstDescriptor);
}

void raise_count(int number, std::uint64_t count) {
  find_descriptor(number)->count += count;
  for (auto& [other, poller] : step.node->descriptors)
    if (const auto watch = poller.watches.find(number); watch != poller.watches.end()) watch->second.has_edge = true;
  wake(&step.node->descriptors);
}

// Timers may fire early or late, so the time until the next expiry is not taken from the clock.
void expire(int number, Descriptor& timer) {
  timer.due = timer.period > 0 ? std::optional(*timer.due + timer.period) : std::nullopt;
  if (timer.due) arm_timer(timer_of_descriptor(number), timer.period);
  raise_count(number, 1);
}

int take_events(Descriptor& poller, epoll_event* events, int most) {
  int count = 0;
  for (auto& [number, watch] : poller.watches) {
    const Descriptor& watched = *find_descriptor(number);
    const std::uint32_t ready =
        watch.events & ((watched.count > 0 ? EPOLLIN : 0U) | (watched.kind == Kind::kEvent ? EPOLLOUT : 0U));
    if (ready == 0 || count == most || ((watch.events & EPOLLET) != 0 && !watch.has_edge)) continue;
    events[count++] = {ready, {.u64 = watch.data}};
    watch.has_edge = false;
    if ((watch.events & EPOLLONESHOT) != 0) watch.events = 0;
  }
  return count;
}

}  // namespace

bool fire_descriptor(const std::string& timer) {
  for (auto& [number, descriptor] : step.node->descriptors) {
    if (!descriptor.due || timer != timer_of_descriptor(number)) continue;
    expire(number, descriptor);
    return true;
  }
  return false;
}

extern "C" {

int eventfd(unsigned count, int flags) noexcept {
  return open_descriptor("eventfd", {Kind::kEvent, (flags & EFD_NONBLOCK) == 0, (flags & EFD_SEMAPHORE) != 0, count});
}

int timerfd_create(int clock, int flags) noexcept {
  return open_descriptor("timerfd_create",
                         {.kind = Kind::kTimer, .blocks = (flags & TFD_NONBLOCK) == 0, .clock = clock});
}

int epoll_create1(int /*flags*/) noexcept {
  return open_descriptor("epoll_create", {Kind::kPoller});
}

int epoll_create(int /*size*/) noexcept {
  return epoll_create1(0);
}

int timerfd_settime(int number, int flags, const itimerspec* setting, itimerspec* before) noexcept {
  Descriptor* timer = find_descriptor(number);
  if (timer == nullptr || timer->kind != Kind::kTimer) return fails_with(EBADF);
  const Nanoseconds now = clock_now(timer->clock);
  const Nanoseconds value = nanoseconds_of(setting->it_value);
  const Nanoseconds due = value + ((flags & TFD_TIMER_ABSTIME) != 0 ? 0 : now);
  const Nanoseconds period = std::exchange(timer->period, nanoseconds_of(setting->it_interval));
  if (before != nullptr)
    *before = {timespec_of(period), timespec_of(std::max<Nanoseconds>(timer->due.value_or(0) - now, 0))};
  if (timer->due) disarm_timer(timer_of_descriptor(number));
  timer->count = 0;
  timer->due = value == 0 || due - now >= kLongestWait ? std::nullopt : std::optional(due);
  if (timer->due) due <= now ? expire(number, *timer) : arm_timer(timer_of_descriptor(number), due - now);
  return 0;
}

int epoll_ctl(int poller_number, int operation, int number, epoll_event* event) noexcept {
  Descriptor* poller = find_descriptor(poller_number);
  const Descriptor* watched = find_descriptor(number);
  if (poller == nullptr || poller->kind != Kind::kPoller) return fails_with(EBADF);
  if (watched == nullptr || watched->kind == Kind::kPoller)
    refuse_call("epoll_ctl on neither an eventfd nor a timerfd");
  if (poller->watches.contains(number) == (operation == EPOLL_CTL_ADD))
    return fails_with(operation == EPOLL_CTL_ADD ? EEXIST : ENOENT);
  poller->watches.erase(number);
  if (operation != EPOLL_CTL_DEL) poller->watches[number] = {event->events, event->data.u64, true};
  wake(&step.node->descriptors);
  return 0;
}

int epoll_wait(int number, epoll_event* events, int most, int milliseconds) {
  if (find_descriptor(number) == nullptr) return fails_with(EBADF);
  poll_again(&step.node->descriptors);
  const Nanoseconds deadline =
      milliseconds > 0 ? clock_now(CLOCK_MONOTONIC) + Nanoseconds{milliseconds} * 1'000'000 : 0;
  while (Descriptor* poller = find_descriptor(number)) {
    if (const int count = take_events(*poller, events, most); count > 0 || milliseconds == 0) return count;
    const auto left = milliseconds < 0 ? std::nullopt : std::optional(deadline - clock_now(CLOCK_MONOTONIC));
    if (!await(&step.node->descriptors, "epoll", left)) return 0;
  }
  return fails_with(EBADF);
}

int epoll_pwait(int number, epoll_event* events, int most, int milliseconds, const sigset_t* /*signals*/) {
  return epoll_wait(number, events, most, milliseconds);
}

ssize_t read(int number, void* buffer, std::size_t size) {
  static const auto real = replaced<ssize_t(int, void*, std::size_t)>("read");
  if (find_descriptor(number) == nullptr) return real(number, buffer, size);
  if (size < sizeof(std::uint64_t)) return fails_with(EINVAL);
  for (Descriptor* source = nullptr; (source = find_descriptor(number)) != nullptr;) {
    if (source->count > 0) {
      const std::uint64_t taken = source->is_semaphore ? 1 : source->count;
      source->count -= taken;
      std::memcpy(buffer, &taken, sizeof taken);
      return sizeof taken;
    }
    source->blocks ? void(await(&step.node->descriptors, "read")) : poll_again(&step.node->descriptors);
    if (source = find_descriptor(number); source != nullptr && !source->blocks) return fails_with(EAGAIN);
  }
  return fails_with(EBADF);
}

ssize_t write(int number, const void* buffer, std::size_t size) {
  static const auto real = replaced<ssize_t(int, const void*, std::size_t)>("write");
  const Descriptor* target = find_descriptor(number);
  if (target == nullptr) return real(number, buffer, size);
  std::uint64_t count = 0;
  if (target->kind != Kind::kEvent || size < sizeof count) return fails_with(EINVAL);
  std::memcpy(&count, buffer, sizeof count);
  raise_count(number, count);
  point_after_effect();
  return sizeof count;
}

int eventfd_read(int number, eventfd_t* count) {
  return read(number, count, sizeof *count) < 0 ? -1 : 0;
}

int eventfd_write(int number, eventfd_t count) {
  return write(number, &count, sizeof count) < 0 ? -1 : 0;
}

int close(int number) {
  const Descriptor* closed = find_descriptor(number);
  if (closed == nullptr) return replaced<int(int)>("close")(number);
  if (closed->due) disarm_timer(timer_of_descriptor(number));
  step.node->descriptors.erase(number);
  for (auto& [other, poller] : step.node->descriptors) poller.watches.erase(number);
  return 0;
}

}  // extern "C"

}  // namespace parley::kit::detail
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
