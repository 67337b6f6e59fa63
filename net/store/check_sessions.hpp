// The parameters that a replicated store needs to serve outside clients. Includes no protocol: every module sees it.
#pragma once

#include <string>

#include "support/error.hpp"

namespace parley::store {

template <class Config>
concept HasSessionParameters = requires(const Config& config) {
  config.clients + config.think_ticks + config.operations + config.text_bytes + config.calls;
};

// Throws InputError when the clients of such an instance do not wait to be asked, or not for any operation on text.
template <class Config>
void check_sessions(const Config& config, const std::string& file) {
  const auto refuse = [&](const char* parameter, const char* expectation) {
    throw InputError(file, std::string("/parameters/") + parameter, expectation);
  };
  if (config.clients == 0) refuse("clients", "expected at least 1: each is a session of those who use the store");
  if (config.think_ticks == 0) refuse("think_ticks", "expected at least 1: clients must rest to be asked from outside");
  if (config.operations != 0) refuse("operations", "expected 0, for any number of them, where clients are asked");
  if (config.text_bytes == 0) refuse("text_bytes", "expected the longest key and value, such as 1024");
  if (config.calls != 3) refuse("calls", "expected 3: all calls");
}

}  // namespace parley::store
