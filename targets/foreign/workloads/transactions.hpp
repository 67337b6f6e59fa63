// The workloads txn-list-append and txn-rw-register: their requests, and their history for the common checker.
#pragma once

#include <map>

#include "checker/history/transactions/check.hpp"
#include "targets/foreign/workloads/client.hpp"

namespace parley::foreign {

// The steps of the request with this id, as JSON.
std::string draw_transaction(const Instance& instance, std::int64_t id, std::int64_t first_key, Choices& choices);

struct TransactionStep {
  bool writes = false;
  std::int64_t key = 0;
  std::vector<std::string> values = {};
};

struct RecordedTransaction {
  std::int64_t id = 0;
  std::uint32_t node = 0;
  std::string session;
  std::vector<TransactionStep> steps;
  std::uint64_t invoked = 0;
  std::uint64_t completed = UINT64_MAX;
  txn::Status status = txn::Status::kUnknown;
};

struct TransactionLog {
  bool has_lists = false;
  std::vector<std::string> models = {};
  bool ignores_unwritten_reads = false;
  std::vector<RecordedTransaction> all = {};
  std::map<std::uint32_t, std::size_t> latest = {};  // by client
  std::size_t unchecked = 0;                         // outcomes

  // Returns the transaction's place in `all`.
  std::size_t invoke(const Roster& roster, ProcessId client, const Request& request, std::uint64_t time);
  // Returns what is malformed in the result, or an empty text.
  std::string commit(std::size_t place, std::string_view result, std::uint64_t time);
  void abort(std::size_t place);

  // Whether the result has a value that another transaction must have written.
  bool reads_from_another(std::string_view result) const;
  // Whether several nodes committed writes, but none ever returned another's.
  bool are_nodes_isolated() const;

  txn::History history() const;
  // The result for the first model that is violated, or else undecided. Its note begins with that model.
  txn::Result check(const txn::History& recorded) const;
  std::vector<std::string> explain() const;
};

}  // namespace parley::foreign
