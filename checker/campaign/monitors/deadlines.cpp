#include "checker/campaign/monitors/deadlines.hpp"

#include <set>

namespace parley::faults::campaign {
namespace {

constexpr std::uint64_t kFarthestLeap = std::uint64_t{1} << 56;

struct Guess {
  std::uint64_t value = 0;
  bool is_brief = true;
};

// One or two digits, or a product of small primes as in 24 * 60 * 60, and then zeros. Also the powers of two.
std::vector<std::uint64_t> round_numbers() {
  constexpr std::uint64_t kMostDigits = 10'000;
  constexpr std::uint64_t kLargest = 1'000'000'000'000;
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t power = 1; power <= kFarthestLeap; power *= 2) numbers.push_back(power);
  for (std::uint64_t digits = 1; digits < kMostDigits; ++digits) {
    std::uint64_t rest = digits;
    for (const std::uint64_t prime : {2U, 3U, 5U, 7U})
      while (rest % prime == 0) rest /= prime;
    if (digits % 10 == 0 || (digits >= 100 && rest != 1)) continue;
    for (std::uint64_t number = digits; number <= kLargest; number *= 10) numbers.push_back(number);
  }
  return numbers;
}

// The likeliest first: the protocol's own numbers, what two of them give, and what an author would write in the code.
std::vector<Guess> guesses_from(const std::vector<std::uint64_t>& constants) {
  constexpr std::size_t kMostConstants = 64;
  constexpr std::size_t kMostPaired = 16;
  std::vector<Guess> guesses;
  std::set<std::uint64_t> known;
  const auto add = [&](std::uint64_t value, bool is_brief) {
    if (known.insert(value).second) guesses.push_back({value, is_brief});
  };
  add(0, false);
  for (const std::uint64_t constant : constants)
    if (guesses.size() < kMostConstants) add(constant, false);
  const std::size_t paired = std::min(guesses.size(), kMostPaired);
  for (std::size_t one = 1; one < paired; ++one)
    for (std::size_t other = 1; other < paired; ++other) {
      const std::uint64_t left = guesses[one].value;
      const std::uint64_t right = guesses[other].value;
      for (const std::uint64_t value : {left + right, left * right, left / right}) add(value, true);
    }
  for (const std::uint64_t number : round_numbers()) add(number, true);
  return guesses;
}

// The counters of one field leap together.
class FieldLeaps {
 public:
  FieldLeaps(const Counters& counters, std::vector<Counter> members, PlayTrial play)
      : counters_(counters), members_(std::move(members)), play_(play) {
    for (const Counter& counter : members_) {
      passed_ = std::min(passed_, counter.passed());
      farthest_ = std::min(kFarthestLeap, std::max(farthest_, room_of(counter)));
      const std::uint64_t strides = std::max<std::uint64_t>(1, counter.passed() / counter.stride);
      approach_ = std::max(approach_, kStridesToTarget * (counters.steps() / strides + 1));
    }
  }

  // Finds a deadline that is tested with < or >. Leaps grow in stages, so that a handler whose work grows with the gap
  // uses up the time before it uses up the memory.
  PropertySet fulfilled_far_ahead() {
    constexpr std::uint64_t kStage = 64;
    const auto leap_by = [&](std::uint64_t distance) {
      return leap([&](const Counter& counter) { return counter.after(std::min(distance, room_of(counter))); }, 0);
    };
    for (std::uint64_t distance = passed_; distance < farthest_;) {
      safe_distance_ = distance;
      distance = std::min(farthest_, distance * kStage);
      const std::optional<PropertySet> fulfilled = leap_by(distance);
      if (!fulfilled) return {};
      if (!fulfilled->empty())
        return without_controls(*fulfilled, passed_, [&](std::uint64_t less) { return leap_by(passed_ - less); });
    }
    safe_distance_ = kFarthestLeap;
    return {};
  }

  // Whether a counter is *silent*: it keeps its pace from another value, and no message, timeout or output
  // shows the difference. It is then either of no use, or counts towards a deadline that no guess need hit.
  bool is_silent() {
    if (field() == Counters::kClock) return false;
    const auto other_value = [](const Counter& counter) -> std::uint64_t {
      if (counter.falls > 0) return counter.first / 2;
      return counter.first == 1 ? 2 : 1;
    };
    const std::optional<Course> usual = course_from([](const Counter& counter) { return counter.first; });
    const std::optional<Course> changed = course_from(other_value);
    if (!usual || !changed || usual->traffic != changed->traffic) return false;
    const bool counts = std::ranges::any_of(changed->ends, [&](const auto& end) {
      const auto same = usual->ends.find(end.first);
      const std::uint64_t gain = end.second - other_value(*end.first);
      return gain != 0 && same != usual->ends.end() && gain == same->second - end.first->first;
    });
    if (!counts) safe_distance_ = 0;  // it only copies another counter, whose leaps it follows
    return counts;
  }

