#include "verbs/driver/cause.hpp"

#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::driver {
namespace {

constexpr std::size_t kLongestNeed = 200;

}  // namespace

bool Cause::is_specific() const {
  return std::ranges::any_of(
      needs, [](const std::string& need) { return need == kNothingElse || need.starts_with(kPlaceNeed); });
}

void Cause::add_need(std::string_view text) {
  std::string need;
  for (const char c : text.substr(0, kLongestNeed)) {
    const bool is_kept = c > ' ' && c <= '~' && c != ',' && c != '#';
    if (is_kept || !need.ends_with(' ')) need += is_kept ? c : ' ';
  }
  if (!support::trim(need).empty()) needs.emplace(support::trim(need));
}

void Cause::add_message(std::string_view text) {
  const std::string plain = without_numbers(text);
  add_need(plain);
  if (plain.size() > kLongestNeed) add_need(plain.substr(std::max(kLongestNeed, plain.size() - kLongestNeed)));
}

void Cause::add_last_error(std::string_view text) {
  const std::size_t begin = text.find('{');
  if (begin == std::string_view::npos) return add_need("no error");
  const nlohmann::json body = nlohmann::json::parse(text.substr(begin), nullptr, false);
  if (!body.is_object()) return add_message(text.substr(begin));  // it was abbreviated
  // The text comes first, because one timeout has two codes: that of a read and that of a write.
  if (body.contains("text")) return add_message("error " + body["text"].dump());
  add_need("error " + body.value("code", nlohmann::json()).dump());
}

void Cause::add_exit(std::string_view account) {
  const std::string_view end = account.substr(0, account.find(';'));
  add_need(end.substr(end.find(' ') + 1));
  const std::size_t bar = account.rfind("| ");
  const std::size_t last = bar != std::string_view::npos ? bar : account.find(": ", end.size());
  if (last != std::string_view::npos) add_need(without_numbers(account.substr(last + 1)));
}

std::string Cause::line() const {
  std::vector<std::string> all(needs.begin(), needs.end());
  if (std::erase(all, kNothingElse) > 0) all.emplace_back(kNothingElse);
  return all.empty() ? property : fmt::format("{}: {}", property, fmt::join(all, ", "));
}

std::string without_numbers(std::string_view text) {
  std::string result;
  bool is_in_number = false;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (is_in_number && (std::isxdigit(byte) != 0 || c == 'x')) continue;
    is_in_number = std::isdigit(byte) != 0;
    result += is_in_number ? 'N' : c;
  }
  return result;
}

std::vector<Cause> parse_known_findings(std::string_view text, std::string_view file) {
  std::vector<Cause> causes;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = support::take_line(text);
    line = support::trim(line.substr(0, line.find('#')));
    if (line.empty()) continue;
    const auto take_until = [&](char separator) {
      const std::string_view part = line.substr(0, line.find(separator));
      line.remove_prefix(std::min(part.size() + 1, line.size()));
      return support::trim(part);
    };
    Cause& cause = causes.emplace_back(Cause{std::string(take_until(':'))});
    while (cause.property == "cause") cause.property = take_until(':');  // pasted with its label
    if (cause.property.empty() || cause.property.find_first_of(",\"{[<") != std::string::npos)
      throw InputError(file, fmt::format("line {}", number),
                       "expected PROPERTY or PROPERTY: NEED, NEED, as a campaign prints the cause of a finding");
    while (!line.empty()) cause.add_need(take_until(','));
  }
  return causes;
}

}  // namespace parley::driver
