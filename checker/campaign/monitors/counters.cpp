#include "checker/campaign/monitors/counters.hpp"

#include <numeric>

#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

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

// Those in the state and in the armed timers of a process.
template <class World, class Visit>
void for_each_integer_of(World& world, std::uint32_t id, const Visit& visit) {
  constexpr std::uint64_t kState = Counters::kClock + 1;
  if (!world.locals[id].up) return;
  for_each_integer(world.locals[id].state.honest.ref(), kState, kState, visit);
  for (auto& armed : world.timers) {
    auto* own = std::get_if<FaceTimer<Erased>>(&armed.timer);
    const std::uint64_t root = blend(armed.kind, UINT32_MAX);
    if (own != nullptr && armed.process.value == id) for_each_integer(own->timer.ref(), root, root, visit);
  }
}

// After it, each frequent timer is in the same phase again.
std::uint64_t common_period(const Timeouts& timeouts, std::uint64_t passed) {
  constexpr std::uint64_t kLeastPeriods = 64;
  const std::uint64_t longest = std::min<std::uint64_t>(passed / kLeastPeriods, UINT32_MAX);
  std::uint64_t period = 1;
  for (const std::uint64_t timeout : timeouts)
    if (timeout > 0 && timeout <= longest && std::lcm(period, timeout) <= longest) period = std::lcm(period, timeout);
  return period;
}

}  // namespace

void Counters::read(const Execution& run) {
  constexpr std::size_t kSlack = 256;  // bytes
  const Snapshot& world = run.world;
  if (readings_ == 0) first_step_ = world.steps;
  parameters_ = run.space().options.parameters;
  first_sizes_.resize(world.locals.size());
  for (ProcessId id; id.value < world.locals.size(); ++id.value) {
    if (run.is_faulty(id) || !run.is_up(id) || growing_.contains(id)) continue;
    const std::size_t size = reflect::bytes_of(world.locals[id.value].state.honest.ref()).size();
    if (readings_ == 0) first_sizes_[id.value] = size;
    if (size > 2 * first_sizes_[id.value] + kSlack) growing_.insert(id);
    for_each_integer_of(world, id.value, [&](std::uint64_t place, std::uint64_t field, reflect::ConstRef integer) {
      note({id.value, place}, field, reflect::load(integer), reflect::max_of(*integer.type));
    });
  }
  timeouts_ = world.timeouts;
  read_clocks(run);
  last_step_ = world.steps;
  ++readings_;
}

void Counters::note(const Address& address, std::uint64_t field, std::uint64_t value, std::uint64_t most) {
  if (readings_ == 0) counters_[address] = {field, value, value, most};
  const auto known = counters_.find(address);
  if (known == counters_.end() || known->second.last == value) return;
  Counter& counter = known->second;
  ++(value > counter.last ? counter.rises : counter.falls);
  counter.stride = std::gcd(counter.stride, std::max(value, counter.last) - std::min(value, counter.last));
  counter.last = value;
  counter.changed_at = readings_;
}

void Counters::read_clocks(const Execution& run) {
  std::uint64_t clock_readings = 0;
  for (ProcessId id; id.value < run.world.locals.size(); ++id.value) {
    if (!run.is_faulty(id) && run.is_up(id)) clock_readings += run.world.activity[id.value].clock_readings;
    note({id.value, kClock}, kClock, run.clock_of(id), INT64_MAX);
    Counter& clock = counters_[{id.value, kClock}];
    clock.stride = common_period(timeouts_, clock.passed());
  }
  reads_clock_ = std::exchange(clock_readings_, clock_readings) != clock_readings && readings_ > 0;
}

// In a state that grows, the counter may be an index, and a leap would take it out of bounds.
const Counter* Counters::find_steady(const Address& address, std::uint64_t field) const {
  constexpr std::uint32_t kLeastChanges = 3;
  const auto known = counters_.find(address);
  if (known == counters_.end() || known->second.field != field) return nullptr;
  const Counter& counter = known->second;
  if (std::min(counter.rises, counter.falls) > 0 || std::max(counter.first, counter.last) > counter.most)
    return nullptr;
  const bool is_steady = field == kClock ? reads_clock_ && counter.rises > 0
                                         : !growing_.contains({address.first}) && counter.changed_at + 1 == readings_ &&
                                               counter.rises + counter.falls >= kLeastChanges;
  return is_steady ? &counter : nullptr;
}

std::map<std::uint64_t, std::vector<Counter>> Counters::by_field() const {
  std::map<std::uint64_t, std::vector<Counter>> fields;
  for (const auto& [address, counter] : counters_)
    if (find_steady(address, counter.field) != nullptr) fields[counter.field].push_back(counter);
  return fields;
}

std::vector<std::uint64_t> Counters::constants() const {
  std::vector<std::uint64_t> numbers = parameters_;
  numbers.insert(numbers.end(), timeouts_.begin(), timeouts_.end());
  for (const auto& [address, counter] : counters_)
    if (counter.rises + counter.falls == 0) numbers.push_back(counter.first);
  return numbers;
}

void Counters::move(std::uint64_t field, Destination destination, Snapshot& world) const {
  for (std::uint32_t id = 0; id < world.locals.size(); ++id) {
    if (const Counter* clock = find_steady({id, kClock}, field))
      world.activity[id].lead += destination(*clock) - clock->first;
    const auto store = [&](std::uint64_t place, std::uint64_t, reflect::Ref integer) {
      if (const Counter* counter = find_steady({id, place}, field)) reflect::store(integer, destination(*counter));
    };
    for_each_integer_of(world, id, store);
  }
}

void Counters::look_at(std::uint64_t field, const Snapshot& world,
                       FunctionRef<void(const Counter&, std::uint64_t)> visit) const {
  for (std::uint32_t id = 0; id < world.locals.size(); ++id) {
    const auto load = [&](std::uint64_t place, std::uint64_t, reflect::ConstRef integer) {
      if (const Counter* counter = find_steady({id, place}, field)) visit(*counter, reflect::load(integer));
    };
    for_each_integer_of(world, id, load);
  }
}

}  // namespace parley::faults::campaign
