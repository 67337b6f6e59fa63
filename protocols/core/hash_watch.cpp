#include "protocols/core/hash_watch.hpp"

#include <utility>

#include "protocols/core/scratch.hpp"

namespace parley::crypto {
namespace {

struct HashWatch {
  bool is_on = false;
  std::vector<HashValue> values;
};

}  // namespace

void start_watching() {
  thread_scratch<HashWatch>() = {true, {}};
}

std::vector<HashValue> stop_watching() {
  return std::exchange(thread_scratch<HashWatch>(), {}).values;
}

bool is_watched() {
  constexpr std::size_t kMostValues = 4096;
  const HashWatch& watch = thread_scratch<HashWatch>();
  return watch.is_on && watch.values.size() < kMostValues;
}

void report_hash(const HashValue& value) {
  if (is_watched()) thread_scratch<HashWatch>().values.push_back(value);
}

}  // namespace parley::crypto
