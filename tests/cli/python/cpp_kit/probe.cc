// Everyday code of libraries. The parameter `kind` chooses a piece, and `fixed` corrects its mistake.
#include <cassert>
#include <fstream>
#include <future>
#include <google/protobuf/descriptor.pb.h>
#include <latch>
#include <poll.h>
#include <random>
#include <semaphore.h>
#include <shared_mutex>
#include <sys/socket.h>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "parley/kit.hpp"
#include "parley/protobuf.hpp"

extern "C" {
int read_at(int index);
int read_from(const int* place);
int recurse(int depth);
void spin_until(const int* flag);
int use_keys();
}

namespace {

namespace kit = parley::kit;
using namespace std::chrono_literals;
using Locations = google::protobuf::SourceCodeInfo;
using u64 = std::uint64_t;

struct Ask {};
struct Grant {};
struct Vote {
  u64 value;
};
enum class Colour : std::uint8_t { kRed, kGreen };
struct Values {
  std::int8_t small = -3;
  std::int64_t least = INT64_MIN;
  u64 most = UINT64_MAX;
  double share = -1.5;
  Colour colour = Colour::kGreen;
  std::string text = "é";
  std::array<std::uint16_t, 2> two = {7, 300};
  std::variant<Ask, Vote> shape = Vote{9};
  std::map<kit::Id, std::optional<bool>> by_id = {{kit::Id{2}, std::nullopt}};
  std::vector<bool> flags = {true};
};

void decide(u64 value) {
  kit::emit(kit::Committed<u64>{1, value});
}

template <class Work>
void detach(Work work) {
  std::thread(work).detach();
}

// Two threads run one io_context.
struct Loop {
  boost::asio::io_context io;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> guard{io.get_executor()};
  boost::asio::steady_timer timer{io};
  std::array<std::jthread, 2> threads{std::jthread([this] { io.run(); }), std::jthread([this] { io.run(); })};
};

struct Node {
  struct Config {
    u64 n, t;
    std::string kind;
    bool fixed;
    u64 heights = 1;
  };
  struct View {
    int left, right;
  };
  struct Durable {
    bool has_voted;
  };
  using Message = std::variant<Ask, Grant, kit::Claimed<Vote>, Values, Locations>;

  const Config& config;
  std::mutex mutex, other;
  std::condition_variable changed;
  std::unique_ptr<Loop> loop;
  View shown{};
  bool has_voted = kit::saved<Durable>().has_voted;
  std::map<u64, std::set<kit::Id>> votes;
  u64 writes = 0;

  bool is(std::string_view kind) const { return config.kind == kind; }

  explicit Node(const Config& given) : config(given) {
    if (is("check_then_vote") || is("clocks")) loop = std::make_unique<Loop>();
    if (is("check_then_vote") || is("forgets_vote")) {
      if (kit::self().value < 2) kit::send({2}, Ask{});
    } else if (is("unverified_vote")) {
      kit::broadcast(kit::claim(Vote{7}));
      on_message(kit::self(), kit::claim(Vote{7}));
    } else if (is("protobuf")) {
      Locations message;
      message.add_location()->add_span(5);
      message.mutable_location(0)->set_leading_comments("why");
      kit::broadcast(message);
    } else if (is("quorum")) {
      const auto votes = [](u64 last, kit::Id signer) {
        return std::vector<kit::Signed<Vote>>{{{7}, {0}}, {{7}, {1}}, {{last}, signer}};
      };
      assert(!kit::certified(votes(7, {1}), 4) && !kit::certified(votes(7, {4}), 4) &&
             !kit::certified(votes(8, {2}), 4));
      decide(kit::certified(votes(7, {2}), 4).value().value);
    } else if (is("values")) {
      kit::broadcast(Values{});
    } else if (!is("client")) {
      kit::send(kit::self(), kit::claim(Vote{7}));
    }
  }

