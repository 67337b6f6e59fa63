// Any text is refused or yields a history that can be checked, whose counterexample is a violation too.
#include "checker/history/files/history_file.hpp"
#include "checker/history/objects/objects.hpp"
#include "checker/history/violation.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;
}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of(R"([{:process 0, :type :invoke, :f :append, :key "k", :value "a\u00e9"} ; comment
#op{:process 1 :type :invoke :f :get :key "k" :x #{\a #_ 1}} {:process 1 :type :ok :f :get :value "a"}])"),
          input_of("INFO x - 0 :invoke :cas [1 [nil 2]]\n1 :invoke :read [1 nil]\n0 :info :cas\n1 :ok :read [1 2]\n"),
          input_of("0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read #{1 2}\n"),
          input_of("0 :invoke :acquire nil\n0 :ok :acquire nil\n0 :invoke :release nil\n0 :info :release nil\n"),
          input_of("0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :cas [1 {2 3}]\n1 :ok :cas [1 {2 3}]\n"),
          input_of(R"({"client":0,"call":"put","key":"k","value":"a","asked":1}
{"client":1,"call":"cas","key":"k","value":"b","expected":"","asked":2,"answered":3,"done":false}
)")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  history::KvHistory operations;
  try {
    if (const auto object = objects::parse_objects(fuzz::text_of(data, size), "h"))
      check(!objects::check_object(*object).empty(), "a set or a lock gets verdicts");
    operations =
        history::parse_history(support::normalize_text(std::string(fuzz::text_of(data, size))), "h").operations;
  } catch (const InputError&) {
    return 0;
  }
  history::CheckOptions options{"", {.max_steps = 10'000}};
  if (size % 2 == 0) options.initial.reset();
  const history::KvVerdict found = history::check_keys(history::split_by_key(operations), options);
  if (found.verdict != Verdict::kViolated) return 0;
  const history::KvHistory small = history::minimize_violation(found.operations, options).operations;
  check(history::check_keys(history::split_by_key(small), options).verdict != Verdict::kHolds, "still a violation");
  check(history::parse_history(history::to_json_lines(small), "h").operations.size() == small.size(), "reads back");
  return 0;
}
