// JSON objects, one per line, over a pair of descriptors. Nothing blocks, so a dead peer cannot stall either side.
#pragma once

#include <chrono>
#include <cstdint>
#include <poll.h>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::deploy::hosts {

using Clock = std::chrono::steady_clock;

// Times travel as microseconds of the steady clock, as in traces.
inline std::int64_t to_micros(Clock::time_point time) {
  return std::chrono::duration_cast<std::chrono::microseconds>(time.time_since_epoch()).count();
}
inline Clock::time_point from_micros(std::int64_t micros) {
  return Clock::time_point(std::chrono::microseconds(micros));
}

// After so long without a sign of life, either side gives the other up.
inline constexpr std::chrono::seconds kMaxSilence{30};

class Channel {
 public:
  // Owns both descriptors.
  Channel(int input, int output);
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  void send(const nlohmann::json& message);
  void send_bytes(std::string_view bytes);
  // The peer reads the end of its input. What was not yet written is dropped.
  void close_output();

  // Appends what to wait for.
  void watch(std::vector<pollfd>& watched) const;
  // Writes what it can, and returns what has arrived. Other lines, such as those of a login script, are passed over.
  std::vector<nlohmann::json> exchange();

  bool is_closed() const { return input_ < 0; }
  bool has_unsent() const { return output_ >= 0 && sent_ < outbox_.size(); }
  // Since bytes arrived, or a backlog moved.
  Clock::duration silence() const { return Clock::now() - last_sign_; }
  // After a time in which nobody listened.
  void forgive_silence() { last_sign_ = Clock::now(); }

 private:
  void flush();

  int input_;
  int output_;
  std::string inbox_;
  std::string outbox_;
  std::size_t sent_ = 0;  // of the outbox
  Clock::time_point last_sign_ = Clock::now();
};

}  // namespace parley::deploy::hosts
