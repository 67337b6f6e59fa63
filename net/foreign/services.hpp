// The services that nodes may call, after Maelstrom's doc/services.md: lin-kv, seq-kv, lww-kv and lin-tso.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "net/foreign/message.hpp"

namespace parley::foreign {

struct Version {
  std::uint64_t time = 0;
  std::string value;
};

// Keys and values are canonical JSON.
struct Services {
  std::map<std::string, std::string> lin;
  std::uint64_t next_timestamp = 0;
  std::map<std::string, std::vector<Version>> seq;  // oldest first
  std::map<std::string, std::uint64_t> seq_seen;    // by caller: the latest time that it has observed
  std::uint64_t seq_time = 0;
  std::map<std::string, std::array<Version, 2>> lww;  // one version per replica
  std::uint64_t lww_time = 0;
};

// The reply. With all choices 0, every store behaves like lin-kv. REQUIRES: `request.dest` is a service.
Message serve(Services& services, const Message& request, Choices& choices);

}  // namespace parley::foreign
