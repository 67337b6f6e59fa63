// Offers a server's reads and writes to the routine of tracer/x86/shortcuts.hpp, which is the entry point of its vDSO.
#undef _FORTIFY_SOURCE  // which defines these functions inline
#include <cerrno>
#include <dlfcn.h>
#include <elf.h>
#include <poll.h>
#include <sys/auxv.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

namespace {

using Routine = long (*)(int file, const void* data, size_t size, int flags, long call);

// NOLINTBEGIN(performance-no-int-to-ptr): the auxiliary vector has addresses as numbers
Routine find_routine() {
  const unsigned long image = getauxval(AT_SYSINFO_EHDR);
  const unsigned long entry = image == 0 ? 0 : reinterpret_cast<const Elf64_Ehdr*>(image)->e_entry;
  return entry == 0 ? nullptr : reinterpret_cast<Routine>(image + entry);
}
// NOLINTEND(performance-no-int-to-ptr)

const void* library_of(const void* function) {
  Dl_info found{};
  dladdr(function, &found);
  return found.dli_fbase;
}

// A function that this library hides. If another library hides it too, that one must see every call.
template <class Function>
struct Hidden {
  explicit Hidden(const char* name) : next(reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name))) {
    const Routine found = find_routine();
    if (found != nullptr && library_of(reinterpret_cast<void*>(next)) == library_of(dlsym(RTLD_NEXT, "getauxval")))
      routine = found;
  }

  // `next` is still null for libraries that are initialised before this one.
  template <class... Arguments>
  long call(long number, long result, Arguments... arguments) const {
    if (result == -ENOSYS) return next != nullptr ? next(arguments...) : syscall(number, arguments..., 0L, 0L);
    if (result < 0) errno = static_cast<int>(-result);
    return result < 0 ? -1 : result;
  }

  long offer(long number, int file, const void* data, size_t size, int flags = 0) const {
    const bool is_plain = (flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_PEEK)) == 0;
    return routine != nullptr && is_plain ? routine(file, data, size, flags, number) : -ENOSYS;
  }

  Function* next;
  Routine routine = nullptr;
};

const Hidden<ssize_t(int, void*, size_t)> kRead("read");
const Hidden<ssize_t(int, const void*, size_t)> kWrite("write");
const Hidden<ssize_t(int, const iovec*, int)> kWritev("writev");
const Hidden<ssize_t(int, void*, size_t, int)> kRecv("recv");
const Hidden<ssize_t(int, const void*, size_t, int)> kSend("send");
const Hidden<int(pollfd*, nfds_t, int)> kPoll("poll");

}  // namespace

#pragma GCC visibility push(default)
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): those of the C library are reserved
extern "C" {

ssize_t read(int file, void* data, size_t size) {
  return kRead.call(SYS_read, kRead.offer(SYS_read, file, data, size), file, data, size);
}

ssize_t write(int file, const void* data, size_t size) {
  return kWrite.call(SYS_write, kWrite.offer(SYS_write, file, data, size), file, data, size);
}

ssize_t writev(int file, const iovec* parts, int count) {
  return kWritev.call(SYS_writev, kWritev.offer(SYS_writev, file, parts, static_cast<size_t>(count)), file, parts,
                      count);
}

ssize_t recv(int file, void* data, size_t size, int flags) {
  return kRecv.call(SYS_recvfrom, kRecv.offer(SYS_recvfrom, file, data, size, flags), file, data, size, flags);
}

ssize_t send(int file, const void* data, size_t size, int flags) {
  return kSend.call(SYS_sendto, kSend.offer(SYS_sendto, file, data, size, flags), file, data, size, flags);
}

int poll(pollfd* files, nfds_t count, int timeout) {
  const long result = count == 1 && files != nullptr ? kPoll.offer(SYS_poll, files->fd, files, 0) : -ENOSYS;
  return static_cast<int>(kPoll.call(SYS_poll, result, files, count, timeout));
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
#pragma GCC visibility pop
