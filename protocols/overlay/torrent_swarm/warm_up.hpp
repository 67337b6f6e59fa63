// Which chunks a peer may send during the warm-up. The handlers and the study `torrent` both use these rules.
#pragma once

#include <cstdint>

namespace parley::torrent_swarm {

// A peer's own chunks stay back until its lag is over and it holds `cover` foreign chunks to hide them among.
constexpr bool may_send_own(bool is_lag_over, std::uint32_t foreign_held, std::uint32_t cover) {
  return is_lag_over && foreign_held >= cover;
}

enum class Origin : std::uint8_t { kNothing, kForeign, kOwn };

// Foreign chunks go first, so that the sender of a chunk is rarely its owner.
constexpr Origin origin_to_send(bool has_useful_foreign, bool may_own) {
  if (has_useful_foreign) return Origin::kForeign;
  return may_own ? Origin::kOwn : Origin::kNothing;
}

}  // namespace parley::torrent_swarm
