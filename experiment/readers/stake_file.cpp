#include "experiment/readers/stake_file.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <numeric>
#include <set>

#include "experiment/document.hpp"
#include "protocols/core/weights.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::cli {
namespace {

// Not through a double, which has only 53 bits.
std::uint64_t parse_power(std::string_view text, const std::string& file, const std::string& place) {
  std::uint64_t power = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), power);
  if (error == std::errc() && end == text.data() + text.size() && power > 0 && power <= kMaxTotalStake) return power;
  throw InputError(file, place, "expected a whole voting power from 1 to 2^60, found " + faults::write_json(text));
}

std::vector<std::uint64_t> powers_in_json(std::string_view text, const std::string& file) {
  const nlohmann::json document = faults::parse_json(text, file);
  Place holder(document, file);
  for (const char* wrapper : {"result", "genesis", "consensus"})
    if (!holder.has("validators") && holder.has(wrapper)) holder = holder.require(wrapper);
  const auto number_at = [&](const Place& place) {
    return parse_power(place.json().is_string() ? place.text() : place.json().dump(), file, place.path());
  };
  std::vector<std::uint64_t> powers;
  for (const Place& validator : holder.require("validators").elements())
    powers.push_back(number_at(validator.require(validator.has("voting_power") ? "voting_power" : "power")));
  if (const auto total = holder.find("total"); total && number_at(*total) != powers.size())
    total->fail(fmt::format("expected the whole set; this page has only {} validators", powers.size()));
  return powers;
}

// None if the row is no heading.
std::optional<std::size_t> power_column(const support::TableRow& row, const std::string& file,
                                        const std::string& column) {
  std::set<std::string> names{"power", "voting_power", "voting power", "stake", "weight", "tokens"};
  if (!column.empty()) names = {support::folded_label(column)};
  const auto is_named = [&](std::string_view field) { return names.contains(support::folded_label(field)); };
  if (std::ranges::count_if(row.fields, is_named) == 1)
    return static_cast<std::size_t>(std::ranges::find_if(row.fields, is_named) - row.fields.begin());
  if (column.empty() && row.fields.size() <= 2 && !row.fields.empty() && support::parse_number(row.fields.back()))
    return std::nullopt;
  throw InputError(file, fmt::format("line {}", row.line),
                   fmt::format("expected exactly one column headed {}; \"column\" beside \"file\" selects another",
                               fmt::join(names, " or ")));
}

std::vector<std::uint64_t> powers_in_table(std::string_view text, const std::string& file, const std::string& column) {
  std::vector<std::uint64_t> powers;
  support::TableReader reader(text, file);
  support::TableRow row;
  if (!reader.next(row)) return powers;
  const std::optional<std::size_t> headed = power_column(row, file, column);
  const std::size_t width = row.fields.size();
  const std::size_t at = headed.value_or(width - 1);
  for (bool has_row = !headed || reader.next(row); has_row; has_row = reader.next(row)) {
    const std::string place = fmt::format("line {}", row.line);
    if (row.fields.size() <= at || row.fields.size() > width)
      throw InputError(file, place, fmt::format("expected {} fields, found {}", width, row.fields.size()));
    powers.push_back(parse_power(row.fields[at], file, place));
  }
  return powers;
}

}  // namespace

std::vector<std::uint64_t> parse_stake(std::string_view text, const std::string& file, const std::string& column) {
  const std::size_t first = text.find_first_not_of(" \t\n");
  const bool is_json = first != std::string_view::npos && text[first] == '{';
  if (is_json && !column.empty()) throw InputError(file, "", "expected a table, since a column is named");
  std::vector<std::uint64_t> powers = is_json ? powers_in_json(text, file) : powers_in_table(text, file, column);
  if (powers.empty()) throw InputError(file, "", "expected at least one validator");
  if (check_weights(powers, static_cast<std::uint32_t>(powers.size())))
    throw InputError(file, "", "expected voting powers that add up to at most 2^60");
  return powers;
}

void list_stake(nlohmann::json& document, const std::filesystem::path& name) {
  constexpr std::size_t kMaxMib = 512;  // a genesis file also has the application's state
  if (!document.contains(nlohmann::json::json_pointer("/parameters/stake/file"))) return;
  const Place stake = Place(document, name.string()).require("parameters").require("stake");
  stake.only({"file", "column"});
  const std::filesystem::path file = name.parent_path() / stake.require("file").text();
  const std::string column = stake.has("column") ? stake.require("column").text() : "";
  const std::vector<std::uint64_t> powers = parse_stake(support::read_text_file(file, kMaxMib), file.string(), column);
  document["parameters"]["stake"] = powers;
  document.emplace("n", powers.size());
  document.emplace("t", (std::reduce(powers.begin(), powers.end()) - 1) / 3);
}

}  // namespace parley::cli
