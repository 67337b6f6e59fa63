#include "checker/campaign/shrink/spelled_run.hpp"

#include "checker/campaign/shrink/record_trace.hpp"
#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

void note_said(reflect::ConstRef value, std::size_t at, SpelledRun& run) {
  run.first_said.try_emplace(name_of_value(value), at);
  for_each_named(value, {}, [&](reflect::ConstRef part, std::string_view) { note_said(part, at, run); });
}

}  // namespace

ValueName name_of_value(reflect::ConstRef value) {
  if (value.type->kind != reflect::Kind::kInteger) return {value.type, reflect::bytes_of(value)};
  const std::uint64_t number = reflect::load(value);
  return {nullptr, reflect::bytes_of(reflect::const_ref(number))};
}

SpelledRun spell_out(const ErasedConfig& config, const Case& found, bool spells_strategies) {
  const MixedConfig<Erased> mixed(config, found.plan);
  const ProcessSet liars = discounted(found.plan, false);
  world::World<Mixed<Erased>> reference(mixed, Mixed<Erased>::correct(mixed));
  SpelledRun run{{}, found.lost_keys};
  // By sender, the first message that may be altered. Choice 0 is harmless in every strategy.
  std::vector<std::size_t> altered_from(reference.size(), SIZE_MAX);
  const auto may_be_altered = [&](const Item& item) {
    return item.kind == world::EventKind::kDeliver && item.key.sequence >= altered_from[item.key.from.value] &&
           item.key.sequence < reference.sent(item.key.from).size();
  };
  for (std::size_t at = 0; at + (found.failure ? 1 : 0) < found.completion_from; ++at) {
    const Item& item = found.items[at];
    const std::size_t first = reference.sent(item.process).size();
    world::Event<Mixed<Erased>> event = event_of(reference, item).value();
    event.choices = item.choices;
    reference.apply(event);
    if (!liars.contains(item.process)) {
      for (std::size_t next = first; next < reference.sent(item.process).size(); ++next)
        note_said(reference.sent(item.process)[next].message.ref(), at, run);
    } else if (item.forged != nullptr || may_be_altered(item) || std::ranges::any_of(item.choices, std::identity())) {
      altered_from[item.process.value] = std::min(altered_from[item.process.value], first);
    }
  }
  const auto is_spelled = [&](const Item& item) {
    return spells_strategies && may_be_altered(item) && !liars.contains(item.process);
  };
  std::size_t length = found.items.size();
  while (length > found.completion_from && !is_spelled(found.items[length - 1])) --length;
  run.items.assign(found.items.begin(), found.items.begin() + static_cast<std::ptrdiff_t>(length));
  for (Item& item : run.items) {
    if (!is_spelled(item)) continue;
    run.losses.push_back({item.key, item.process});
    item.kind = world::EventKind::kInject;
    item.forged = std::make_shared<Erased::Message>(reference.sent(item.key.from)[item.key.sequence].message);
  }
  return run;
}

}  // namespace parley::faults::campaign
