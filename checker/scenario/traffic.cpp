#include "checker/scenario/traffic.hpp"

#include "checker/scenario/values.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::scenario {
namespace {

// The very statement, or else the first that matches.
std::optional<Bytes> find_statement(const Traffic& traffic, const Term& pattern, const reflect::Type& type) {
  std::optional<Bytes> found;
  for (const Letters* letters : {&traffic.delivered, &traffic.lost, &traffic.in_flight})
    for (const Letter& letter : *letters)
      reflect::for_each_signed(letter.packet.payload->message.ref(), [&](const reflect::SignedView& part) {
        if (part.signer.value != pattern.signers.back() || part.whole.type->statement != type.statement) return;
        const Term statement = term_of(part.whole);
        if (matches(pattern, statement) && (!found || format_term(pattern) == format_term(statement)))
          found = bytes_of(part.whole);
      });
  return found;
}

// A field that the term leaves out may have a default that no real node would decode.
std::string unset_enum(reflect::ConstRef value) {
  const reflect::Type& type = *value.type;
  if (type.kind == reflect::Kind::kEnum && !type.is_number() && type.enumerator_name(reflect::load(value)).empty())
    return "the message needs a value for its " + std::string(type.name);
  std::string found;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    if (found.empty()) found = unset_enum(part);
  });
  return found;
}

}  // namespace

const Term& Letter::term() const {
  if (!term_) term_ = message_term(packet.payload->message.ref());
  return *term_;
}

bool Letter::fits(const Step& step) const {
  const auto has = [](const Processes& list, std::uint32_t id) {
    return list.empty() || std::ranges::count(list, id) > 0;
  };
  return has(step.from, packet.from) && has(step.to, packet.to) && matches(step.term, term());
}

bool are_apart(const std::vector<Processes>& groups, std::uint32_t one, std::uint32_t other) {
  return std::ranges::any_of(groups, [&](const Processes& group) {
    return std::ranges::count(group, one) != std::ranges::count(group, other);
  });
}

bool Traffic::is_held(const Letter& letter) const {
  if (are_apart(partition, letter.packet.from, letter.packet.to)) return true;
  const auto rule = std::find_if(rules.rbegin(), rules.rend(), [&](const Step& step) { return letter.fits(step); });
  return rule != rules.rend() && rule->action == Action::kHold;
}

Forgery Traffic::forge(const Term& term, const faults::MixedConfig<Erased>& config) const {
  const auto message = std::make_shared<Erased::Message>(Erased::Message::default_of(config.table()));
  Forgery forgery{message, misfit(term, *message->ref().type, true)};
  if (!forgery.obstacle.empty()) return forgery;
  const auto quote = [&](const Term& part, const reflect::Type& type) {
    std::optional<Bytes> bytes = find_statement(*this, part, type);
    if (!bytes && forgery.obstacle.empty()) forgery.obstacle = "nobody has sent " + format_term(part);
    return bytes;
  };
  build_value(term, message->ref(), [&](const Term& part, reflect::Ref value) {
    if (config.liars.contains({part.signers.back()})) return false;
    if (const std::optional<Bytes> bytes = quote(part, *value.type)) reflect::assign_bytes(value, *bytes);
    return true;
  });
  // A signed field that the term leaves out would pass for a statement of p0.
  reflect::for_each_signed(forgery.message->ref(), [&](const reflect::SignedView& part) {
    if (!config.liars.contains(part.signer)) quote(term_of(part.whole), *part.whole.type);
  });
  if (forgery.obstacle.empty()) forgery.obstacle = unset_enum(forgery.message->ref());
  return forgery;
}

std::string Traffic::describe_links(const Step& step) const {
  constexpr std::size_t kWidth = 120;
  const Step any{.from = step.from, .to = step.to};
  std::string text;
  for (const Letter& letter : in_flight) {
    if (!letter.fits(any)) continue;
    if (text.size() > kWidth) return text + " and more";
    // A summary may leave out the very field that differs from the pattern.
    const std::string whole = format_term(letter.term());
    text += text.empty() ? "in flight: " : ", ";
    text += whole.size() <= 2 * kWidth ? whole : format_term(summary_of(letter.term()));
  }
  return text.empty() ? "nothing is in flight there" : text;
}

}  // namespace parley::scenario
