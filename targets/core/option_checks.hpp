// What values of options may be, for CLI11.
#pragma once

#include <fmt/format.h>
#include <string>

#include <CLI/CLI.hpp>

namespace parley::targets {

// A number in that range; CLI::Range lets through what is not a number.
inline CLI::Validator number_within(double least, double most, const std::string& what = "a number") {
  const auto check = [least, most, what](const std::string& text) {
    double value = 0;
    if (CLI::detail::lexical_cast(text, value) && value >= least && value <= most) return std::string();
    return fmt::format("expected {} from {} to {}, found {}", what, least, most, text);
  };
  return CLI::Validator(check, "NUMBER");
}

inline CLI::Validator seconds_within(double least, double most) {
  return number_within(least, most, "seconds").description("SECONDS");
}

// Digits alone: the library reads -1 as the largest number there is.
inline CLI::Validator whole_number() {
  const auto check = [](const std::string& text) {
    const bool digits = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
    const bool fits = text.size() < 20 || (text.size() == 20 && text <= "18446744073709551615");
    return digits && fits ? std::string() : "expected a whole number below 2^64, found " + text;
  };
  return CLI::Validator(check, "NUMBER");
}

// An empty text is most often a variable of the shell that is not set.
inline CLI::Validator not_empty(const std::string& what, const std::string& type = "TEXT") {
  const auto check = [what](const std::string& text) {
    return text.empty() ? "expected " + what + ", found an empty one" : std::string();
  };
  return CLI::Validator(check, type);
}

// A name of a file or folder.
inline CLI::Validator path_name() {
  return not_empty("a name", "PATH");
}

inline void add_repeatable(CLI::App& verb, const std::string& name, std::vector<std::string>& values,
                           const std::string& help) {
  verb.add_option(name, values, help)->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

// Also false for an option that the verb does not have.
inline bool was_given(const CLI::App& verb, const std::string& option) {
  return verb.get_option_no_throw(option) != nullptr && verb.count(option) > 0;
}

}  // namespace parley::targets
