// This folder uses a replicated store through client processes (store_cluster.hpp). load.hpp measures it and judges its
// answers, and member_requests.hpp changes its members. This header has the options of those verbs.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace parley::deploy {

// Of `gateway` and `load`.
struct StoreCommand {
  std::optional<std::uint32_t> first;     // process of the cluster's clients; none: its first client
  std::optional<std::uint32_t> sessions;  // so many of them; none: all that follow
  bool traces = false;                    // keep traces, and judge them in the end
  double rate = 0;                        // of an open loop; 0: closed loop
  double warm_up = 1;                     // seconds
  std::string mix = "50:40:10";           // gets, puts, compare-and-sets
  std::uint32_t keys = 1000;
  double skew = 0;
  std::uint32_t value_bytes = 100;
  std::filesystem::path history;  // where to write it; empty: nowhere
  std::filesystem::path judge;    // a history to judge instead of a run; empty: none
  std::vector<std::string> allowed_hosts;
  std::filesystem::path token_file;
};

struct GatewayCommand {
  std::string http;   // an address; empty: none
  std::string lines;  // the same
};

}  // namespace parley::deploy
