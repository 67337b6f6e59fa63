// Talks to a child process over a socket or pipe.
#pragma once

#include <array>
#include <cerrno>
#include <poll.h>
#include <string>
#include <sys/socket.h>
#include <unistd.h>

#include "support/function_ref.hpp"

namespace parley {

enum class Received : std::uint8_t { kBytes, kEnd, kNothing };

// Appends what arrives next. It asks `keeps_waiting` first, and again every 50 ms, with the seconds of silence so far.
inline Received receive_from_child(int descriptor, std::string& bytes, FunctionRef<bool(double)> keeps_waiting) {
  constexpr int kPollMilliseconds = 50;
  std::array<char, 1 << 16> buffer;  // NOLINT(*-member-init): written before it is read
  for (int polls = 0; keeps_waiting(polls * 1e-3 * kPollMilliseconds); ++polls) {
    if (pollfd file{descriptor, POLLIN, 0}; poll(&file, 1, kPollMilliseconds) <= 0) continue;
    const ssize_t count = TEMP_FAILURE_RETRY(read(descriptor, buffer.data(), buffer.size()));
    if (count <= 0) return Received::kEnd;
    bytes.append(buffer.data(), static_cast<std::size_t>(count));
    return Received::kBytes;
  }
  return Received::kNothing;
}

// If the child has ended, the next receive says so.
inline void send_to_child(int socket, std::string_view bytes) {
  for (ssize_t sent = 0; !bytes.empty(); bytes.remove_prefix(static_cast<std::size_t>(sent))) {
    sent = TEMP_FAILURE_RETRY(send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL));
    if (sent < 0) return;
  }
}

}  // namespace parley
