#include "checker/campaign/search/hosted_calls.hpp"

#include "protocols/core/scratch.hpp"

namespace parley::faults {
namespace {

struct CallsOfStep : std::vector<HostedCall> {};

}  // namespace

void note_hosted_call(HostedCall call) {
  constexpr std::size_t kMostPerStep = 256;  // a handler, its outputs, and an invariant for each other process
  if (auto& calls = thread_scratch<CallsOfStep>(); calls.size() < kMostPerStep) calls.push_back(call);
}

void forget_hosted_calls() {
  thread_scratch<CallsOfStep>().clear();
}

void take_hosted_calls(std::vector<HostedCall>& into) {
  auto& calls = thread_scratch<CallsOfStep>();
  into.insert(into.end(), calls.begin(), calls.end());
  calls.clear();
}

void CallMemory::count(const std::vector<HostedCall>& calls, Coverage& coverage) {
  constexpr std::size_t kMostKeys =
      50'000;  // about as many outcomes fill a thread's memory (modules/hosted/worker.hpp)
  coverage.hosted_calls += calls.size();
  for (const HostedCall& call : calls) {
    if (keys_.size() == kMostKeys) keys_.clear();
    if (!keys_.insert(call.key).second) continue;
    ++coverage.new_calls;
    coverage.new_call_parts += call.parts;
  }
}

}  // namespace parley::faults
