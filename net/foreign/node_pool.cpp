#include "net/foreign/node_pool.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "protocols/core/hash.hpp"
#include "protocols/core/scratch.hpp"
#include "tracer/unmodelled.hpp"

namespace parley::foreign {
namespace {

constexpr std::size_t kMaxStepMib = 16;
constexpr std::size_t kRememberedBytes = std::size_t{32} << 20;
constexpr std::size_t kEntryOverhead = 100;

constexpr std::string_view kUseRealTime = "Test it in real time, without --virtual-time";

struct ThreadToken {
  std::shared_ptr<const int> alive = std::make_shared<const int>(0);
};

enum class Wait : std::uint8_t { kAnswered, kEnded, kTimedOut };

// Reads until `is_last` has accepted so many messages.
Wait await_answers(NodeProcess& process, std::size_t count, FunctionRef<bool(Message&)> is_last) {
  constexpr int kPollMilliseconds = 500;
  auto deadline = std::chrono::steady_clock::now() + process.program().patience();
  while (count > 0) {
    if (std::chrono::steady_clock::now() > deadline) return Wait::kTimedOut;
    process.flush();
    NodeProcess::Descriptors polled = process.descriptors();
    if (poll(polled.data(), polled.size(), kPollMilliseconds) <= 0) continue;
    const bool is_open = process.read(polled, [&](Message& message) {
      if (count == 0) process.fail("printed a message after the end of its step: " + excerpt(message.body));
      if (is_last(message) && --count > 0) deadline = std::chrono::steady_clock::now() + process.program().patience();
    });
    if (!is_open) return Wait::kEnded;
  }
  return Wait::kAnswered;
}

// A step's output is remembered as lines "SRC DEST BODY". Returns whether this message ends the step.
bool note_output(NodeProcess& process, const Message& message, std::string& printed) {
  printed.append(message.src).append(" ").append(message.dest).append(" ").append(message.body).append("\n");
  if (printed.size() > kMaxStepMib << 20) process.fail(fmt::format("sent more than {} MiB in one step", kMaxStepMib));
  if (message.dest == kRuntime && message.body.starts_with(R"({"type":"untraceable")"))
    process.fail(fmt::format("{}. {}", string_of(member_of(message.body, "text")).value_or(""), kUseRealTime));
  if (message.dest == kRuntime && message.body.starts_with(R"({"type":"unmodelled")"))
    throw Unmodelled(fmt::format("node {} uses {}, which is not modelled. {}", message.src,
                                 excerpt(string_of(member_of(message.body, "text")).value_or("")), kUseRealTime));
  return message.dest == kRuntime;
}

StepOutput output_of(std::string_view printed) {
  const auto take_until = [&](char separator) {
    std::string part(printed.substr(0, printed.find(separator)));
    printed.remove_prefix(part.size() + 1);
    return part;
  };
  StepOutput output;
  while (!printed.empty()) {
    Message message;
    message.src = take_until(' ');
    message.dest = take_until(' ');
    (message.dest == kRuntime ? output.done : message.body) = take_until('\n');
    if (output.done.empty()) output.messages.push_back(std::move(message));
  }
  return output;
}

std::string advice_on_nondeterminism(const Program& program) {
  if (program.tracer.empty())
    return "Look for clocks, unseeded randomness, hash order, and state that survives a start";
  return fmt::format("It may use files outside $PARLEY_DATA, their times, /proc or RDRAND. {}", kUseRealTime);
}

[[noreturn]] void fail_to_end_step(NodeProcess& process, std::string_view line) {
  process.fail(fmt::format("did not end its step within {} s of {}", process.program().patience().count(),
                           excerpt(member_of(line, "body"))));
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
  const Wait wait = await_answers(*process, 1, [&](const Message& message) {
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
  if (history == 0) slot.deferred.clear();
  std::string line;
  append_line(line, input, "now", now);
  slot.history = history = hash64(std::pair(history, hash64(line))) | 1;
  std::optional<StepOutput> output = recall(history);
  if (output) {
    slot.deferred.push_back({history, std::move(line)});
  } else {
    catch_up(slot);
    output = execute(slot, line);
  }
  if (const std::string problem = check_done(output->done); !problem.empty())
    slot.process->fail(fmt::format("ended a step with {}: {}", excerpt(output->done), problem));
  return *std::move(output);
}

std::uint64_t NodePool::latest_history(ProcessId node, std::uint32_t face) {
  return own_crew().slots[{node.value, face}].history;
}

std::optional<StepOutput> NodePool::recall(std::uint64_t history) {
  if (!defers_) return std::nullopt;
  const std::lock_guard lock(mutex_);
  for (const auto& outputs : outputs_) {
    const auto known = outputs.find(history);
    // What is remembered of an exit is no line.
    if (known != outputs.end() && known->second.ends_with('\n')) return output_of(known->second);
  }
  return std::nullopt;
}

void NodePool::catch_up(Slot& slot) {
  if (slot.deferred.empty()) return;
  NodeProcess& process = *slot.process;
  const std::vector<Deferred> steps = std::exchange(slot.deferred, {});
  for (const Deferred& deferred : steps) process.input() += deferred.line;
  auto next = steps.begin();
  std::string printed;
  const Wait wait = await_answers(process, steps.size(), [&](const Message& message) {
    if (!note_output(process, message, printed)) return false;
    compare(process, next->history, next->line, std::exchange(printed, {}));
    ++next;
    return true;
  });
  if (wait == Wait::kTimedOut) fail_to_end_step(process, next->line);
  if (wait == Wait::kEnded)
    process.fail("is not deterministic: after inputs that it had survived before, " + process.describe_end() + ". " +
                 advice_on_nondeterminism(program_));
}

StepOutput NodePool::execute(Slot& slot, const std::string& line) {
  NodeProcess& process = *slot.process;
  process.input() += line;
  StepOutput output;
  std::string printed;
  const Wait wait = await_answers(process, 1, [&](Message& message) {
    if (note_output(process, message, printed)) output.done = std::move(message.body);
    if (output.done.empty()) output.messages.push_back(std::move(message));
    return !output.done.empty();
  });
  if (wait == Wait::kTimedOut) fail_to_end_step(process, line);
  const std::string end = wait == Wait::kEnded ? process.describe_end() : "";
  if (!end.empty()) printed = end;
  compare(process, slot.history, line, std::move(printed));
  if (end.empty()) return output;
  const std::unique_ptr<NodeProcess> ended = std::move(slot.process);
  own_crew().exit_log = ended->error_tail();
  const std::lock_guard lock(mutex_);
  last_exit_ = end + "; " + ended->last_words();
  throw std::runtime_error("because " + end);
}

void NodePool::compare(NodeProcess& process, std::uint64_t history, std::string_view line, std::string output) {
  const std::lock_guard lock(mutex_);
  for (const auto& outputs : outputs_) {
    const auto known = outputs.find(history);
    if (known == outputs.end()) continue;
    ++compared_steps_;
    const std::string_view before = known->second;
    if (before == output && &outputs == outputs_.data()) return;
    if (before == output) break;
    constexpr std::ptrdiff_t kContext = 40;
    const std::ptrdiff_t same = std::ranges::mismatch(before, output).in1 - before.begin();
    const auto from = static_cast<std::size_t>(std::max(same, kContext) - kContext);
    const auto shown = [from](std::string_view printed) {
      std::string text(printed.substr(from));
      std::ranges::replace(text, '\n', ' ');
      return excerpt(text, 100);
    };
    process.fail(fmt::format(
        "is not deterministic: after the same inputs, the last being {}, it printed `{}` once and `{}` another time. "
        "{}",
        excerpt(member_of(line, "body"), 100), shown(before), shown(output), advice_on_nondeterminism(program_)));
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
  defers_ = false;
  last_exit_.clear();
}

}  // namespace parley::foreign
