#include "targets/servers/plan.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "protocols/core/random.hpp"
#include "support/error.hpp"
#include "targets/servers/calendar.hpp"

namespace parley::servers {
namespace {

constexpr struct {
  double one_kind = 0.6;  // in a run
  double busiest = 0.7;   // which is mostly the leader
  double all_crash = 0.4;
  double larger_group = 0.3;
  double one_link = 0.2;
  double inbound = 0.5;  // of a one-way cut
  double after_send = 0.6;
  double in_sync = 0.6;
  double disk_hangs = 0.6;      // while the node runs on, before a power cut
  double between_writes = 0.5;  // of a kill or a pause
  double overlap = 0.15;
  double brief = 0.12;
  double lengthy = 0.12;
  double bursts = 0.33;          // in a run
  double any_length = 0.25;      // of a fault in a long run
  double on_failing_disk = 0.7;  // of an action that follows such a fault
} kOdds;

// Which runs are larger than the others (docs/decisions/0034-server-runs-have-every-scale.md).
struct ScaleSchedule {
  std::uint64_t first;
  std::uint64_t period;

  // 0 for an ordinary run. Each doubling is four times rarer, so the mean is bounded.
  std::uint32_t scale_of(std::uint64_t run) const {
    constexpr int kMostDoublings = 6;
    return run % period == first ? 1U << std::min(std::countr_zero(run / period + 1) / 2, kMostDoublings) : 0;
  }
  // Two of three runs of each scale, beginning with its first.
  bool is_plain(std::uint64_t run) const { return std::countr_zero(run / period + 1) % 2 == 0; }
};
constexpr ScaleSchedule kLongFaults{5, 8};
constexpr ScaleSchedule kLinkRuns{7, 8};  // by default, only these draw from kLinkKinds
constexpr ScaleSchedule kLongRuns{19, 32};
constexpr ScaleSchedule kLongCalmRuns{11, 64};  // since a restart may repair a loss before the final reads
constexpr double kLongFaultSeconds = 32;        // these two times the scale, and up to twice as much
constexpr std::uint64_t kLongRunRequests = 2048;

template <class T>
T draw_one(Rng& rng, const std::vector<T>& choices) {
  return choices[rng.below(choices.size())];
}

double draw_seconds(Rng& rng, double least, double most) {
  return std::round(100 * (least + rng.unit() * (most - least))) / 100;
}

OperatorKind task_of(const std::string& kind, const Description& description) {
  for (const OperatorKind& task : kOperatorKinds)
    if (task.name == kind && !description.nodes[0].actions.contains(kind)) return task;
  return {};
}

LinkFault link_fault_of(const std::string& kind, const Description& description) {
  if (description.nodes[0].actions.contains(kind)) return LinkFault::kNone;
  return static_cast<LinkFault>(std::ranges::find(kLinkKinds, kind) - kLinkKinds.begin());
}

bool is_instant(const std::string& kind, const Description& description) {
  return kind == "reset" || task_of(kind, description).is_procedure || description.nodes[0].actions.contains(kind);
}

bool crashes(const Fault& fault) {
  return fault.kind == "kill" || fault.kind == "power";
}

// Empty if the kind can work.
std::string obstacle_to(const std::string& kind, const Description& description, bool is_virtual) {
  if (description.nodes[0].actions.contains(kind)) return "";
  const OperatorKind task = task_of(kind, description);
  if ((kind == "clock" || task.fails_calls) && !is_virtual) return "expected --virtual-time with " + kind;
  if (task.loses_data && description.nodes.size() < 3)
    return "expected at least three nodes with " + kind + ", which strikes only a minority";
  if (task.is_procedure && !description.has(kind)) return "expected the description to have the key " + kind;
  if ((kind == "partition" || kind == "delay" || link_fault_of(kind, description) != LinkFault::kNone) &&
      description.nodes.size() == 1)
    return "expected at least two nodes with " + kind;
  const bool is_known = std::ranges::count(built_in_kinds(), kind) > 0;
  return is_known ? "" : "expected a kind of fault, or an action of the description";
}

Fault draw_fault(const std::string& kind, const Description& description, bool is_virtual, Rng& rng) {
  constexpr std::uint64_t kSyncedFiles = 3;
  constexpr std::uint64_t kWritesOfRequests = 12;
  const std::uint32_t nodes = description.settings.nodes;
  const auto any_node = [&] { return foreign::host_name(static_cast<std::uint32_t>(rng.below(nodes)), nodes); };
  Fault fault{kind, {nodes > 1 && rng.chance(kOdds.busiest) ? "busiest" : any_node()}};
  if (nodes > 3 && rng.chance(kOdds.larger_group)) fault.nodes.push_back(any_node());
  if (nodes > 1 && crashes(fault) && rng.chance(kOdds.all_crash)) fault.nodes = {"all"};
  fault.link = link_fault_of(kind, description);
  if (fault.cuts_links() && rng.chance(kOdds.one_link)) {
    fault.nodes = {"busiest"};
    fault.from = {"quietest"};
  }
  fault.is_inbound = fault.link == LinkFault::kOneWay && rng.chance(kOdds.inbound);
  fault.wait = rng.chance(kOdds.overlap) ? draw_seconds(rng, -2, 0) : draw_seconds(rng, 0.5, 1.5);
  // Most last a little longer than usual election timeouts.
  fault.seconds = rng.chance(kOdds.lengthy) ? draw_seconds(rng, 5, kLongestOrdinaryFault) : draw_seconds(rng, 2, 4.5);
  if (rng.chance(kOdds.brief) || fault.nodes[0] == "all" || (nodes == 1 && crashes(fault)))
    fault.seconds = draw_seconds(rng, 0.1, 1);
  if (is_instant(kind, description)) fault.seconds = 0;
  if (nodes > 1 && rng.chance(kOdds.after_send)) fault.after = "send";
  if (crashes(fault) && rng.chance(kOdds.in_sync)) fault.after = "sync";
  if (is_virtual && (kind == "kill" || kind == "pause") && rng.chance(kOdds.between_writes)) {
    fault.after = "write";
    fault.count = 1 + static_cast<std::uint32_t>(rng.below(kWritesOfRequests));
  }
  if (kind == "power" && rng.chance(kOdds.disk_hangs)) fault.amount = draw_seconds(rng, 0.05, 0.5);
  if (fault.link == LinkFault::kLoss) fault.amount = draw_seconds(rng, 0.05, 0.5);
  if (kind == "delay" || fault.needs_datagrams()) fault.amount = draw_seconds(rng, 0.05, 1);
  if (kind == "clock") fault.amount = draw_one<double>(rng, {-100, -10, -1, 1, 10, 100});
  fault.task = task_of(kind, description);
  if (fault.task.id == OperatorKind::kUpgrade) fault.nodes = {"all"};
  if (fault.task.id == OperatorKind::kSyncError)
    fault.file += static_cast<std::uint32_t>(rng.below(1 + rng.below(kSyncedFiles)));
  return fault;
}

void add_ordinary_faults(Plan& plan, std::vector<std::string> kinds, const Description& description, bool is_virtual,
                         bool is_first_run, Rng& rng) {
  constexpr std::uint64_t kSyncsOfBoot = 8;
  const TestSettings& settings = description.settings;
  if (rng.chance(kOdds.one_kind)) kinds = {draw_one(rng, kinds)};
  for (std::uint32_t drawn = 0; drawn < settings.max_faults; ++drawn) {
    if (const std::string kind = draw_one(rng, kinds); kind != "boot") {
      plan.faults.push_back(draw_fault(kind, description, is_virtual, rng));
    } else if (drawn == 0 && !is_first_run) {  // which shows whether the cluster starts at all
      const auto sync = 1 + static_cast<std::uint32_t>(rng.below(1 + rng.below(kSyncsOfBoot)));
      const std::string node =
          foreign::host_name(static_cast<std::uint32_t>(plan.seed % settings.nodes), settings.nodes);
      plan.faults.push_back({.kind = "power",
                             .nodes = {node},
                             .seconds = draw_seconds(rng, 0.1, 1),
                             .after = "sync",
                             .count = sync,
                             .at_boot = true});
    }
  }
}

// It outlasts the timeouts of failure detectors and leases.
void add_long_fault(Plan& plan, std::vector<std::string> kinds, const Description& description, bool is_virtual,
                    std::uint64_t run, Rng& rng) {
  const TestSettings& settings = description.settings;
  std::erase_if(kinds, [&](const std::string& kind) { return is_instant(kind, description); });
  if (kinds.empty()) return;
  // A plain run forces a failover while the old leader runs on. Earlier faults would hide who leads, and so
  // would replicas that are still connecting.
  if (std::ranges::count(kinds, "partition") > 0 && kLongFaults.is_plain(run)) {
    plan.faults = {{.kind = "partition", .nodes = {"busiest"}, .wait = draw_seconds(rng, 8, 12)}};
  } else {
    if (settings.limits_faults && plan.faults.size() == settings.max_faults) plan.faults.pop_back();
    plan.faults.push_back(draw_fault(draw_one(rng, kinds), description, is_virtual, rng));
  }
  plan.faults.back().seconds = kLongFaults.scale_of(run) * draw_seconds(rng, kLongFaultSeconds, 2 * kLongFaultSeconds);
}

// Only a fault that outlasts max_outage puts it to the test. The kinds take turns, first those that leave a node partly
// working, since failure detectors miss them. In every other round the fault comes alone, at the busiest node.
void outlast_bound(Plan& plan, std::vector<std::string> kinds, const Description& description, bool is_virtual,
                   std::uint64_t turn, Rng& rng) {
  static constexpr std::array<std::string_view, 5> kPartial{"slow-disk", "full-disk", "one-way", "loss", "delay"};
  const TestSettings& settings = description.settings;
  std::erase_if(kinds, [&](const std::string& kind) { return is_instant(kind, description); });
  std::ranges::sort(kinds, {},
                    [](const std::string& kind) { return std::pair(std::ranges::find(kPartial, kind), kind); });
  kinds.erase(std::ranges::unique(kinds).begin(), kinds.end());
  if (kinds.empty()) return;
  Fault fault = draw_fault(kinds[turn % kinds.size()], description, is_virtual, rng);
  fault.seconds = std::ceil(*settings.max_outage) + std::round(draw_seconds(rng, 4, 8));
  if (turn / kinds.size() % 2 == 0) {
    plan.faults.clear();
    fault.nodes = {"busiest"};
  }
  if (plan.faults.size() == settings.max_faults) plan.faults.pop_back();
  plan.faults.push_back(std::move(fault));
}

// It reaches snapshots and compaction, and its faults share one start.
void lengthen_run(Plan& plan, const std::vector<std::string>& kinds, const Description& description, bool is_virtual,
                  std::uint32_t scale, Rng& rng) {
  constexpr std::size_t kFaults = 10;
  const TestSettings& settings = description.settings;
  plan.preload = scale * (kLongRunRequests + rng.below(kLongRunRequests));
  while (!kinds.empty() && !settings.limits_faults && plan.faults.size() < scale * kFaults) {
    Fault& fault = plan.faults.emplace_back(draw_fault(draw_one(rng, kinds), description, is_virtual, rng));
    if (!is_instant(fault.kind, description) && rng.chance(kOdds.any_length))
      fault.seconds = std::round(std::pow(100 * kLongFaultSeconds, rng.unit())) / 100;
  }
}

// Compaction and the like write most, and have their own ways to handle errors.
void move_actions_onto_failing_disks(Plan& plan, const Description& description, Rng& rng) {
  for (std::size_t index = 1; index < plan.faults.size(); ++index) {
    const Fault& before = plan.faults[index - 1];
    Fault& fault = plan.faults[index];
    if (before.task.fails_calls && description.nodes[0].actions.contains(fault.kind) &&
        rng.chance(kOdds.on_failing_disk))
      fault = {.kind = fault.kind, .nodes = before.nodes, .wait = -before.seconds};
  }
}

std::vector<std::string> read_targets(const support::Place& list, std::uint32_t nodes) {
  std::vector<std::string> known{"busiest", "quietest", "all"};
  for (std::uint32_t node = 0; node < nodes; ++node) known.push_back(foreign::host_name(node, nodes));
  std::vector<std::string> names;
  for (const support::Place& name : list.elements())
    if (std::ranges::count(known, names.emplace_back(name.text())) == 0)
      name.fail("expected busiest, quietest, all or a node's name");
  if (names.empty()) list.fail("expected at least one node");
  return names;
}

Fault read_fault(const support::Place& place, std::uint32_t nodes) {
  constexpr double kHour = 3600;
  place.only({"kind", "nodes", "from", "wait", "seconds", "amount", "after", "count", "at_boot", "file", "direction"});
  Fault fault{place.require("kind").text(), read_targets(place.require("nodes"), nodes)};
  if (fault.kind == "boot") place.fail_at("kind", "expected power, with at_boot");
  if (const auto given = place.find("from")) fault.from = read_targets(*given, nodes);
  if (const auto given = place.find("wait")) fault.wait = given->number(-kHour, kHour);
  if (const auto given = place.find("seconds")) fault.seconds = given->number(0, kHour);
  if (const auto given = place.find("amount")) fault.amount = given->number(fault.kind == "clock" ? -kHour : 0, kHour);
  if (const auto given = place.find("after")) {
    given->one_of({"send", "sync", "write"});
    fault.after = given->text();
  }
  if (const auto given = place.find("count")) fault.count = static_cast<std::uint32_t>(given->whole(1, 1'000'000));
  if (const auto given = place.find("at_boot")) fault.at_boot = given->flag();
  if (const auto given = place.find("file")) fault.file = static_cast<std::uint32_t>(given->whole(1, 1000));
  if (const auto given = place.find("direction")) fault.is_inbound = given->one_of({"out", "in"}) == 1;
  return fault;
}

}  // namespace

std::vector<std::string> built_in_kinds() {
  std::vector<std::string> kinds(kFaultKinds.begin(), kFaultKinds.end());
  kinds.insert(kinds.end(), kLinkKinds.begin(), kLinkKinds.end());
  for (const OperatorKind& task : kOperatorKinds) kinds.emplace_back(task.name);
  return kinds;
}

std::vector<std::string> fault_kinds_of(const Description& description, bool is_virtual) {
  if (description.settings.nemesis) {
    for (const std::string& kind : *description.settings.nemesis)
      if (const std::string obstacle = obstacle_to(kind, description, is_virtual); !obstacle.empty())
        throw InputError(description.file.string(), "nemesis", obstacle);
    return *description.settings.nemesis;
  }
  std::vector<std::string> kinds(kFaultKinds.begin(), kFaultKinds.end());
  for (const char* harsh : {"partition", "freeze", "power"}) kinds.insert(kinds.end(), 2, harsh);  // thrice as likely
  kinds.emplace_back("boot");
  // Many systems do not promise to survive a failing disk, so the other kinds must be asked for.
  for (const OperatorKind& task : kOperatorKinds)
    if (task.is_procedure && description.has(task.name)) kinds.emplace_back(task.name);
  for (const auto& [name, command] : description.nodes[0].actions) kinds.push_back(name);
  std::erase_if(kinds, [&](const std::string& kind) { return !obstacle_to(kind, description, is_virtual).empty(); });
  return kinds;
}

Plan draw_plan(const Description& description, bool is_virtual, std::uint64_t seed, std::uint64_t run) {
  constexpr double kBurstSeconds = 0.5;
  const TestSettings& settings = description.settings;
  Rng rng = Rng::stream(seed, run);
  Plan plan{rng.below(1'000'000'000), settings.latency.value_or(draw_one<double>(rng, {0.5, 5, 20, 20})),
            draw_one<double>(rng, {0.5, 2, 10}), draw_one<double>(rng, {0, 0.4, 0.7})};
  if (Rng::stream(plan.seed, 3).chance(kOdds.bursts)) plan.burst = kBurstSeconds;
  std::vector<std::string> kinds = fault_kinds_of(description, is_virtual);
  const bool tests_bound = settings.max_outage && run % 2 == 0;
  if (!settings.nemesis && settings.nodes > 1 && (tests_bound || kLinkRuns.scale_of(run) > 0)) {
    if (!tests_bound) kinds.clear();
    kinds.insert(kinds.end(), kLinkKinds.begin(), kLinkKinds.end());
  }
  if (!kinds.empty()) add_ordinary_faults(plan, kinds, description, is_virtual, run == 0, rng);
  std::erase(kinds, "boot");
  if (tests_bound) outlast_bound(plan, kinds, description, is_virtual, run / 2, rng);
  if (kLongFaults.scale_of(run) > 0) add_long_fault(plan, kinds, description, is_virtual, run, rng);
  if (const std::uint32_t scale = kLongRuns.scale_of(run))
    lengthen_run(plan, kinds, description, is_virtual, scale, rng);
  if (const std::uint32_t scale = kLongCalmRuns.scale_of(run)) {
    plan.faults.clear();
    lengthen_run(plan, {}, description, is_virtual, scale, rng);
  }
  for (Fault& fault : plan.faults) fault.seconds = std::min(fault.seconds, settings.max_fault_seconds);
  move_actions_onto_failing_disks(plan, description, rng);
  if (!plan.faults.empty()) plan.faults[0].wait = std::abs(plan.faults[0].wait);
  return plan;
}

nlohmann::json plan_to_json(const Plan& plan) {
  nlohmann::json faults = nlohmann::json::array();
  for (const Fault& fault : plan.faults) {
    nlohmann::json object{
        {"kind", fault.kind}, {"nodes", fault.nodes}, {"wait", fault.wait}, {"seconds", fault.seconds}};
    if (!fault.from.empty()) object["from"] = fault.from;
    if (fault.amount != 0) object["amount"] = fault.amount;
    if (!fault.after.empty()) object["after"] = fault.after;
    if (fault.count != 1) object["count"] = fault.count;
    if (fault.file != 1) object["file"] = fault.file;
    if (fault.at_boot) object["at_boot"] = true;
    if (fault.link == LinkFault::kOneWay) object["direction"] = fault.is_inbound ? "in" : "out";
    faults.push_back(std::move(object));
  }
  nlohmann::json all{{"seed", plan.seed},           {"latency", plan.latency},
                     {"sync_time", plan.sync_time}, {"extra_reads", plan.extra_reads},
                     {"burst", plan.burst},         {"faults", faults}};
  if (plan.preload > 0) all["preload"] = plan.preload;
  if (plan.date) all["date"] = date_text(*plan.date);
  return all;
}

Plan read_plan(const support::Place& place, const Description& description, bool is_virtual) {
  place.only({"seed", "latency", "sync_time", "extra_reads", "burst", "preload", "date", "faults"});
  Plan plan{place.require("seed").whole(0), place.require("latency").number(0, 1000),
            place.require("sync_time").number(0, 10'000), place.require("extra_reads").probability()};
  if (const auto given = place.find("burst")) plan.burst = given->number(0, 10);
  if (const auto given = place.find("preload")) plan.preload = given->whole(0, 1'000'000);
  if (const auto given = place.find("date")) plan.date = read_date(*given);
  for (const support::Place& element : place.require("faults").elements()) {
    Fault& fault = plan.faults.emplace_back(read_fault(element, description.settings.nodes));
    fault.task = task_of(fault.kind, description);
    fault.link = link_fault_of(fault.kind, description);
    if (fault.link == LinkFault::kLoss) element.require("amount").probability();
    if (fault.needs_datagrams()) element.require("amount");
    if (element.has("direction") && fault.link != LinkFault::kOneWay)
      element.fail_at("direction", "expected it only with one-way");
    if (const std::string obstacle = obstacle_to(fault.kind, description, is_virtual); !obstacle.empty())
      element.fail_at("kind", obstacle);
  }
  return plan;
}

}  // namespace parley::servers
