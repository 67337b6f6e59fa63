// Classes and standard types behave exactly like the plain aggregate that holds the same data.
#include <chrono>
#include <gtest/gtest.h>

#include "modules/field_lists.hpp"
#include "parley/protocol.hpp"
#include "protocols/core/digest_of.hpp"
#include "protocols/core/erase.hpp"
#include "protocols/core/rename.hpp"
#include "support/error.hpp"

namespace parley::ordinary {
namespace {

class Owned {
 public:
  Owned() = default;
  explicit Owned(ProcessId owner) : owner_(owner) {}

 private:
  ProcessId owner_;
  BOOST_DESCRIBE_CLASS(Owned, (), (), (), (owner_))
};

class Queue : Owned {
 public:
  Queue() = default;
  Queue(ProcessId owner, const std::vector<ProcessId>& waiting)
      : Owned(owner), waiting_(waiting.begin(), waiting.end()) {}

 private:
  std::deque<ProcessId> waiting_;
  std::tuple<bool, std::string, std::int16_t> last_{true, "a", -3};
  std::chrono::seconds patience_{-7};
  BOOST_DESCRIBE_CLASS(Queue, (Owned), (), (), (waiting_, last_, patience_))
};

struct PlainQueue {
  ProcessId owner;
  std::vector<ProcessId> waiting;
  bool first = true;
  std::string second = "a";
  std::int16_t third = -3;
  std::int64_t patience = -7;
};

struct Holder {
  Queue queue;
  std::tuple<int> one;
  std::tuple<int, int> two;
  std::chrono::milliseconds time{5};
  std::deque<bool> bits;
};

TEST(OrdinaryTypes, EncodeHashCompareAndRenameLikeAggregates) {
  std::vector<ProcessId> waiting(1000);  // several blocks of a deque
  for (std::uint32_t at = 0; at < waiting.size(); ++at) waiting[at] = {at * at % 3};
  Queue queue({2}, waiting);
  PlainQueue plain{{2}, waiting};
  EXPECT_EQ(encode(queue), encode(plain));
  EXPECT_EQ(hash64(queue), hash64(plain));
  EXPECT_TRUE(equal(decode<Queue>(encode(plain)).value.value(), queue));
  EXPECT_FALSE(equal(Queue({1}, waiting), queue));
  rename(queue, {{1}, {2}, {0}});
  rename(plain, {{1}, {2}, {0}});
  EXPECT_EQ(encode(queue), encode(plain));
  plain.patience = 1;
  EXPECT_FALSE(equal(decode<Queue>(encode(plain)).value.value(), queue));
}

TEST(OrdinaryTypes, ArePrintedWithTheirFieldNames) {
  EXPECT_EQ(to_text(Holder{}),
            "Holder{queue: Queue{owner: p0, waiting: [], last: [true, \"a\", -3], patience: -7}, one: [0], two: [0, "
            "0], time: 5, bits: []}");
}

class Lent : Owned {
  ProcessId owner_{1};
  BOOST_DESCRIBE_CLASS(Lent, (Owned), (), (), (owner_))
};

TEST(OrdinaryTypes, ARepeatedFieldNameIsNumbered) {
  EXPECT_EQ(to_text(Lent{}), "Lent{owner: p0, owner_2: p1}");
}

template <class Kept>
struct Least {
  struct Config {
    std::uint32_t n = 1;
  };
  using State = Kept;
  using Message = bool;
  using Output = bool;
  struct Problem {
    static constexpr std::array kProperties{PropertyInfo{"quiet", PropertyKind::kAlways, "nothing is emitted"}};
    bool has_heard = false;
    void observe(ProcessId, bool) { has_heard = true; }
    PropertySet broken() const { return PropertySet::of_if(has_heard, 0); }
  };
  static constexpr std::string_view kName = "least";
  static void on_start(const Config&, State&, auto&) {}
  static void on_message(const Config&, State&, ProcessId, bool, auto&) {}
};

struct Forgetful : Owned {
  bool listed = false;
  bool forgotten = false;  // lies in what would be padding
  std::string text;
  BOOST_DESCRIBE_CLASS(Forgetful, (Owned), (listed, text), (), ())
};

class Padded {
  std::uint64_t wide_ = 0;
  bool narrow_ = false;
  BOOST_DESCRIBE_CLASS(Padded, (), (), (), (wide_, narrow_))
};
class Overlapping {
  [[no_unique_address]] Padded listed_;
  [[maybe_unused]] bool forgotten_ = false;
  BOOST_DESCRIBE_CLASS(Overlapping, (), (), (), (listed_))
};
class Nesting {
  Padded first_;
  bool second_ = false;
  BOOST_DESCRIBE_CLASS(Nesting, (), (), (), (first_, second_))
};

TEST(OrdinaryTypes, AFieldThatTheListLeavesOutIsRefused) {
  EXPECT_NO_THROW(modules::check_field_lists(TableOf<Least<std::pair<Holder, Nesting>>>::kTable));
  EXPECT_THROW(modules::check_field_lists(TableOf<Least<std::vector<Forgetful>>>::kTable), InputError);
  EXPECT_THROW(modules::check_field_lists(TableOf<Least<DigestOf<Forgetful>>>::kTable), InputError);
  EXPECT_THROW(modules::check_field_lists(TableOf<Least<Overlapping>>::kTable), InputError);
}

struct Unhandled : Least<bool> {
  struct Timer {};
};
struct Timed : Unhandled {
  static void on_timer(const Config&, State&, Timer, Context<Timed>&) {}
};
struct WrongCheck : Least<bool> {
  static bool validate(const Config&, int) { return false; }
};

TEST(OrdinaryTypes, OnlyWhatIsAbsentGetsADefault) {
  EXPECT_TRUE(Process<Least<bool>> && Process<Timed>);
  EXPECT_FALSE(Process<Unhandled> || Process<WrongCheck>);
  EXPECT_FALSE(kFactsOf<Least<bool>>.has_timers || kFactsOf<Least<bool>>.has_durable);
}

TEST(OrdinaryTypes, ATimeoutHasATickForEachMillisecond) {
  Effects<Timed> effects;
  Choices choices;
  Context<Timed> context({}, effects, choices);
  context.set_timer({}, std::chrono::minutes(2));
  context.set_timer({}, std::chrono::microseconds(1001));
  EXPECT_EQ(std::get<SetTimer<Timed>>(effects.at(0)).after.most.count, 120'000U);
  EXPECT_EQ(std::get<SetTimer<Timed>>(effects.at(1)).after.least.count, 2U);
}

}  // namespace
}  // namespace parley::ordinary
