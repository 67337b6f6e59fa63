#include "cli/hosts/cost_model.hpp"

#include <algorithm>
#include <cmath>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/hot_loops.hpp"
#include "experiment/readers/load_reader.hpp"

namespace parley::cli {

extern template Simulator simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);

namespace hosts {
namespace {

constexpr double kTickMicros = 10;  // of the simulation; a message takes at least one
constexpr double kTicksPerSecond = 1e6 / kTickMicros;

std::uint64_t tick_parts(double micros) {
  return static_cast<std::uint64_t>(micros / kTickMicros * sim::CryptoCosts::kTick);
}

void refine(sim::Latency& latency, std::uint64_t scale) {
  latency.a *= static_cast<double>(scale);
  if (latency.kind == sim::LatencyKind::kUniform) latency.b *= static_cast<double>(scale);
  for (std::uint64_t& sample : latency.samples) sample *= scale;
}

// What the real links did, in ticks that are `scale` times shorter.
sim::Network refined_network(const Experiment& store, std::uint64_t scale) {
  sim::Network network = store.deploy.shape ? store.network : sim::Network();
  network.scheduler = sim::Scheduler::kEvents;
  if (!store.deploy.shape) return network;
  refine(network.latency, scale);
  for (sim::LinkSetting& link : network.links)
    if (link.latency) refine(*link.latency, scale);
  if (network.regions)
    for (auto& row : network.regions->latency)
      for (sim::Latency& latency : row) refine(latency, scale);
  if (network.bandwidth) network.bandwidth->ticks *= scale;
  if (network.synchrony) network.synchrony = {network.synchrony->gst * scale, network.synchrony->delta * scale};
  return network;
}

// Clients pause for `think` to twice as many of the protocol's ticks.
Performance simulate_clients(Experiment store, const Costs& costs, std::uint64_t think, const std::atomic<bool>& stop) {
  constexpr std::uint32_t kEndless = 1'000'000'000;
  // A client draws a key and a value of half this length each.
  const std::uint32_t text_bytes = read_load(store.place()).value_bytes;
  store.document["parameters"].update({{"think_ticks", think}, {"operations", kEndless}, {"text_bytes", text_bytes}});
  const ErasedConfig config = honest_config<Erased>(store);
  const auto scale = static_cast<std::uint64_t>(static_cast<double>(store.deploy.tick_ms) * 1000 / kTickMicros);
  std::vector<std::uint64_t> latencies;
  sim::Options options;
  options.network = refined_network(store, scale);
  options.crypto = {tick_parts(costs.sign), tick_parts(costs.verify), 0};
  options.processing = {tick_parts(costs.message),
                        tick_parts(costs.message),
                        tick_parts(costs.wake),
                        tick_parts(costs.sync),
                        costs.cores,
                        true,
                        true};
  options.measurement = {scale, &latencies};
  for (std::uint32_t id = 0; id < find_protocol(store).processes(store); ++id) options.correct.insert(ProcessId{id});
  // Time for an election and the clients' first retries, and for the clients to fall out of step.
  const std::uint64_t window = std::max(static_cast<std::uint64_t>(kTicksPerSecond), 8 * think * scale);
  options.warm_up_ticks = (1200 + 8 * think) * scale;
  options.max_ticks = options.warm_up_ticks + window;
  options.stop = &stop;
  simulator_of<Erased>(config, {})(options);
  if (latencies.empty()) return {};
  std::ranges::sort(latencies);
  const auto milliseconds = [&](std::size_t percent) {
    return static_cast<double>(latencies[latencies.size() * percent / 100]) * kTickMicros / 1000;
  };
  return {static_cast<double>(latencies.size()) * kTicksPerSecond / static_cast<double>(window), milliseconds(50),
          milliseconds(99)};
}

// The secant method for an increasing function, from `x`; returns the best x that it tried.
template <class Function>
double solve(const Function& function, double wanted, double x, double least, double step) {
  constexpr int kMaxSteps = 5;
  constexpr double kTolerance = 0.02;
  double error = function(x) / wanted - 1;
  std::pair best(std::abs(error), x);
  double next = std::max(least, x + (error < 0 ? step : -step));
  for (int count = 0; count < kMaxSteps && best.first > kTolerance && std::abs(next - x) > step / 100; ++count) {
    const double next_error = function(next) / wanted - 1;
    best = std::min(best, std::pair(std::abs(next_error), next));
    const double slope = (next_error - error) / (next - x);
    const double move = slope > 0 ? -next_error / slope : std::copysign(2 * step, -next_error);
    x = std::exchange(next, std::max(least, next + std::clamp(move, -20 * step, 20 * step)));
    error = next_error;
  }
  return best.second;
}

}  // namespace

Performance simulate_load(const Experiment& store, const Costs& costs, double rate, const std::atomic<bool>& stop) {
  if (rate <= 0) return simulate_clients(store, costs, 0, stop);
  const double cycle_ms = 1000 * store.parameters().json().at("clients").get<double>() / rate;
  const auto think_for = [&](double latency_ms) {
    const double ticks = (cycle_ms - latency_ms) / 1.5 / static_cast<double>(store.deploy.tick_ms);
    return static_cast<std::uint64_t>(std::max(0.0, std::round(ticks)));
  };
  // The pause depends on the latency, which depends on the pause.
  std::uint64_t think = think_for(0);
  Performance found = simulate_clients(store, costs, think, stop);
  for (int again = 0; again < 3 && found.per_second < 0.95 * rate && think_for(found.p50_ms) < think; ++again) {
    think = think_for(found.p50_ms);
    found = simulate_clients(store, costs, think, stop);
  }
  return found;
}

Costs fit_costs(const Experiment& store, const Costs& measured, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop) {
  constexpr double kMessageStep = 5;
  constexpr double kWakeStep = 50;
  // Below 0, an unknown scales the measured cost down, to nothing at minus its step.
  const auto costs_of = [&](double message, double wake) {
    const double signatures = 1 + std::min(0.0, message / kMessageStep);
    return Costs{measured.sign * signatures,
                 measured.verify * signatures,
                 std::max(0.0, message),
                 std::max(0.0, wake),
                 measured.sync * (1 + std::min(0.0, wake / kWakeStep)),
                 measured.cores};
  };
  double message = kMessageStep;
  double wake = 0;
  const auto time_per_request = [&](double x) {
    return 1 / std::max(1.0, simulate_load(store, costs_of(x, wake), 0, stop).per_second);
  };
  const auto latency = [&](double x) {
    return simulate_load(store, costs_of(message, x), light.per_second, stop).p50_ms;
  };
  for (int round = 0; round < 2; ++round) {
    message = solve(time_per_request, 1 / peak.per_second, message, -kMessageStep, kMessageStep);
    wake = solve(latency, light.p50_ms, wake, -kWakeStep, kWakeStep);
  }
  return costs_of(solve(time_per_request, 1 / peak.per_second, message, -kMessageStep, kMessageStep), wake);
}

}  // namespace hosts
}  // namespace parley::cli
