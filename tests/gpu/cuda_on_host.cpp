// The part of CUDA's runtime that the backend calls, on the host: memory is the host's, a launch loops over the items
// of the kernel that is meant, and any call can be made to fail. Linked with the backend's object in place of the
// runtime, it makes a library that cuda_backend_test.cpp loads: what runs there is the backend as it is compiled for
// devices, but for the machine code of the kernels.
#include "tests/gpu/cuda_on_host.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <cstring>
#include <cuda_runtime_api.h>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

#include "gpu/cuda/kernels.hpp"

namespace parley::gpu::cuda {
namespace {

using Run = void (*)(void** arguments);

template <class Kernel>
void run(void** arguments) {
  run_on_host(*static_cast<const Kernel*>(arguments[0]), *static_cast<const std::size_t*>(arguments[1]));
}

template <class... Kernels>
Run find(std::string_view name) {
  Run found = nullptr;
  const auto is_meant = [&](std::string_view type) {  // N6parley3gpu4cuda10CodeKernelE
    return name.find(type.substr(type.find("4cuda") + 5)) != std::string_view::npos;
  };
  ((found = is_meant(typeid(Kernels).name()) ? &run<Kernels> : found), ...);
  return found;
}

// For a program that loads this library by itself: the call that fails.
std::uint64_t failing_call() {
  const char* const given = std::getenv("CUDA_ON_HOST_FAIL");
  return given == nullptr ? std::numeric_limits<std::uint64_t>::max() : std::strtoull(given, nullptr, 10);
}

struct Runtime {
  std::mutex mutex;
  std::map<const void*, std::vector<std::byte>> pinned;
  std::map<const void*, Run> kernels;  // by the address that the compiler gave each on the host
  std::atomic<std::uint64_t> calls = 0;
  std::atomic<std::uint64_t> wiped = 0;
  std::atomic<std::uint64_t> failing = failing_call();
  std::atomic<cudaError_t> last = cudaSuccess;
};

// Kernels are registered before the program starts: whoever comes first sets it up.
Runtime& runtime() {
  static const std::unique_ptr<Runtime> only = std::make_unique<Runtime>();
  return *only;
}

// Of the calls whose status matters: what gives something back may fail unnoticed.
cudaError_t counted() {
  if (++runtime().calls != runtime().failing) return cudaSuccess;
  runtime().last = cudaErrorIllegalAddress;
  return cudaErrorIllegalAddress;
}

}  // namespace
}  // namespace parley::gpu::cuda

using namespace parley::gpu::cuda;  // NOLINT(google-build-using-namespace): C functions have no namespace

