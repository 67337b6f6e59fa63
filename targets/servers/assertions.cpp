#include "targets/servers/assertions.hpp"

#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"

namespace parley::servers {
namespace {

constexpr const char* kAssertionsRead = "assertions_read";

std::string text_in(std::string_view object, std::string_view name) {
  return foreign::string_of(foreign::member_of(object, name)).value_or("");
}

std::optional<bool> flag_in(std::string_view object, std::string_view name) {
  const std::string_view value = foreign::member_of(object, name);
  return value == "true" || value == "false" ? std::optional(value == "true") : std::nullopt;
}

}  // namespace

Assertions::Assertions(const Description& description) : rules_(description.log_rules) {
  for (const LogRule& rule : rules_) declare(rule.property(), !rule.forbids());
  if (description.reads_assertions)
    verdicts_[kAssertionsRead] = experiment::unknown_verdict(kAssertionsRead, experiment::VerdictReason::kNotWitnessed,
                                                             "no program wrote an assertion; is its SDK enabled?");
}

void Assertions::declare(const std::string& property, bool must_be_seen) {
  verdicts_.try_emplace(property, must_be_seen
                                      ? experiment::unknown_verdict(property, experiment::VerdictReason::kNotWitnessed,
                                                                    "no run has shown it")
                                      : PropertyVerdict{property, Verdict::kHolds});
}

void Assertions::witness(const std::string& property, experiment::VerdictReason reason) {
  PropertyVerdict& found = verdicts_.at(property);
  if (found.reason == experiment::VerdictReason::kNotWitnessed)
    found = {.property = property, .verdict = Verdict::kHolds, .reason = reason};
}

bool Assertions::violate(const std::string& property, std::string note) {
  if (verdicts_.at(property).verdict == Verdict::kViolated) return false;
  verdicts_[property] = {property, Verdict::kViolated, 0, std::move(note)};
  return is_violated_ = true;
}

bool Assertions::take_log(std::uint32_t node, const std::string& line) {
  bool violates = false;
  for (const LogRule& rule : rules_) {
    if (!rule.matches(line)) continue;
    witness(rule.property(), experiment::VerdictReason::kWitnessed);
    if (rule.forbids())
      violates |= violate(rule.property(), fmt::format("n{} logged: {}", node, foreign::excerpt(line, 300)));
  }
  return violates;
}

// A line that is no hit only declares its assertion. "Unreachable" is a reachability that need not be hit.
bool Assertions::take_sdk_output(std::uint32_t node, std::string_view line) {
  const bool is_json = foreign::for_each_member(line, [](std::string_view, std::string_view) {});
  const std::string_view assertion = foreign::member_of(line, "antithesis_assert");
  if (line.empty() || (is_json && assertion.empty())) return false;
  const std::string type = text_in(assertion, "assert_type");
  const std::optional<bool> hit = flag_in(assertion, "hit");
  const std::optional<bool> must_hit = flag_in(assertion, "must_hit");
  const std::optional<bool> condition = flag_in(assertion, "condition");
  if (!is_json || !hit || !must_hit || !condition ||
      (type != "always" && type != "sometimes" && type != "reachability")) {
    verdicts_[kAssertionsRead] = {
        kAssertionsRead, Verdict::kUnknown, 0,
        fmt::format("n{} wrote a line that is no assertion: {}", node, foreign::excerpt(line))};
    return false;
  }
  witness(kAssertionsRead, experiment::VerdictReason::kWitnessed);
  const std::string property = property_name("assert_", text_in(assertion, "message"));
  if (const std::pair kind(type, *must_hit); kinds_.try_emplace(property, kind).first->second != kind)
    verdicts_[kAssertionsRead] = {kAssertionsRead, Verdict::kUnknown, 0,
                                  "assertions of two kinds share the name " + foreign::excerpt(property)};
  declare(property, *must_hit);
  if (!*hit || (type == "sometimes" && !*condition)) return false;
  if (type == "reachability" ? *must_hit : *condition) {
    witness(property, type == "always" ? experiment::VerdictReason::kNone : experiment::VerdictReason::kWitnessed);
    return false;
  }
  const std::string_view place = foreign::member_of(assertion, "location");
  return violate(property, foreign::excerpt(fmt::format("it failed on n{} at {}:{} with {}", node,
                                                        text_in(place, "file"), foreign::member_of(place, "begin_line"),
                                                        foreign::member_of(assertion, "details")),
                                            600));
}

std::vector<PropertyVerdict> Assertions::verdicts() const {
  std::vector<PropertyVerdict> all;
  all.reserve(verdicts_.size());
  for (const auto& [property, verdict] : verdicts_) all.push_back(verdict);
  return all;
}

}  // namespace parley::servers
