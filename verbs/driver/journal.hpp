// All that a campaign has learned. Its result and its page are made from this, and --resume continues from it.
#pragma once

#include "verbs/driver/route.hpp"

namespace parley::driver {

// The findings of one cause, or the undecided runs of one property, and the example that is kept of them.
struct Group {
  Cause cause;
  bool is_violation = true;
  bool is_shrunk = true;
  bool is_known = false;
  std::set<std::string> violated = {};  // by any of its runs
  std::uint64_t count = 1;
  std::uint64_t first_run = 0;
  std::uint64_t last_run = 0;
  std::string stem = {};
  std::vector<std::string> lines = {};
  // These three are the recorder's.
  std::vector<std::string> files = {};
  std::string replay = {};
  nlohmann::json explanation = {};
  bool is_missing = false;  // its files have gone

  bool is_new_finding() const { return is_violation && !is_known; }
};

// What the batches have said of one property.
struct Tally {
  PropertyVerdict violation;     // the first, if `violations` is not 0
  PropertyVerdict other;         // the weightiest of the rest
  std::uint64_t violations = 0;  // batches
  std::uint64_t undecided = 0;
  std::uint64_t holding_runs = 0;
};

struct Journal {
  static constexpr std::size_t kMostFeatures = 50'000;
  static constexpr std::size_t kMostGroups = 25;  // of one property

  std::string title;
  std::map<std::string, std::string> identity;  // digests of what is tested, by what people call it
  std::uint64_t next_job = 0;
  std::uint64_t batches = 0;
  Spent total;
  Spent of_budget;           // since the budget was last renewed
  bool is_complete = false;  // that budget is used up

  std::vector<Tally> tallies;
  std::map<std::string, double> metrics;
  std::map<std::string, std::string> facts;
  std::vector<std::string> lines;
  nlohmann::json details = nlohmann::json::object();
  std::uint64_t longest_batch = 0;  // in runs; a search's lines and details come from it

  std::vector<Group> groups;
  std::uint64_t ungrouped = 0;  // findings beyond kMostGroups

  std::string feature_name;
  std::set<std::uint32_t> features;
  std::vector<std::pair<std::uint64_t, std::size_t>> growth;  // runs and features, when those grew
  nlohmann::json verdicts = nlohmann::json::array();          // as the last command ended; empty until then

  void add_features(const Features& reached);
  std::uint64_t last_new_run() const { return growth.empty() ? 0 : growth.back().first; }
  // Whether the second half of the runs has reached a new feature.
  bool is_growing() const { return 2 * last_new_run() > total.runs; }
};

std::string journal_text(const Journal& journal);
// Throws InputError.
Journal parse_journal(std::string_view text, const std::string& file);

// For other ranks. An example keeps only its cause, and a trace becomes a file.
std::string encode_batches(const std::vector<Batch>& batches);
std::vector<Batch> decode_batches(const std::string& text);
std::vector<experiment::KeptFile> files_of(const VerbResult& result);

}  // namespace parley::driver