  // Finds a deadline that is tested with ==.
  PropertySet fulfilled_at(const Guess& guess) {
    const auto lies_ahead = [&](const Counter& counter) {
      return is_in_reach(counter, guess.value) && counter.distance_to(guess.value) > counter.passed();
    };
    if (std::ranges::none_of(members_, lies_ahead)) return {};
    const std::optional<PropertySet> fulfilled = leap_before(guess);
    if (fulfilled && fulfilled->empty()) return {};
    const Counter& some = members_.front();
    const PropertySet confirmed =
        without_controls(fulfilled.value_or(PropertySet{}), some.passed() / some.stride, [&](std::uint64_t less) {
          return leap_before({some.after(some.passed() - less * some.stride), false});
        });
    safe_distance_ = 0;  // further leaps would fail or disturb the run in the same way
    return confirmed;
  }

  std::uint64_t spent_steps() const { return spent_steps_; }

 private:
  static constexpr std::uint64_t kStridesToTarget = 3;

  struct Course {
    std::uint64_t traffic = 0;  // a hash
    std::map<const Counter*, std::uint64_t> ends;
  };

  // A countdown stops short of 0, for which its process may test.
  static std::uint64_t room_of(const Counter& counter) {
    return counter.rises > 0 ? (counter.most - counter.first) / 2 : counter.first - 1;
  }

  // A leap also disturbs the run, as by making messages stale. So it counts only if none to a value that the run has
  // really passed has the same effect.
  static PropertySet without_controls(PropertySet fulfilled, std::uint64_t available,
                                      FunctionRef<std::optional<PropertySet>(std::uint64_t)> control) {
    constexpr std::uint64_t kControls = 16;  // so that one has the leap's remainder modulo any small number
    for (std::uint64_t less = 0; less < std::min(kControls, available) && !fulfilled.empty(); ++less)
      fulfilled.bits &= ~control(less).value_or(PropertySet{}).bits;
    return fulfilled;
  }

  std::uint64_t field() const { return members_.front().field; }

  // An overflow is no deadline.
  bool is_in_reach(const Counter& counter, std::uint64_t value) const {
    return value <= counter.most - counter.most / 16 && counter.distance_to(value) <= safe_distance_;
  }

  // At least one stride before it, since the test may be for a neighbour of the value.
  std::optional<PropertySet> leap_before(const Guess& guess) {
    const auto destination = [&](const Counter& counter) {
      const std::uint64_t strides = counter.distance_to(guess.value) / counter.stride;
      return counter.after(strides > 0 && is_in_reach(counter, guess.value) ? (strides - 1) * counter.stride : 0);
    };
    return leap(destination, approach_, guess.is_brief);
  }

  std::optional<PropertySet> leap(Counters::Destination destination, std::uint64_t steps, bool is_brief = false) {
    const std::uint64_t before = spent_steps_;
    return play_({[&](Snapshot& world) { counters_.move(field(), destination, world); },
                  [&](const Snapshot& world) { spent_steps_ = before + (world.steps - counters_.first_step()); }, steps,
                  is_brief});
  }

  std::optional<Course> course_from(Counters::Destination destination) const {
    Course course;
    const auto watch = [&](const Snapshot& world) {
      std::uint64_t& traffic = course.traffic = blend(course.traffic, hash64(world.monitor));
      for (const Packet& packet : world.in_flight) traffic += blend(packet.to, hash64(packet.payload->message));
      for (const ArmedTimer& armed : world.timers) traffic += blend(armed.due, armed.kind);
      counters_.look_at(field(), world,
                        [&](const Counter& counter, std::uint64_t value) { course.ends[&counter] = value; });
    };
    const auto move = [&](Snapshot& world) { counters_.move(field(), destination, world); };
    return play_({move, watch, approach_}) ? std::optional(std::move(course)) : std::nullopt;
  }

  const Counters& counters_;
  std::vector<Counter> members_;
  PlayTrial play_;
  std::uint64_t passed_ = kFarthestLeap;  // by all members
  std::uint64_t farthest_ = 0;
  std::uint64_t approach_ = 0;       // the steps in which each member makes kStridesToTarget
  std::uint64_t safe_distance_ = 0;  // of further leaps
  std::uint64_t spent_steps_ = 0;
};

}  // namespace

PropertySet awaiting_deadlines(const Counters& counters, PlayTrial play, std::uint64_t most_steps) {
  std::vector<FieldLeaps> fields;
  for (auto& [field, members] : counters.by_field()) fields.emplace_back(counters, std::move(members), play);
  PropertySet awaiting;
  for (FieldLeaps& field : fields) awaiting = awaiting | field.fulfilled_far_ahead();
  for (FieldLeaps& field : fields)
    if (field.is_silent()) return PropertySet::all();
  std::uint64_t spent = 0;
  for (const Guess& guess : guesses_from(counters.constants()))
    for (FieldLeaps& field : fields) {
      if (spent > most_steps) return awaiting;
      const std::uint64_t before = field.spent_steps();
      awaiting = awaiting | field.fulfilled_at(guess);
      spent += field.spent_steps() - before;
    }
  return awaiting;
}

}  // namespace parley::faults::campaign
