#include "modules/hosted/functions.hpp"

namespace parley::hosted {
namespace {

using support::Place;

std::pair<std::uint32_t, std::uint32_t> read_pair(const Place& place) {
  const std::vector<Place> two = place.elements();
  if (two.size() != 2) place.fail("expected two numbers");
  return {two[0].whole(0, kMostSites), two[1].whole(1, kMostSites)};
}

}  // namespace

faults::ReportedFunction read_function(const Place& place) {
  place.only({"file", "name", "lines", "sites"});
  const auto [first, last] = read_pair(place.require("lines"));
  if (first == 0 || last < first) place.fail_at("lines", "expected its first and its last line");
  faults::ReportedFunction function{place.require("file").text(), place.require("name").text(), first, last};
  for (const Place& site : place.require("sites").elements())
    if (const std::uint32_t line = function.sites.emplace_back(read_pair(site)).second; line < first || line > last)
      site.fail("expected a line of this function");
  return function;
}

}  // namespace parley::hosted
