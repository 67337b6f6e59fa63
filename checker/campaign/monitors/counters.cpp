#include "checker/campaign/monitors/counters.hpp"

#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

constexpr std::uint64_t kFarthestLeap = std::uint64_t{1} << 56;

template <class Void, class Visit>
void for_each_integer(reflect::BasicRef<Void> value, std::uint64_t place, std::uint64_t field, const Visit& visit) {
  if (value.type->kind == reflect::Kind::kInteger) return visit(place, field, value);
  if (is_atom(*value.type) || value.type->kind == reflect::Kind::kSigned) return;
  const bool is_table = value.type->elements != nullptr || value.type->kind == reflect::Kind::kOrdered;
  std::uint64_t index = value.type->kind == reflect::Kind::kVariant ? value.type->count(value.data) : 0;
  reflect::for_each_part(value, [&](reflect::BasicRef<Void> part) {
    for_each_integer(part, blend(place, index), blend(field, is_table ? 0 : index), visit);
    ++index;
  });
}

// Leaps grow in stages, so that a handler whose work grows with the gap uses up the time before it uses up the memory.
PropertySet fulfilled_beyond(std::uint64_t passed, std::uint64_t farthest,
                             FunctionRef<std::optional<PropertySet>(std::uint64_t)> leap_by) {
  constexpr std::uint64_t kStage = 64;
  constexpr std::uint64_t kControls = 16;  // so that one has the leap's remainder modulo any small number
  PropertySet fulfilled;
  for (std::uint64_t distance = passed; distance < farthest && fulfilled.empty();) {
    distance = std::min(farthest, distance * kStage);
    const std::optional<PropertySet> result = leap_by(distance);
    if (!result) return {};
    fulfilled = *result;
  }
  for (std::uint64_t less = 0; less < std::min(kControls, passed) && !fulfilled.empty(); ++less)
    fulfilled.bits &= ~leap_by(passed - less).value_or(PropertySet{}).bits;
  return fulfilled;
}

}  // namespace

void Counters::read(const Execution& run) {
  constexpr std::size_t kSlack = 256;  // bytes
  const Snapshot& world = run.world;
  first_sizes_.resize(world.locals.size());
  std::uint64_t clock_readings = 0;
  for (ProcessId id; id.value < world.locals.size(); ++id.value) {
    if (run.is_faulty(id) || !run.is_up(id)) continue;
    clock_readings += world.activity[id.value].clock_readings;
    if (growing_.contains(id)) continue;
    const reflect::ConstRef state = world.locals[id.value].state.honest.ref();
    const std::size_t size = reflect::bytes_of(state).size();
    if (readings_ == 0) first_sizes_[id.value] = size;
    if (size > 2 * first_sizes_[id.value] + kSlack) growing_.insert(id);
    for_each_integer(state, 0, 0, [&](std::uint64_t place, std::uint64_t field, reflect::ConstRef integer) {
      const std::uint64_t value = reflect::load(integer);
      const Address address{id.value, place};
      if (readings_ == 0) counters_[address] = {field, value, value, reflect::max_of(*integer.type)};
      const auto known = counters_.find(address);
      if (known == counters_.end() || known->second.last == value) return;
      Counter& counter = known->second;
      ++(value > counter.last ? counter.rises : counter.falls);
      counter.last = value;
      counter.changed_at = readings_;
    });
  }
  reads_clock_ = std::exchange(clock_readings_, clock_readings) != clock_readings && readings_ > 0;
  if (readings_++ == 0) first_time_ = world.now;
  last_time_ = world.now;
}

// In a state that grows, the counter may be an index, and a leap would take it out of bounds.
bool Counters::is_steady(const Address& address, const Counter& counter) const {
  constexpr std::uint32_t kLeastChanges = 3;
  return !growing_.contains({address.first}) && counter.changed_at + 1 == readings_ && counter.last <= counter.most &&
         std::min(counter.rises, counter.falls) == 0 && counter.rises + counter.falls >= kLeastChanges;
}

// A countdown stops short of 0, for which its process may test.
void Counters::advance(std::uint64_t field, std::uint64_t distance, Snapshot& world) const {
  for (std::uint32_t id = 0; id < world.locals.size(); ++id) {
    if (!world.locals[id].up) continue;
    const auto move = [&](std::uint64_t place, std::uint64_t, reflect::Ref integer) {
      const auto known = counters_.find({id, place});
      if (known == counters_.end() || known->second.field != field || !is_steady(known->first, known->second)) return;
      const Counter& counter = known->second;
      reflect::store(integer, counter.rises > 0 ? counter.first + std::min(distance, (counter.most - counter.first) / 2)
                                                : counter.first - std::min(distance, counter.first - 1));
    };
    for_each_integer(world.locals[id].state.honest.ref(), 0, 0, move);
  }
}

PropertySet Counters::fulfilled_by_leaps(Trial trial) const {
  PropertySet fulfilled;
  if (reads_clock_ && last_time_ >= first_time_ + kTick) {
    fulfilled = fulfilled_beyond((last_time_ - first_time_) / kTick, kFarthestLeap, [&](std::uint64_t ticks) {
      return trial([&](Snapshot& world) {
        for (Activity& activity : world.activity) activity.lead += ticks;
      });
    });
  }
  struct Range {
    std::uint64_t passed = kFarthestLeap;
    std::uint64_t farthest = 0;
  };
  std::map<std::uint64_t, Range> fields;
  for (const auto& [address, counter] : counters_) {
    if (!is_steady(address, counter)) continue;
    Range& range = fields[counter.field];
    const bool rises = counter.rises > 0;
    range.passed = std::min(range.passed, rises ? counter.last - counter.first : counter.first - counter.last);
    range.farthest = std::max(range.farthest, rises ? (counter.most - counter.first) / 2 : counter.first);
  }
  for (const auto& entry : fields) {
    const auto leap_by = [&](std::uint64_t distance) {
      return trial([&](Snapshot& world) { advance(entry.first, distance, world); });
    };
    const Range& range = entry.second;
    fulfilled = fulfilled | fulfilled_beyond(range.passed, std::min(range.farthest, kFarthestLeap), leap_by);
  }
  return fulfilled;
}

}  // namespace parley::faults::campaign
