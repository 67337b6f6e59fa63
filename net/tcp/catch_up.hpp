// Whether a server has caught up since its start, for a protocol with the gauge `log_end`: how far its log is decided.
// The gauge `log_kept` says how much of that would survive a restart, if not all of it does.
//
// The server asks the others for their ends, and has caught up once it keeps as much. An answer repeats the question's
// random number, so it is younger than the start, unlike the messages that peers had queued for the earlier process.
// Readiness alone depends on this, so a false answer cannot make a server vote differently.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>

#include "net/tcp/node_metrics.hpp"
#include "net/tcp/stake_quorum.hpp"

namespace parley::tcp {

// Empty unless `notice` is a question and the protocol has a log.
Bytes answer_about_log(ByteView notice, const std::vector<Gauge>& gauges);

class CatchUp {
 public:
  // For all connected servers. A quorum will do after that, so that a Byzantine one cannot keep this one unready.
  static constexpr std::chrono::seconds kPatience{5};

  using Send = std::function<void(PeerIndex, ByteView)>;

  // `quorum` has a weight for each server. The file `mark` exists from a start with an empty log until the server has
  // caught up, through any restarts.
  CatchUp(PeerIndex own, StakeQuorum quorum, std::filesystem::path mark, Send send);

  // Untrusted. Anything but an answer to its own question is ignored.
  void take_answer(PeerIndex from, ByteView notice);
  // To be called often, from the protocol's first step until is_done().
  void advance(const NodeMetrics& metrics, TimePoint now);
  bool is_done() const { return is_done_; }

 private:
  bool has_reached_others(const TransportMetrics& links, std::uint64_t kept, TimePoint now);

  PeerIndex own_;
  StakeQuorum quorum_;
  std::filesystem::path mark_;
  Send send_;
  bool was_empty_;
  std::uint64_t question_;
  std::map<PeerIndex, TimePoint> next_question_;
  std::map<PeerIndex, std::uint64_t> ends_;  // the least that each has answered
  std::optional<TimePoint> quorum_since_;
  std::optional<std::uint64_t> awaited_entries_;  // of the write-ahead log, when it had reached the others
  bool is_done_ = false;
};

}  // namespace parley::tcp
