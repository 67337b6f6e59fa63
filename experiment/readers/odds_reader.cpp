#include "experiment/readers/odds_reader.hpp"

#include "checker/campaign/model/odds.hpp"
#include "experiment/readers/parameters.hpp"

namespace parley::cli {
namespace {

using faults::campaign::Odds;

// The default tells a chance from a weight, and bounds a size.
template <class T>
void read_odds_into(const Place& place, T& value) {
  constexpr unsigned kMostGrowth = 64;
  if constexpr (std::is_same_v<T, Odds::Levels>) {
    const std::vector<Place> levels = place.elements();
    if (levels.size() != value.size()) place.fail("expected four chances");
    for (std::size_t at = 0; at < value.size(); ++at) value[at] = levels[at].number(0, 1);
  } else if constexpr (std::is_floating_point_v<T>) {
    value = place.number(0, value <= 1 ? 1 : kMostGrowth * value);
  } else if constexpr (std::is_integral_v<T>) {
    value = static_cast<T>(place.whole(1, std::uint64_t{kMostGrowth} * value));
  } else {
    constexpr auto& kNames = reflect::kFieldNames<T>;
    parameters_detail::check_members(place, {kNames.begin(), kNames.end()});
    boost::pfr::for_each_field(value, [&](auto& field, std::size_t index) {
      if (const auto member = place.find(kNames[index])) read_odds_into(*member, field);
    });
  }
}

}  // namespace

std::shared_ptr<const Odds> read_odds(const Place& attack) {
  const auto given = attack.find("odds");
  const auto without = attack.find("without");
  if (!given && !without) return nullptr;
  const auto odds = std::make_shared<Odds>();
  if (given) read_odds_into(*given, *odds);
  if (odds->run.least_moves > odds->run.most_moves || odds->projection.least_fields > odds->projection.most_fields)
    attack.fail_at("odds", "expected no least number above its most");
  if (std::max(odds->lies.edit_again, odds->lies.invent_another) > 0.99 || odds->projection.slow_share == 0)
    attack.fail_at("odds", "expected edit_again and invent_another of at most 0.99, and slow_share above 0");
  if (std::max({odds->setup.edit, 3 * odds->setup.extra, odds->setup.inward}) > 1000)
    attack.fail_at("odds", "expected edit and inward of at most 1000, and extra of at most 333");
  std::vector<std::string> names;
  for (const auto& move : faults::campaign::move_kinds()) names.emplace_back(move.name);
  for (const Place& name : without ? without->elements() : std::vector<Place>())
    faults::campaign::move_kinds()[parameters_detail::read_word(name, names)].turn_off(*odds);
  return odds;
}

}  // namespace parley::cli
