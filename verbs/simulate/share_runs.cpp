#include "verbs/simulate/share_runs.hpp"

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

namespace parley::verbs {

namespace {

// Both ends are the same program, so values go as they lie in memory.
template <class T>
void put(const T& value, std::string& bytes) {
  static_assert(std::is_trivially_copyable_v<T>);
  bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
}

template <class T>
void get(T& value, std::string_view& bytes) {
  static_assert(std::is_trivially_copyable_v<T>);
  std::memcpy(&value, bytes.data(), sizeof value);
  bytes.remove_prefix(sizeof value);
}

void put_text(const std::string& text, std::string& bytes) {
  put(text.size(), bytes);
  bytes += text;
}

std::string get_text(std::string_view& bytes) {
  std::size_t length = 0;
  get(length, bytes);
  std::string text(bytes.substr(0, length));
  bytes.remove_prefix(length);
  return text;
}

template <class Run, class Each>
void walk_run(Run& run, const Each& each) {
  each(run.ending);
  each(run.counters);
  each(run.warm_up);
  each(run.broken);
  each(run.broken_before_crash);
  each(run.witnessed);
  each(run.tested);
  each(run.dormant_stops);
  each(run.unfulfilled);
  each(run.trace_hash);
  each(run.state_hash);
  each(run.next_draw);
}

void put_run(const sim::RunResult& run, std::string& bytes) {
  walk_run(run, [&bytes](const auto& member) { put(member, bytes); });
  put_text(run.failure, bytes);
  put(std::size_t{run.departed.size()}, bytes);
  run.departed.for_each([&](ProcessId process) { put(process, bytes); });
  put(run.measures.size(), bytes);
  for (const auto& [name, value] : run.measures) {
    put_text(name, bytes);
    put(value, bytes);
  }
  put(run.acts.size(), bytes);
  for (const auto& [strategy, acts] : run.acts) {
    put(strategy.first, bytes);
    put(strategy.second, bytes);
    put(acts, bytes);
  }
}

sim::RunResult get_run(std::string_view& bytes) {
  sim::RunResult run;
  walk_run(run, [&bytes](auto& member) { get(member, bytes); });
  run.failure = get_text(bytes);
  std::size_t departed = 0;
  get(departed, bytes);
  for (ProcessId process; departed > 0; --departed) {
    get(process, bytes);
    run.departed.insert(process);
  }
  std::size_t measures = 0;
  get(measures, bytes);
  for (; measures > 0; --measures) {
    auto& [name, value] = run.measures.emplace_back();
    name = get_text(bytes);
    get(value, bytes);
  }
  std::size_t strategies = 0;
  get(strategies, bytes);
  for (; strategies > 0; --strategies) {
    faults::ActsByStrategy::key_type strategy;
    get(strategy.first, bytes);
    get(strategy.second, bytes);
    get(run.acts[strategy], bytes);
  }
  return run;
}

}  // namespace

void share_runs(experiment::Ranks& ranks, std::uint64_t done, std::vector<sim::RunResult>& runs) {
  std::string own;
  put(done, own);
  for (std::uint64_t index = 0; index < done; ++index) put_run(runs[ranks.rank() + index * ranks.size()], own);
  const std::vector<std::string> all = ranks.gather(own);
  std::uint64_t whole = runs.size();
  for (unsigned rank = 0; rank < all.size(); ++rank) {
    std::string_view bytes = all[rank];
    std::uint64_t made = 0;
    get(made, bytes);
    for (std::uint64_t index = 0; index < made; ++index) runs[rank + index * all.size()] = get_run(bytes);
    whole = std::min(whole, rank + made * all.size());
  }
  runs.resize(whole);
}

}  // namespace parley::verbs
