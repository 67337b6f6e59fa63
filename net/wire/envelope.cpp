#include "net/wire/envelope.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <optional>
#include <utility>

namespace parley::wire {
namespace {

// A field's key is its number times eight, plus one of these.
enum WireType : std::uint8_t { kVarint = 0, kFixed64 = 1, kDelimited = 2, kFixed32 = 5 };
enum FieldKey : std::uint8_t {
  kVersionKey = 1 << 3 | kVarint,
  kProtocolKey = 2 << 3 | kFixed32,
  kStepKey = 3 << 3 | kVarint,
  kKindKey = 4 << 3 | kVarint,
  kPayloadKey = 5 << 3 | kDelimited,
};

void append_varint(Bytes& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.push_back(static_cast<std::byte>(value | 0x80));
  out.push_back(static_cast<std::byte>(value));
}

// Protobuf leaves out a field that is zero.
void append_field(Bytes& out, FieldKey key, std::uint64_t value) {
  if (value == 0) return;
  out.push_back(std::byte{key});
  key == kProtocolKey ? append_le(out, static_cast<std::uint32_t>(value)) : append_varint(out, value);
}

std::optional<std::uint64_t> take_varint(ByteView& rest) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && !rest.empty(); shift += 7) {
    const auto group = static_cast<std::uint64_t>(std::exchange(rest, rest.subspan(1)).front());
    value |= (group & 0x7f) << shift;
    if (group < 0x80) return value;
  }
  return std::nullopt;
}

struct WireField {
  std::uint64_t key = 0;
  std::uint64_t number = 0;  // of a varint
  ByteView bytes = {};       // of any other
};

std::optional<WireField> take_field(ByteView& rest) {
  const std::optional<std::uint64_t> key = take_varint(rest);
  if (!key || *key >> 3 == 0) return std::nullopt;
  const std::uint64_t type = *key & 7;
  std::optional<std::uint64_t> number;
  if (type == kVarint || type == kDelimited) number = take_varint(rest);
  if (type == kFixed32 || type == kFixed64) number = type == kFixed32 ? 4 : 8;
  if (!number || (type != kVarint && *number > rest.size())) return std::nullopt;
  if (type == kVarint) return WireField{*key, *number};
  return WireField{*key, 0, std::exchange(rest, rest.subspan(*number)).first(*number)};
}

}  // namespace

std::string_view to_string(Reject reason) {
  switch (reason) {
    case Reject::kNone:
      return "none";
    case Reject::kOversized:
      return "oversized";
    case Reject::kMalformed:
      return "malformed";
    case Reject::kVersion:
      return "version";
    case Reject::kProtocol:
      return "protocol";
    case Reject::kKind:
      return "kind";
  }
  return "unknown";
}

std::uint64_t EnvelopeCounters::rejected_total() const {
  return std::accumulate(rejected.begin(), rejected.end(), std::uint64_t{0});
}

EnvelopeCodec::EnvelopeCodec(std::uint32_t protocol, EnvelopeLimits limits)
    : protocol_(protocol), limits_(limits) {
  // Protobuf counts in int; a limit beyond that could not be honoured.
  constexpr std::size_t kMost = std::numeric_limits<int>::max() / 2;
  limits_.max_payload = std::min(limits_.max_payload, kMost);
}

bool EnvelopeCodec::encode_envelope(std::uint64_t step, Kind kind, ByteView payload, Bytes& out) {
  if (payload.size() > limits_.max_payload) return false;
  append_field(out, kVersionKey, kEnvelopeVersion);
  append_field(out, kProtocolKey, protocol_);
  append_field(out, kStepKey, step);
  append_field(out, kKindKey, std::to_underlying(kind));
  append_field(out, kPayloadKey, payload.size());
  append(out, payload);
  ++counters_.encoded;
  return true;
}

// Of a field that is repeated, the last counts.
Reject EnvelopeCodec::parse(ByteView frame, Envelope& out) const {
  if (frame.size() > limits_.max_payload + kEnvelopeOverhead) return Reject::kOversized;
  std::uint32_t version = 0;
  Envelope found{0, 0, Kind{}, {}};
  while (!frame.empty()) {
    const std::optional<WireField> field = take_field(frame);
    if (!field) return Reject::kMalformed;
    if (field->key == kVersionKey) version = static_cast<std::uint32_t>(field->number);
    if (field->key == kProtocolKey) found.protocol = load_le<std::uint32_t>(field->bytes.data());
    if (field->key == kStepKey) found.step = field->number;
    if (field->key == kKindKey) found.kind = static_cast<Kind>(static_cast<std::uint32_t>(field->number));
    if (field->key == kPayloadKey) found.payload = field->bytes;
  }
  if (version != kEnvelopeVersion) return Reject::kVersion;
  if (found.protocol != protocol_) return Reject::kProtocol;
  if (found.kind == Kind{} || std::to_underlying(found.kind) > kKindCount) return Reject::kKind;
  if (found.payload.size() > limits_.max_payload) return Reject::kOversized;
  out = found;
  return Reject::kNone;
}

Reject EnvelopeCodec::decode_envelope(ByteView frame, Envelope& out) {
  const Reject reason = parse(frame, out);
  ++(reason == Reject::kNone ? counters_.decoded : counters_.rejected[static_cast<std::size_t>(reason)]);
  return reason;
}

}  // namespace parley::wire
