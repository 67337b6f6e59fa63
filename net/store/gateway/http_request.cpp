#include "net/store/gateway/http_request.hpp"

#include <array>
#include <charconv>
#include <utility>

#include <nlohmann/json.hpp>

#include "support/json_text.hpp"

namespace parley::store {
namespace {

using nlohmann::json;

constexpr std::string_view kPrefix = "/kv/";
constexpr std::string_view kCas = "/cas";

json text_or_null(const std::string& text) {
  return text.empty() ? json() : json(text);
}

// The texts under these names in the JSON object `body`; what is null is empty. None where it is anything else,
// the empty text too, which no key can hold.
template <std::size_t Count>
std::optional<std::array<std::string, Count>> read_texts(std::string_view body,
                                                         const std::array<const char*, Count>& names) {
  if (support::nests_deeper_than(body, 1)) return std::nullopt;
  const json object = json::parse(body, nullptr, false);
  if (!object.is_object() || object.size() != Count) return std::nullopt;
  std::array<std::string, Count> texts;
  for (std::size_t at = 0; at < Count; ++at) {
    const auto found = object.find(names[at]);
    if (found == object.end() || !(found->is_string() || found->is_null())) return std::nullopt;
    if (found->is_null()) continue;
    texts[at] = found->template get<std::string>();
    if (texts[at].empty()) return std::nullopt;
  }
  return texts;
}

HttpRequest read_call(std::string_view method, bool cas, std::string key, std::string_view body) {
  if (cas) {
    if (method != "POST") return http_error(405, "expected POST");
    const auto texts = read_texts<2>(body, {"expected", "value"});
    if (!texts)
      return http_error(400,
                        "expected {\"expected\": \"old\", \"value\": \"new\"}, neither empty; null means absent");
    return Request{Call::kCompareAndSet, {std::move(key), (*texts)[1], (*texts)[0]}};
  }
  if (method == "GET" || method == "HEAD") return Request{Call::kGet, {std::move(key), {}, {}}};
  if (method == "DELETE") return Request{Call::kPut, {std::move(key), {}, {}}};
  if (method != "PUT") return http_error(405, "expected GET, PUT or DELETE, or POST to /kv/KEY/cas");
  const auto texts = read_texts<1>(body, {"value"});
  if (!texts) return http_error(400, "expected {\"value\": \"new\"}, not empty; DELETE removes a key");
  return Request{Call::kPut, {std::move(key), (*texts)[0], {}}};
}

}  // namespace

std::optional<std::string> percent_decode(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at];
      continue;
    }
    unsigned value = 0;
    const std::string_view digits = text.substr(at + 1, 2);
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
    if (digits.size() != 2 || error != std::errc() || end != digits.data() + 2) return std::nullopt;
    decoded += static_cast<char>(value);
    at += 2;
  }
  return decoded;
}

std::string_view allowed_methods(std::string_view path) {
  return path.substr(kPrefix.size()).ends_with(kCas) ? "POST" : "GET, HEAD, PUT, DELETE";
}

HttpReply http_error(unsigned status, std::string_view why) {
  return {status, support::write_json({{"error", why}}) + "\n"};
}

HttpRequest read_http(std::string_view method, std::string_view target, std::string_view body, std::size_t most_bytes) {
  std::string_view path = target.substr(0, target.find('?')).substr(kPrefix.size());
  const bool cas = path.ends_with(kCas);
  if (cas) path.remove_suffix(kCas.size());
  std::optional<std::string> key = percent_decode(path);
  if (!key || path.find('/') != std::string_view::npos)
    return http_error(400, "expected /kv/KEY or /kv/KEY/cas, the key percent-encoded");
  HttpRequest read = read_call(method, cas, *std::move(key), body);
  const auto* request = std::get_if<Request>(&read);
  const std::string why = request == nullptr ? std::string() : refusal_of(*request, most_bytes);
  if (why.empty()) return read;
  return http_error(why.find("at most") == std::string::npos ? 400 : 413, why);
}

HttpReply write_http(const Request& request, const Answer& answer) {
  if (request.call == Call::kGet && answer.text.empty()) return http_error(404, "the key holds nothing");
  const json object{{"key", request.text.name}, {"value", text_or_null(answer.text)}};
  return {answer.done ? 200U : 409U, support::write_json(object) + "\n"};
}

}  // namespace parley::store
