#include "targets/servers/calendar.hpp"

#include <array>
#include <ctime>

#include "support/environment.hpp"

namespace parley::servers {
namespace {

constexpr const char* kDateFormat = "%Y-%m-%dT%H:%M:%SZ";

}  // namespace

std::int64_t date_of_new_runs() {
  constexpr std::int64_t kHour = 3600;
  constexpr std::int64_t kDay = 24 * kHour;
  if (const std::string given = variable_or("PARLEY_DATE"); !given.empty()) {
    const nlohmann::json text = given;
    return read_date({text, "PARLEY_DATE"});
  }
  return (std::time(nullptr) + kHour) / kDay * kDay + kDay - kHour;
}

std::string date_text(std::int64_t date) {
  const std::time_t time = date;
  std::tm parts{};
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), kDateFormat, gmtime_r(&time, &parts))};
}

std::int64_t read_date(const support::Place& place) {
  std::tm parts{};
  strptime(place.text().c_str(), kDateFormat, &parts);
  const std::int64_t date = timegm(&parts);
  const int year = 1900 + parts.tm_year;
  if (year < 1971 || year > 2200 || date_text(date) != place.text())
    place.fail("expected a time such as 2026-05-01T23:00:00Z, in the years 1971 to 2200");
  return date;
}

}  // namespace parley::servers
