// The answers of a simulated load, and what the servers spent on them. Times are microseconds.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "experiment/predict/cluster_model.hpp"
#include "net/store/load_signs.hpp"

namespace parley::cli::hosts {

struct LoadTally {
  struct Answer {
    double at = 0;
    double latency = 0;  // since the request was due
    double service = 0;  // since it was sent
  };
  struct Spent {
    double cpu = 0;
    double disk = 0;
    double bytes = 0;
  };

  std::vector<Spent> spent;  // by thread, since `begin`
  double begin = 0;
  double quickest = 0;  // of a request that was alone in the store
  std::vector<Answer> answers = {};
  std::vector<double> arrivals = {};  // of an open loop

  // The length of the queue does not depend on which request an answer is for.
  bool is_overloaded() const {
    std::vector<store::Exchange> history(arrivals.size());
    for (std::size_t at = 0; at < history.size(); ++at) {
      history[at].asked = history[at].due = static_cast<std::uint64_t>(1000 * arrivals[at]);
      if (at >= answers.size()) continue;
      history[at].answer.emplace();
      history[at].answered = std::max(history[at].due, static_cast<std::uint64_t>(1000 * answers[at].at));
    }
    return store::is_overloaded(history, 0);
  }

  void report(double end, std::size_t servers, std::size_t sessions, SimulatedLoad& load) {
    constexpr std::size_t kWarmUpShare = 8;  // one answer in so many
    load.is_overloaded = is_overloaded();
    // Answers come in bursts of up to one per session. So whole rounds count, from the answer before their first.
    const std::size_t count = (answers.size() - answers.size() / kWarmUpShare) / sessions * sessions;
    if (count == 0 || count == answers.size()) return;
    const std::span measured = std::span(answers).last(count);
    const double time = answers.back().at - answers[answers.size() - count - 1].at;
    if (time <= 0) return;
    std::ranges::sort(measured, {}, &Answer::latency);
    load.performance = {1e6 * static_cast<double>(measured.size()) / time, measured[measured.size() / 2].latency / 1000,
                        measured[measured.size() * 99 / 100].latency / 1000};
    // By Little's law, this is the mean time in the store while all sessions are busy.
    const double service = 1e6 * static_cast<double>(sessions) / load.performance.per_second;
    load.has_spare_capacity = service < 2 * std::min(quickest, std::ranges::min(answers, {}, &Answer::service).service);
    for (const Spent& server : std::span(spent).first(servers)) {
      load.cpu_share = std::max(load.cpu_share, server.cpu / (end - begin));
      load.disk_share = std::max(load.disk_share, server.disk / (end - begin));
      load.bytes_per_second = std::max(load.bytes_per_second, 1e6 * server.bytes / (end - begin));
    }
  }
};

}  // namespace parley::cli::hosts
