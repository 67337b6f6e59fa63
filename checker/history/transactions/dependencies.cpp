#include "checker/history/transactions/dependencies.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace parley::txn {
namespace {

class Inference {
 public:
  Inference(const History& history, Observations& seen)
      : history_(history),
        seen_(seen),
        items_(static_cast<Id>(history.items.size())),
        place_(items_, kNoId),
        next_(std::size_t{items_} + history.keys.size(), kNoId),
        is_linked_(items_) {}

  Dependencies run(const Model& model) {
    if (history_.has_lists) order_appends();
    for (const Read& read : seen_.reads) {
      if (read.version == kNoId || !seen_.is_committed(read.version)) continue;
      add(writer_of(read.version), read.transaction, {Kind::kWriteRead, false, kNoId, read.version});
      // A write is newer than what its transaction has read from the key.
      if (!history_.has_lists && read.replacement != kNoId) add_overwrite(read.version, read.replacement);
    }
    if (model.level == Level::kAtomicView || model.level == Level::kReadAtomic) require_atomic_views(model.level);
    if (model.level >= Level::kSnapshot || model.extra == Extra::kLostUpdate || model.extra == Extra::kGSingle)
      find_lost_update();
    if (model.level >= Level::kSnapshot && seen_.result.anomalies.empty()) {
      link_versions();
      add_missed_writes(form_chains());
    } else if (model.extra == Extra::kLostUpdate && seen_.result.anomalies.empty()) {
      link_versions();
      form_chains();
      find_append_under_cursor();
    }
    return std::move(found_);
  }

 private:
  using Kind = Reason::Kind;

  Id writer_of(Id item) const { return seen_.writes[item].transaction; }
  bool is_version(Id item) const { return seen_.is_committed(item) && seen_.writes[item].version == item; }
  // Numbers the versions together with the initial states.
  Id state_of(const Read& read) const { return read.version == kNoId ? items_ + read.step->key : read.version; }

  void add(Id from, Id to, const Reason& reason) {
    if (from != to) found_.certain.push_back({from, to, reason});
  }
  void add_overwrite(Id before, Id after) {
    add(writer_of(before), writer_of(after), {Kind::kWriteWrite, false, before, after});
  }

  // An append that no read shows comes after all that the longest one does.
  void order_appends() {
    const auto add_list = [this](const std::vector<Id>& list) {
      for (std::size_t at = 1; at < list.size(); ++at) add_overwrite(list[at - 1], list[at]);
    };
    for (const ListOrder& order : seen_.lists) {
      add_list(order.longest);
      std::ranges::for_each(order.others, add_list);
      for (Id at = 0; at < order.longest.size(); ++at) place_[order.longest[at]] = at;
    }
    for (Id item = 0; item < items_; ++item) {
      const ListOrder& order = seen_.lists[history_.items[item].key];
      if (place_[item] == kNoId && seen_.is_committed(item) && !order.longest.empty() && order.others.empty())
        add_overwrite(order.longest.back(), item);
    }
  }

  // Whoever sees one write of a transaction sees its others, or newer ones. A monotonic atomic view demands that only
  // of the later reads.
  void require_atomic_views(Level level) {
    std::vector<Id> viewer(history_.size(), kNoId);
    for (auto begin = seen_.reads.begin(), end = begin; begin != seen_.reads.end(); begin = end) {
      const Id reader = begin->transaction;
      end = std::find_if(begin, seen_.reads.end(), [&](const Read& read) { return read.transaction != reader; });
      for (auto read = begin; read != end; ++read)
        for (const Id item : history_.items_of(*read->step)) {
          const Id writer = writer_of(item);
          if (writer == kNoId || writer == reader || std::exchange(viewer[writer], reader) == reader) continue;
          for (const Read& other : std::span(level == Level::kReadAtomic ? begin : read, end))
            require_visible(item, other);
        }
    }
  }

  void require_visible(Id seen_item, const Read& read) {
    const Id writer = writer_of(seen_item);
    for (const Step& step : history_.steps_of(history_.transactions[writer])) {
      if (!step.writes || step.key != read.step->key) continue;
      const Id item = history_.items_of(step)[0];
      if (!history_.has_lists && read.version != kNoId) {
        add(writer, writer_of(read.version), {Kind::kVisible, false, item, read.version, read.transaction});
      } else if (place_[item] >= read.step->items && seen_.lacks("fractured-read")) {
        const Cycle cycle{{writer, read.transaction, {Kind::kWriteRead, false, kNoId, seen_item}},
                          {read.transaction, writer, {Kind::kReadWrite, false, read.version, item}}};
        seen_.result.anomalies.emplace_back(anomaly_of({cycle})).name = "fractured-read";
      }
    }
  }

