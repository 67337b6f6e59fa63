#include "net/store/load/load_signs.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace parley::store {
namespace {

std::span<const Exchange> due_from(std::span<const Exchange> history, std::uint64_t from) {
  return {std::ranges::lower_bound(history, from, {}, &Exchange::due), history.end()};
}

// The mean number of requests that were due and not yet answered, from the first to the last of `part` being due.
double mean_outstanding(std::span<const Exchange> history, std::span<const Exchange> part) {
  const std::uint64_t from = part.front().due;
  const std::uint64_t to = part.back().due + 1;
  double sum = 0;
  for (const Exchange& one : history)
    sum += static_cast<double>(std::clamp(one.answer ? one.answered : to, from, to) - std::clamp(one.due, from, to));
  return sum / static_cast<double>(to - from);
}

double mean_latency(std::span<const Exchange> part) {
  double sum = 0;
  for (const Exchange& one : part) {
    if (!one.answer) return std::numeric_limits<double>::infinity();
    sum += static_cast<double>(one.answered - one.due);
  }
  return sum / static_cast<double>(part.size());
}

double quickest_latency(std::span<const Exchange> history) {
  std::uint64_t quickest = UINT64_MAX;
  for (const Exchange& one : history)
    if (one.answer) quickest = std::min(quickest, one.answered - one.due);
  return static_cast<double>(quickest);
}

}  // namespace

// Compares the queue in the second quarter with that in the last. Counting answers would take the first round trips of
// a long link for overload, and medians would miss it where a store serves some clients first.
bool is_overloaded(std::span<const Exchange> history, std::uint64_t from) {
  constexpr std::ptrdiff_t kBurst = 10;  // so many can wait by chance
  constexpr double kExcess = 0.05;       // of the arrivals in between
  constexpr double kBeyondJitter = 1.2;
  constexpr double kSlower = 1.1;    // less than kBeyondJitter, as part of a queue's growth can be chance
  constexpr double kDeviations = 4;  // of a Poisson count
  const std::span<const Exchange> measured = due_from(history, from);
  const auto waited = [&](const Exchange& one) { return one.asked > measured.back().due; };
  if (std::ranges::count_if(measured, waited) > std::max(kBurst, std::ssize(measured) / 10)) return true;
  const std::size_t quarter = measured.size() / 4;
  if (quarter == 0) return false;
  const double before = mean_outstanding(history, measured.subspan(quarter, quarter));
  const double after = mean_outstanding(history, measured.last(quarter));
  const auto between = static_cast<double>(2 * quarter);
  if (after - before <= std::max(std::min<double>(kBurst, between / 2), kExcess * between)) return false;
  // The number of requests on a long link varies with their random arrivals, but then their latency stays the same.
  const double latency = mean_latency(measured.last(quarter));
  if (latency < kSlower * quickest_latency(history)) return false;  // a link that is longer than the run still fills
  const bool is_beyond_chance = after - before > kDeviations * std::sqrt(after + before) ||
                                latency >= kSlower * mean_latency(measured.subspan(quarter, quarter));
  if (after >= kBeyondJitter * before && after - before > kBurst && is_beyond_chance) return true;
  // Beside a queue that has grown all through a long warm-up, further growth looks like jitter. A long link also fills
  // during the warm-up, but its latency stays the same.
  const std::span<const Exchange> early = history.subspan(history.size() / 4, history.size() / 4);
  return after - mean_outstanding(history, early) > kBurst && latency >= kBeyondJitter * mean_latency(early);
}

// The quickest may be of the warm-up, when no queue had formed yet.
bool has_spare_capacity(std::span<const Exchange> history, std::uint64_t from, std::uint64_t quickest) {
  const std::span<const Exchange> measured = due_from(history, from);
  std::uint64_t sum = 0;
  for (const Exchange& one : history) {
    if (!one.answer) return false;
    quickest = std::min(quickest, one.answered - one.asked);
    if (one.due >= from) sum += one.answered - one.asked;
  }
  return !measured.empty() && sum / measured.size() < 2 * quickest;
}

bool lacks_sessions(std::span<const Exchange> history, std::uint64_t from) {
  if (!has_spare_capacity(history, from)) return false;
  std::uint64_t quickest = UINT64_MAX;
  for (const Exchange& one : history) quickest = std::min(quickest, one.answered - one.asked);
  std::uint64_t unsent = 0;
  std::uint64_t queued = 0;
  for (const Exchange& one : due_from(history, from)) {
    unsent += one.asked - one.due;
    queued += one.answered - one.asked - quickest;
  }
  return unsent > queued;
}

}  // namespace parley::store
