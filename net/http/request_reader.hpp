// Reads one request from bytes as they arrive: Beast's parser, plus the rules of RFC 9112 that it leaves to servers.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "net/http/message.hpp"

namespace parley::http {

class RequestReader {
 public:
  enum class Progress : std::uint8_t {
    kNeedsInput,
    kNeedsContinue,  // the client waits for "100 Continue"; reported once
    kDone,
    kRefused,  // send refusal() and close: where the next request begins is unknown
  };

  RequestReader(std::uint32_t max_header_bytes, std::uint64_t max_body_bytes);
  ~RequestReader();
  RequestReader(const RequestReader&) = delete;
  RequestReader& operator=(const RequestReader&) = delete;

  // Removes what it has used from the front of `input`.
  Progress read(std::string& input);

  Request& request() { return request_; }
  const Response& refusal() const { return refusal_; }

 private:
  class Parser;

  Progress accept_header();
  Progress refuse(unsigned status, std::string_view why = {});

  Request request_;
  Response refusal_;
  std::uint32_t max_header_bytes_;
  std::size_t header_bytes_ = 0;
  std::unique_ptr<Parser> parser_;
};

}  // namespace parley::http
