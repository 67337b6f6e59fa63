// What the clients of one run saw, and when. The run's figures, plots and history file all derive from it. figures.hpp
// computes Maelstrom's figures, and history_edn.hpp writes the history in Jepsen's notation.
#pragma once

#include <unordered_map>

#include "targets/foreign/real_time/nemesis.hpp"
#include "targets/foreign/workloads/client.hpp"

namespace parley::foreign {

// Jepsen's three: it happened, it did not, or nobody knows.
enum class Completion : std::uint8_t { kOk, kFail, kInfo };
inline constexpr std::array<std::string_view, 3> kCompletionNames{"ok", "fail", "info"};

struct RecordedCall {
  Request request;
  std::uint32_t client = 0;
  Microseconds asked = 0;
  std::optional<Microseconds> answered = {};
  Completion completion = Completion::kInfo;
  std::string result = {};  // JSON; of an error, its code
};

struct FaultSpan {
  std::string text;  // begins with the fault's name
  Microseconds from = 0;
  Microseconds until = UINT64_MAX;
};

class RunRecord {
 public:
  static constexpr std::size_t kMaxMib = 128;

  bool has_registers = false;  // then "no such key" is the result of a read
  std::vector<RecordedCall> calls;
  std::vector<std::size_t> events;  // places in `calls`: first for the request, then for the reply
  std::vector<FaultSpan> faults;
  Microseconds end = 0;
  // Both until the final requests begin, whose number would otherwise dilute the ratio.
  std::uint64_t operations = 0;
  std::uint64_t server_messages = 0;

  void ask(Microseconds now, std::uint32_t client, const Request& request);
  void answer(Microseconds now, std::int64_t id, const Reply& reply);
  void note_fault(Microseconds now, const FaultEvent& event, const Roster& roster);

  // Later requests and replies are not recorded. What is recorded remains a true history.
  bool is_full() const { return bytes_ > kMaxMib << 20; }

 private:
  std::unordered_map<std::int64_t, std::size_t> open_;  // by request id
  std::map<FaultKind, std::size_t> lasting_;
  std::size_t bytes_ = 0;
};

}  // namespace parley::foreign
