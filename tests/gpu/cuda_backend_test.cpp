// The CUDA backend itself, on a runtime that computes on the host (cuda_on_host.cpp): the same bytes as the CPU's, and
// whatever call of CUDA fails, that is noticed, the backend is dead, and the dispatcher's caller sees nothing of it.
// Skipped where the backend is not built.
#include <dlfcn.h>
#include <gtest/gtest.h>

#include "gpu/cuda/library.hpp"
#include "gpu/dispatcher.hpp"
#include "gpu/self_check.hpp"
#include "gpu/workload.hpp"
#include "tests/gpu/cuda_on_host.hpp"

namespace parley::gpu {
namespace {

class CudaBackend : public testing::Test {
 protected:
  void SetUp() override {
    const std::string file = PARLEY_CUDA_ON_HOST;
    if (file.empty()) GTEST_SKIP() << "the CUDA backend is not built";
    void* handle = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);  // until the program ends
    ASSERT_NE(handle, nullptr) << dlerror();
    library_ = reinterpret_cast<CudaLibraryEntry>(dlsym(handle, kCudaLibraryEntry))();
    fail_ = reinterpret_cast<decltype(&cuda_on_host_fail)>(dlsym(handle, "cuda_on_host_fail"));
    calls_ = reinterpret_cast<decltype(&cuda_on_host_calls)>(dlsym(handle, "cuda_on_host_calls"));
    wiped_ = reinterpret_cast<decltype(&cuda_on_host_wiped)>(dlsym(handle, "cuda_on_host_wiped"));
  }

  std::vector<std::uint8_t> expected(Operation operation, std::size_t size, const WorkloadOptions& options = {}) {
    const Workload workload(operation, size, options);
    EXPECT_TRUE(compute(*cpu_, workload.batch()));
    return workload.output();
  }

