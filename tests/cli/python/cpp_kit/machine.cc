// What libraries expect of their machine. The parameter `kind` chooses a piece, and `fixed` corrects its mistake.
#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <random>
#include <thread>
#include <threads.h>
#include <unistd.h>

#include "parley/kit.hpp"

extern "C" void spin_until(const int* flag);
extern "C" int count_calls();
extern "C" int read_shelf(const int* values);

namespace {

namespace kit = parley::kit;
using namespace std::chrono_literals;
using u64 = std::uint64_t;

struct Begin {};

void decide(u64 value) {
  kit::emit(kit::Committed<u64>{1, value});
}

template <class Work>
void detach(Work work) {
  std::thread(work).detach();
}

struct Meeting {
  pthread_barrier_t barrier;
  mtx_t mutex;
  cnd_t changed;
  tss_t own;
  int sum;
};

// Each of three threads adds 10, and one of them 100. Each returns 1 if it has kept its own value.
int meet(void* given) {
  Meeting& meeting = *static_cast<Meeting*>(given);
  int mine = 0;
  tss_set(meeting.own, &mine);
  mine = pthread_barrier_wait(&meeting.barrier) == PTHREAD_BARRIER_SERIAL_THREAD ? 110 : 10;
  mtx_lock(&meeting.mutex);
  mtx_lock(&meeting.mutex);
  const int before = meeting.sum;
  thrd_yield();
  meeting.sum = before + mine;
  mtx_unlock(&meeting.mutex);
  cnd_broadcast(&meeting.changed);
  while (meeting.sum < 130) cnd_wait(&meeting.changed, &meeting.mutex);
  mtx_unlock(&meeting.mutex);
  return tss_get(meeting.own) == &mine ? 1 : 0;
}

struct Node {
  struct Config {
    u64 n, t;
    std::string kind;
    bool fixed;
    float share = 0;
    u64 heights = 1;
  };
  struct View {
    int applied;
  };
  using Message = std::variant<Begin>;

  const Config& config;
  std::mutex mutex;
  std::condition_variable has_work;
  mtx_t c_mutex{};
  int taken = 0, applied = 0, flag = 0, is_free = 1;

  bool is(std::string_view kind) const { return config.kind == kind; }

  explicit Node(const Config& given) : config(given) { kit::send(kit::self(), Begin{}); }

  View view() {
    spin_until(&is_free);
    return {applied};
  }

  void on_timer(const std::string&) { flag = 1; }

  void on_message(kit::Id, Begin) {
    for (int left = 2; left > 0; --left) {
      if (is("after_unlock")) detach([this] { apply_next(); });
      if (is("c11_lock")) detach([this] { vote(); });
    }
    if (is("woken_late")) hand_over();
    if (is("c11_primitives")) use_c11();
    if (config.kind.find("spins") != std::string::npos) {
      kit::set_timer("later", 3);
      detach([this] { wait_busily(); });
    }
    if (is("wrong_clock")) detach([this] { time_out(); });
    if (is("own_condition")) {
      static thread_local std::condition_variable own;
      std::unique_lock lock(mutex);
      own.wait(lock);
    }
    if (is("null_in_header")) decide(static_cast<u64>(read_shelf(nullptr)));
    if (is("share")) decide(0);
    draw();
  }

  void apply_next() {
    std::unique_lock lock(mutex);
    const int next = ++taken;
    if (!config.fixed) lock.unlock();
    if (++applied != next) kit::fail("out of order");
    decide(0);
  }

  // The worker goes wrong only if it is held until the next message, though the handler has many more chances of that.
  void hand_over() {
    const bool is_first = taken == 0;
    if (is_first) detach([this] { work(); });
    for (int left = is_first ? 1000 : 0; left > 0; --left) mutex.lock(), mutex.unlock();
    const std::lock_guard lock(mutex);
    ++taken;
    has_work.notify_one();
    if (is_first) kit::send(kit::self(), Begin{});
  }

