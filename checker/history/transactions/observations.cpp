#include "checker/history/transactions/observations.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace parley::txn {
namespace {

class ReadTracer {
 public:
  ReadTracer(const History& history, Level level, const Options& options, Attribution attribution)
      : history_(history),
        level_(level),
        options_(options),
        attribution_(attribution),
        views_(history.keys.size()),
        initial_(history.keys.size()),
        is_written_(history.keys.size()),
        last_read_(history.items.size()) {
    found_.writes.resize(history.items.size());
    found_.lists.resize(history.has_lists ? history.keys.size() : 0);
  }

  Observations run() {
    for (current_ = 0; current_ < history_.size(); ++current_) index_writes(history_.transactions[current_]);
    views_.assign(views_.size(), {});
    for (current_ = 0; current_ < history_.size(); ++current_) {
      if (status_of(current_) != Status::kCommitted) continue;
      for (const Step& step : history_.steps_of(history_.transactions[current_]))
        step.writes ? note_write(step) : trace_read(step);
    }
    return std::move(found_);
  }

 private:
  // What the current transaction has done with a key so far.
  struct View {
    Id transaction = kNoId;
    Id written = kNoId;
    Id read = kNoId;  // an index into the reads
  };

  Status status_of(Id transaction) const { return history_.transactions[transaction].status; }

  View& view_of(Id key) {
    if (views_[key].transaction != current_) views_[key] = {current_};
    return views_[key];
  }

  void index_writes(const Transaction& transaction) {
    found_.committed.push_back(transaction.status == Status::kCommitted);
    for (const Step& step : history_.steps_of(transaction)) {
      if (!step.writes) continue;
      is_written_[step.key] = true;
      const Id item = history_.items_of(step)[0];
      if (found_.writes[item].transaction == kNoId || transaction.status != Status::kAborted)
        found_.writes[item] = {current_, std::exchange(view_of(step.key).written, item), kNoId, &step};
    }
    for (const Step& step : history_.steps_of(transaction)) {
      if (!step.writes) continue;
      Write& write = found_.writes[history_.items_of(step)[0]];
      if (write.transaction == current_) write.version = view_of(step.key).written;
    }
  }

  void note_write(const Step& step) {
    View& view = view_of(step.key);
    const Id item = history_.items_of(step)[0];
    if (view.written == kNoId && view.read != kNoId) found_.reads[view.read].replacement = found_.writes[item].version;
    view.written = item;
  }

  // In `why`, {0} is the item and {1} the other transaction. Returns false.
  bool report(Level least, const char* name, const Step& step, const char* why, Id item = kNoId, Id other = kNoId) {
    if (level_ < least || !found_.lacks(name)) return false;
    Anomaly& anomaly = found_.result.anomalies.emplace_back(Anomaly{name, {}, {current_}});
    if (other != kNoId && other != current_) anomaly.transactions = {other, current_};
    anomaly.summary = fmt::format("{} read {} from key {}, ", history_.name_of(current_), history_.result_text(step),
                                  history_.key_text(step.key)) +
                      fmt::format(fmt::runtime(why), item == kNoId ? "nil" : history_.value_text(item),
                                  other == kNoId ? "" : history_.name_of(other));
    return false;
  }

  bool is_written(Id item) const { return item != kNoId && found_.writes[item].transaction != kNoId; }

  bool is_initial_value(Id key, Id item) {
    if (!options_.initial) return initial_[key].emplace(initial_[key].value_or(item)) == item;
    if (item == kNoId) return true;
    const std::string& text = history_.values[history_.items[item].text];
    // A shell removes the quotes of a string.
    return !options_.initial->empty() && (text == *options_.initial || text == '"' + *options_.initial + '"');
  }

  bool precedes_write(const Step& read, Id item) const {
    const Write& write = found_.writes[item];
    if (write.transaction == current_) return write.step > &read;
    return history_.transactions[current_].completed < history_.transactions[write.transaction].invoked;
  }

  // An unknown initial value is taken to be a written one only if it is read before that write.
  Attribution source_of(const Step& read, Id item) {
    if (!is_written(item)) return is_initial_value(read.key, item) ? Attribution::kInitial : Attribution::kWrite;
    const bool may_be_initial = options_.initial || initial_[read.key] || precedes_write(read, item);
    if (attribution_ == Attribution::kWrite || view_of(read.key).written == item || !may_be_initial ||
        !is_initial_value(read.key, item))
      return Attribution::kWrite;
    if (status_of(found_.writes[item].transaction) == Status::kAborted) return Attribution::kInitial;
    found_.has_ambiguous_reads = true;
    if (attribution_ != Attribution::kByTime) return attribution_;
    return precedes_write(read, item) ? Attribution::kInitial : Attribution::kWrite;
  }

