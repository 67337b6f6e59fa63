#include "deploy/hosts/bottleneck.hpp"

#include <fmt/format.h>

namespace parley::deploy::hosts {
namespace {

// 0 for a node that was down.
double growth_rate(const nlohmann::json& before, const nlohmann::json& after, const char* counter) {
  if (!before.is_object() || !after.is_object()) return 0;
  const double time = after.value("clock", 0.0) - before.value("clock", 0.0);
  return time > 0 ? std::max(0.0, after.value(counter, 0.0) - before.value(counter, 0.0)) / time : 0;
}

}  // namespace

// The disk comes late, because group commit keeps it busy under any load. The capacity of a real link is unknown, so
// it is what remains.
nlohmann::json name_bottleneck(const Utilisation& used) {
  constexpr double kBusyInTurns = 0.6;  // a leader and its followers wait for each other
  const auto named = [](const char* kind, const std::string& evidence) {
    return nlohmann::json{{"kind", kind}, {"evidence", evidence}};
  };
  const auto busy = [](const Busiest& part) { return fmt::format("{} was {:.0f}% busy", part.name, 100 * part.share); };
  if (used.generator.share >= std::max(kFullShare, used.thread.share))
    return named("generator", busy(used.generator) + "; raise --generators");
  if (used.thread.share >= kFullShare) return named("CPU", busy(used.thread));
  if (used.link.share >= kFullShare) return named("link", busy(used.link));
  // Without a fault, a busy host or a slow disk may be the cause of the outage.
  nlohmann::json outage = named(
      "outage",
      fmt::format("no request was answered for {:.1f} s, so the run does not show the capacity", used.outage_seconds));
  if (used.outage_seconds > 0 && used.has_faults) return outage;
  if (used.has_spare_capacity) return named("generator", "requests hardly queued in the store; raise --sessions");
  if (used.host.share >= kFullShare) return named("CPU", busy(used.host));
  // Requests queue although batches follow each other about as fast as in an idle store.
  if (used.batch && 2 * used.answers_per_round >= static_cast<double>(used.batch->requests))
    return named("batch", fmt::format("more requests waited than a batch holds; raise parameters/{}, which is {}",
                                      used.batch->parameter, used.batch->requests));
  if (used.thread.share >= std::max(kBusyInTurns, used.disk.share)) return named("CPU", busy(used.thread));
  if (used.disk.share >= kBusyInTurns) return named("disk", busy(used.disk));
  if (const Busiest& cpu = used.host.share > used.thread.share ? used.host : used.thread;
      cpu.share + used.disk.share >= kFullShare)
    return named(cpu.share > used.disk.share ? "CPU" : "disk", busy(cpu) + ", in turns with syncs: " + busy(used.disk));
  if (used.outage_seconds > 0) return outage;
  if (!used.is_known) return named("unknown", "the run was too short to tell");
  if (used.has_unlimited_links)
    return named("unknown", "no CPU, disk or link was full; requests may wait for timers, or for servers in turn");
  const double megabits = used.bytes_per_second * 8 / 1e6;  // 0 in a simulation that limits only messages
  const std::string sent = megabits > 0 ? fmt::format(", and a server sent up to {:.3g} Mbit/s", megabits) : "";
  const char* const advice =
      used.has_sessions ? "raise the batch size or the sessions" : "the protocol waits for round trips or timers";
  return named("link", fmt::format("no CPU or disk was full{}; if the link has room, {}", sent, advice));
}

// A protocol that answers in bursts is silent for about one latency at a time. And a run is overloaded from a queue of
// some 5 % of its requests (net/store/load/load_signs.cpp), which a shorter stall cannot cause.
double outage_within(const nlohmann::json& operations, double seconds) {
  constexpr double kLeastLatencies = 3;
  constexpr double kLeastShare = 0.05;
  const double stall = operations.at("stall").at("seconds");
  const nlohmann::json& latencies = operations.at("latency_ms");
  const double quickest = latencies.empty() ? 0 : latencies.front().at(1).get<double>() / 1000;
  return stall >= std::max(kLeastLatencies * quickest, kLeastShare * seconds) ? stall : 0;
}

// Long runs are sampled ever more seldom.
void UsageLog::sample() {
  const double now = cluster_.seconds();
  if (!samples_.empty() && now < samples_.rbegin()->first + std::max(0.1, now / 100)) return;
  Sample& sample = samples_[now] = {cluster_.statuses()};
  for (std::size_t host = 0; host < fleet_.size(); ++host) sample.hosts.push_back(fleet_[host].status.at("cpu"));
}

Utilisation UsageLog::between(double from, double to) const {
  Utilisation used;
  used.is_known = false;
  if (samples_.lower_bound(from) == samples_.upper_bound(to)) return used;
  const Sample& first = samples_.lower_bound(from)->second;
  const Sample& last = std::prev(samples_.upper_bound(to))->second;
  for (std::uint32_t id = 0; id < first.servers.size(); ++id) {
    const auto rate = [&](const char* counter) { return growth_rate(first.servers[id], last.servers[id], counter); };
    used.thread.consider(rate("loop_seconds"), fmt::format("the event loop of server {}", id));
    used.thread.consider(rate("verifier_seconds"), fmt::format("the verifier of server {}", id));
    used.is_known = used.is_known || rate("clock") > 0;
    used.disk.consider(rate("sync_seconds"), fmt::format("the log of server {}", id));
    used.bytes_per_second = std::max(used.bytes_per_second, rate("bytes_out"));
  }
  for (std::size_t host = 0; host < fleet_.size(); ++host)
    used.host.consider(growth_rate(first.hosts[host], last.hosts[host], "busy"), "host " + fleet_[host].host.label());
  return used;
}

}  // namespace parley::deploy::hosts
