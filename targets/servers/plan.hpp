// A run of servers is a seed, a few conditions and a list of faults. Faults name their nodes and moments by what is
// observed, so that a list keeps its meaning under another seed.
#pragma once

#include <array>

#include "targets/servers/description.hpp"
#include "tracer/cluster/orders.hpp"

namespace parley::servers {

// "boot" is only drawn: it becomes a power cut during a node's first start.
inline constexpr std::array<std::string_view, 10> kFaultKinds{"partition", "delay", "reset",     "pause", "freeze",
                                                              "kill",      "power", "slow-disk", "clock", "boot"};

// Further faults of links, in the order of LinkFault. An action of the same name takes the place of one.
inline constexpr std::array<std::string_view, 4> kLinkKinds{"one-way", "loss", "reorder", "duplicate"};
enum class LinkFault : std::uint8_t { kOneWay, kLoss, kReorder, kDuplicate, kNone };

// A kind of fault that the Operator carries out. An action of the same name takes its place.
struct OperatorKind {
  enum Id : std::uint8_t { kNone, kFullDisk, kSyncError, kDamage, kWipe, kJoin, kLeave, kUpgrade };

  Id id = kNone;
  std::string_view name = {};
  bool fails_calls = false;
  bool loses_data = false;
  bool is_procedure = false;  // it needs the description's key of the same name
};

inline constexpr std::array<OperatorKind, 7> kOperatorKinds{{
    {.id = OperatorKind::kFullDisk, .name = "full-disk", .fails_calls = true},
    {.id = OperatorKind::kSyncError, .name = "sync-error", .fails_calls = true},
    {.id = OperatorKind::kDamage, .name = "damage", .loses_data = true},
    {.id = OperatorKind::kWipe, .name = "wipe", .loses_data = true},
    {.id = OperatorKind::kJoin, .name = "join", .is_procedure = true},
    {.id = OperatorKind::kLeave, .name = "leave", .is_procedure = true},
    {.id = OperatorKind::kUpgrade, .name = "upgrade", .is_procedure = true},
}};

inline constexpr double kLongestOrdinaryFault = 15;

// Times are seconds.
struct Fault {
  std::string kind;                    // or an action's name
  std::vector<std::string> nodes;      // names, or busiest, quietest or all
  std::vector<std::string> from = {};  // the other side of a partition; empty: the rest
  double wait = 0;                     // after the previous fault has ended; negative to overlap it
  double seconds = 0;
  double amount = 0;       // of a delay, a jump or a loss; before a power cut, how long the disk hangs
  std::string after = {};  // send, sync or write: it also waits for so many of its first node's
  std::uint32_t count = 1;
  bool at_boot = false;    // it does not wait until the cluster serves requests
  std::uint32_t file = 1;  // of sync-error: which fails, in the order of their next syncs
  OperatorKind task = {};  // these two follow from the kind and the description
  LinkFault link = LinkFault::kNone;
  bool is_inbound = false;  // of one-way: the nodes can send, but not receive

  bool cuts_links() const { return kind == "partition" || link == LinkFault::kOneWay; }
  bool needs_datagrams() const { return link == LinkFault::kReorder || link == LinkFault::kDuplicate; }
  bool is_for_operator() const { return task.id != OperatorKind::kNone; }
};

struct Plan {
  std::uint64_t seed = 0;
  double latency = 0;      // mean, in milliseconds
  double sync_time = 0;    // the same
  double extra_reads = 0;  // the share of a register's requests that are made reads
  std::vector<Fault> faults = {};
  double burst = 0;                       // the requests of so many seconds are made together
  std::uint64_t preload = 0;              // so many requests are served quickly before the faults
  std::optional<std::int64_t> date = {};  // on which virtual time begins; none: that of the Testbed
  foreign::Edition edition = foreign::Edition::kSecond;
};

std::vector<std::string> built_in_kinds();
// The kinds that most runs draw from. Throws InputError if one that was asked for cannot work.
std::vector<std::string> fault_kinds_of(const Description& description, bool is_virtual);
Plan draw_plan(const Description& description, bool is_virtual, std::uint64_t seed, std::uint64_t run);

nlohmann::json plan_to_json(const Plan& plan);
// Throws InputError.
Plan read_plan(const support::Place& place, const Description& description, bool is_virtual);

}  // namespace parley::servers
