#include "checker/history/transactions/reader.hpp"

#include <algorithm>
#include <charconv>

#include "checker/history/files/jepsen_event.hpp"
#include "support/error.hpp"

namespace parley::txn {
namespace {

using history::Edn;
using history::JepsenEvent;

class TransactionReader {
 public:
  explicit TransactionReader(std::string_view file) : file_(file) {}

  std::optional<HistoryFile> read(std::string_view text) {
    const std::size_t other_lines =
        history::scan_events(text, file_, [this](JepsenEvent& event) { return take(event); });
    if (history_.transactions.empty()) return std::nullopt;
    if (history_.has_invocations) set_times();
    require_unique_writes();
    return HistoryFile{std::move(history_), nemesis_events_, other_lines};
  }

 private:
  [[noreturn]] void fail(const std::string& expectation) const {
    throw InputError(file_, "line " + std::to_string(line_), expectation);
  }
  [[noreturn]] void expected(const std::string& what, const Edn& found) const {
    fail("expected " + what + ", found " + history::printable_value(canonical_text(found), 60));
  }

  bool take(const JepsenEvent& event) {
    line_ = event.line;
    if (event.process.is(":nemesis")) {
      ++nemesis_events_;
      return true;
    }
    if (times_.empty() && !event.function.is(":txn") &&
        std::ranges::none_of(event.value.items, history::is_micro_operation))
      return false;
    if (!event.key.is("nil")) expected("keys only inside a transaction", event.key);
    const Id session = history_.sessions.id_of(canonical_text(event.process));
    open_.resize(history_.sessions.size(), kNoId);
    if (times_.empty()) history_.has_invocations = event.type.is(":invoke");
    if (!history_.has_invocations) {
      if (event.type.is(":invoke")) fail("expected no :invoke, because the history begins with a completion");
      invoke(event, session);
    }
    event.type.is(":invoke") ? invoke(event, session) : complete(event, session);
    times_.push_back(event.time_by(session));
    return true;
  }

  void invoke(const JepsenEvent& event, Id session) {
    if (open_[session] != kNoId)
      fail("expected this process to complete its transaction of line " +
           std::to_string(history_.transactions[open_[session]].line));
    open_[session] = history_.size();
    Transaction& transaction = history_.transactions.emplace_back();
    transaction.session = session;
    transaction.invoked = times_.size();
    locate(transaction, event);
    read_steps(transaction, event.value);
  }

  void complete(const JepsenEvent& event, Id session) {
    if (!event.type.is(":ok") && !event.type.is(":fail") && !event.type.is(":info"))
      expected("the type :invoke, :ok, :fail or :info", event.type);
    if (open_[session] == kNoId) fail("expected an :invoke by this process before its " + event.type.text);
    Transaction& transaction = history_.transactions[std::exchange(open_[session], kNoId)];
    const Transaction asked = transaction;
    locate(transaction, event);
    if (event.type.is(":fail")) transaction.status = Status::kAborted;
    if (!event.type.is(":ok")) return;
    transaction.status = Status::kCommitted;
    transaction.completed = times_.size();
    read_steps(transaction, event.value);
    const auto is_same = [this](const Step& a, const Step& b) {
      return a.writes == b.writes && a.key == b.key &&
             (!a.writes || history_.items_of(a)[0] == history_.items_of(b)[0]);
    };
    if (!std::ranges::equal(history_.steps_of(asked), history_.steps_of(transaction), is_same))
      expected("the steps of the invocation on line " + std::to_string(asked.line), event.value);
  }

  // As in Elle, a transaction is named after the :index of its last event.
  void locate(Transaction& transaction, const JepsenEvent& event) const {
    const std::string& index = event.index.text;
    transaction.line = line_;
    transaction.number = times_.size() + nemesis_events_;
    std::from_chars(index.data(), index.data() + index.size(), transaction.number);
  }

  void require_kind(bool is_list, const Edn& step) {
    if (std::exchange(knows_kind_, true) && history_.has_lists != is_list)
      expected(is_list ? "a step on a register, as before" : "a step on a list, as before", step);
    history_.has_lists = is_list;
  }

  void read_steps(Transaction& transaction, const Edn& steps) {
    if (steps.kind != Edn::Kind::kSequence) expected("a transaction such as [[:r 1 nil] [:append 1 2]]", steps);
    transaction.steps = 0;
    for (const Edn& step : steps.items) {
      if (!history::is_micro_operation(step)) expected("[:r key value], [:w key value] or [:append key value]", step);
      const std::string& name = step.items[0].text;
      const char action = name[name.starts_with(':') ? 1 : 0];
      if (step.items.size() == 2 && transaction.status == Status::kCommitted) expected("a read with its result", step);
      const Edn& value = step.items.back();
      history_.add_step(transaction, action != 'r', canonical_text(step.items[1]));
      if (action == 'w' && value.is("nil")) expected("a write of a value other than nil", step);
      if (action == 'r' && (transaction.status != Status::kCommitted || value.is("nil"))) continue;
      const bool reads_list =
          action == 'r' && value.kind == Edn::Kind::kSequence && (history_.has_lists || !knows_kind_);
      require_kind(reads_list || action == 'a', step);
      for (const Edn& one : reads_list ? std::span(value.items) : std::span(&value, 1))
        history_.add_value(canonical_text(one));
    }
  }

  void set_times() {
    const std::vector<std::uint64_t> moments = history::moments_of(times_, file_);
    for (Transaction& transaction : history_.transactions) {
      transaction.invoked = moments[transaction.invoked];
      if (transaction.status == Status::kCommitted) transaction.completed = moments[transaction.completed];
    }
    if (!std::ranges::is_sorted(history_.transactions, {}, &Transaction::invoked))
      std::ranges::stable_sort(history_.transactions, {}, &Transaction::invoked);
  }

  void require_unique_writes() {
    std::vector<std::size_t> lines(history_.items.size());
    for (const Transaction& transaction : history_.transactions) {
      if (transaction.status == Status::kAborted) continue;
      line_ = transaction.line;
      for (const Step& step : history_.steps_of(transaction)) {
        const std::size_t earlier = step.writes ? std::exchange(lines[history_.items_of(step)[0]], line_) : 0;
        if (earlier > 0)
          fail("expected each value to be written to a key once, so that reads name their source; line " +
               std::to_string(earlier) + " has " + history_.step_text(transaction, step) + " too");
      }
    }
  }

  std::string_view file_;
  std::size_t line_ = 0;
  History history_;
  bool knows_kind_ = false;
  std::vector<Id> open_;  // by session
  std::vector<history::EventTime> times_;
  std::size_t nemesis_events_ = 0;
};

}  // namespace

std::optional<HistoryFile> parse_transactions(std::string_view text, std::string_view file) {
  return TransactionReader(file).read(text);
}

}  // namespace parley::txn
