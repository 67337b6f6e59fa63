// Whenever the process restarts, its folder is gone. Unlike with wiped_disk it is not Byzantine: its outputs count.
//
// A protocol that tolerates this says so, and campaigns then try it by default:
//
//   static bool lose_folder(const Config& config, ProcessId self, Durable& durable);
//
// It replaces `durable` by what `self` finds in an empty folder, and returns whether the properties must survive that.
#pragma once

#include <string_view>

#include "protocols/core/facts.hpp"

namespace parley::faults {

struct LostFolder {
  static constexpr std::string_view kName = "lost_folder";
};

// P::lose_folder, for any protocol.
template <class P>
bool empty_folder(const typename P::Config& config, ProcessId self, DurableType<P>& durable) {
  if constexpr (requires { P::lose_folder(config, self, durable); }) return P::lose_folder(config, self, durable);
  reset_value(durable);
  return false;
}

template <class P>
ProcessSet may_lose_folder(const typename P::Config& config) {
  ProcessSet tolerated;
  auto durable = default_value<DurableType<P>>(config);
  for (ProcessId id{0}; id.value < process_count(config); ++id.value)
    if (empty_folder<P>(config, id, durable)) tolerated.insert(id);
  return tolerated;
}

}  // namespace parley::faults