  bool has_valid_source(const Step& step, Id item) {
    if (item == kNoId || found_.writes[item].transaction == kNoId) {
      if (!options_.ignores_unwritten_reads)
        return report(Level::kUncommitted, "unwritten-read", step, "but no transaction wrote {0} to it", item);
      ++found_.result.ignored_reads;
      return false;
    }
    const Write& write = found_.writes[item];
    if (std::exchange(last_read_[item], &step) == &step)
      return report(Level::kUncommitted, "duplicate-elements", step, "with {0} twice", item, write.transaction);
    if (level_ == Level::kUncommitted) return true;
    if (status_of(write.transaction) == Status::kAborted)
      return report(Level::kCommitted, "G1a", step, "but {0} comes from {1}, which aborted", item, write.transaction);
    if (write.transaction == current_ && write.step > &step)
      return report(Level::kCommitted, "future-read", step, "but writes {0} only afterwards", item);
    if (history_.has_lists && write.previous != kNoId && last_read_[write.previous] != &step)
      return report(Level::kCommitted, "torn-append", step, "where an append of {1} does not follow its earlier {0}",
                    write.previous, write.transaction);
    found_.committed[write.transaction] = true;
    return true;
  }

  // Lists only grow, so of two reads one is a prefix of the other.
  bool extends_order(const Step& step) {
    list_.clear();
    for (const Id item : history_.items_of(step))
      if (found_.is_committed(item)) list_.push_back(item);
    ListOrder& order = found_.lists[step.key];
    const auto [mine, theirs] = std::ranges::mismatch(list_, order.longest);
    if (mine == list_.end()) return true;
    if (theirs == order.longest.end()) {
      order.longest.insert(theirs, mine, list_.end());
      order.reader = current_;
      return true;
    }
    order.others.push_back(list_);
    return report(Level::kCommitted, "incompatible-order", step, "which has another element where {1} read {0}",
                  *theirs, order.reader);
  }

  void trace_read(const Step& step) {
    std::span<const Id> items = history_.items_of(step);
    const Id last = items.empty() ? kNoId : items.back();
    if (history_.has_lists) {
      if (!std::ranges::all_of(items, [&](Id item) { return has_valid_source(step, item); })) return;
      if (!extends_order(step)) return;
    } else if (const Attribution source = source_of(step, last); source == Attribution::kInitial) {
      items = {};
    } else if (source == Attribution::kIgnored) {
      view_of(step.key).read = kNoId;
      return;
    } else if (!has_valid_source(step, last)) {
      return;
    }
    found_.result.is_tested = found_.result.is_tested || is_written_[step.key];
    const Id written = view_of(step.key).written;
    if (written != kNoId && last != written)
      report(Level::kReadAtomic, "internal", step, "although its own latest write was {0}", written);
    for (; !items.empty() && found_.writes[items.back()].transaction == current_; items = items.first(items.size() - 1))
      if (!history_.has_lists) return;
    add_read(step, items.empty() ? kNoId : items.back());
  }

  void add_read(const Step& step, Id version) {
    if (version != kNoId && found_.writes[version].version != version) {
      const Write& write = found_.writes[version];
      report(Level::kCommitted, "G1b", step, "an intermediate state: {1} went on to write {0}", write.version,
             write.transaction);
      return;
    }
    View& view = view_of(step.key);
    if (view.read != kNoId && found_.reads[view.read].version != version)
      report(Level::kReadAtomic, "internal", step, "which contradicts its earlier read");
    view.read = static_cast<Id>(found_.reads.size());
    // Behind a transaction's own appends, a list still shows the snapshot that they extend.
    const bool shows_basis = history_.has_lists && level_ >= Level::kReadAtomic && view.written != kNoId;
    found_.reads.push_back({current_, version, shows_basis ? found_.writes[view.written].version : kNoId, &step});
  }

  const History& history_;
  Level level_;
  const Options& options_;
  Attribution attribution_;
  Observations found_;
  Id current_ = 0;
  std::vector<View> views_;  // these three by key
  std::vector<std::optional<Id>> initial_;
  std::vector<bool> is_written_;
  std::vector<const Step*> last_read_;  // by item
  std::vector<Id> list_;
};

}  // namespace

bool Observations::lacks(std::string_view name) const {
  return std::ranges::find(result.anomalies, name, &Anomaly::name) == result.anomalies.end();
}

Observations observe(const History& history, Level level, const Options& options, Attribution attribution) {
  return ReadTracer(history, level, options, attribution).run();
}

}  // namespace parley::txn
