#include "gpu/self_check.hpp"

#include "gpu/workload.hpp"

namespace parley::gpu {

std::string check_against_cpu(Backend& accelerator) {
  constexpr std::size_t kItems = 134;  // more than one block of threads, and no multiple of a warp
  // Together: every hash, signature rule, group, field and replica model, with some invalid signatures.
  const std::array<WorkloadOptions, 3> variants{{
      {.keys = 2, .damaged = true},
      {.hash = Hash::kSha512,
       .rule = Rule::kLibsodium,
       .group = Group::kModulo61,
       .field = CodeField::kBinary16,
       .message_bytes = 301,
       .keys = 2,
       .damaged = true,
       .model = Majority{40, 25}},
      {.hash = Hash::kBlake2b256,
       .group = Group::kModulo32,
       .message_bytes = 131,
       .keys = 2,
       .model = ColouringSearch{4}},
  }};
  const std::unique_ptr<Backend> cpu = make_inline_backend();
  for (const WorkloadOptions& options : variants) {
    for (std::size_t index = 0; index < kOperations; ++index) {
      const auto operation = static_cast<Operation>(index);
      if (operation == Operation::kNode && options.hash == Hash::kSha512) continue;  // no such kernel
      const std::string kernel = "the " + std::string(to_string(operation)) + " kernel";
      const Workload workload(operation, kItems, options);
      if (!compute(accelerator, workload.batch())) return kernel + " failed";
      const std::vector<std::uint8_t> found = workload.output();
      compute(*cpu, workload.batch());
      if (found != workload.output()) return kernel + " disagrees with the CPU";
    }
  }
  return {};
}

}  // namespace parley::gpu
