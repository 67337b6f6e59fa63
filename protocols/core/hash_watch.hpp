// Lets the adversary see which digests a handler computes in a dry run, so that it can make a message fit them.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

namespace parley::crypto {

// In the byte order of the hash function's standard.
using HashValue = std::array<std::uint8_t, 32>;

// What this thread's hash functions have returned since start_watching(), in order. A handler that fails may leave the
// watch on, so it holds only a bounded number.
void start_watching();
std::vector<HashValue> stop_watching();

bool is_watched();
void report_hash(const HashValue& value);

}  // namespace parley::crypto
