// Takes the place of the C library's clocks, sleeps and randomness.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <span>
#include <sys/random.h>
#include <sys/time.h>
#include <unistd.h>

#include "../context.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

constexpr Nanoseconds kSecond = 1'000'000'000;

int sleep_for(Nanoseconds delay) {
  await(&delay, "sleep", delay);
  return 0;
}

constinit std::uint64_t draws_outside_nodes = 0;

// Each node has its own stream, whose seed Parley draws. The streams differ even when shrinking has set every draw to
// 0.
std::uint64_t random_word() {
  if (step.thread == nullptr || quiet_depth > 0) return mixed(++draws_outside_nodes);
  Node& node = *step.node;
  if (node.entropy == 0 || step.is_viewing) node.entropy = mixed(mixed(choose(node.seeds) + 1) + node.id.value) | 1;
  return mixed(node.entropy += 2);
}

enum Generator : std::uint8_t { kRand, kRand48 };

// Nodes that give the same seed get the same numbers, as when they draw a leader from a view. But all would take the
// same seed from the clock, so a large one in a step that has read the clock brings back the node's own stream.
void seed_generator(Generator which, std::uint64_t seed) {
  constexpr std::uint64_t kLeastTime = 1 << 20;
  if (step.thread == nullptr || quiet_depth > 0 || step.is_viewing) return;
  step.node->seeded[which] = step.now && seed >= kLeastTime ? 0 : mixed(seed) | 1;
}

std::uint64_t generated_word(Generator which) {
  const bool is_seeded =
      step.thread != nullptr && quiet_depth == 0 && !step.is_viewing && step.node->seeded[which] != 0;
  return is_seeded ? mixed(step.node->seeded[which] += 2) : random_word();
}

// For the library, which may be polling it.
[[gnu::noinline]] timespec read_clock(clockid_t clock) {
  watch_call(__builtin_frame_address(0));
  return timespec_of(clock_now(clock));
}

}  // namespace

void fill_randomly(void* buffer, std::size_t size) {
  for (unsigned char& byte : std::span(static_cast<unsigned char*>(buffer), size))
    byte = static_cast<unsigned char>(random_word());
}

// The time of day begins with the year 2020, and the other clocks a day after booting, so that confusing them shows.
// Nodes differ by a fraction of a tick, or generators that are seeded from a clock would all be alike.
Nanoseconds clock_now(clockid_t clock) {
  constexpr std::array kOfTheDay{CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM, CLOCK_TAI};
  constexpr std::int64_t kMillisecond = 1'000'000;
  const Nanoseconds beginning = (std::ranges::count(kOfTheDay, clock) > 0 ? 1'577'836'800 : 86'400) * kSecond;
  if (step.thread == nullptr || quiet_depth > 0) return beginning;
  const std::int64_t tick = program->tick.count();
  const std::uint64_t phase = mixed(step.node->id.value) % static_cast<std::uint64_t>(std::min(tick, kMillisecond));
  return beginning + phase + Nanoseconds{now()} * tick;
}

Nanoseconds nanoseconds_of(const timespec& time) {
  return time.tv_sec * kSecond + time.tv_nsec;
}

timespec timespec_of(Nanoseconds time) {
  return {static_cast<time_t>(time / kSecond), static_cast<long>(time % kSecond)};
}

std::optional<Nanoseconds> time_until(Deadline deadline) {
  if (deadline.time == nullptr) return std::nullopt;
  return nanoseconds_of(*deadline.time) - clock_now(deadline.clock);
}

extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  *time = read_clock(clock);
  return 0;
}

int timespec_get(timespec* time, int base) noexcept {
  *time = read_clock(CLOCK_REALTIME);
  return base;
}

int gettimeofday(timeval* time, void* /*zone*/) noexcept {
  const timespec exact = read_clock(CLOCK_REALTIME);
  *time = {exact.tv_sec, exact.tv_nsec / 1000};
  return 0;
}

time_t time(time_t* copy) noexcept {
  const time_t seconds = read_clock(CLOCK_REALTIME).tv_sec;
  if (copy != nullptr) *copy = seconds;
  return seconds;
}

int clock_nanosleep(clockid_t clock, int flags, const timespec* time, timespec* /*left*/) {
  return sleep_for(nanoseconds_of(*time) - ((flags & TIMER_ABSTIME) != 0 ? clock_now(clock) : 0));
}

// clang-format off
clock_t clock() noexcept {
  return static_cast<clock_t>(nanoseconds_of(read_clock(CLOCK_MONOTONIC)) / (kSecond / CLOCKS_PER_SEC));
}
int nanosleep(const timespec* time, timespec*) { return sleep_for(nanoseconds_of(*time)); }
int usleep(useconds_t microseconds) { return sleep_for(Nanoseconds{microseconds} * 1000); }
unsigned sleep(unsigned seconds) { return static_cast<unsigned>(sleep_for(seconds * kSecond)); }

void srand(unsigned seed) noexcept { seed_generator(kRand, seed); }
void srandom(unsigned seed) noexcept { seed_generator(kRand, seed); }
void srand48(long seed) noexcept { seed_generator(kRand48, static_cast<std::uint32_t>(seed)); }
int rand() noexcept { return static_cast<int>(generated_word(kRand) >> 33); }
long random() noexcept { return static_cast<long>(generated_word(kRand) >> 33); }
long lrand48() noexcept { return static_cast<long>(generated_word(kRand48) >> 33); }
long mrand48() noexcept { return static_cast<std::int32_t>(generated_word(kRand48)); }
double drand48() noexcept { return static_cast<double>(generated_word(kRand48) >> 11) * 0x1p-53; }
std::uint32_t arc4random() noexcept { return static_cast<std::uint32_t>(random_word()); }
std::uint32_t arc4random_uniform(std::uint32_t bound) noexcept {
  return bound == 0 ? 0 : static_cast<std::uint32_t>(random_word() % bound);
}
void arc4random_buf(void* buffer, std::size_t size) noexcept { fill_randomly(buffer, size); }
int getentropy(void* buffer, std::size_t size) { fill_randomly(buffer, size); return 0; }
ssize_t getrandom(void* buffer, std::size_t size, unsigned) {
  fill_randomly(buffer, size); return static_cast<ssize_t>(size);
}
// clang-format on

}  // extern "C"

// That of libstdc++ asks the processor.
unsigned read_random_device(void* device) asm("_ZNSt13random_device9_M_getvalEv");
unsigned read_random_device(void* /*device*/) {
  return static_cast<unsigned>(random_word());
}

}  // namespace parley::kit::detail
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
