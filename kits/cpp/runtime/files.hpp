// The system calls of a node on its disk. Results are as the kernel's: an error is its negative number.
#pragma once

#include <sys/stat.h>

#include "disk.hpp"

namespace parley::kit::detail {

struct SystemCall {
  long number = 0;
  std::array<long, 6> words = {};
};

template <class T>
T* pointer_at(const SystemCall& call, std::size_t at) {
  return reinterpret_cast<T*>(call.words[at]);  // NOLINT(performance-no-int-to-ptr)
}

inline long word_of(const void* pointer) {
  return reinterpret_cast<long>(pointer);
}

// With this last argument, the filter lets a call on a path through.
inline constexpr std::uint32_t kOnTheMachine = 0x5061726c;

// files.cpp. The first gives none if the kit does not control the call.
std::optional<long> answer_file_call(const SystemCall& call);
long on_machine(const SystemCall& call);
Disk& own_disk();

// machine.cpp. These give none unless the call is on /dev/null or a random device, which all nodes have.
std::optional<long> open_device(const char* path);
std::optional<long> answer_device_call(const SystemCall& call);

// open_files.cpp
std::optional<long> answer_descriptor_call(const SystemCall& call);
long add_descriptor(std::shared_ptr<OpenFile> file);
long resize_file(std::uint64_t file, std::int64_t size);
struct stat status_of(std::uint64_t file);

}  // namespace parley::kit::detail
