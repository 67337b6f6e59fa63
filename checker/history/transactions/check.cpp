#include "checker/history/transactions/check.hpp"

#include "checker/history/transactions/causality.hpp"
#include "checker/history/transactions/write_order.hpp"

namespace parley::txn {
namespace {

class ModelCheck {
 public:
  ModelCheck(const History& history, const Model& model, const Options& options, Attribution attribution)
      : history_(history),
        model_(model),
        options_(options),
        seen_(observe(history, model.level, options, attribution)),
        dependencies_(infer_dependencies(history, model, seen_)) {}

  const Observations& seen() const { return seen_; }

  Result run() {
    // Real time leaves few orders to try, and most stores keep it even where they do not promise to.
    const bool tries_real_time = model_.order != Order::kRealTime && !dependencies_.chains.empty();
    WriteOrder found = search(tries_real_time ? Order::kRealTime : model_.order);
    if (tries_real_time && found.verdict != Verdict::kHolds) found = search(model_.order);
    Result& result = seen_.result;
    if (found.verdict == Verdict::kViolated)
      result.anomalies.push_back(anomaly_of(found.cycles.empty() ? std::vector<Cycle>{gravest_cycle()} : found.cycles));
    if (found.verdict == Verdict::kViolated && model_.extra == Extra::kLostUpdate && is_acyclic_without_cursors()) {
      Anomaly anomaly = as_cursor_anomaly(std::move(result.anomalies.back()));
      result.anomalies.pop_back();
      if (seen_.lacks(anomaly.name)) result.anomalies.push_back(std::move(anomaly));
    }
    result.verdict = result.anomalies.empty() ? found.verdict : Verdict::kViolated;
    for (const Anomaly& anomaly : result.anomalies) result.note.append(result.note.empty() ? "" : ", ") += anomaly.name;
    if (result.verdict == Verdict::kUnknown)
      result.note = std::string("no anomaly was found, but the search for an order of the writes ") +
                    (options_.stop != nullptr && *options_.stop ? "was stopped" : "reached its limit");
    return std::move(result);
  }

 private:
  bool is_acyclic_without_cursors() const {
    Observations seen = seen_;
    const Dependencies plain = infer_dependencies(history_, {{}, model_.level}, seen);
    return Graph(history_, seen, plain, model_.level, model_.order).sorted().has_value();
  }

  // A violation has no cycles if the certain dependencies prove it.
  WriteOrder search(Order order) const {
    constexpr std::uint64_t kLeastSize = 100'000;  // a shorter history gets as much work as one of this size
    Graph graph(history_, seen_, dependencies_, model_.level, order);
    std::optional<std::vector<Id>> sorted = graph.sorted();
    if (!sorted) return {Verdict::kViolated};
    return find_write_order(graph, *std::move(sorted), dependencies_.chains,
                            options_.effort * std::max<std::uint64_t>(history_.size(), kLeastSize), options_.stop);
  }

  // The shortest cycle under the weakest model that has one.
  Cycle gravest_cycle() const {
    const auto graph_of = [this](Level level, Order order) {
      return Graph(history_, seen_, dependencies_, level, order);
    };
    Order order = Order::kNone;
    while (order != model_.order && graph_of(model_.level, order).sorted())
      order = order == Order::kNone ? Order::kSession : Order::kRealTime;
    for (const Level level : {Level::kUncommitted, Level::kCommitted, Level::kSnapshot}) {
      if (level >= model_.level) break;
      if (Cycle cycle = graph_of(level, order).shortest_cycle(); !cycle.empty()) return cycle;
    }
    return graph_of(model_.level, order).shortest_cycle();
  }

  const History& history_;
  const Model& model_;
  const Options& options_;
  Observations seen_;
  Dependencies dependencies_;
};

Result undecided(const Result& result, std::string why) {
  return {Verdict::kUnknown, std::move(why), {}, result.is_tested, result.ignored_reads};
}

// Any source for the ambiguous reads can show that the model holds. A violation must do without them.
Result check_with_any_sources(const History& history, const Model& model, const Options& options) {
  ModelCheck first(history, model, options, Attribution::kByTime);
  Result result = first.run();
  if (result.verdict != Verdict::kViolated || !first.seen().has_ambiguous_reads) return result;
  for (const Attribution other : {Attribution::kWrite, Attribution::kInitial, Attribution::kIgnored}) {
    result = ModelCheck(history, model, options, other).run();
    if (result.verdict == (other == Attribution::kIgnored ? Verdict::kViolated : Verdict::kHolds)) return result;
  }
  return undecided(result, "a transaction writes the initial value again, so its reads do not name their source");
}

// A stronger model leaves fewer orders to try, so its search may end where this one's does not.
Result check_with_stronger(const History& history, const Model& model, const Options& options) {
  Result result = check_with_any_sources(history, model, options);
  if (result.verdict != Verdict::kUnknown) return result;
  for (const Level level : {Level::kSerializable, Level::kSnapshot})
    for (const Order order : {Order::kRealTime, Order::kSession, Order::kNone}) {
      if (level < model.level || order < model.order || (level == model.level && order == model.order)) continue;
      if (options.stop != nullptr && *options.stop) return result;
      Result stronger = check_with_any_sources(history, {{}, level, order}, options);
      if (stronger.verdict == Verdict::kHolds) return stronger;
    }
  return result;
}

}  // namespace

Result check_history(const History& history, const Model& model, const Options& options) {
  if (model.order == Order::kRealTime && !history.has_invocations) {
    Result weaker = check_with_stronger(history, {{}, model.level, Order::kSession}, options);
    if (weaker.verdict == Verdict::kViolated) return weaker;
    return undecided(weaker, "this model needs to know when transactions began, but the history has no :invoke");
  }
  Result result = check_with_stronger(history, model, options);
  if (model.implied_by.empty() || result.verdict != Verdict::kHolds) return result;
  Result stronger = check_with_stronger(history, *find_model(model.implied_by), options);
  if (stronger.verdict != Verdict::kViolated) return stronger;
  if (model.extra == Extra::kGSingle && stronger.anomalies.front().name == "G-single") return stronger;
  if (model.is_causal())
    if (const auto anomaly = find_missed_cause(history, observe(history, model.level, options, Attribution::kIgnored)))
      return {Verdict::kViolated, anomaly->name, {*anomaly}, result.is_tested, result.ignored_reads};
  return undecided(result, "this model is checked only in part; the stronger " + std::string(model.implied_by) +
                               " is violated by " + stronger.note);
}

}  // namespace parley::txn