extern "C" {

void cuda_on_host_fail(std::uint64_t call) {
  runtime().failing = call == 0 ? std::numeric_limits<std::uint64_t>::max() : runtime().calls + call;
  runtime().last = cudaSuccess;  // CUDA keeps it by thread, and every backend has threads of its own
}
std::uint64_t cuda_on_host_calls() {
  return runtime().calls;
}
std::uint64_t cuda_on_host_wiped() {
  return runtime().wiped;
}

// What nvcc makes of a kernel and of <<< >>>.
void** __cudaRegisterFatBinary(void* /*binary*/) {
  return nullptr;
}
void __cudaRegisterFatBinaryEnd(void** /*handle*/) {}
void __cudaUnregisterFatBinary(void** /*handle*/) {}
void __cudaRegisterFunction(void** /*handle*/, const char* host, char* /*device*/, const char* name, int /*threads*/,
                            void*, void*, void*, void*, int*) {
  using namespace parley::gpu;
  runtime().kernels[host] =
      find<DigestKernel<Hash::kSha256>, DigestKernel<Hash::kSha512>, DigestKernel<Hash::kBlake2b256>,
           NodeKernel<Hash::kSha256>, NodeKernel<Hash::kBlake2b256>, VerifyKernel, RegisteredVerifyKernel,
           MaskKernel<Modulo64>, MaskKernel<Modulo61>, MaskKernel<Modulo32>, CodeKernel, ReplicaKernel<Race>,
           ReplicaKernel<Majority>, ReplicaKernel<ColouringSearch>, CommitKernel>(name);
}
unsigned __cudaPushCallConfiguration(dim3, dim3, std::size_t, void*) {
  return 0;
}
cudaError_t __cudaPopCallConfiguration(dim3* grid, dim3* block, std::size_t* shared, void* /*stream*/) {
  *grid = *block = dim3{1, 1, 1};
  *shared = 0;
  return cudaSuccess;
}
cudaError_t __cudaGetKernel(void** kernel, const void* host) {
  *kernel = reinterpret_cast<void*>(runtime().kernels.at(host));
  return cudaSuccess;
}
cudaError_t __cudaLaunchKernel_ptsz(void* kernel, dim3, dim3, void** arguments, std::size_t, void*) {
  const cudaError_t status = counted();
  if (status == cudaSuccess) reinterpret_cast<Run>(kernel)(arguments);
  return status;
}

cudaError_t cudaGetDeviceCount(int* count) {
  *count = 1;
  return cudaSuccess;
}
cudaError_t cudaGetDeviceProperties(cudaDeviceProp* properties, int) {
  *properties = {};
  properties->major = 7;
  properties->minor = 5;
  properties->memoryPoolsSupported = 1;
  constexpr std::string_view kName = "the host";
  std::copy(kName.begin(), kName.end(), properties->name);
  return counted();
}
cudaError_t cudaDriverGetVersion(int* version) {
  *version = CUDART_VERSION;
  return cudaSuccess;
}
cudaError_t cudaDeviceGetDefaultMemPool(cudaMemPool_t* pool, int) {
  *pool = nullptr;
  return counted();
}
cudaError_t cudaMemPoolSetAttribute(cudaMemPool_t, cudaMemPoolAttr, void*) {
  return counted();
}
cudaError_t cudaMemsetAsync(void* memory, int value, std::size_t size, cudaStream_t) {
  std::memset(memory, value, size);
  runtime().wiped += size;
  return cudaSuccess;
}
const char* cudaGetErrorString(cudaError_t) {
  return "an error that was asked for";
}
cudaError_t cudaGetLastError() {
  return runtime().last.exchange(cudaSuccess);
}
cudaError_t cudaSetDevice(int) {
  return counted();
}
cudaError_t cudaStreamSynchronize(cudaStream_t) {
  return counted();
}
cudaError_t cudaMallocAsync(void** memory, std::size_t size, cudaStream_t) {
  const cudaError_t status = counted();
  *memory = status == cudaSuccess ? ::operator new(size) : nullptr;
  return status;
}
cudaError_t cudaFreeAsync(void* memory, cudaStream_t) {
  ::operator delete(memory);
  return cudaSuccess;
}
cudaError_t cudaHostAlloc(void** memory, std::size_t size, unsigned) {
  const std::lock_guard lock(runtime().mutex);
  std::vector<std::byte> block(size);
  *memory = block.data();
  runtime().pinned[*memory] = std::move(block);
  return counted();
}
// Stricter than CUDA, which would copy pageable memory slowly.
cudaError_t cudaMemcpyAsync(void* to, const void* from, std::size_t size, cudaMemcpyKind kind, cudaStream_t) {
  const std::lock_guard lock(runtime().mutex);
  if (runtime().pinned[kind == cudaMemcpyHostToDevice ? from : to].size() < size) return cudaErrorInvalidValue;
  const cudaError_t status = counted();
  if (status == cudaSuccess) std::memcpy(to, from, size);
  return status;
}
cudaError_t cudaEventCreate(cudaEvent_t* event) {
  *event = nullptr;
  return counted();
}
cudaError_t cudaEventDestroy(cudaEvent_t) {
  return cudaSuccess;
}
cudaError_t cudaEventRecord(cudaEvent_t, cudaStream_t) {
  return counted();
}
cudaError_t cudaEventSynchronize(cudaEvent_t) {
  return counted();
}
cudaError_t cudaEventElapsedTime(float* milliseconds, cudaEvent_t, cudaEvent_t) {
  *milliseconds = 1;
  return counted();
}
}
