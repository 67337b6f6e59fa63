#include "experiment/readers/channels/channel_timing.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "experiment/document.hpp"
#include "experiment/readers/network_files.hpp"
#include "protocols/channels/default_pace.hpp"

namespace parley::experiment {
namespace {

// A change of a commitment takes three delays, and two more if it has to wait for a revocation. A node may also start
// to wait one delay after a block.
constexpr std::uint64_t kDelaysToCommit = 6;

bool has_commitments(const Place& root) {
  return traits_in(root).has_commitments;
}

std::uint64_t given_or(const Place& object, std::string_view name, std::uint64_t otherwise) {
  return object.has(name) ? object.require(name).whole(0) : otherwise;
}

void set_unless_given(nlohmann::json& document, const char* section, const char* name, nlohmann::json value) {
  nlohmann::json& members = *document.emplace(section, nlohmann::json::object()).first;
  if (members.is_object()) members.emplace(name, std::move(value));
}

// One bound on delays serves all verbs, and the searches may have their own parameters.
std::uint64_t least_given(const Place& root, std::string_view name, std::uint64_t otherwise) {
  std::uint64_t least = given_or(root.require("parameters"), name, otherwise);
  for (const char* search : {"attack", "explore"})
    if (const auto overrides = root.require(search).find("parameters"))
      for (const Place& one : overrides->json().is_array() ? overrides->elements() : std::vector{*overrides})
        least = std::min(least, given_or(one, name, least));
  return least;
}

std::uint64_t shortest_block(const Place& root) {
  return least_given(root, "block_ticks", channels::kDefaultBlockTicks);
}

void bound_channel_delays(nlohmann::json& document, const Place& root) {
  constexpr std::string_view kRisk = "so correct nodes can miss a deadline and lose funds";
  const std::uint64_t block = shortest_block(root);
  const bool is_given = root.has("network") && root.require("network").has("synchrony");
  const std::uint64_t delays = has_commitments(root) ? kDelaysToCommit : 2;
  const std::uint64_t bound = (std::clamp<std::uint64_t>(block, delays + 1, UINT32_MAX) - 1) / delays;
  set_unless_given(document, "network", "synchrony", {{"delta", bound}});
  if (has_commitments(root)) set_unless_given(document, "network", "fifo", true);
  const Place network = root.require("network");
  if (!is_given && block < channels::kDefaultBlockTicks && (network.has("latency") || network.has("links")))
    warn_about_file(root.file(), fmt::format("latencies are cut to {} ticks, just under {} of block_ticks; "
                                             "network/synchrony/delta sets another bound",
                                             bound, has_commitments(root) ? "a sixth" : "half"));
  if (network.require("synchrony").require("delta").whole(1) >= block - block / 2)
    warn_about_file(root.file(), fmt::format("block_ticks is at most twice network/synchrony/delta, {}", kRisk));
  if (has_commitments(root)) return;  // its nodes repeat what is lost
  if (network.has("partitions") || (network.has("loss") && network.require("loss").probability() > 0))
    warn_about_file(root.file(), fmt::format("lost messages to and from the chain are not sent again, {}", kRisk));
}

std::uint64_t seconds_to_payout(const Place& root) {
  constexpr double kSpareSeconds = 30;
  constexpr double kLongestRun = 86'400;
  const auto number = [](const Place& object, std::string_view name, std::uint64_t otherwise) {
    return static_cast<double>(given_or(object, name, otherwise));
  };
  const Place parameters = root.require("parameters");
  double ticks = number(parameters, "payments", channels::kDefaultPayments) *
                 number(parameters, "interval_ticks", channels::kDefaultIntervalTicks);
  if (const auto schedule = parameters.find("schedule"); schedule && !schedule->json().empty())
    ticks = number(schedule->elements().back(), "tick", 0);
  // The payer retries for this long, and then the payee waits as long for missing parts.
  ticks += 2 * number(parameters, "patience_ticks", channels::kDefaultPatienceTicks);
  ticks += number(parameters, "withhold_ticks", 0);
  if (has_commitments(root)) {
    constexpr double kBlocksToClose = 6;  // around the dispute delay
    const auto terms = parameters.find("commitments");
    const std::uint64_t usual = channels::kDefaultToSelfDelay;
    const double delay = terms ? number(*terms, "to_self_delay", usual) : static_cast<double>(usual);
    ticks += (delay + kBlocksToClose) * number(parameters, "block_ticks", channels::kDefaultBlockTicks);
  }
  const double seconds = ticks * number(root.require("deploy"), "tick_ms", 1) / 1000;
  return static_cast<std::uint64_t>(std::min(seconds + kSpareSeconds, kLongestRun));
}

// A theft needs a long exchange to succeed first, then a cheat that keeps one act up for many blocks, and perhaps a
// restart among them. With the usual odds, the protocol's own attack gets one run in twenty, most runs hold one of its
// messages back for good, and their restarts are spent before the first block. The values were tuned on the bugs of
// docs/lightning-attacks.md.
void favour_long_cheats(nlohmann::json& document) {
  nlohmann::json odds = nlohmann::json::parse(R"({
      "plans": {"own_attack_alone": 0.75}, "setup": {"unconstrained_plan": 0.25},
      "run": {"fresh_run": 0.5}, "projection": {"any_plan": 0.5},
      "lies": {"rush": 0.1}, "profile": {"isolate_most_advanced": 0.05, "crash_after_send": 0.1},
      "levels": {"bad_round": [0, 0, 0, 0.25], "new_partition": [0, 0, 0, 0.1], "crash": [0, 0.01, 0.02, 0.05]}})");
  nlohmann::json& attack = document["attack"];
  if (!attack.is_object()) return;
  if (attack.contains("odds")) odds.merge_patch(attack["odds"]);
  attack["odds"] = std::move(odds);
}

}  // namespace

ProtocolTraits traits_in(const Place& root) {
  const nlohmann::json name = root.json().value("protocol", nlohmann::json());
  return name.is_string() ? protocol_traits(name.get<std::string>()) : ProtocolTraits{};
}

bool routes_over_channels(const Place& root) {
  return traits_in(root).channel_graph == ChannelGraph::kGiven;
}

// A node may start to wait one delay after a block that it has not yet seen, and the answer takes two more.
bool answers_within_grace(const Place& root) {
  const std::uint64_t delay = root.require("network").require("synchrony").require("delta").whole(1);
  const std::uint64_t grace = channels::usable_grace(least_given(root, "grace_blocks", channels::kDefaultGraceBlocks),
                                                     least_given(root, "final_expiry", channels::kDefaultFinalExpiry));
  const std::uint64_t block = shortest_block(root);
  if (has_commitments(root)) return kDelaysToCommit * delay < block && root.require("network").require("fifo").flag();
  return delay < block - block / 2 && (grace > 1 || 3 * delay < block);
}

void add_channel_timing(nlohmann::json& document, const std::filesystem::path& name) {
  const Place root(document, name.string());
  set_unless_given(document, "attack", "timing", "timed");
  set_unless_given(document, "explore", "timing", "timed");
  bound_channel_delays(document, root);
  favour_long_cheats(document);
  set_unless_given(document, "deploy", "tick_ms", 1U);
  set_unless_given(document, "deploy", "seconds", seconds_to_payout(root));
  document.emplace("max_ticks", std::uint64_t{1} << 42);  // a run ends by itself, but an HTLC can last two weeks
}

}  // namespace parley::experiment
