// Any text is refused or yields a square matrix of finite, non-negative latencies.
#include <cmath>

#include "net/sim/latency_file.hpp"
#include "support/error.hpp"
#include "support/text_file.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {
using namespace parley;
}  // namespace

std::vector<fuzz::Input> fuzz::fuzz_seeds() {
  return {input_of("title\n;b;\"a\"\na;1,5 ms;-\nb;0;2\n"), input_of(",0,1\n0,0,2.5\n1,3,0\n"),
          input_of("0\n1 0\n2 3 0\n"),
          input_of({"\xff\xfe"
                    "1\0\n\0",
                    6})};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sim::LatencyFile file;
  try {
    file = sim::parse_latency_matrix(support::normalize_text(std::string(fuzz::text_of(data, size))), "m");
  } catch (const InputError&) {
    return 0;
  }
  check(!file.latency.empty(), "there is a region");
  check(file.regions.empty() || file.regions.size() == file.latency.size(), "each region has one label");
  for (const std::vector<double>& row : file.latency) {
    check(row.size() == file.latency.size(), "the matrix is square");
    for (const double latency : row) check(std::isfinite(latency) && latency >= 0, "latencies are usable");
  }
  return 0;
}
