// Two releases in one cluster: the later one has a field more in its envelope.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <string>

#include "net/wire/envelope.hpp"
#include "next_envelope.pb.h"

namespace parley::wire {
namespace {

constexpr std::uint32_t kRaft = protocol_id("raft");

RC_GTEST_PROP(EnvelopeEvolution, TheOlderReleasePassesOverTheNewField,
              (std::uint64_t step, const std::string& payload, std::uint32_t priority)) {
  next::Envelope sent;
  sent.set_version(kEnvelopeVersion);
  sent.set_protocol(kRaft);
  sent.set_step(step);
  sent.set_kind(static_cast<std::uint32_t>(Kind::kMessage));
  sent.set_payload(payload);
  sent.set_priority(priority);
  EnvelopeCodec older(kRaft, {});
  Envelope got;
  const std::string frame = sent.SerializeAsString();
  RC_ASSERT(older.decode_envelope(as_bytes(frame), got) == Reject::kNone);
  RC_ASSERT(got.step == step);
  RC_ASSERT(got.payload.size() == payload.size());
  RC_ASSERT(std::equal(got.payload.begin(), got.payload.end(), as_bytes(payload).begin()));
}

RC_GTEST_PROP(EnvelopeEvolution, TheLaterReleaseReadsTheOlderOne, (std::uint64_t step, const std::string& payload)) {
  EnvelopeCodec older(kRaft, {});
  Bytes frame;
  RC_ASSERT(older.encode_envelope(step, Kind::kMessage, as_bytes(payload), frame));
  next::Envelope got;
  RC_ASSERT(got.ParseFromArray(frame.data(), static_cast<int>(frame.size())));
  RC_ASSERT(got.version() == kEnvelopeVersion);
  RC_ASSERT(got.protocol() == kRaft);
  RC_ASSERT(got.step() == step);
  RC_ASSERT(got.payload() == payload);
  RC_ASSERT(got.priority() == 0U);
  RC_ASSERT(std::ranges::equal(as_bytes(got.SerializeAsString()), frame));
}

}  // namespace
}  // namespace parley::wire
