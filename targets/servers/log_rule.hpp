// A line that must never appear in the output of a program, or must in some run.
#pragma once

#include <clocale>
#include <memory>
#include <regex.h>

#include "support/place.hpp"

namespace parley::servers {

class LogRule {
 public:
  // `pattern` is an extended regular expression. Throws InputError.
  LogRule(bool forbids, const std::string& name, const support::Place& pattern);

  bool forbids() const { return forbids_; }
  const std::string& property() const { return property_; }
  const std::string& pattern() const { return pattern_; }
  bool matches(const std::string& line) const;

 private:
  bool forbids_;
  std::string property_;
  std::string pattern_;
  std::shared_ptr<std::remove_pointer_t<locale_t>> locale_;
  std::shared_ptr<regex_t> compiled_;
};

// Escapes, as in a URL's query, what would break a line of known findings. Different texts get different names.
std::string property_name(std::string prefix, std::string_view text);

}  // namespace parley::servers
