#include "net/foreign/node_pool.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "protocols/core/hash.hpp"
#include "protocols/core/scratch.hpp"
#include "support/error.hpp"

namespace parley::foreign {
namespace {

constexpr std::size_t kMaxStepMib = 16;
constexpr std::size_t kRememberedBytes = std::size_t{32} << 20;
constexpr std::size_t kEntryOverhead = 100;

struct ThreadToken {
  std::shared_ptr<const int> alive = std::make_shared<const int>(0);
};

enum class Wait : std::uint8_t { kAnswered, kEnded, kTimedOut };

// Reads until `is_last` accepts a message.
Wait await_answer(NodeProcess& process, FunctionRef<bool(Message&)> is_last) {
  constexpr int kPollMilliseconds = 500;
  const auto deadline = std::chrono::steady_clock::now() + kNodePatience;
  bool answered = false;
  while (!answered) {
    if (std::chrono::steady_clock::now() > deadline) return Wait::kTimedOut;
    process.flush();
    NodeProcess::Descriptors polled = process.descriptors();
    if (poll(polled.data(), polled.size(), kPollMilliseconds) <= 0) continue;
    const bool is_open = process.read(polled, [&](Message& message) {
      if (answered) process.fail("printed a message after the end of its step: " + excerpt(message.body));
      answered = is_last(message);
    });
    if (!is_open) return Wait::kEnded;
  }
  return Wait::kAnswered;
}

}  // namespace

NodePool::Crew& NodePool::own_crew() {
  const std::shared_ptr<const int>& token = thread_scratch<ThreadToken>().alive;
  const std::lock_guard lock(mutex_);
  Crew* spare = nullptr;
  for (const std::unique_ptr<Crew>& crew : crews_) {
    if (crew->thread.lock() == token) return *crew;
    if (crew->thread.expired()) spare = crew.get();
  }
  if (spare == nullptr) spare = crews_.emplace_back(std::make_unique<Crew>()).get();
  spare->thread = token;
  return *spare;
}

std::unique_ptr<NodeProcess> NodePool::launch(ProcessId node, std::uint32_t face) {
  const std::string name = roster_.name_of(node) + (face == 0 ? "" : "-twin");
  auto process = std::make_unique<NodeProcess>(program_, roster_, name, keep_logs_ ? program_.log_of(name) : "");
  append_line(process->input(), init_message(roster_, node), "id", 0);
  const Wait wait = await_answer(*process, [&](const Message& message) {
    if (string_of(member_of(message.body, "type")) != "init_ok") process->fail_to_start(message.body);
    if (extension_of(message.body) != "1")
      process->fail("did not ask for version 1 of the deterministic extension: " + excerpt(message.body));
    return true;
  });
  if (wait == Wait::kTimedOut) process->fail_to_start();
  if (wait == Wait::kAnswered) return process;
  const std::string end = process->describe_end();
  throw EnvironmentError(fmt::format("node {} before it answered init; {}", end, process->last_words()));
}

StepOutput NodePool::step(ProcessId node, std::uint32_t face, std::uint64_t& history, const Message& input,
                          std::uint64_t now, FunctionRef<std::string(std::string_view)> check_done) {
  Slot& slot = own_crew().slots[{node.value, face}];
  if (history != 0 && (history != slot.history || slot.process == nullptr))
    throw EnvironmentError("an engine copied the state of a node that is another program, which is not possible");
  if (slot.process == nullptr) slot.process = launch(node, face);
  NodeProcess& process = *slot.process;
  append_line(process.input(), input, "now", now);
  slot.history = history = hash64(std::pair(history, hash64(process.input()))) | 1;
  StepOutput output;
  std::string printed;
  const Wait wait = await_answer(process, [&](Message& message) {
    printed.append("to ").append(message.dest).append(" ").append(message.body).append(" ");
    if (printed.size() > kMaxStepMib << 20) process.fail(fmt::format("sent more than {} MiB in one step", kMaxStepMib));
    if (message.dest == kRuntime) output.done = std::move(message.body);
    if (output.done.empty()) output.messages.push_back(std::move(message));
    return !output.done.empty();
  });
  if (wait == Wait::kTimedOut)
    process.fail(fmt::format("did not end its step within {} s of {}", kNodePatience.count(), excerpt(input.body)));
  const std::string end = wait == Wait::kEnded ? process.describe_end() : "";
  if (!end.empty()) printed = end;
  compare(process, history, input, std::move(printed));
  if (!end.empty()) {
    const std::unique_ptr<NodeProcess> ended = std::move(slot.process);
    const std::lock_guard lock(mutex_);
    last_exit_ = end + "; " + ended->last_words();
    throw std::runtime_error("because " + end);
  }
  if (const std::string problem = check_done(output.done); !problem.empty())
    process.fail(fmt::format("ended a step with {}: {}", excerpt(output.done), problem));
  return output;
}

void NodePool::compare(NodeProcess& process, std::uint64_t history, const Message& input, std::string output) {
  const std::lock_guard lock(mutex_);
  for (const auto& outputs : outputs_) {
    const auto known = outputs.find(history);
    if (known == outputs.end()) continue;
    ++compared_steps_;
    const std::string_view before = known->second;
    if (before == output) break;
    constexpr std::ptrdiff_t kContext = 40;
    const std::ptrdiff_t same = std::ranges::mismatch(before, output).in1 - before.begin();
    const auto from = static_cast<std::size_t>(std::max(same, kContext) - kContext);
    process.fail(fmt::format(
        "is not deterministic: after the same inputs, the last being {}, it printed `{}` once and `{}` another time. "
        "Look for clocks, unseeded randomness, hash order, and state that survives a start",
        excerpt(input.body, 100), excerpt(before.substr(from), 100), excerpt(output.substr(from), 100)));
  }
  output_bytes_ += output.size() + kEntryOverhead;
  outputs_[0].try_emplace(history, std::move(output));
  if (output_bytes_ < kRememberedBytes) return;
  outputs_[1] = std::exchange(outputs_[0], {});
  output_bytes_ = 0;
}

void NodePool::renew(bool keep_logs) {
  crews_.clear();
  if (keep_logs) program_.remove_logs(roster_);
  keep_logs_ = keep_logs;
  last_exit_.clear();
}

}  // namespace parley::foreign
