#include "net/http/request_reader.hpp"

#include <algorithm>

#include <boost/beast/http/basic_parser.hpp>

#include "net/http/access.hpp"
#include "net/http/http_server.hpp"

namespace parley::http {

// Beast's message classes and stream operations are avoided: they take several times as long to compile.
class RequestReader::Parser final : public boost::beast::http::basic_parser<true> {
 public:
  explicit Parser(Request& request) : request_(request) {}

  std::string target;
  bool is_http_1_1 = false;

 private:
  using Text = boost::beast::string_view;
  using Error = boost::system::error_code;

  void on_request_impl(boost::beast::http::verb, Text method, Text given_target, int version, Error&) override {
    request_.method = method;
    target = given_target;
    is_http_1_1 = version >= 11;
  }
  void on_field_impl(boost::beast::http::field, Text name, Text value, Error&) override {
    if (is_header_done()) return;  // trailers must not be merged into the header (RFC 9110, 6.5.1)
    const auto [place, is_new] = request_.fields.emplace(to_lower(name), value);
    if (!is_new) place->second.append(", ").append(value.data(), value.size());
  }
  // Only later releases of Boost declare it, so it cannot say `override`.
  void on_trailer_field_impl(boost::beast::http::field, Text, Text, Error&) {}
  std::size_t on_body_impl(Text body, Error&) override {
    request_.body.append(body.data(), body.size());
    return body.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Error& error) override { return on_body_impl(body, error); }
  void on_response_impl(int, Text, int, Error&) override {}
  void on_header_impl(Error&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Error&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, Error&) override {}
  void on_finish_impl(Error&) override {}

  Request& request_;
};

namespace {

// RFC 9112, 3.2. The authority of an absolute-form target replaces Host.
bool split_target(std::string_view target, Request& request) {
  const std::size_t mark = target.find('?');
  if (mark != std::string_view::npos) request.query = target.substr(mark + 1);
  target = target.substr(0, mark);
  const std::string scheme = to_lower(target.substr(0, 8));
  if (scheme.starts_with("http://") || scheme.starts_with("https://")) {
    target.remove_prefix(target.find('/') + 2);
    const std::size_t slash = target.find('/');
    request.host = to_lower(target.substr(0, slash));
    if (!host_name(request.host)) return false;
    target = slash == std::string_view::npos ? "/" : target.substr(slash);
  }
  request.path = target;
  return target.starts_with('/') || (target == "*" && request.method == "OPTIONS");
}

}  // namespace

RequestReader::RequestReader(std::uint32_t max_header_bytes, std::uint64_t max_body_bytes)
    : max_header_bytes_(max_header_bytes), parser_(std::make_unique<Parser>(request_)) {
  parser_->header_limit(max_header_bytes);
  parser_->body_limit(max_body_bytes);
}

RequestReader::~RequestReader() = default;

RequestReader::Progress RequestReader::read(std::string& input) {
  if (!parser_->got_some()) input.erase(0, input.find_first_not_of("\r\n"));  // RFC 9112, 2.2
  while (!parser_->is_done()) {
    if (input.empty()) return Progress::kNeedsInput;
    const bool in_header = !parser_->is_header_done();
    boost::system::error_code error;
    const std::size_t used = parser_->put(boost::asio::const_buffer(input.data(), input.size()), error);
    input.erase(0, used);
    // Beast limits neither the sum of header lines that arrive one by one, nor chunk extensions and trailers.
    if (in_header) header_bytes_ += used;
    if (header_bytes_ > max_header_bytes_) return refuse(431);
    if (error == boost::beast::http::error::need_more)
      return input.size() > max_header_bytes_ ? refuse(431) : Progress::kNeedsInput;
    if (error) return refuse(std::max(400U, tcp::http_status_of(error)));
    if (in_header && parser_->is_header_done())
      if (const Progress progress = accept_header(); progress != Progress::kNeedsInput) return progress;
  }
  return Progress::kDone;
}

RequestReader::Progress RequestReader::accept_header() {
  const auto host = request_.field("host");
  request_.host = to_lower(host.value_or(""));
  if (host ? !host_name(request_.host) : parser_->is_http_1_1) return refuse(400, "expected one valid Host field");
  if (!split_target(parser_->target, request_)) return refuse(400, "expected a path or an http URL as the target");
  if (const auto coding = request_.field("transfer-encoding")) {  // RFC 9112, 6.1 and 6.3
    if (!parser_->chunked() || !parser_->is_http_1_1 || request_.field("content-length"))
      return refuse(400, "expected either Content-Length or chunked transfer coding");
    if (to_lower(*coding) != "chunked") return refuse(501, "expected no transfer coding but chunked");
  }
  request_.keep_alive = parser_->keep_alive();
  const auto expectation = request_.field("expect");  // RFC 9110, 10.1.1
  if (!expectation || !parser_->is_http_1_1) return Progress::kNeedsInput;
  if (to_lower(*expectation) != "100-continue") return refuse(417, "only 100-continue can be expected");
  return parser_->is_done() ? Progress::kDone : Progress::kNeedsContinue;
}

RequestReader::Progress RequestReader::refuse(unsigned status, std::string_view why) {
  if (why.empty()) why = status == 400 ? "expected a request of HTTP/1.1" : "expected a shorter request";
  request_.keep_alive = false;
  refusal_ = error_response(status, why);
  return Progress::kRefused;
}

}  // namespace parley::http
