#include "checker/campaign/shrink/knowledge.hpp"

#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

// The values that are too long to guess.
void for_each_secret(reflect::ConstRef value, FunctionRef<void(Bytes)> visit) {
  using reflect::Kind;
  const Kind kind = value.type->kind;
  if (is_opaque(*value.type) || kind == Kind::kBytes || kind == Kind::kString ||
      (kind == Kind::kInteger && reflect::load(value) >= kLeastHash))
    visit(reflect::bytes_of(value));
  for_each_named(value, {}, [&](reflect::ConstRef part, std::string_view) { for_each_secret(part, visit); });
}

}  // namespace

void inherit_guesses(const MadeUp& original, const MadeUp& edited, Guesses& guesses) {
  std::set<Bytes> allowed;
  for_each_secret(edited->ref(), [&](Bytes secret) { allowed.insert(std::move(secret)); });
  for_each_secret(original->ref(), [&](const Bytes& secret) {
    if (!guesses[original].contains(secret)) allowed.erase(secret);
  });
  guesses.try_emplace(edited, std::move(allowed));
}

void Knowledge::read(const std::vector<std::vector<Packet>>& inboxes) {
  read_.resize(inboxes.size());
  for (std::size_t to = 0; to < inboxes.size(); ++to) {
    for (const Packet& packet : std::span(inboxes[to]).subspan(std::exchange(read_[to], inboxes[to].size()))) {
      const reflect::ConstRef message = packet.payload->message.ref();
      if (liars_.contains({packet.from}) || liars_.contains({packet.to}))
        for_each_secret(message, [&](Bytes secret) { secrets_.insert(std::move(secret)); });
      if (!payloads_.insert(packet.payload.get()).second) continue;
      reflect::for_each_signed(message, [&](const reflect::SignedView& part) {
        statements_.emplace(part.whole.type->statement, bytes_of(part.whole));
      });
    }
  }
}

bool Knowledge::allows(const MadeUp& message, const std::vector<std::vector<Packet>>& inboxes) {
  constexpr std::size_t kOneCharacter = 2;  // bytes, with its length
  bool is_forgery = false;
  reflect::for_each_signed(message->ref(), [&](const reflect::SignedView& part) {
    if (liars_.contains(part.signer)) return;
    read(inboxes);
    is_forgery |= !statements_.contains({part.whole.type->statement, bytes_of(part.whole)});
  });
  std::set<Bytes> guessed;
  for_each_secret(message->ref(), [&](const Bytes& secret) {
    read(inboxes);
    if (secret.size() > kOneCharacter && !secrets_.contains(secret)) guessed.insert(secret);
  });
  return !is_forgery && std::ranges::includes(guesses_.try_emplace(message, guessed).first->second, guessed);
}

}  // namespace parley::faults::campaign