  void find_lost_update() {
    const auto if_first = [](const Read& a, const Read& b) {
      return Cycle{{a.transaction, b.transaction, {Kind::kWriteWrite, true, a.replacement, b.replacement}},
                   {b.transaction, a.transaction, {Kind::kReadWrite, false, b.version, a.replacement}}};
    };
    std::vector<const Read*> updater(next_.size());
    for (const Read& read : seen_.reads) {
      if (read.replacement == kNoId) continue;
      const Read* other = std::exchange(updater[state_of(read)], &read);
      if (other == nullptr || other->transaction == read.transaction) continue;
      return seen_.result.anomalies.push_back(
          {"lost-update",
           fmt::format("two transactions read the same state of key {}, and both changed it",
                       history_.key_text(read.step->key)),
           {other->transaction, read.transaction},
           {if_first(*other, read), if_first(read, *other)}});
    }
  }

  // No version comes between what a transaction read and what it made of that: the update in between would be lost.
  // Where a list says otherwise, its link stands, and the read closes a cycle.
  void link_versions() {
    const auto link = [this](Id state, Id version) {
      if (next_[state] != kNoId || is_linked_[version]) return;
      next_[state] = version;
      is_linked_[version] = true;
    };
    for (Id key = 0; key < seen_.lists.size(); ++key) {
      Id state = items_ + key;
      for (const Id item : seen_.lists[key].longest)
        if (is_version(item)) link(std::exchange(state, item), item);
    }
    for (const Read& read : seen_.reads)
      if (read.replacement != kNoId) link(state_of(read), read.replacement);
  }

  // Adya's G-cursor, where a list shows the append that came between a read and its transaction's own.
  void find_append_under_cursor() {
    for (const Read& read : seen_.reads) {
      const Id between = next_[state_of(read)];
      if (read.replacement == kNoId || between == kNoId || between == read.replacement) continue;
      const Cycle cycle{{read.transaction, writer_of(between), {Kind::kReadWrite, false, read.version, between}},
                        {writer_of(between), read.transaction, {Kind::kWriteWrite, false, between, read.replacement}}};
      return seen_.result.anomalies.push_back(as_cursor_anomaly(anomaly_of({cycle})));
    }
  }

  Id end_of_chain(Id state) const {
    while (next_[state] != kNoId) state = next_[state];
    return state;
  }

  // The chain that begins with the initial state precedes the others. Returns for each state which other one it ends.
  std::vector<Id> form_chains() {
    std::vector<Id> initial_end(history_.keys.size());
    for (Id key = 0; key < initial_end.size(); ++key) initial_end[key] = end_of_chain(items_ + key);
    std::vector<Id> ended(next_.size(), kNoId);
    for (Id first = 0; first < items_; ++first) {
      if (!is_version(first) || is_linked_[first]) continue;
      const Id key = history_.items[first].key;
      const Id last = end_of_chain(first);
      ended[last] = static_cast<Id>(found_.chains.size());
      found_.chains.push_back({key, first, last, writer_of(first), writer_of(last)});
      if (initial_end[key] < items_) add_overwrite(initial_end[key], first);
      add(history_.size() + key, writer_of(first), {Kind::kReadWrite, false, kNoId, first});
    }
    return ended;
  }

  void add_missed_writes(const std::vector<Id>& ended) {
    for (const Read& read : seen_.reads) {
      const Id state = state_of(read);
      if (ended[state] != kNoId) {
        found_.chains[ended[state]].readers.push_back(read.transaction);
      } else {
        add(read.transaction, next_[state] == kNoId ? history_.size() + read.step->key : writer_of(next_[state]),
            {Kind::kReadWrite, false, read.version, next_[state]});
      }
    }
  }

  const History& history_;
  Observations& seen_;
  Id items_;
  std::vector<Id> place_;        // of an item in its list
  std::vector<Id> next_;         // by state: the version that directly follows
  std::vector<bool> is_linked_;  // by version: it is some state's next
  Dependencies found_;
};

}  // namespace

Dependencies infer_dependencies(const History& history, const Model& model, Observations& seen) {
  return Inference(history, seen).run(model);
}

}  // namespace parley::txn
