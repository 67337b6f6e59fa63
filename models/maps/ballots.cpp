#include "models/maps/ballots.hpp"

#include <iterator>
#include <map>
#include <utility>

#include "protocols/consensus/raft/quorum.hpp"

namespace parley {

namespace {

using paxos::Ballot;

std::string describe(const Ballot& ballot) {
  return std::to_string(ballot.round) + " of p" + std::to_string(ballot.proposer.value);
}

class BallotPair {
 public:
  BallotPair(const std::string& label, std::uint32_t n, const Ballot& a, const Ballot& b, bool same)
      : n_(n), a_(a), b_(b), same_(same) {
    projection_.label = label + (a.round == 0 ? "" : "ballot " + describe(a) + " and ") + "ballot " + describe(b);
    const std::uint32_t majority = raft::majority(n);  // the model's own are held against the run
    projection_.parameters = {{"n", n}, {"p", majority}, {"q", majority}};
    for (std::uint32_t id = 0; id < n_; ++id) projection_.initial[id] = "idle";
    projection_.initial[n_] = "leader";
    at_ = projection_.initial;
  }

  void see(const BallotSight& sight) {
    if (sight.process == b_.proposer.value) lead(sight);
    std::string to = location(sight, at_[sight.process]);
    if (at_[sight.process] != to) move(sight.step, sight.process, std::move(to), {});
  }

  Projection take() { return std::move(projection_); }

 private:
  void lead(const BallotSight& sight) {
    const bool attempts = sight.attempt == b_;
    const bool proposed = (attempts && sight.proposed) || (sight.voted && sight.voted->ballot == b_);
    if (!proposed || at_[n_] != "leader") return;
    std::map<std::string, std::int64_t> evidence;
    if (attempts) evidence[same_ ? "promises" : "fresh"] = sight.promises;
    move(sight.step, n_, same_ ? "leader_same" : "leader_other", std::move(evidence));
  }

  std::string location(const BallotSight& sight, const std::string& before) const {
    const bool voted_a = sight.voted && sight.voted->ballot == a_;
    if (sight.voted && sight.voted->ballot == b_) return same_ ? "voted_same" : "voted_other";
    if (sight.promised == b_) return voted_a ? "joined_told" : "joined_fresh";
    return voted_a && before == "idle" ? "voted_a" : before;
  }

  void move(std::size_t step, std::uint32_t process, std::string to, std::map<std::string, std::int64_t> evidence) {
    at_[process] = to;
    projection_.moves.push_back({step, process, std::move(to), std::move(evidence)});
  }

  std::uint32_t n_;
  Ballot a_;
  Ballot b_;
  bool same_;  // whether b's value is a's
  Projection projection_;
  std::map<std::uint32_t, std::string> at_;
};

}  // namespace

std::vector<Projection> project_ballots(const std::string& label, std::uint32_t n,
                                        const std::vector<BallotSight>& sights) {
  std::map<Ballot, paxos::Value> proposals;
  for (const BallotSight& sight : sights)
    if (sight.voted) proposals.emplace(sight.voted->ballot, sight.voted->value);
  std::vector<Projection> projections;
  for (auto b = proposals.begin(); b != proposals.end(); ++b) {
    const bool first = b == proposals.begin();
    const Ballot a = first ? Ballot{} : std::prev(b)->first;
    BallotPair pair(label, n, a, b->first, !first && std::prev(b)->second == b->second);
    for (const BallotSight& sight : sights) pair.see(sight);
    projections.push_back(pair.take());
  }
  return projections;
}

}  // namespace parley
