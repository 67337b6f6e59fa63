#include "experiment/readers/odds_reader.hpp"

#include <sstream>

#include "checker/campaign/model/odds.hpp"
#include "experiment/readers/parameters.hpp"

namespace parley::experiment {
namespace {

using faults::campaign::Odds;

constexpr std::string_view kRetiredOdds =
    " archive/size_offset archive/start_weight archive/youth crashes/crash_another crashes/cut_before_write "
    " crashes/cut_this_step crashes/disk_restart crashes/hand_on crashes/hold_last_words crashes/stay_down "
    " instances/per_drawn lies/additions lies/carry_through lies/echo_to_author lies/echo_to_some "
    " lies/invent_another lies/only_aimed_lies lies/plan_ahead lies/shift lies/take_over lies/tell_all "
    " lies/tell_both lies/withhold_votes livelock/forget livelock/nagging_share livelock/nags livelock/repeat "
    " network/new_priorities network/opening_fault network/orphan_release network/second_partition "
    " network/shared_fate plans/client_loses_folder plans/server_loses_folder profile/crash_at_that_send "
    " profile/end_of_such_crashes profile/repeated_lie projection/busy_fields projection/busy_share "
    " projection/given_size projection/label_weight projection/least_fields projection/many_features "
    " projection/nested_weight projection/of_distinct projection/of_pairs projection/slow_fields "
    " projection/slow_share projection/with_orphans projection/with_output projection/with_peaks "
    " projection/with_peaks_anyway projection/with_witnesses run/least_moves run/links_stay_cut run/lose_held "
    " run/lose_some run/same_world run/silent_byzantine run/withdraw setup/drift setup/edit setup/extra setup/inward "
    " setup/timed_drift stable/begin_if_copyable stable/mend_first stable/pause time/aimed_wait time/slow_healing "
    " time/strike_after time/wait_in_outage ";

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

std::vector<std::string> retired_odds(const Place& attack) {
  std::vector<std::string> paths;
  std::istringstream retired{std::string(kRetiredOdds)};
  for (std::string path; retired >> path;)
    if (attack.json().contains(nlohmann::json::json_pointer("/odds/" + path))) paths.push_back(path);
  return paths;
}

std::shared_ptr<const Odds> read_odds(const Place& attack) {
  const auto given = attack.find("odds");
  const auto without = attack.find("without");
  if (!given && !without) return nullptr;
  const auto odds = std::make_shared<Odds>();
  if (given) {
    nlohmann::json current = given->json();
    for (const std::string& path : retired_odds(attack)) {
      const nlohmann::json::json_pointer pointer("/" + path);
      current[pointer.parent_pointer()].erase(pointer.back());
    }
    read_odds_into(Place(current, given->file(), given->path()), *odds);
  }
  if (odds->lies.edit_again > 0.99) attack.fail_at("odds", "expected edit_again of at most 0.99");
  std::vector<std::string> names;
  for (const auto& move : faults::campaign::move_kinds()) names.emplace_back(move.name);
  for (const Place& name : without ? without->elements() : std::vector<Place>())
    faults::campaign::move_kinds()[parameters_detail::read_word(name, names)].turn_off(*odds);
  return odds;
}

}  // namespace parley::experiment
