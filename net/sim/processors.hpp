// When processes are done with the cryptography of their steps. A handler has its results at once, as they are pure
// functions of bytes, and a state changes when its event happens; that it took time shows in when the effects leave.
// Each process is a server with a queue in order of arrival: it begins with a step when it is done with the one before.
// With ProcessingCosts messages take time too, and effects wait until the process's log is durable.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "net/sim/options.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/context.hpp"
#include "protocols/core/signed.hpp"

namespace parley::sim {

// Tells symbolic signatures apart.
inline std::size_t signature_name(const reflect::SignedView& value) {
  const Bytes covered = reflect::covered_bytes("", value);
  return std::hash<std::string_view>()({reinterpret_cast<const char*>(covered.data()), covered.size()});
}

class Processors {
 public:
  Processors(const CryptoCosts& costs, std::size_t processes, const ProcessingCosts& processing = {},
             std::uint32_t servers = 0)
      : costs_(costs),
        processing_(processing),
        servers_(servers),
        free_at_(processes, 0),
        synced_at_(processing_.sync > 0 ? servers : 0, 0) {}
  Processors(const Options& options, std::uint32_t servers, std::size_t processes)
      : Processors(options.crypto.value_or(CryptoCosts{}), processes, options.processing.value_or(ProcessingCosts{}),
                   servers) {}

  Processors(const Processors&) = delete;
  Processors& operator=(const Processors&) = delete;

  // Leaves signatures symbolic, and counts them for the step under way. Valid as long as this is.
  SigningKey key() const { return {&signer_, &Signer::sign}; }

  // Ticks until the effects of the step that `self` has just taken leave. `message`: what it was given, or null.
  template <class Message>
  std::uint64_t finish(ProcessId self, std::uint64_t now, const Message* message, std::uint64_t sends = 0,
                       bool persists = false) {
    std::uint64_t work = std::exchange(signer_.made, 0) * costs_.sign + sends * processing_.send;
    if (message != nullptr) work += processing_.receive + work_of(self, *message);
    Wide& free_at = free_at_[self.value];
    free_at = std::max(free_at, static_cast<Wide>(now) * CryptoCosts::kTick) + work;
    return static_cast<std::uint64_t>(durable_at(self, free_at, persists) / CryptoCosts::kTick) - now;
  }

  template <class Message, class Q>
  std::uint64_t finish(ProcessId self, std::uint64_t now, const Message* message, const Effects<Q>& effects) {
    std::uint64_t sends = 0;
    bool persists = false;
    for (const Effect<Q>& effect : effects) {
      sends += receivers_of<Q>(self, effect);
      persists = persists || std::holds_alternative<Persist<Q>>(effect);
    }
    return finish(self, now, message, sends, persists);
  }

 private:
  __extension__ using Wide = unsigned __int128;

  struct Signer {
    mutable std::uint64_t made = 0;  // keys are lent as constants

    static std::vector<std::uint8_t> sign(const void* key, std::span<const std::byte>) {
      ++static_cast<const Signer*>(key)->made;
      return {};
    }
  };

  template <class Q>
  std::uint64_t receivers_of(ProcessId self, const Effect<Q>& effect) const {
    if (const auto* some = std::get_if<Multicast<Q>>(&effect)) return some->to.size();
    if (std::holds_alternative<Broadcast<Q>>(effect)) return servers_ - (self.value < servers_ ? 1 : 0);
    return std::holds_alternative<Send<Q>>(effect) ? 1 : 0;
  }

  // Group commit: one sync at a time, which covers all records that were written before it began.
  Wide durable_at(ProcessId self, Wide written, bool persists) {
    if (self.value >= synced_at_.size()) return written;
    Wide& synced = synced_at_[self.value];
    if (persists && synced < written + processing_.sync) synced = std::max(synced, written) + processing_.sync;
    return std::max(synced, written);
  }

  template <class Message>
  std::uint64_t work_of(ProcessId self, const Message& message) {
    std::uint64_t work = 0;
    if (costs_.verify > 0)
      reflect::for_each_signed(reflect::const_ref(message), [&](const reflect::SignedView& value) {
        if (!processing_.verify_once || verified_.insert(signature_name(value) + self.value).second)
          work += costs_.verify;
      });
    if (costs_.byte == 0) return work;
    encoded_.clear();
    encode_to(message, encoded_);
    return work + encoded_.size() * costs_.byte;
  }

  CryptoCosts costs_;
  ProcessingCosts processing_;
  std::uint32_t servers_;
  Signer signer_;
  std::vector<Wide> free_at_;    // by process, in parts of a tick
  std::vector<Wide> synced_at_;  // by server: the end of its last planned sync
  std::unordered_set<std::size_t> verified_;
  Bytes encoded_;
};

}  // namespace parley::sim
