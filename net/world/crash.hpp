// Where a crash can interrupt a step (docs/fault-model.md). Every engine chooses among these cuts, and the Stepper
// carries them out.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocols/core/effects.hpp"
#include "support/function_ref.hpp"

namespace parley::world {

// A send, write or output of a step. Timers are lost in a crash, so a cut ignores them.
struct CrashPoint {
  std::size_t effect = 0;  // its index among all effects
  bool is_write = false;
  ProcessSet receivers = {};  // of a broadcast or multicast
};

// The effects before the crash point happen. It and the later ones do not, but a broadcast gets to `reached`.
struct Cut {
  Cut() = default;
  // Counts only the writes that follow another crash point.
  Cut(std::uint32_t write) : point(write), counts_writes(true) {}  // NOLINT(google-explicit-constructor)
  Cut(std::uint32_t number, ProcessSet receivers) : point(number), reached(std::move(receivers)) {}
  operator std::uint32_t() const { return point; }  // NOLINT(google-explicit-constructor)

  std::uint32_t point = 0;  // counted from 1; 0: the step is whole
  bool counts_writes = false;
  // Of a real node: its outputs still waited for the disk when it crashed, which may be some steps later.
  bool loses_outputs = false;
  ProcessSet reached;
};

// Null if the step has no such point.
const CrashPoint* find_point(std::span<const CrashPoint> points, const Cut& cut);

// A cut before such a write is named by it. It then stays in place when a fix moves the sends.
Cut named(std::span<const CrashPoint> points, Cut cut);

// Every cut that differs from a crash before or after the step. Nobody can crash before starting, so the first step
// also has the cut that lets nothing happen.
void for_each_cut(std::span<const CrashPoint> points, bool is_first_step, FunctionRef<void(const Cut&)> visit);

// Completes "the process crashes ...".
std::string describe_cut(const Cut& cut);

template <class P>
std::vector<CrashPoint> crash_points(const Effects<P>& effects, ProcessId self, std::uint32_t servers) {
  std::vector<CrashPoint> points;
  for (std::size_t at = 0; at < effects.size(); ++at) {
    const Effect<P>& effect = effects[at];
    if (std::holds_alternative<SetTimer<P>>(effect) || std::holds_alternative<CancelTimer<P>>(effect)) continue;
    points.push_back({at, std::holds_alternative<Persist<P>>(effect)});
    if (const auto* some = std::get_if<Multicast<P>>(&effect)) points.back().receivers = some->to;
    if (!std::holds_alternative<Broadcast<P>>(effect)) continue;
    points.back().receivers = ProcessSet::first(servers);
    points.back().receivers.erase(self);
  }
  return points;
}

template <class P>
void interrupt(Effects<P>& effects, const CrashPoint& point, const ProcessSet& reached) {
  ProcessSet to;
  point.receivers.for_each([&](ProcessId id) { reached.contains(id) && to.insert(id); });
  while (effects.size() > point.effect + (to.empty() ? 0 : 1)) effects.pop_back();
  if (to.empty()) return;
  if (auto* all = std::get_if<Broadcast<P>>(&effects.back())) {
    Multicast<P> some{{}, std::move(all->message)};
    effects.back().template emplace<Multicast<P>>(std::move(some));
  }
  std::get<Multicast<P>>(effects.back()).to = std::move(to);
}

}  // namespace parley::world