  View view() {
    const std::lock_guard lock(mutex);
    if (is("timed_view")) time(nullptr);
    return shown;
  }

  bool wants_writes() { return writes < 3; }
  void write(u64 value) {
    ++writes;
    if (is("steps_down")) {
      const std::lock_guard lock(mutex);
      if (has_voted) kit::fail("a write while the node steps down");
      return decide(0);
    }
    kit::emit(kit::Committed<u64>{value, kit::choose(1000)});  // a repeated value would break agreement
  }

  // p0 and p1 stand for election, and p2 votes.
  void on_message(kit::Id from, Ask) {
    const auto vote = [=, this] {
      std::unique_lock lock(mutex);
      if (has_voted) return;
      if (!config.fixed && loop != nullptr) lock.unlock(), lock.lock();  // held here
      has_voted = true;
      if (config.fixed || !is("forgets_vote")) kit::persist(Durable{true});
      kit::send(from, Grant{});
    };
    if (is("check_then_vote")) boost::asio::post(loop->io, vote);
    if (is("forgets_vote")) vote();
  }
  void on_message(kit::Id, Grant) {
    if (is("check_then_vote") || is("forgets_vote")) decide(kit::self().value);
  }

  void on_message(kit::Id, const Locations& message) {
    if (!is("protobuf")) return;
    for (const auto& location : message.location())
      if (!config.fixed || location.span_size() > 0) assert(location.span_size() > 0);
    decide(0);
  }

  // decode must not crash, nor accept another spelling.
  void on_message(kit::Id, const Values& values) {
    if (!is("values")) return;
    const kit::Bytes whole = kit::encode(Values{});
    assert(kit::encode(values) == whole && kit::decode<Values>(whole));
    for (std::size_t at = 0; at < 256 * whole.size(); at += 5) {
      kit::Bytes damaged = whole;
      damaged[at / 256] ^= static_cast<std::uint8_t>(at);
      assert(!kit::decode<Values>({damaged.begin(), damaged.begin() + at / 256}));
      const auto again = kit::decode<Values>(damaged);
      assert((again && kit::encode(*again) == whole) == (at % 256 == 0));
    }
    decide(0);
  }

  void on_message(kit::Id, const kit::Claimed<Vote>& vote) {
    if (is("unverified_vote")) {
      if ((vote.is_valid() || !config.fixed) && vote.signer.value < config.n &&
          votes[vote.body.value].insert(vote.signer).second && votes[vote.body.value].size() == config.n - config.t)
        decide(vote.body.value);
    } else if (!is("protobuf")) {
      use_threads();
      make_mistakes();
    }
  }

  void use_threads() {
    if (is("clocks")) detach([this] { wait_in_every_way(); });
    if (is("primitives")) use_every_primitive();
    if (is("lock_order")) {
      const auto both = [](std::mutex& first, std::mutex& second) {
        const std::lock_guard one(first), two(second);
        decide(0);
      };
      detach([=, this] { both(mutex, other); });
      detach([=, this] { config.fixed ? both(mutex, other) : both(other, mutex); });
    }
    if (is("steps_down")) {
      std::unique_lock lock(config.fixed ? mutex : other);
      has_voted = true;
      std::this_thread::sleep_for(15ms);
      has_voted = false;
    }
    if (is("lost_signal")) {
      detach([this] {
        std::unique_lock lock(mutex);
        if (!config.fixed || !has_voted) changed.wait(lock);  // waits for ever
        decide(0);
      });
      detach([this] {
        const std::lock_guard lock(mutex);
        has_voted = true;
        changed.notify_one();
      });
    }
    if (is("two_counters"))
      detach([this] {
        std::unique_lock lock(config.fixed ? mutex : other);
        ++shown.left;
        std::this_thread::sleep_for(1s);
        ++shown.right;
        decide(0);
      });
  }

