// The CUDA backend is a library of its own, loaded when it is first asked for and kept until the program ends.
#include <cstdio>
#include <dlfcn.h>
#include <filesystem>
#include <vector>

#include "gpu/cuda/library.hpp"
#include "gpu/cuda/timing.hpp"
#include "gpu/self_check.hpp"

namespace parley::gpu {

namespace {

struct Loaded {
  const CudaLibrary* library = nullptr;
  std::string absence;
};

Loaded load() {
  const std::string file = find_cuda_library();
  if (file.empty())
    return {nullptr,
            "not built (install the CUDA toolkit, then: cmake -B build -DPARLEY_CUDA=ON && cmake --build build -t "
            "parley_cuda)"};
  void* handle = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  // POSIX promises that this conversion works.
  const auto entry = handle == nullptr ? nullptr : reinterpret_cast<CudaLibraryEntry>(dlsym(handle, kCudaLibraryEntry));
  if (entry == nullptr) return {nullptr, std::string("cannot load ") + kCudaLibraryFile + ": " + dlerror()};
  const CudaLibrary* library = entry();
  if (library->interface_hash != PARLEY_CUDA_INTERFACE)
    return {nullptr, "built for another version of this program (rebuild the target parley_cuda)"};
  if (std::string absence = library->absence(); !absence.empty()) return {nullptr, std::move(absence)};
  const std::unique_ptr<Backend> backend = library->make_backend();
  const std::string fault = backend ? check_against_cpu(*backend) : "the device did not start";
  if (fault.empty()) return {library, {}};
  std::fprintf(stderr, "parley: warning: CUDA self-check: %s; using the CPU\n", fault.c_str());
  return {nullptr, "self-check: " + fault};
}

const Loaded& loaded() {
  static const Loaded once = load();
  return once;
}

}  // namespace

std::string find_cuda_library() {
  std::error_code error;
  std::vector folders{std::filesystem::read_symlink("/proc/self/exe", error).parent_path()};
  if (Dl_info own{}; dladdr(reinterpret_cast<void*>(&load), &own) != 0)
    folders.push_back(std::filesystem::canonical(own.dli_fname, error).parent_path());
  for (const std::filesystem::path& folder : folders)
    if (!folder.empty() && std::filesystem::exists(folder / kCudaLibraryFile, error)) return folder / kCudaLibraryFile;
  return {};
}

std::string cuda_absence() {
  return loaded().absence;
}

std::unique_ptr<Backend> make_cuda_backend() {
  return loaded().library == nullptr ? nullptr : loaded().library->make_backend();
}

std::optional<double> time_on_cuda(const Batch& batch, int launches) {
  return loaded().library == nullptr ? std::nullopt : loaded().library->time(batch, launches);
}

}  // namespace parley::gpu
