// An accelerator's kernels: first held against the CPU on fresh random inputs, then timed by the device's own events,
// transfers left out. Run by bench/gpu/run.sh; prints rows for docs/performance.md.
//   build/gpu_device_bench [--rehearse] [SEED]
// --rehearse puts the CPU in the accelerator's place, to try the program where there is none; it times nothing.
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <string>
#include <string_view>

#include "gpu/backend.hpp"
#include "gpu/cuda/timing.hpp"
#include "gpu/workload.hpp"
#include "support/resources.hpp"

namespace parley::gpu {
namespace {

struct Row {
  std::string name;
  Operation operation;
  std::size_t size;
  WorkloadOptions options;
  double bytes_an_item;  // 0: rates are of items
};

std::vector<Row> rows(std::uint64_t seed) {
  std::vector<Row> all;
  const auto add = [&](std::string name, Operation operation, std::size_t size, WorkloadOptions options, double bytes) {
    options.seed = seed;
    all.push_back({std::move(name), operation, size, options, bytes});
  };
  constexpr std::size_t k1M = 1 << 20;
  add("Ed25519, any keys, ZIP 215", Operation::kVerify, k1M, {}, 0);
  add("Ed25519, any keys, libsodium's rule", Operation::kVerify, k1M, {.rule = Rule::kLibsodium}, 0);
  add("Ed25519, 32 registered keys", Operation::kVerifyRegistered, 4 * k1M, {}, 0);
  add("Ed25519, 1,000 registered keys", Operation::kVerifyRegistered, 4 * k1M, {.keys = 1000}, 0);
  for (const Hash hash : kHashes) {
    const std::string name(to_string(hash));
    add(name + ", 1 KB", Operation::kDigest, k1M, {.hash = hash, .message_bytes = 1024}, 1024);
    if (hash != Hash::kSha512) add("Merkle nodes, " + name, Operation::kNode, 8 * k1M, {.hash = hash}, 0);
  }
  add("fused masks, 2^64, 64 masks", Operation::kMask, 4 * k1M, {.masks = 64}, 8 * 64);
  add("fused masks, 2^61-1, 64 masks", Operation::kMask, 4 * k1M, {.group = Group::kModulo61, .masks = 64}, 8 * 64);
  add("fused masks, 2^32-5, 64 masks", Operation::kMask, 4 * k1M, {.group = Group::kModulo32, .masks = 64}, 8 * 64);
  add("Reed-Solomon (10,4), 2^8, data in", Operation::kCode, 16 * k1M, {}, 10);
  add("Reed-Solomon (10,4), 2^16, data in", Operation::kCode, 16 * k1M, {.field = CodeField::kBinary16}, 10);
  add("Nakamoto race, 6 confirmations", Operation::kReplica, 16 * k1M, {}, 0);
  add("approximate majority, 1,000 agents", Operation::kReplica, k1M, {.model = Majority{1000, 520}}, 0);
  add("two-colouring search, 8 symbols", Operation::kReplica, k1M, {.model = ColouringSearch{8}}, 0);
  add("commitments to 16 entries", Operation::kCommit, k1M / 4, {.arity = 16}, 0);
  add("VRF proofs", Operation::kVrf, k1M / 4, {}, 0);
  return all;
}

// On a number of items that no block of threads divides, with some signatures damaged: all outputs, as a sample would
// miss a rare carry. An empty text: equal.
std::string difference(Backend& cpu, Backend& device, const Row& row) {
  WorkloadOptions options = row.options;
  options.damaged = true;
  const std::size_t size = std::min<std::size_t>(row.size, 100'003);
  const Workload expected(row.operation, size, options);
  const Workload actual(row.operation, size, options);
  if (!compute(cpu, expected.batch())) return "the CPU failed";
  if (!compute(device, actual.batch())) return "the device failed";
  const std::vector<std::uint8_t> right = expected.output();
  const std::vector<std::uint8_t> given = actual.output();
  std::size_t wrong = 0;
  for (std::size_t i = 0; i < right.size(); ++i) wrong += right[i] != given[i] ? 1U : 0U;
  return wrong == 0 ? "" : std::to_string(wrong) + " of " + std::to_string(right.size()) + " bytes DIFFER FROM THE CPU";
}

bool report(const Row& row, const std::string& result, const std::string& remark) {
  std::printf("| %s | %s | %s |\n", row.name.c_str(), result.c_str(), remark.c_str());
  std::fflush(stdout);  // what has been measured is there when the time is up
  return remark.empty();
}

bool measure(Backend& cpu, Backend& device, const Row& row, bool rehearsed) {
  if (const std::string wrong = difference(cpu, device, row); !wrong.empty()) return report(row, "-", wrong);
  if (rehearsed) return report(row, "not timed", "");
  const Workload workload(row.operation, row.size, row.options);
  const std::optional<double> seconds = time_on_cuda(workload.batch(), 10);
  if (!seconds || *seconds <= 0) return report(row, "-", "the device failed while timed");
  const double items = static_cast<double>(size_of(workload.batch()));
  std::array<char, 64> text{};
  if (row.bytes_an_item > 0)
    std::snprintf(text.data(), text.size(), "%.4g GB/s", items * row.bytes_an_item / *seconds / 1e9);
  else
    std::snprintf(text.data(), text.size(), "%.4g million/s", items / *seconds / 1e6);
  return report(row, text.data(), "");
}

int run(std::uint64_t seed, bool rehearsed) {
  const std::unique_ptr<Backend> cpu = make_cpu_backend(support::usable_cores());
  const std::unique_ptr<Backend> device = rehearsed ? make_inline_backend() : make_cuda_backend();
  if (!device) {
    std::printf("no accelerator: %s\n", cuda_absence().c_str());
    return 2;
  }
  const Capabilities& found = device->capabilities();
  std::printf("device %s, %s, %u multiprocessors; seed %llu\n", found.device.c_str(), found.detail.c_str(), found.lanes,
              static_cast<unsigned long long>(seed));
  bool good = true;
  for (const Row& row : rows(seed)) good = measure(*cpu, *device, row, rehearsed) && good;
  return good ? 0 : 1;
}

}  // namespace
}  // namespace parley::gpu

int main(int argc, char** argv) {
  // Fresh inputs each time, and printed, so that a failure can be repeated.
  auto seed = static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());
  bool rehearsed = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view text(argv[i]);
    const auto end = std::from_chars(text.data(), text.data() + text.size(), seed);
    const bool is_seed = end.ec == std::errc{} && end.ptr == text.data() + text.size();
    rehearsed = rehearsed || text == "--rehearse";
    if (is_seed || text == "--rehearse") continue;
    std::fprintf(stderr, "usage: gpu_device_bench [--rehearse] [SEED]\n");
    return 2;
  }
  return parley::gpu::run(seed, rehearsed);
}
