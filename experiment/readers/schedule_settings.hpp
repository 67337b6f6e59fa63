// This folder turns JSON into an experiment: experiment.cpp reads the document with one reader for each part, such as
// network_reader.hpp, section_reader.hpp and parameters.hpp. This header has the keys of the explore section that
// select a search of checker/explore/schedules/.
#pragma once

#include <cstdint>
#include <optional>

#include "experiment/experiment.hpp"

namespace parley::experiment {

struct ScheduleSettings {
  std::optional<std::uint8_t> max_departures;
  bool is_timed = false;
  double clock_drift = 0;
  bool has_timer_budget = false;
};

// Throws InputError.
ScheduleSettings read_schedule_settings(const Place& section);
ScheduleSettings schedule_settings(const Experiment& experiment);

}  // namespace parley::experiment
