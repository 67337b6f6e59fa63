#include "explain/tampering.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::explain {
namespace {

// Of one receiver.
struct Mail {
  std::vector<const world::TraceSend*> honest;
  std::vector<const world::TraceSend*> sent;
};

// Removes and returns the first that `matches`.
template <class Matches>
const world::TraceSend* take_send(std::vector<const world::TraceSend*>& sends, const Matches& matches) {
  const auto found = std::ranges::find_if(sends, matches);
  if (found == sends.end()) return nullptr;
  const world::TraceSend* send = *found;
  sends.erase(found);
  return send;
}

}  // namespace

std::vector<std::uint32_t> receivers_of(const world::TraceSend& send, std::uint32_t sender, std::uint32_t servers) {
  if (send.to) return *send.to;
  std::vector<std::uint32_t> all;
  for (std::uint32_t id = 0; id < servers; ++id)
    if (id != sender) all.push_back(id);
  return all;
}

void TamperingLog::compare(std::size_t step, std::uint32_t sender, const std::vector<world::TraceSend>& honest,
                           const std::vector<world::TraceSend>& sent) {
  std::map<std::uint32_t, Mail> mails;
  for (const world::TraceSend& send : honest)
    for (const std::uint32_t to : receivers_of(send, sender, servers_)) mails[to].honest.push_back(&send);
  for (const world::TraceSend& send : sent)
    for (const std::uint32_t to : receivers_of(send, sender, servers_))
      if (take_send(mails[to].honest, [&](const auto* other) { return other->text == send.text; }) == nullptr)
        mails[to].sent.push_back(&send);
  for (auto& [to, mail] : mails) {
    for (const world::TraceSend* send : mail.sent) {
      const world::TraceSend* original = take_send(
          mail.honest, [&](const auto* other) { return traces::kind_of(other->text) == traces::kind_of(send->text); });
      note(sender, to, {step, {to}, original == nullptr ? "" : original->text, send->text, send->sequence});
    }
    for (const world::TraceSend* send : mail.honest) note(sender, to, {step, {to}, send->text, ""});
  }
}

void TamperingLog::note(std::uint32_t sender, std::uint32_t receiver, Tampering tampering) {
  if (tampering.sent.empty()) ++withheld_[{sender, receiver, tampering.honest}];
  if (tampering.honest.empty()) {
    const auto held = withheld_.find({sender, receiver, tampering.sent});
    tampering.is_late = held != withheld_.end();
    if (tampering.is_late && --held->second == 0) withheld_.erase(held);
  }
  const auto identity = [](const Tampering& of) { return std::tie(of.sequence, of.is_late, of.honest, of.sent); };
  for (auto known = found_.rbegin(); known != found_.rend() && known->step == tampering.step; ++known)
    if (identity(*known) == identity(tampering)) return known->to.push_back(receiver);
  found_.push_back(std::move(tampering));
}

std::span<const Tampering> tamperings_at(const std::vector<Tampering>& tamperings, std::size_t step) {
  return {std::ranges::lower_bound(tamperings, step, {}, &Tampering::step),
          std::ranges::upper_bound(tamperings, step, {}, &Tampering::step)};
}

const Tampering* tampering_behind(const std::vector<Tampering>& tamperings, const world::TraceStep& step,
                                  std::size_t sent_at) {
  for (const Tampering& tampering : tamperings_at(tamperings, sent_at))
    if (!tampering.sent.empty() && tampering.sequence == step.sequence &&
        std::ranges::count(tampering.to, step.process) > 0)
      return &tampering;
  return nullptr;
}

std::vector<traces::Difference> differences_of(const Tampering& tampering, const traces::TypedValues* typed) {
  if (tampering.honest.empty() || tampering.sent.empty()) return {};
  traces::ValueTable values(typed);
  const traces::ValueId honest = values.add(tampering.honest);
  return values.compare(honest, values.add(tampering.sent), kValueWidth);
}

std::string describe(const Tampering& tampering) {
  const std::string to = process_names(tampering.to);
  if (tampering.sent.empty()) return fmt::format("withholds {} from {}", traces::kind_of(tampering.honest), to);
  const char* how = !tampering.honest.empty() ? "an altered" : tampering.is_late ? "a delayed" : "an extra";
  return fmt::format("sends {} {} {}", to, how, traces::kind_of(tampering.sent));
}

std::string process_names(const std::vector<std::uint32_t>& processes) {
  constexpr std::size_t kMaxNamed = 8;
  if (processes.empty()) return "nobody";
  if (processes.size() <= kMaxNamed) return fmt::format("p{}", fmt::join(processes, ", p"));
  return fmt::format("p{} and {} more", fmt::join(processes.begin(), processes.begin() + kMaxNamed, ", p"),
                     processes.size() - kMaxNamed);
}

}  // namespace parley::explain
