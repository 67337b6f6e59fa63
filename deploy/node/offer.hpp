// Offered load on a protocol that is no store (docs/offered-load.md). A request is a message of the type named
// OfferedRequest from a process to itself, as the requests of an application are (net/tcp/node.hpp).
//
// There is no generator process. When requests are due, and where, follows from the seed alone, so each node offers its
// own share. A request is then due and done on one clock, no link lies before the protocol, and a simulation gets the
// very same arrivals.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/erased.hpp"

namespace parley::deploy {

// Set for the nodes of a run with such a load, to the text of its Offer.
inline constexpr const char* kOfferVariable = "PARLEY_OFFER";
inline constexpr std::string_view kRequestType = "OfferedRequest";

struct Offer {
  double rate = 0;     // per second, of all processes together
  double seconds = 0;  // from tick 0
  std::uint64_t seed = 0;
  std::uint32_t payload_bytes = 0;
  std::vector<std::uint32_t> processes = {};  // they take the requests in turn
};

std::string write_offer(const Offer& offer);
// REQUIRES: write_offer() wrote the text.
Offer read_offer(const std::string& text);

struct DueRequest {
  std::uint64_t number = 0;  // from 0, in order of time
  ProcessId process;
  std::uint64_t micros = 0;  // from tick 0
};

// A Poisson process. REQUIRES: the offer has a rate and a process.
class RequestArrivals {
 public:
  explicit RequestArrivals(Offer offer);

  // None after the last.
  const std::optional<DueRequest>& next() const { return next_; }
  void advance();

 private:
  void draw(std::uint64_t number);

  Offer offer_;
  Rng rng_;
  double seconds_ = 0;
  std::optional<DueRequest> next_;
};

// The protocol's message for a request; null if it has none.
const reflect::Type* request_type(const ProtocolTable& table);
// Its fields `number` and `payload` are filled in. It needs neither.
bool has_payload(const reflect::Type& request);
// REQUIRES: there is such a type.
Erased::Message make_request(const ProtocolTable& table, std::uint64_t number, std::uint32_t payload_bytes);

// When a request is done. Only the outputs of the process that took it count.
enum class Completion : std::uint8_t {
  kUndefined,
  kHeld,       // an output holds the request unaltered, as a committed entry of a log does
  kOperation,  // the operation ends that the process began next, by the problem's operation_of
  kPayment,    // the payer has signed a payment; each one that it gives up is a failed request
};
Completion completion_of(const ErasedConfig& config);

struct EndedRequest {
  std::uint64_t number = 0;
  bool has_failed = false;
  bool is_repeated = false;  // it had ended, and a second output holds it
};

// The requests that one process has taken since its last start, and that have not ended.
class OpenRequests {
 public:
  OpenRequests(Completion completion, std::uint32_t payload_bytes)
      : completion_(completion), payload_bytes_(payload_bytes) {}

  // Before the step that takes it. REQUIRES: numbers rise.
  void take(std::uint64_t number) { waiting_.insert(waiting_.end(), number); }
  // Those that this output of the process ends, or is the first to repeat.
  std::vector<EndedRequest> observe(const Erased::Output& output);
  bool empty() const { return waiting_.empty() && begun_.empty(); }

 private:
  std::uint64_t take_oldest() { return waiting_.extract(waiting_.begin()).value(); }
  void end_those_within(reflect::ConstRef value, std::vector<EndedRequest>& ended);

  Completion completion_;
  std::uint32_t payload_bytes_;
  std::set<std::uint64_t> waiting_;
  std::set<std::uint64_t> held_once_;
  std::multimap<std::uint64_t, std::uint64_t> begun_;  // by the id of their operation
};

}  // namespace parley::deploy
