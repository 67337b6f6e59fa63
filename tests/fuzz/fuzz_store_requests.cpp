// Any bytes from outside, as a line and as an HTTP request: refused with a reason, or a request that the store takes.
#include <string>
#include <string_view>

#include "net/http/access.hpp"
#include "net/http/request_reader.hpp"
#include "net/store/gateway/http_request.hpp"
#include "net/store/gateway/line_protocol.hpp"
#include "support/check.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

constexpr std::size_t kMost = 64;

void read_as_http(std::string input) {
  using namespace parley::http;
  RequestReader reader(256, kMost);
  if (reader.read(input) != RequestReader::Progress::kDone) return;
  const Request& request = reader.request();
  parley::check(request.body.size() <= kMost, "a body keeps to its limit");
  parley::check(request.host.empty() || host_name(request.host), "an accepted host has a name");
  static_cast<void>(check_sender(request, {true, {"h"}}, "", true));
  static_cast<void>(check_bearer(request, "t"));
}

}  // namespace

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("SET colour \"light blue\""),
          input_of("CAS colour \"\" red"),
          input_of("a%20b"),
          input_of(R"({"expected": "old", "value": "new"})"),
          input_of(R"({"value": null})"),
          input_of("PUT http://[::1]:80/kv/a?b HTTP/1.1\r\nHost: h\r\nOrigin: http://h\r\nAuthorization: Bearer t\r\n"
                   "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n")};
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace parley;
  using namespace parley::store;
  const std::string text(fuzz::text_of(data, size));
  const Line line = parse_line(text);
  if (const auto* error = std::get_if<LineError>(&line)) check(!error->why.empty(), "a refusal has a reason");
  if (const auto* request = std::get_if<Request>(&line); request != nullptr && refusal_of(*request, kMost).empty()) {
    const std::string answer = format_answer(Call::kGet, {true, 0, request->text.value});
    check(answer.find('\n') == std::string::npos, "an answer is one line");
    if (!request->text.value.empty())
      check(std::get<Request>(parse_line("SET k " + answer.substr(6))).text.value == request->text.value,
            "what was stored can be written back");
  }
  for (const char* const method : {"PUT", "POST"}) {
    const HttpRequest read = read_http(method, method == std::string_view("PUT") ? "/kv/k" : "/kv/k/cas", text, kMost);
    if (const auto* request = std::get_if<Request>(&read))
      check(refusal_of(*request, kMost).empty(), "a request that is read is one that the store takes");
  }
  static_cast<void>(read_http("GET", "/kv/" + text, "", kMost));
  read_as_http(text);
  return 0;
}
