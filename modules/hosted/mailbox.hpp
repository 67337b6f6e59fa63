// Memory through which Parley and Python's native code (python/native/) pass frames, at a fraction of a socket's cost.
//
// The two sides take turns. A mailbox is only a shortcut: while it is closed, the next frame goes through the socket.
// The sender closes it for a large frame, and the receiver after a short wait. So only the socket's reader has to
// notice a process that ends or hangs, and a program that knows nothing of mailboxes leaves them closed.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <ctime>
#include <linux/futex.h>
#include <optional>
#include <sched.h>
#include <string_view>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace parley::hosted {

// Zeroed memory is a closed one.
class Mailbox {
 public:
  bool is_open() const { return state_.load() != kClosed; }
  // By the receiver, before it gives up its turn.
  void reset(bool opens) { state_.store(opens ? kEmpty : kClosed, std::memory_order_release); }

  // False if the frame must go through the socket.
  bool post(std::string_view frame) {
    const bool fits = frame.size() <= bytes_.size();
    std::uint32_t state = state_.load();
    if (fits && state != kClosed) size_ = static_cast<std::uint32_t>(frame.copy(bytes_.data(), frame.size()));
    while (state != kClosed && !state_.compare_exchange_weak(state, fits ? kFull : kClosed)) continue;
    if (state == kAwaited) syscall(SYS_futex, &state_, FUTEX_WAKE, 1);
    return fits && state != kClosed;
  }

  // None if the frame comes through the socket.
  std::optional<std::string_view> take(bool yields) {
    // Longer than a tick of the kernel, so that it need not program the hardware's timer.
    constexpr timespec kLongestWait{0, 25'000'000};
    if (yields && state_.load() == kEmpty) sched_yield();
    for (std::uint32_t state = state_.load(); state != kFull; state = state_.load()) {
      if (state != kEmpty && state != kAwaited) return std::nullopt;
      if (!state_.compare_exchange_strong(state, kAwaited)) continue;
      std::uint32_t awaited = kAwaited;
      if (syscall(SYS_futex, &state_, FUTEX_WAIT, kAwaited, &kLongestWait) != 0)
        state_.compare_exchange_strong(awaited, kClosed);
    }
    return std::string_view(bytes_.data(), std::min<std::size_t>(size_, bytes_.size()));
  }

 private:
  enum State : std::uint32_t { kClosed, kEmpty, kAwaited, kFull };

  std::atomic<std::uint32_t> state_;
  std::uint32_t size_;
  std::array<char, 16'000> bytes_;
};

struct Mailboxes {
  std::atomic<bool> yields;  // Parley decides for both (yielding.hpp)
  Mailbox requests;
  Mailbox replies;

  // Null if it fails.
  static Mailboxes* of_file(int descriptor) {
    void* memory = mmap(nullptr, sizeof(Mailboxes), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    return memory == MAP_FAILED ? nullptr : static_cast<Mailboxes*>(memory);
  }
};

// For sendmsg and recvmsg. The file of the mailboxes travels with the first request, and a plain read discards it.
class PacketWithFile {
 public:
  PacketWithFile(char* data, std::size_t size) : data_{data, size} {
    message_.msg_iov = &data_;
    message_.msg_iovlen = 1;
    message_.msg_control = control_.data();
    message_.msg_controllen = control_.size();
  }
  PacketWithFile(const PacketWithFile&) = delete;
  PacketWithFile& operator=(const PacketWithFile&) = delete;

  ssize_t send(int socket, int file) {
    cmsghdr* head = CMSG_FIRSTHDR(&message_);
    head->cmsg_len = CMSG_LEN(sizeof file);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    std::copy_n(reinterpret_cast<const unsigned char*>(&file), sizeof file, CMSG_DATA(head));
    return sendmsg(socket, &message_, MSG_NOSIGNAL);
  }

  // Waits for a packet, and leaves it in the socket. Returns its file, or -1.
  int peek(int socket) {
    int file = -1;
    if (recvmsg(socket, &message_, MSG_PEEK | MSG_CMSG_CLOEXEC) <= 0) return file;
    if (cmsghdr* head = CMSG_FIRSTHDR(&message_); head != nullptr && head->cmsg_type == SCM_RIGHTS)
      std::copy_n(CMSG_DATA(head), sizeof file, reinterpret_cast<unsigned char*>(&file));
    return file;
  }

 private:
  iovec data_;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control_{};
  msghdr message_{};
};

}  // namespace parley::hosted
