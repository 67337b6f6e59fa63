#include "net/world/crash.hpp"

#include <algorithm>

namespace parley::world {

const CrashPoint* find_point(std::span<const CrashPoint> points, const Cut& cut) {
  std::uint32_t number = 0;
  for (const CrashPoint& point : points)
    if ((!cut.counts_writes || (point.is_write && &point != points.data())) && ++number == cut.point) return &point;
  return nullptr;
}

Cut named(std::span<const CrashPoint> points, Cut cut) {
  if (cut.point == 1 || !points[cut.point - 1].is_write) return cut;
  return static_cast<std::uint32_t>(std::ranges::count(points.subspan(1, cut.point - 1), true, &CrashPoint::is_write));
}

void for_each_cut(std::span<const CrashPoint> points, bool is_first_step, FunctionRef<void(const Cut&)> visit) {
  for (Cut cut(1, {}); cut.point <= points.size(); cut = {cut.point + 1, {}}) {
    const ProcessSet& receivers = points[cut.point - 1].receivers;
    do {
      if (is_first_step || cut.point > 1 || !cut.reached.empty()) visit(named(points, cut));
      bool carries = true;  // the subsets count in binary
      receivers.for_each([&](ProcessId id) {
        carries = carries && !cut.reached.insert(id);
        if (carries) cut.reached.erase(id);
      });
    } while (cut.reached.size() < receivers.size());
  }
}

std::string describe_cut(const Cut& cut) {
  if (cut.counts_writes) return "before one of its writes";
  const std::string effect = "effect " + std::to_string(cut.point);
  std::string list;
  cut.reached.for_each([&](ProcessId id) { list += (list.empty() ? "p" : ", p") + std::to_string(id.value); });
  return list.empty() ? "before its " + effect : "in its " + effect + ", a send that reaches only " + list;
}

}  // namespace parley::world
