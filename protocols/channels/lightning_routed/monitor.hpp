// The monitor of lightning_network, for nodes that restart, miss blocks and lose dust.
#pragma once

#include "protocols/channels/lightning_network/monitor.hpp"
#include "protocols/channels/lightning_routed/transactions.hpp"

namespace parley::lightning_routed {

// By nodes.
struct PeerRejected {
  ProcessId peer;
};
struct DustBurnt {
  Msat amount = 0;
  bool is_revoked = false;  // it was in a commitment that the peer had revoked
  std::uint32_t channel = 0;
};
// It got more than offline_blocks blocks in a row and answered none, so no outage explains its absence.
struct IgnoredBlocks {};
// By the chain, just before it pays out.
struct Reckoning {
  ProcessSet absent;  // those who have left more than offline_blocks blocks in a row unanswered
  Msat dust = 0;
  Msat unclaimed = 0;
};

template <class Variant, class... More>
struct Extended;
template <class... Known, class... More>
struct Extended<std::variant<Known...>, More...> {
  using Type = std::variant<Known..., More...>;
};

using Report = network::OutputWith<PeerRejected, DustBurnt, Reckoning, IgnoredBlocks>;

// The reports of a process's last step that changed its disk. A crash may have come between the write and these, so
// the process repeats them when it restarts.
struct LastReports {
  std::uint64_t earlier = 0;  // how many it had made before
  std::vector<Report> reports = {};
};
using Output = Extended<Report, LastReports>::Type;

// Rows are for tables alone. And an offer pays no upfront fee if its channel closes before a commitment has it.
template <class T>
inline constexpr bool kIsIgnored =
    std::is_same_v<T, network::PaymentRow> || std::is_same_v<T, network::NodeRow> ||
    std::is_same_v<T, network::OfferedUpfront> || std::is_same_v<T, network::ReceivedUpfront>;
// Whether a report belongs in LastReports. A crash loses nothing with the two that only the chain makes: the node
// submits its close again, and an invoice that was not reported was not sent either.
template <class T>
inline constexpr bool kIsRepeated =
    !kIsIgnored<T> && !std::is_same_v<T, problems::ClosedOnChain> && !std::is_same_v<T, problems::InvoiceIssued>;

struct CommittedFunds {
  using Funds = network::RoutedFunds;
  static constexpr std::size_t kCooperation = Funds::kProperties.size();
  static constexpr std::array kProperties = std::apply(
      [](auto... routed) {
        return std::array{routed...,
                          PropertyInfo{"cooperation", PropertyKind::kAlways,
                                       "a correct node never rejects a correct peer's message", "a settlement"}};
      },
      Funds::kProperties);

  Funds funds;
  Msat max_dust = 0;
  PerProcess<std::uint64_t> reports;      // that were observed
  std::vector<std::string> reasons = {};  // one, once a correct node has rejected a correct peer
  std::uint32_t absentees = 0;            // among the correct nodes
  Msat burnt_dust = 0;
  ProcessSet inexcusable = {};                                      // they have ignored blocks that reached them
  std::set<std::pair<ProcessId, std::uint32_t>> dust_allowed = {};  // by node and channel

  void observe(ProcessId who, const Output& output);
  PropertySet broken() const { return funds.broken() | PropertySet::of_if(!reasons.empty(), kCooperation); }
  static PropertySet untestable() { return Funds::untestable(); }
  PropertySet unpromised() const { return funds.unpromised(); }
  PropertySet witnessed() const { return funds.witnessed(); }
  PropertySet unfulfilled() const { return funds.unfulfilled(); }
  PropertySet tested_by(ProcessId who, const Output& output) const;
  static std::optional<Operation> operation_of(const Output& output);
  std::vector<std::pair<std::string_view, double>> measures() const;
};

}  // namespace parley::lightning_routed
