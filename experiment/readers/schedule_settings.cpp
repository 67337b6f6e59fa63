#include "experiment/readers/schedule_settings.hpp"

namespace parley::experiment {

ScheduleSettings read_schedule_settings(const Place& section) {
  constexpr double kLargestDrift = 10;
  ScheduleSettings settings;
  settings.has_timer_budget = section.has("timer_firings");
  if (const auto bound = section.find("max_departures"))
    settings.max_departures = static_cast<std::uint8_t>(bound->whole(0, UINT8_MAX));
  if (const auto timing = section.find("timing")) settings.is_timed = timing->one_of({"untimed", "timed"}) == 1;
  if (const auto drift = section.find("clock_drift")) settings.clock_drift = drift->number(0, kLargestDrift);
  return settings;
}

ScheduleSettings schedule_settings(const Experiment& experiment) {
  const Place root = experiment.place();
  const auto section = root.find("explore");
  return section ? read_schedule_settings(*section) : ScheduleSettings{};
}

}  // namespace parley::experiment
