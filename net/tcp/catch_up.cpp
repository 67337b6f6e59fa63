#include "net/tcp/catch_up.hpp"

#include <algorithm>

#include "net/tcp/random_seed.hpp"
#include "protocols/core/codec.hpp"

namespace parley::tcp {

// In the canonical codec.
struct LogNotice {
  std::uint32_t version = 1;
  std::uint64_t question = 0;
  std::optional<std::uint64_t> end = {};  // of an answer
};

namespace {

std::optional<LogNotice> read_log_notice(ByteView bytes) {
  const Decoded<LogNotice> notice = decode<LogNotice>(bytes);
  if (!notice.value || notice.value->version != LogNotice().version) return std::nullopt;
  return notice.value;
}

std::optional<std::uint64_t> gauge_named(std::string_view name, const std::vector<Gauge>& gauges) {
  const auto found = std::ranges::find(gauges, name, &Gauge::name);
  if (found == gauges.end()) return std::nullopt;
  return found->value;
}

}  // namespace

Bytes answer_about_log(ByteView notice, const std::vector<Gauge>& gauges) {
  const std::optional<LogNotice> asked = read_log_notice(notice);
  const std::optional<std::uint64_t> end = gauge_named("log_end", gauges);
  if (!asked || asked->end || !end) return {};
  return encode(LogNotice{.question = asked->question, .end = end});
}

CatchUp::CatchUp(PeerIndex own, StakeQuorum quorum, std::filesystem::path mark, Send send)
    : own_(own),
      quorum_(std::move(quorum)),
      mark_(std::move(mark)),
      send_(std::move(send)),
      was_empty_(exists(mark_)),
      question_(random_seed()) {}

void CatchUp::take_answer(PeerIndex from, ByteView notice) {
  const std::optional<LogNotice> answer = read_log_notice(notice);
  if (!answer || !answer->end || answer->question != question_) return;
  std::uint64_t& end = ends_.try_emplace(from, *answer->end).first->second;
  end = std::min(end, *answer->end);
}

// Releases up to 0.6 do not answer. So that a rolling upgrade goes on, silence counts for a server that has its log.
bool CatchUp::has_reached_others(const TransportMetrics& links, std::uint64_t kept, TimePoint now) {
  constexpr std::chrono::seconds kAskAgain{1};
  std::uint64_t weight = quorum_.weights[own_];
  bool has_reached_all = true;
  for (PeerIndex peer = 0; peer < quorum_.weights.size(); ++peer) {
    if (peer == own_ || !links.peers[peer].up) continue;
    const bool is_reached = ends_.contains(peer) && ends_[peer] <= kept;
    if (is_reached || (!ends_.contains(peer) && !was_empty_)) weight += quorum_.weights[peer];
    has_reached_all &= is_reached;
    if (is_reached || now < next_question_[peer]) continue;
    next_question_[peer] = now + kAskAgain;
    send_(peer, encode(LogNotice{.question = question_}));
  }
  if (weight < quorum_.needed) {
    quorum_since_.reset();
    return false;
  }
  if (!quorum_since_) quorum_since_ = now;
  return has_reached_all || now >= *quorum_since_ + kPatience;
}

void CatchUp::advance(const NodeMetrics& metrics, TimePoint now) {
  if (const std::optional<std::uint64_t> end = gauge_named("log_end", metrics.gauges)) {
    const std::uint64_t kept = gauge_named("log_kept", metrics.gauges).value_or(*end);
    if (!awaited_entries_ && has_reached_others(metrics.transport, kept, now)) awaited_entries_ = metrics.log.entries;
    if (!awaited_entries_ || metrics.log.entries < *awaited_entries_ + metrics.log.waiting) return;
  }
  is_done_ = true;
  std::error_code ignored;  // a mark that stays only makes the next start stricter
  remove(mark_, ignored);
}

}  // namespace parley::tcp
