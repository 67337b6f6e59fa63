// The loader finds these definitions before those of the standard libraries, for a module, for the libraries that it
// uses and for a test program alike. Outside a handler, each only calls the definition that it hides.
//
// The assembler names keep them apart from the C library's declarations and from the inline wrappers of its headers.
#include "modules/system_calls.hpp"

#include <atomic>
#include <cstdarg>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sodium.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include "protocols/core/lent_system.hpp"
#include "support/contained_step.hpp"

namespace parley::modules {

void lend_system_to(std::string_view protocol) {
  // It draws once in a process, which must not be in a step.
  [[maybe_unused]] const int status = sodium_init();
  add_system_borrower(protocol);
}

std::string trusted_of_handlers() {
  if (!has_system_borrowers()) return {};
  constexpr std::pair<SystemUse, const char*> kSeen[] = {{SystemUse::kFile, "opens the file "},
                                                         {SystemUse::kEnvironment, "reads the variable "},
                                                         {SystemUse::kSocket, "calls "},
                                                         {SystemUse::kThread, "calls "}};
  std::string seen;
  for (const auto& [use, words] : kSeen)
    if (const std::string detail = first_system_use(use); !detail.empty())
      seen.append(seen.empty() ? ", but one " : " and ").append(words).append(detail);
  return "handlers are trusted to use no globals, files or environment" + seen;
}

namespace replaced {

int read_clock(clockid_t clock, timespec* out) asm("clock_gettime");
int read_time_of_day(timeval* out, void* zone) asm("gettimeofday");
time_t read_seconds(time_t* out) asm("time");
int read_calendar(timespec* out, int base) asm("timespec_get");
clock_t read_processor_time() asm("clock");

ssize_t get_random(void* bytes, std::size_t size, unsigned flags) asm("getrandom");
int get_entropy(void* bytes, std::size_t size) asm("getentropy");
void arc4_fill(void* bytes, std::size_t size) asm("arc4random_buf");
std::uint32_t arc4_word() asm("arc4random");
std::uint32_t arc4_below(std::uint32_t bound) asm("arc4random_uniform");
unsigned device_word(void* device) asm("_ZNSt13random_device9_M_getvalEv");
int next_int() asm("rand");
long next_long() asm("random");
void seed_ints(unsigned seed) asm("srand");
void seed_longs(unsigned seed) asm("srandom");

int open_file(const char* path, int flags, ...) asm("open");
int open_large_file(const char* path, int flags, ...) asm("open64");
FILE* open_stream(const char* path, const char* mode) asm("fopen");
FILE* open_large_stream(const char* path, const char* mode) asm("fopen64");
char* read_variable(const char* name) asm("getenv");
int open_socket(int domain, int type, int protocol) asm("socket");
int start_thread(pthread_t* thread, const pthread_attr_t* options, void* (*run)(void*),
                 void* argument) asm("pthread_create");

namespace {

constexpr std::uint64_t kPerSecond = 1'000'000'000;

// No guard of a static: the sanitizers call some of these functions before they can follow one.
template <auto kReplacement>
constinit std::atomic<void*> hidden_definition = nullptr;

template <auto kReplacement, class... Arguments>
auto as_usual(const char* symbol, Arguments... arguments) {
  void* usual = hidden_definition<kReplacement>.load(std::memory_order_relaxed);
  if (usual == nullptr) hidden_definition<kReplacement> = usual = dlsym(RTLD_NEXT, symbol);
  return reinterpret_cast<decltype(kReplacement)>(usual)(arguments...);
}

std::uint64_t lent_nanoseconds(clockid_t clock) {
  return lent::nanoseconds(clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI, [&] {
    timespec now{};
    read_clock(clock, &now);
    return static_cast<std::uint64_t>(now.tv_sec) * kPerSecond + static_cast<std::uint64_t>(now.tv_nsec);
  });
}

template <class Word, class Real>
Word lent_word(const char* call, const Real& real) {
  Word word = 0;
  lent::fill_randomly(call, std::as_writable_bytes(std::span(&word, 1)), [&] { word = real(); });
  return word;
}

void note_if_in_handler(SystemUse use, const char* detail) {
  if (is_in_handler() && detail != nullptr) note_system_use(use, detail);
}

template <auto kReplacement>
int open_as_usual(const char* symbol, const char* path, int flags, va_list rest) {
  note_if_in_handler(SystemUse::kFile, path);
  const bool takes_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
  return as_usual<kReplacement>(symbol, path, flags, takes_mode ? va_arg(rest, mode_t) : 0);
}

}  // namespace

int read_clock(clockid_t clock, timespec* out) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  // The sanitizer's allocator reads the clock from within dlsym, which must not be entered again.
  if (!is_in_handler()) return static_cast<int>(syscall(SYS_clock_gettime, clock, out));
#endif
  if (!is_in_handler()) return as_usual<&read_clock>("clock_gettime", clock, out);
  const std::uint64_t now = lent_nanoseconds(clock);
  *out = {static_cast<time_t>(now / kPerSecond), static_cast<long>(now % kPerSecond)};
  return 0;
}

int read_time_of_day(timeval* out, void* zone) {
  if (!is_in_handler() || out == nullptr) return as_usual<&read_time_of_day>("gettimeofday", out, zone);
  const std::uint64_t now = lent_nanoseconds(CLOCK_REALTIME);
  *out = {static_cast<time_t>(now / kPerSecond), static_cast<suseconds_t>(now % kPerSecond / 1000)};
  return 0;
}

time_t read_seconds(time_t* out) {
  if (!is_in_handler()) return as_usual<&read_seconds>("time", out);
  const auto now = static_cast<time_t>(lent_nanoseconds(CLOCK_REALTIME) / kPerSecond);
  if (out != nullptr) *out = now;
  return now;
}

int read_calendar(timespec* out, int base) {
  if (!is_in_handler() || base != TIME_UTC) return as_usual<&read_calendar>("timespec_get", out, base);
  read_clock(CLOCK_REALTIME, out);
  return base;
}

clock_t read_processor_time() {
  if (!is_in_handler()) return as_usual<&read_processor_time>("clock");
  return static_cast<clock_t>(lent_nanoseconds(CLOCK_PROCESS_CPUTIME_ID) / (kPerSecond / CLOCKS_PER_SEC));
}

ssize_t get_random(void* bytes, std::size_t size, unsigned flags) {
  if (!is_in_handler()) return as_usual<&get_random>("getrandom", bytes, size, flags);
  auto filled = static_cast<ssize_t>(size);
  lent::fill_randomly("getrandom", {static_cast<std::byte*>(bytes), size},
                      [&] { filled = get_random(bytes, size, flags); });
  return filled;
}

int get_entropy(void* bytes, std::size_t size) {
  if (!is_in_handler()) return as_usual<&get_entropy>("getentropy", bytes, size);
  int status = 0;
  lent::fill_randomly("getentropy", {static_cast<std::byte*>(bytes), size}, [&] { status = get_entropy(bytes, size); });
  return status;
}

void arc4_fill(void* bytes, std::size_t size) {
  if (!is_in_handler()) return as_usual<&arc4_fill>("arc4random_buf", bytes, size);
  lent::fill_randomly("arc4random_buf", {static_cast<std::byte*>(bytes), size}, [&] { arc4_fill(bytes, size); });
}

std::uint32_t arc4_word() {
  if (!is_in_handler()) return as_usual<&arc4_word>("arc4random");
  return lent_word<std::uint32_t>("arc4random", &arc4_word);
}

std::uint32_t arc4_below(std::uint32_t bound) {
  if (!is_in_handler() || bound < 2) return as_usual<&arc4_below>("arc4random_uniform", bound);
  return lent_word<std::uint32_t>("arc4random_uniform", [&] { return arc4_below(bound); }) % bound;
}

unsigned device_word(void* device) {
  if (!is_in_handler()) return as_usual<&device_word>("_ZNSt13random_device9_M_getvalEv", device);
  return lent_word<unsigned>("std::random_device", [&] { return device_word(device); });
}

int next_int() {
  if (!is_in_handler()) return as_usual<&next_int>("rand");
  return lent::next_of_generator("rand", [] { return next_int(); });
}

long next_long() {
  if (!is_in_handler()) return as_usual<&next_long>("random");
  return lent::next_of_generator("random", [] { return static_cast<std::int32_t>(next_long()); });
}

void seed_ints(unsigned seed) {
  if (!is_in_handler()) return as_usual<&seed_ints>("srand", seed);
  lent::seed_generator(seed, [&] { seed_ints(seed); });
}

void seed_longs(unsigned seed) {
  if (!is_in_handler()) return as_usual<&seed_longs>("srandom", seed);
  lent::seed_generator(seed, [&] { seed_longs(seed); });
}

// NOLINTBEGIN(cert-dcl50-cpp,modernize-avoid-variadic-functions): as the C library declares them
int open_file(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const int descriptor = open_as_usual<&open_file>("open", path, flags, rest);
  va_end(rest);
  return descriptor;
}

int open_large_file(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const int descriptor = open_as_usual<&open_large_file>("open64", path, flags, rest);
  va_end(rest);
  return descriptor;
}
// NOLINTEND(cert-dcl50-cpp,modernize-avoid-variadic-functions)

FILE* open_stream(const char* path, const char* mode) {
  note_if_in_handler(SystemUse::kFile, path);
  return as_usual<&open_stream>("fopen", path, mode);
}

FILE* open_large_stream(const char* path, const char* mode) {
  note_if_in_handler(SystemUse::kFile, path);
  return as_usual<&open_large_stream>("fopen64", path, mode);
}

// It reads the environment itself, because an allocator may call it while dlsym allocates.
char* read_variable(const char* name) {
  note_if_in_handler(SystemUse::kEnvironment, name);
  const std::size_t length = std::strlen(name);
  for (char** entry = environ; length > 0 && entry != nullptr && *entry != nullptr; ++entry)
    if (std::strncmp(*entry, name, length) == 0 && (*entry)[length] == '=') return *entry + length + 1;
  return nullptr;
}

int open_socket(int domain, int type, int protocol) {
  note_if_in_handler(SystemUse::kSocket, "socket");
  return as_usual<&open_socket>("socket", domain, type, protocol);
}

int start_thread(pthread_t* thread, const pthread_attr_t* options, void* (*run)(void*), void* argument) {
  note_if_in_handler(SystemUse::kThread, "pthread_create");
  return as_usual<&start_thread>("pthread_create", thread, options, run, argument);
}

}  // namespace replaced
}  // namespace parley::modules
