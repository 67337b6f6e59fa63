// The problem of secure aggregation: the sum of what users hold, of theirs alone, and nothing else of it. Once a round:
// users may drop out, and the sum is that of the others.
//
// What a coalition could compute is no matter of outputs: studies/secure_aggregation/ counts it. What a
// monitor can see are the two mistakes by which schemes fail that are secure on paper: a key that hides two inputs, and
// two sums of a round, or one of too few inputs, that honest users help to open; their difference is somebody's input.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/aggregation/workload.hpp"
#include "protocols/core/ids.hpp"
#include "protocols/core/process.hpp"

namespace parley::aggregation {

// By a user, in the step in which its input leaves it, hidden. For the monitor alone: `input` is its fingerprint.
struct InputHidden {
  std::uint64_t round = 0;  // the first is 1
  std::uint64_t input = 0;
  std::uint64_t key = 0;  // 64 bits of a hash of what hides it
};
// By a user that gives away its part of what opens the sum of `members`.
struct SumOpened {
  std::uint64_t round = 0;
  ProcessSet members;
};
// By everybody who learns the sum.
struct SumLearned {
  std::uint64_t round = 0;
  ProcessSet members;
  crypto::Elements sum;
};
using SecureSumOutput = std::variant<InputHidden, SumOpened, SumLearned>;

// What a protocol says of its instance. Invariant: whoever `relies_on` names only carries messages and adds up.
struct SecureSumTask {
  Workload workload;
  std::uint64_t rounds = 1;
  std::uint32_t least_members = 1;     // whose inputs a sum may be opened of
  std::optional<ProcessId> relies_on;  // without which nobody promises sums; privacy does not depend on it
  ProcessSet learners;                 // who is to learn all sums
};

// Observing costs a lookup of a round, and of each member where a sum is learned.
struct SecureSum {
  static constexpr std::size_t kExact = 0;
  static constexpr std::size_t kAgreement = 1;
  static constexpr std::size_t kOneSum = 2;
  static constexpr std::size_t kFreshKeys = 3;
  static constexpr std::size_t kSums = 4;
  static constexpr std::size_t kCompletion = 5;
  static constexpr std::array kProperties{
      PropertyInfo{"exact", PropertyKind::kAlways, "every learned sum equals the sum of its members' inputs",
                   "a learned sum whose members are all correct"},
      PropertyInfo{"agreement", PropertyKind::kAlways, "no two correct processes learn different sums in a round",
                   "a learned sum"},
      PropertyInfo{"one_sum", PropertyKind::kAlways,
                   "correct users help to open at most one sum per round, and never one of too few inputs",
                   "a user that helps to open a sum"},
      PropertyInfo{"fresh_keys", PropertyKind::kAlways, "no key hides two inputs", "a hidden input"},
      PropertyInfo{"sums", PropertyKind::kSometimes, "some correct process learns a sum"},
      PropertyInfo{"completion", PropertyKind::kEventually, "every correct process learns the sum of every round",
                   "a learned sum"},
  };

  struct Round {
    std::map<ProcessId, std::uint64_t> inputs;
    std::optional<ProcessSet> opened;
    std::optional<std::pair<ProcessSet, std::uint64_t>> learned;  // members and fingerprint of the sum
  };

  SecureSumTask task;
  ProcessSet correct;
  std::map<std::uint64_t, Round> rounds;
  std::map<std::uint64_t, std::uint64_t> keys;  // which input each hides
  std::uint64_t outstanding = 0;                // sums that correct processes have still to learn
  LastSum last;                                 // where the inputs are models
  std::uint64_t learned = 0;
  std::map<ProcessId, std::uint64_t> latest;  // the round of the last sum that each has learned
  PropertySet violations;

  static SecureSum of(SecureSumTask task, const ProcessSet& correct);

  void observe(ProcessId who, const SecureSumOutput& output);

  PropertySet tested_by(ProcessId who, const SecureSumOutput& output) const;
  PropertySet untestable() const;

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return learned > 0 ? PropertySet::of(kSums) : PropertySet{}; }
  PropertySet unpromised() const {
    if (is_promised()) return {};
    return PropertySet::of(kExact) | PropertySet::of(kAgreement) | PropertySet::of(kCompletion);
  }
  PropertySet unfulfilled() const { return outstanding > 0 ? PropertySet::of(kCompletion) : PropertySet{}; }

  // `learned`: sums, once for each process. Where the inputs are models: in hundredths of unseen samples, how often
  // the last one is right (`accuracy`), and that of plain averaging over the same users (`plain_accuracy`).
  std::vector<std::pair<std::string_view, double>> measures() const;

  // From a user's own input leaving it to its learning the sum.
  static std::optional<Operation> operation_of(const SecureSumOutput& output);

 private:
  bool is_promised() const { return !task.relies_on || correct.contains(*task.relies_on); }
  void on(ProcessId who, const InputHidden& event);
  void on(ProcessId who, const SumOpened& event);
  void on(ProcessId who, const SumLearned& event);
  double plain_accuracy() const;
};

// What every protocol for sums asks of its parameters.
template <class Config>
std::optional<ConfigProblem> check_sums(const Config& config) {
  if (config.t >= config.n) return ConfigProblem{"t", "must be below n = " + std::to_string(config.n)};
  if (config.rounds == 0 || config.rounds > 1'000'000) return ConfigProblem{"rounds", "must be from 1 to 1,000,000"};
  const std::uint32_t longest = config.regression ? 1'000 : 100'000;
  if (config.length == 0 || config.length > longest)
    return ConfigProblem{"length", "must be from 1 to " + std::to_string(longest)};
  return std::nullopt;
}

}  // namespace parley::aggregation
