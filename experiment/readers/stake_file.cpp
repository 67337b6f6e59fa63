#include "experiment/readers/stake_file.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <numeric>
#include <set>

#include "experiment/document.hpp"
#include "experiment/readers/genesis_stake.hpp"
#include "protocols/core/weights.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/table_text.hpp"
#include "support/text_file.hpp"

namespace parley::experiment {
namespace {

// Not through a double, which has only 53 bits.
std::uint64_t parse_power(std::string_view text, const std::string& file, const std::string& place) {
  std::uint64_t power = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), power);
  if (error == std::errc() && end == text.data() + text.size() && power > 0 && power <= kMaxTotalStake) return power;
  throw InputError(file, place, "expected a whole voting power from 1 to 2^60, found " + support::write_json(text));
}

// Pages that overlap, or a row that was pasted twice, would count a validator's power twice.
class SeenValidators {
 public:
  explicit SeenValidators(const std::string& file) : file_(file) {}

  void add(std::string_view kind, std::string_view identity, const std::string& place) {
    if (identity.empty()) return;
    const bool is_hex = identity.find_first_not_of("0123456789abcdefABCDEFx") == std::string_view::npos;
    const std::string key = is_hex ? support::folded_label(identity) : std::string(identity);
    if (const auto [first, is_new] = places_.emplace(std::pair(std::string(kind), key), place); !is_new)
      throw InputError(file_, place,
                       fmt::format("expected each validator once; {} has the same {}", first->second, kind));
  }

 private:
  const std::string& file_;
  std::map<std::pair<std::string, std::string>, std::string> places_;
};

void require_whole_set(const Place& holder, std::size_t count) {
  // The Cosmos SDK has its total under "pagination", and 0 there if it did not count.
  for (const Place& place : {holder, holder.find("pagination").value_or(holder)}) {
    if (!place.json().is_object()) continue;
    const nlohmann::json total = place.json().value("total", nlohmann::json(0));
    const nlohmann::json next = place.json().value("next_key", nlohmann::json());
    const std::string stated = total.is_string() ? total.get<std::string>() : total.dump();
    const bool goes_on = next.is_string() && !next.get<std::string>().empty();
    if (goes_on || (stated != "0" && stated != std::to_string(count)))
      place.fail_at(goes_on ? "next_key" : "total",
                    fmt::format("expected the whole set; this page has {} validators", count));
  }
}

