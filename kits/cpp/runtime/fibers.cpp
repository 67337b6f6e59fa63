// Gives each thread a stack and its own thread-local values, and switches between them.
#include <algorithm>
#include <cerrno>
#include <csetjmp>
#include <cstring>
#include <link.h>
#include <pthread.h>
#include <span>
#include <sys/mman.h>
#include <unistd.h>

#include <climits>

#include "places.hpp"
#include "threads.hpp"

// These are null without AddressSanitizer.
[[gnu::weak]] void start_switch(void** saved, const void* stack,
                                std::size_t size) asm("__sanitizer_start_switch_fiber");
[[gnu::weak]] void finish_switch(void* saved, const void** stack,
                                 std::size_t* size) asm("__sanitizer_finish_switch_fiber");
[[gnu::weak]] void unpoison(const void* memory, std::size_t size) asm("__asan_unpoison_memory_region");

namespace parley::kit::detail {
namespace {

constexpr std::size_t kStackBytes = 8 << 20;  // as for a real thread
constexpr std::size_t kGuardBytes = 1 << 20;

struct Fibers {
  std::vector<std::span<char>> blocks;  // of thread_local variables
  std::string first_locals;
  std::vector<std::pair<std::uintptr_t, std::uintptr_t>> globals;
  std::vector<std::pair<pthread_key_t, void (*)(void*)>> keys;
  std::vector<char*> spare_stacks;
  std::string scheduler_locals;
  ucontext_t scheduler = {};
  const void* scheduler_stack = nullptr;
  std::size_t scheduler_bytes = 0;
};

Fibers& fibers() {
  static Fibers kept;
  return kept;
}

// The allocator's caches and the sanitizer's state belong to the real thread.
bool is_of_the_system(std::string_view library) {
  constexpr std::array kNames{"/libc.so", "/libpthread.so", "/ld-", "san.so", "malloc"};
  return std::ranges::any_of(kNames, [&](const char* name) { return library.find(name) != std::string_view::npos; });
}

int note_module(dl_phdr_info* module, std::size_t /*size*/, void* /*unused*/) {
  for (const auto& segment : std::span(module->dlpi_phdr, module->dlpi_phnum)) {
    const std::uintptr_t begin = module->dlpi_addr + segment.p_vaddr;
    if (segment.p_type == PT_LOAD) fibers().globals.emplace_back(begin, begin + segment.p_memsz);
    if (segment.p_type != PT_TLS || module->dlpi_tls_data == nullptr || is_of_the_system(module->dlpi_name)) continue;
    fibers().blocks.emplace_back(static_cast<char*>(module->dlpi_tls_data), segment.p_memsz);
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives the address as a number
    fibers().first_locals.append(reinterpret_cast<const char*>(begin), segment.p_filesz);
    fibers().first_locals.append(segment.p_memsz - segment.p_filesz, '\0');
  }
  return 0;
}

void save_locals(std::string& saved) {
  saved.clear();
  for (const std::span<char> block : fibers().blocks) saved.append(block.data(), block.size());
  for (const auto& [key, destructor] : fibers().keys) {
    const void* value = pthread_getspecific(key);
    saved.append(reinterpret_cast<const char*>(&value), sizeof value);
  }
}

// A key that was made since then has no value.
void restore_locals(std::string_view saved) {
  for (const std::span<char> block : fibers().blocks) saved.remove_prefix(saved.copy(block.data(), block.size()));
  for (const auto& [key, destructor] : fibers().keys) {
    void* value = nullptr;
    saved.remove_prefix(saved.copy(reinterpret_cast<char*>(&value), sizeof value));
    pthread_setspecific(key, value);
  }
}

// A mapping that grows down does not count towards Parley's limit on the program's data.
char* new_stack() {
  void* mapped = mmap(nullptr, kGuardBytes + kStackBytes, PROT_READ | PROT_WRITE,
                      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_GROWSDOWN, -1, 0);
  if (mapped == MAP_FAILED || mprotect(mapped, kGuardBytes, PROT_NONE) != 0)
    refuse("there is no room for the stack of another thread");
  char* stack = static_cast<char*>(mapped) + kGuardBytes;
  madvise(stack, kStackBytes, MADV_NOHUGEPAGE);
  return stack;
}

}  // namespace

void find_thread_locals() {
  dl_iterate_phdr(&note_module, nullptr);
}

void note_key(unsigned key, void (*destructor)(void*)) {
  const auto known = std::ranges::find(fibers().keys, key, &std::pair<pthread_key_t, void (*)(void*)>::first);
  (known != fibers().keys.end() ? *known : fibers().keys.emplace_back()) = {key, destructor};
}

void destroy_thread_locals() {
  for (auto& pending = step.thread->destructors; !pending.empty();) {
    const auto [destructor, object] = pending.back();
    pending.pop_back();
    destructor(object);
  }
  for (const auto& [key, destructor] : std::vector(fibers().keys))
    if (void* value = pthread_getspecific(key); value != nullptr && destructor != nullptr) {
      pthread_setspecific(key, nullptr);
      destructor(value);
    }
}

std::pair<std::uintptr_t, std::uintptr_t> segment_of(const void* address) {
  const auto number = reinterpret_cast<std::uintptr_t>(address);
  for (const auto& range : fibers().globals)
    if (range.first <= number && number < range.second) return range;
  return {};
}

bool is_global(const void* address) {
  return !is_node_global(address) && segment_of(address).second != 0;
}

bool is_thread_local(const void* address) {
  return std::ranges::any_of(fibers().blocks, [&](std::span<char> block) { return lies_within(address, block); });
}

// A loop keeps its variables in the innermost frames. On a stack of the library's own, only the registers count.
std::uint64_t shape_above(const void* frame) {
  constexpr std::size_t kMostBytes = 1024;
  std::jmp_buf registers{};
  setjmp(registers);  // NOLINT(cert-err52-cpp,modernize-avoid-setjmp-longjmp): nothing jumps there
  const auto* const from = static_cast<const char*>(frame);
  const std::size_t below =
      reinterpret_cast<std::uintptr_t>(from) - reinterpret_cast<std::uintptr_t>(step.thread->stack);
  std::uint64_t sum = checksum_of(0, {reinterpret_cast<const char*>(registers), sizeof registers[0].__jmpbuf});
  // Word by word, since a sanitizer would report memcpy between the variables.
  for (std::size_t at = 0; at < kMostBytes && below + at < kStackBytes; at += sizeof sum)
    sum = mixed(sum ^ *reinterpret_cast<const volatile std::uint64_t*>(from + at));
  return sum;
}

void prepare_fiber(Thread& thread, void (*entry)()) {
  std::vector<char*>& spare = fibers().spare_stacks;
  if (spare.empty()) spare.push_back(new_stack());
  thread.stack = spare.back();
  spare.pop_back();
  thread.locals = fibers().first_locals;
  getcontext(&thread.context);
  thread.context.uc_stack = {thread.stack, 0, kStackBytes};
  makecontext(&thread.context, entry, 0);
}

// Its last frames never returned, so the sanitizer still guards their variables.
void release_fiber(Thread& thread) {
  if (unpoison != nullptr && thread.stack_in_use != nullptr)
    unpoison(thread.stack_in_use, static_cast<std::size_t>(thread.stack + kStackBytes - thread.stack_in_use));
  fibers().spare_stacks.push_back(thread.stack);
}

void enter_fiber(Thread& thread) {
  void* saved = nullptr;
  save_locals(fibers().scheduler_locals);
  restore_locals(thread.locals);
  step.thread = &thread;
  blocks_left = kBlocksPerTimeSlice;
  if (start_switch != nullptr) start_switch(&saved, thread.stack, kStackBytes);
  swapcontext(&fibers().scheduler, &thread.context);
  if (finish_switch != nullptr) finish_switch(saved, nullptr, nullptr);
  step.thread = nullptr;
  save_locals(thread.locals);
  restore_locals(fibers().scheduler_locals);
}

void begin_fiber() {
  errno = 0;
  if (finish_switch != nullptr) finish_switch(nullptr, &fibers().scheduler_stack, &fibers().scheduler_bytes);
}

void leave_fiber() {
  Thread& self = *step.thread;
  const int error = errno;
  self.stack_in_use = static_cast<char*>(__builtin_frame_address(0));
  do {
    if (self.wanted_stack != nullptr) *std::exchange(self.wanted_stack, nullptr) = stack_here();
    void* saved = nullptr;
    if (start_switch != nullptr) start_switch(&saved, fibers().scheduler_stack, fibers().scheduler_bytes);
    swapcontext(&self.context, &fibers().scheduler);
    if (finish_switch != nullptr) finish_switch(saved, nullptr, nullptr);
  } while (self.wanted_stack != nullptr);
  errno = error;
}

Stack stack_of(Thread& thread) {
  Stack stack;
  if (thread.stack_in_use == nullptr) return stack;
  thread.wanted_stack = &stack;
  enter_fiber(thread);
  return stack;
}

}  // namespace parley::kit::detail
