// When processes are done with the cryptography of their steps. A handler has its results at once, as they are pure
// functions of bytes, and a state changes when its event happens; that it took time shows in when the effects leave.
// Each process is a server with a queue in order of arrival: it begins with a step when it is done with the one before.
// With ProcessingCosts messages take time too, and effects wait until the process's log is durable.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "net/sim/options.hpp"
#include "net/sim/wire_size.hpp"
#include "net/world/event.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/context.hpp"
#include "protocols/core/signed.hpp"

namespace parley::sim {

// Tells symbolic signatures apart.
inline std::size_t signature_name(const reflect::SignedView& value) {
  const Bytes covered = reflect::covered_bytes("", value);
  return std::hash<std::string_view>()({reinterpret_cast<const char*>(covered.data()), covered.size()});
}

// In parts of a tick. As on a real node, what precedes a step's first record waits only for the records of earlier
// steps.
struct StepTimes {
  std::uint64_t worked = 0;  // timers start then
  std::uint64_t before_record = 0;
  std::uint64_t after_record = 0;
};

class Processors {
 public:
  Processors(const CryptoCosts& costs, std::size_t processes, const ProcessingCosts& processing = {},
             std::uint32_t servers = 0)
      : costs_(costs),
        processing_(processing),
        servers_(servers),
        cores_(processes),
        disks_(processing_.sync > 0 ? servers : 0) {}
  // `options` are in parts of a tick (time_scale.hpp).
  Processors(const Options& options, std::uint32_t servers, std::size_t processes)
      : Processors(options.crypto.value_or(CryptoCosts{}), processes, options.processing.value_or(ProcessingCosts{}),
                   servers) {
    aggregates_ = options.network.aggregate_signatures;
    crashes_ = options.crashes;
    pauses_ = options.pauses;
    std::ranges::sort(pauses_, {}, &Pause::from_tick);
  }

  Processors(const Processors&) = delete;
  Processors& operator=(const Processors&) = delete;

  // Leaves signatures symbolic, and counts them for the step under way. Valid as long as this is.
  SigningKey key() const { return {&signer_, &Signer::sign}; }

  // Of the step that `self` has just taken, for an event at `time`. `message`: what it was given, or null.
  template <class Message, class Q>
  StepTimes take_step(ProcessId self, std::uint64_t time, const Message* message, std::optional<world::MessageKey> key,
                      const Effects<Q>& effects) {
    std::uint64_t sends = 0;
    bool persists = false;
    for (const Effect<Q>& effect : effects) {
      sends += receivers_of<Q>(self, effect);
      persists = persists || std::holds_alternative<Persist<Q>>(effect);
    }
    return serve(self, time, work_of(self, message, key) + sends * processing_.send, persists);
  }

  // The same in whole ticks from `now` until the step's last effects leave.
  template <class Message>
  std::uint64_t finish(ProcessId self, std::uint64_t now, const Message* message, std::uint64_t sends = 0,
                       bool persists = false) {
    const std::uint64_t work = work_of(self, message, {}) + sends * processing_.send;
    return serve(self, now * CryptoCosts::kTick, work, persists).after_record / CryptoCosts::kTick - now;
  }
  template <class Message, class Q>
  std::uint64_t finish(ProcessId self, std::uint64_t now, const Message* message, const Effects<Q>& effects) {
    return take_step(self, now * CryptoCosts::kTick, message, {}, effects).after_record / CryptoCosts::kTick - now;
  }

  // Whether a message or a timer that is due now is still in the queue at a planned crash.
  bool crashes_first(ProcessId self, std::uint64_t now) const {
    return std::ranges::any_of(crashes_, [&](const Crash& crash) {
      return crash.process == self && now < crash.at_tick && crash.at_tick <= cores_[self.value].free_at;
    });
  }

  // At a crash. Whether any was left.
  bool abandon_work(ProcessId self, std::uint64_t now) {
    Core& core = cores_[self.value];
    std::uint64_t end = std::exchange(core.free_at, now);
    if (self.value < disks_.size()) end = std::max(end, std::exchange(disks_[self.value].end, now));
    return end > now;
  }

  // So far, with what is still queued.
  std::uint64_t time_working(ProcessId self) const { return cores_[self.value].busy; }
  std::uint64_t time_syncing(ProcessId self) const { return self.value < disks_.size() ? disks_[self.value].busy : 0; }