  // Each wait is ten times as long as the last.
  void wait_in_every_way() {
    const auto begin = std::chrono::steady_clock::now();
    usleep(1000);
    std::this_thread::sleep_until(std::chrono::system_clock::now() + 10ms);
    std::unique_lock lock(other);
    changed.wait_for(lock, 100ms, [] { return false; });
    std::promise<void> fired;
    std::future<void> future = fired.get_future();
    future.wait_for(1s);
    loop->timer.expires_after(10s);
    loop->timer.async_wait([&](auto) { fired.set_value(); });
    future.get();
    decide(static_cast<u64>((std::chrono::steady_clock::now() - begin) / 1ms));
  }

  // The result is the same in every schedule.
  void use_every_primitive() {
    static thread_local std::vector<int> own;
    std::shared_mutex table;
    std::recursive_mutex twice;
    std::once_flag once;
    std::latch all_here(3);
    std::atomic<int> turn = 0;
    sem_t done;
    sem_init(&done, 0, 0);
    int flag = 0, sum = 0;
    const auto work = [&](int number) {
      own.push_back(number);
      std::call_once(once, [&] { std::this_thread::yield(), sum += 1000; });
      try {
        throw number;
      } catch (int) {
        const std::shared_lock reading(table);
        all_here.arrive_and_wait();
        try {
          throw;
        } catch (int again) {
          assert(again == number && own == std::vector{number});
        }
      }
      for (int seen = 0; (seen = turn) != number;) turn.wait(seen);
      const std::scoped_lock writing(table, twice);
      const std::lock_guard nested(twice);
      sum += 100;
      ++turn;
      turn.notify_all();
      sem_post(&done);
      return number;
    };
    std::array results{std::async(std::launch::async, work, 2), std::async(std::launch::async, work, 1),
                       std::async(std::launch::async, work, 0)};
    for (int left = 3; left > 0; --left) sem_wait(&done);
    const std::jthread setter([&] { __atomic_store_n(&flag, 1, __ATOMIC_SEQ_CST); });
    if (!config.fixed) spin_until(&flag);
    for (const auto end = std::chrono::steady_clock::now() + 2ms; std::chrono::steady_clock::now() < end;)
      std::this_thread::yield();
    decide(static_cast<u64>(sum + 10 * results[0].get() + use_keys()));
  }

  void make_mistakes() {
    static u64 global = 0;
    if (is("random_device")) decide(std::random_device()());
    if (is("rand")) decide(static_cast<u64>(rand()));
    if (is("global")) decide(++global / 4);
    if (is("socket")) socket(AF_UNIX, SOCK_STREAM, 0);  // a socket
    if (is("ofstream")) std::ofstream("written") << 1;
    if (is("system")) decide(static_cast<u64>(std::system("true")));
    if (is("fork")) decide(static_cast<u64>(fork()));
    if (is("poll")) poll(nullptr, 0, 1);
    if (is("pthread_cancel")) pthread_cancel(pthread_self());
    if (is("global_thread")) static std::jthread shared([] {});
    if (is("undeclared")) kit::broadcast(Vote{});
    if (is("throws")) detach([] { std::vector<int>().at(1) = 0; });  // throws here
    if (is("null")) read_from(nullptr);
    if (is("recurses")) decide(static_cast<u64>(recurse(config.fixed ? 4000 : 100'000)));
    if (is("overflows")) decide(static_cast<u64>(read_at(config.fixed ? 3 : 4)));
    if (is("exits")) exit(7);
  }
};

}  // namespace

int main(int argc, char** argv) {
  kit::Protocol<Node> protocol{"probe", kit::log<u64>(&Node::Config::heights)};
  protocol.invariants = {kit::each_process<Node::View>("equal", "the counters are equal",
                                                       [](const Node::View& view) { return view.left == view.right; })};
  if (std::string_view(argv[0]).ends_with("written")) protocol.write_every = 10ms;
  kit::serve(argc, argv, protocol);
}
