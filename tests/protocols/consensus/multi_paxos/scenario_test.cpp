// Multi-decree Paxos as told in tests/scenarios/multi_paxos.
#include <gtest/gtest.h>

#include "protocols/consensus/multi_paxos/multi_paxos.hpp"
#include "tests/scenarios/runner.hpp"

namespace parley::multi_paxos {
namespace {

bool configure(Config& config, const std::string& name, std::uint64_t value) {
  const auto small = static_cast<std::uint32_t>(value);
  if (name == "n") config.n = small;
  if (name == "t") config.t = small;
  if (name == "clients") config.clients = small;
  if (name == "accept_quorum") config.accept_quorum = small;
  constexpr std::string_view known = " n t clients accept_quorum ";
  return known.find(" " + name + " ") != std::string_view::npos;
}

// Nobody lies, so there is nothing to inject.
std::optional<Protocol::Message> message(const std::vector<std::string>&, std::size_t) {
  return std::nullopt;
}

const scenarios::Language<Protocol> kLanguage{configure, message};

TEST(MultiPaxosScenarios, HappenAsWritten) {
  for (const scenarios::Outcome& outcome : scenarios::run_folder<Protocol>("scenarios/multi_paxos", kLanguage))
    EXPECT_EQ(outcome.actual, outcome.expected) << outcome.file;
}

}  // namespace
}  // namespace parley::multi_paxos
