// The date on which a run begins in virtual time, as a Unix time.
#pragma once

#include "support/place.hpp"

namespace parley::servers {

// That of PARLEY_DATE, or else the next 23:00 UTC: a certificate that was just made is valid, and a seed gives the same
// runs for a day. Throws InputError.
std::int64_t date_of_new_runs();

// Such as 2026-05-01T23:00:00Z.
std::string date_text(std::int64_t date);
// Throws InputError.
std::int64_t read_date(const support::Place& place);

}  // namespace parley::servers
