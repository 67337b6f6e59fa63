// Requests to a hosted program, and its replies (docs/hosted.md).
#pragma once

#include <stdexcept>

#include "faults/comparisons.hpp"
#include "modules/hosted/schema.hpp"

namespace parley::hosted {

inline constexpr std::uint32_t kMostHostedProcesses = 2'000'000;

// The interface fixes the numbers of these three.
enum class CallKind : std::uint8_t {
  kValidate,
  kInitial,
  kStart,
  kMessage,
  kTimer,
  kMonitor,
  kObserve,
  kInvariant,
  kSteps,
  kFallible,
  kBounds,
  kAlphabet,
  kOperation,
  kMeasures,
  kSeal
};
enum CallFlag : std::uint8_t {
  kSigns = 1,
  kRechecks = 2,
  kExplains = 4,
  kEndsWithNew = 8,
  kShares = 16,
  kForgets = 32,
  kCompares = 64
};
enum class ItemKind : std::uint8_t {
  kRead,  // questions
  kChoose,
  kClock,
  kSign,
  kWrite,
  kSend,  // effects
  kBroadcast,
  kSetTimer,
  kCancelTimer,
  kPersist,
  kEmit,
  kHash,
  kResult,
  kLog,
  kThrow,
  kHang,
  kRefuse,
  kState,  // of kept nodes
  kChecksums,
  kToss,  // a question, also for an output of the VRF and for the process's secret
  kDefine,
  kEdit,
  kRan,
  kCompared
};

struct Call {
  CallKind kind = CallKind::kValidate;
  std::string_view config;
  std::uint64_t number = 0;
  reflect::ConstRef input = {};
  PooledVector<reflect::ConstRef> fields = {};
  EffectSink* sink = nullptr;             // of a handler
  std::vector<std::string> answers = {};  // so far, to questions other than reads
  ServerWeights stake = {};               // these three are for the coin
  std::uint32_t n = 0;
  std::uint64_t t = 0;
  bool compares = false;        // the adversary watches
  bool ignores_number = false;  // so one remembered outcome serves every sender

  // Those that follow from where it is made.
  std::uint8_t own_flags() const;
  // The request without its fields and answers.
  std::string head(std::uint8_t flags = 0) const;
  std::string request(std::uint8_t flags = 0) const;
  // For an error, as in "the step on Vote{round: 1}".
  std::string text() const;
};

struct Item {
  ItemKind kind = ItemKind::kRead;
  std::uint64_t number = 0;
  std::uint64_t other = 0;
  std::string data = {};

  friend bool operator==(const Item&, const Item&) = default;
};

struct Action {
  Item item;
  Box value = {};  // in place of the item's data, where that encodes one
};

struct Outcome {
  PooledVector<Action> actions = {};  // writes, effects, digests and lines of the log
  std::optional<Item> result = {};
  std::optional<Item> failure = {};
  ProcessSet signers = {};  // of the signed values that the call made without having seen them
  Box state = {};
  std::vector<std::pair<std::uint64_t, std::uint64_t>> checksums = {};  // of each step's effects and state
  PooledVector<std::uint32_t> ran = {};                                 // the sites that it has reached
  std::vector<faults::Comparison> comparisons = {};
};

struct Reply {
  PooledVector<Item> questions;
  std::optional<Outcome> outcome;  // none if the last question has no answer yet
};

// The program has broken the interface or the protocol contract, so no verdict is possible.
struct Refusal : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws Refusal.
Reply read_reply(const Schema& schema, const Call& call, std::string_view frame, Slots* slots = nullptr);

// With the sink's real key, if it has one.
void sign_value(reflect::Ref value, const Schema& schema, const EffectSink& sink);
// REQUIRES: the question is no read.
std::string answer_to(const Item& question, const Schema& schema, const Call& call);

// Whether engines could not tell them apart.
bool same_outcome(const Call& call, const Outcome& a, const Outcome& b);

}  // namespace parley::hosted
