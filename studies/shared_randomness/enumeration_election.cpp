#include "studies/shared_randomness/enumeration_election.hpp"

#include <deque>
#include <map>
#include <utility>

#include "protocols/election/enumeration_rules.hpp"
#include "studies/shared_randomness/covering.hpp"

namespace parley::shared_randomness {
namespace {

using enumeration::Neighbour;
using enumeration::Strength;
// By number - 1, the strongest that is known; as an index into the strengths of a run.
using Mailbox = std::vector<std::uint32_t>;

struct Message {
  std::uint32_t number = 0;
  std::uint32_t label = 0;
  Mailbox mailbox = {};
};

struct Node {
  std::uint32_t number = 0;
  std::uint32_t label = 0;
  std::vector<Neighbour> heard = {};  // by port; number 0: nothing yet
  Mailbox mailbox = {};
};

class EnumerationPhase {
 public:
  EnumerationPhase(const Network& network, const std::vector<std::uint32_t>& labels,
                   const EnumerationSettings& settings, Rng& rng)
      : network_(network), settings_(settings), rng_(rng), nodes_(network.size()), first_channel_(network.size()) {
    for (std::uint32_t v = 0; v < network.size(); ++v) {
      nodes_[v].label = labels[v];
      nodes_[v].heard.resize(network.ports[v].size());
      first_channel_[v] = static_cast<std::uint32_t>(channels_.size());
      for (std::uint32_t p = 0; p < network.ports[v].size(); ++p) {
        channels_.emplace_back();
        ends_.push_back(network.ports[v][p]);
        out_ports_.push_back(p);
      }
    }
  }

  // Until no message is left; false: stopped, or too many.
  bool run(const StudyConditions& conditions) {
    wake();
    for (;;) {
      if (delivered_ > settings_.most_messages || conditions.is_stopped()) return false;
      std::vector<std::uint32_t> full;
      for (std::uint32_t channel = 0; channel < channels_.size(); ++channel)
        if (!channels_[channel].empty()) full.push_back(channel);
      if (full.empty()) return true;
      if (settings_.scheduler == Scheduler::random) full = {full[rng_.below(full.size())]};
      if (settings_.scheduler == Scheduler::starving) full.resize(1);
      // By the receiving port, so that in lockstep nodes that are alike do alike.
      std::stable_sort(full.begin(), full.end(),
                       [&](std::uint32_t a, std::uint32_t b) { return ends_[a].port < ends_[b].port; });
      for (const std::uint32_t channel : full) deliver(channel);
    }
  }

  std::uint64_t messages() const { return delivered_; }

  // Node n is elected once n appears in mailboxes.
  std::vector<Role> roles() const {
    std::vector<Role> roles;
    for (const Node& node : nodes_) {
      const bool complete = node.mailbox.size() >= network_.size();
      roles.push_back(!complete ? Role::kUndecided : node.number == network_.size() ? Role::kElected : Role::kDefeated);
    }
    return roles;
  }

 private:
  auto weaker() const {
    return [this](std::uint32_t a, std::uint32_t b) { return strengths_[a] < strengths_[b]; };
  }

  void wake() {
    bool some = false;
    for (std::uint32_t v = 0; v < network_.size(); ++v) {
      const bool wakes = settings_.scheduler == Scheduler::lockstep ||
                         (settings_.scheduler == Scheduler::random && rng_.chance(0.5)) ||
                         (!some && v + 1 == network_.size());
      some = some || wakes;
      if (wakes) start(v);
    }
  }

  void start(std::uint32_t v) {
    nodes_[v].number = 1;
    add_own(nodes_[v]);
    send_all(v);
  }

  void deliver(std::uint32_t channel) {
    const Message message = std::move(channels_[channel].front());
    channels_[channel].pop_front();
    ++delivered_;
    const Endpoint at = ends_[channel];
    Node& node = nodes_[at.node];
    bool changed = enumeration::merge(node.mailbox, message.mailbox, weaker());
    if (must_renumber(node)) node.number = static_cast<std::uint32_t>(node.mailbox.size()) + 1;
    node.heard[at.port] = {message.number, message.label, at.port, out_ports_[channel]};
    changed = add_own(node) || changed;
    if (changed) send_all(at.node);
  }

  bool must_renumber(const Node& node) {
    if (node.number != 0 && settings_.mutant == Mutant::no_renumber) return false;
    return enumeration::must_renumber(node.number, own_strength(node), node.mailbox, weaker());
  }

  std::uint32_t own_strength(const Node& node) { return intern(enumeration::strength_of(node.label, node.heard)); }

  std::uint32_t intern(Strength strength) {
    const auto [place, fresh] = index_.emplace(strength, static_cast<std::uint32_t>(strengths_.size()));
    if (fresh) strengths_.push_back(std::move(strength));
    return place->second;
  }

  bool add_own(Node& node) { return enumeration::put(node.mailbox, node.number - 1, own_strength(node), weaker()); }

  void send_all(std::uint32_t v) {
    for (std::uint32_t p = 0; p < network_.ports[v].size(); ++p)
      channels_[first_channel_[v] + p].push_back({nodes_[v].number, nodes_[v].label, nodes_[v].mailbox});
  }

  const Network& network_;
  const EnumerationSettings& settings_;
  Rng& rng_;
  std::vector<Node> nodes_;
  std::vector<std::uint32_t> first_channel_;  // by node; its port p is the channel that many further
  std::vector<std::deque<Message>> channels_ = {};
  std::vector<Endpoint> ends_ = {};            // by channel
  std::vector<std::uint32_t> out_ports_ = {};  // by channel
  std::vector<Strength> strengths_ = {};
  std::map<Strength, std::uint32_t> index_ = {};
  std::uint64_t delivered_ = 0;
};

}  // namespace

Election elect_by_enumeration(const Network& network, const Sources& sources, const EnumerationSettings& settings,
                              Rng& rng, const StudyConditions& conditions) {
  SourceStrings strings(sources, settings.bits);
  Election total{.roles = std::vector<Role>(network.size(), Role::kUndecided)};
  while (total.phases < settings.most_phases) {
    strings.extend(rng);
    EnumerationPhase phase(network, ranks(strings.colours()), settings, rng);
    total.unfinished = !phase.run(conditions);
    ++total.phases;
    total.messages += phase.messages();
    total.random_bits += strings.bits_of_a_phase();
    if (total.unfinished) return total;
    total.roles = phase.roles();
    if (std::count(total.roles.begin(), total.roles.end(), Role::kUndecided) == 0) break;
  }
  return total;
}

}  // namespace parley::shared_randomness
