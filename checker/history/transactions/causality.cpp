#include "checker/history/transactions/causality.hpp"

#include <algorithm>

#include <boost/dynamic_bitset.hpp>

namespace parley::txn {
namespace {

// The transitive closure of "reads from".
class CausalOrder {
 public:
  CausalOrder(const History& history, const Observations& seen)
      : size_(std::min(history.size(), kMostTransactions)),
        sources_(size_),
        past_(size_, boost::dynamic_bitset<>(size_)) {
    std::vector<std::vector<Id>> readers(size_);
    for (const Read& read : seen.reads)
      for (const Id item : history.items_of(*read.step)) {
        const Id writer = seen.writes[item].transaction;
        if (read.version == kNoId || std::max(writer, read.transaction) >= size_ || writer == read.transaction ||
            past_[read.transaction].test_set(writer))
          continue;
        sources_[read.transaction].push_back(
            {writer, read.transaction, {Reason::Kind::kWriteRead, false, kNoId, item}});
        readers[writer].push_back(read.transaction);
      }
    std::vector<Id> complete;
    std::vector<std::size_t> merged(size_);
    for (Id id = 0; id < size_; ++id)
      if (sources_[id].empty()) complete.push_back(id);
    for (std::size_t at = 0; at < complete.size(); ++at)
      for (const Id reader : readers[complete[at]]) {
        past_[reader] |= past_[complete[at]];
        if (++merged[reader] == sources_[reader].size()) complete.push_back(reader);
      }
  }

  bool covers(Id id) const { return id < size_; }
  bool precedes(Id cause, Id effect) const { return covers(cause) && covers(effect) && past_[effect][cause]; }

  // REQUIRES: precedes(cause, effect), and no cycle of reads.
  Cycle path(Id cause, Id effect) const {
    Cycle edges;
    for (; effect != cause; effect = edges.back().from) {
      const Cycle& sources = sources_[effect];
      auto edge = std::ranges::find(sources, cause, &Dependency::from);
      if (edge == sources.end())
        edge = std::ranges::find_if(sources, [&](const Dependency& one) { return precedes(cause, one.from); });
      edges.push_back(*edge);
    }
    std::ranges::reverse(edges);
    return edges;
  }

 private:
  static constexpr Id kMostTransactions = 30'000;

  Id size_;
  std::vector<Cycle> sources_;
  std::vector<boost::dynamic_bitset<>> past_;
};

}  // namespace

std::optional<Anomaly> find_missed_cause(const History& history, const Observations& seen) {
  const CausalOrder order(history, seen);
  std::vector<std::vector<Id>> versions(history.keys.size());
  for (Id item = 0; item < seen.writes.size(); ++item)
    if (seen.writes[item].version == item && order.covers(seen.writes[item].transaction))
      versions[history.items[item].key].push_back(item);
  std::vector<const Read*> returned_by(seen.writes.size());
  for (const Read& read : seen.reads) {
    if (!order.covers(read.transaction)) break;
    for (const Id item : history.items_of(*read.step)) returned_by[item] = &read;
    for (const Id version : versions[read.step->key]) {
      const Id writer = seen.writes[version].transaction;
      if (returned_by[version] == &read || !order.precedes(writer, read.transaction)) continue;
      if (!history.has_lists && read.version != kNoId && !order.precedes(seen.writes[read.version].transaction, writer))
        continue;
      Cycle cycle = order.path(writer, read.transaction);
      cycle.push_back({read.transaction, writer, {Reason::Kind::kReadWrite, false, read.version, version}});
      return anomaly_of({cycle});
    }
  }
  return std::nullopt;
}

}  // namespace parley::txn
