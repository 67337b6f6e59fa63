// The types and handlers of the protocol (protocol.hpp). Traces hold states and timers, so their layouts are a format.
#pragma once

#include "net/foreign/services.hpp"
#include "targets/foreign/protocol.hpp"

namespace parley::foreign {

struct Node {
  std::string state;  // what the program reports of itself
  std::uint64_t now = 0;
  std::map<std::string, std::uint64_t> timers;  // when each is due, on the node's own clock
  std::uint64_t inputs = 0;                     // their hash
  std::map<std::uint32_t, std::int64_t> requests;
  std::string start;  // members of the start message, until it is sent
};

struct Timer {
  std::string name;
};

struct Durable {
  std::map<std::string, std::string> storage;
  std::uint64_t starts = 0;
  std::map<std::uint32_t, std::int64_t> requests;  // by client: its latest request; at a client, how many it has made
  Services services;
};

struct Write {
  std::string key;
  std::string value;  // null deletes
};
struct Started {};
struct Requested {
  std::uint32_t client = 0;
  std::int64_t number = 0;
};
using Record = std::variant<Write, Started, Requested, Services>;

void apply(Durable& durable, const Record& record);

struct Config {
  std::uint32_t n = 0;
  std::uint32_t t = 0;
  std::uint32_t clients = 0;  // with the services' process
  std::uint32_t face = 0;     // which copy of a twin
  Instance instance;
};

using State = std::variant<Node, Client, Services>;

struct Protocol;

// The generic mutation would edit the bytes of a body, and leave it unreadable.
struct MutateJson {
  static constexpr std::string_view kName = "mutate_json";

  void rewrite(const Config& config, const State& state, Effects<Protocol>& effects, Context<Protocol>& context) const;
};

struct Protocol {
  using Config = foreign::Config;
  using State = foreign::State;
  using Durable = foreign::Durable;
  using Record = foreign::Record;
  using Message = foreign::Message;
  using Timer = foreign::Timer;
  using Output = foreign::Output;
  using Problem = WorkloadMonitor;
  using Attack = std::variant<MutateJson>;

  static constexpr std::string_view kName = kProtocolName;

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);
  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  // The members of the state that a node reports.
  static std::vector<std::uint64_t> features(const State& state);
  static Config second_face(const Config& config);
};

// At least one.
Ticks ticks_of(const Config& config, double milliseconds);
// Emits the output, and shows it to the attachment's observer.
void publish(Context<Protocol>& context, Output output);

}  // namespace parley::foreign
