// What the processes of a hosted protocol (docs/hosted.md) use, for budgets to count beside Parley's own use.
#pragma once

#include <atomic>
#include <cstdint>

namespace parley {
struct ProtocolTable;
}

namespace parley::faults {

// Null if no protocol is hosted. Each of its steps may be a request to another process.
inline const ProtocolTable* table_of_hosted_protocol = nullptr;

inline std::atomic<std::uint64_t> hosted_resident_bytes = 0;

}  // namespace parley::faults