  const CudaLibrary* library_ = nullptr;
  decltype(&cuda_on_host_fail) fail_ = nullptr;
  decltype(&cuda_on_host_calls) calls_ = nullptr;
  decltype(&cuda_on_host_wiped) wiped_ = nullptr;
  std::unique_ptr<Backend> cpu_ = make_inline_backend();
};

constexpr std::size_t kSize = 20;

TEST_F(CudaBackend, ComputesWhatTheCpuDoes) {
  EXPECT_EQ(library_->absence(), "");
  const auto cuda = library_->make_backend();
  ASSERT_TRUE(cuda);
  EXPECT_EQ(cuda->capabilities().name, "cuda");
  for (std::size_t i = 0; i < kOperations; ++i) {
    const auto operation = static_cast<Operation>(i);
    const Workload workload(operation, kSize);
    ASSERT_TRUE(compute(*cuda, workload.batch())) << to_string(operation);
    EXPECT_EQ(workload.output(), expected(operation, kSize)) << to_string(operation);
  }
}

// Other hashes, rules, groups, fields and models than the first ones, and signatures that are not valid.
TEST_F(CudaBackend, ComputesAllVariantsAsTheCpuDoes) {
  const auto cuda = library_->make_backend();
  ASSERT_TRUE(cuda);
  std::vector<WorkloadOptions> all(2);
  all[0].hash = Hash::kSha512;
  all[0].rule = Rule::kLibsodium;
  all[0].damaged = true;
  all[0].group = Group::kModulo61;
  all[0].field = CodeField::kBinary16;
  all[0].model = Majority{40, 25};
  all[1].hash = Hash::kBlake2b256;
  all[1].model = ColouringSearch{5};
  all[1].arity = 16;
  all[1].damaged = true;
  all[1].group = Group::kModulo32;
  for (const WorkloadOptions& options : all) {
    for (std::size_t i = 0; i < kOperations; ++i) {
      const auto operation = static_cast<Operation>(i);
      if (operation == Operation::kNode && options.hash == Hash::kSha512) continue;  // too long for a node
      const Workload workload(operation, 4 * kSize, options);
      ASSERT_TRUE(compute(*cuda, workload.batch())) << to_string(operation);
      EXPECT_EQ(workload.output(), expected(operation, 4 * kSize, options)) << to_string(operation);
    }
  }
}

TEST_F(CudaBackend, StagesABatchThatIsLargerThanAPinnedBlock) {
  constexpr std::size_t kDigests = 70'001;  // 7 MB in, 2.2 MB out
  const Workload workload(Operation::kDigest, kDigests);
  ASSERT_TRUE(compute(*library_->make_backend(), workload.batch()));
  EXPECT_EQ(workload.output(), expected(Operation::kDigest, kDigests));
}

TEST_F(CudaBackend, PassesItsSelfCheckUnlessACallFails) {
  const auto cuda = library_->make_backend();
  EXPECT_EQ(check_against_cpu(*cuda), "");
  fail_(1);
  testing::internal::CaptureStderr();
  EXPECT_EQ(check_against_cpu(*cuda), "the digest kernel failed");
  EXPECT_NE(testing::internal::GetCapturedStderr().find("an error that was asked for"), std::string::npos);
  fail_(0);
}

TEST_F(CudaBackend, WipesTheKeysAndTheInputOfAMaskedSum) {
  const std::uint64_t before = wiped_();
  ASSERT_TRUE(compute(*library_->make_backend(), Workload(Operation::kMask, kSize, {.masks = 3}).batch()));
  EXPECT_EQ(wiped_() - before, 3 * sizeof(Mask) + kSize * sizeof(std::uint64_t));
}

TEST_F(CudaBackend, IsMeasuredAgainstTheCpu) {
  const auto accelerator = library_->make_backend();
  ASSERT_TRUE(accelerator);
  const Crossover measured = measure_crossover(*cpu_, *accelerator);
  Dispatcher dispatcher(make_cpu_backend(1), library_->make_backend(), measured);
  for (std::size_t i = 0; i < kOperations; ++i) {
    EXPECT_GE(measured.least[i], 32U) << "the least that is tried";
    const Workload workload(static_cast<Operation>(i), kSize);
    EXPECT_TRUE(compute(dispatcher, workload.batch()));
    EXPECT_EQ(workload.output(), expected(static_cast<Operation>(i), kSize));
  }
}

TEST_F(CudaBackend, AnyErrorIsTheEndOfIt) {
  for (std::size_t i = 0; i < kOperations; ++i) {
    const auto operation = static_cast<Operation>(i);
    const Workload workload(operation, kSize);
    for (std::uint64_t call = 1;; ++call) {
      const auto cuda = library_->make_backend();
      const std::uint64_t before = calls_();
      fail_(call);
      const bool done = compute(*cuda, workload.batch());
      const std::uint64_t after = calls_();
      fail_(0);
      if (after - before < call) {  // no call was left to fail
        EXPECT_TRUE(done);
        EXPECT_GT(call, 5U);
        break;
      }
      ASSERT_FALSE(done) << to_string(operation) << ", call " << call;
      ASSERT_FALSE(compute(*cuda, workload.batch())) << "dead";
      ASSERT_EQ(calls_(), after) << "and asked no more";
    }
  }
}

TEST_F(CudaBackend, ItsWorkIsDoneByTheCpuThen) {
  for (const std::uint64_t call : {1U, 4U, 9U}) {
    Crossover always;
    always.least.fill(0);
    Dispatcher dispatcher(make_cpu_backend(1), library_->make_backend(), always);
    const Workload workload(Operation::kDigest, kSize);
    fail_(call);
    EXPECT_TRUE(compute(dispatcher, workload.batch()));
    fail_(0);
    EXPECT_EQ(workload.output(), expected(Operation::kDigest, kSize));
    EXPECT_FALSE(dispatcher.accelerated());
  }
}

TEST_F(CudaBackend, ADeviceThatDoesNotStartIsNone) {
  for (const std::uint64_t call : {1U, 2U, 3U, 4U, 5U, 6U, 7U, 8U}) {
    fail_(call);
    EXPECT_EQ(library_->make_backend(), nullptr) << call;
    fail_(0);
  }
}

}  // namespace
}  // namespace parley::gpu
