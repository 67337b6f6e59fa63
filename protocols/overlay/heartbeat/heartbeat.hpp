// A failure detector by heartbeats (T. D. Chandra, S. Toueg, "Unreliable failure detectors for reliable distributed
// systems", JACM 43, 1996, figure 10: eventually perfect under partial synchrony). In each period a process tells its
// neighbours that it is alive, and counts the periods in which it has not heard each of those it knows. Who is silent
// for too long is suspected; who is heard again was suspected too soon, and is given a period more from then on.
//
// Beyond the paper: a process that has had its periods says that it leaves, so that a run has an end. It goes on
// watching until all that it trusts have left or are suspected.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <variant>

#include "protocols/core/problems/failure_detector.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/topology.hpp"

namespace parley::heartbeat {

struct Config {
  std::uint32_t n = 4;
  std::uint32_t t = 1;  // processes that may crash; any number
  std::uint64_t periods = 20;
  std::uint64_t period_ticks = 10;
  std::uint32_t copies = 1;    // of each heartbeat, for links that lose many
  std::uint32_t patience = 3;  // silent periods before a process is suspected, at first
  Topology topology{};
};

struct Alive {};
struct Leaving {};

struct PeriodDue {};

enum class Standing : std::uint8_t { kTrusted, kSuspected, kLeft };

struct Neighbour {
  Standing standing = Standing::kTrusted;
  std::uint32_t silent = 0;  // periods
  std::uint32_t patience = 0;
};

struct State {
  std::uint64_t periods = 0;                // begun; one more than Config::periods once it has left
  bool over = false;                        // its watch
  std::map<ProcessId, Neighbour> heard_of;  // who has spoken to it
};

struct Protocol {
  using Config = heartbeat::Config;
  using State = heartbeat::State;
  using Durable = NoDurable;  // processes that crash are not expected back
  using Record = NoRecord;
  using Message = std::variant<Alive, Leaving>;
  using Timer = PeriodDue;
  using Output = problems::FailureDetectorOutput;
  using Problem = problems::FailureDetector;

  static constexpr std::string_view kName = "heartbeat";
  static constexpr std::string_view kNoModel = "threshold automata cannot express timeouts";

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  static std::uint64_t state_bytes(const Config& config);
};

}  // namespace parley::heartbeat
