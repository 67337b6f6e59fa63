// The line protocol of a replicated store, for telnet, shell scripts and programs without an HTTP client. One request a
// line, one line of answer each, in order:
//
//   GET key              VALUE text, or NONE
//   SET key value        OK
//   CAS key old new      OK, or FAILED text with what the key holds instead (FAILED NONE: nothing)
//   DEL key              OK
//   PING                 PONG
//   QUIT                 closes the connection
//
// Words are divided by spaces. One that holds spaces, quotes or control characters, or nothing, is written as a JSON
// string: "two words", "". CAS key "" new writes only where the key holds nothing. What cannot be understood or done is
// answered by ERROR and one line that says why.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "net/store/request.hpp"

namespace parley::store {

enum class LineCommand : std::uint8_t { kPing, kQuit };
struct LineError {
  std::string why;
};
using Line = std::variant<Request, LineCommand, LineError>;

// `line` is without its end.
Line parse_line(std::string_view line);

// Whether a line that is no command is the request line or Host field of HTTP. A web page can make a browser post to
// any port, with commands in the body.
bool looks_like_http(std::string_view line);

// Without the end of the line.
std::string format_answer(Call call, const Answer& answer);

}  // namespace parley::store
