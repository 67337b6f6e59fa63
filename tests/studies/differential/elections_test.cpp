// The study `shared_randomness` against the handlers of `anonymous_election`, on networks with the protocol's ports.
#include <algorithm>
#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "protocols/election/anonymous_election/algorithms.hpp"
#include "studies/common/driver.hpp"
#include "studies/shared_randomness/enumeration_election.hpp"
#include "studies/shared_randomness/view_election.hpp"

namespace parley::shared_randomness {
namespace {

using anonymous_election::Algorithm;
using anonymous_election::Config;
using Colouring = std::vector<std::vector<std::uint64_t>>;

// The ring, or the path that lacks its last link.
Topology cycle(std::uint32_t n, bool is_closed) {
  std::vector<std::uint64_t> first{0};
  std::vector<std::uint32_t> targets;
  for (std::uint32_t v = 0; v < n; ++v) {
    for (std::uint32_t w = 0; w < n; ++w)
      if (v + 1 == w || w + 1 == v || (is_closed && v + w == n - 1 && v * w == 0)) targets.push_back(w);
    first.push_back(targets.size());
  }
  return {first, targets};
}

Network network_of(const Config& config) {
  Network network;
  for (std::uint32_t v = 0; v < config.n; ++v) {
    const anonymous_election::Ports ports(config, ProcessId{v});
    auto& ends = network.ports.emplace_back();
    for (std::uint32_t port = 0; port < ports.size(); ++port)
      ends.push_back({ports[port].value, anonymous_election::Ports(config, ports[port]).of(ProcessId{v})});
  }
  return network;
}

Sources sources_of(const Config& config) {
  Sources sources;
  for (const char digit : config.word) sources.push_back(digit == '1' ? 1 : 0);
  return sources;
}

// One phase in the study's lockstep: in each round, each link delivers its oldest message, in order of receiving port.
Election run_handlers(const Config& config, const Colouring& colours) {
  Rng unused(0);
  studies::Driver<anonymous_election::Protocol> driver(config, unused);
  for (std::uint32_t v = 0; v < config.n; ++v) driver.start(ProcessId{v});
  for (const char source : {'0', '1'})
    if (const std::size_t reader = config.word.find(source); reader != std::string::npos)
      driver.start(anonymous_election::source_of(config, ProcessId{static_cast<std::uint32_t>(reader)}),
                   colours[reader]);
  for (const studies::Packet& bits : driver.take_sent()) driver.deliver(bits);
  Election election{.roles = std::vector<Role>(config.n, Role::kUndecided)};
  for (std::vector<studies::Packet> waiting = driver.take_sent(); !waiting.empty();) {
    for (std::uint32_t v = 0; v < config.n; ++v) {
      const anonymous_election::Ports ports(config, ProcessId{v});
      for (std::uint32_t port = 0; port < ports.size(); ++port) {
        const auto oldest = std::ranges::find_if(waiting, [&](const studies::Packet& packet) {
          return packet.to.value == v && packet.key.from == ports[port];
        });
        if (oldest == waiting.end()) continue;
        driver.deliver(*oldest);
        waiting.erase(oldest);
        ++election.messages;
      }
    }
    for (const studies::Packet& packet : driver.take_sent()) waiting.push_back(packet);
  }
  for (const auto& [process, learned] : driver.outputs())
    election.roles[process.value] = learned.leads ? Role::kElected : Role::kDefeated;
  return election;
}

// Rings, paths and cliques of 3 to 6 processes, with every assignment to two sources.
std::vector<Config> small_networks(Algorithm algorithm) {
  std::vector<Config> configs;
  for (std::uint32_t n = 3; n <= 6; ++n)
    for (const Topology& topology : {cycle(n, true), cycle(n, false), Topology{}})
      for (std::uint32_t bits = 0; bits < 1U << (n - 1); ++bits) {
        Config config{.n = n, .algorithm = algorithm, .bits = 8, .most_phases = 1, .topology = topology};
        for (std::uint32_t v = 0; v < n; ++v) config.word += ((bits >> v) & 1) != 0 ? '1' : '0';
        configs.push_back(config);
      }
  return configs;
}

// The handlers name colours by hashes and the model by ranks, so the leader may differ, but not whether there is one.
TEST(ElectionDifferential, ViewsElectOnTheSameNetworks) {
  std::uint32_t elected = 0;
  const std::vector<Config> configs = small_networks(Algorithm::kViews);
  for (const Config& config : configs) {
    Colouring colours;
    for (const std::uint32_t source : sources_of(config)) colours.push_back({source});
    const Election model = elect_with_colours(network_of(config), colours, {.believed_size = config.n});
    const Election handlers = run_handlers(config, colours);
    EXPECT_TRUE(std::ranges::is_permutation(handlers.roles, model.roles)) << config.word;
    elected += model.succeeded() ? 1U : 0U;
  }
  EXPECT_GT(elected, 100U);
  EXPECT_LT(elected, configs.size() - 10);
}

TEST(ElectionDifferential, EnumerationElectsTheSameLeaderWithTheSameMessages) {
  Rng rng(1);
  for (const Config& config : small_networks(Algorithm::kEnumeration)) {
    if (config.n == 6 && config.topology.is_complete()) continue;  // slow
    const Sources sources = sources_of(config);
    SourceStrings strings(sources, config.bits);
    Rng same = rng;
    strings.extend(same);
    const EnumerationSettings settings{.bits = config.bits, .scheduler = Scheduler::lockstep};
    const Election model = elect_by_enumeration(network_of(config), sources, settings, rng, {});
    const Election handlers = run_handlers(config, strings.colours());
    EXPECT_EQ(handlers.roles, model.roles) << config.word;
    EXPECT_EQ(handlers.messages, model.messages) << config.word;
  }
}

}  // namespace
}  // namespace parley::shared_randomness
