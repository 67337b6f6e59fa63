// Any bytes from outside, as a line and as an HTTP request: refused with a reason, or a request that the store takes.
#include <string>
#include <string_view>

#include "net/store/http_request.hpp"
#include "net/store/line_protocol.hpp"
#include "support/check.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

constexpr std::size_t kMost = 64;

}  // namespace

std::vector<parley::fuzz::Input> parley::fuzz::fuzz_seeds() {
  return {input_of("SET colour \"light blue\""), input_of("CAS colour \"\" red"), input_of("a%20b"),
          input_of(R"({"expected": "old", "value": "new"})"), input_of(R"({"value": null})")};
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
  return 0;
}
