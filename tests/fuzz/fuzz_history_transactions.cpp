// Any text is refused or yields transactions. What violates one model violates the stronger ones, and can be explained.
#include "checker/history/kafka/history.hpp"
#include "checker/history/transactions/check.hpp"
#include "checker/history/transactions/reader.hpp"
#include "support/check.hpp"
#include "support/error.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;
}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of("0 :invoke :txn [[:w 1 1] [:w 2 1]]\n1 :invoke :txn [[:w 1 2] [:w 2 2]]\n1 :info :txn\n"
                   "2 :invoke :txn [[:r 1 nil] [:r 2 nil]]\n2 :ok :txn [[:r 1 1] [:r 2 2]]\n"),
          input_of("{:process 0 :type :invoke :value [[:append 1 1] [:append 1 2]] :time 2}"
                   "{:process 1 :type :invoke :value [[:append 1 3] [:r 1 nil]] :time 1}"
                   "{:process 1 :type :ok :value [[:append 1 3] [:r 1 [1 2 3]]] :time 3}"),
          input_of("0 :ok :send [[:send 1 [0 5]]]\n1 :invoke :poll {1 0}\n1 :ok :poll {1 [[0 5]]}\n"),
          input_of(R"([{"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["w","x",1]],"index":1},
{"process":0,"type":"ok","f":"txn","value":[["r","x",0],["w","x",1]],"index":2}])")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::optional<txn::HistoryFile> file;
  try {
    if (const auto logs = kafka::parse_logs(fuzz::text_of(data, size), "h")) kafka::check_logs(*logs);
    file = txn::parse_transactions(fuzz::text_of(data, size), "h");
  } catch (const InputError&) {
    return 0;
  }
  if (!file) return 0;
  txn::Options options{"", size % 3 == 0, 1};
  if (size % 2 == 0) options.initial.reset();
  bool is_violated = false;
  for (const char* model : {"PL-1", "PL-2", "monotonic-atomic-view", "read-atomic", "PL-SI", "PL-3", "PL-SS"}) {
    const txn::Result result = txn::check_history(file->history, *txn::find_model(model), options);
    check(!is_violated || result.verdict != Verdict::kHolds, "a stronger model is violated too");
    is_violated = is_violated || result.verdict == Verdict::kViolated;
    for (const txn::Anomaly& anomaly : result.anomalies)
      check(txn::lines_of(file->history, anomaly).size() > 1, "an anomaly names a transaction");
  }
  return 0;
}
