// The problem of a failure detector (T. D. Chandra, S. Toueg, "Unreliable failure detectors for reliable distributed
// systems", JACM 43, 1996): to tell who has crashed by who is silent. Processes come to trust those they hear, suspect
// who falls silent, and release who says that it leaves. A watch ends when nobody is trusted any more.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/core/ids.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

struct Trusted {
  ProcessId who;
};
struct Suspected {
  ProcessId who;
};
struct Released {
  ProcessId who;
};
struct WatchEnded {};
using FailureDetectorOutput = std::variant<Trusted, Suspected, Released, WatchEnded>;

// In the end all that are correct have left, and all others are to be suspected or to have left as well.
struct FailureDetector {
  static constexpr std::size_t kConsistency = 0;
  static constexpr std::size_t kTrust = 1;
  static constexpr std::size_t kCompleteness = 2;
  static constexpr std::size_t kAccuracy = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"consistency", PropertyKind::kAlways,
                   "a process never judges itself, and suspects or releases only processes that it has trusted",
                   "a process that trusts another"},
      PropertyInfo{"trust", PropertyKind::kSometimes, "some process trusts another"},
      PropertyInfo{"completeness", PropertyKind::kEventually,
                   "in the end, every correct process suspects or releases each one that it trusted",
                   "a process that trusts another"},
      PropertyInfo{"accuracy", PropertyKind::kEventuallyAlways,
                   "eventually no correct process suspects another correct one", "a process that trusts another"},
  };

  enum class Opinion : std::uint8_t { kTrusts, kSuspects };

  ProcessSet correct;
  PerProcess<std::map<ProcessId, Opinion>> opinions;  // of each process, on those it has not released
  ProcessSet ended;
  std::uint64_t wrong = 0;     // pairs of correct processes of which one suspects the other
  std::uint64_t mistakes = 0;  // how often that began
  bool has_trusted = false;
  PropertySet violations;

  static FailureDetector of(std::uint32_t n, const ProcessSet& correct) {
    FailureDetector monitor;
    monitor.correct = correct;
    monitor.opinions = PerProcess<std::map<ProcessId, Opinion>>(n);
    return monitor;
  }

  void observe(ProcessId who, const FailureDetectorOutput& output) {
    std::visit([&](const auto& event) { on(who, event); }, output);
  }

  static PropertySet tested_by(ProcessId, const FailureDetectorOutput& output) {
    return std::holds_alternative<Trusted>(output) ? PropertySet::all() : PropertySet{};
  }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return has_trusted ? PropertySet::of(kTrust) : PropertySet{}; }
  PropertySet unfulfilled() const {
    PropertySet open;
    if (ended.size() < correct.size()) open.insert(kCompleteness);
    if (wrong > 0) open.insert(kAccuracy);
    return open;
  }

  std::array<std::pair<std::string_view, double>, 1> measures() const {
    return {{{"mistakes", static_cast<double>(mistakes)}}};
  }

 private:
  // Takes back what `who` has thought of `whom`; returns whether it was `opinion`.
  bool take_back(ProcessId who, ProcessId whom, Opinion opinion) {
    const auto held = opinions[who].find(whom);
    if (held == opinions[who].end()) return false;
    const Opinion before = held->second;
    if (before == Opinion::kSuspects && correct.contains(whom)) --wrong;
    opinions[who].erase(held);
    return before == opinion;
  }

  void on(ProcessId who, const Trusted& event) {
    if (event.who == who || take_back(who, event.who, Opinion::kTrusts)) violations.insert(kConsistency);
    opinions[who].emplace(event.who, Opinion::kTrusts);
    has_trusted = true;
  }
  void on(ProcessId who, const Suspected& event) {
    if (!take_back(who, event.who, Opinion::kTrusts)) violations.insert(kConsistency);
    opinions[who].emplace(event.who, Opinion::kSuspects);
    if (!correct.contains(event.who)) return;
    ++wrong;
    ++mistakes;
  }
  void on(ProcessId who, const Released& event) {
    if (!opinions[who].contains(event.who)) violations.insert(kConsistency);
    take_back(who, event.who, Opinion::kTrusts);
  }
  void on(ProcessId who, const WatchEnded&) { ended.insert(who); }
};

}  // namespace parley::problems
