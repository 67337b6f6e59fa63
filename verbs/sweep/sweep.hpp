// Sweeps: wherever an experiment has a value, it may have {"sweep": [value, ...]}, and stands then for one experiment a
// value; with several sweeps, for one a combination. {"sweep": [...], "as": [...]} names the values, for people and
// plots; sweeps with the same "with" take their values together, and null takes the member away.
#pragma once

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "experiment/document.hpp"
#include "experiment/experiment.hpp"
#include "experiment/readers/single.hpp"
#include "experiment/run_length.hpp"

namespace parley::verbs {

struct SweepPoint {
  // The paths that are swept, as `--set` takes them, in order of the document, each with its value here or the value's
  // name; of paths that are swept together the first whose values have names, else the first.
  std::vector<std::pair<std::string, nlohmann::json>> at;
  // Of sweeps that go together the others, where their values are no sections.
  std::vector<std::pair<std::string, nlohmann::json>> with;
  Experiment experiment;
  // What people should know of how the document was read, a line each: the file, the place in it, and what becomes of
  // it.
  std::vector<std::string> notes;
  // For `up` on a QUANTAS document.
  experiment::RunLength length = {};
  std::string log_level = {};

  // "n = 7, network/loss = 0.1"
  std::string label() const;
};

// In order of the combinations: the last path changes fastest. An experiment that sweeps nothing is one point at no
// path, and each experiment of a document of QUANTAS is a point. Every point is a valid document. Throws InputError, of
// a point with its label.
std::vector<SweepPoint> read_sweep(const std::filesystem::path& file, const std::vector<std::string>& settings);
std::vector<SweepPoint> parse_sweep(const nlohmann::json& document, const std::filesystem::path& name);

// Keeps the points whose label contains one of `texts`; all if there are none. Throws InputError for a text that no
// label contains.
void select_points(const std::vector<std::string>& texts, std::vector<SweepPoint>& points);

}  // namespace parley::verbs

// Most folders use it.
namespace parley {
using verbs::SweepPoint;
}  // namespace parley
