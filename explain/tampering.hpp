// Compares what faulty processes sent with what their honest code would have sent, receiver by receiver.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "explain/explanation.hpp"

namespace parley::explain {

// A broadcast goes to the first `servers` processes, except its sender.
std::vector<std::uint32_t> receivers_of(const world::TraceSend& send, std::uint32_t sender, std::uint32_t servers);

class TamperingLog {
 public:
  explicit TamperingLog(std::uint32_t servers) : servers_(servers) {}

  void compare(std::size_t step, std::uint32_t sender, const std::vector<world::TraceSend>& honest,
               const std::vector<world::TraceSend>& sent);

  std::vector<Tampering> take() { return std::move(found_); }

 private:
  void note(std::uint32_t sender, std::uint32_t receiver, Tampering tampering);

  std::uint32_t servers_;
  std::vector<Tampering> found_;
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::string>, std::size_t> withheld_;  // copies, by link and text
};

// Those of one step. REQUIRES: they are ordered by step.
std::span<const Tampering> tamperings_at(const std::vector<Tampering>& tamperings, std::size_t step);

// The tampering of which `step` delivers the result, or null. `sent_at` is the step that sent its message.
const Tampering* tampering_behind(const std::vector<Tampering>& tamperings, const world::TraceStep& step,
                                  std::size_t sent_at);

}  // namespace parley::explain
