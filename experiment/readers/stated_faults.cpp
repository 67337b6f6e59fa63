#include "experiment/readers/stated_faults.hpp"

#include <cmath>
#include <fmt/format.h>
#include <set>

#include "experiment/document.hpp"
#include "experiment/experiment.hpp"

namespace parley::experiment {
namespace {

class FaultLister {
 public:
  explicit FaultLister(const Place& root) : root_(root), faults_(root.require("faults")) {}

  nlohmann::json run() {
    nlohmann::json listed = faults_.json();
    for (const char* list : {"byzantine", "crashes"})
      for (const Place& entry : entries(list))
        if (const auto process = entry.find("process")) taken_.insert(process->json());
    for (const char* list : {"byzantine", "crashes", "pauses"}) {
      if (!faults_.has(list)) continue;
      listed[list] = nlohmann::json::array();
      for (const Place& entry : entries(list)) {
        check_members(list, entry);
        add(entry, listed[list]);
      }
    }
    return listed;
  }

 private:
  std::vector<Place> entries(const char* list) const {
    return faults_.has(list) ? faults_.require(list).elements() : std::vector<Place>();
  }

  // Those of faults/plan_reader.cpp, and those that are rewritten here.
  static void check_members(std::string_view list, const Place& entry) {
    if (list == "byzantine") entry.only({"process", "count", "among", "strategies", "from_tick", "from_second"});
    if (list == "crashes")
      entry.only({"process", "count", "among", "at_tick", "at_second", "restart_at_tick", "restart_at_second", "by"});
    if (list == "pauses")
      entry.only({"process", "count", "among", "from_tick", "from_second", "until_tick", "until_second", "by"});
    if (entry.has("among") && !entry.has("count")) entry.fail_at("among", "expected count beside it");
  }

  void add(const Place& entry, nlohmann::json& list) {
    nlohmann::json fault = entry.json();
    for (const char* moment : {"at", "restart_at", "from", "until"}) convert_seconds(entry, moment, fault);
    if (!entry.has("count")) return list.push_back(std::move(fault));
    if (entry.has("process")) entry.fail_at("count", "expected either count or process");
    fault.erase("count");
    fault.erase("among");
    for (const std::uint64_t process : choose_processes(entry)) list.emplace_back(fault)["process"] = process;
  }

  void convert_seconds(const Place& entry, const std::string& moment, nlohmann::json& fault) const {
    constexpr double kMostSeconds = 1e6;  // in ticks of a millisecond, that still fits every member
    const std::optional<Place> seconds = entry.find(moment + "_second");
    if (!seconds) return;
    if (entry.has(moment + "_tick")) seconds->fail(fmt::format("expected either this or {}_tick", moment));
    std::uint64_t tick_ms = DeploySection().tick_ms;
    if (const auto deploy = root_.find("deploy"); deploy && deploy->has("tick_ms"))
      tick_ms = deploy->require("tick_ms").whole(1);
    const double ticks = seconds->number(0, kMostSeconds) * 1000 / static_cast<double>(tick_ms);
    fault.erase(moment + "_second");
    fault[moment + "_tick"] = static_cast<std::uint64_t>(std::llround(ticks));
  }

  std::uint64_t count_of(const Place& count) const {
    if (count.json().is_number()) return count.whole(0);
    count.one_of({"t"});
    if (const auto parameters = root_.find("parameters"); parameters && parameters->has("stake"))
      count.fail("expected a number of servers: with stake, t is a weight");
    return root_.require("t").whole(0);
  }

  // From one end of the servers, without those that another entry has made faulty.
  std::set<std::uint64_t> choose_processes(const Place& entry) {
    constexpr std::uint64_t kMostServers = 1'000'000;  // as for /n
    const std::uint64_t servers = root_.require("n").whole(1, kMostServers);
    const std::uint64_t count = count_of(entry.require("count"));
    const bool from_first = entry.has("among") && entry.require("among").one_of({"last", "first"}) == 1;
    std::set<std::uint64_t> chosen;
    for (std::uint64_t rank = 0; rank < servers && chosen.size() < count; ++rank)
      if (const std::uint64_t id = from_first ? rank : servers - 1 - rank; taken_.insert(id).second) chosen.insert(id);
    if (chosen.size() < count)
      entry.fail_at("count", fmt::format("expected at most {}, the servers without another fault", chosen.size()));
    return chosen;
  }

  Place root_;
  Place faults_;
  std::set<nlohmann::json> taken_;
};

}  // namespace

void list_faults(nlohmann::json& document, const std::filesystem::path& name) {
  const Place root(document, name.string());
  if (!root.has("faults") || !root.require("faults").json().is_object()) return;
  nlohmann::json listed = FaultLister(root).run();
  document["faults"] = std::move(listed);
}

}  // namespace parley::experiment