  void work() {
    std::unique_lock lock(mutex);
    has_work.wait(lock, [this] { return taken > 0; });
    const int seen = taken;
    if (!config.fixed) lock.unlock(), lock.lock();  // held here
    if (taken != seen) kit::fail("changed meanwhile");
    decide(0);
  }

  void vote() {
    mtx_lock(&c_mutex);
    const bool may_vote = taken == 0;
    if (!config.fixed) mtx_unlock(&c_mutex), mtx_lock(&c_mutex);
    if (may_vote && ++taken > 1) kit::fail("two votes");
    mtx_unlock(&c_mutex);
    decide(0);
  }

  static void use_c11() {
    static const tss_t key = [] {
      tss_t made{};
      tss_create(&made, nullptr);
      return made;
    }();
    Meeting meeting{};
    meeting.own = key;
    pthread_barrier_init(&meeting.barrier, nullptr, 3);
    mtx_init(&meeting.mutex, mtx_recursive);
    cnd_init(&meeting.changed);
    std::array<thrd_t, 3> threads{};
    for (thrd_t& thread : threads) thrd_create(&thread, &meet, &meeting);
    int results = 0;
    for (const thrd_t thread : threads)
      if (int result = 0; thrd_join(thread, &result) == thrd_success) results += result;
    if (results + meeting.sum != 133) kit::fail("a wrong sum");
    decide(133);
  }

  void wait_busily() {
    const auto is_set = [this] {
      const std::lock_guard lock(mutex);
      return flag != 0;
    };
    if (is("spins")) spin_until(&flag);
    while (is("spins_with_lock") && !is_set()) continue;
    const auto end = std::chrono::steady_clock::now() + 3ms;
    while (is("spins_on_clock") && std::chrono::steady_clock::now() < end) continue;
    if (is("view_spins")) {
      is_free = 0;
      std::this_thread::sleep_for(3ms);
      is_free = 1;
    }
    decide(0);
  }

  // A deadline from the time of day lies decades ahead on the monotonic clock.
  void time_out() {
    pthread_condattr_t attributes;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_t never;
    pthread_cond_init(&never, &attributes);
    timespec deadline{};
    clock_gettime(config.fixed ? CLOCK_MONOTONIC : CLOCK_REALTIME, &deadline);
    ++deadline.tv_sec;
    const std::lock_guard lock(mutex);
    pthread_cond_timedwait(&never, mutex.native_handle(), &deadline);
    decide(0);
  }

  void draw() const {
    if (is("srand")) {
      const time_t now = time(nullptr);
      srand(config.fixed ? 7 : static_cast<unsigned>(now));
      decide(static_cast<u64>(rand()));
    }
    if (is("clock_seed")) decide(std::mt19937(std::chrono::steady_clock::now().time_since_epoch().count())());
    if (is("pid_seed")) decide(std::mt19937(getpid())());
    if (u64 word = 0; is("urandom") && std::fread(&word, sizeof word, 1, std::fopen("/dev/urandom", "rb")) == 1)
      decide(word);
    if (is("counted")) decide(static_cast<u64>(count_calls()));
    if (is("static_engine")) {
      static const std::string constant(100, 'x');
      static std::once_flag once;
      static std::size_t set_once = 0;
      std::call_once(once, [] { set_once = constant.size(); });
      static std::mt19937 engine(std::random_device{}());
      decide(engine() + set_once);
    }
    if (is("machine"))
      decide(100 * std::thread::hardware_concurrency() + 10 * sysconf(_SC_NPROCESSORS_ONLN) +
             std::fprintf(std::fopen("/dev/null", "w"), "quiet"));
  }
};

}  // namespace

int main(int argc, char** argv) {
  kit::Protocol<Node> protocol{"probe", kit::log<u64>(&Node::Config::heights)};
  if (std::string_view(argv[0]).ends_with("apart")) protocol.node_globals = {"calls_so_far", "engine"};
  if (std::string_view(argv[0]).ends_with("misspelt")) protocol.node_globals = {"so_far"};
  kit::serve(argc, argv, protocol);
}