 private:
  struct Core {
    std::uint64_t free_at = 0;
    std::uint64_t busy = 0;
  };
  struct Disk {
    std::uint64_t begin = 0;  // of its last planned sync
    std::uint64_t end = 0;
    std::uint64_t busy = 0;
  };
  struct Signatures {
    std::optional<world::MessageKey> key;
    std::vector<std::size_t> names;
  };

  struct Signer {
    mutable std::uint64_t made = 0;  // keys are lent as constants

    static std::vector<std::uint8_t> sign(const void* key, std::span<const std::byte>) {
      ++static_cast<const Signer*>(key)->made;
      return {};
    }
  };

  template <class Q>
  std::uint64_t receivers_of(ProcessId self, const Effect<Q>& effect) const {
    if (const auto* some = std::get_if<Multicast<Q>>(&effect))
      return some->to.size() - (some->to.contains(self) ? 1U : 0U);
    if (std::holds_alternative<Broadcast<Q>>(effect)) return servers_ - (self.value < servers_ ? 1 : 0);
    const auto* one = std::get_if<Send<Q>>(&effect);
    return one != nullptr && one->to != self ? 1 : 0;
  }

  // A paused process does no work, and sends nothing.
  std::uint64_t end_of_work(ProcessId self, std::uint64_t time, std::uint64_t work) const {
    for (const Pause& pause : pauses_) {
      if (pause.process != self || pause.until_tick <= time || time + work < pause.from_tick) continue;
      work -= pause.from_tick - std::min(time, pause.from_tick);
      time = pause.until_tick;
    }
    return time + work;
  }

  // Group commit, as in net/tcp/group_commit.hpp: one sync at a time. It covers the records of all events that arrived
  // before it began, since a node handles those in one turn of its loop.
  StepTimes serve(ProcessId self, std::uint64_t arrival, std::uint64_t work, bool persists) {
    constexpr std::uint64_t kLatest = std::uint64_t{1} << 62;  // beyond any run, and far from an overflow
    Core& core = cores_[self.value];
    core.busy += work;
    core.free_at = std::min(kLatest, end_of_work(self, std::max(core.free_at, arrival), work));
    const std::uint64_t worked = core.free_at;
    if (self.value >= disks_.size()) return {worked, worked, worked};
    Disk& disk = disks_[self.value];
    const std::uint64_t earlier = std::max(disk.end, worked);
    if (!persists) return {worked, earlier, earlier};
    if (arrival > disk.begin || worked >= disk.end) {
      disk.begin = earlier;
      disk.busy += processing_.sync;
    }
    disk.end = end_of_work(self, std::max(disk.begin, worked) + processing_.sync, 0);
    return {worked, earlier, disk.end};
  }

  template <class Message>
  std::uint64_t work_of(ProcessId self, const Message* message, std::optional<world::MessageKey> key) {
    const std::uint64_t signing = std::exchange(signer_.made, 0) * costs_.sign;
    if (message == nullptr) return signing;
    std::uint64_t work = signing + (key && key->from == self ? 0 : processing_.receive);
    if (costs_.verify > 0)
      for (const std::size_t name : signatures_in(reflect::const_ref(*message), signatures_[message], key))
        if (!processing_.verify_once || verified_[name].insert(self)) work += costs_.verify;
    if (costs_.byte == 0) return work;
    encoded_.clear();
    encode_to(*message, encoded_);
    return work + encoded_.size() * costs_.byte;
  }

  // They are named once for all receivers of a message.
  const std::vector<std::size_t>& signatures_in(reflect::ConstRef message, Signatures& known,
                                                std::optional<world::MessageKey> key) const {
    if (key && known.key == key) return known.names;
    known.key = key;
    known.names.clear();
    for_each_wire_signature(message, aggregates_, [&](const reflect::SignedView& value, std::size_t) {
      known.names.push_back(processing_.verify_once ? signature_name(value) : 0);
    });
    return known.names;
  }

  CryptoCosts costs_;
  ProcessingCosts processing_;
  std::uint32_t servers_;
  Signer signer_;
  bool aggregates_ = false;
  std::vector<Crash> crashes_;
  std::vector<Pause> pauses_;                               // in order of beginning
  std::vector<Core> cores_;                                 // by process
  std::vector<Disk> disks_;                                 // by server
  std::unordered_map<const void*, Signatures> signatures_;  // by the place of their message
  std::unordered_map<std::size_t, ProcessSet> verified_;    // by name
  Bytes encoded_;
};

}  // namespace parley::sim
