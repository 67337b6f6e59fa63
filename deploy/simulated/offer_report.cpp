#include "deploy/simulated/offer_report.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <unordered_map>

namespace parley::deploy::hosts {

OfferReport report_offer(const Offer& offer, double warm_up, std::span<const TimedRequest> ends) {
  OfferReport all;
  std::unordered_map<std::uint64_t, TimedRequest> end_of;
  for (const TimedRequest& end : ends) {
    all.repeated += end_of.count(end.number);
    if (static_cast<double>(end.micros) <= 1e6 * (offer.seconds + kOfferPatience)) end_of.emplace(end.number, end);
  }
  const auto is_measured = [&](std::uint64_t nanoseconds) {
    const double seconds = static_cast<double>(nanoseconds) / 1e9;
    return seconds >= warm_up && seconds < offer.seconds;
  };
  store::LoadReport& report = all.report;
  report.seconds = std::max(0.0, offer.seconds - warm_up);
  std::map<std::uint32_t, bool> has_only_failed;
  for (RequestArrivals arrivals(offer); arrivals.next(); arrivals.advance()) {
    const DueRequest& request = *arrivals.next();
    const auto end = end_of.find(request.number);
    const bool has_failed = end != end_of.end() && end->second.has_failed;
    has_only_failed.emplace(request.process.value, true).first->second &= has_failed;
    all.failed += has_failed ? 1 : 0;
    if (has_failed) continue;
    store::Exchange& exchange = report.history.emplace_back();
    exchange.due = exchange.asked = 1000 * request.micros;
    ++(end == end_of.end() ? report.unanswered : report.answered);
    if (end == end_of.end()) continue;
    exchange.answer.emplace();
    exchange.answered = std::max(exchange.due, 1000 * end->second.micros);
    if (is_measured(exchange.answered)) ++report.served;
    if (is_measured(exchange.due)) report.latency.record(exchange.answered - exchange.due);
  }
  for (const auto& [process, is_so] : has_only_failed)
    if (is_so) all.only_failing.push_back(process);
  return all;
}

void add_failed(std::uint64_t failed, VerbResult& result) {
  result.metrics["failed"] = static_cast<double>(failed);
  if (failed > 0)
    result.lines.push_back(
        fmt::format("note: the protocol gave up {} requests, and the latencies leave them out", failed));
}

void add_repeated(std::uint64_t repeated, VerbResult& result) {
  result.metrics["repeated"] = static_cast<double>(repeated);
  if (repeated == 0) return;
  result.lines.push_back(fmt::format(
      "note: {} of the requests were output twice by the process that took them; the figures count the first time",
      repeated));
}

void note_short_warm_up(const Offer& offer, double warm_up, VerbResult& result) {
  constexpr double kLeastShare = 0.1;  // of the measured time
  const auto median = result.metrics.find("latency_ms_p50");
  if (median == result.metrics.end() || result.metrics.at("overloaded") > 0) return;
  if (median->second / 1000 - warm_up > kLeastShare * (offer.seconds - warm_up))
    result.lines.emplace_back(
        "note: a request takes longer than the warm-up, so the throughput is too low; "
        "raise --warm-up");
}

}  // namespace parley::deploy::hosts
