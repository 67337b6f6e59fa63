// Asynchronous common subset, as in HoneyBadgerBFT: each process reliably broadcasts its input, and one binary
// agreement per process decides whether that input is included. See docs/protocols/common_subset.md.
#pragma once

#include "protocols/consensus/common_subset/monitor.hpp"
#include "protocols/core/coin.hpp"

namespace parley::common_subset {

using Round = std::uint64_t;  // from 1

struct Config {
  std::uint32_t n = 4;
  std::uint64_t t = 1;
  std::uint64_t first_input = 0;  // process i proposes first_input + i
  std::uint64_t coin_seed = 0;
  Stake stake = {};
};

// Bracha's broadcast of one proposer's input.
struct Initial {
  std::uint64_t value = 0;
};
struct Echo {
  ProcessId proposer;
  std::uint64_t value = 0;
};
struct Ready {
  ProcessId proposer;
  std::uint64_t value = 0;
};

// The agreement on that input.
enum class Bits : std::uint8_t { kNone, kZero, kOne, kBoth };
struct BVal {
  ProcessId proposer;
  Round round = 0;
  bool bit = false;
};
struct Aux {
  ProcessId proposer;
  Round round = 0;
  bool bit = false;
};
struct Conf {
  ProcessId proposer;
  Round round = 0;
  Bits bits = Bits::kNone;
};
struct Done {
  ProcessId proposer;
  bool bit = false;
};

// The first vote of each process, weighed by value.
template <class Value>
struct Votes {
  ProcessSet voters;
  std::map<Value, std::uint64_t> counts;
};

struct Reliable {
  Votes<std::uint64_t> echoes;
  Votes<std::uint64_t> readies;
  std::optional<std::uint64_t> delivered;
};

struct RoundState {
  std::array<ProcessSet, 2> supporters;  // by bit
  Bits bin_values = Bits::kNone;
  Votes<Bits> aux;
  Votes<Bits> conf;
  Bits values = Bits::kNone;  // fixed before its share of the coin leaves
  CoinShares shares;
};

struct Agreement {
  Round round = 0;  // 0 until it has an input
  std::optional<bool> decision;
  bool is_over = false;
  Votes<bool> done;
  std::map<Round, RoundState> rounds;
};

struct State {
  PerProcess<Agreement> agreements;
  PerProcess<Reliable> broadcasts;
  bool has_output = false;
};

struct Protocol {
  using Config = common_subset::Config;
  using State = common_subset::State;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Message = std::variant<Initial, Echo, Ready, BVal, Aux, Conf, CoinShare, Done>;
  using Timer = NoTimer;
  using Output = Subset;
  using Problem = CommonSubset;

  static constexpr std::string_view kName = "common_subset";
  static constexpr std::string_view kNoModel = "it runs one agreement per process, and an automaton has a fixed size";
  static constexpr std::array kRanges{between("coin_seed", 0, 1'000'000)};

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config&, State&, const Timer&, Context<Protocol>&) {}

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
};

}  // namespace parley::common_subset