std::vector<std::uint64_t> powers_in_json(std::string_view text, const std::string& file) {
  const nlohmann::json document = support::parse_json(text, file);
  Place holder(document, file);
  for (const char* wrapper : {"result", "genesis"})
    if (!holder.has("validators") && holder.has(wrapper)) holder = holder.require(wrapper);
  const auto lacks = [&](const char* name) { return !holder.has(name) || holder.json()[name].empty(); };
  const std::optional<Place> application = lacks("app_state") ? std::nullopt : holder.find("app_state");
  if (lacks("validators") && !lacks("consensus")) holder = holder.require("consensus");
  const std::optional<Place> listed =
      lacks("validators") && application ? provided_validators(*application) : holder.require("validators");
  if (!listed) return genesis_powers(*application);
  const auto number_at = [&](const Place& place) {
    return parse_power(place.json().is_string() ? place.text() : place.json().dump(), file, place.path());
  };
  std::vector<std::uint64_t> powers;
  SeenValidators seen(file);
  for (const Place& validator : listed->elements()) {
    powers.push_back(number_at(validator.require(validator.has("voting_power") ? "voting_power" : "power")));
    for (const char* kind : {"address", "pub_key"})
      if (const auto id = validator.find(kind); id && !id->json().empty())
        seen.add(kind, id->json().is_string() ? id->json().get<std::string>() : id->json().dump(), validator.path());
  }
  require_whole_set(holder, powers.size());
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

bool is_all_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

class StakeTable {
 public:
  StakeTable(std::string_view text, const std::string& file, const std::string& column) : file_(file), seen_(file) {
    support::TableReader reader(text, file);
    if (!reader.next(first_)) return;
    const std::optional<std::size_t> headed = power_column(first_, file, column);
    is_headed_ = headed.has_value();
    column_ = headed.value_or(first_.fields.size() - 1);
    if (!is_headed_) add(first_);
    for (support::TableRow row; reader.next(row);) add(row);
    refuse_hidden_rows(text);
    if (looks_grouped_ && !is_numbered_)
      fail(first_.line, "a heading, or powers without separators; each row may be one number or two");
  }

  const std::vector<std::uint64_t>& powers() const { return powers_; }

 private:
  [[noreturn]] void fail(std::size_t line, const std::string& expected) const {
    throw InputError(file_, fmt::format("line {}", line), "expected " + expected);
  }

  void add(const support::TableRow& row) {
    const std::vector<std::string_view>& fields = row.fields;
    if (fields.size() <= column_ || fields.size() > first_.fields.size())
      fail(row.line, fmt::format("{} fields, found {}", first_.fields.size(), fields.size()));
    const std::string place = fmt::format("line {}", row.line);
    const std::uint64_t power = parse_power(fields[column_], file_, place);
    if (is_sum(row, power)) fail(row.line, "a validator, found the sum of the rows above; remove this row");
    for (std::size_t at = 0; at < fields.size(); ++at)
      if (at != column_) identify(row, at, place);
    looks_grouped_ = looks_grouped_ && !is_headed_ && fields.size() == 2 && is_all_digits(fields[0]) &&
                     fields[0].size() <= 3 && fields[1].size() == 3 && (row.delimiter == ',' || row.delimiter == ' ');
    is_numbered_ = is_numbered_ && fields[0] == std::to_string(powers_.size() + (first_.fields[0] == "0" ? 0 : 1));
    powers_.push_back(power);
    sum_ += power;
  }

  // A validator may be called "Total", or have half of the power, but hardly both.
  bool is_sum(const support::TableRow& row, std::uint64_t power) const {
    const auto says_so = [](std::string_view field) {
      const std::string label = support::folded_label(field);
      return label.find("total") != std::string::npos || label.starts_with("sum");
    };
    const bool has_no_label = powers_.size() > 1 && row.fields.front().empty();
    return power == sum_ && (has_no_label || std::ranges::any_of(row.fields, says_so));
  }

  // Anybody may take a name that is in use, so by its name only a whole row is a repetition.
  void identify(const support::TableRow& row, std::size_t at, const std::string& place) {
    static const std::set<std::string_view> unique{"address",          "operatoraddress", "validatoraddress", "id",
                                                   "consensusaddress", "pubkey",          "publickey"};
    static const std::set<std::string_view> names{"name", "moniker", "validator"};
    std::string heading = is_headed_ ? support::folded_label(first_.fields[at]) : "name";
    std::erase_if(heading, [](char c) { return c == ' ' || c == '_' || c == '-'; });
    if (unique.contains(heading)) seen_.add(first_.fields[at], row.fields[at], place);
    if (names.contains(heading) && !row.fields[at].empty())
      seen_.add(heading + " and power", fmt::to_string(fmt::join(row.fields, "\n")), place);
  }

  // The reader takes the row of a validator called "#1" for a comment, and a failed formula too.
  void refuse_hidden_rows(std::string_view text) const {
    for (std::size_t line = 1; !text.empty(); ++line) {
      const std::string_view rest = support::trim(support::take_line(text));
      for (const std::string_view error : {"#N/A", "#DIV/0!", "#REF!", "#VALUE!", "#NAME?", "#NUM!", "#NULL!"})
        if (rest.starts_with(error)) fail(line, fmt::format("a validator, found a spreadsheet's {}", error));
      const std::size_t marks = rest.find_first_not_of("#%");
      if (column_ == 0 || marks == 0 || marks == std::string_view::npos || rest[marks] == ' ') continue;
      support::TableRow row;
      try {
        support::TableReader(rest.substr(marks), file_).next(row);
      } catch (const InputError&) {
        continue;  // a comment may have any quotes
      }
      if (row.delimiter == first_.delimiter && row.fields.size() > column_ && is_all_digits(row.fields[column_]))
        fail(line, fmt::format("quotes around a name that begins with {}, or a blank after it in a comment", rest[0]));
    }
  }

  const std::string& file_;
  SeenValidators seen_;
  support::TableRow first_;
  bool is_headed_ = false;
  std::size_t column_ = 0;
  std::vector<std::uint64_t> powers_;
  std::uint64_t sum_ = 0;
  bool looks_grouped_ = true;  // all rows are like 12,345
  bool is_numbered_ = true;    // the first column counts the rows
};

}  // namespace

std::vector<std::uint64_t> parse_stake(std::string_view text, const std::string& file, const std::string& column) {
  const std::size_t first = text.find_first_not_of(" \t\n");
  const bool is_json = first != std::string_view::npos && text[first] == '{';
  if (is_json && !column.empty()) throw InputError(file, "", "expected a table, since a column is named");
  // Block explorers head the rank with "#", which is no comment.
  if (text.starts_with("#,") || text.starts_with("#;")) text.remove_prefix(1);
  std::vector<std::uint64_t> powers = is_json ? powers_in_json(text, file) : StakeTable(text, file, column).powers();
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

}  // namespace parley::experiment
