#include "verbs/list/kernels.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <fmt/format.h>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "gpu/backend.hpp"
#include "gpu/commitment/commitment.hpp"
#include "gpu/dispatcher.hpp"
#include "gpu/workload.hpp"
#include "support/resources.hpp"

namespace parley::verbs {

namespace {

struct Kernel {
  std::string_view name;
  std::string_view unit;
  gpu::Operation operation;
  std::size_t size;
  gpu::WorkloadOptions options;
};

std::vector<Kernel> kernels() {
  using gpu::Operation;
  std::vector<Kernel> all;
  const auto add = [&](std::string_view name, std::string_view unit, Operation operation, std::size_t size) {
    all.push_back({name, unit, operation, size, {}});
    return &all.back().options;
  };
  for (const gpu::Hash hash : gpu::kHashes)
    add(to_string(hash), "digests of 100 bytes", Operation::kDigest, 1 << 16)->hash = hash;
  add("merkle_sha256", "nodes", Operation::kNode, 1 << 16);
  add("merkle_blake2b256", "nodes", Operation::kNode, 1 << 16)->hash = gpu::Hash::kBlake2b256;
  add("ed25519", "signatures (ZIP 215, any keys)", Operation::kVerify, 1 << 11);
  add("ed25519_libsodium_rule", "signatures (libsodium's rule, any keys)", Operation::kVerify, 1 << 11)->rule =
      gpu::Rule::kLibsodium;
  add("ed25519_registered", "signatures (ZIP 215, registered keys)", Operation::kVerifyRegistered, 1 << 12);
  add("masked_sum_64", "elements (16 masks, 2^64)", Operation::kMask, 1 << 16);
  add("masked_sum_61", "elements (16 masks, 2^61-1)", Operation::kMask, 1 << 16)->group = gpu::Group::kModulo61;
  add("masked_sum_32", "elements (16 masks, 2^32-5)", Operation::kMask, 1 << 16)->group = gpu::Group::kModulo32;
  add("reed_solomon_8", "bytes a block (10 + 4 blocks)", Operation::kCode, 1 << 20);
  add("reed_solomon_16", "bytes a block (10 + 4 blocks)", Operation::kCode, 1 << 20)->field = gpu::CodeField::kBinary16;
  add("nakamoto_race", "replicas (6 confirmations)", Operation::kReplica, 1 << 14);
  add("two_colouring_search", "descents (6 symbols)", Operation::kReplica, 1 << 10)->model = gpu::ColouringSearch{6};
  add("vector_commitment", "vectors of 16 entries", Operation::kCommit, 1 << 7)->arity = 16;
  add("vrf", "proofs (RFC 9381)", Operation::kVrf, 1 << 9);
  return all;
}

// Seconds by a clock that other programs on the machine hardly move: the processor time of the CPU's threads, which run
// side by side on `cores`. A device has no such clock; cores is 0 then.
double seconds_on(unsigned cores) {
  if (cores > 0) return static_cast<double>(std::clock()) / CLOCKS_PER_SEC / cores;
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// `work` does so many items and returns false when it fails. Items a second, the median of some short runs; 0 when it
// failed, nothing when stopped.
std::optional<double> rate_of(const std::function<bool()>& work, double items, unsigned cores,
                              const std::atomic<bool>& stop) {
  if (!work()) return 0;  // warms up, too
  std::array<double, 5> rates{};
  for (double& rate : rates) {
    const double begin = seconds_on(cores);
    double seconds = 0;
    double done = 0;
    for (; seconds < 0.01; done += items) {
      if (stop) return std::nullopt;
      if (!work()) return 0;
      seconds = seconds_on(cores) - begin;
    }
    rate = done / seconds;
  }
  std::nth_element(rates.begin(), rates.begin() + rates.size() / 2, rates.end());
  return rates[rates.size() / 2];
}

std::string describe(const gpu::Capabilities& capabilities) {
  std::string text = fmt::format("{}: {} ({}), {} {}", capabilities.name, capabilities.device, capabilities.detail,
                                 capabilities.lanes, capabilities.lanes == 1 ? "lane" : "lanes");
  if (capabilities.memory_bytes > 0) text += fmt::format(", {} MiB", capabilities.memory_bytes >> 20);
  return text;
}

class Measurement {
 public:
  Measurement(unsigned threads, const std::atomic<bool>& stop, const std::function<void(const std::string&)>& tell)
      : stop_(stop), tell_(tell), cpu_(gpu::make_cpu_backend(threads)), cuda_(gpu::make_cuda_backend()) {}

  // False when stopped before the end.
  bool run() {
    tell_(describe(cpu_->capabilities()));
    if (cuda_) tell_(describe(cuda_->capabilities()));
    if (const std::string absence = gpu::cuda_absence(); !absence.empty())
      tell_(fmt::format("cuda: {}; the CPU does all work", absence));
    for (const Kernel& kernel : kernels())
      if (stop_ || !measure(kernel)) return false;
    return measure_openings() && (!cuda_ || measure_crossover());
  }

  std::map<std::string, double> metrics;

 private:
  bool add(std::string_view name, std::string_view backend, std::string_view unit, std::optional<double> rate) {
    if (!rate) return false;
    metrics[fmt::format("{}_{}_per_second", name, backend)] = *rate;
    const std::string shown = *rate > 0 ? fmt::format("{:.3g} {} per second", *rate, unit) : "failed";
    tell_(fmt::format("{:<23} {:<6} {}", name, backend, shown));
    return true;
  }

  bool measure(const Kernel& kernel) {
    const gpu::Workload workload(kernel.operation, kernel.size, kernel.options);
    const auto items = static_cast<double>(size_of(workload.batch()));
    const auto rate_on = [&](gpu::Backend& backend, unsigned cores) {
      return rate_of([&] { return compute(backend, workload.batch()); }, items, cores, stop_);
    };
    const unsigned cores = std::min(cpu_->capabilities().lanes, support::usable_cores());
    return add(kernel.name, "cpu", kernel.unit, rate_on(*cpu_, cores)) &&
           (!cuda_ || add(kernel.name, "cuda", kernel.unit, rate_on(*cuda_, 0)));
  }

  // No batches: they are computed on the thread that asks.
  bool measure_openings() {
    constexpr std::size_t kArity = 256;
    const gpu::CommitmentKey key(kArity);
    std::vector<gpu::Scalar> values;
    for (std::uint8_t i = 0; values.size() < kArity; ++i) values.push_back(gpu::scalar_from_wide({i, 1}));
    const gpu::Element commitment = key.commit(values);
    const gpu::InnerProductProof opening = prove_entry(key, values, 1);
    const auto verify = [&] { return verify_entry(key, commitment, 1, values[1], opening); };
    return add("vector_opening", "cpu", "openings verified (256 entries, one thread)", rate_of(verify, 1, 1, stop_));
  }

  // What a dispatcher on this machine would go by.
  bool measure_crossover() {
    const gpu::Crossover crossover = gpu::measure_crossover(*cpu_, *cuda_);
    for (std::size_t index = 0; index < gpu::kOperations; ++index) {
      const auto operation = static_cast<gpu::Operation>(index);
      const std::size_t least = crossover.of(operation);
      const bool never = least == gpu::Crossover::kNever;
      if (!never) metrics[fmt::format("{}_crossover", to_string(operation))] = static_cast<double>(least);
      tell_(fmt::format("{:<23} {}", to_string(operation),
                        never ? "always on the CPU" : fmt::format("on cuda for batches of {} and more", least)));
    }
    return !stop_;
  }

  const std::atomic<bool>& stop_;
  const std::function<void(const std::string&)>& tell_;
  std::unique_ptr<gpu::Backend> cpu_;
  std::unique_ptr<gpu::Backend> cuda_;
};

}  // namespace

VerbResult measure_kernels(unsigned threads, const std::atomic<bool>& stop,
                           const std::function<void(const std::string&)>& tell) {
  const auto begin = std::chrono::steady_clock::now();
  Measurement measurement(threads, stop, tell);
  const bool whole = measurement.run();
  VerbResult result;
  result.verb = "list";
  result.metrics = std::move(measurement.metrics);
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  if (whole) return result;
  const std::string note = "stopped before all kernels were measured";
  tell(note);
  result.verdicts.push_back({"kernels", Verdict::kUnknown, result.seconds, note});
  return result;
}

}  // namespace parley::verbs
