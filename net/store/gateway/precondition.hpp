// If-Match and If-None-Match (RFC 9110, 13.1). Values have no entity tags, so only "*" ever matches.
#pragma once

#include <string_view>

#include "net/http/message.hpp"
#include "support/text_file.hpp"

namespace parley::store {

class Precondition {
 public:
  explicit Precondition(const http::Request& request) {
    // If-Match is evaluated first (13.2.2), so it is applied last.
    if (lists_wildcard(request.field("if-none-match").value_or(""))) if_present_ = request.is_read() ? 304 : 412;
    if (const auto match = request.field("if-match")) {
      if (*match != "*") if_present_ = 412;
      if (!request.is_read()) if_absent_ = 412;  // a read stays a 404 (13.2.1)
    }
  }

  bool can_fail() const { return if_present_ != 0 || if_absent_ != 0; }

  // The status of the failure; 0 if the precondition holds.
  unsigned failure(bool key_exists) const { return key_exists ? if_present_ : if_absent_; }

 private:
  // Repeated fields arrive as one list (5.3).
  static bool lists_wildcard(std::string_view list) {
    const std::size_t comma = list.find(',');
    return support::trim(list.substr(0, comma)) == "*" ||
           (comma != std::string_view::npos && lists_wildcard(list.substr(comma + 1)));
  }

  unsigned if_present_ = 0;
  unsigned if_absent_ = 0;
};

}  // namespace parley::store
