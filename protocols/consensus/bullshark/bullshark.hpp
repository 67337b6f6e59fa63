// Partially synchronous Bullshark on a DAG of certified vertices. Every validator proposes a vertex in every round, and
// each reads the order off its own copy of the DAG. See docs/protocols/bullshark.md.
#pragma once

#include <map>

#include "protocols/consensus/digest.hpp"
#include "protocols/consensus/store_replica.hpp"
#include "protocols/core/certificate.hpp"
#include "protocols/core/standard_invariants.hpp"

namespace parley::bullshark {

using consensus::Digest;
using Round = std::uint64_t;  // from 1; the even ones have anchors

struct Config {
  std::uint32_t n = 4;
  std::uint64_t t = 1;
  Stake stake = {};
  std::uint32_t block_requests = 16;  // per vertex
  std::uint32_t timeout_ticks = 100;  // the wait for an anchor or its votes
  std::uint32_t status_ticks = 200;
  std::uint32_t checkpoint_rounds = 50;
  // The clients (register_settings.hpp).
  std::uint32_t clients = 1;
  std::uint32_t operations = 1;
  std::uint32_t keys = 1;
  std::uint32_t values = 2;
  std::uint32_t calls = 3;
  std::uint32_t text_bytes = 0;
  std::uint64_t retry_ticks = 1600;
  std::uint64_t think_ticks = 0;
};

// At most one vertex per round and author is certified, so an edge only names an author of the round before.
struct Vertex {
  Round round = 0;
  ProcessId author;
  ProcessSet parents;
  consensus::Batch requests;
};

// The signer holds the parents, and acknowledges no other vertex of that round and author.
struct Ack {
  Round round = 0;
  ProcessId author;
  Digest vertex;
};

struct CertifiedVertex {
  Vertex vertex;
  Certificate<Ack> acks;
};

// The registers after the anchor of that round was ordered.
struct Snapshot {
  Round round = 0;
  std::uint64_t applied = 0;
  raft::Machine machine;
};
struct Claim {
  Round round = 0;
  std::uint64_t applied = 0;
  Digest machine;
};
// With the claims of a third of the stake, and so of a correct validator.
struct Checkpoint {
  Snapshot snapshot;
  Certificate<Claim> claims;
};

// From a validator that makes no progress. The receiver answers with what the sender lacks.
struct Status {
  Round checkpoint = 0;
  std::map<Round, ProcessSet> authors;
};

// Asks the sender of a vertex for the parents that are missing here.
struct Fetch {
  Round round = 0;
  ProcessSet certificates;  // by author; the vertices are here
  ProcessSet vertices;      // with their certificates
};

struct RoundTimeout {};
struct StatusDue {};

struct Layer {
  ProcessSet authors;
  std::map<ProcessId, CertifiedVertex> vertices;
};

struct Durable {
  Vertex own;                      // the latest
  std::map<ProcessId, Ack> acked;  // the latest, by author
  std::map<Round, Layer> dag;      // from the checkpoint's round on; each vertex after that round has all its parents
  Checkpoint checkpoint;
  consensus::Pending pending;  // of a client
};
using Record = std::variant<Vertex, Ack, CertifiedVertex, Checkpoint, consensus::Pending>;
void apply(Durable& durable, const Record& record);

// A vertex that waits for its certificate or its parents, or a certificate that waits for its vertex.
struct Arrival {
  CertifiedVertex parts;
  std::optional<Digest> digest;
};

enum class Wait : std::uint8_t { kNone, kTiming, kOver };

struct Validator {
  Round last_anchor = 0;  // that was ordered
  Round horizon = 0;      // the highest round of which it has seen a vertex
  Durable kept;           // a copy of what is durable
  Certificate<Ack> acks;  // for kept.own
  std::map<std::pair<Round, ProcessId>, Arrival> arrivals;
  std::map<Round, ProcessSet> ordered;
  Wait wait = Wait::kNone;
  Snapshot snapshot;                          // its latest; vertices before that round are never ordered
  std::map<ProcessId, Signed<Claim>> claims;  // the latest of each validator
  Added<consensus::BatchWindow> window = {};
  bool has_moved = false;  // since the last StatusDue
  ProcessId asked;         // who got the last Status
  consensus::StoreReplica store;
};

Digest id_of(const Vertex& vertex);

struct Protocol {
  using Config = bullshark::Config;
  using State = std::variant<Validator, consensus::Client>;
  using Durable = bullshark::Durable;
  using Record = bullshark::Record;
  using Message = std::variant<consensus::ClientRequest, Vertex, Signed<Ack>, Certificate<Ack>, consensus::Reply,
                               Signed<Claim>, Status, CertifiedVertex, Checkpoint, Fetch>;
  using Timer = std::variant<RoundTimeout, StatusDue, consensus::RetryDue, consensus::AskDue, consensus::WindowDue>;
  using Output = problems::ReplicatedLogOutput;
  using Problem = problems::ReplicatedLog;

  static constexpr std::string_view kName = "bullshark";
  static constexpr std::string_view kNoModel = "its order follows paths in a graph, which counters cannot express";
  static constexpr std::array kRanges{between("clients", 1, 3),
                                      between("operations", 1, 3),
                                      between("block_requests", 1, 2),
                                      among("checkpoint_rounds", "[2, 4, 8]"),
                                      among("think_ticks", "[0, 0, 0, 100]"),
                                      among("text_bytes", "[0, 0, 0, 8]")};
  static constexpr std::array kInvariants{
      signs_once<Ack, &Ack::round, &Ack::author>("one_ack"),
      same_state_at<State, &consensus::StoreReplica::applied, &consensus::StoreReplica::machine>()};

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static Problem problem(const Config& config, const ProcessSet& correct);
  static std::vector<Gauge> gauges(const State& state);
};

}  // namespace parley::bullshark
