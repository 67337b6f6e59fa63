// The steps of nodes. One thread of each runs its constructor and its handlers, so inputs wait while that one does.
#include <csignal>
#include <malloc.h>
#include <sys/resource.h>

#include "../context.hpp"
#include "coverage.hpp"
#include "threads.hpp"

namespace parley::kit::detail {
namespace {

const char* const kClientTimer = "kit: client writes";

void* write_value(void* value) {
  step.node->adapter->write(reinterpret_cast<std::uintptr_t>(value));
  return nullptr;
}

// No two writes of a run have the same value.
void* run_client(void* /*unused*/) {
  constexpr std::uint64_t kMostProcesses = 1000;
  constexpr std::uint64_t kWritesPerStart = 1'000'000'000;
  constexpr std::array kBursts{1, 1, 1, 1, 1, 1, 3, 10};  // which leave a deposed leader with a long tail
  Node& node = *step.node;
  if (!node.adapter->wants_writes()) return nullptr;
  if (node.id.value >= kMostProcesses) refuse("write_every supports up to 1000 processes");
  arm_timer(kClientTimer, program->write_every.count());
  if (node.writes == 0) program->durable ? persist_with_starts() : void(node.disk->change({DiskAction::kStart}));
  for (int left = kBursts[choose(kBursts.size())]; left > 0; --left) {
    const std::uint64_t value =
        (node.earlier_starts * kWritesPerStart + ++node.writes) * kMostProcesses + node.id.value;
    spawn(&write_value, reinterpret_cast<void*>(value));  // NOLINT(performance-no-int-to-ptr)
  }
  return nullptr;
}

void handle(Node& node, const Request& input) {
  if (input.call == Call::kStart) {
    node.adapter = program->start(input.config).release();
    if (program->write_every.count() > 0) arm_timer(kClientTimer, program->write_every.count());
  } else if (input.call == Call::kMessage) {
    node.adapter->on_message({static_cast<std::uint32_t>(input.number)}, input.input);
  } else {
    node.adapter->on_timer(load<std::string>(input.input));
  }
}

void* handle_inputs(void* /*unused*/) {
  Node& node = *step.node;
  for (;;) {
    while (node.inbox.empty()) await(&node.inbox, "input");
    const Request input = std::move(node.inbox.front());
    node.inbox.pop_front();
    handle(node, input);
  }
}

// A destructor that ran now would belong to no run, and its crash would be a false finding. So a node that Parley has
// dropped keeps its memory until Parley renews the process, and the limit on data counts only what comes later.
void drop(Node& node) {
  constexpr rlim_t kDataOfAStep = rlim_t{2} << 30;
  abandon(node);
  rlimit data{};
  if (getrlimit(RLIMIT_DATA, &data) != 0 || data.rlim_cur == RLIM_INFINITY) return;
  const struct mallinfo2 heap = mallinfo2();
  data.rlim_cur = std::min(data.rlim_max, heap.arena + heap.hblkhd + kDataOfAStep);
  setrlimit(RLIMIT_DATA, &data);
}

void begin_node(Node& node, const Request& start) {
  constexpr std::uint64_t kAnySeed = std::uint64_t{1} << 32;
  node.id = {static_cast<std::uint32_t>(start.number)};
  node.view = program->first_view;
  node.seeds = program->random_seeds != nullptr ? program->random_seeds(start.config) : 0;
  if (node.seeds == 0) node.seeds = kAnySeed;
  if (program->durable) {
    Reader in{start.input};
    program->skip_durable(in);
    node.durable = start.input.substr(0, start.input.size() - in.rest.size());
    node.earlier_starts = in.number();
  } else {
    node.disk = std::make_unique<Disk>(start.input);
    node.earlier_starts = node.disk->earlier_starts();
  }
  spawn(&handle_inputs, nullptr);
}

void* take_view(void* /*unused*/) {
  step.node->view = step.node->adapter->view();
  return nullptr;
}

// No fingerprint sees the stack of a thread.
void* take_fingerprint(void* /*unused*/) {
  Node& node = *step.node;
  if (node.threads.size() > 1 || node.threads.front().awaited != &node.inbox) return nullptr;
  if (const std::optional<std::string> own = node.adapter->fingerprint()) {
    std::string all = *own + (node.disk != nullptr ? node.disk->fingerprint() : node.durable);
    put_all(all, std::tie(node.entropy, node.seeded, node.earlier_starts, node.writes));
    node.fingerprint = encoding_of(digest_of(all));
  }
  return nullptr;
}

// The client does not wait for the handlers' thread, or it could never race with a handler.
void take_input(Node& node, const Request& input) {
  if (input.call == Call::kStart) begin_node(node, input);
  if (input.call == Call::kTimer) {
    const auto name = load<std::string>(input.input);
    if (name == kClientTimer) return void(spawn(&run_client, nullptr));
    if (name.starts_with(kOwnTimer)) return void(fire_thread(name) || fire_descriptor(name));
  }
  node.inbox.push_back(input);
  wake(&node.inbox);
}

// A view is taken after every step, since a later one may have to repeat it.
void take_step(Node& node, const Request& input, bool is_new, bool shows_state) {
  if (input.call == Call::kStart) drop(node);
  step = {.node = &node, .is_new = is_new, .answers = &input.answers, .schedule = input.number >> 32};
  ++node.steps;
  if (is_new) forget_coverage();
  if (is_new && is_debugged) std::raise(SIGTRAP);
  restore_globals(node.globals);
  take_input(node, input);
  run_threads();
  node.fingerprint.clear();
  if (!step.has_failed && node.adapter != nullptr && run_view(&take_view) && shows_state) run_view(&take_fingerprint);
  save_globals(node.globals);
  if (step.has_failed) return;
  const std::string state = shows_state ? node.view + encoding_of(node.fingerprint) : "";
  add_item(Item::kChecksums, step.checksum, checksum_of(0, state));
  if (!is_new) return;
  add_item(Item::kState, 0, 0, state);
  report_coverage();
  if (step.lowest_choice < kNoChoice) add_item(Item::kResult, step.lowest_choice);
  if (step.lowest_choice == kVariesThreads && step.schedule >> 16 >= kVariesThreads)
    explain("schedule", "another order of threads");
  if (is_explained) explain_blocked();
}

}  // namespace

void take_steps(const Request& request) {
  static std::map<std::uint64_t, Node> slots;
  Node& node = slots[request.number];
  for (std::size_t at = 0; at < request.fields.size() && !step.has_failed; ++at) {
    const bool is_new = (request.flags & kEndsWithNew) != 0 && at + 1 == request.fields.size();
    take_step(node, load<Request>(request.fields[at]), is_new, is_new || (request.flags & kRechecks) != 0);
  }
  if (step.has_failed) drop(node);
  step = {};
}

}  // namespace parley::kit::detail
