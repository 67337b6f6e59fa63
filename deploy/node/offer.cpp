#include "deploy/node/offer.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sstream>

#include "protocols/core/problems/operations.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::deploy {
namespace {

bool is_request_type(const reflect::Type& type) {
  return type.kind == reflect::Kind::kStruct && type.name == kRequestType;
}

std::optional<std::size_t> request_field(const reflect::Type& request, std::string_view name, reflect::Kind kind) {
  const auto at = static_cast<std::size_t>(std::ranges::find(request.names, name) - request.names.begin());
  if (at >= request.names.size() || request.parts[at]->kind != kind) return std::nullopt;
  return at;
}

// A narrower number would wrap, and one request would pass for another.
std::optional<std::size_t> number_field(const reflect::Type& request) {
  const std::optional<std::size_t> at = request_field(request, "number", reflect::Kind::kInteger);
  if (!at || request.parts[*at]->size < sizeof(std::uint32_t)) return std::nullopt;
  return at;
}

std::optional<std::size_t> payload_field(const reflect::Type& request) {
  const std::optional<std::size_t> bytes = request_field(request, "payload", reflect::Kind::kBytes);
  return bytes ? bytes : request_field(request, "payload", reflect::Kind::kString);
}

// Payloads differ, as far as they are long enough.
std::string payload_of(std::uint64_t number, std::uint32_t bytes) {
  std::string text = std::to_string(number);
  text.resize(bytes, '.');
  return text;
}

bool may_hold_request(const reflect::Type& type, std::set<const reflect::Type*>& seen) {
  if (is_request_type(type)) return number_field(type).has_value();
  return seen.insert(&type).second &&
         std::ranges::any_of(type.parts, [&](const reflect::Type* part) { return may_hold_request(*part, seen); });
}

}  // namespace

std::string write_offer(const Offer& offer) {
  return fmt::format("{} {} {} {} {}", offer.rate, offer.seconds, offer.seed, offer.payload_bytes,
                     fmt::join(offer.processes, " "));
}

Offer read_offer(const std::string& text) {
  Offer offer;
  std::istringstream words(text);
  words >> offer.rate >> offer.seconds >> offer.seed >> offer.payload_bytes;
  for (std::uint32_t id = 0; words >> id;) offer.processes.push_back(id);
  check(offer.rate > 0 && !offer.processes.empty(), "an offer has a rate and a process");
  return offer;
}

RequestArrivals::RequestArrivals(Offer offer) : offer_(std::move(offer)), rng_(Rng::stream(offer_.seed, 3)) {
  draw(0);
}

void RequestArrivals::advance() {
  if (next_) draw(next_->number + 1);
}

void RequestArrivals::draw(std::uint64_t number) {
  seconds_ -= std::log(1 - rng_.unit()) / offer_.rate;
  next_.reset();
  if (seconds_ >= offer_.seconds) return;
  next_ = {number, ProcessId{offer_.processes[number % offer_.processes.size()]},
           static_cast<std::uint64_t>(seconds_ * 1e6)};
}

const reflect::Type* request_type(const ProtocolTable& table) {
  const reflect::Type& message = *table.values[value_slot::kMessage].type;
  if (message.kind != reflect::Kind::kVariant) return is_request_type(message) ? &message : nullptr;
  const auto found = std::ranges::find_if(message.parts, [](const auto* part) { return is_request_type(*part); });
  return found == message.parts.end() ? nullptr : *found;
}

bool has_payload(const reflect::Type& request) {
  return payload_field(request).has_value();
}

Erased::Message make_request(const ProtocolTable& table, std::uint64_t number, std::uint32_t payload_bytes) {
  auto message = Erased::Message::default_of(table);
  const reflect::Type& type = *request_type(table);
  reflect::Ref request = message.ref();
  if (request.type != &type) {
    const auto kinds = request.type->parts;
    request.type->reset(request.data, static_cast<std::size_t>(std::ranges::find(kinds, &type) - kinds.begin()));
    request = reflect::active_alternative(request);
  }
  const reflect::Fields fields(request);
  if (const auto at = number_field(type)) reflect::store(fields[*at], number);
  if (const auto at = payload_field(type)) {
    const std::string text = payload_of(number, payload_bytes);
    reflect::with_blob(fields[*at], [&](auto& blob) { blob.assign(text.begin(), text.end()); });
  }
  return message;
}

Completion completion_of(const ErasedConfig& config) {
  std::set<const reflect::Type*> seen;
  const problems::OperationRule rule = problems::operation_rule<Erased>(config);
  if (rule == problems::OperationRule::kDeclared) return Completion::kOperation;
  if (may_hold_request(*config.table().values[value_slot::kOutput].type, seen)) return Completion::kHeld;
  return rule == problems::OperationRule::kPayments ? Completion::kPayment : Completion::kUndefined;
}

void OpenRequests::end_those_within(reflect::ConstRef value, std::vector<EndedRequest>& ended) {
  if (!is_request_type(*value.type))
    return reflect::for_each_part(value, [&](reflect::ConstRef part) { end_those_within(part, ended); });
  const std::optional<std::size_t> at = number_field(*value.type);
  if (!at) return;
  const reflect::Fields fields(value);
  const std::uint64_t number = reflect::load(fields[*at]);
  if (!waiting_.contains(number) && !held_once_.contains(number)) return;
  // A Byzantine leader can have another payload committed under this number. The request itself is then still open.
  bool is_intact = true;
  if (const auto payload = payload_field(*value.type))
    reflect::with_blob(fields[*payload], [&](const auto& blob) {
      is_intact = std::ranges::equal(blob, payload_of(number, payload_bytes_),
                                     [](auto held, char sent) { return static_cast<char>(held) == sent; });
    });
  if (!is_intact) return;
  const bool is_repeated = held_once_.erase(number) > 0;
  if (!is_repeated) held_once_.insert(waiting_.extract(number));
  ended.push_back({number, false, is_repeated});
}

std::vector<EndedRequest> OpenRequests::observe(const Erased::Output& output) {
  using Mark = problems::OperationMark::Kind;
  std::vector<EndedRequest> ended;
  if (empty() && held_once_.empty()) return ended;
  if (completion_ == Completion::kHeld) {
    end_those_within(output.ref(), ended);
  } else if (completion_ == Completion::kPayment) {
    const auto mark = problems::standard_mark(problems::OperationRule::kPayments, {}, output.ref());
    if (!mark) return ended;
    const bool has_failed = mark->kind == Mark::kGivesUp;
    for (std::uint64_t left = has_failed ? mark->id : 1; left > 0 && !waiting_.empty(); --left)
      ended.push_back({take_oldest(), has_failed});
  } else if (const std::optional<Operation> operation = ErasedProblem::operation_of(output)) {
    if (!operation->ends && !waiting_.empty()) begun_.emplace(operation->id, take_oldest());
    if (const auto open = begun_.lower_bound(operation->id);
        operation->ends && open != begun_.end() && open->first == operation->id)
      ended.push_back({begun_.extract(open).mapped()});
  }
  return ended;
}

}  // namespace parley::deploy
