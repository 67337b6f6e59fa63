#include "net/tcp/verifier.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <sched.h>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/post.hpp>

#include "support/error.hpp"
#include "support/resources.hpp"

namespace parley::tcp {
namespace {

constexpr std::size_t kWorthAThread = 32;  // signatures; fewer take well under a millisecond
constexpr std::array kNodeOperations{gpu::Operation::kDigest, gpu::Operation::kVerify,
                                     gpu::Operation::kVerifyRegistered, gpu::Operation::kVrf};

std::atomic<double> seconds_verifying{0};

unsigned spare_cores() {
  constexpr unsigned kMost = 16;  // a batch seldom splits into more parts
  return std::min(support::usable_cores() - 1, kMost);
}

}  // namespace

Verifier::Verifier(const EventLoop& io, const KernelSettings& settings) : io_(io) {
  const auto threads = static_cast<unsigned>(settings.threads.value_or(spare_cores()));
  std::unique_ptr<gpu::Backend> cpu = threads > 1 ? gpu::make_cpu_backend(threads) : gpu::make_inline_backend();
  std::unique_ptr<gpu::Backend> device = gpu::make_cuda_backend();
  if (settings.device_from && !device)
    throw EnvironmentError("kernels/device_from needs the CUDA backend: " + gpu::cuda_absence());
  if (threads > 0) least_ = kWorthAThread;
  gpu::Crossover crossover;
  for (const gpu::Operation operation : kNodeOperations) {
    std::size_t& least = crossover.least.at(static_cast<std::size_t>(operation));
    if (device) least = settings.device_from ? *settings.device_from : gpu::measure_crossover(*cpu, *device, operation);
    least_ = std::min(least_, least);
  }
  dispatcher_ = std::make_unique<gpu::Dispatcher>(std::move(cpu), std::move(device), crossover);
}

void Verifier::start(SignatureChecker& checker, std::function<void(bool)> then) {
  then_ = std::move(then);
  const auto task = std::make_shared<std::packaged_task<bool()>>([&] { return checker.all_valid(*dispatcher_); });
  verdict_ = task->get_future();
  // finish() may have been called before this arrives, and another batch started.
  const std::function<void()> report = guard_([this, batch = ++started_] {
    if (batch == started_) finish();
  });
  thread_.add([this, task, report] {
    const auto begin = std::chrono::steady_clock::now();
    (*task)();
    seconds_verifying += std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    boost::asio::post(io_.executor(), report);
  });
}

void Verifier::finish() {
  if (then_) std::exchange(then_, nullptr)(verdict_.get());
}

double Verifier::busy_seconds() {
  return seconds_verifying;
}

std::uint64_t Verifier::on_device() const {
  return dispatcher_->accelerated_items(gpu::Operation::kVerify) +
         dispatcher_->accelerated_items(gpu::Operation::kVerifyRegistered) +
         dispatcher_->accelerated_items(gpu::Operation::kVrf);
}

}  // namespace parley::tcp
