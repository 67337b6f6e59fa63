#include "net/http/message.hpp"

#include <array>
#include <fmt/format.h>
#include <utility>

#include <boost/beast/http/status.hpp>

namespace parley::http {
namespace {

// RFC 9110, 5.6.7. The names of strftime would follow the locale.
std::string format_date(std::time_t now) {
  constexpr std::array kDays{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  constexpr std::array kMonths{"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  std::tm utc{};
  gmtime_r(&now, &utc);
  return fmt::format("{}, {:02} {} {} {:02}:{:02}:{:02} GMT", kDays[static_cast<std::size_t>(utc.tm_wday)], utc.tm_mday,
                     kMonths[static_cast<std::size_t>(utc.tm_mon)], utc.tm_year + 1900, utc.tm_hour, utc.tm_min,
                     utc.tm_sec);
}

}  // namespace

std::optional<std::string_view> Request::field(std::string_view name) const {
  const auto found = fields.find(name);
  if (found == fields.end()) return std::nullopt;
  return found->second;
}

Response error_response(unsigned status, std::string_view why, Fields fields) {
  return {.status = status, .body = fmt::format("{{\"error\":\"{}\"}}\n", why), .fields = std::move(fields)};
}

Response method_not_allowed(const std::string& allowed) {
  return error_response(405, "expected one of " + allowed, {{"Allow", allowed}});
}

std::string serialize(const Response& response, const Request& request, std::time_t now) {
  const std::string_view reason = obsolete_reason(boost::beast::http::int_to_status(response.status));
  std::string text = fmt::format(
      "HTTP/1.1 {} {}\r\nDate: {}\r\nConnection: {}\r\nCache-Control: no-store\r\n"
      "X-Content-Type-Options: nosniff\r\nCross-Origin-Resource-Policy: same-origin\r\n",
      response.status, reason, format_date(now), request.keep_alive ? "keep-alive" : "close");
  for (const auto& [name, value] : response.fields) text += fmt::format("{}: {}\r\n", name, value);
  if (response.status == 204 || response.status == 304) return text + "\r\n";  // never have content
  text += fmt::format("Content-Type: {}\r\nContent-Length: {}\r\n\r\n", response.type, response.body.size());
  if (request.method != "HEAD") text += response.body;
  return text;
}

std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& letter : lower)
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  return lower;
}

}  // namespace parley::http
