#include "targets/foreign/figures/figures.hpp"

#include <algorithm>

#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

void add_quantiles(const std::string& name, std::vector<Microseconds> times, std::map<std::string, double>& figures) {
  constexpr std::pair<const char*, std::size_t> kPercents[] = {{"p50", 50}, {"p95", 95}, {"p99", 99}, {"max", 100}};
  if (times.empty()) return;
  std::ranges::sort(times);
  for (const auto& [suffix, percent] : kPercents)
    figures[name + suffix] =
        static_cast<double>(times[std::min(times.size() * percent / 100, times.size() - 1)]) / 1000;
}

// For each element that ends up in every read: the time from when a reply first showed it to exist, to the start of the
// last read that lacked it.
std::vector<Microseconds> stable_latencies(const RunRecord& record) {
  struct Element {
    Microseconds known = UINT64_MAX;
    std::size_t streak_begin = 0;  // its latest unbroken series of reads
    std::size_t streak_end = 0;
  };
  std::unordered_map<std::int64_t, Element> elements;
  std::vector<Microseconds> reads;
  for (const RecordedCall& call : record.calls) {
    if (call.completion != Completion::kOk) continue;
    const auto confirm = [&](std::int64_t value) -> Element& {
      Element& element = elements[value];
      element.known = std::min(element.known, *call.answered);
      return element;
    };
    if (call.request.function == Function::add) {
      confirm(call.request.id);
      continue;
    }
    for_each_element(call.result, [&](std::string_view value) {
      Element& element = confirm(integer_of(value).value_or(-1));
      if (element.streak_end < reads.size()) element.streak_begin = reads.size();
      element.streak_end = reads.size() + 1;
    });
    reads.push_back(call.asked);
  }
  std::vector<Microseconds> latencies;
  for (const auto& [value, element] : elements) {
    if (reads.empty() || element.streak_end < reads.size()) continue;
    const Microseconds last_absent = element.streak_begin == 0 ? 0 : reads[element.streak_begin - 1];
    latencies.push_back(last_absent - std::min(last_absent, element.known));
  }
  return latencies;
}

}  // namespace

std::map<std::string, double> figures_of(const RunRecord& record, const Instance& instance) {
  std::map<std::string, double> figures;
  if (record.operations > 0)
    figures["messages_per_operation"] =
        static_cast<double>(record.server_messages) / static_cast<double>(record.operations);
  std::vector<Microseconds> latencies;
  for (const RecordedCall& call : record.calls)
    if (call.completion == Completion::kOk && !call.request.is_final) latencies.push_back(*call.answered - call.asked);
  add_quantiles("latency_ms_", std::move(latencies), figures);
  if (instance.has_sets()) add_quantiles("stable_latency_ms_", stable_latencies(record), figures);
  return figures;
}

}  // namespace parley::foreign
