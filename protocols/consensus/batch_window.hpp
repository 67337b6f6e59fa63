// Flow control for the stores that propose batches of signed requests. No safety rests on it.
//
// A batch that takes longer than the protocol's timeout is given up or sent again, so more load would mean less
// throughput. A replica therefore times its rounds, and proposes only so many bytes that a round takes about half a
// timeout longer than one with a small batch. Latency slows both alike, and leaves the window open.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/consensus/byzantine_client.hpp"
#include "protocols/core/added.hpp"

namespace parley::consensus {

inline constexpr std::uint64_t kSmallBatchBytes = std::uint64_t{8} << 10U;
inline constexpr std::uint64_t kSignedRequestBytes = 80;  // roughly, without texts

inline std::uint64_t wire_bytes(const Signed<Request>& request) {
  const auto& text = request.statement().operation.text;
  return kSignedRequestBytes + (text ? text->name.size() + text->value.size() + text->expected.size() : 0);
}

inline std::uint64_t wire_bytes(const std::vector<Signed<Request>>& batch) {
  std::uint64_t bytes = 0;
  for (const Signed<Request>& request : batch) bytes += wire_bytes(request);
  return bytes;
}

// Keeps the requests that begin within `bytes`.
inline void cut_batch(std::vector<Signed<Request>>& batch, std::uint64_t bytes) {
  auto end = batch.begin();
  for (std::uint64_t sum = 0; end != batch.end() && sum < bytes; ++end) sum += wire_bytes(*end);
  batch.erase(end, batch.end());
}

// Not nested: Clang takes a nested type with initialisers, in an optional, for one without a default constructor.
struct WindowRound {
  std::uint64_t periods = 0;
  std::uint64_t bytes = 0;
  bool is_small = true;  // no window would have cut it
};

struct BatchWindow {
  static constexpr std::uint64_t kPeriodsPerTimeout = 8;
  static constexpr std::uint64_t kAllowedPeriods = 4;

  std::uint64_t bytes = 0;
  std::optional<std::uint64_t> small_periods = {};  // of a round with a small batch
  std::optional<WindowRound> round = {};

  void adapt(const WindowRound& over) {
    // One step at a time: a replica that catches up, or has lost a message, sees rounds of any length.
    std::uint64_t base = small_periods.value_or(over.is_small ? over.periods : 0);
    if (over.periods < base) --base;
    if (over.periods > base && over.is_small) ++base;
    small_periods = base;
    const std::uint64_t delay = over.periods - std::min(over.periods, base);
    const std::uint64_t fitting =
        over.bytes * kAllowedPeriods / std::clamp(delay, kAllowedPeriods / 2, 2 * kAllowedPeriods);
    if (delay < kAllowedPeriods) bytes = std::max(bytes, fitting);
    if (delay > kAllowedPeriods && !over.is_small) bytes = std::clamp(fitting, kSmallBatchBytes, bytes);
  }
};

// A replica's window during one step. It has none before the first WindowDue, and then nothing is limited.
template <class Context>
struct WindowPart {
  Added<BatchWindow>& window;
  std::uint64_t timeout_ticks = 0;
  Context& context;

  // If the requests of all clients together are a small batch, the replica is spared the timer.
  template <class Config>
  void start(const Config& config) const {
    const std::uint64_t longest = kSignedRequestBytes + std::uint64_t{3} * config.text_bytes;
    if (config.n > 1 && config.clients * longest > kSmallBatchBytes) context.set_timer(WindowDue{}, Ticks{1});
  }

  void on_due(std::uint32_t servers) const {
    constexpr std::uint64_t kFirstBytesPerTick = 1000;
    if (!window) window = BatchWindow{std::max(kSmallBatchBytes, timeout_ticks * kFirstBytesPerTick / servers)};
    // The count ends, so that a replica that is stuck repeats its state.
    if (window->round && ++window->round->periods < 4 * BatchWindow::kPeriodsPerTimeout) arm();
  }

  std::uint64_t bytes() const { return window ? window->bytes : UINT64_MAX; }

  void begin_round() const {
    if (!window || window->round) return;
    window->round = WindowRound{};
    arm();
  }

  // The round carries `batch`, behind `earlier` bytes.
  void note(const std::vector<Signed<Request>>& batch, std::uint64_t earlier = 0) const {
    if (!window || !window->round || batch.empty()) return;
    const std::uint64_t all = earlier + wire_bytes(batch);
    window->round->bytes = std::max(window->round->bytes, all);
    if (all - wire_bytes(batch.back()) >= kSmallBatchBytes) window->round->is_small = false;
  }

  // A round without a batch, as under a leader that is down, says nothing about the link.
  void end_round() const {
    if (!window || !window->round) return;
    if (window->round->bytes > 0) window->adapt(*window->round);
    window->round.reset();
    context.cancel_timer(WindowDue{});
  }

 private:
  void arm() const { context.set_timer(WindowDue{}, Ticks{1 + (timeout_ticks - 1) / BatchWindow::kPeriodsPerTimeout}); }
};

}  // namespace parley::consensus
